//! The progress of background work: rows about this copy of the ledger, not about its records.

use interlock_record::Position;
use interlock_types::loss::LossRow;
use prost::Message;

use crate::ledger::{Ledger, MetaKey, Result, row};

/// A restore that is not finished: columns must still be rebuilt from the log.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RestoreRow {
    /// When the backup was made, µs.
    #[prost(sint64, tag = "1")]
    pub made_at: i64,
    /// SHA-256 of the backup's file.
    #[prost(bytes = "vec", tag = "2")]
    pub backup: Vec<u8>,
    /// Statements in the backup that came back as erased leaves: erased since, or without their
    /// content key.
    #[prost(uint64, tag = "3")]
    pub erased: u64,
    /// The highest arrival number whose record was applied.
    #[prost(uint64, tag = "4")]
    pub rebuilt: u64,
    /// Whether the [`LossRow`] covers this restore.
    #[prost(bool, tag = "80")]
    pub loss_noted: bool,
}

/// When the last backup was made, at any node of the member.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct LastBackupRow {
    /// The time, µs.
    #[prost(sint64, tag = "1")]
    pub made_at: i64,
}

impl LastBackupRow {
    /// Its key.
    pub const KEY: &[u8] = b"last-backup";
}

/// A pending destruction.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct DestroyingRow {
    /// The number of the last one begun.
    #[prost(uint64, tag = "1")]
    pub number: u64,
    /// Whether all pending ones are in the purge queue. If not, the next start purges everything.
    #[prost(bool, tag = "2")]
    pub is_queued: bool,
}

/// An entry of the purge queue. The replica adds it, and the owner of each copy of the ledger
/// removes it after purging that copy.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct PurgeRow {
    /// The ids of the content keys to destroy, 32 bytes each.
    #[prost(bytes = "vec", repeated, tag = "1")]
    pub content_keys: Vec<Vec<u8>>,
    /// The rows whose old versions must go.
    #[prost(message, repeated, tag = "2")]
    pub columns: Vec<PurgedColumnRow>,
}

/// The rows of one column in a [`PurgeRow`].
#[derive(Clone, PartialEq, Eq, Message)]
pub struct PurgedColumnRow {
    /// The column's name.
    #[prost(string, tag = "1")]
    pub name: String,
    /// Prefixes of the rows' keys, too short to identify a borrower.
    #[prost(bytes = "vec", repeated, tag = "2")]
    pub prefixes: Vec<Vec<u8>>,
}

/// The progress of re-evaluating all subjects.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RevisitRow {
    /// The next subject's tag, or one before it.
    #[prost(bytes = "vec", tag = "1")]
    pub next: Vec<u8>,
    /// Whether it is finished. This is only read: a finished row is removed.
    #[prost(bool, tag = "2")]
    pub done: bool,
    /// The causes, as numbers; a row without any is for a charter change.
    #[prost(uint32, repeated, tag = "3")]
    pub causes: Vec<u32>,
}

/// A record that this node's key has signed and the ledger lacked, and which member showed it.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ShownHeadRow {
    /// Its sequence number.
    #[prost(uint64, tag = "1")]
    pub sequence: u64,
    /// Its id, 32 bytes.
    #[prost(bytes = "vec", tag = "2")]
    pub id: Vec<u8>,
    /// The member.
    #[prost(string, tag = "3")]
    pub member: String,
}

/// The progress of a recall that is being carried out.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RecallTaskRow {
    /// The key in the column `index` from which the search for the flags that it names goes on.
    #[prost(bytes = "vec", tag = "1")]
    pub next: Vec<u8>,
}

/// How far retention has scanned a feed of this node's member.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RetentionRow {
    /// Only read: its records up to this one have nothing left to erase,
    /// except those in `open`.
    #[prost(uint64, tag = "1")]
    pub through: u64,
    /// Only read: records that still have content to erase, ascending.
    #[prost(uint64, repeated, tag = "2")]
    pub open: Vec<u64>,
    /// What is left to erase in its records up to this one is in the index of retained statements.
    #[prost(uint64, tag = "3")]
    pub indexed: u64,
    /// The charter version under which that index was last checked in full.
    #[prost(uint32, tag = "4")]
    pub charter: u32,
}

impl RetentionRow {
    /// The last record that need not be scanned again.
    pub fn scanned(&self) -> u64 {
        let done = self
            .open
            .first()
            .map_or(self.through, |open| open.saturating_sub(1));
        self.indexed.max(done)
    }
}

/// The stored loss, if it degrades the node until the lost writes are resent and it is acknowledged.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn loss_awaiting_replay(ledger: &dyn Ledger) -> Result<Option<LossRow>> {
    Ok(row::<LossRow>(ledger, MetaKey::Loss.bytes())?.filter(|it| it.degrades))
}

/// Which of this node's own records came back from other members, after its ledger had lost them.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct ReturnedRow {
    /// The first sequence number.
    #[prost(uint64, tag = "1")]
    pub first: u64,
    /// The last one.
    #[prost(uint64, tag = "2")]
    pub last: u64,
    /// The number of the feed. A stored row may lack this and the next field.
    #[prost(uint32, optional, tag = "3")]
    pub feed: Option<u32>,
    /// The first sequence number that came back after the latest loss.
    #[prost(uint64, tag = "4")]
    pub latest_from: u64,
}

impl ReturnedRow {
    /// Whether this member's statement came back after the latest loss, so that its sender is unknown.
    pub(crate) fn contains(self, at: Position) -> bool {
        self.feed == Some(at.feed.0) && (self.latest_from..=self.last).contains(&at.sequence)
    }
}

/// The state of the clock check. It is written when a jump is detected or confirmed.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct ClockRow {
    /// The replica's time when the row was written, µs.
    #[prost(sint64, tag = "1")]
    pub at: i64,
    /// The number of the last journal entry at that time.
    #[prost(uint64, tag = "2")]
    pub journal: u64,
    /// The unconfirmed jumps, if any.
    #[prost(message, optional, tag = "3")]
    pub jump: Option<JumpRow>,
}

/// One or more unconfirmed jumps of the clock. All values are in µs.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct JumpRow {
    /// The last time before them.
    #[prost(sint64, tag = "1")]
    pub trusted: i64,
    /// The clock's reading when the waiting period of a lone member began.
    #[prost(sint64, tag = "2")]
    pub waiting_since: i64,
    /// The clock's reading after the latest jump.
    #[prost(sint64, tag = "3")]
    pub latest: i64,
    /// How far the clock is known to have moved, excluding what may have been downtime.
    #[prost(sint64, tag = "4")]
    pub observed: i64,
}
