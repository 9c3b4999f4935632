//! A ledger with the changes of the current step on top.

use interlock_record::SubjectTag;
use interlock_types::audit::AuditFacts;

use super::changes::PendingChanges;
use super::layers::{merged, merged_values};
use super::rows::{StatementRow, StoredRow};
use super::{Changes, Column, KEYS_END, Ledger, Result, Row};

/// What a step reads from and writes to: a ledger with the step's own changes on top.
pub struct Draft<'a> {
    ledger: &'a dyn Ledger,
    changes: PendingChanges,
    /// Rows that were read ahead, and keys that were found to have none.
    prefetched: PendingChanges,
    /// The effect and the approval that all audit entries of the current write share.
    pub(crate) audit_context: AuditFacts,
}

impl<'a> Draft<'a> {
    /// A draft without changes.
    pub fn new(ledger: &'a dyn Ledger) -> Self {
        Self {
            ledger,
            changes: PendingChanges::default(),
            prefetched: PendingChanges::default(),
            audit_context: AuditFacts::default(),
        }
    }

    /// A draft on top of this one.
    pub(crate) fn fork(&self) -> Draft<'_> {
        Draft::new(self)
    }

    /// The keys of the rows that this draft has written to a column.
    pub(crate) fn written_keys(&self, column: Column) -> Vec<Vec<u8>> {
        let changed = self.changes.range(column, &[], &KEYS_END).into_iter();
        changed
            .filter_map(|(key, value)| value.map(|_| key.to_vec()))
            .collect()
    }

    /// The changes, to be committed.
    pub fn into_changes(self) -> Changes {
        self.changes.finish()
    }

    /// Makes room for this many further changes to a column.
    pub(crate) fn reserve(&mut self, column: Column, rows: usize) {
        self.changes.reserve(column, rows);
    }

    /// Writes a row.
    pub fn put<R: StoredRow>(&mut self, key: impl AsRef<[u8]>, row: &R) {
        self.changes
            .set(R::COLUMN, key.as_ref(), Some(row.encode()));
    }

    /// Writes a row, unless the ledger has the same bytes already.
    pub(crate) fn put_if_changed<R: StoredRow>(
        &mut self,
        key: impl AsRef<[u8]>,
        row: &R,
    ) -> Result<()> {
        let bytes = row.encode();
        if self.get(R::COLUMN, key.as_ref())?.as_ref() != Some(&bytes) {
            self.put_bytes(R::COLUMN, key, bytes);
        }
        Ok(())
    }

    /// Writes a row that has only a key.
    pub fn put_key(&mut self, column: Column, key: impl AsRef<[u8]>) {
        self.changes.set(column, key.as_ref(), Some(Vec::new()));
    }

    /// Writes a row that has only a subject.
    pub fn put_subject(&mut self, column: Column, key: impl AsRef<[u8]>, subject: SubjectTag) {
        self.put_bytes(column, key, subject.to_vec());
    }

    /// Writes a row's bytes.
    pub fn put_bytes(&mut self, column: Column, key: impl AsRef<[u8]>, value: Vec<u8>) {
        self.changes.set(column, key.as_ref(), Some(value));
    }

    /// Writes a statement into a column of statements.
    pub fn put_statement(&mut self, column: Column, key: impl AsRef<[u8]>, row: &StatementRow) {
        self.changes.set(column, key.as_ref(), Some(row.to_bytes()));
    }

    /// Removes a row.
    pub fn remove(&mut self, column: Column, key: impl AsRef<[u8]>) {
        self.changes.set(column, key.as_ref(), None);
    }

    /// Reads a row.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn row<R: StoredRow>(&self, key: &[u8]) -> Result<Option<R>> {
        match self.in_memory(R::COLUMN, key) {
            Some(bytes) => bytes.map(R::decode).transpose(),
            None => row(self.ledger, key),
        }
    }

    /// Reads the rows of these subjects in one batch, and keeps them for the rest of the step.
    pub(crate) fn prefetch(&mut self, column: Column, subjects: &[SubjectTag]) -> Result<()> {
        self.prefetch_keys(column, subjects.iter().map(|subject| subject.0.as_slice()))
    }

    /// Reads these rows in one batch, and keeps them for later reads.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn prefetch_keys<'k>(
        &mut self,
        column: Column,
        keys: impl Iterator<Item = &'k [u8]>,
    ) -> Result<()> {
        let keys: Vec<&[u8]> = keys
            .filter(|key| self.in_memory(column, key).is_none())
            .collect();
        self.prefetched.reserve(column, keys.len());
        for (key, value) in keys.iter().zip(self.ledger.get_many(column, &keys)?) {
            self.prefetched.set(column, key, value);
        }
        Ok(())
    }

    #[expect(clippy::option_option, reason = "as `Changes::get`")]
    fn in_memory(&self, column: Column, key: &[u8]) -> Option<Option<&[u8]>> {
        self.changes
            .get(column, key)
            .or_else(|| self.prefetched.get(column, key))
    }
}

/// Reads a row of any ledger.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn row<R: StoredRow>(ledger: &dyn Ledger, key: &[u8]) -> Result<Option<R>> {
    ledger
        .get(R::COLUMN, key)?
        .map(|bytes| R::decode(&bytes))
        .transpose()
}

/// The rows whose keys begin with `prefix`, in the order of their keys.
pub(crate) fn rows_under<R: StoredRow>(ledger: &dyn Ledger, prefix: &[u8]) -> Result<Vec<R>> {
    decode_all(&ledger.prefix(R::COLUMN, prefix)?)
}

/// Decodes the values of `rows`.
pub(crate) fn decode_all<R: StoredRow>(rows: &[Row]) -> Result<Vec<R>> {
    rows.iter().map(|(_, value)| R::decode(value)).collect()
}

impl Ledger for Draft<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match self.in_memory(column, key) {
            Some(bytes) => Ok(bytes.map(<[u8]>::to_vec)),
            None => self.ledger.get(column, key),
        }
    }

    fn get_many(&self, column: Column, keys: &[&[u8]]) -> Result<Vec<Option<Vec<u8>>>> {
        merged_values(self.ledger, |key| self.in_memory(column, key), column, keys)
    }

    fn range(&self, column: Column, from: &[u8], to: &[u8], most: usize) -> Result<Vec<Row>> {
        let changed = self.changes.range(column, from, to);
        merged(
            |most| self.ledger.range(column, from, to, most),
            changed.iter().copied(),
            most,
        )
    }
}
