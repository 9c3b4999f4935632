//! Reinstates a loan: a report with `new_facts` lifts the block of a lost dispute, and a person's
//! report also makes the loan count as running again.

use crate::ledger::rows::{LoanRow, LoanState};
use crate::local::{Actor, LoanSettings};
use crate::policy::Policy;
use crate::replica::member::loans::merge::{MergedLoan, time};
use crate::replica::member::loans::standing::{LoanStanding, standing};
use crate::replica::step::interface::LoanCaveat;

impl LoanStanding {
    /// When the last dispute that a reinstatement can reverse was lost, µs.
    pub fn reversible_since(&self) -> Option<i64> {
        let uncounted = self.uncounted.filter(|it| !it.is_permanent);
        let blocked_at = self.block.map(|it| it.closed_at);
        blocked_at.max(uncounted.map(|it| it.closed_at))
    }

    /// Checks that a report of `state` with `new_facts` reinstates the loan with this row.
    ///
    /// # Errors
    /// Why it does not.
    pub fn check_reinstatement(
        &self,
        row: &LoanRow,
        state: &LoanState,
        author: &Actor,
        settings: &LoanSettings,
    ) -> Result<(), LoanCaveat> {
        let Some(lost_at) = self.reversible_since() else {
            let permanent = self.uncounted.map(LoanCaveat::Uncounted);
            return Err(permanent.unwrap_or(LoanCaveat::NothingToReinstate));
        };

        if settings.confirm_reinstatement || self.block.is_none() {
            check_confirmation(row, state, lost_at, author, settings)?;
        }
        if state.as_of <= lost_at {
            return Err(LoanCaveat::ReinstatementTooEarly(time(lost_at)));
        }
        Ok(())
    }
}

/// Checks that a person sends the report and, if the setting requires it, that no report up to
/// `lost_at` had its notice. A later one may have: the lender's system can learn of the notice first.
fn check_confirmation(
    row: &LoanRow,
    state: &LoanState,
    lost_at: i64,
    author: &Actor,
    settings: &LoanSettings,
) -> Result<(), LoanCaveat> {
    // Whoever starts an import does not decide about each of its loans.
    if author.person.is_none() || author.import.is_some() {
        return Err(LoanCaveat::ReinstatementNeedsPerson);
    }

    let mut earlier = row.history.iter().filter(|it| it.state.as_of <= lost_at);
    let is_new = state.notice.is_some() && earlier.all(|it| it.state.notice != state.notice);
    if settings.confirm_reinstatement && !is_new {
        return Err(LoanCaveat::ReinstatementNeedsNotice);
    }
    Ok(())
}

impl MergedLoan {
    /// Applies the `new_facts` of a merged report with this state. The merge has already noted them
    /// in `new_facts_at`, which lifts a block unless `confirm_reinstatement` is set.
    ///
    /// # Errors
    /// Why the report reverses no dispute.
    pub(super) fn reinstate(
        &mut self,
        state: &LoanState,
        author: &Actor,
        policy: &Policy,
        settings: &LoanSettings,
    ) -> Result<(), LoanCaveat> {
        let before = standing(&self.stored, &self.disputes, policy, settings);
        let checked = before.check_reinstatement(&self.stored, state, author, settings);

        // This is noted even if no dispute is known, because a counter without `history` shows none.
        let lost_at = before.reversible_since().unwrap_or(state.as_of - 1);
        let is_confirmed = state.as_of > lost_at
            && check_confirmation(&self.stored, state, lost_at, author, settings).is_ok();
        let row = &mut self.row;
        if is_confirmed && let Some(dated) = row.state_at_mut(state.as_of) {
            // The report may repeat a stored state, whose flag must still get the new notice.
            if state.notice.is_some() {
                dated.state.notice.clone_from(&state.notice);
            }
            let reinstated = dated.state.clone();
            let reinstated_at = dated.observed_at();

            if row.latest.as_of == state.as_of {
                row.latest.notice = reinstated.notice;
            }
            row.reinstated_at = row.reinstated_at.max(Some(reinstated_at));
            self.disputes.uncounted.take_if(|it| !it.is_permanent);
        }
        checked
    }
}
