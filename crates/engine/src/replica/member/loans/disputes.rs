//! How a loan's disputes restrict its current flag.

use interlock_record::{Flag, Outcome, WithdrawCause};
use interlock_rules::timeline::DisputeState;

use super::derive::Derivation;
use super::standing::{LoanStanding, standing};
use crate::ledger::rows::LoanRow;
use crate::local::IdentifierTags;
use crate::replica::evidence::known::KnownFlag;
use crate::replica::publish::withdrawal;
use crate::replica::step::interface::LoanCaveat;

impl<'a> Derivation<'a> {
    /// The identifier for the current flag: the preferred one, unless moving there would escape a
    /// dispute.
    pub(super) fn identifier_for_flag(&self) -> Option<&'a IdentifierTags> {
        let borrower = &self.loan.borrower;
        borrower
            .iter()
            .find(|it| self.is_disputed(it))
            .or(borrower.first())
    }

    fn is_disputed(&self, identifier: &IdentifierTags) -> bool {
        let mut flags = self
            .flags()
            .into_iter()
            .filter(|it| identifier.all.contains(&it.on.tag));
        flags.any(|it| it.dispute() != DisputeState::Quiet)
    }

    /// Finds the loan's standing. A flag that is being retracted or undone no longer ends a block.
    pub(super) fn find_standing(&self) -> LoanStanding {
        let mut disputes = self.loan.findings.disputes.clone();
        disputes.flags.retain(|(id, _)| {
            !self.is_retracted(*id) && !self.undone.contains(&LoanRow::id_prefix(*id))
        });

        standing(&self.loan.row, &disputes, self.history.reader.policy())
    }

    /// Refuses a flag that a closed dispute rules out. If the loan is blocked, this also withdraws
    /// the flags that are live in spite of that.
    pub(super) fn check_disputes(&mut self, flag: &Flag) -> Result<(), LoanCaveat> {
        if let Some(block) = self.standing.block {
            // The dispute may have missed a flag that only this report ties to the borrower.
            let missed = self.flags().into_iter().filter(KnownFlag::is_live);
            let ends = missed.map(|it| withdrawal(it.placed.id, WithdrawCause::ExpiredEarly));
            self.statements.extend(ends);
            return Err(LoanCaveat::Blocked(block));
        }

        // Whichever loan was disputed, the engine ignores flags in its scope that were observed earlier.
        let later: Vec<_> = self
            .borrower_tags()
            .flat_map(|on| on.disputes_binding(flag).1)
            .filter(|it| flag.observed_at <= it.at)
            .collect();
        if let Some(upheld) = later.iter().find(|it| it.outcome == Some(Outcome::Upheld)) {
            return Err(LoanCaveat::UpheldLater(upheld.at));
        }
        // A dispute that was never answered has ended the flags up to its deadline.
        if later.iter().any(|it| it.outcome.is_none()) {
            return Err(LoanCaveat::FlagEnded);
        }
        Ok(())
    }
}
