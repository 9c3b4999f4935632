//! The imports that this member has made.

use interlock_types::effects::{ImportFile, ImportKind, MeasureChangeRow};
use prost::{Enumeration, Message};

use crate::ledger::{Column, Ledger, Result, decode_all, end_of_prefix, row};

const PREFIX: &[u8] = b"import/";

/// How far an import has come. The numbers are those of the API.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enumeration)]
#[repr(i32)]
pub enum ImportState {
    /// It waits for a second person.
    Pending = 1,
    /// Its rows may be sent.
    Open = 2,
    /// All of its rows were sent.
    Finished = 3,
    /// Its request was rejected or has expired.
    NotApproved = 4,
    /// The node is undoing it.
    Undoing = 5,
    /// It is undone.
    Undone = 6,
}

/// An import. Its author and reason are in the audit entry with the same number.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ImportRow {
    /// Its id.
    #[prost(uint64, tag = "1")]
    pub id: u64,
    /// The file.
    #[prost(message, required, tag = "2")]
    pub file: ImportFile,
    /// How far it has come.
    #[prost(enumeration = "ImportState", required, tag = "3")]
    pub state: i32,
    /// The person or account that may send its rows.
    #[prost(string, tag = "4")]
    pub owner: String,
    /// When it was started, µs.
    #[prost(sint64, tag = "5")]
    pub started_at: i64,
    /// The id of its request for approval, if it needed one.
    #[prost(uint64, optional, tag = "6")]
    pub approval: Option<u64>,
    /// The audit entry of the answer to that request.
    #[prost(uint64, optional, tag = "7")]
    pub answer: Option<u64>,
    /// The audit entry of its undo.
    #[prost(uint64, optional, tag = "8")]
    pub undo: Option<u64>,
    /// How many items have changed something.
    #[prost(uint64, tag = "9")]
    pub applied: u64,
    /// How many of those replaced or ended something that an undo cannot bring back.
    #[prost(uint64, tag = "10")]
    pub irreversible: u64,
    /// The records with its activities. Those that it wrote contain no other statements.
    #[prost(message, repeated, tag = "11")]
    pub records: Vec<ImportedRecord>,
    /// Whether each item must be proven to be the file's. A person's import has no other audit entry.
    #[prost(bool, tag = "12")]
    pub needs_proofs: bool,
    /// Whether it has sent activity to a counter.
    #[prost(bool, tag = "13")]
    pub is_at_counter: bool,
    /// What its approvers have approved, if the last one named an effect.
    #[prost(message, optional, tag = "14")]
    pub limit: Option<super::EffectLimit>,
    /// The effect of its batches so far. It is counted only while there is a limit.
    #[prost(message, repeated, tag = "15")]
    pub measures: Vec<MeasureChangeRow>,
    /// Whether it is a trustee's list of loans. A trustee cannot raise the withdrawn flags again.
    #[prost(bool, tag = "16")]
    pub is_trustee_list: bool,
}

/// A record of this member.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ImportedRecord {
    /// The feed's number.
    #[prost(uint32, tag = "1")]
    pub feed: u32,
    /// The sequence number.
    #[prost(uint64, tag = "2")]
    pub sequence: u64,
    /// If its signature was lost, another record may have this number. These salt prefixes then tell.
    #[prost(fixed64, repeated, tag = "3")]
    pub salts: Vec<u64>,
    /// Whether the import did not write the record, but repeated some of its activities.
    #[prost(bool, tag = "4")]
    pub is_repeated: bool,
}

impl ImportRow {
    /// The newest import sorts first.
    pub(crate) fn key(id: u64) -> Vec<u8> {
        [PREFIX, &(!id).to_be_bytes()].concat()
    }

    /// The import with this id.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn find(ledger: &dyn Ledger, id: u64) -> Result<Option<Self>> {
        row(ledger, &Self::key(id))
    }

    /// At most `limit` imports whose ids are at most `last`, the newest first.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn list(ledger: &dyn Ledger, last: u64, limit: usize) -> Result<Vec<Self>> {
        let rows = ledger.range(
            Column::Meta,
            &Self::key(last),
            &end_of_prefix(PREFIX),
            limit,
        )?;
        decode_all(&rows)
    }

    /// Whether this is a later import of exactly the same rows, which is undone with the original.
    pub(crate) fn is_repeat_of(&self, original: &Self) -> bool {
        self.id > original.id && self.file.items_digest == original.file.items_digest
    }

    /// The later imports of exactly the same rows, the newest first.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn repeats(&self, ledger: &dyn Ledger) -> Result<Vec<Self>> {
        let rows = ledger.range(Column::Meta, PREFIX, &Self::key(self.id), usize::MAX)?;
        let mut later = decode_all::<Self>(&rows)?;
        later.retain(|it| it.is_repeat_of(self));
        Ok(later)
    }

    /// Whether an earlier import of exactly the same rows has been undone since this one began.
    pub(crate) fn repeats_an_undone_import(&self, ledger: &dyn Ledger) -> Result<bool> {
        let earlier = Self::list(ledger, self.id.saturating_sub(1), usize::MAX)?;
        Ok(earlier.iter().any(|it| self.is_undone_with(it)))
    }

    pub(crate) fn is_undone_with(&self, original: &Self) -> bool {
        original.undo > Some(self.id) && self.is_repeat_of(original)
    }

    /// Whether an undo can start.
    pub fn can_undo(&self) -> bool {
        self.file.kind() != ImportKind::Customers && !self.is_trustee_list && self.is_in_effect()
    }

    /// Whether it may have sent rows, and no undo has started.
    pub(crate) fn is_in_effect(&self) -> bool {
        match self.state() {
            ImportState::Open | ImportState::Finished => true,
            // It may have stopped at its approved effect.
            ImportState::Pending | ImportState::NotApproved => self.applied > 0,
            ImportState::Undoing | ImportState::Undone => false,
        }
    }
}
