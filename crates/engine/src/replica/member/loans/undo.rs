//! Derives the statements that take back the states of an undone import.

use interlock_record::{Flag, Reason, Statement, WithdrawCause};
use interlock_rules::timeline::FlagStatus;
use interlock_types::loans::LoanState;

use super::derive::{Derivation, Derived};
use super::merge::MergedLoan;
use crate::ledger::Result;
use crate::ledger::rows::{DatedState, LoanRow};
use crate::replica::evidence::known::{History, KnownFlag};
use crate::replica::publish::import_claims::UndoScope;
use crate::replica::publish::withdrawal;
use crate::replica::step::interface::LoanCaveat;

/// If an undo leaves no report that shares the loan, keeps its activity exactly if another call or
/// import has recorded it too.
pub(super) fn respect_claims(
    loan: &MergedLoan,
    history: &History<'_>,
    scope: &mut UndoScope<'_>,
    derived: &mut Derived,
) -> Result<()> {
    if loan.row.grant.is_some() || loan.stored.grant.is_none() {
        return Ok(());
    }

    for (id, activity) in history.grants(&loan.number) {
        let claims = scope.claims(activity.position)?;
        let end = withdrawal(id, WithdrawCause::Error);
        if claims.is_kept {
            derived.statements.retain(|it| *it != end);
        } else if claims.is_imported && activity.retracted_at.is_none() {
            derived.statements.retain(|it| it.target() != Some(id));
            derived.statements.push(end);
        }
    }
    Ok(())
}

impl Derivation<'_> {
    /// Withdraws the undone states' flags and cures as mistakes.
    pub(super) fn undo(&mut self) {
        let loan = self.loan;
        if loan.undone.states.is_empty() {
            return;
        }

        // A flag that peers returned after a restore is not noted as derived, so the time of its
        // record has to tell.
        let is_imported = |it: &KnownFlag<'_>| {
            it.flag.reason == Reason::Overdue
                && it.is_of_loan(self.number)
                && (loan.row.has_derived(it.placed.id)
                    || it.placed.position.time.micros() >= loan.undone.started_at)
        };
        for it in self.history.own_flags(is_imported) {
            let id = it.placed.id;
            let observed_at = it.flag.observed_at.micros();
            // A document that the import added also loses its copies of earlier flags.
            if loan.findings.retracted.contains(&it.on.tag)
                || loan
                    .undone
                    .states
                    .iter()
                    .any(|it| it.observed_at() == observed_at)
            {
                self.withdraw_as_error(id);
                self.undone.push(LoanRow::id_prefix(id));
            }
        }

        for placed in self.history.own_statements() {
            if matches!(placed.statement, Statement::Cure(_)) && loan.is_undone_end(placed.id) {
                self.withdraw_as_error(placed.id);
            }
        }

        if !loan.row.has_latest() {
            self.restore_other_flags();
            self.undo_activity();
        }
    }

    /// The warning about a statement that keeps the loan flagged or cleared after an undo, although
    /// no stored report requires it.
    pub(super) fn left_by_undo(&self) -> Option<LoanCaveat> {
        let since = self.loan.undone.states.first()?.observed_at();
        let row = &self.loan.row;
        self.open_flags()
            .iter()
            .map(|it| it.flag.observed_at)
            .find(|at| at.micros() >= since && row.history.iter().all(|it| !it.is_flagged_by(*at)))
            .map(LoanCaveat::FlagLeft)
            .or_else(|| self.repayment_left())
    }

    /// The warning about an undone repayment or sale whose cure or withdrawal is not known to be its own.
    fn repayment_left(&self) -> Option<LoanCaveat> {
        let loan = self.loan;
        let last = self.flags().pop()?;
        let clears = |it: &DatedState| {
            it.state.as_of >= last.flag.observed_at.micros()
                && (it.state.is_caught_up() || it.state.buyer.is_some())
        };

        if self.stays_flagged()
            || !loan.undone.states.iter().any(clears)
            || loan.row.history.iter().any(clears)
        {
            return None;
        }

        let sales = self
            .history
            .withdrawals(last.placed.id)
            .filter(|(end, cause)| {
                *cause == WithdrawCause::ExpiredEarly && !loan.row.has_derived(end.id)
            });
        sales
            .map(|it| it.0)
            .chain(self.history.repayment(Reason::Overdue, Some(self.number)))
            .find(|it| it.position > last.placed.position && !loan.is_undone_end(it.id))
            .map(|it| LoanCaveat::RepaymentLeft(it.position.time))
    }

    /// After an undo has made an earlier state the deciding one again: refuses its flag if that had
    /// ended for another reason than the import.
    pub(super) fn check_restored(&self, state: &LoanState) -> Result<(), LoanCaveat> {
        if !self.loan.is_restored() {
            return Ok(());
        }

        let last = self
            .all_flags()
            .into_iter()
            .rfind(|it| self.is_flag_of(it, state));
        let was_flagged = self
            .loan
            .row
            .state_at(state.as_of)
            .is_some_and(|it| !it.flagged.is_empty());
        if last.map_or(was_flagged, |it| !self.is_intact(&it)) {
            Err(LoanCaveat::FlagEnded)
        } else {
            Ok(())
        }
    }

    /// Raises the flags from other calls again that the import had replaced or ended.
    fn restore_other_flags(&mut self) {
        let flags = self.flags();
        for on in self.borrower_tags() {
            let Some(last) = flags.iter().rfind(|it| it.on.tag == on.tag) else {
                continue;
            };
            let was_ended = matches!(
                last.account().standing,
                FlagStatus::Replaced | FlagStatus::TakenBack
            );
            let would_be_open = was_ended
                && self.is_intact(last)
                && !self.is_repaid(last)
                && last.flag.expires_at.is_none_or(|end| end > on.at);

            if would_be_open
                && self.check_age(last.flag).is_ok()
                && self.check_disputes(last.flag).is_ok()
            {
                let flag = Flag {
                    case_ref: Some(self.number.to_owned()),
                    ..last.flag.clone()
                };
                self.statements.push(Statement::Flag(flag));
            }
        }
    }

    /// Whether a flag is valid, and nothing but loan reports has ended it.
    pub(super) fn is_intact(&self, it: &KnownFlag<'_>) -> bool {
        let ends: Vec<_> = self.history.withdrawals(it.placed.id).collect();
        let is_recalled = ends.is_empty() && it.closed_at().is_some();
        it.is_valid()
            && !is_recalled
            && ends
                .iter()
                .all(|(end, _)| self.loan.row.has_derived(end.id))
    }
}
