//! Rows of the journal, of executed requests, and of counters.

use prost::Message;

use crate::ledger::{Ledger, MetaKey, Result, row};

/// One journal entry, or several: one for each of several statements of a record, or a batch of changed
/// measures. Which fields are set depends on the kind.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct JournalRow {
    /// When it was written, µs.
    #[prost(sint64, tag = "1")]
    pub recorded_at: i64,
    /// [`crate::replica::JournalEvent`] as a number.
    #[prost(uint32, tag = "2")]
    pub kind: u32,
    /// The subject.
    #[prost(bytes = "vec", tag = "3")]
    pub subject: Vec<u8>,
    /// The statement.
    #[prost(bytes = "vec", tag = "4")]
    pub statement: Vec<u8>,
    /// The issuer.
    #[prost(string, tag = "5")]
    pub member: String,
    /// The issuer's feed.
    #[prost(uint32, tag = "6")]
    pub feed: u32,
    /// The record's sequence number.
    #[prost(uint64, tag = "7")]
    pub sequence: u64,
    /// Whether the decision is this member's own.
    #[prost(bool, tag = "8")]
    pub own: bool,
    /// The measure before.
    #[prost(uint32, tag = "9")]
    pub from: u32,
    /// The measure from then on.
    #[prost(uint32, tag = "10")]
    pub to: u32,
    /// When, by the timeline, µs.
    #[prost(sint64, tag = "11")]
    pub at: i64,
    /// The flags that brought it about.
    #[prost(bytes = "vec", repeated, tag = "12")]
    pub because: Vec<Vec<u8>>,
    /// Digest of the frontier.
    #[prost(bytes = "vec", tag = "13")]
    pub frontier: Vec<u8>,
    /// The entry that this one corrects; 0: none.
    #[prost(uint64, tag = "14")]
    pub corrects: u64,
    /// A stable name with more detail.
    #[prost(string, tag = "15")]
    pub code: String,
    /// Whether the node was in simulated mode when it was written.
    #[prost(bool, tag = "30")]
    pub simulated: bool,
    /// Another time that matters, such as a deadline, µs.
    #[prost(sint64, optional, tag = "31")]
    pub until: Option<i64>,
    /// A reason, for disputes.
    #[prost(uint32, tag = "32")]
    pub reason: u32,
    /// SHA-256 of a backup's file.
    #[prost(bytes = "vec", tag = "40")]
    pub backup: Vec<u8>,
    /// A number of things: of statements from `index` on, of entries in `batch`, or of records.
    #[prost(uint64, tag = "41")]
    pub count: u64,
    /// The first statement's index in its record.
    #[prost(uint32, tag = "50")]
    pub index: u32,
    /// How many flags.
    #[prost(uint64, tag = "21")]
    pub flags: u64,
    /// For a decision: the arrival number of the last record at that time. For statements: that of
    /// their record.
    #[prost(uint64, tag = "16")]
    pub arrivals: u64,
    /// In the first entry of a decision: the subject's wrongful measures.
    #[prost(message, repeated, tag = "60")]
    pub wrongful: Vec<WrongfulRow>,
    /// The rows of a batch's entries, each with its length before it.
    #[prost(bytes = "vec", tag = "61")]
    pub batch: Vec<u8>,
}

/// A [`crate::replica::WrongfulMeasure`]. Times are in µs.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct WrongfulRow {
    /// The measure that was enforced.
    #[prost(uint32, tag = "1")]
    pub measure: u32,
    /// When it was lifted or eased.
    #[prost(sint64, tag = "2")]
    pub lifted_at: i64,
    /// When the flag was taken back.
    #[prost(sint64, tag = "3")]
    pub corrected_at: i64,
    /// When it came into force.
    #[prost(sint64, optional, tag = "4")]
    pub since: Option<i64>,
    /// The flag's id.
    #[prost(bytes = "vec", tag = "5")]
    pub flag: Vec<u8>,
    /// Whether a dispute was upheld. Otherwise the issuer withdrew or recalled the flag.
    #[prost(bool, tag = "6")]
    pub upheld: bool,
    /// The time in the entry that lifted or eased it.
    #[prost(sint64, tag = "7")]
    pub journaled_at: i64,
}

/// An executed request.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RequestRow {
    /// Hash of the request.
    #[prost(bytes = "vec", tag = "1")]
    pub digest: Vec<u8>,
    /// The statements it made.
    #[prost(bytes = "vec", repeated, tag = "2")]
    pub statements: Vec<Vec<u8>>,
    /// The time of their record, µs.
    #[prost(sint64, tag = "3")]
    pub time: i64,
    /// The sequence number of their record.
    #[prost(uint64, tag = "4")]
    pub sequence: u64,
    /// What became of those statements that are not in effect.
    #[prost(message, repeated, tag = "5")]
    pub outcomes: Vec<OutcomeRow>,
    /// Whether the outcomes are known. A stored row may lack them.
    #[prost(bool, tag = "6")]
    pub has_outcomes: bool,
    /// What it named that this node did not know, by its place there.
    #[prost(uint32, repeated, tag = "7")]
    pub unknown: Vec<u32>,
    /// Set in place of `digest` while a manual action has not been approved.
    #[prost(message, optional, tag = "8")]
    pub unapproved: Option<super::UnapprovedRow>,
    /// When retention first saw the row, µs, if `time` does not tell its age.
    #[prost(sint64, optional, tag = "9")]
    pub swept_at: Option<i64>,
    /// Only in the row of an erased case, which stands for no request: when it was repaid, µs.
    #[prost(sint64, optional, tag = "10")]
    pub repaid_at: Option<i64>,
    /// Only in the row of a dispute that was upheld at the counter: how long it is kept at least, µs.
    #[prost(sint64, optional, tag = "11")]
    pub kept_until: Option<i64>,
}

/// What became of a statement of a request.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct OutcomeRow {
    /// Its place in the request.
    #[prost(uint32, tag = "1")]
    pub index: u32,
    /// The outcome's number.
    #[prost(uint32, tag = "2")]
    pub code: u32,
    /// The statement that stands instead, if one does.
    #[prost(bytes = "vec", tag = "3")]
    pub stands: Vec<u8>,
    /// When there is room for it in the quota, µs.
    #[prost(sint64, optional, tag = "4")]
    pub room_at: Option<i64>,
    /// Why it was refused, if not for the quota; otherwise 0.
    #[prost(uint32, tag = "5")]
    pub refusal: u32,
}

/// Counters.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct CountersRow {
    /// Records accepted.
    #[prost(uint64, tag = "1")]
    pub arrivals: u64,
    /// Entries journaled.
    #[prost(uint64, tag = "2")]
    pub journal: u64,
    /// Records held.
    #[prost(uint64, tag = "3")]
    pub held: u64,
    /// Equivocations known.
    #[prost(uint64, tag = "4")]
    pub equivocations: u64,
    /// Records that arrived much later than their time.
    #[prost(uint64, tag = "21")]
    pub late_records: u64,
    /// How many alarms for late flags there were.
    #[prost(uint64, tag = "22")]
    pub late_bursts: u64,
    /// Statements in the records accepted.
    #[prost(uint64, tag = "23")]
    pub statements: u64,
    /// Destructions begun.
    #[prost(uint64, tag = "40")]
    pub destructions: u64,
    /// Whether the index of pending erasures is complete. If not, it is rebuilt.
    #[prost(bool, tag = "41")]
    pub has_erasure_index: bool,
    /// Equal to `held` if the index of held records is complete. If not, it is rebuilt.
    #[prost(uint64, tag = "42")]
    pub held_indexed: u64,
    /// The arrival number up to which the log was scanned to rebuild that index.
    #[prost(uint64, tag = "43")]
    pub held_scanned: u64,
    /// When an operator last acknowledged a loss, in µs. A stored row may lack it even then.
    #[prost(sint64, optional, tag = "44")]
    pub loss_acknowledged_at: Option<i64>,
    /// When the last equivocation became known, in µs. A stored row may lack it even then.
    #[prost(sint64, optional, tag = "45")]
    pub last_equivocation_at: Option<i64>,
}

impl CountersRow {
    /// The stored counters, or zeros in a new ledger.
    ///
    /// # Errors
    /// If the ledger cannot be read.
    pub fn read(ledger: &dyn Ledger) -> Result<Self> {
        Ok(row(ledger, MetaKey::Counters.bytes())?.unwrap_or_default())
    }
}

/// How many subjects have which announced measure.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct MeasureCountsRow {
    /// Indexed by the measure's number, as journaled last. Subjects without any announcement are
    /// not counted.
    #[prost(uint64, repeated, tag = "1")]
    pub subjects: Vec<u64>,
}
