//! The writes that wait to be sent to the consortium's counter, in order.

use interlock_types::loss::LossRow;
use prost::Message;

use super::LoanIdentifierRow;
use crate::ledger::{Ledger, Result, row};

/// The extent of the outbox. Items are numbered from 1.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct OutboxRow {
    /// The last item that the counter has acknowledged.
    #[prost(uint64, tag = "1")]
    pub sent: u64,
    /// The last item.
    #[prost(uint64, tag = "2")]
    pub last: u64,
    /// Whether the member's feeds may have activity that it has yet to move to the counter.
    #[prost(bool, tag = "9")]
    pub awaits_move: bool,
    /// The last item that the counter may lack although it was sent, as after a restore.
    #[prost(uint64, tag = "10")]
    pub doubted_until: u64,
}

/// The stored form of a [`QueuedItem`](super::QueuedItem).
/// At most one of the first five fields is set, except that a deferred close also names its loan.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct OutboxItem {
    /// An update in the counter's protocol.
    #[prost(bytes = "vec", optional, tag = "1")]
    pub update: Option<Vec<u8>>,
    /// The key of a loan, whose state at the time of sending is sent.
    #[prost(bytes = "vec", optional, tag = "2")]
    pub loan: Option<Vec<u8>>,
    /// The number of a case that this member has agreed is not the borrower's.
    #[prost(string, optional, tag = "3")]
    pub disowned: Option<String>,
    /// The import to undo.
    #[prost(uint64, optional, tag = "4")]
    pub undo: Option<u64>,
    /// An activity in the feeds, whose dispute and end at the time of sending apply to its entry.
    #[prost(message, optional, tag = "9")]
    pub followed: Option<FeedActivityRef>,
    /// The borrower's tags, if there is no loan row that has them.
    #[prost(bytes = "vec", repeated, tag = "5")]
    pub tags: Vec<Vec<u8>>,
    /// The tags under which the loan was reported by mistake.
    #[prost(bytes = "vec", repeated, tag = "6")]
    pub former: Vec<Vec<u8>>,
    /// Whether states of the loan were corrected, voided or undone.
    #[prost(bool, tag = "7")]
    pub overrules: bool,
    /// Whether its latest state was corrected.
    #[prost(bool, tag = "8")]
    pub is_correction: bool,
    /// When it was queued, µs; 0 if that is unknown.
    #[prost(sint64, tag = "10")]
    pub queued_at: i64,
    /// For a loan, the loss that was unacknowledged at that time. Its state may be part of a replay.
    #[prost(message, optional, tag = "11")]
    pub loss: Option<LossRow>,
    /// The id of the entry whose checks wait for this item. An item without an update is only such a barrier.
    #[prost(bytes = "vec", tag = "12")]
    pub entry: Vec<u8>,
    /// For a deferred recording or undo, its import. Once the item is in the outbox, this is the import
    /// whose undo covers it, if any.
    #[prost(uint64, optional, tag = "13")]
    pub import: Option<u64>,
    /// For a deferred update, whether its entry was in that state already.
    #[prost(bool, tag = "14")]
    pub is_repeat: bool,
    /// The identifiers of `tags`, if an undo has removed all of the loan's reports.
    #[prost(message, repeated, tag = "15")]
    pub undone: Vec<LoanIdentifierRow>,
}

/// Names an application or loan in this member's feeds.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct FeedActivityRef {
    /// The statement's id.
    #[prost(bytes = "vec", tag = "1")]
    pub id: Vec<u8>,
    /// Its tag.
    #[prost(bytes = "vec", tag = "2")]
    pub subject: Vec<u8>,
    /// Its case number, if this node has one.
    #[prost(string, optional, tag = "3")]
    pub number: Option<String>,
}

/// An activity to move from the feeds to the counter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MovedActivity {
    /// The activity.
    pub named: FeedActivityRef,
    /// The update that records it, unless it has an entry, or its loan's row will create one.
    pub update: Option<Vec<u8>>,
}

/// What a loan's entry at the counter depends on, beside its reports.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct CountedLoanRow {
    /// Whether an undisputed flag of the last 180 days says that it was written off or 90 days overdue.
    #[prost(bool, tag = "1")]
    pub has_defaulted: bool,
    /// When that default began, µs.
    #[prost(sint64, optional, tag = "5")]
    pub defaulted_at: Option<i64>,
    /// Whether this member has agreed that it is not the borrower's.
    #[prost(bool, tag = "2")]
    pub is_disowned: bool,
    /// When a call last closed the entry, µs. Only a later report or a correction records it again.
    #[prost(sint64, optional, tag = "3")]
    pub closed_at: Option<i64>,
    /// The latest time that `closed_at` or the loan's `voided_at` had at a report. No correction clears it.
    #[prost(sint64, optional, tag = "6")]
    pub closed_until: Option<i64>,
    /// The latest `as_of` at which an earlier report had ended the loan. No correction or undo clears it.
    #[prost(sint64, optional, tag = "7")]
    pub ended_until: Option<i64>,
    /// When a report last started or resumed it during a replay, µs.
    #[prost(sint64, optional, tag = "8")]
    pub resumed_at: Option<i64>,
    /// Whether its entry was erased, and no correction has shared it since.
    #[prost(bool, tag = "4")]
    pub is_unshared: bool,
    /// The last report that was queued, unless the entry is known to differ from it.
    #[prost(message, optional, tag = "9")]
    pub sent: Option<SentReportRow>,
}

/// A report that was queued for the counter. Without it, the next report is sent too.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct SentReportRow {
    /// The number of its item in the outbox.
    #[prost(uint64, tag = "1")]
    pub item: u64,
    /// Its date, µs.
    #[prost(sint64, tag = "2")]
    pub as_of: i64,
}

/// A call's changes of this member's entries at the counter.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct CounterWrite {
    /// One for each entry.
    #[prost(message, repeated, tag = "1")]
    pub items: Vec<CounterWriteItem>,
    /// The name of the action in the audit log.
    #[prost(string, tag = "2")]
    pub act: String,
    /// Whether it gets audit entries.
    #[prost(bool, tag = "3")]
    pub is_audited: bool,
    /// If it upholds the dispute of a loan: that dispute's deadline, µs.
    #[prost(sint64, optional, tag = "4")]
    pub upholds_until: Option<i64>,
    /// Whether it closes entries.
    #[prost(bool, tag = "5")]
    pub closes: bool,
    /// The number of the upheld dispute's ground; 0 if it has none. A stored request may lack it.
    #[prost(uint32, optional, tag = "6")]
    pub upheld_ground: Option<u32>,
    /// The number of an erasure's ground. A stored request may lack it.
    #[prost(uint32, optional, tag = "7")]
    pub erase_ground: Option<u32>,
}

/// The change of one entry.
#[derive(Clone, PartialEq, Eq, Message)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the fields are independent, and stored"
)]
pub struct CounterWriteItem {
    /// The entry's id.
    #[prost(bytes = "vec", tag = "1")]
    pub id: Vec<u8>,
    /// The borrower's tag.
    #[prost(bytes = "vec", tag = "2")]
    pub subject: Vec<u8>,
    /// See [`OutboxItem::update`]. Without it, the item is only audited.
    #[prost(bytes = "vec", optional, tag = "3")]
    pub update: Option<Vec<u8>>,
    /// The text of its audit entry.
    #[prost(string, tag = "4")]
    pub detail: String,
    /// The loan's number, if the entry is a loan that is closed or whose dispute is answered.
    #[prost(string, optional, tag = "5")]
    pub loan: Option<String>,
    /// Whether the entry was in that state already.
    #[prost(bool, tag = "6")]
    pub is_repeat: bool,
    /// The application's number, if it deletes an application and thus its checks.
    #[prost(string, optional, tag = "10")]
    pub deleted_application: Option<String>,
    /// Whether nothing is recorded, because the loan was erased.
    #[prost(bool, tag = "11")]
    pub is_erased: bool,
    /// The ids of the same activity in this member's feeds, which are withdrawn with the entry.
    #[prost(bytes = "vec", repeated, tag = "12")]
    pub feed_copies: Vec<Vec<u8>>,
    /// Whether it closes the entry in a way that leaves only a tombstone.
    #[prost(bool, tag = "13")]
    pub leaves_tombstone: bool,
    /// Whether it records or closes a loan only when the node's loss of commits is acknowledged.
    #[prost(bool, tag = "14")]
    pub is_deferred: bool,
    /// Whether it cancels the entry's earlier deferred updates.
    #[prost(bool, tag = "15")]
    pub cancels_deferred: bool,
    /// Whether the entry belongs to a reported loan.
    #[prost(bool, tag = "16")]
    pub is_reported: bool,
    /// Whether it moves the entry's deferred updates to the outbox now.
    #[prost(bool, tag = "17")]
    pub releases_deferred: bool,
}

impl CounterWrite {
    /// The `act` of an erasure.
    pub const ERASE: &str = "ERASE";
}

impl OutboxRow {
    pub(crate) const KEY: &[u8] = b"outbox";

    /// The stored extent.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn read(ledger: &dyn Ledger) -> Result<Self> {
        Ok(row(ledger, Self::KEY)?.unwrap_or_default())
    }
}

impl OutboxItem {
    /// The key of an item, in the column `meta`.
    pub fn key(number: u64) -> Vec<u8> {
        [b"outbox/", &number.to_be_bytes()[..]].concat()
    }
}
