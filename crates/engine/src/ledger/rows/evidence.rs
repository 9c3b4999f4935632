//! Statements as rows: evidence by subject, and statements that wait for others.

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{FeedId, Position, Statement, StatementId, SubjectTag};
use interlock_rules::evidence::PositionedStatement;

use super::StoredRow;
use super::compact::{Reader, Writer};
use super::packed::{pack, unpack};
use crate::ledger::{Column, LedgerError, Result};

/// An accepted statement and its position.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatementRow {
    /// Its position among all statements.
    pub position: Position,
    /// Its id.
    pub id: StatementId,
    /// The statement as it was signed.
    pub statement: Vec<u8>,
    /// Whether the breaker holds its record.
    pub held: bool,
    /// Which statement of its feed and day (UTC, record time) it is, from 1.
    pub of_day: u64,
    /// Whether it is erased: then it counts as if it had never been made.
    pub erased: bool,
}

/// The first byte of a row: three flags, and where the subject was cut out of the statement.
const HELD: u8 = 1;
const ERASED: u8 = 2;
const PACKED: u8 = 16;
const CUT_SHIFT: u32 = 2;
/// The offsets at which a statement can have its subject: after the bytes for its kind, its length
/// and the field.
const CUTS: [usize; 2] = [4, 5];
/// The usual size of a row without its statement.
const ROW_BYTES: usize = 80;

impl StatementRow {
    /// The row of a statement.
    pub fn new(
        position: Position,
        id: StatementId,
        statement: &[u8],
        held: bool,
        of_day: u64,
    ) -> Self {
        Self {
            position,
            id,
            statement: statement.to_vec(),
            held,
            of_day,
            erased: false,
        }
    }

    /// The feed in which it stands.
    pub const fn feed_id(&self) -> FeedId {
        self.position.feed_id()
    }

    /// Decodes the statement. It was checked under the charter's rules before it was stored.
    ///
    /// # Errors
    /// [`LedgerError::Corrupt`].
    pub fn placed(&self) -> Result<PositionedStatement> {
        let statement = Statement::reread(&self.statement).ok_or_else(|| {
            LedgerError::corrupt(Column::Evidence, "a statement that does not decode")
        })?;
        Ok(PositionedStatement {
            position: self.position,
            id: self.id,
            statement,
            held: self.held,
        })
    }

    /// The row's bytes.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut out = Writer::with_capacity(ROW_BYTES + self.statement.len());
        self.write(None, &mut out);
        out.into_bytes()
    }

    /// The row of these bytes, which stand in `column`.
    ///
    /// # Errors
    /// [`LedgerError::Corrupt`].
    pub fn from_bytes(column: Column, bytes: &[u8]) -> Result<Self> {
        let mut from = Reader::new(bytes);
        match Self::read(None, &mut from) {
            Some(row) if from.is_empty() => Ok(row),
            _ => Err(LedgerError::corrupt(column, "no statement")),
        }
    }

    /// Writes the row. Under a subject, which is only in the column `evidence`, the statement is packed,
    /// and the subject is cut out of it.
    fn write(&self, subject: Option<SubjectTag>, out: &mut Writer) {
        let names = |(_, at): &(u8, usize)| {
            let tag = self.statement.get(*at..*at + 32);
            tag.is_some_and(|tag| subject.is_some_and(|subject| tag == subject.0))
        };
        let cut = (1..).zip(CUTS).find(names);
        let mut first = cut.map_or(0, |(cut, _)| cut << CUT_SHIFT);
        first |= if self.held { HELD } else { 0 };
        first |= if self.erased { ERASED } else { 0 };
        let (before, behind) = match cut {
            None => (&[][..], &self.statement[..]),
            Some((_, at)) => (&self.statement[..at], &self.statement[at + 32..]),
        };
        let packed = subject.and_then(|_| pack(&[], &[before, behind].concat()));
        out.byte(first | if packed.is_some() { PACKED } else { 0 });
        out.position(self.position);
        out.number(self.of_day);
        out.raw(&self.id.0);
        if let Some(packed) = packed {
            out.bytes(&packed);
        } else {
            out.number((before.len() + behind.len()) as u64);
            out.raw(before);
            out.raw(behind);
        }
    }

    /// Skips a row; returns its statement's position.
    fn skip(from: &mut Reader<'_>) -> Option<Position> {
        from.byte()?;
        let position = from.position()?;
        from.number()?;
        from.id()?;
        from.bytes()?;
        Some(position)
    }

    fn read(subject: Option<SubjectTag>, from: &mut Reader<'_>) -> Option<Self> {
        let first = from.byte()?;
        let position = from.position()?;
        let of_day = from.number()?;
        let id = from.id()?;
        let kept = from.bytes()?;
        let unpacked = if first & PACKED == 0 {
            None
        } else {
            Some(unpack(kept)?)
        };
        let kept = unpacked.as_deref().unwrap_or(kept);
        let statement = match (first & !PACKED) >> CUT_SHIFT {
            0 => kept.to_vec(),
            cut => {
                let (before, behind) = kept.split_at_checked(*CUTS.get(usize::from(cut) - 1)?)?;
                [before, &subject?.0, behind].concat()
            }
        };
        let held = first & HELD != 0;
        let erased = first & ERASED != 0;
        Some(Self {
            position,
            id,
            statement,
            held,
            of_day,
            erased,
        })
    }
}

/// Statements in one row.
fn write_all(statements: &[StatementRow], subject: Option<SubjectTag>) -> Vec<u8> {
    let bytes = statements
        .iter()
        .map(|row| ROW_BYTES + row.statement.len())
        .sum();
    let mut out = Writer::with_capacity(bytes);
    for row in statements {
        row.write(subject, &mut out);
    }
    out.into_bytes()
}

fn read_all(
    column: Column,
    bytes: &[u8],
    subject: Option<SubjectTag>,
) -> Result<Vec<StatementRow>> {
    let mut from = Reader::new(bytes);
    let mut statements = Vec::new();
    while !from.is_empty() {
        let row = StatementRow::read(subject, &mut from);
        statements.push(row.ok_or_else(|| LedgerError::corrupt(column, "no statement"))?);
    }
    Ok(statements)
}

/// Statements that concern a subject, in order. The row is stored under the subject, which it does not
/// repeat: see [`evidence_of`](crate::ledger::evidence_of).
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EvidenceRow {
    /// The statements.
    pub statements: Vec<StatementRow>,
}

impl EvidenceRow {
    /// The row's bytes, kept under `subject`.
    pub fn to_bytes(&self, subject: SubjectTag) -> Vec<u8> {
        Self::bytes_of(&self.statements, subject)
    }

    /// The bytes of a row with these statements.
    pub(crate) fn bytes_of(statements: &[StatementRow], subject: SubjectTag) -> Vec<u8> {
        write_all(statements, Some(subject))
    }

    /// Whether an encoded row has a statement at this position.
    pub(crate) fn has(bytes: &[u8], position: Position) -> Result<bool> {
        let mut from = Reader::new(bytes);
        while !from.is_empty() {
            let other = StatementRow::skip(&mut from);
            if other.ok_or_else(|| LedgerError::corrupt(Column::Evidence, "no statement"))?
                == position
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The row of these bytes, kept under `subject`.
    ///
    /// # Errors
    /// [`LedgerError::Corrupt`].
    pub fn from_bytes(subject: SubjectTag, bytes: &[u8]) -> Result<Self> {
        Ok(Self {
            statements: read_all(Column::Evidence, bytes, Some(subject))?,
        })
    }

    /// Inserts a statement into an encoded row; none if the row has it already.
    ///
    /// # Errors
    /// [`LedgerError::Corrupt`].
    pub fn insert(
        subject: SubjectTag,
        mut bytes: Vec<u8>,
        row: &StatementRow,
    ) -> Result<Option<Vec<u8>>> {
        let mut from = Reader::new(&bytes);
        let mut place = 0;
        while !from.is_empty() {
            let other = StatementRow::skip(&mut from)
                .ok_or_else(|| LedgerError::corrupt(Column::Evidence, "no statement"))?;
            if other == row.position {
                return Ok(None);
            }
            if other > row.position && !mutated(Mutant::OrderOfArrival) {
                break;
            }
            place = bytes.len() - from.left();
        }
        let later = bytes.split_off(place);
        let mut out = Writer::from(bytes);
        row.write(Some(subject), &mut out);
        out.raw(&later);
        Ok(Some(out.into_bytes()))
    }
}

/// Statements that refer to one that has not arrived yet.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AwaitedRow {
    /// The statements, in order of arrival.
    pub by: Vec<StatementRow>,
}

impl StoredRow for AwaitedRow {
    const COLUMN: Column = Column::Awaited;

    fn encode(&self) -> Vec<u8> {
        write_all(&self.by, None)
    }

    fn decode(bytes: &[u8]) -> Result<Self> {
        Ok(Self {
            by: read_all(Self::COLUMN, bytes, None)?,
        })
    }
}

/// The `Erase` statements for one statement.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ErasureRow {
    /// The `Erase` statements, in order of arrival.
    pub erases: Vec<StatementRow>,
    /// Whether this node has destroyed the content.
    pub done: bool,
}

impl StoredRow for ErasureRow {
    const COLUMN: Column = Column::Erasures;

    fn encode(&self) -> Vec<u8> {
        let mut bytes = vec![u8::from(self.done)];
        bytes.extend(write_all(&self.erases, None));
        bytes
    }

    fn decode(bytes: &[u8]) -> Result<Self> {
        let (done, erases) = bytes
            .split_first()
            .ok_or_else(|| LedgerError::corrupt(Self::COLUMN, "an empty row"))?;
        Ok(Self {
            erases: read_all(Self::COLUMN, erases, None)?,
            done: *done != 0,
        })
    }
}

/// A dispute, as counted for the daily limit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DisputeDayRow {
    /// The dispute.
    pub dispute: StatementRow,
    /// The subject, once it is known.
    pub subject: Option<SubjectTag>,
}

impl StoredRow for DisputeDayRow {
    const COLUMN: Column = Column::DisputeDays;

    fn encode(&self) -> Vec<u8> {
        let mut out = Writer::default();
        out.bytes(self.subject.as_ref().map_or(&[][..], |subject| &subject.0));
        self.dispute.write(None, &mut out);
        out.into_bytes()
    }

    fn decode(bytes: &[u8]) -> Result<Self> {
        let mut from = Reader::new(bytes);
        let subject = from.bytes().map(SubjectTag::from_slice);
        let dispute = StatementRow::read(None, &mut from);
        match (subject, dispute) {
            (Some(subject), Some(dispute)) if from.is_empty() => Ok(Self { dispute, subject }),
            _ => Err(LedgerError::corrupt(Self::COLUMN, "no dispute")),
        }
    }
}

#[cfg(test)]
mod tests;
