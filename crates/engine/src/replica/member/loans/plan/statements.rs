//! Chooses which of a loan's derived statements to sign now.

use interlock_record::{Reason, Span, Statement};

use super::Planner;
use crate::ledger::Result;
use crate::replica::evidence::known::History;
use crate::replica::member::loans::derive::Derived;
use crate::replica::member::loans::easing::FlagTrend;
use crate::replica::member::loans::limits::{Admission, is_flag};
use crate::replica::member::loans::merge::{Merged, MergedLoan};
use crate::replica::member::loans::outcome::{has_statements, similar_cases};
use crate::replica::member::loans::recovery::ResentReports;
use crate::replica::member::loans::renewal::derive_with_renewals;
use crate::replica::member::loans::undo::respect_claims;
use crate::replica::member::loans::waiting::WaitingQueue;
use crate::replica::step::interface::LoanCaveat;

impl Planner<'_> {
    /// Returns what to sign if the limits allow it, and the flag that is only simulated.
    pub(super) fn derive(
        &mut self,
        loan: &mut MergedLoan,
        accepted: &[(usize, Merged)],
        history: &History<'_>,
    ) -> Result<(Derived, Option<Statement>)> {
        if accepted.is_empty() {
            return Ok((Derived::default(), None));
        }

        loan.resent = self.screen_resent(loan, accepted, history)?;
        let is_changed = loan.is_changed();
        self.ignore_echo(loan, history)?;

        loan.cancel_waiting(history)?;
        let is_waiting = loan.is_current() && loan.row.has_waiting_flag();
        // If the waiting flag is no longer required, as after a sale, its state still needs a history flag.
        if is_waiting && let Some(deciding) = loan.row.payment() {
            loan.due.push(deciding.as_of);
        }

        let interval = self.renewal_interval();
        let mut derived = derive_with_renewals(loan, history, interval);

        if let Some(scope) = &mut self.undo {
            respect_claims(loan, history, scope, &mut derived)?;
        }
        if self.reader.is_trustee() {
            restrict_to_trustee(loan, history, &mut derived)?;
        }
        let simulated = self.remove_unsigned(&mut derived);
        // The flag of a loan that has ended as absent only eases an earlier one.
        if !loan.row.has_ended_as_absent() || loan.resent.is_possible {
            loan.withhold_resent(history, &mut derived);
        }
        if !is_changed && !is_waiting {
            self.restrict_repeat(&mut derived);
        }

        if self.settings.uses_counter {
            self.add_counter_caveats(loan, &mut derived)?;
        }
        Ok((derived, simulated))
    }

    /// Prepares a loan for the case that the store was restored.
    fn screen_resent(
        &self,
        loan: &mut MergedLoan,
        accepted: &[(usize, Merged)],
        history: &History<'_>,
    ) -> Result<ResentReports> {
        if self.undo.is_some() {
            loan.claim_returned(history)?;
            return Ok(ResentReports::default());
        }
        if !self.batch.has_reports() {
            return Ok(ResentReports::default());
        }
        let reports = accepted.iter().map(|(index, _)| &*self.reports[*index]);
        Ok(self.recovery.screen(loan, reports))
    }

    /// For how long a signed flag covers later reports. `None` while flags are only simulated.
    fn renewal_interval(&self) -> Option<Span> {
        if self.settings.simulates(Reason::Overdue) {
            return None;
        }
        Some(self.settings.loans.renewal(self.reader.policy()))
    }

    /// Keeps reports that change nothing from reversing what other calls have signed since. They may
    /// still add history flags, and copies of the current flag under further documents.
    fn restrict_repeat(&self, derived: &mut Derived) {
        let only_copies = !self.batch.signs_waiting
            && derived.current.was_flagged
            && derived.statements.iter().all(is_flag);
        // Nobody can have flagged a trustee's loan since, but a flag may have arrived late.
        let may_sign = only_copies || self.reader.is_trustee();

        if !may_sign && !derived.statements.is_empty() {
            derived.statements.clear();
            derived
                .current
                .caveat
                .get_or_insert(LoanCaveat::ChangedSince);
        }
    }

    /// Warns if the counter will not count the loan, because its entry was erased or closed.
    fn add_counter_caveats(&self, loan: &mut MergedLoan, derived: &mut Derived) -> Result<()> {
        let erased = loan.follow_erasure(self.reader.ledger)?;
        if erased.is_some() && derived.current.caveat == Some(LoanCaveat::NotCounted) {
            derived.current.caveat = None;
        }

        // A resent close is dated by its arrival, so it also covers the report that resumed the loan.
        let is_closed = self.recovery.is_pending() && loan.stays_closed();
        derived.current.caveat = derived
            .current
            .caveat
            .or(erased)
            .or(is_closed.then_some(LoanCaveat::NotCounted));
        derived.erased = erased;
        Ok(())
    }

    /// Removes the flags if they are only simulated. Returns the current one if it is among them.
    fn remove_unsigned(&self, derived: &mut Derived) -> Option<Statement> {
        if !self.settings.simulates(Reason::Overdue) {
            return None;
        }
        let unsigned = derived
            .past
            .flags
            .drain(..)
            .map(|(as_of, _)| (as_of, LoanCaveat::Simulated));
        derived.past.caveats.extend(unsigned);

        let flag = derived.statements.iter().position(is_flag)?;
        derived.current.caveat = Some(LoanCaveat::Simulated);
        let flag = derived.statements.remove(flag);
        derived.statements.retain(|it| !is_flag(it));
        Some(flag)
    }

    /// Reduces a loan's statements to those within the limits. An error refuses its reports.
    pub(super) fn admit(
        &mut self,
        derived: &mut Derived,
        history: &History<'_>,
    ) -> Result<Admission, LoanCaveat> {
        // Only a renewal or an easing can wait. Not in an undo, which retries by itself and must not
        // finish before its flags are signed.
        if derived.current.trend != FlagTrend::New && self.undo.is_none() {
            self.budget
                .defer(derived, self.reserve_for(derived.current.trend));
        }

        let admission = self.budget.admit(&derived.statements, history);
        match admission {
            Ok(_) => self.budget.admit_history(derived, history),
            Err(_) => self.budget.admit_cures_and_retractions(derived, history),
        }
        let is_held = admission == Ok(Admission::Held);
        if is_held {
            // The record's sequence number is filled in when it is signed.
            derived.current.caveat = Some(LoanCaveat::Held(0));
        }

        let is_flag_delayed = matches!(
            derived.current.caveat,
            Some(LoanCaveat::Held(_) | LoanCaveat::FlagWaits(_))
        );
        if admission.is_err() || is_flag_delayed {
            self.budget.admit_outdated(derived, history);
        }

        for statement in &derived.statements {
            let is_held_flag = is_held && is_flag(statement);
            if !is_held_flag {
                self.planned.add(statement, history);
            }
        }
        admission
    }

    /// The queue whose reserve a renewal or an easing must leave in the quota. `None` if it may use
    /// the whole quota, because it is not routine.
    fn reserve_for(&self, trend: FlagTrend) -> Option<WaitingQueue> {
        let is_renewal = trend == FlagTrend::Renewal;
        let is_routine =
            is_renewal || !self.batch.has_reports() || self.batch.author.import.is_some();
        let queue = if is_renewal && self.batch.signs_waiting {
            WaitingQueue::Renewals
        } else {
            WaitingQueue::Easings
        };
        is_routine.then_some(queue)
    }
}

/// Reduces the statements to the withdrawals that a trustee may sign for a former member.
fn restrict_to_trustee(
    loan: &MergedLoan,
    history: &History<'_>,
    derived: &mut Derived,
) -> Result<()> {
    derived.statements = history.trustee_withdrawals(&derived.statements);
    derived.past.flags.clear();

    // Similar cases get a more specific warning.
    if derived.statements.is_empty()
        && !has_statements(&loan.number, history)
        && similar_cases(loan, history)?.is_empty()
    {
        derived.advice = Some(LoanCaveat::UnmatchedRepayment);
    }
    Ok(())
}
