//! A consistent view of the store.

use std::sync::PoisonError;

use interlock_engine::ledger::{Column, Ledger, LedgerError, Row};
use rocksdb::ReadOptions;

use crate::{Store, fault};

struct Snapshot<'a> {
    store: &'a Store,
    snapshot: rocksdb::Snapshot<'a>,
}

impl Store {
    /// Calls `read` with the committed rows as they are now. The next purge waits until it returns.
    pub fn with_snapshot<T>(&self, read: impl FnOnce(&dyn Ledger) -> T) -> T {
        let _reading = self
            .brief_snapshots
            .read()
            .unwrap_or_else(PoisonError::into_inner);
        let snapshot = Snapshot {
            store: self,
            snapshot: self.db.snapshot(),
        };
        read(&snapshot)
    }

    /// The same for reads that may take minutes. Like a backup, it waits for a running purge and delays
    /// the next one, and it never delays [`Self::with_snapshot`].
    pub fn with_long_snapshot<T>(&self, read: impl FnOnce(&dyn Ledger) -> T) -> T {
        let _reading = self
            .snapshots
            .read()
            .unwrap_or_else(PoisonError::into_inner);
        let snapshot = Snapshot {
            store: self,
            snapshot: self.db.snapshot(),
        };
        read(&snapshot)
    }

    /// Waits for the current calls of [`Self::with_snapshot`], which keep overwritten rows alive.
    pub(crate) fn wait_for_brief_snapshots(&self) {
        drop(self.brief_snapshots.write());
    }
}

impl Ledger for Snapshot<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
        self.snapshot
            .get_cf(self.store.handle(column), key)
            .map_err(fault)
    }

    fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<Row>, LedgerError> {
        let mut options = ReadOptions::default();
        options.set_snapshot(&self.snapshot);
        self.store.read_range(column, (from, to), most, options)
    }
}

#[cfg(test)]
mod tests {
    use interlock_engine::ledger::Draft;

    use super::*;

    #[test]
    fn a_snapshot_hides_later_commits() {
        let dir = tempfile::tempdir().expect("the disk works");
        let store = Store::open(dir.path(), [1; 8]).expect("the disk works");
        let put = |key: u8| {
            let mut draft = Draft::new(&store);
            draft.put_key(Column::Revisits, vec![key]);
            store.commit(&draft.into_changes()).expect("the disk works");
        };
        store.with_long_snapshot(|ledger| {
            put(1);
            assert_eq!(
                ledger.get(Column::Revisits, &[1]).expect("the disk works"),
                None
            );
            assert!(store.snapshots.try_write().is_err(), "a purge must wait");
        });
        store.with_snapshot(|ledger| {
            put(2);
            assert_eq!(
                ledger.get(Column::Revisits, &[2]).expect("the disk works"),
                None
            );
            assert_eq!(
                ledger
                    .range(Column::Revisits, &[], &[9], 9)
                    .expect("the disk works"),
                [(vec![1], vec![])]
            );
        });
    }
}
