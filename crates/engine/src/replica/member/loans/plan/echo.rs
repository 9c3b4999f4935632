//! Keeps a measure from sustaining itself.
//!
//! A loan system that enforces the node's measure may report it back as its own. Its flag would then support
//! that measure after the flags that caused it are withdrawn. So a report does not raise the applied measure of
//! a flag while the node's own measure could explain it.

use interlock_record::{Measure, Severity};
use interlock_types::loans::LoanState;

use super::Planner;
use crate::ledger::Result;
use crate::ledger::rows::measure;
use crate::local::Profile;
use crate::replica::evidence::known::History;
use crate::replica::member::loans::derive::Derivation;
use crate::replica::member::loans::merge::{MergedLoan, time};

impl Planner<'_> {
    /// Decides which applied measure the flag of a newly reported state gets.
    pub(super) fn ignore_echo(&self, loan: &mut MergedLoan, history: &History<'_>) -> Result<()> {
        let state = &loan.row.latest;
        let is_new = loan.changes.reported.contains(&state.as_of) && *state != loan.stored.latest;
        if !is_new || !loan.is_current() {
            return Ok(());
        }

        let mut kept = None;
        if let Some(severity) = state.severity(self.reader.policy())
            && let Some(flagged) = Derivation::new(loan, history).flagged_measure(severity)
            && flagged < measure(state.applied_measure)
        {
            let borrower = self.borrowers.read(&loan.borrower)?;
            kept = self
                .may_be_echo(state, &borrower.profile)
                .then_some(flagged);
        }

        let as_of = state.as_of;
        if let Some(dated) = loan.row.state_at_mut(as_of) {
            dated.kept_measure = kept.map(|it| it.number().into());
        }
        Ok(())
    }

    /// Whether the node has given the borrower at least the reported measure. A list is older than its import,
    /// so every measure since the state's date counts.
    pub(super) fn may_be_echo(&self, state: &LoanState, borrower: &Profile) -> bool {
        let now = self.reader.now;
        let policies = self
            .own_policies
            .get_or_init(|| self.settings.policies(self.reader.charters.policies()));
        let applied = borrower.most_severe_since(self.settings, policies, time(state.as_of), now);
        let announced = borrower.tags.iter().map(|it| it.scope().announced(now));
        measure(state.applied_measure) <= announced.fold(applied, Measure::max)
    }
}

impl Derivation<'_> {
    /// The applied measure of the loan's open or waiting flag, if that has this severity.
    fn flagged_measure(&self, severity: Severity) -> Option<Measure> {
        let stored = &self.loan.stored;
        // The flag of a loan that has ended as absent is milder than its last report.
        if stored.has_waiting_flag() || stored.has_ended_as_absent() {
            let last = stored.dated_payment()?;
            return (self.severity(&last.state) == Some(severity)).then(|| last.flagged_measure());
        }

        let open = self.open_flags().into_iter();
        open.filter(|it| it.flag.severity == severity)
            .map(|it| it.flag.applied_measure)
            .max()
    }
}
