//! Chooses which of a loan's derived statements to sign now.

use interlock_record::{Reason, Statement};

use super::Planner;
use crate::ledger::LedgerError;
use crate::local::Mode;
use crate::replica::evidence::known::History;
use crate::replica::member::loans::derive::Derived;
use crate::replica::member::loans::easing::FlagTrend;
use crate::replica::member::loans::limits::{is_activity, is_flag};
use crate::replica::member::loans::merge::{Merged, MergedLoan};
use crate::replica::member::loans::outcome::{has_statements, similar_cases};
use crate::replica::member::loans::renewal::derive_with_renewals;
use crate::replica::member::loans::undo::respect_claims;
use crate::replica::member::loans::waiting::WaitingQueue;
use crate::replica::step::interface::LoanCaveat;

impl Planner<'_> {
    /// What to sign if the limits allow it, and the flag that is only simulated.
    pub(super) fn derive(
        &mut self,
        number: &str,
        loan: &mut MergedLoan,
        accepted: &[(usize, Merged)],
        history: &History<'_>,
    ) -> Result<(Derived, Option<Statement>), LedgerError> {
        if accepted.is_empty() {
            return Ok((Derived::default(), None));
        }
        let mut trusted = Vec::new();
        if self.undo.is_some() {
            loan.claim_returned(number, history)?;
        } else if !self.batch.signs_waiting {
            trusted = self
                .recovery
                .screen(loan, accepted.iter().map(|it| &*self.reports[it.0]));
        }
        let is_changed = loan.is_changed();
        loan.cancel_waiting(history)?;
        let is_waiting = loan.is_current() && loan.row.has_waiting_flag();
        // If the waiting flag is no longer called for, as after a sale, its state still needs a history flag.
        loan.due
            .extend(loan.row.payment().filter(|_| is_waiting).map(|it| it.as_of));
        let interval = self.settings.loans.renewal(self.reader.policy());
        let interval = interval.filter(|_| !self.settings.simulates(Reason::Overdue));
        let mut derived = derive_with_renewals(number, loan, history, interval);
        if let Some(scope) = &mut self.undo {
            respect_claims(number, loan, history, scope, &mut derived)?;
        }
        if self.reader.is_trustee() {
            derived.statements = history.trustee_withdrawals(&derived.statements);
            derived.history.clear();
            // Similar cases get a more specific warning.
            if derived.statements.is_empty()
                && !has_statements(number, history)
                && similar_cases(number, &loan.row, history)?.is_empty()
            {
                derived.advice = Some(LoanCaveat::UnmatchedRepayment);
            }
        }
        let simulated = self.split_simulated(&mut derived);
        loan.withhold_resent(&trusted, history, &mut derived);
        // A repeat only adds the flags that have waited, or that further documents and the history still lack.
        let only_copies = !self.batch.signs_waiting
            && derived.was_flagged
            && derived.statements.iter().all(is_flag);
        // Nobody can have flagged a trustee's loan since, but a flag may have arrived late.
        let may_sign = is_changed || only_copies || self.reader.is_trustee();
        if !(may_sign || derived.statements.is_empty() || is_waiting) {
            derived.statements.clear();
            derived.caveat = derived.caveat.or(Some(LoanCaveat::ChangedSince));
        }
        if self.settings.uses_counter {
            let erased = loan.follow_erasure(number, self.reader.ledger)?;
            derived
                .caveat
                .take_if(|it| erased.is_some() && *it == LoanCaveat::NotCounted);
            // A resent close is dated by its arrival, so it also covers the report that resumed the loan.
            let is_closed = self.recovery.is_pending() && loan.stays_closed();
            derived.caveat = derived
                .caveat
                .or(erased)
                .or(is_closed.then_some(LoanCaveat::NotCounted));
            derived.erased = erased;
        }
        Ok((derived, simulated))
    }

    /// Removes what simulated mode or a counter keeps from other members, and returns the current flag among it.
    fn split_simulated(&self, derived: &mut Derived) -> Option<Statement> {
        if self.settings.mode == Mode::Simulated || self.settings.uses_counter {
            derived.statements.retain(|it| !is_activity(it));
        }
        if !self.settings.simulates(Reason::Overdue) {
            return None;
        }
        let unsigned = derived
            .history
            .drain(..)
            .map(|(as_of, _)| (as_of, LoanCaveat::Simulated));
        derived.past_caveats.extend(unsigned);
        let flag = derived.statements.iter().position(is_flag)?;
        derived.caveat = Some(LoanCaveat::Simulated);
        let flag = derived.statements.remove(flag);
        derived.statements.retain(|it| !is_flag(it));
        Some(flag)
    }

    /// Reduces a loan's statements to those within the limits, and returns whether its flag will be held.
    pub(super) fn admit(
        &mut self,
        derived: &mut Derived,
        history: &History<'_>,
    ) -> Result<bool, LoanCaveat> {
        // An undo retries by itself, and must not finish before its flags are signed.
        if derived.trend != FlagTrend::New && self.undo.is_none() {
            let is_renewal = derived.trend == FlagTrend::Renewal;
            let is_routine = self.batch.signs_waiting
                || self.batch.author.import.is_some()
                || (is_renewal && self.settings.loans.renew_every.is_some());
            let queue = if is_renewal && self.batch.signs_waiting {
                WaitingQueue::Renewals
            } else {
                WaitingQueue::Easings
            };
            self.budget.defer(derived, is_routine.then_some(queue));
        }
        let admitted = self.budget.admit(&derived.statements, history);
        match admitted {
            Ok(_) => self.budget.admit_history(derived, history),
            Err(_) => self.budget.admit_cures_and_retractions(derived, history),
        }
        let is_held = admitted == Ok(true);
        if is_held {
            derived.caveat = Some(LoanCaveat::Held(0));
        }
        if admitted.is_err()
            || matches!(
                derived.caveat,
                Some(LoanCaveat::Held(_) | LoanCaveat::FlagWaits(_))
            )
        {
            self.budget.admit_outdated(derived, history);
        }
        derived
            .activity_ended
            .take_if(|_| !derived.statements.iter().any(is_activity));
        let has_ended = |it| derived.activity_ended.is_some() && is_activity(it);
        for statement in derived
            .statements
            .iter()
            .filter(|it| !(is_held && is_flag(it) || has_ended(it)))
        {
            // A withdrawal has no effect on the tags that lack its target.
            let tags = history.tags.iter().map(|on| on.tag);
            for tag in tags.filter(|tag| statement.subject().is_none_or(|it| it == *tag)) {
                self.planned.entry(tag).or_default().push(statement.clone());
            }
        }
        admitted
    }
}
