//! Maintenance of the node's own store: destruction of erased content, and retention.

use interlock_record::{FeedId, RecordId, StatementId};

use crate::ledger::Column;

/// Content that must be gone from the disk after a step is committed. The step has also added it to
/// the ledger's purge queue.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Destruction {
    /// Rows that the step overwrote or removed: their old versions must go. A key stands for all rows
    /// that begin with it.
    pub rows: Vec<(Column, Vec<u8>)>,
    /// Statements and loans whose content keys must be destroyed.
    pub statements: Vec<StatementId>,
}

/// What a part of a retention round has found out about a feed, to be stored in the ledger.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RetentionMark {
    pub(crate) feed: FeedId,
    /// The last record that had been scanned before this part.
    pub(crate) from: u64,
    /// The last record that was scanned, and its id. If the ledger has another record there by now,
    /// the feed's branch was switched meanwhile, and the mark is dropped.
    pub(crate) through: (u64, RecordId),
    /// The charter version under which the index was last checked in full.
    pub(crate) charter: u32,
    /// Keys to remove from the index of retained statements.
    pub(crate) removed: Vec<Vec<u8>>,
    /// Keys to add to it.
    pub(crate) added: Vec<Vec<u8>>,
}
