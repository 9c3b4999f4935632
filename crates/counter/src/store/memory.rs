//! A store that lasts as long as the process.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use interlock_counter_core::store::{Query, Snapshot, StampClock};
use interlock_counter_core::tables::Tables;
use interlock_node_transport::system::clock::{self, Clock};

use super::StoreError;

/// A store in memory. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct Memory {
    tables: Arc<Mutex<Tables>>,
    pub(super) stamps: StampClock,
    clock: Option<Clock>,
}

impl Memory {
    /// An empty store that takes its time from this clock instead of the system's.
    pub fn with_clock(clock: Clock) -> Self {
        Self {
            clock: Some(clock),
            ..Self::default()
        }
    }

    /// A backup, for [`Self::restore`].
    #[must_use]
    pub fn dump(&self) -> Self {
        Self {
            tables: Arc::new(Mutex::new(self.tables().clone())),
            ..self.clone()
        }
    }

    /// Replaces the contents with those of a backup. A new store in its place leaves this one empty.
    pub fn restore(&self, dump: &Self) {
        let restored = dump.tables().clone();
        self.tables().restore(restored);
    }

    /// Answers a query.
    ///
    /// # Errors
    /// When the tables do not exist.
    pub fn read(&self, query: &Query) -> Result<Snapshot, StoreError> {
        let tables = self.tables();
        let now = query
            .now
            .unwrap_or_else(|| self.clock.as_ref().map_or_else(clock::now, Clock::now));
        tables
            .read(query, now.micros())
            .ok_or(StoreError::NotInitialised)
    }

    pub(super) fn tables(&self) -> MutexGuard<'_, Tables> {
        self.tables.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
