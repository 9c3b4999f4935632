//! Indexes of the loans that staff must look at, so that they can be shown without a scan of the whole book.

use interlock_record::{Outcome, Resolve, Statement};

use super::lost::conceded;
use super::waiting::BUCKET_BYTES;
use crate::ledger::rows::{LoanRow, PackedLoanRow, StoredRow as _};
use crate::ledger::{Column, LOANS, Ledger, Result, loan_key};
use crate::replica::publish::own_case_number;
use crate::replica::step::interface::SaltedDraft;
use crate::replica::step::work::Work;

/// An index in the column `meta`. Like the queues of waiting flags, it has an entry for each bucket of loans,
/// not for each loan.
#[derive(Debug, Clone, Copy)]
pub enum LoanIndex {
    /// The loans whose last report had less effect because of a dispute, or that have conceded one since.
    Disputed,
    /// The overdue loans that their list lacks, until they end.
    Absent,
}

impl LoanIndex {
    /// The rows of its loans. It stops reading once it has `most`, and may return a few more.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn loans(self, ledger: &dyn Ledger, most: usize) -> Result<Vec<LoanRow>> {
        let mut rows = Vec::new();
        for (key, _) in ledger.prefix(Column::Meta, self.prefix())? {
            rows.extend(self.bucket(&key[self.prefix().len()..], ledger)?);
            if rows.len() >= most {
                break;
            }
        }
        Ok(rows)
    }

    pub(super) fn contains(self, row: &LoanRow) -> bool {
        match self {
            Self::Disputed => row.is_listed,
            Self::Absent => row.is_absent_and_overdue(),
        }
    }

    /// Updates the index for the loan with this key. A row that leaves the index must be stored first.
    pub(super) fn update(
        self,
        key: &[u8],
        was_indexed: bool,
        row: &LoanRow,
        work: &mut Work<'_>,
    ) -> Result<()> {
        if self.contains(row) == was_indexed {
            return Ok(());
        }

        let bucket = &key[LOANS.len()..][..BUCKET_BYTES];
        let entry = [self.prefix(), bucket].concat();
        if was_indexed && self.bucket(bucket, &work.draft)?.is_empty() {
            work.draft.remove(Column::Meta, entry);
        } else {
            work.draft.put_key(Column::Meta, entry);
        }
        Ok(())
    }

    const fn prefix(self) -> &'static [u8] {
        match self {
            Self::Disputed => b"loan-disputed/",
            Self::Absent => b"loan-absent/",
        }
    }

    fn bucket(self, bucket: &[u8], ledger: &dyn Ledger) -> Result<Vec<LoanRow>> {
        let mut rows = Vec::new();
        for (_, value) in ledger.prefix(Column::Retention, &[LOANS, bucket].concat())? {
            let PackedLoanRow(row) = PackedLoanRow::decode(&value)?;
            if self.contains(&row) {
                rows.push(row);
            }
        }
        Ok(rows)
    }
}

/// Lists the loans whose disputes these statements concede, so that staff need not wait for the next report.
pub(crate) fn list_conceded_loans(drafts: &[SaltedDraft], work: &mut Work<'_>) -> Result<()> {
    let disputed = drafts.iter().filter_map(|draft| match &draft.statement {
        Statement::Resolve(Resolve {
            flag,
            outcome: Outcome::Upheld,
        }) => Some(*flag),
        other => conceded(other),
    });

    for id in disputed {
        let Some(number) = own_case_number(&work.draft, id)? else {
            continue;
        };
        let key = loan_key(&number);
        if let Some(PackedLoanRow(mut row)) = work.draft.row(&key)?
            && !row.is_listed
        {
            row.is_listed = true;
            work.draft.put(&key, &row);
            LoanIndex::Disputed.update(&key, false, &row, work)?;
        }
    }
    Ok(())
}
