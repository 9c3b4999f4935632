//! Audits corrections and reinstatements of loans by anyone, all reports by people, and the end of an absent
//! loan's flags.

use interlock_types::loans::LoanStatus;

use super::merge::time;
use super::plan::PlannedLoan;
use crate::ledger::Result;
use crate::local::AuditDetail;
use crate::replica::step::interface::{LoanBatch, LoanOutcome};
use crate::replica::step::work::Work;

/// Appends the audit entries for one loan's reports. They omit the loan's number and state, because
/// the audit log outlives their erasure.
pub(super) fn audit(
    batch: &LoanBatch,
    write: &PlannedLoan,
    outcomes: &[LoanOutcome],
    work: &mut Work<'_>,
) -> Result<()> {
    if batch.undo.is_some() || batch.signs_waiting {
        return Ok(());
    }

    let person = &batch.author;
    let loan = &write.loan;
    for index in write
        .reports
        .indexes
        .iter()
        .filter(|it| outcomes[**it].is_change)
    {
        let report = &batch.reports[*index];
        let outcome = &outcomes[*index];
        let act = match report.state.status() {
            _ if batch.absent_from.is_some() && outcome.ids.is_empty() => continue,
            _ if batch.absent_from.is_some() => "ABSENT_LOAN_ENDED",
            LoanStatus::ReportedInError => "LOAN_REPORTED_IN_ERROR",
            _ if outcome.is_reinstatement => "LOAN_REINSTATED",
            // An import marks all of its rows as corrections, or none, so its mark alone means
            // nothing.
            _ if outcome.is_correction || (report.correction && person.import.is_none()) => {
                "LOAN_CORRECTED"
            }
            _ if person.is_always_audited() => "LOAN_REPORTED",
            _ => continue,
        };

        let mut detail = AuditDetail::from(format!("as of {}", time(report.state.as_of)));
        detail.facts.statement = outcome.ids.first().map_or_default(|id| id.to_vec());

        // A loan that changes its borrower appears in the history of both.
        let borrowers = loan
            .changes
            .former
            .first()
            .into_iter()
            .chain(loan.borrower.first());
        let mut subjects: Vec<_> = borrowers.map(|it| Some(it.current)).collect();
        subjects.resize(subjects.len().max(1), None);
        for subject in subjects {
            work.append_audit(person, act, subject, detail.clone())?;
        }
    }
    Ok(())
}
