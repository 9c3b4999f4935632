//! A store that lasts as long as the process.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use interlock_counter_core::store::{Query, Snapshot, StampClock};
use interlock_counter_core::tables::Tables;
use interlock_node::system::clock;

use super::StoreError;

/// A store in memory. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct Memory {
    tables: Arc<Mutex<Tables>>,
    pub(super) stamps: StampClock,
}

impl Memory {
    /// A backup, for [`Self::restore`].
    #[must_use]
    pub fn dump(&self) -> Self {
        Self { tables: Arc::new(Mutex::new(self.tables().clone())), stamps: self.stamps.clone() }
    }

    /// Replaces the contents with those of a backup. A new store in its place leaves this one empty.
    pub fn restore(&self, dump: &Self) {
        let restored = dump.tables().clone();
        self.tables().restore(restored);
    }

    pub(super) fn read(&self, query: &Query) -> Result<Snapshot, StoreError> {
        let tables = self.tables();
        let now = query.now.unwrap_or_else(clock::now);
        tables.read(query, now.micros()).ok_or(StoreError::NotInitialised)
    }

    pub(super) fn tables(&self) -> MutexGuard<'_, Tables> {
        self.tables.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
