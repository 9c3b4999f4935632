//! What waits for this member's people: measures to confirm, and disputes to answer.

use interlock_engine::ledger::rows::{ApprovalRow, DisputeRow, StoredRow as _};
use interlock_engine::ledger::{Column, DisputeOf, Ledger as _, LedgerError, timer_of_key};
use interlock_record::Time;
use interlock_store::Store;

/// Both are counted up to this, so that a scrape stays cheap however many wait.
pub const MAX_BACKLOG_COUNTED: usize = 10_000;

/// What waits, and for how long it has or still may.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct ReviewBacklog {
    /// How many people a measure waits for.
    pub waiting: usize,
    /// Since when the first of them waits.
    pub oldest: Option<Time>,
    /// How many disputes this member must answer.
    pub disputes: usize,
    /// The first deadline among them.
    pub deadline: Option<Time>,
    /// How many manual actions wait for a second person.
    pub approvals: usize,
}

impl ReviewBacklog {
    /// Reads it. Both columns are in the order of time, so their first rows are the oldest and the most urgent.
    pub(super) fn read(store: &Store, now: Time) -> Result<Self, LedgerError> {
        let queue = store.range_from(Column::Queue, &[], MAX_BACKLOG_COUNTED)?;
        let oldest = queue.first().and_then(|(key, _)| timer_of_key(key));
        let after_own = [DisputeOf::Others as u8];
        let disputes = store.range(Column::Disputes, &[], &after_own, MAX_BACKLOG_COUNTED)?;
        let first = disputes.first().map(|(_, value)| DisputeRow::decode(value)).transpose()?;
        Ok(Self {
            waiting: queue.len(),
            oldest: oldest.map(|(since, _)| since),
            disputes: disputes.len(),
            deadline: first.and_then(|row| Time::from_micros(row.deadline)),
            approvals: ApprovalRow::pending(store, now)?.len(),
        })
    }
}
