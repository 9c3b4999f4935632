//! Audits corrections and reinstatements of loans by anyone, all reports by people, and the end of an absent
//! loan's flags.

use interlock_types::audit::AuditFacts;
use interlock_types::loans::LoanStatus;

use crate::ledger::LedgerError;
use crate::local::{AuditDetail, AuditEntry, append_audit};
use crate::replica::member::loans::merge::time;
use crate::replica::member::loans::plan::LoanWrite;
use crate::replica::step::interface::{LoanBatch, LoanOutcome};
use crate::replica::step::work::Work;

/// Appends the audit entries for one loan's reports. They omit the loan's number and state, because
/// the audit log outlives their erasure.
pub(super) fn audit(
    batch: &LoanBatch,
    write: &LoanWrite,
    outcomes: &[LoanOutcome],
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    if batch.undo.is_some() || batch.signs_waiting {
        return Ok(());
    }

    let person = &batch.author;
    let loan = &write.loan;
    for index in write.reports.iter().filter(|it| outcomes[**it].is_change) {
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

        let statement = outcome.ids.first().map_or_default(|id| id.0.to_vec());
        let detail = AuditDetail {
            text: format!("as of {}", time(report.state.as_of)),
            facts: AuditFacts {
                statement,
                ..AuditFacts::default()
            },
        };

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
            let entry = AuditEntry {
                person,
                act,
                subject,
                detail: detail.clone(),
            };
            append_audit(&mut work.draft, work.now, entry)?;
        }
    }
    Ok(())
}
