//! Records whose signature and body have been verified. Only [`verify`] and [`seal`] make them, and
//! [`VerifiedRecord::from_trusted_store`] reads back those that one of the two made.
//!
//! [`seal`]: crate::seal()

use crate::mutants::{Mutant, mutated};
use crate::{
    ConsortiumId, Digest, Domain, Entry, Header, Inert, Position, PublicKey, RecordError, RecordId,
    Signature, SignedRecord, Statement, StatementId, peek_header, record_id, root_of_leaves,
    saturating_usize, statement_id,
};

/// A record that its feed's key signed, with the body that was signed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VerifiedRecord {
    id: RecordId,
    header: Header,
    signed: SignedRecord,
}

/// Verifies a record's header, signature and body. It does not decode statements, and does not
/// check the chain, which is the job of [`FeedHead::next`](crate::FeedHead::next).
///
/// # Errors
/// [`RecordError`]; every node gets the same result.
pub fn verify(
    record: SignedRecord,
    consortium: &ConsortiumId,
    key: &PublicKey,
) -> Result<VerifiedRecord, RecordError> {
    let header = peek_header(&record)?;
    check_statement_count(&header, &record)?;
    record.check_body_limits()?;
    let header = verify_header(&record.header, &record.signature, consortium, key)?;
    if body_root(&record.body) != header.body_root {
        return Err(RecordError::WrongBodyRoot);
    }
    Ok(VerifiedRecord {
        id: id_of(&record),
        header,
        signed: record,
    })
}

/// Checks a header alone: its form, its consortium and its signature.
///
/// # Errors
/// [`RecordError`] with the first thing that is wrong.
pub fn verify_header(
    header: &[u8],
    signature: &Signature,
    consortium: &ConsortiumId,
    key: &PublicKey,
) -> Result<Header, RecordError> {
    let read = Header::decode(header)?;
    if read.consortium != *consortium {
        return Err(RecordError::WrongConsortium);
    }
    key.verify(Domain::Record, header, signature)
        .map_err(|_| RecordError::BadSignature)?;
    Ok(read)
}

/// The root of the tree over a body's entries.
pub(crate) fn body_root(body: &[Entry]) -> Digest {
    let leaves: Vec<Digest> = body.iter().map(Entry::leaf).collect();
    root_of_leaves(&leaves)
}

fn id_of(record: &SignedRecord) -> RecordId {
    if mutated(Mutant::IdCoversSignature) {
        return record_id(&[&record.header, &record.signature.0[..]].concat());
    }
    record_id(&record.header)
}

fn check_statement_count(header: &Header, record: &SignedRecord) -> Result<(), RecordError> {
    let got = record.body.len();
    if u32::try_from(got) == Ok(header.statements) {
        Ok(())
    } else {
        Err(RecordError::WrongStatementCount {
            expected: header.statements,
            got,
        })
    }
}

const fn position(header: &Header, index: u32) -> Position {
    let Header {
        time,
        feed,
        sequence,
        ..
    } = *header;
    Position {
        time,
        member: feed.member,
        feed: feed.number,
        sequence,
        index,
    }
}

/// One entry of a stored record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredEntry {
    /// The statement's id.
    pub id: StatementId,
    /// Its place in the order of statements.
    pub position: Position,
    /// Its content.
    pub entry: Entry,
}

impl StoredEntry {
    /// Reads one entry from a record's bytes without decoding the others. As with
    /// [`VerifiedRecord::from_trusted_store`], they must have been verified before they were written.
    ///
    /// # Errors
    /// When the bytes are damaged.
    pub fn from_trusted_store(bytes: &[u8], index: u32) -> Result<Option<Self>, RecordError> {
        let mut record = SignedRecord::decode_one(bytes, index)?;
        let id = statement_id(&id_of(&record), index);
        let position = position(&peek_header(&record)?, index);
        Ok(record.body.pop().map(|entry| Self {
            id,
            position,
            entry,
        }))
    }
}

impl VerifiedRecord {
    /// A record that `seal` has just signed.
    pub(crate) fn sealed(header: Header, signed: SignedRecord) -> Self {
        Self {
            id: id_of(&signed),
            header,
            signed,
        }
    }

    /// A record read back from the node's own store, without checking signature and body again.
    /// Only for bytes that were verified before they were written (and possibly erased since).
    ///
    /// # Errors
    /// When the bytes are so damaged that the header or the number of entries shows it.
    pub fn from_trusted_store(record: SignedRecord) -> Result<Self, RecordError> {
        let header = peek_header(&record)?;
        check_statement_count(&header, &record)?;
        Ok(Self {
            id: id_of(&record),
            header,
            signed: record,
        })
    }

    /// The record's id.
    pub const fn id(&self) -> RecordId {
        self.id
    }

    /// The decoded header.
    pub const fn header(&self) -> &Header {
        &self.header
    }

    /// The record as it was sent.
    pub const fn signed(&self) -> &SignedRecord {
        &self.signed
    }

    /// The record as it was sent.
    pub fn into_signed(self) -> SignedRecord {
        self.signed
    }

    /// Where the statement at `index` stands in the order of statements.
    pub const fn position(&self, index: u32) -> Position {
        position(&self.header, index)
    }

    /// Erases the statement at `index`: salt and bytes go, the leaf hash stays. Nothing happens
    /// where there is none or it is erased already.
    pub fn erase(&mut self, index: u32) {
        let index = saturating_usize(index);
        if let Some(entry) = self.signed.body.get_mut(index) {
            entry.erase();
        }
    }

    /// All statements in order, each with its index and id. A statement is decoded under these
    /// rules of the charter, or has the reason why it is inert.
    pub fn statements(
        &self,
        rules: u32,
    ) -> impl Iterator<Item = (u32, StatementId, Result<Statement, Inert>)> + '_ {
        let mut flags = 0;
        let mut erased = 0;
        let mut statements: Vec<Result<Statement, Inert>> =
            Vec::with_capacity(self.signed.body.len());
        for entry in &self.signed.body {
            statements.push(match entry {
                Entry::Kept { statement, .. } => {
                    let time = self.header.time;
                    let (statement, is_flag) = Statement::decode_counted(statement, rules, time);
                    flags += u32::from(is_flag);
                    statement
                }
                Entry::Erased { .. } => {
                    erased += 1;
                    Err(Inert::Erased)
                }
            });
        }

        // Any erased statement may have been a flag.
        let count_is_right = (flags..=flags + erased).contains(&self.header.flags);
        (0..).zip(statements).map(move |(index, statement)| {
            let statement = if count_is_right {
                statement
            } else {
                Err(Inert::WrongFlagCount)
            };
            (index, statement_id(&self.id, index), statement)
        })
    }
}
