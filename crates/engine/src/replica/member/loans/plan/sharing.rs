//! Follows the lender's choice between sharing a loan and keeping it private.
//!
//! Neither is a safe default. A loan that is not shared lets its borrower stack further ones unnoticed,
//! and one that is shared without consent is a leak. So a new loan needs a choice, unless refusing
//! its report would lose arrears or a repayment.

use interlock_record::Statement;
use interlock_types::loans::LoanStatus;

use super::{LoanReports, Planner};
use crate::local::CounterUse;
use crate::replica::evidence::known::History;
use crate::replica::member::loans::derive::Derived;
use crate::replica::member::loans::merge::{Merged, MergedLoan};
use crate::replica::step::interface::{LoanCaveat, LoanReport};

impl Planner<'_> {
    /// Whether to refuse a loan's reports because they neither share it nor keep it private.
    pub(super) fn lacks_sharing_choice(
        &self,
        reports: &LoanReports,
        loan: &MergedLoan,
        derived: &Derived,
        history: &History<'_>,
    ) -> bool {
        let is_current = |it: &LoanReport| it.state.status() == LoanStatus::Current;
        let ends_flag = |it: &Statement| matches!(it, Statement::Cure(_) | Statement::Withdraw(_));

        loan.is_new()
            && self.starts_without_choice(reports, loan, history)
            && self.merged_reports(reports).all(is_current)
            && !derived.statements.iter().any(ends_flag)
    }

    /// Marks the loan as private if its reports ask for that, unless it is already shared. A request
    /// to share it that has had no effect yet is cancelled.
    pub(super) fn mark_private(
        &self,
        reports: &LoanReports,
        loan: &mut MergedLoan,
        history: &History<'_>,
    ) {
        if self.asks_for_privacy(reports, loan) && !self.is_shared(reports, loan, history) {
            loan.row.is_private = true;
            loan.row.grant = None;
        }
    }

    /// The warning about accepted reports that make no choice, or one that comes too late.
    pub(super) fn sharing_warning(
        &self,
        reports: &LoanReports,
        loan: &MergedLoan,
        history: &History<'_>,
    ) -> Option<LoanCaveat> {
        if self.starts_without_choice(reports, loan, history) {
            return Some(LoanCaveat::NotShared);
        }
        (self.asks_for_privacy(reports, loan) && self.is_shared(reports, loan, history))
            .then_some(LoanCaveat::StaysShared)
    }

    /// Whether these are the first reports of a running loan that could be shared, and make no choice.
    fn starts_without_choice(
        &self,
        reports: &LoanReports,
        loan: &MergedLoan,
        history: &History<'_>,
    ) -> bool {
        self.has_counter()
            && !self.reader.is_trustee()
            && loan.starts_unshared()
            && !self.asks_for_privacy(reports, loan)
            && !self.is_shared(reports, loan, history)
    }

    /// Whether a report keeps a running loan private, and no later one shares it.
    fn asks_for_privacy(&self, reports: &LoanReports, loan: &MergedLoan) -> bool {
        let shared_as_of = loan.row.grant.map(|it| it.as_of);
        let asks = |it: &LoanReport| it.keep_private && Some(it.state.as_of) > shared_as_of;
        self.batch.has_current_reports()
            && loan.row.is_running()
            && self.merged_reports(reports).any(asks)
    }

    /// Whether the counter or the feeds have the loan, through earlier reports or another call.
    fn is_shared(&self, reports: &LoanReports, loan: &MergedLoan, history: &History<'_>) -> bool {
        // The entry of a loan that reports have shared follows its row, which a correction can change.
        if self.has_counter() && loan.stored.grant.is_some() && loan.stored.counted.is_some() {
            return loan.row.counted().granted_at.is_some();
        }

        let mut in_feeds = loan
            .tags()
            .filter_map(|tag| history.tag(tag))
            .flat_map(|on| history.grants_on(on, &loan.number));
        self.merged_reports(reports).any(|it| it.entry.exists())
            || in_feeds.any(|(_, it)| it.withdrawn_at.is_none())
    }

    /// Whether there is a counter. `uses_counter` also holds while loans only wait for one.
    fn has_counter(&self) -> bool {
        self.settings.counter_use == CounterUse::Permanent
            || self.reader.charters.counter_at(self.reader.now).is_some()
    }

    /// The reports that are part of the loan's row.
    fn merged_reports(&self, reports: &LoanReports) -> impl Iterator<Item = &LoanReport> {
        let is_merged = |(_, merged): &&(usize, Merged)| merged.dropped().is_none();
        let merged = reports.accepted.iter().filter(is_merged);
        merged.map(|(index, _)| &*self.reports[*index])
    }
}
