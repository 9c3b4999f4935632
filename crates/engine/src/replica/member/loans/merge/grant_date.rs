//! Keeps a loan's grant date, whether or not the loan is shared.

use super::MergedLoan;
use crate::ledger::rows::{GrantRow, LoanRow, LoanStatus};
use crate::replica::step::interface::LoanReport;

/// The most entries in [`LoanRow::grant_dates`]. The earlier ones serve only an import's undo.
const MAX_GRANT_DATES: usize = 8;

impl LoanRow {
    /// The grant date in the latest report that has one, µs. Releases up to 0.3.0 store only `grant`.
    pub fn granted_at(&self) -> Option<i64> {
        let known = self.grant.iter().chain(&self.grant_dates);
        known.max_by_key(|it| it.as_of).map(|it| it.granted_at)
    }
}

impl MergedLoan {
    /// Notes the grant date of a merged report. Returns whether the loan's date has changed.
    pub(super) fn note_grant_date(&mut self, report: &LoanReport) -> bool {
        let (row, as_of) = (&mut self.row, report.state.as_of);
        let is_stored =
            row.state_at(as_of).is_some_and(|it| it.state.status() != LoanStatus::ReportedInError);
        let Some(granted_at) = report.granted_at.filter(|_| is_stored) else { return false };
        let (before, mut dates) = (row.granted_at(), row.grant_dates.clone());
        dates.retain(|it| it.as_of != as_of);
        dates.push(GrantRow { as_of, granted_at });
        dates.sort_by_key(|it| it.as_of);
        let runs = dates.chunk_by(|one, next| one.granted_at == next.granted_at);
        let mut ends: Vec<_> = runs.flat_map(|run| [run[0], run[run.len() - 1]]).collect();
        ends.dedup();
        row.grant_dates = ends.split_off(ends.len().saturating_sub(MAX_GRANT_DATES));
        row.granted_at() != before
    }
}
