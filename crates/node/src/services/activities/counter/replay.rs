//! Finds the updates of loans that must wait while a backend resends the calls that this node has lost.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{CounterWriteItem, ImportRow, LoanRow, LossRow};
use interlock_engine::ledger::{LedgerError, loan_key, row};
use interlock_engine::local::Mode;
use interlock_engine::replica::{deferred_updates, is_replaying};
use interlock_record::{ActivityKind, WithdrawCause};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Draft, Entry, Ids, LostPeriod, MAX_IDS, Update};
use interlock_wire::v1;
use prost::Message as _;
use tonic::Status;

use super::entries::encoded;
use super::{CounterSharing, recorded};
use crate::counter::{lost_period, sender_of};
use crate::services::read_store;

/// A case number, and the ids that its entries may have.
pub(super) type CaseIds = (String, Vec<Vec<u8>>);

/// What a replay means for some cases. It is empty at other times.
#[derive(Default)]
pub(super) struct Replay {
    /// The period whose calls may still be resent.
    lost: Option<LostPeriod>,
    /// The deferred updates, by the id of their entry.
    updates: BTreeMap<Vec<u8>, Vec<Action>>,
    /// The numbers of the loans whose reports go to the counter.
    reported: BTreeSet<String>,
    /// Those of them that were last reported in error.
    voided: BTreeSet<String>,
    /// The entries that running loans will have once their deferred reports are sent, under all their ids.
    running: BTreeMap<Vec<u8>, Entry>,
    /// The ids of the entries that were deleted in the lost period.
    deleted: BTreeSet<Vec<u8>>,
    /// The senders of all imports that this node knows, and whether each was undone.
    imports: BTreeMap<u64, bool>,
}

impl Replay {
    /// The entries with these ids that deferred writes may add to those `found` at the counter.
    pub(super) fn unsent(&self, ids: &[Vec<u8>], found: &[Entry]) -> Vec<Entry> {
        let reported = ids.iter().find_map(|id| self.running.get(id)).filter(|_| found.is_empty());
        let missing = ids.iter().filter(|id| found.iter().all(|it| it.id != **id));
        let recorded = missing.filter_map(|id| {
            self.updates.get(id)?.iter().find_map(|it| match it {
                Action::Record(draft) => Some(entry_of(id, draft, draft.observed_at)),
                _ => None,
            })
        });
        reported.cloned().into_iter().chain(recorded).collect()
    }

    /// Whether only the rest of the replay shows what becomes of this entry.
    fn is_undecided(&self, entry: &Entry) -> bool {
        self.updates.contains_key(&entry.id) || self.lost.is_some_and(|it| it.has_resumed(entry))
    }

    /// The imports that have sent an entry, and that this node has lost.
    pub(super) fn lost_senders(&self, entry: &Entry) -> Vec<u64> {
        // A counter of 0.3.0 dates no changes, and would ignore `Draft::is_undone`.
        let is_changed = self.lost.is_some_and(|it| entry.changed_at >= it.since.max(1));
        // Applications never wait, so a resent undo would end the dispute of a later import's entry.
        let is_kept = entry.kind() == v1::ActivityKind::Applied && entry.dispute.is_some();
        let senders = entry.senders.iter().copied().filter(|_| !is_kept);
        senders.filter(|it| is_changed && *it != 0 && !self.imports.contains_key(it)).collect()
    }

    fn is_undone(&self, update: &Action) -> bool {
        matches!(update, Action::Record(it) if self.imports.get(&it.sender) == Some(&true))
    }

    /// Defers the recording of a loan if a lost call has ended it, or a deferred write may end it.
    pub(super) fn defer_record(
        &self,
        (number, draft): (&str, Draft),
        same: &[Entry],
        item: &mut CounterWriteItem,
    ) {
        let (known, is_reported) =
            (recorded(same, draft.id_type()), self.reported.contains(number));
        let is_lost = |at| self.lost.is_some_and(|it| it.contains(at));
        let has_ended = draft.ids.iter().any(|id| self.deleted.contains(id))
            || same.iter().filter_map(|it| it.closed_at).any(is_lost);
        let updates = self.updates.get(&item.id);
        let waits =
            is_reported || updates.is_some() || known.map_or(has_ended, |it| self.is_undecided(it));
        if waits && draft.kind() == v1::ActivityKind::Granted {
            let open = known.filter(|it| it.closed_at.is_none());
            item.cancels_deferred = open.zip(updates).is_some_and(|(entry, updates)| {
                // Replacing the entry once more would end its dispute.
                let deletion = Action::Close(v1::WithdrawCause::Error.into());
                let keeps_dispute = entry.dispute.is_some() && updates.last() == Some(&deletion);
                // These closes were meant for the entry that the report has deleted.
                let are_void = self.voided.contains(number)
                    && updates.iter().all(|it| matches!(it, Action::Close(_)));
                keeps_dispute || are_void
            });
            // This recording takes over the entry in place of those whose imports were undone.
            let is_first = updates.into_iter().flatten().all(|it| self.is_undone(it));
            item.cancels_deferred |= is_first;
            let takes_over = |it: &Entry| !it.is_reported && it.senders == draft.lost_senders;
            item.is_repeat &= !(is_first && known.is_some_and(takes_over));
            item.is_deferred = true;
            item.update = Some(encoded(Vec::new(), Action::Record(draft)));
        }
    }
}

fn entry_of(id: &[u8], draft: &Draft, recorded_at: i64) -> Entry {
    let (kind, sealed) = (draft.kind, draft.sealed.clone());
    Entry { id: id.to_vec(), kind, sealed, recorded_at, ..Entry::default() }
}

impl CounterSharing<'_> {
    pub(super) async fn replay(&self, cases: &[CaseIds]) -> Result<Replay, Status> {
        let (node, key, cases) = (self.node.clone(), self.counter.key.clone(), cases.to_vec());
        read_store(move || -> Result<Replay, LedgerError> {
            let (store, mut replay) = (&node.store, Replay::default());
            if node.settings.mode == Mode::Simulated || !is_replaying(store)? {
                return Ok(replay);
            }
            replay.lost = LossRow::awaiting_replay(store)?.map(lost_period);
            for (number, ids) in cases {
                for id in ids {
                    for update in deferred_updates(store, &id)? {
                        let action = Update::decode(&*update).ok().and_then(|it| it.action);
                        replay.updates.entry(id.clone()).or_default().extend(action);
                    }
                }
                let row = row::<LoanRow>(store, &loan_key(&number))?;
                let Some(row) = row.filter(|it| it.counted.is_some()) else { continue };
                let loan = row.counted();
                let draft = key.loan_draft(node.me, &row, &loan).filter(|_| loan.is_running());
                if let Some(draft) = draft {
                    let entry = entry_of(&draft.ids[0], &draft, loan.reported_at);
                    let tags = loan.borrower.iter().flat_map(|it| it.all.iter().copied());
                    let ids = key.ids(node.me, ActivityKind::Granted, &number, tags);
                    replay.running.extend(ids.into_iter().map(|id| (id, entry.clone())));
                }
                replay.voided.extend(row.identifiers.is_empty().then(|| number.clone()));
                replay.reported.insert(number);
            }
            Ok(replay)
        })
        .await
    }

    /// Also reads the imports, and asks the counter for the tombstones, which may not be copied yet.
    pub(super) async fn replay_for_records(&self, cases: &[CaseIds]) -> Result<Replay, Status> {
        let mut replay = self.replay(cases).await?;
        let Some(lost) = replay.lost else { return Ok(replay) };
        let store = self.node.store.clone();
        let imports = read_store(move || ImportRow::list(&store, u64::MAX, usize::MAX)).await?;
        replay.imports = imports.iter().map(|it| (sender_of(it), it.undo.is_some())).collect();
        let ids: Vec<_> = cases.iter().flat_map(|(_, ids)| ids).cloned().collect();
        for ids in ids.chunks(MAX_IDS) {
            let get = Operation::Get(Ids { ids: ids.to_vec(), with_tombstones: true });
            let tombstones = self.counter.call(self.node, get).await?.tombstones.into_iter();
            replay.deleted.extend(tombstones.filter(|it| lost.contains(it.at)).map(|it| it.id));
        }
        Ok(replay)
    }

    /// Closes the entries `found` at the counter, and those with these ids that are not yet there.
    pub(super) fn close_items(
        &self,
        (ids, found): (&[Vec<u8>], &[Entry]),
        cause: WithdrawCause,
        replay: &Replay,
    ) -> Vec<CounterWriteItem> {
        let is_final = cause == WithdrawCause::DisputeUpheld;
        let close = |entry: &Entry, is_deferred: bool| {
            let action = Action::Close(v1::WithdrawCause::from(cause).into());
            let mut item = self.item(entry, action, &format!("cause {cause}"));
            // No later report of the loan may cancel it.
            item.loan.take_if(|_| is_deferred && is_final);
            CounterWriteItem { is_deferred, ..item }
        };
        let sent = found.iter().map(|it| close(it, !is_final && replay.is_undecided(it)));
        sent.chain(replay.unsent(ids, found).iter().map(|it| close(it, true))).collect()
    }
}
