//! What waits for this member's people: measures to confirm, and disputes to answer.

use interlock_engine::ledger::rows::{ApprovalRow, PendingChangeRow};
use interlock_engine::ledger::{DisputeOf, Result};
use interlock_node_api::ReadContext;
use interlock_record::Time;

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
    /// How many requests wait for a second person.
    pub approvals: usize,
    /// When the first dispute among them takes effect without one.
    pub dispute_timeout: Option<Time>,
}

impl ReviewBacklog {
    /// Blocks.
    pub(super) fn read(context: &ReadContext, now: Time) -> Result<Self> {
        let measures = context.waiting_measures(MAX_BACKLOG_COUNTED)?;
        let disputes = context.waiting_disputes(DisputeOf::Own, MAX_BACKLOG_COUNTED)?;
        let changes = PendingChangeRow::pending(&context.store, now)?;
        let timeouts = changes
            .iter()
            .filter(|it| it.is_dispute)
            .map(|it| it.due_at);
        Ok(Self {
            waiting: measures.count,
            oldest: measures.first,
            disputes: disputes.count,
            deadline: disputes.first,
            approvals: ApprovalRow::pending(&context.store, now)?.len() + changes.len(),
            dispute_timeout: timeouts.min().and_then(Time::from_micros),
        })
    }
}
