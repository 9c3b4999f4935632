//! Recognises a routine report that needs a full plan, such as one in a monthly or a past list.
//!
//! It says that a loan which was never late is current, and its plan has nothing to sign or to warn of.
//! A preview would tell its sender nothing.

use interlock_types::loans::LoanStatus;

use super::steady::names_same_borrower;
use super::{PlannedLoan, Planner};
use crate::ledger::rows::LoanRow;
use crate::replica::step::interface::LoanResult;

impl Planner<'_> {
    /// Whether a loan's only report is routine, unless its plan finds something.
    pub(super) fn may_be_routine(&self, index: usize, row: &LoanRow) -> bool {
        let report = &self.batch.reports[index];
        let mut states = row.states().chain([&report.state]);

        self.batch.has_reports()
            && !self.batch.author.is_always_audited()
            && !(report.correction || report.new_facts)
            && states.all(|it| it.status() == LoanStatus::Current)
            && row.absence().is_none()
            && names_same_borrower(row, report)
    }

    /// Whether the plan only stores the loan's report.
    pub(super) fn only_stores(&self, planned: &PlannedLoan) -> bool {
        let outcome = &self.plan.outcomes[planned.reports.main];
        let sharing = |row: &LoanRow| (row.is_private, row.grant.map(|it| it.granted_at));

        outcome.result == LoanResult::Stored
            && outcome.statements.is_empty()
            && outcome.caveat.is_none()
            && outcome.warnings.is_empty()
            && outcome.similar_cases.is_empty()
            && outcome.imports.is_empty()
            && sharing(&planned.loan.row) == sharing(&planned.loan.stored)
            && planned.loan.tags().all(|tag| !self.planned.concern(tag))
    }
}
