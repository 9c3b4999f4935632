//! The sizes of batches, pages and queues.

use interlock_record::Span;

/// The most pulls that a member may start per second, after a burst.
pub const PULLS_PER_SECOND: u64 = 16;

/// How much a node requests, sends or processes at once. None of these changes a decision.
///
/// A sender and its receiver read the same field, so they cannot disagree. Nodes always run with
/// [`BatchLimits::DEFAULT`]; simulations draw small values, so that every limit is reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BatchLimits {
    /// Ranges in one pull. Peers refuse more than 1,024.
    pub pull_ranges: usize,
    /// Missing statements in one pull, not counting the rest of the last record's.
    pub pull_statements: usize,
    /// Bytes of records in one message of a pull, unless it has only one record.
    pub frame_bytes: usize,
    /// Frames that are queued for a slow peer. Further ones are dropped, and pulled later.
    pub queued_frames: usize,
    /// Commands that are queued for the writer, in each of its lanes.
    pub queued_commands: usize,
    /// Commands in one step.
    pub step_commands: usize,
    /// Waiting subjects that one step decides again.
    pub step_revisits: usize,
    /// Timers that one step fires. It also finishes the batch in which it reaches this number.
    pub step_timers: usize,
    /// Records that one step of a rebuild applies.
    pub step_rebuilt_records: usize,
    /// Records of one feed that wait in memory for their time or their charter version. Further ones
    /// are pulled again.
    pub deferred_records: usize,
    /// Pushed records of one feed that wait in memory for the end of a pull.
    pub early_records: usize,
}

impl BatchLimits {
    /// The limits of a real node.
    pub const DEFAULT: Self = Self {
        pull_ranges: 1_024,
        pull_statements: 8_192,
        frame_bytes: 256 * 1_024,
        queued_frames: 1_024,
        queued_commands: 4_096,
        step_commands: 1_024,
        step_revisits: 256,
        step_timers: 1_024,
        step_rebuilt_records: 64,
        deferred_records: 256,
        early_records: 64,
    };
}

impl Default for BatchLimits {
    fn default() -> Self {
        Self::DEFAULT
    }
}

/// The least time between two pulls of missing content from one peer.
pub(crate) const CONTENT_PULL_INTERVAL: Span = Span::from_millis(80);

// Pulls of records need a share of the peer's allowance too.
const _: () = assert!(CONTENT_PULL_INTERVAL.micros().unsigned_abs() * PULLS_PER_SECOND > 1_000_000);
