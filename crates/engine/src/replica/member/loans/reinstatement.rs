//! Reinstates a loan: a person's report with `new_facts` lifts the block of a lost dispute, and makes
//! the loan count as running again.

use interlock_rules::policy::Policy;

use super::merge::{MergedLoan, time};
use super::standing::{LoanStanding, standing};
use crate::ledger::rows::LoanRow;
use crate::local::Actor;
use crate::replica::publish::is_same_notice;
use crate::replica::step::interface::{LoanCaveat, LoanReport};

impl LoanStanding {
    /// When the last dispute that a reinstatement can reverse was lost, µs.
    pub fn reversible_since(&self) -> Option<i64> {
        let uncounted = self.uncounted.filter(|it| !it.is_permanent);
        let blocked_at = self.block.map(|it| it.closed_at);
        blocked_at.max(uncounted.map(|it| it.closed_at))
    }

    /// Checks that a report with `new_facts` reinstates the loan with this row.
    ///
    /// # Errors
    /// Why it does not.
    pub fn check_reinstatement(
        &self,
        row: &LoanRow,
        report: &LoanReport,
        author: &Actor,
    ) -> Result<(), LoanCaveat> {
        let Some(lost_at) = self.reversible_since() else {
            let permanent = self.uncounted.map(LoanCaveat::Uncounted);
            return Err(permanent.unwrap_or(LoanCaveat::NothingToReinstate));
        };

        check_confirmation(row, report, lost_at, author)?;
        if date_of(report) <= lost_at {
            return Err(LoanCaveat::ReinstatementTooEarly(time(lost_at)));
        }
        Ok(())
    }
}

/// The date from which a report with `new_facts` reinstates its loan, µs.
fn date_of(report: &LoanReport) -> i64 {
    report.reinstated_at.unwrap_or(report.state.as_of)
}

/// Checks that a person sends the report, and that its notice was not used up to `lost_at`.
/// A later report may have it: the lender's system can learn of the notice first.
fn check_confirmation(
    row: &LoanRow,
    report: &LoanReport,
    lost_at: i64,
    author: &Actor,
) -> Result<(), LoanCaveat> {
    if !author.decides_each_item() {
        return Err(LoanCaveat::ReinstatementNeedsPerson);
    }
    match &report.state.notice {
        Some(notice) if !row.had_notice(notice, lost_at) => Ok(()),
        _ => Err(LoanCaveat::ReinstatementNeedsNotice),
    }
}

impl LoanRow {
    /// Whether a report or a reinstatement had this notice up to `lost_at`.
    pub(crate) fn had_notice(&self, notice: &str, lost_at: i64) -> bool {
        let earlier = self.states().filter(|it| it.as_of <= lost_at);
        let mut used: Vec<_> = earlier.flat_map(|it| &it.notice).collect();
        if self.reinstated_at <= Some(lost_at) {
            used.extend(&self.reinstatement_notice);
        }
        used.iter().any(|it| is_same_notice(it, notice))
    }
}

impl MergedLoan {
    /// Applies the `new_facts` of a merged report.
    ///
    /// # Errors
    /// Why the report reverses no dispute.
    pub(super) fn reinstate(
        &mut self,
        report: &LoanReport,
        author: &Actor,
        policy: &Policy,
    ) -> Result<(), LoanCaveat> {
        let before = standing(&self.stored, &self.findings.disputes, policy);
        let checked = before.check_reinstatement(&self.stored, report, author);
        self.row.new_facts_at = self.row.new_facts_at.max(report.reinstated_at);

        // A confirmation is noted even if no dispute is known, because a counter with schema 1
        // shows none.
        let lost_at = before.reversible_since().unwrap_or(date_of(report) - 1);
        if date_of(report) > lost_at
            && check_confirmation(&self.stored, report, lost_at, author).is_ok()
        {
            self.note_confirmation(report, lost_at);
        }
        checked
    }

    /// Records a person's reinstatement of a loan that lost its last dispute at `lost_at`.
    fn note_confirmation(&mut self, report: &LoanReport, lost_at: i64) {
        let row = &mut self.row;
        let state = &report.state;
        let Some(dated) = row.state_at_mut(state.as_of) else {
            return;
        };
        let reinstated_at = report.reinstated_at.unwrap_or(dated.observed_at());

        // The report may repeat a suppressed state, whose flag must still get the new notice.
        if state.as_of > lost_at {
            dated.state.notice.clone_from(&state.notice);
            if row.latest.as_of == state.as_of {
                row.latest.notice.clone_from(&state.notice);
            }
        }

        if Some(reinstated_at) > row.reinstated_at {
            row.reinstated_at = Some(reinstated_at);
            row.reinstatement_notice.clone_from(&state.notice);
        }
        self.findings
            .disputes
            .uncounted
            .take_if(|it| !it.is_permanent);
    }
}
