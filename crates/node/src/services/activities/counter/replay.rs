//! Finds the updates that must wait while a backend resends the calls that this node has lost.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::evidence::is_mistake;
use interlock_engine::ledger::rows::{
    CounterWrite, CounterWriteItem, ImportRow, LoanRow, QueuedWrite, loss_awaiting_replay,
};
use interlock_engine::ledger::{LedgerError, loan_key, row};
use interlock_engine::local::Mode;
use interlock_engine::replica::{Published, Write, deferred_items, deferred_updates, is_replaying};
use interlock_record::{ActivityKind, WithdrawCause};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Draft, Entry, Ids, LostPeriod, MAX_IDS, Tombstone};
use interlock_wire::{ErrorReason, refusal, v1};
use tonic::Status;

use super::entries::encoded;
use super::{CounterSharing, recorded};
use crate::counter::{Counter, decode_update, lost_period, sender_of};
use crate::services::person::Origin;
use crate::services::{ReadContext, read_store};

/// A case number, and the ids that its entries may have.
pub(super) type CaseIds = (String, Vec<Vec<u8>>);

/// What a replay means for some cases. It is empty at other times.
#[derive(Default)]
pub(super) struct ReplayState {
    /// The period whose calls may still be resent.
    lost: Option<LostPeriod>,
    /// The deferred updates, by the id of their entry, without the recordings of undone imports.
    updates: BTreeMap<Vec<u8>, Vec<Action>>,
    /// The lost senders that those recordings take over, and that their undos will therefore remove.
    undone: BTreeMap<Vec<u8>, Vec<u64>>,
    /// The ids of the loans whose reports no longer ask for an entry.
    unshared: BTreeSet<Vec<u8>>,
    /// The numbers of the loans whose reports go to the counter.
    reported: BTreeSet<String>,
    /// Those of them that were last reported in error.
    voided: BTreeSet<String>,
    /// The entries that running loans will have once their deferred reports are sent, under all their ids.
    running: BTreeMap<Vec<u8>, Entry>,
    /// The ids of the entries that were deleted in the lost period.
    deleted: BTreeSet<Vec<u8>>,
    /// The new ids of those that belong to imported loans and have only moved.
    moved: BTreeMap<Vec<u8>, Vec<u8>>,
    /// The senders of all imports that this node knows.
    imports: BTreeSet<u64>,
    /// Those that repeat an import from before the loss, which is still in effect.
    repeats: BTreeSet<u64>,
}

impl ReplayState {
    fn add(&mut self, id: &[u8], item: &QueuedWrite, is_undone: bool) {
        let updates = self.updates.entry(id.to_vec()).or_default();
        match action_of(item) {
            Some(Action::Record(draft)) if is_undone => {
                self.undone.entry(id.to_vec()).or_default().extend(draft.lost_senders);
            }
            action => updates.extend(action),
        }
    }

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

    /// Gives the entries `found` for these ids the senders that they will have after the deferred writes.
    pub(super) fn apply(&self, ids: &[Vec<u8>], found: &mut Vec<Entry>) {
        for entry in &mut *found {
            let undone = self.undone.get(&entry.id);
            entry.senders.retain(|sender| undone.is_none_or(|it| !it.contains(sender)));
            entry.is_reported &= !self.unshared.contains(&entry.id);
        }
        for (id, updates) in ids.iter().filter_map(|id| self.updates.get_key_value(id)) {
            let mut entry = found.iter().position(|it| it.id == *id).map(|at| found.remove(at));
            for update in updates {
                match update {
                    Action::Record(draft) => {
                        entry.take_if(|it| !it.stands_for(draft.id_type()));
                        let entry =
                            entry.get_or_insert_with(|| entry_of(id, draft, draft.observed_at));
                        entry.add_sender(draft.sender, &draft.lost_senders);
                        entry.is_reported |= self.running.contains_key(id);
                    }
                    Action::Close(cause) => entry = entry.map(|it| Entry { cause: *cause, ..it }),
                    _ => {}
                }
            }
            found.extend(entry);
        }
    }

    /// Adds the ids through which lost reports have moved an imported loan.
    pub(super) fn follow_move(&self, ids: &mut Vec<Vec<u8>>) {
        while let Some(moved) =
            ids.iter().filter_map(|id| self.moved.get(id)).find(|it| !ids.contains(it))
        {
            ids.push(moved.clone());
        }
    }

    /// The same for a close, which may be old, and so follows only a recording that waits.
    pub(super) fn follow_deferred_move(&self, ids: &mut Vec<Vec<u8>>) {
        let named = ids.len();
        self.follow_move(ids);
        if !ids[named..].iter().any(|id| self.updates.contains_key(id)) {
            ids.truncate(named);
        }
    }

    /// Whether only the rest of the replay shows what becomes of this entry.
    fn is_undecided(&self, entry: &Entry) -> bool {
        (entry.kind() == v1::ActivityKind::Granted || entry.is_imported())
            && (self.updates.contains_key(&entry.id)
                || self.lost.is_some_and(|it| it.has_resumed(entry)))
    }

    /// The imports that have sent an entry, and that this node has lost.
    pub(super) fn lost_senders(&self, entry: &Entry) -> Vec<u64> {
        // A counter of 0.3.0 dates no changes, and would ignore `Draft::update_only`.
        let is_changed = self.lost.is_some_and(|it| entry.changed_at >= it.since.max(1));
        let senders = entry.senders.iter().copied();
        senders.filter(|it| is_changed && *it != 0 && !self.imports.contains(it)).collect()
    }

    /// Defers a recording if a lost call has ended its entry, or a resent one may end it.
    pub(super) fn defer_record(
        &self,
        (number, draft): (&str, Draft),
        same: &[Entry],
        item: &mut CounterWriteItem,
    ) {
        let is_loan = draft.kind() == v1::ActivityKind::Granted;
        let (known, is_reported) =
            (recorded(same, draft.id_type()), is_loan && self.reported.contains(number));
        let is_lost = |at| self.lost.is_some_and(|it| it.contains(at));
        let has_ended = draft.ids.iter().any(|id| self.deleted.contains(id))
            || same.iter().filter_map(|it| it.closed_at).any(is_lost);
        let updates = self.updates.get(&item.id);
        // Whether the entry exists at this point of the replay.
        if updates.is_some() || !draft.lost_senders.is_empty() {
            let mut expected = same.to_vec();
            self.apply(&draft.ids, &mut expected);
            item.is_repeat = recorded(&expected, draft.id_type()).is_some_and(|entry| {
                (is_reported && entry.is_reported)
                    || entry.senders.iter().any(|it| !draft.lost_senders.contains(it))
            });
        } else {
            item.is_repeat |= has_ended && self.repeats.contains(&draft.sender);
        }
        let is_ambiguous =
            (is_loan || draft.sender != 0) && known.map_or(has_ended, |it| self.is_undecided(it));
        if is_ambiguous || is_reported || updates.is_some() {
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
            item.cancels_deferred |= updates.is_some_and(Vec::is_empty);
            item.is_deferred = true;
            item.update = Some(encoded(Vec::new(), Action::Record(draft)));
        }
    }
}

fn action_of(item: &QueuedWrite) -> Option<Action> {
    let QueuedWrite::Update(queued) = item else { return None };
    decode_update(queued).ok()?.action
}

fn entry_of(id: &[u8], draft: &Draft, recorded_at: i64) -> Entry {
    let (kind, id_type, sealed) = (draft.kind, draft.id_type, draft.sealed.clone());
    Entry { id: id.to_vec(), kind, id_type, sealed, recorded_at, ..Entry::default() }
}

pub(super) async fn replay_state(
    node: &ReadContext,
    counter: &Counter,
    cases: &[CaseIds],
) -> Result<ReplayState, Status> {
    let node = node.clone();
    let key = counter.key.clone();
    let cases = cases.to_vec();
    read_store(move || -> Result<ReplayState, LedgerError> {
        let (store, mut replay) = (&node.store, ReplayState::default());
        if node.settings.mode == Mode::Simulated || !is_replaying(store)? {
            return Ok(replay);
        }
        replay.lost = loss_awaiting_replay(store)?.map(lost_period);
        let imports = ImportRow::list(store, u64::MAX, usize::MAX)?;
        replay.imports = imports.iter().map(sender_of).collect();
        let is_old = |it: &ImportRow| replay.lost.is_some_and(|lost| it.started_at < lost.until);
        let old = imports.iter().filter(|it| is_old(it) && it.can_undo());
        let old: BTreeSet<_> = old.map(|it| &it.file.items_digest).collect();
        let repeats =
            imports.iter().filter(|it| !is_old(it) && old.contains(&it.file.items_digest));
        replay.repeats = repeats.map(sender_of).collect();
        for (number, ids) in cases {
            for id in &ids {
                for item in deferred_updates(store, id)? {
                    let released = item.clone().released(&imports, store)?;
                    replay.add(id, &item.write, released.is_some_and(|it| it.import().is_some()));
                }
            }
            let row = row::<LoanRow>(store, &loan_key(&number))?;
            let Some(row) = row.filter(|it| it.counted.is_some()) else { continue };
            let loan = row.counted();
            let draft = key.loan_draft(node.me, &row, &loan);
            if draft.is_none() {
                replay.unshared.extend(ids);
            }
            if let Some(draft) = draft.filter(|_| loan.is_running()) {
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

/// The cases that an import has recorded among a page of the deferred items, and the next page.
pub(super) async fn deferred_cases(
    node: &ReadContext,
    counter: &Counter,
    import: u64,
    from: Vec<u8>,
) -> Result<(Vec<CaseIds>, Option<Vec<u8>>), Status> {
    let node = node.clone();
    let key = counter.key.clone();
    let mut from = Some(from);
    read_store(move || -> Result<_, LedgerError> {
        let items = deferred_items(&node.store, &mut from)?.into_iter().map(|it| it.write);
        let cases = items.filter(|it| it.import() == Some(import)).filter_map(|item| {
            let Action::Record(draft) = action_of(&item)? else {
                return None;
            };
            let owned = key.open(node.me, &entry_of(&draft.ids[0], &draft, 0))?;
            Some((owned.case_ref, vec![item.entry()?.to_vec()]))
        });
        Ok((cases.collect(), from))
    })
    .await
}

impl CounterSharing<'_> {
    /// Also asks the counter for the tombstones, which may not be copied yet.
    pub(super) async fn replay_with_tombstones(
        &self,
        cases: &[CaseIds],
    ) -> Result<ReplayState, Status> {
        let Self { node, counter } = self;
        let mut replay = replay_state(node, counter, cases).await?;
        let Some(lost) = replay.lost else { return Ok(replay) };
        let mut ids: Vec<_> = cases.iter().flat_map(|(_, ids)| ids).cloned().collect();
        while !ids.is_empty() {
            let page = ids.split_off(ids.len().saturating_sub(MAX_IDS));
            let get = Operation::Get(Ids { ids: page, with_tombstones: true });
            let tombstones = counter.call(&node.counter_context, get).await?.tombstones.into_iter();
            for Tombstone { id, moved_to, .. } in tombstones.filter(|it| lost.contains(it.at)) {
                if replay.deleted.insert(id.clone()) && !moved_to.is_empty() {
                    // It may have moved again.
                    ids.push(moved_to.clone());
                    replay.moved.insert(id, moved_to);
                }
            }
        }
        if replay.moved.is_empty() {
            return Ok(replay);
        }
        let mut cases = cases.to_vec();
        for (_, ids) in &mut cases {
            replay.follow_move(ids);
        }
        Ok(ReplayState {
            deleted: replay.deleted,
            moved: replay.moved,
            ..replay_state(node, counter, &cases).await?
        })
    }

    /// Sends the deferred writes and queued closes of an application, which a check would otherwise overtake.
    pub(super) async fn send_earlier_writes(
        &self,
        origin: &Origin,
        number: &str,
        ids: &[Vec<u8>],
    ) -> Result<(), Status> {
        let Self { node, counter } = self;
        let mut waiting = BTreeMap::new();
        if is_replaying(&node.store).map_err(|it| refusal(ErrorReason::StoreFailed, it))? {
            waiting = replay_state(node, counter, &[(String::new(), ids.to_vec())]).await?.updates;
        }
        if waiting.is_empty() {
            return counter.await_barrier(&node.counter_context, number, ids).await;
        }
        let release =
            |id| CounterWriteItem { id, releases_deferred: true, ..CounterWriteItem::default() };
        let items = waiting.into_keys().map(release).collect();
        let write = CounterWrite { items, closes: true, ..CounterWrite::default() };
        node.commit::<Published>(origin, Write::Counter(write)).await.map(drop)
    }

    /// Closes the entries `found` at the counter, and those with these ids that are not yet there.
    pub(super) fn close_items(
        &self,
        (ids, found): (&[Vec<u8>], &[Entry]),
        cause: WithdrawCause,
        replay: &ReplayState,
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
        // Deleting an application that the counter lacks only cancels its recording.
        let waits = |it: &Entry| it.kind() == v1::ActivityKind::Granted || !is_mistake(cause);
        sent.chain(replay.unsent(ids, found).iter().map(|it| close(it, waits(it)))).collect()
    }
}
