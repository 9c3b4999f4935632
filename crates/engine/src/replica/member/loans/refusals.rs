//! Ends the warning about a refused loan in the step that accepts its next report.

use crate::ledger::Result;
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
) -> Result<()> {
    let Some(mut refusals) = work.draft.row::<RefusalsRow>(RefusalsRow::KEY)? else {
        return Ok(());
    };

    let before = refusals.count();
    refusals.expire(work.now);
    for (report, outcome) in batch.reports.iter().zip(outcomes) {
        // Neither a superseded report nor the repeat of an older one is the loan's current state.
        let hash = settings.refusal_key.hash(&report.loan);
        let is_outdated = outcome.result == LoanResult::Superseded
            || (!outcome.is_change && refusals.has_later(hash, report.state.as_of));
        if outcome.result != LoanResult::Refused && !is_outdated {
            outcome.ends_refusal = refusals.remove(hash);
        }
    }

    if refusals.count() != before {
        refusals.store(&mut work.draft);
    }
    Ok(())
}
