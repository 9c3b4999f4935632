//! What happens to the synthetic borrowers, as a table.

use interlock_i18n::{Message, msg};
use interlock_wire::v1::{DisputeGround, LoanStatus, Outcome, Reason, Severity};

use self::Event::{
    Apply, ApplyInRing, Confirm, Dispute, Exempt, Flag, Loan, Override, Protect, Resolve,
};
use self::Party::{A, B, C, Last, Own};

/// The device of the fraud ring.
pub(super) const RING_DEVICE: &str = "android-7f3a9c21";

/// Borrowers with the same story.
pub(super) struct Cohort {
    pub people: usize,
    /// Each story but the first is moved up to this many days further into the past.
    pub spread_days: u16,
    /// Days ago, who, and what.
    steps: &'static [(u16, Party, Event)],
    /// The first lender's loan, unless it is older than the consortium.
    pub loan: Option<CheckedLoan>,
    /// What the reports of their loans leave out.
    pub omission: Option<Omission>,
    /// If the first borrower is suggested as a search: what it shows.
    pub example: Option<fn() -> Message>,
}

/// What a loan report can lack.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Omission {
    Balance,
    /// It names the borrower by their phone.
    Document,
}

/// A loan that the first lender granted on the day of its application check.
#[derive(Clone, Copy)]
pub(super) struct CheckedLoan {
    /// Days ago.
    pub granted: u16,
    /// Days ago, and the state reported then.
    reports: &'static [(u16, Event)],
}

/// A lender's part in a story.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Party {
    /// The first lender, whose customers all borrowers are.
    Own,
    /// Three of the others, which differ from one borrower to the next.
    A,
    B,
    C,
    /// The lender with the small quota.
    Last,
}

/// What a lender does about a borrower.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Event {
    /// Reports its loan, with the days overdue.
    Loan(LoanStatus, u32),
    Flag(Reason, Severity),
    /// Checks an application.
    Apply,
    /// Checks one that came from [`RING_DEVICE`].
    ApplyInRing,
    /// Disputes that party's latest flag.
    Dispute(Party, DisputeGround),
    /// Answers the dispute of its own flag.
    Resolve(Outcome),
    /// Confirms the FREEZE in its review queue.
    Confirm,
    Exempt,
    /// Requests an override that lifts the lock, and leaves it awaiting approval.
    Override,
    Protect,
}

const fn overdue(days: u32) -> Event {
    Loan(LoanStatus::Overdue, days)
}

const CURRENT: Event = Loan(LoanStatus::Current, 0);
const FRAUD: Event = Flag(Reason::FraudSuspected, Severity::High);
const STACKING: Event = Flag(Reason::MultiPlatformBorrowing, Severity::High);

const PAID: CheckedLoan = mature(&[(102, CURRENT), (72, CURRENT), (42, CURRENT), (12, CURRENT)]);
const SETTLED: CheckedLoan = mature(&[(102, CURRENT), (72, Loan(LoanStatus::Settled, 0))]);
const UNPAID: CheckedLoan = mature(&[
    (102, CURRENT),
    (72, overdue(24)),
    (42, overdue(54)),
    (12, overdue(84)),
]);
const UNREPORTED: CheckedLoan = mature(&[(102, CURRENT)]);
const RECENT: CheckedLoan = CheckedLoan {
    granted: 20,
    reports: &[(12, CURRENT)],
};

const fn mature(reports: &'static [(u16, Event)]) -> CheckedLoan {
    CheckedLoan {
        granted: 126,
        reports,
    }
}

/// Borrowers who got a loan after these steps.
const fn granted(
    people: usize,
    loan: CheckedLoan,
    steps: &'static [(u16, Party, Event)],
) -> Cohort {
    Cohort {
        loan: Some(loan),
        ..cohort(people, 0, steps)
    }
}

const fn cohort(people: usize, spread_days: u16, steps: &'static [(u16, Party, Event)]) -> Cohort {
    Cohort {
        people,
        spread_days,
        steps,
        loan: None,
        omission: None,
        example: None,
    }
}

impl Cohort {
    /// The steps, and those of the checked loan.
    pub(super) fn story(&self) -> impl Iterator<Item = (u16, Party, Event)> {
        let check = self.loan.map(|it| (it.granted, Apply));
        let reports = self
            .loan
            .into_iter()
            .flat_map(|it| it.reports.iter().copied());
        let own = check
            .into_iter()
            .chain(reports)
            .map(|(day, event)| (day, Own, event));
        self.steps.iter().copied().chain(own)
    }

    const fn without(self, omission: Omission) -> Self {
        Self {
            omission: Some(omission),
            ..self
        }
    }

    const fn showing(self, about: fn() -> Message) -> Self {
        Self {
            example: Some(about),
            ..self
        }
    }
}

/// Every borrower is in one of these.
#[rustfmt::skip]
pub(super) const COHORTS: &[Cohort] = &[
    // Locked: months of growing arrears at three lenders.
    cohort(2, 6, &[
        (72, A, overdue(31)), (42, A, overdue(61)), (34, B, overdue(33)), (20, Own, overdue(8)),
        (12, A, overdue(91)), (6, B, overdue(61)), (4, C, Apply), (2, Own, Apply),
    ]).showing(|| msg!(demo_example_locked)),
    cohort(16, 13, &[(16, A, overdue(64)), (1, B, overdue(95))]),
    cohort(8, 13, &[(9, Own, overdue(92)), (1, A, FRAUD)]),
    // Locked, then repaid.
    cohort(14, 10, &[
        (12, A, overdue(63)), (5, B, overdue(97)), (1, B, Loan(LoanStatus::Settled, 0)),
    ]),
    // Locked by mistake.
    cohort(3, 9, &[
        (9, A, overdue(66)), (4, B, overdue(120)), (1, B, Loan(LoanStatus::ReportedInError, 0)),
    ]).showing(|| msg!(demo_example_wrongful)),
    // In the review queue, or confirmed.
    cohort(14, 6, &[(9, A, overdue(62)), (1, B, overdue(70))]).showing(|| msg!(demo_example_queued)),
    cohort(8, 4, &[(6, Own, overdue(65)), (1, A, FRAUD)]),
    cohort(5, 3, &[(2, A, Flag(Reason::AbnormalOperation, Severity::High)), (1, B, FRAUD)]),
    cohort(4, 8, &[(9, A, overdue(62)), (3, B, overdue(70)), (2, Own, Confirm)]),
    // Disputes that the first lender must answer, that it waits for, and that are closed.
    cohort(3, 17, &[(6, Own, overdue(63)), (1, A, Dispute(Own, DisputeGround::Repaid))]),
    cohort(1, 0, &[(24, Own, overdue(94)), (18, B, Dispute(Own, DisputeGround::WrongDetails))]),
    cohort(2, 9, &[(8, Own, FRAUD), (3, A, Dispute(Own, DisputeGround::NotMine))]),
    cohort(5, 12, &[(9, A, overdue(75)), (2, Own, Dispute(A, DisputeGround::Repaid))])
        .showing(|| msg!(demo_example_disputed)),
    cohort(2, 9, &[
        (12, A, overdue(93)), (9, Own, Dispute(A, DisputeGround::NotMine)),
        (5, A, Resolve(Outcome::Upheld)),
    ]),
    cohort(3, 9, &[
        (12, A, overdue(68)), (9, Own, Dispute(A, DisputeGround::Repaid)),
        (5, A, Resolve(Outcome::Rejected)),
    ]),
    // Manual actions.
    cohort(2, 5, &[(9, A, overdue(96)), (3, Own, Exempt)]),
    cohort(2, 0, &[(16, A, overdue(64)), (5, B, overdue(95)), (0, Own, Override)]),
    cohort(2, 5, &[(6, A, FRAUD), (4, Own, Protect)]).showing(|| msg!(demo_example_victim)),
    // Milder cases.
    cohort(18, 3, &[(1, Own, overdue(12))]),
    cohort(12, 3, &[(1, Own, overdue(37))]),
    cohort(8, 9, &[(12, Own, overdue(34)), (2, Own, CURRENT)]),
    cohort(6, 9, &[(2, A, Flag(Reason::MultiPlatformBorrowing, Severity::Medium))]),
    cohort(4, 9, &[(3, Own, Flag(Reason::IdentityStale, Severity::Medium))]),
    cohort(8, 2, &[(3, A, Apply), (2, B, Apply), (2, C, Apply), (1, Own, Apply)]),
    // A fraud ring on one device. Its latest identity has no flags.
    cohort(3, 0, &[(72, A, ApplyInRing), (6, A, Loan(LoanStatus::WrittenOff, 36))]),
    cohort(2, 0, &[(12, A, ApplyInRing)]),
    cohort(3, 0, &[(3, A, ApplyInRing)]),
    cohort(1, 0, &[(3, A, Apply), (2, B, Apply), (2, C, Apply), (0, Own, ApplyInRing)])
        .showing(|| msg!(demo_example_ring, device = RING_DEVICE)),
    // A burst of flags, which the breaker holds.
    cohort(48, 0, &[(0, Last, overdue(92))]),
    // A clean record.
    cohort(200, 0, &[]),
    // The lender's results: loans without a warning, with another lender's, and with its own.
    granted(50, PAID, &[]),
    granted(40, SETTLED, &[]),
    granted(7, UNPAID, &[]),
    granted(3, UNREPORTED, &[]),
    granted(20, RECENT, &[]),
    granted(12, PAID, &[(127, A, overdue(65))]),
    granted(4, UNPAID, &[(127, A, overdue(65))]),
    granted(2, PAID, &[(127, A, overdue(95))]),
    granted(2, UNPAID, &[(127, A, overdue(95))]),
    granted(4, RECENT, &[(24, A, overdue(65))]),
    granted(3, PAID, &[(127, Own, STACKING)]),
    granted(1, UNPAID, &[(127, Own, STACKING)]),
    granted(1, RECENT, &[(24, Own, STACKING)]),
    // What the loans at risk count apart.
    cohort(1, 0, &[(9, A, overdue(66))]).without(Omission::Balance),
    cohort(1, 0, &[(1, Own, CURRENT)]).without(Omission::Document),
    cohort(2, 0, &[(16, A, overdue(64)), (6, Own, Loan(LoanStatus::WrittenOff, 150))]),
];
