//! Notices that a store has lost commits: its last commit is also remembered outside of it.
//!
//! RocksDB numbers every row that is written. The number only grows while a store exists, whatever
//! is flushed, compacted or purged, so a store that has a lower one than before has lost commits.

use interlock_engine::ledger::rows::{
    CountersRow, JournalFloorRow, JournalRow, RestoreRow, StoredRow,
};
use interlock_engine::ledger::{Column, Ledger as _, MetaKey, number_key, row};
use interlock_record::Time;
use interlock_types::loss::LossRow;
use rocksdb::WriteBatch;

use crate::{STORE_ID_BYTES, Store, StoreError};

/// What a store had after a commit, to be remembered outside of it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LastCommit {
    /// The store's id.
    pub store: [u8; STORE_ID_BYTES],
    /// The number of the last row that was written.
    pub row: u64,
    /// How many entries the journal had.
    pub entries: u64,
    /// How many records the log had.
    pub records: u64,
    /// When it was.
    pub at: Time,
}

impl Store {
    /// The number of the last row that was written.
    pub fn last_row(&self) -> u64 {
        self.db.latest_sequence_number()
    }

    /// What the store has, as of `now`.
    ///
    /// # Errors
    /// [`StoreError::Unreadable`].
    pub fn last_commit(&self, now: Time) -> Result<LastCommit, StoreError> {
        let row = self.last_row();
        let counters = CountersRow::read(self)?;
        Ok(LastCommit {
            store: self.id(),
            row,
            entries: counters.journal,
            records: counters.arrivals,
            at: now,
        })
    }

    /// Compares the store with the last commit that is remembered. If the store has lost commits,
    /// it gets the id `fresh_id` and a row about the loss.
    ///
    /// A store with another id was restored: see [`Store::note_restore`]. But one that no
    /// consortium was bound to yet has lost everything that the one before it had: its directory is
    /// empty, for example because a disk is not mounted.
    ///
    /// # Errors
    /// [`StoreError`].
    pub fn compare(
        &mut self,
        last: &LastCommit,
        fresh_id: [u8; STORE_ID_BYTES],
        now: Time,
    ) -> Result<(), StoreError> {
        let has_lost = if last.store == self.id() {
            self.last_row() < last.row
        } else {
            self.get(Column::Meta, MetaKey::Consortium.bytes())?
                .is_none()
        };
        if has_lost {
            self.note_loss(Some(last), fresh_id, now)
        } else {
            Ok(())
        }
    }

    /// Notes that the store has lost commits, and gives it another id: its cursors and its journal's
    /// numbers no longer mean what they did.
    pub(crate) fn note_loss(
        &mut self,
        last: Option<&LastCommit>,
        fresh_id: [u8; STORE_ID_BYTES],
        now: Time,
    ) -> Result<(), StoreError> {
        let entry = row::<JournalRow>(self, &number_key(self.last_commit(now)?.entries))?;
        let floor = row::<JournalFloorRow>(self, MetaKey::JournalFloor.bytes())?;
        let since = entry
            .map(|entry| entry.recorded_at)
            .or(floor.map(|floor| floor.recorded_at));
        let loss = LossRow {
            found_at: now.micros(),
            since,
            ..LossRow::default()
        };
        let loss = self.total_loss(loss, last, now)?;
        let mut batch = WriteBatch::default();
        let meta = self.handle(Column::Meta);
        batch.put_cf(meta, MetaKey::StoreId.bytes(), fresh_id);
        batch.put_cf(meta, MetaKey::Loss.bytes(), StoredRow::encode(&loss));
        self.write(batch)?;
        self.set_id(fresh_id);
        Ok(())
    }

    /// If the store was just restored, notes the loss of everything committed after its backup.
    /// `last` is the last commit of the store that it replaces, if that is known.
    ///
    /// # Errors
    /// [`StoreError`].
    pub fn note_restore(&self, last: Option<&LastCommit>, now: Time) -> Result<(), StoreError> {
        let restore = row::<RestoreRow>(self, MetaKey::Restore.bytes())?;
        let Some(mut restore) = restore.filter(|row| !row.loss_noted) else {
            return Ok(());
        };
        let last =
            last.filter(|last| last.store != self.id() && last.at.micros() >= restore.made_at);
        let mut loss = self.total_loss(
            LossRow::of_restore(restore.made_at, now.micros()),
            last,
            now,
        )?;
        // A loss that the backup itself carries does not tell when this one ended.
        loss.committed_at = last.map(|last| last.at.micros());
        restore.loss_noted = true;
        let mut batch = WriteBatch::default();
        let meta = self.handle(Column::Meta);
        batch.put_cf(meta, MetaKey::Restore.bytes(), StoredRow::encode(&restore));
        batch.put_cf(meta, MetaKey::Loss.bytes(), StoredRow::encode(&loss));
        self.write(batch)
    }

    /// Completes a new loss with what `last` shows, and with any unacknowledged earlier loss.
    fn total_loss(
        &self,
        new: LossRow,
        last: Option<&LastCommit>,
        now: Time,
    ) -> Result<LossRow, StoreError> {
        let left = self.last_commit(now)?;
        let lost =
            |of: fn(&LastCommit) -> u64| last.map_or(0, |last| of(last).saturating_sub(of(&left)));
        let known = self.loss()?.unwrap_or(new);
        Ok(LossRow {
            // An unknown start sorts first, and so stays unknown.
            since: known.since.min(new.since),
            committed_at: last.map(|last| last.at.micros()).or(known.committed_at),
            entries: known.entries + lost(|commit| commit.entries),
            records: known.records + lost(|commit| commit.records),
            voided_records: known.voided_records,
            restored: known.restored || new.restored,
            degrades: true,
            ..new
        })
    }

    /// The commits that the store has lost, until an operator acknowledges it.
    ///
    /// # Errors
    /// [`StoreError::Unreadable`].
    pub fn loss(&self) -> Result<Option<LossRow>, StoreError> {
        Ok(row(self, MetaKey::Loss.bytes())?)
    }
}

#[cfg(test)]
mod tests;
