//! Ends the warning about a refused loan in the step that accepts its next report.

use crate::ledger::LedgerError;
use crate::ledger::rows::RefusalsRow;
use crate::local::LoanSettings;
use crate::replica::step::interface::{LoanBatch, LoanOutcome, LoanResult};
use crate::replica::step::work::Work;

/// Also forgets the refusals that have expired.
pub(super) fn clear(
    batch: &LoanBatch,
    outcomes: &mut [LoanOutcome],
    settings: &LoanSettings,
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    let Some(mut refusals) = work.draft.row::<RefusalsRow>(RefusalsRow::KEY)? else {
        return Ok(());
    };

    let before = refusals.count();
    refusals.expire(work.now);
    for (report, outcome) in batch.reports.iter().zip(outcomes) {
        // A superseded report is not the loan's current state.
        if !matches!(outcome.result, LoanResult::Refused | LoanResult::Superseded) {
            outcome.ends_refusal = refusals.remove(settings.refusal_key.hash(&report.loan));
        }
    }

    if refusals.count() != before {
        refusals.store(&mut work.draft);
    }
    Ok(())
}
