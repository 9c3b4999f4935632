//! An index of the loans whose reports have less effect because of a dispute, so that staff can be
//! shown them without a scan of the whole book.

use crate::ledger::rows::{LoanRow, PackedLoanRow, StoredRow as _};
use crate::ledger::{Column, LOANS, Ledger, LedgerError};
use crate::replica::member::loans::waiting::BUCKET_BYTES;
use crate::replica::step::work::Work;

/// The index's key prefix in the column `meta`. Like the queues of waiting flags, it has an entry for
/// each bucket of loans, not for each loan.
const LISTED: &[u8] = b"loan-disputed/";

/// The rows of the loans that needed attention at their last report.
///
/// # Errors
/// [`LedgerError`].
pub fn listed_loans(ledger: &dyn Ledger) -> Result<Vec<LoanRow>, LedgerError> {
    let mut rows = Vec::new();
    for (key, _) in ledger.prefix(Column::Meta, LISTED)? {
        rows.extend(listed_in(&key[LISTED.len()..], ledger)?);
    }
    Ok(rows)
}

/// Updates the index, after the row of the loan with this key has changed `is_listed`.
pub(super) fn update_index(key: &[u8], work: &mut Work<'_>) -> Result<(), LedgerError> {
    let bucket = &key[LOANS.len()..][..BUCKET_BYTES];
    let entry = [LISTED, bucket].concat();
    if listed_in(bucket, &work.draft)?.is_empty() {
        work.draft.remove(Column::Meta, entry);
    } else {
        work.draft.put_key(Column::Meta, entry);
    }
    Ok(())
}

fn listed_in(bucket: &[u8], ledger: &dyn Ledger) -> Result<Vec<LoanRow>, LedgerError> {
    let mut rows = Vec::new();
    for (_, value) in ledger.prefix(Column::Retention, &[LOANS, bucket].concat())? {
        let PackedLoanRow(row) = PackedLoanRow::decode(&value)?;
        if row.is_listed {
            rows.push(row);
        }
    }
    Ok(rows)
}
