//! How a loan's disputes restrict its current flag.

use interlock_record::{Flag, Outcome, Statement, Time, Withdraw, WithdrawCause};

use crate::local::IdentifierTags;
use crate::replica::evidence::known::KnownFlag;
use crate::replica::member::loans::derive::Derivation;
use crate::replica::member::loans::merge::time;
use crate::replica::publish::withdrawal;
use crate::replica::step::interface::LoanCaveat;
use crate::timeline::DisputeState;

impl<'a> Derivation<'a> {
    /// The preferred identifier, unless moving there would shake off a dispute.
    pub(super) fn identifier_for_flag(&self) -> Option<&'a IdentifierTags> {
        let borrower = &self.loan.borrower;
        borrower.iter().find(|it| self.is_disputed(it)).or(borrower.first())
    }

    fn is_disputed(&self, identifier: &IdentifierTags) -> bool {
        let mut flags = self.flags().into_iter().filter(|it| identifier.all.contains(&it.on.tag));
        flags.any(|it| it.dispute() != DisputeState::Quiet)
    }

    /// Refuses a flag that a closed dispute rules out.
    pub(super) fn check_disputes(&mut self, flag: &Flag) -> Result<(), LoanCaveat> {
        let closed: Vec<_> =
            self.borrower_tags().flat_map(|on| on.disputes_binding(flag).1).collect();
        let upheld = || closed.iter().filter(|it| it.outcome == Some(Outcome::Upheld));
        let flags = self.flags();
        let upheld_at = self
            .upheld_at()
            .filter(|at| flags.iter().all(|it| it.flag.observed_at <= *at))
            .filter(|at| self.loan.row.new_facts_at <= Some(at.micros()));
        self.derived.upheld_at = upheld_at.map(Time::micros);
        // The dispute may have missed a flag that only this report ties to the borrower.
        let missed = flags.iter().filter(|it| upheld_at.is_some() && it.is_live());
        let ends = missed.map(|it| withdrawal(it.placed.id, WithdrawCause::ExpiredEarly));
        self.derived.statements.extend(ends);
        // Whichever loan was disputed, the engine ignores flags in its scope that were observed earlier.
        let settles = upheld().map(|it| it.at).find(|at| flag.observed_at <= *at);
        if let Some(caveat) =
            upheld_at.map(LoanCaveat::Upheld).or(settles.map(LoanCaveat::UpheldLater))
        {
            return Err(caveat);
        }
        if closed.iter().any(|it| it.outcome.is_none() && flag.observed_at <= it.at) {
            return Err(LoanCaveat::FlagEnded);
        }
        Ok(())
    }

    /// When this member last conceded a dispute of the loan.
    pub(super) fn upheld_at(&self) -> Option<Time> {
        let conceded = self.history.own_statements().filter(|placed| {
            matches!(placed.statement, Statement::Withdraw(Withdraw { statement, cause: WithdrawCause::DisputeUpheld })
                if self.signed.iter().any(|it| it.placed.id == statement))
        });
        let closed = self.signed.iter().flat_map(KnownFlag::closed_disputes);
        closed
            .filter(|it| it.outcome == Some(Outcome::Upheld) && it.names_case)
            .map(|it| it.at)
            .chain(conceded.map(|placed| placed.position.time))
            .chain(self.activity_upheld_at())
            .chain(self.loan.entry_upheld_at)
            .chain(self.loan.row.upheld_at.map(time))
            .max()
    }
}
