//! What a counter changes: activity counts only in checks, and some calls fail without it.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use interlock_wire::v1::Measure;

use super::policy::{DAY, LOAN_WINDOW, for_activity};
use super::{Api, Model, ends_loan};
use crate::lifecycle::cast::{Lender, Loan, Person};
use crate::lifecycle::history::Op;

/// How long the counter knows that a person has used the phone.
pub(crate) const LINK_LIFE: i64 = 180 * DAY;

/// Whether applications and loans are shared.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Sharing {
    #[default]
    FlagsOnly,
    Counter,
    CounterDown,
}

impl Model {
    pub(crate) fn uses_counter(&self) -> bool {
        self.sharing != Sharing::FlagsOnly
    }

    /// The measure in the answer to a check. A degraded node asks for proof.
    pub(crate) fn checked(
        &self,
        lender: Lender,
        person: Person,
        is_degraded: bool,
    ) -> RangeInclusive<Measure> {
        let lending: BTreeSet<Lender> = self.running(person).map(|loan| loan.0).collect();
        let mut least = for_activity(self.counts(person).0, lending.len());
        if is_degraded {
            least = least.max(Measure::Review);
        }
        self.applied_with(lender, person, least)
    }

    /// The loans with which a lender can check a person's drawdown. `None` once loans are older than the policy's
    /// window, when the model no longer follows them.
    pub(crate) fn drawable(&self, lender: Lender, person: Person) -> Option<Vec<Loan>> {
        let own = self.running(person).filter(|it| it.0 == lender);
        (self.now < LOAN_WINDOW).then(|| own.copied().collect())
    }

    /// The counts while the counter lacks one lender's entries.
    pub(crate) fn counts_without(&self, lender: Lender, person: Person) -> (usize, usize) {
        let applied = usize::from(self.between(lender, person).applied.is_some());
        (
            self.counts(person).0 - applied,
            self.running(person).filter(|it| it.0 != lender).count(),
        )
    }

    /// Whether an operation has to wait for the end of an outage.
    pub(crate) fn needs_counter(&self, op: Op) -> bool {
        match op {
            // These call `CloseActivity`.
            Op::Report(loan, status) => self.api(loan.0) == Api::Statements && ends_loan(status),
            Op::Retry(loan, nth) => {
                let report = self.account(loan).delivered.into_iter().nth_back(nth);
                report.is_some_and(|it| it.api == Api::Statements && ends_loan(it.status))
            }
            // One member must keep a key that the counter knows, to offer it the new charter.
            Op::RotateKey(lender) | Op::RetireFeed(lender) => lender == Lender::Coil,
            Op::Apply(..)
            | Op::Grant(_)
            | Op::MoveActivity(_)
            | Op::ConfirmAfterLoss(_)
            | Op::DisputeApplications(..)
            | Op::DisputeActivity(..)
            | Op::DisputePhone(..)
            | Op::Prove(..)
            | Op::Restore(..)
            | Op::ActAlone(_) => true,
            _ => false,
        }
    }

    /// The loans that were reported for sharing count from now on. Earlier applications never do.
    pub(super) fn switch_to_counter(&mut self) {
        (self.sharing, self.switched_at) = (Sharing::Counter, Some(self.now));
        for (loan, account) in &mut self.accounts {
            let running = account.stored().filter(|it| {
                loan.is_shared()
                    && !ends_loan(it.status)
                    && !account.disowned_by.contains(&it.borrower)
            });
            account.set_running(running.map(|it| it.borrower));
        }
    }

    /// After an outage a node sends only a loan's last state, so a loan that has ended and resumed keeps its
    /// dispute. The model cannot tell that from a loan that the counter saw end.
    pub(super) fn can_stop_counter(&self) -> bool {
        let mut disputes = self.accounts.values().map(|it| &it.activity_disputes);
        self.sharing == Sharing::Counter && disputes.all(|it| it.open.is_none() && !it.is_rejected)
    }
}
