//! Rows of records, their index, and the proofs and branches of forked feeds.

use interlock_record::{SignedRecord, StoredEntry, VerifiedRecord};
use prost::Message;
use prost::encoding::{DecodeContext, decode_key, decode_varint, skip_field};

use super::{COMPACT, packed};
use crate::ledger::{Column, LedgerError, Result};

/// A record as it arrived.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct LogRow {
    /// `interlock.record.v1.Record`.
    #[prost(bytes = "vec", tag = "1")]
    pub record: Vec<u8>,
    /// When it arrived, µs.
    #[prost(sint64, tag = "2")]
    pub received_at: i64,
    /// Whether the breaker holds it.
    #[prost(bool, tag = "3")]
    pub held: bool,
    /// How many statements its feed had made earlier that day (UTC, record time).
    #[prost(uint64, tag = "4")]
    pub day_before: u64,
    /// The first journal entry that can be about its statements.
    #[prost(uint64, tag = "5")]
    pub journaled: u64,
    /// The arrival number of an earlier row of the same record, from before this node left its
    /// branch for a while: journal entries still refer to it. 0: there is none.
    #[prost(uint64, tag = "6")]
    pub earlier: u64,
    /// The sealed case numbers of this member's flags, by their index in the record. A flag
    /// without one here may have it in its subject's local row.
    #[prost(bytes = "vec", repeated, tag = "7")]
    pub cases: Vec<Vec<u8>>,
}

impl LogRow {
    /// The record.
    ///
    /// # Errors
    /// [`LedgerError::Corrupt`].
    pub fn verified(&self) -> Result<VerifiedRecord> {
        SignedRecord::decode(&self.record)
            .and_then(VerifiedRecord::from_trusted_store)
            .map_err(|error| LedgerError::corrupt(Column::Log, error))
    }
}

/// An encoded [`LogRow`], of which one statement is much quicker to read than the whole row.
pub(crate) struct EncodedLogRow(Vec<u8>);

impl EncodedLogRow {
    pub(crate) fn new(stored: Vec<u8>) -> Result<Self> {
        let [COMPACT, rest @ ..] = &stored[..] else {
            return Ok(Self(stored));
        };
        packed::unpack(rest)
            .map(Self)
            .ok_or_else(|| LedgerError::corrupt(Column::Log, "a malformed compact row"))
    }

    /// A statement's entry, and its element of [`LogRow::cases`], which is empty if there is none.
    pub(crate) fn entry(&self, index: u32) -> Result<Option<(StoredEntry, Vec<u8>)>> {
        let damaged = |error| LedgerError::corrupt(Column::Log, error);
        let mut rest = &self.0[..];
        let mut record = &[][..];
        let mut case = &[][..];
        let mut cases = 0..;
        while !rest.is_empty() {
            let (number, wire_type) = decode_key(&mut rest).map_err(damaged)?;
            let mut value = rest;
            skip_field(wire_type, number, &mut rest, DecodeContext::default()).map_err(damaged)?;
            // Field 1 is `record`, and field 7 is `cases`.
            if number == 1 || (number == 7 && cases.next() == Some(index)) {
                value = &value[..value.len() - rest.len()];
                decode_varint(&mut value).map_err(damaged)?;
                *if number == 1 { &mut record } else { &mut case } = value;
            }
        }
        let entry = StoredEntry::from_trusted_store(record, index);
        Ok(entry
            .map_err(|error| LedgerError::corrupt(Column::Log, error))?
            .map(|it| (it, case.to_vec())))
    }

    pub(crate) fn verified(&self) -> Result<VerifiedRecord> {
        LogRow::decode(&self.0[..])
            .map_err(|error| LedgerError::corrupt(Column::Log, error))?
            .verified()
    }
}

/// Where a record of a feed is in the log.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct IndexRow {
    /// Its arrival number.
    #[prost(uint64, tag = "1")]
    pub arrival: u64,
    /// Its id, 32 bytes.
    #[prost(bytes = "vec", tag = "2")]
    pub id: Vec<u8>,
    /// Its time, µs, so that a start need not read the record. A stored row may lack it.
    #[prost(sint64, optional, tag = "3")]
    pub time: Option<i64>,
    /// Its number of flags, if `time` is set.
    #[prost(uint32, tag = "4")]
    pub flags: u32,
}

/// The head of a feed.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct HeadRow {
    /// `FeedHead::to_bytes`.
    #[prost(bytes = "vec", tag = "1")]
    pub head: Vec<u8>,
    /// From which record on the feed is void, if it is.
    #[prost(uint64, optional, tag = "2")]
    pub void_from: Option<u64>,
}

/// A record of another branch of a forked feed.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct BranchRow {
    /// Its arrival number.
    #[prost(uint64, tag = "1")]
    pub arrival: u64,
}

/// A proof of equivocation.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ForkRow {
    /// `interlock.record.v1.Fork`.
    #[prost(bytes = "vec", tag = "1")]
    pub proof: Vec<u8>,
}
