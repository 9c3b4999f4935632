//! The statements on a subject in the column `evidence`.
//!
//! They are in one row. Only where there are very many, the earlier ones are in further rows, the
//! *parts*, so that another statement does not rewrite all of them. Which statements are in which row
//! says nothing about what they mean.

use interlock_record::{Position, StatementId, SubjectTag};

use super::rows::{EvidenceRow, StatementRow};
use super::{Column, Draft, Ledger, Result};

/// A row that grows beyond this is divided.
const MAX_WHOLE_BYTES: usize = 128 * 1_024;
/// The same for the first row of a subject that has parts.
const MAX_FIRST_BYTES: usize = 16 * 1_024;
/// The most statements of a part.
const MAX_PART_STATEMENTS: usize = 128;
/// How a first row begins where there are parts; the number of the next part follows. No statement
/// begins so.
const DIVIDED: u8 = 0xff;
const HEAD_BYTES: usize = 1 + size_of::<u32>();

/// The statements that concern a subject, if there are any.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn evidence_of(ledger: &dyn Ledger, subject: SubjectTag) -> Result<Option<EvidenceRow>> {
    let Some(bytes) = ledger.get(Column::Evidence, subject.as_bytes())? else {
        return Ok(None);
    };
    if !is_divided(&bytes) {
        return EvidenceRow::from_bytes(subject, &bytes).map(Some);
    }
    let mut statements = Vec::new();
    // One read: a statement may be moving from one row to another.
    for (_, bytes) in ledger.prefix(Column::Evidence, subject.as_bytes())? {
        statements.extend(statements_of(subject, &bytes)?);
    }
    statements.sort_by_key(|row| row.position);
    // A recall or a release may have been added again after it had moved to a part.
    statements.dedup_by_key(|row| (row.position, row.id));
    Ok((!statements.is_empty()).then_some(EvidenceRow { statements }))
}

/// Whether these bytes of a subject's evidence are only the first of several rows.
pub fn is_divided(bytes: &[u8]) -> bool {
    bytes.first() == Some(&DIVIDED)
}

/// Where the statements begin in a row.
fn head_bytes(bytes: &[u8]) -> usize {
    if is_divided(bytes) {
        HEAD_BYTES.min(bytes.len())
    } else {
        0
    }
}

fn statements_of(subject: SubjectTag, bytes: &[u8]) -> Result<Vec<StatementRow>> {
    Ok(EvidenceRow::from_bytes(subject, &bytes[head_bytes(bytes)..])?.statements)
}

/// How much is known about a subject.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum EvidenceSize {
    Small,
    /// From about seventy statements on.
    Large,
}

const LARGE_BYTES: usize = 8 * 1_024;

impl Draft<'_> {
    /// Adds a statement to a subject's evidence; returns how much there is then, or none if the statement
    /// was there already.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub(crate) fn insert_evidence(
        &mut self,
        subject: SubjectTag,
        row: &StatementRow,
    ) -> Result<Option<EvidenceSize>> {
        let mut head = self
            .get(Column::Evidence, subject.as_bytes())?
            .unwrap_or_default();
        let statements = head.split_off(head_bytes(&head));
        let Some(statements) = EvidenceRow::insert(subject, statements, row)? else {
            return Ok(None);
        };
        let is_large = !head.is_empty() || statements.len() >= LARGE_BYTES;
        let most = if head.is_empty() {
            MAX_WHOLE_BYTES
        } else {
            MAX_FIRST_BYTES
        };
        if statements.len() > most {
            self.divide(subject, &head, &statements)?;
        } else {
            head.extend(statements);
            self.put_bytes(Column::Evidence, subject.0, head);
        }
        Ok(Some(if is_large {
            EvidenceSize::Large
        } else {
            EvidenceSize::Small
        }))
    }

    /// Moves the earlier three quarters of a first row to new parts.
    fn divide(&mut self, subject: SubjectTag, head: &[u8], statements: &[u8]) -> Result<()> {
        let mut earlier = EvidenceRow::from_bytes(subject, statements)?.statements;
        let latest = earlier.split_off(earlier.len() - earlier.len() / 4);
        let next = head.get(1..).and_then(|number| number.try_into().ok());
        let mut next = next.map_or(0, u32::from_be_bytes);
        for part in earlier.chunks(MAX_PART_STATEMENTS) {
            let key = [subject.as_bytes().as_slice(), &next.to_be_bytes()].concat();
            self.put_bytes(Column::Evidence, key, EvidenceRow::bytes_of(part, subject));
            next += 1;
        }
        let mut first = vec![DIVIDED];
        first.extend(next.to_be_bytes());
        first.extend(EvidenceRow::bytes_of(&latest, subject));
        self.put_bytes(Column::Evidence, subject.0, first);
        Ok(())
    }

    /// Marks a statement in a subject's evidence as erased or not; returns whether that is new.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub(crate) fn set_erased(
        &mut self,
        subject: SubjectTag,
        statement: (Position, StatementId),
        erased: bool,
    ) -> Result<bool> {
        let changed = self.edit_evidence(subject, statement, |rows, index| {
            std::mem::replace(&mut rows[index].erased, erased) != erased
        })?;
        Ok(!changed.is_empty())
    }

    /// Removes a statement from a subject's evidence; returns the keys of the rows that had it.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn remove_evidence(
        &mut self,
        subject: SubjectTag,
        statement: (Position, StatementId),
    ) -> Result<Vec<Vec<u8>>> {
        self.edit_evidence(subject, statement, |rows, index| {
            rows.remove(index);
            true
        })
    }

    /// Lets `edit` change the statement in each row that has it; `edit` says whether it did. Returns
    /// the keys of the changed rows.
    fn edit_evidence(
        &mut self,
        subject: SubjectTag,
        (position, id): (Position, StatementId),
        edit: impl Fn(&mut Vec<StatementRow>, usize) -> bool,
    ) -> Result<Vec<Vec<u8>>> {
        let mut changed = Vec::new();
        for (key, mut bytes) in self.prefix(Column::Evidence, subject.as_bytes())? {
            if !EvidenceRow::has(&bytes[head_bytes(&bytes)..], position)? {
                continue;
            }
            let mut statements = statements_of(subject, &bytes)?;
            let found = statements
                .iter()
                .position(|row| (row.position, row.id) == (position, id));
            if !found.is_some_and(|index| edit(&mut statements, index)) {
                continue;
            }
            bytes.truncate(head_bytes(&bytes));
            bytes.extend(EvidenceRow::bytes_of(&statements, subject));
            if bytes.is_empty() && key.len() == subject.as_bytes().len() {
                self.remove(Column::Evidence, &key);
            } else {
                // An empty part stays: its old versions on the disk are found by its key.
                self.put_bytes(Column::Evidence, &key, bytes);
            }
            changed.push(key);
        }
        Ok(changed)
    }

    /// Removes what is left of a subject's evidence if there is no statement any more; returns
    /// whether there is none.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub(crate) fn drop_empty_evidence(&mut self, subject: SubjectTag) -> Result<bool> {
        let is_empty = |bytes: &[u8]| bytes.len() == head_bytes(bytes);
        let Some(first) = self.get(Column::Evidence, subject.as_bytes())? else {
            return Ok(true);
        };
        if !is_empty(&first) {
            return Ok(false);
        }
        let rows = self.prefix(Column::Evidence, subject.as_bytes())?;
        let none_left = rows.iter().all(|(_, bytes)| is_empty(bytes));
        if none_left {
            for (key, _) in rows {
                self.remove(Column::Evidence, key);
            }
        }
        Ok(none_left)
    }
}

#[cfg(test)]
mod tests;
