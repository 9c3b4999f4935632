//! Bars a loan whose entry was erased from being sent to the counter again, until a correction with
//! a later `as_of` shares it.

use interlock_record::{MemberId, SubjectTag, Time};

use super::consent::forget_ground;
use super::counter::{keep_marker, latest_marker};
use super::merge::MergedLoan;
use crate::ledger::rows::{ErasedLoan, LoanRow, PackedLoanRow, RequestRow};
use crate::ledger::{Column, Ledger, Result, loan_key, marker_key, row};
use crate::replica::replication::erasure::WithdrawnConsent;
use crate::replica::step::interface::LoanCaveat;
use crate::replica::step::work::Work;

/// The marker of a loan that may not be shared.
const BARRED: &str = "interlock/unshared/v1\0";
/// The marker of the erasures that were applied. It remains when the bar is lifted, so that an
/// erasure which is found again does not undo the correction.
const KNOWN: &str = "interlock/erased/v1\0";

impl ErasedLoan {
    /// The time up to which the erasures of a loan have been applied.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn known_until(ledger: &dyn Ledger, number: &str, tag: SubjectTag) -> Result<Option<i64>> {
        Ok(row::<RequestRow>(ledger, &marker_key(KNOWN, number, tag))?.map(|it| it.time))
    }

    /// When a borrower's loan was erased, if it may still not be shared.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn barred_since(
        ledger: &dyn Ledger,
        number: &str,
        tags: impl Iterator<Item = SubjectTag>,
    ) -> Result<Option<i64>> {
        Ok(latest_marker(ledger, BARRED, number, tags)?.map(Time::micros))
    }
}

/// Remembers an erasure, even if the loan has never been reported.
pub(crate) fn bar_loan(
    number: &str,
    tag: SubjectTag,
    erased_at: i64,
    work: &mut Work<'_>,
) -> Result<()> {
    for domain in [BARRED, KNOWN] {
        keep_marker(marker_key(domain, number, tag), erased_at, work);
    }
    let key = loan_key(number);
    if let Some(PackedLoanRow(mut row)) = work.draft.row::<PackedLoanRow>(&key)?
        && row.has_tag(&tag.0)
        && let Some(counted) = &mut row.counted
    {
        counted.is_unshared = true;
        counted.sent = None;
        work.draft.put(key, &row);
    }
    Ok(())
}

impl MergedLoan {
    /// Notes in the row whether the loan is barred. Returns a caveat if the report asks to share it regardless.
    pub(super) fn follow_erasure(&mut self, ledger: &dyn Ledger) -> Result<Option<LoanCaveat>> {
        // An erasure under one of the stored tags would have cleared `sent`.
        if self.stored.counted.is_some_and(|it| it.sent.is_some())
            && self.borrower == self.stored.borrower()
        {
            return Ok(None);
        }

        let is_unshared = (self.row.grant.is_some() || self.row.counted.is_some())
            && ErasedLoan::barred_since(ledger, &self.number, self.tags())?
                .is_some_and(|at| !self.shares_again(&self.row, at));
        if is_unshared || self.row.counted.is_some() {
            self.row.counted.get_or_insert_default().is_unshared = is_unshared;
        }
        Ok((is_unshared && self.row.latest.granted_at.is_some()).then_some(LoanCaveat::Erased))
    }

    /// Removes the bar and a withdrawal of consent, if the latest report in `row` shares the loan again.
    pub(super) fn lift_bar(
        &self,
        member: MemberId,
        row: &LoanRow,
        work: &mut Work<'_>,
    ) -> Result<()> {
        if !self.changes.is_correction {
            return Ok(());
        }

        let number = &self.number;
        let erased_at = ErasedLoan::barred_since(&work.draft, number, self.tags())?;
        let consent = WithdrawnConsent::of(member, number, self.tags());
        let latest = erased_at.max(consent.latest(&work.draft)?);
        if latest.is_some_and(|at| self.shares_again(row, at)) {
            consent.forget(work);
            for tag in self.tags() {
                forget_ground(number, tag, work);
            }
        }

        if erased_at.is_some_and(|at| self.shares_again(row, at)) {
            for tag in self.tags() {
                work.draft
                    .remove(Column::Requests, marker_key(BARRED, number, tag));
                keep_marker(marker_key(KNOWN, number, tag), row.latest.as_of, work);
            }
        }
        Ok(())
    }

    /// Whether the latest report lifts the bar. It must be a correction, because a nightly job may
    /// ask to share every loan. It must be dated after the erasure, because old corrections are
    /// resent after a restore.
    const fn shares_again(&self, row: &LoanRow, erased_at: i64) -> bool {
        self.changes.is_correction
            && row.latest.granted_at.is_some()
            && row.latest.as_of > erased_at
    }
}
