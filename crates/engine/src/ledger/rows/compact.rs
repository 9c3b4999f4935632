//! The encoding of rows that are written for every statement: fields without names, one after the
//! other, and numbers as varints. Such a row cannot be extended: another encoding is another format
//! of the ledger.

use interlock_record::{FeedNumber, MemberId, Position, StatementId, Time};
use prost::encoding::{decode_varint, encode_varint};

/// Appends fields.
#[derive(Debug, Default)]
pub(super) struct Writer(Vec<u8>);

impl Writer {
    pub(super) fn with_capacity(bytes: usize) -> Self {
        Self(Vec::with_capacity(bytes))
    }

    /// Appends to existing bytes.
    pub(super) const fn from(bytes: Vec<u8>) -> Self {
        Self(bytes)
    }

    pub(super) fn into_bytes(self) -> Vec<u8> {
        self.0
    }

    pub(super) fn byte(&mut self, byte: u8) {
        self.0.push(byte);
    }

    pub(super) fn number(&mut self, number: u64) {
        encode_varint(number, &mut self.0);
    }

    /// Bytes without their length, which the reader knows.
    pub(super) fn raw(&mut self, bytes: &[u8]) {
        self.0.extend_from_slice(bytes);
    }

    pub(super) fn bytes(&mut self, bytes: &[u8]) {
        self.number(bytes.len() as u64);
        self.raw(bytes);
    }

    pub(super) fn position(&mut self, position: Position) {
        self.number(position.time.micros().cast_unsigned());
        self.bytes(position.member.as_str().as_bytes());
        self.number(position.feed.0.into());
        self.number(position.sequence);
        self.number(position.index.into());
    }
}

/// Reads fields; none where the bytes do not match.
#[derive(Debug, Clone, Copy)]
pub(super) struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
    pub(super) const fn new(bytes: &'a [u8]) -> Self {
        Self(bytes)
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// How many bytes are left.
    pub(super) const fn left(&self) -> usize {
        self.0.len()
    }

    pub(super) fn byte(&mut self) -> Option<u8> {
        let (byte, rest) = self.0.split_first()?;
        self.0 = rest;
        Some(*byte)
    }

    pub(super) fn number(&mut self) -> Option<u64> {
        decode_varint(&mut self.0).ok()
    }

    pub(super) fn small(&mut self) -> Option<u32> {
        self.number()?.try_into().ok()
    }

    pub(super) fn raw(&mut self, count: usize) -> Option<&'a [u8]> {
        let (bytes, rest) = self.0.split_at_checked(count)?;
        self.0 = rest;
        Some(bytes)
    }

    pub(super) fn bytes(&mut self) -> Option<&'a [u8]> {
        let count = self.number()?.try_into().ok()?;
        self.raw(count)
    }

    pub(super) fn id(&mut self) -> Option<StatementId> {
        StatementId::from_slice(self.raw(32)?)
    }

    pub(super) fn position(&mut self) -> Option<Position> {
        let time = Time::from_micros(self.number()?.cast_signed())?;
        let member: MemberId = std::str::from_utf8(self.bytes()?).ok()?.parse().ok()?;
        let feed = FeedNumber(self.small()?);
        Some(Position {
            time,
            member,
            feed,
            sequence: self.number()?,
            index: self.small()?,
        })
    }
}
