//! The answers that follow from the model's state.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use interlock_wire::v1::Measure;

use super::account::Flag;
use super::{Model, policy};
use crate::lifecycle::cast::{Group, LENDERS, Lender, Loan, Person};

impl Model {
    /// The OVERDUE flags that count against a person.
    pub(crate) fn flags(&self, person: Person) -> impl Iterator<Item = (Loan, Flag)> {
        let flags = self
            .accounts
            .iter()
            .filter_map(|(loan, account)| Some((*loan, account.flag?)));
        flags.filter(move |(_, flag)| flag.borrower == person)
    }

    pub(crate) fn is_disputed(&self, loan: Loan) -> bool {
        self.dispute_covering(loan)
            .is_some_and(|dispute| dispute.is_open)
    }

    /// The loan, borrower and deadline of each open dispute, of a flag or of activity, that a lender knows.
    /// A counter tells only the loan's lender and the one that opened the dispute.
    pub(crate) fn open_disputes(
        &self,
        lender: Lender,
    ) -> impl Iterator<Item = (Loan, Person, i64)> {
        let of_flags = self.disputes.iter().filter(|it| it.is_open);
        let of_activity = self.accounts.iter().filter_map(move |(loan, account)| {
            let open = account.activity_disputes.open?;
            let is_known = [loan.0, open.opener].contains(&lender);
            is_known.then_some((*loan, open.borrower, open.deadline))
        });
        of_flags
            .map(|it| (it.loan, it.borrower, it.until))
            .chain(of_activity)
    }

    /// Whether these are the deadlines of a person's open disputes.
    pub(crate) fn has_deadlines(
        &self,
        lender: Lender,
        person: Person,
        deadlines: &BTreeSet<i64>,
    ) -> bool {
        let open = self
            .open_disputes(lender)
            .filter(|(_, borrower, _)| *borrower == person);
        let mut expected: BTreeSet<_> = open.map(|(.., deadline)| deadline).collect();
        // A report that has waited for the quota is a second late.
        let late = self.late_disputes.iter().filter(|it| it.borrower == person);
        let late = late.flat_map(|it| [it.until, it.until + 1]);
        expected.extend(late.filter(|it| deadlines.contains(it)));
        expected == *deadlines
    }

    pub(crate) fn is_protected(&self, person: Person) -> bool {
        LENDERS
            .iter()
            .any(|lender| self.between(*lender, person).protected.is_some())
    }

    /// Whether the person has repaid a loan, and no other is in arrears.
    pub(crate) fn has_repaid(&self, person: Person) -> bool {
        let latest = self
            .accounts
            .values()
            .filter_map(|account| account.delivered.last());
        let mut own = latest.filter(|report| report.borrower == person);
        self.flags(person).count() == 0 && own.any(|it| it.status.is_paid())
    }

    /// The number of lenders recently applied to, and of running loans.
    pub(crate) fn counts(&self, person: Person) -> (usize, usize) {
        let applied = LENDERS
            .iter()
            .filter(|at| self.between(**at, person).applied.is_some());
        (applied.count(), self.running(person).count())
    }

    pub(super) fn running(&self, person: Person) -> impl Iterator<Item = &Loan> {
        self.accounts
            .iter()
            .filter(move |(_, it)| it.running == Some(person))
            .map(|(loan, _)| loan)
    }

    /// The consortium's measure on a person's documents.
    ///
    /// It is one value unless a rotation has split the person. Then each flag still counts on its own.
    pub(crate) fn decided(&self, person: Person) -> RangeInclusive<Measure> {
        let ceiling = |loan| {
            if self.is_disputed(loan) {
                Measure::Review
            } else {
                Measure::Lock
            }
        };
        let flags: Vec<_> = self
            .flags(person)
            .map(|(loan, flag)| (loan.0, flag.severity, ceiling(loan)))
            .collect();
        let marker = if self.is_protected(person) {
            Measure::Review
        } else {
            Measure::None
        };
        let together = policy::for_arrears(&flags, self.thresholds).max(marker);
        let each = flags
            .chunks(1)
            .map(|flag| policy::for_arrears(flag, self.thresholds));
        let apart = each.fold(marker, Measure::max);
        (if self.split.contains(&person) {
            apart
        } else {
            together
        })..=together
    }

    /// Whether one clerk can set this manual measure although the lender has four eyes.
    pub(super) fn acts_alone(&self, lender: Lender, person: Person, to: Measure) -> bool {
        let overridden = self
            .between(lender, person)
            .overridden
            .map_or(to, |it| it.0.max(to));
        self.has_four_eyes(lender)
            && self.rotations == 0
            && overridden.max(*self.decided(person).end()) < Measure::Freeze
    }

    /// The measure that a lender applies to a person who gives all identifiers.
    pub(crate) fn applied(&self, lender: Lender, person: Person) -> RangeInclusive<Measure> {
        self.applied_with(lender, person, Measure::None)
    }

    /// The same, if something other than their flags calls for the measure `least`.
    pub(crate) fn applied_with(
        &self,
        lender: Lender,
        person: Person,
        least: Measure,
    ) -> RangeInclusive<Measure> {
        let local = self.between(lender, person);
        let phone = self
            .phone_flagged
            .map_or(Measure::None, |_| Measure::Review);
        let cap = (local.customer == Some(Group::Good)).then_some(Measure::Observe);
        let adjust = |decided: Measure| {
            let holds =
                |index: usize, other| !local.is_unapproved[index] || other < Measure::Freeze;
            let capped = cap.map_or(decided, |it| it.min(decided));
            let exempted = local.exempted.filter(|_| holds(1, capped));
            let limited = exempted.map_or(capped, |(greatest, _)| greatest.min(capped));
            local
                .overridden
                .filter(|_| holds(0, limited))
                .map_or(limited, |(measure, _)| measure)
        };
        // Manual actions name documents. Only registration ties the phone to them.
        let apply = |decided: Measure| match local.customer {
            Some(_) => adjust(decided.max(phone)),
            None => adjust(decided).max(phone),
        };
        let (mildest, most_severe) = self.decided(person).into_inner();
        apply(mildest.max(least))..=apply(most_severe.max(least))
    }
}
