//! Derives the flags of a sold loan. If the buyer is a member, the seller's flags end: the buyer
//! can report the debt, which must not count as two witnesses. Otherwise they continue.

use interlock_record::WithdrawCause;
use interlock_types::loans::{LoanState, LoanStatus};

use super::derive::{CurrentState, Derivation};
use super::merge::time;
use crate::replica::evidence::known::KnownFlag;
use crate::replica::publish::withdrawal;
use crate::replica::step::interface::LoanCaveat;

impl Derivation<'_> {
    /// Follows the state before the sale, and ends the flags if a member has bought the loan.
    pub(super) fn follow_sale(&mut self) -> CurrentState {
        let row = &self.loan.row;
        let reader = self.history.reader;
        self.withdraw_corrected();
        let renumbered = self.loan.findings.renumbered_flags.iter();
        self.statements
            .extend(renumbered.map(|id| withdrawal(*id, WithdrawCause::ExpiredEarly)));

        // A list may repeat the sale in later months without its buyer.
        let mut sales = row
            .states()
            .rev()
            .take_while(|it| it.status() == LoanStatus::Sold);
        let buyer = sales.find_map(|it| it.buyer.as_deref());
        let is_member = reader.is_member(buyer);

        let payment = row
            .payment()
            .filter(|it| !is_member || self.severity(it).is_none());
        let mut current = payment.map_or_default(|state| self.follow_state(state));
        // A sale requires no flag, so it succeeds even if the earlier one no longer counts.
        let caveat = current.caveat.filter(|it| {
            use LoanCaveat::{Blocked, FlagEnded, RepaidLater, TooOld, UpheldLater};
            !matches!(
                it,
                FlagEnded | RepaidLater(_) | TooOld | Blocked(_) | UpheldLater(_)
            )
        });

        current.caveat = if is_member {
            self.end_flags().err()
        } else {
            let continues = if buyer.is_some() {
                LoanCaveat::SoldToOutsider
            } else {
                LoanCaveat::SoldWithoutBuyer
            };
            caveat.or(self.stays_flagged().then_some(continues))
        };
        current
    }

    /// The warning about a loan that is flagged although a member has bought it. It may have been bought back.
    pub(super) fn flagged_after_sale(&self) -> Option<LoanCaveat> {
        let sale = self.loan.row.states().rfind(|it| it.buyer.is_some())?;
        (self.stays_flagged() && self.history.reader.is_member(sale.buyer.as_deref()))
            .then(|| LoanCaveat::FlaggedAfterSale(time(sale.as_of)))
    }

    /// Refuses to flag the state before a sale again if its flag was taken back. A sale, corrected
    /// or not, reports no arrears.
    pub(super) fn check_sold_arrears(&self, state: &LoanState) -> Result<(), LoanCaveat> {
        let row = &self.loan.row;
        let mut known = self.all_flags();
        known.retain(|it| self.is_flag_of(it, state));
        let was_flagged = !known.is_empty()
            || row
                .state_at(state.as_of)
                .is_some_and(|it| !it.flagged.is_empty());
        let is_taken_back = state.as_of != row.latest.as_of
            && !self.loan.changes.corrected.contains(&state.as_of)
            && was_flagged
            && !known.iter().any(KnownFlag::is_valid);
        if is_taken_back {
            Err(LoanCaveat::FlagEnded)
        } else {
            Ok(())
        }
    }

    /// Ends the open flags after a sale to a member. They still count as past arrears.
    fn end_flags(&mut self) -> Result<(), LoanCaveat> {
        let row = &self.loan.row;
        let open = self.open_flags();
        if let Some(later) = open
            .iter()
            .find(|it| self.is_later(it, time(row.latest.as_of)))
        {
            return Err(LoanCaveat::FlaggedLater(later.flag.observed_at));
        }

        let is_unpaid = row.payment().is_some_and(|it| self.severity(it).is_some());
        if !is_unpaid && !self.stays_flagged() {
            return Ok(());
        }
        let ends = open
            .iter()
            .map(|it| withdrawal(it.placed.id, WithdrawCause::ExpiredEarly));
        self.statements.extend(ends);
        Err(LoanCaveat::SoldToMember)
    }
}
