//! Keeps a loan from the counter once its entry was erased because the borrower withdrew consent.

use interlock_record::SubjectTag;

use crate::ledger::rows::{LoanRow, RequestRow};
use crate::ledger::{Column, LedgerError, row};
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::member::loans::counter::{keep_marker, marker_key};
use crate::replica::member::loans::merge::MergedLoan;
use crate::replica::step::interface::LoanCaveat;
use crate::replica::step::work::Work;

const UNSHARED: &str = "interlock/unshared/v1\0";

/// Remembers the withdrawal, even if the loan has never been reported.
pub(crate) fn withdraw_consent(number: &str, tag: SubjectTag, work: &mut Work<'_>) {
    keep_marker(marker_key(UNSHARED, number, tag), work);
}

impl EvidenceReader<'_> {
    /// Whether the borrower with these tags has withdrawn consent to sharing a loan.
    ///
    /// # Errors
    /// [`LedgerError`].
    pub fn lacks_consent(
        self,
        number: &str,
        tags: impl Iterator<Item = SubjectTag>,
    ) -> Result<bool, LedgerError> {
        for tag in tags {
            if row::<RequestRow>(self.ledger, &marker_key(UNSHARED, number, tag))?.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

impl MergedLoan {
    /// Notes in the row whether consent is withdrawn. Returns a caveat if the report asks to share regardless.
    pub(super) fn follow_consent(
        &mut self,
        number: &str,
        reader: EvidenceReader<'_>,
    ) -> Result<Option<LoanCaveat>, LedgerError> {
        let is_unshared = (self.row.grant.is_some() || self.row.counted.is_some())
            && !self.renews_consent(&self.row)
            && reader.lacks_consent(number, self.tags())?;
        if is_unshared || self.row.counted.is_some() {
            self.row.counted.get_or_insert_default().is_unshared = is_unshared;
        }
        Ok((is_unshared && self.row.latest.granted_at.is_some()).then_some(LoanCaveat::NotCounted))
    }

    /// Forgets the withdrawal if the latest report in `row` renews consent.
    pub(super) fn store_consent(&self, number: &str, row: &LoanRow, work: &mut Work<'_>) {
        if self.renews_consent(row) {
            for tag in self.tags() {
                work.draft.remove(Column::Requests, marker_key(UNSHARED, number, tag));
            }
        }
    }

    /// A nightly job may ask to share every loan, so an ordinary report is not enough.
    const fn renews_consent(&self, row: &LoanRow) -> bool {
        self.is_correction && row.latest.granted_at.is_some()
    }
}
