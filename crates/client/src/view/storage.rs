//! The node's store: what it has lost, and the room on its disk.

use interlock_record::Time;
use interlock_types::loss::LossRow;
use interlock_wire::v1;
use serde::Serialize;

use super::{DiskState, time};

/// Commits that a store has lost.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LossView {
    /// When the loss was detected.
    pub found_at: Option<Time>,
    /// When the last of them was made, if that is known.
    pub committed_at: Option<Time>,
    /// The number of journal entries.
    pub entries: u64,
    /// The number of records.
    pub records: u64,
    /// The start of the affected period, if known.
    pub since: Option<Time>,
    /// The kinds of data that may be missing, such as `CUSTOMERS`.
    pub kinds: Vec<String>,
    /// Whether the store was restored from a backup.
    pub restored: bool,
    /// A lower bound on this member's records that a charter version has voided.
    pub voided_records: u64,
}

impl LossView {
    /// Whether voided records are the only loss.
    pub fn is_store_intact(&self) -> bool {
        self.kinds == [LossRow::VOIDED_RECORDS]
    }

    /// The end of the affected period.
    pub fn until(&self) -> Option<Time> {
        self.committed_at.or(self.found_at)
    }
}

impl From<v1::Loss> for LossView {
    fn from(loss: v1::Loss) -> Self {
        Self {
            found_at: time(loss.found_at),
            committed_at: time(loss.committed_at),
            since: time(loss.since),
            kinds: loss.kinds,
            restored: loss.restored,
            voided_records: loss.voided_records,
            entries: loss.entries,
            records: loss.records,
        }
    }
}

impl From<&LossRow> for LossView {
    fn from(loss: &LossRow) -> Self {
        Self {
            found_at: Time::from_micros(loss.found_at),
            committed_at: loss.committed_at.and_then(Time::from_micros),
            since: loss.since.and_then(Time::from_micros),
            kinds: loss.kinds(),
            restored: loss.restored,
            voided_records: loss.voided_records,
            entries: loss.entries,
            records: loss.records,
        }
    }
}

/// The room on the disk that holds a store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct DiskView {
    /// Free space.
    pub free_bytes: u64,
    /// The size of the disk.
    pub total_bytes: u64,
    /// `ENOUGH`, `LOW` or `FULL`.
    pub state: DiskState,
}

impl From<v1::DiskSpace> for DiskView {
    fn from(disk: v1::DiskSpace) -> Self {
        Self {
            free_bytes: disk.free_bytes,
            total_bytes: disk.total_bytes,
            state: disk.state.into(),
        }
    }
}
