//! Sequences of operations on one loan, which independent draws would rarely produce.

use interlock_wire::v1::Outcome;
use proptest::prelude::{Just, Strategy, prop_oneof};
use proptest::sample::select;
use proptest::test_runner::{Config, RngSeed, TestRunner};

use super::Status::{Current, InError, Overdue, Settled, WrittenOff};
use super::{Change, Excess, Machine, Op, TimeOfDay, draw};
use crate::lifecycle::cast::Loan;
use crate::lifecycle::model::{Api, Model, policy};

/// Adds an episode after some loan reports of arrears, if `wanted` accepts all of its operations.
pub(super) fn add_episodes(seed: u64, ops: &[Op], wanted: impl Fn(Op) -> bool) -> Vec<Op> {
    let runner = &mut TestRunner::new(Config {
        rng_seed: RngSeed::Fixed(!seed),
        ..Config::default()
    });
    let mut all = Vec::new();
    for op in ops {
        all.push(*op);
        if let Op::Report(loan, status) = *op
            && policy::severity(status).is_some()
            && all.contains(&Op::UseReports(loan.0))
            && let Some(episode) = draw(&proptest::option::weighted(0.6, any_episode(loan)), runner)
            && episode.iter().all(|op| wanted(*op))
        {
            all.extend(episode);
        }
    }
    all
}

/// Ends a history with an upheld "I have paid", a stale report of the old arrears, and a new default.
pub(super) fn add_upheld_repayment(ops: &mut Vec<Op>, wanted: impl Fn(Op) -> bool) {
    let model = model_after(ops);
    let loan = model.accounts.keys().copied().find(|loan| {
        let claim = Op::ClaimRepaid(*loan, loan.0);
        model.api(loan.0) == Api::Reports && model.allows(claim) && wanted(claim)
    });
    if let Some(loan) = loan {
        ops.extend([
            Op::ClaimRepaid(loan, loan.0.buyer()),
            Op::Resolve(loan, Outcome::Upheld),
        ]);
        ops.extend([Current, Overdue(30), Current, WrittenOff].map(|it| Op::Report(loan, it)));
    }
}

/// Ends a history with a loan that has left its list, an overdue one if possible.
pub(super) fn add_absent_loan(ops: &mut Vec<Op>, wanted: impl Fn(Op) -> bool) {
    let wait = Op::WaitDays(8);
    let model = model_after(&[ops, &[wait][..]].concat());
    let can_drop = |op| model.allows(op) && wanted(op) && wanted(wait);
    let loans = model
        .accounts
        .iter()
        .filter(|it| can_drop(Op::DropFromList(*it.0)));
    if let Some((loan, _)) = loans.max_by_key(|it| it.1.flag.is_some()) {
        ops.extend([wait, Op::DropFromList(*loan)]);
    }
}

fn model_after(ops: &[Op]) -> Model {
    let mut model = Model::default();
    for op in ops {
        if model.allows(*op) {
            model.apply(*op);
        }
    }
    model
}

/// Every episode has one of these operations, which are never drawn alone.
pub(super) fn marks_episode(op: Op) -> bool {
    matches!(op, Op::NextDay(_) | Op::Stray(..) | Op::Backup(_))
}

fn any_episode(loan: Loan) -> impl Strategy<Value = Vec<Op>> {
    let (lender, daily) = (loan.0, Op::NextDay(loan));
    let status = || {
        select(&[
            Current,
            Settled,
            Overdue(1),
            Overdue(60),
            Overdue(90),
            WrittenOff,
        ])
    };
    let change = prop_oneof![3 => status().prop_map(Change::To), 1 => Just(Change::OtherBorrower)];
    let time = select(&[TimeOfDay::Earlier, TimeOfDay::Later]);
    let correct = || status().prop_map(move |it| Op::Correct(loan, Change::To(it)));
    let after_cover = prop_oneof![
        2 => Just(daily),
        1 => correct(),
        1 => select(&[Current, Overdue(1), InError]).prop_map(move |it| Op::CorrectPast(loan, 0, it)),
    ];
    let lost = (
        prop_oneof![
            Just(daily),
            status().prop_map(move |it| Op::Report(loan, it))
        ],
        prop_oneof![1 => Just(daily), 2 => correct(), 3 => Just(Op::Erase(loan))],
        select(&[Machine::Same, Machine::New]),
    );
    let fill =
        select(&[Excess::Held, Excess::Refused]).prop_map(move |it| Op::FillQuota(lender, it));
    prop_oneof![
        after_cover.prop_map(move |op| vec![Op::RenewEvery(lender), daily, op]),
        (status(), status())
            .prop_map(move |(new, late)| vec![Op::ByPhone(loan, new), Op::Stray(loan, late)]),
        (change, time).prop_map(move |(it, at)| vec![daily, Op::CorrectByDate(loan, it, at)]),
        lost.prop_map(move |(first, second, on)| vec![
            Op::Backup(lender),
            first,
            second,
            Op::Restore(lender, on)
        ]),
        fill.prop_map(move |fill| vec![fill, daily, fill, Op::Report(loan, Overdue(1))]),
    ]
}
