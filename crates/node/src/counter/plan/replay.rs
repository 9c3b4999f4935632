//! What the ledger says about some cases while a backend resends the calls that this node has lost.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{
    ImportRow, LoanRow, QueuedItem, QueuedWrite, loss_awaiting_replay,
};
use interlock_engine::ledger::{Ledger, Result, loan_key, row};
use interlock_engine::replica::{deferred_updates, is_replaying};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Entry, LostPeriod};
use interlock_wire::v1;

use super::{CaseIds, put};
use crate::counter::keys::{sender_of, undo_of};
use crate::counter::updates::{decode_update, lost_period, update_to_send};

/// What a replay means for some cases. It is empty at other times.
#[derive(Default)]
pub struct ReplayState {
    /// The period whose calls may still be resent.
    pub lost: Option<LostPeriod>,
    /// The deferred writes, by the id of their entry.
    pub deferred: BTreeMap<Vec<u8>, DeferredWrites>,
    /// The loans whose reports go to the counter, by number.
    pub(super) loans: BTreeMap<String, LoanRow>,
    /// The senders of all imports that this node knows.
    imports: BTreeSet<u64>,
    /// Those that repeat an import from before the loss, which is still in effect.
    pub(super) repeats: BTreeSet<u64>,
}

/// The deferred writes of one entry, the oldest first.
#[derive(Default)]
pub struct DeferredWrites {
    /// What callers have asked for, without the recordings of undone imports.
    pub(super) requested: Vec<Action>,
    /// What their release would send. The undo of a recording follows it directly.
    pub(super) released: Vec<Operation>,
}

impl ReplayState {
    pub(crate) fn read(ledger: &dyn Ledger, cases: &[CaseIds]) -> Result<Self> {
        let mut replay = Self::default();
        if !is_replaying(ledger)? {
            return Ok(replay);
        }

        replay.lost = loss_awaiting_replay(ledger)?.map(lost_period);
        let imports = ImportRow::list(ledger, u64::MAX, usize::MAX)?;
        replay.imports = imports.iter().map(sender_of).collect();

        let is_old = |it: &ImportRow| replay.lost.is_some_and(|lost| it.started_at < lost.until);
        let old = imports.iter().filter(|it| is_old(it) && it.can_undo());
        let old: BTreeSet<_> = old.map(|it| &it.file.items_digest).collect();
        let repeats = imports
            .iter()
            .filter(|it| !is_old(it) && old.contains(&it.file.items_digest));
        replay.repeats = repeats.map(sender_of).collect();

        for id in cases.iter().flat_map(|it| &it.ids).collect::<BTreeSet<_>>() {
            for item in deferred_updates(ledger, id)? {
                replay
                    .deferred
                    .entry(id.clone())
                    .or_default()
                    .add(item, &imports, ledger)?;
            }
        }

        for CaseIds { number, .. } in cases {
            if let Some(loan) = row::<LoanRow>(ledger, &loan_key(number))?
                && loan.counted.is_some()
            {
                replay.loans.insert(number.clone(), loan);
            }
        }
        Ok(replay)
    }

    /// Whether only the rest of the replay shows what becomes of this entry.
    pub(super) fn is_undecided(&self, entry: &Entry) -> bool {
        (entry.kind() == v1::ActivityKind::Granted || entry.is_imported())
            && (self.deferred.contains_key(&entry.id)
                || self.lost.is_some_and(|it| it.has_resumed(entry)))
    }

    /// The imports that have sent an entry, and that this node has lost.
    pub(super) fn lost_senders(&self, entry: &Entry) -> Vec<u64> {
        // A change under schema 1 has no date, so it cannot be placed in the lost period.
        let is_changed = self
            .lost
            .is_some_and(|it| entry.changed_at >= it.since.max(1));
        let senders = entry.senders.iter().copied();
        senders
            .filter(|it| is_changed && *it != 0 && !self.imports.contains(it))
            .collect()
    }
}

impl DeferredWrites {
    fn add(&mut self, item: QueuedItem, imports: &[ImportRow], ledger: &dyn Ledger) -> Result<()> {
        let QueuedWrite::Update(queued) = &item.write else {
            return Ok(());
        };
        // The outbox reports an unreadable update when it is released.
        let Ok(requested) = decode_update(queued) else {
            return Ok(());
        };

        if let Some(QueuedWrite::Update(released)) = item.released(imports, ledger)? {
            self.released
                .extend(update_to_send(&released, 0, ledger)?.map(put));
            if let Some(undone) = imports.iter().find(|it| Some(it.id) == released.import) {
                self.released
                    .push(Operation::Undo(undo_of(undone, ledger)?));
                return Ok(());
            }
        }
        self.requested.extend(requested.action);
        Ok(())
    }
}
