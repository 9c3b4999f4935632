//! Disputes of flags: what they cover, and what their answers and lapses end.

use interlock_wire::v1::{DisputeGround, Outcome};

use super::{Answer, Model, policy};
use crate::lifecycle::cast::{Loan, Person};

/// A dispute that is open, or that was rejected and still blocks new ones.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Dispute {
    pub(crate) loan: Loan,
    pub(crate) borrower: Person,
    /// Before rules 3, a dispute covers all of the borrower's loans at the lender.
    pub(crate) covers_all: bool,
    pub(crate) ground: DisputeGround,
    /// When the loan's last flag before the dispute was observed.
    pub(crate) flagged_at: Option<i64>,
    pub(crate) is_open: bool,
    pub(crate) until: i64,
}

impl Dispute {
    pub(crate) fn covers(&self, loan: Loan, borrower: Person) -> bool {
        (self.loan.0, self.borrower) == (loan.0, borrower) && (self.covers_all || self.loan == loan)
    }
}

impl Model {
    /// Whether a dispute has lapsed at this time, and a late one has not. The model cannot tell what that covers.
    pub(super) fn has_only_late_dispute(&self, at: i64) -> bool {
        self.late_disputes.iter().any(|late| {
            let mut originals = self
                .disputes
                .iter()
                .filter(|it| it.covers(late.loan, late.borrower));
            at <= late.until + 1 && originals.any(|it| it.until <= at)
        })
    }

    pub(super) fn open_dispute(&mut self, loan: Loan, ground: DisputeGround) -> Answer {
        if self.dispute_covering(loan).is_some() {
            return Answer::Refused;
        }
        let (borrower, until) = (self.borrower(loan), self.now + policy::DISPUTE_DEADLINE);
        let covers_all = !self.has_rules_3;
        self.disputes.push(Dispute {
            loan,
            borrower,
            covers_all,
            ground,
            flagged_at: self.accounts[&loan].last_flagged[borrower as usize],
            is_open: true,
            until,
        });
        Answer::Done
    }

    pub(super) fn resolve(&mut self, loan: Loan, outcome: Outcome) -> Answer {
        let dispute = *self.dispute_covering(loan).expect("a dispute is open");
        self.disputes
            .retain(|it| !it.covers(loan, dispute.borrower));
        self.late_disputes
            .retain(|it| !it.covers(loan, dispute.borrower));
        if outcome == Outcome::Rejected {
            let until = self.now + policy::DISPUTE_REST;
            self.disputes.push(Dispute {
                is_open: false,
                until,
                ..dispute
            });
        } else if outcome == Outcome::Upheld {
            self.block(dispute, self.now);
            self.clear(dispute, self.now);
            if dispute.ground == DisputeGround::NotMine {
                let account = self.accounts.entry(loan).or_default();
                account.disowned_by.push(dispute.borrower);
                account.set_running(None);
            }
        }
        Answer::Done
    }

    /// An unanswered dispute is lost, unless nothing that it covers still counts, even as history.
    pub(super) fn lapse(&mut self, dispute: Dispute) {
        let covered = self.accounts.iter();
        let covered = covered.filter(|(loan, _)| dispute.covers(**loan, dispute.borrower));
        let mut arrears = covered.flat_map(|(_, account)| &account.past);
        if arrears.any(|it| it.borrower == dispute.borrower) {
            self.block(dispute, dispute.until);
        }
        self.clear(dispute, dispute.until);
    }

    /// Keeps the reports of a loan that has lost this dispute from being flagged.
    fn block(&mut self, dispute: Dispute, at: i64) {
        let account = self.accounts.entry(dispute.loan).or_default();
        let earlier = account.lost_at[dispute.borrower as usize].replace(at);
        let was_denied = earlier.is_some() && account.repaid_flag_at.is_none();
        let is_repaid = dispute.ground == DisputeGround::Repaid && !was_denied;
        account.repaid_flag_at = if is_repaid { dispute.flagged_at } else { None };
    }

    /// Ends the flags that a dispute covers.
    fn clear(&mut self, dispute: Dispute, at: i64) {
        self.all_cleared_at.extend(
            dispute
                .covers_all
                .then_some(((dispute.loan.0, dispute.borrower), at)),
        );
        for (loan, account) in &mut self.accounts {
            if dispute.covers(*loan, dispute.borrower) {
                account.cleared_at[dispute.borrower as usize] = Some(at);
                account.past.retain(|it| it.borrower != dispute.borrower);
                if account
                    .truth
                    .is_some_and(|it| it.borrower == dispute.borrower)
                {
                    account.end_flag();
                }
            }
        }
    }
}
