//! Decides what a recording, a close or another change of an entry queues, and whether it must be deferred.
//!
//! Writes are deferred only during a *replay*: this node has lost commits, and its backend resends the
//! calls of that period. The counter has already seen their outcome, so a resent write could undo a
//! later one. A deferred write waits until the operator acknowledges the loss, unless a later
//! write cancels it or a check of its application releases it.

use std::collections::BTreeSet;

use interlock_engine::ledger::rows::CounterWriteItem;
use interlock_record::{Activity, WithdrawCause, hex};
use interlock_rules::evidence::is_mistake;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Draft, Entry};
use interlock_wire::v1;
use prost::Message as _;

use super::{CaseIds, Planner, put};
use crate::counter::updates::{closes_as_mistake, update};

impl Planner<'_> {
    /// Plans the recording of an application or loan. `earlier` has the ids of the request's earlier items.
    pub fn record(
        &self,
        activity: &Activity,
        mut draft: Draft,
        earlier: &BTreeSet<Vec<u8>>,
    ) -> CounterWriteItem {
        self.follow_move(&mut draft.ids);
        let found = self.found(&draft.ids);
        let known = found.iter().find(|it| it.stands_for(draft.id_type()));
        draft.lost_senders = known.map_or_default(|it| self.replay.lost_senders(it));

        let id = known.map_or(&draft.ids[0], |it| &it.id).clone();
        let is_news =
            known.is_none_or(|it| !it.senders.contains(&0) && !it.senders.contains(&draft.sender));
        let mut item = CounterWriteItem {
            is_repeat: known.is_some() || earlier.contains(&id),
            detail: format!("{}, entry {}", activity.kind, hex(&id)),
            id,
            subject: activity.subject.to_vec(),
            update: is_news.then(|| encoded(Vec::new(), Action::Record(draft.clone()))),
            ..CounterWriteItem::default()
        };

        if let Some(number) = &activity.case_ref {
            self.defer_record(number, draft, known, &mut item);
        }
        item
    }

    /// Closes the entries `found` at the counter, and those that the case's deferred writes may add.
    pub fn close(
        &self,
        case: &CaseIds,
        found: &[Entry],
        cause: WithdrawCause,
    ) -> Vec<CounterWriteItem> {
        let is_final = cause == WithdrawCause::DisputeUpheld;
        let close = |entry: &Entry, is_deferred: bool| {
            let action = Action::Close(v1::WithdrawCause::from(cause).into());
            let mut item = self.change(entry, action, &format!("cause {cause}"));
            if is_deferred && is_final {
                // No later report of the loan may cancel it.
                item.loan = None;
            }
            CounterWriteItem {
                is_deferred,
                is_repeat: !entry.is_closed_by(cause.into()),
                ..item
            }
        };
        let sent = found
            .iter()
            .map(|it| close(it, !is_final && self.replay.is_undecided(it)));
        // Deleting an application that the counter lacks only cancels its recording.
        let waits = |it: &Entry| it.kind() == v1::ActivityKind::Granted || !is_mistake(cause);
        sent.chain(
            self.may_be_added(case, found)
                .iter()
                .map(|it| close(it, waits(it))),
        )
        .collect()
    }

    /// Applies an action to one entry.
    pub fn change(&self, entry: &Entry, action: Action, detail: &str) -> CounterWriteItem {
        let is_error = matches!(action, Action::Close(cause) if closes_as_mistake(cause));
        let deletes = is_error || matches!(action, Action::Erase(_));

        let update = update(entry.id.clone(), action);
        let mut item = CounterWriteItem {
            id: entry.id.clone(),
            update: Some(update.encode_to_vec()),
            detail: format!("of {}, {detail}", hex(&entry.id)),
            cancels_deferred: deletes,
            is_reported: entry.is_reported,
            leaves_tombstone: is_error
                && self
                    .run(std::slice::from_ref(entry), vec![put(update)])
                    .is_empty(),
            ..CounterWriteItem::default()
        };

        if let Some(unsealed) = self.key.open(self.member, entry) {
            item.subject = unsealed.subject.to_vec();
            match entry.kind() {
                v1::ActivityKind::Granted => item.loan = Some(unsealed.case_ref),
                v1::ActivityKind::Applied if deletes => {
                    item.deleted_application = Some(unsealed.case_ref);
                }
                _ => {}
            }
        }
        item
    }

    /// Adapts a recording to a replay. It is deferred if a lost call has ended its entry, or if a
    /// resent one may end it. `known` is the entry that already stands for it at the counter.
    fn defer_record(
        &self,
        number: &str,
        draft: Draft,
        known: Option<&Entry>,
        item: &mut CounterWriteItem,
    ) {
        let replay = &self.replay;
        let deferred = replay.deferred.get(&item.id).map(|it| &it.requested);
        let has_ended = self.has_ended_in_lost_period(&draft.ids);

        if deferred.is_some() || !draft.lost_senders.is_empty() {
            item.is_repeat = self.exists_in_replay(number, &draft);
        } else {
            item.is_repeat |= has_ended && replay.repeats.contains(&draft.sender);
        }

        let is_loan_or_import = draft.kind() == v1::ActivityKind::Granted || draft.sender != 0;
        let is_ambiguous =
            is_loan_or_import && known.map_or(has_ended, |it| replay.is_undecided(it));
        if is_ambiguous || self.is_reported_loan(number, &draft) || deferred.is_some() {
            item.cancels_deferred =
                deferred.is_some_and(|it| self.cancels_deferred(number, known, it));
            item.is_deferred = true;
            item.update = Some(encoded(Vec::new(), Action::Record(draft)));
        }
    }

    /// Whether an entry with one of these ids was deleted, moved or closed in the lost period.
    fn has_ended_in_lost_period(&self, ids: &[Vec<u8>]) -> bool {
        let is_lost = |at| self.replay.lost.is_some_and(|it| it.contains(at));
        let mut closes = ids.iter().filter_map(|id| self.entries.get(id)?.closed_at);
        ids.iter().any(|id| self.deleted.contains_key(id)) || closes.any(is_lost)
    }

    /// Whether the draft's entry exists at this point of the replay. One that only lost imports have
    /// recorded does not exist yet.
    fn exists_in_replay(&self, number: &str, draft: &Draft) -> bool {
        let is_reported = self.is_reported_loan(number, draft);
        let expected = self.after_deferred(&CaseIds {
            number: number.to_owned(),
            ids: draft.ids.clone(),
        });

        expected
            .iter()
            .filter(|it| it.stands_for(draft.id_type()))
            .any(|entry| {
                let has_known_sender = entry
                    .senders
                    .iter()
                    .any(|it| !draft.lost_senders.contains(it));
                (is_reported && entry.is_reported) || has_known_sender
            })
    }

    /// Whether the draft is of a loan whose reports go to the counter. Always false outside a replay.
    fn is_reported_loan(&self, number: &str, draft: &Draft) -> bool {
        draft.kind() == v1::ActivityKind::Granted && self.replay.loans.contains_key(number)
    }

    /// Whether a new recording cancels the writes that are already deferred for its entry.
    fn cancels_deferred(&self, number: &str, known: Option<&Entry>, deferred: &[Action]) -> bool {
        // Only recordings of undone imports are waiting, and this one takes over the entry from them.
        if deferred.is_empty() {
            return true;
        }
        let Some(open) = known.filter(|it| it.closed_at.is_none()) else {
            return false;
        };

        // Deleting the entry and recording it again would end its dispute.
        let deletion = Action::Close(v1::WithdrawCause::Error.into());
        let keeps_dispute = open.dispute.is_some() && deferred.last() == Some(&deletion);

        // These closes were meant for an earlier entry, which a report has since deleted.
        let loan = self.replay.loans.get(number);
        let are_void = loan.is_some_and(|it| it.identifiers.is_empty())
            && deferred.iter().all(|it| matches!(it, Action::Close(_)));

        keeps_dispute || are_void
    }
}

/// An update in the form in which the replica queues it.
pub fn encoded(id: Vec<u8>, action: Action) -> Vec<u8> {
    update(id, action).encode_to_vec()
}
