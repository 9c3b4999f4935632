//! Decides what a recording, a close or another change of an entry queues, and whether it must be deferred.

use std::collections::BTreeSet;

use interlock_engine::evidence::is_mistake;
use interlock_engine::ledger::rows::CounterWriteItem;
use interlock_record::{Activity, WithdrawCause, hex};
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Draft, Entry};
use interlock_wire::v1;
use prost::Message as _;

use super::{CaseIds, Planner, put};
use crate::counter::updates::{closes_as_mistake, update};

impl Planner<'_> {
    /// Records an activity. `earlier` has the ids of the request's earlier items.
    pub(crate) fn record(
        &self,
        activity: &Activity,
        mut draft: Draft,
        earlier: &BTreeSet<Vec<u8>>,
    ) -> CounterWriteItem {
        self.follow_move(&mut draft.ids);
        let found = self.found(&draft.ids);
        let known = found.iter().find(|it| it.stands_for(draft.id_type()));
        draft.lost_senders = known
            .map(|it| self.replay.lost_senders(it))
            .unwrap_or_default();
        let id = known.map_or(&draft.ids[0], |it| &it.id).clone();
        let is_news =
            known.is_none_or(|it| !it.senders.contains(&0) && !it.senders.contains(&draft.sender));
        let mut item = CounterWriteItem {
            is_repeat: known.is_some() || earlier.contains(&id),
            detail: format!("{}, entry {}", activity.kind, hex(&id)),
            id,
            subject: activity.subject.0.to_vec(),
            update: is_news.then(|| encoded(Vec::new(), Action::Record(draft.clone()))),
            ..CounterWriteItem::default()
        };
        if let Some(number) = &activity.case_ref {
            self.defer_record(number, draft, known, &mut item);
        }
        item
    }

    /// Closes the entries `found` at the counter, and those of the case that are not yet there.
    pub(crate) fn close(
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
    pub(crate) fn change(&self, entry: &Entry, action: Action, detail: &str) -> CounterWriteItem {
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
            item.subject = unsealed.subject.0.to_vec();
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

    /// Defers a recording if a lost call has ended its entry, or a resent one may end it.
    fn defer_record(
        &self,
        number: &str,
        draft: Draft,
        known: Option<&Entry>,
        item: &mut CounterWriteItem,
    ) {
        let replay = &self.replay;
        let is_loan = draft.kind() == v1::ActivityKind::Granted;
        let is_reported = is_loan && replay.loans.contains_key(number);
        let is_lost = |at| replay.lost.is_some_and(|it| it.contains(at));
        let has_ended = draft.ids.iter().any(|id| self.deleted.contains_key(id))
            || draft
                .ids
                .iter()
                .filter_map(|id| self.entries.get(id)?.closed_at)
                .any(is_lost);
        let updates = replay.deferred.get(&item.id).map(|it| &it.requested);
        // Whether the entry exists at this point of the replay.
        if updates.is_some() || !draft.lost_senders.is_empty() {
            let expected = self.after_deferred(&CaseIds {
                number: number.to_owned(),
                ids: draft.ids.clone(),
            });
            item.is_repeat = expected
                .iter()
                .filter(|it| it.stands_for(draft.id_type()))
                .any(|entry| {
                    (is_reported && entry.is_reported)
                        || entry
                            .senders
                            .iter()
                            .any(|it| !draft.lost_senders.contains(it))
                });
        } else {
            item.is_repeat |= has_ended && replay.repeats.contains(&draft.sender);
        }
        let is_ambiguous =
            (is_loan || draft.sender != 0) && known.map_or(has_ended, |it| replay.is_undecided(it));
        if is_ambiguous || is_reported || updates.is_some() {
            let open = known.filter(|it| it.closed_at.is_none());
            item.cancels_deferred = open.zip(updates).is_some_and(|(entry, updates)| {
                // Replacing the entry once more would end its dispute.
                let deletion = Action::Close(v1::WithdrawCause::Error.into());
                let keeps_dispute = entry.dispute.is_some() && updates.last() == Some(&deletion);
                // These closes were meant for the entry that the report has deleted.
                let are_void = replay
                    .loans
                    .get(number)
                    .is_some_and(|it| it.identifiers.is_empty())
                    && updates.iter().all(|it| matches!(it, Action::Close(_)));
                keeps_dispute || are_void
            });
            // This recording takes over the entry in place of those whose imports were undone.
            item.cancels_deferred |= updates.is_some_and(Vec::is_empty);
            item.is_deferred = true;
            item.update = Some(encoded(Vec::new(), Action::Record(draft)));
        }
    }
}

/// An update in the form in which the replica queues it.
pub(crate) fn encoded(id: Vec<u8>, action: Action) -> Vec<u8> {
    update(id, action).encode_to_vec()
}
