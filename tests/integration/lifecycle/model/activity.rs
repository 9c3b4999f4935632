//! Whether other members count a loan as running, and the disputes about that.

use interlock_wire::v1::Outcome;

use super::{Account, policy};
use crate::lifecycle::cast::{Lender, Person};

/// An unanswered dispute of a loan's activity.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ActivityDispute {
    pub(crate) borrower: Person,
    pub(crate) opener: Lender,
    pub(crate) deadline: i64,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct ActivityDisputes {
    pub(crate) open: Option<ActivityDispute>,
    pub(super) is_rejected: bool,
    /// Those whose activity ended first. They still lapse.
    abandoned: Vec<ActivityDispute>,
    /// The borrowers for whom the loan is never recorded again.
    pub(super) winners: Vec<Person>,
}

impl Account {
    /// Whether this person's stored arrears have no flag, but a dispute of the loan still leads to them.
    pub(crate) fn has_unflagged_arrears_under_dispute(&self, person: Person) -> bool {
        let disputes = &self.activity_disputes;
        let is_disputed =
            disputes.open.is_some() || disputes.is_rejected || disputes.winners.contains(&person);
        let stored = self.stored().filter(|it| it.borrower == person);
        is_disputed && self.flag.is_none() && stored.is_some_and(|it| it.flag().is_some())
    }

    pub(super) fn set_running(&mut self, borrower: Option<Person>) {
        if self.running != borrower {
            let disputes = &mut self.activity_disputes;
            disputes.abandoned.extend(disputes.open.take());
            disputes.is_rejected = false;
            self.running = borrower.filter(|it| !disputes.winners.contains(it));
        }
    }

    /// Returns whether a dispute opens.
    pub(super) fn dispute_activity(&mut self, opener: Lender, borrower: Person, now: i64) -> bool {
        let disputes = &mut self.activity_disputes;
        let opens =
            self.running == Some(borrower) && disputes.open.is_none() && !disputes.is_rejected;
        if opens {
            disputes.open = Some(ActivityDispute {
                borrower,
                opener,
                deadline: now + policy::DISPUTE_DEADLINE,
            });
        }
        opens
    }

    pub(super) fn resolve_activity(&mut self, outcome: Outcome, now: i64) {
        let disputes = &mut self.activity_disputes;
        let borrower = disputes.open.take().expect("a dispute is open").borrower;
        disputes.is_rejected = outcome == Outcome::Rejected;
        if !disputes.is_rejected {
            disputes.winners.extend(self.running.take());
        }
        if outcome == Outcome::Upheld {
            self.lost_at[borrower as usize] = Some(now);
            self.repaid_flag_at = None;
            self.past.retain(|it| it.borrower != borrower);
            self.end_flag();
        }
    }

    pub(super) fn expire_activity(&mut self, now: i64) {
        let has_lapsed = self
            .activity_disputes
            .open
            .is_some_and(|it| it.deadline <= now);
        if has_lapsed || policy::LOAN_WINDOW <= now {
            self.set_running(None);
        }
        let ActivityDisputes {
            abandoned, winners, ..
        } = &mut self.activity_disputes;
        winners.extend(
            abandoned
                .extract_if(.., |it| it.deadline <= now)
                .map(|it| it.borrower),
        );
    }
}
