//! Histories: how a sequence of operations is generated and shrunk.

mod counter;
mod drafts;
mod episodes;
mod ops;
mod settings;

use std::collections::BTreeMap;

use interlock_wire::v1::{Measure, Outcome};
use proptest::prelude::{Just, Strategy, prop_oneof};
use proptest::sample::select;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::{Config, RngSeed, TestRunner};

pub(super) use self::counter::generate_with_counter;
pub(super) use self::drafts::add_drafts;
use self::episodes::add_episodes;
pub(super) use self::ops::{
    Change, Disruption, DraftStep, Excess, Machine, Op, Order, Renewal, Status, TimeOfDay,
};
use self::settings::add_settings;
use super::cast::{Group, LENDERS, Lender, Loan, Person, Spelling};
use super::model::Model;

/// The number of random operations in a history.
const LENGTH: usize = 40;
/// Ends generation if the enabled kinds of operation cannot fill a history.
const MAX_DRAWS: usize = 5_000;

/// Choices are skewed so that operations collide. Those with rare preconditions have large weights.
fn any_op() -> impl Strategy<Value = Op> {
    use Status::{Current, InError, Overdue, Settled, Sold, SoldToMember, WrittenOff};
    let lender = || prop_oneof![Just(Lender::Acme), select(&LENDERS)];
    let person = || prop_oneof![4 => Just(Person::Ann), 1 => Just(Person::Bob)];
    let loan = || (lender(), person(), select(&[1, 1, 1, 2, 2, 3]));
    let loan = || loan().prop_map(|(lender, person, number)| Loan(lender, person, number));
    let status = || {
        prop_oneof![
            3 => select(&[1, 29, 30, 60, 89, 90, 200]).prop_map(Overdue),
            2 => select(&[Current, Current, Settled, Settled, WrittenOff, Sold, SoldToMember, InError]),
        ]
    };
    let past_status = select(&[Current, Overdue(1), Overdue(90), InError]);
    let old_status = select(&[Current, Overdue(30), Overdue(90)]);
    let measure = || select(&[Measure::None, Measure::Observe, Measure::Freeze]);
    let change =
        || prop_oneof![3 => status().prop_map(Change::To), 1 => Just(Change::OtherBorrower)];
    let order = select(&[Order::OldestFirst, Order::NewestFirst]);
    let outcome = || select(&[Outcome::Upheld, Outcome::Rejected, Outcome::Corrected]);
    let group = select(&[Group::Ordinary, Group::Good]);
    prop_oneof![
        9 => (select(&LENDERS), person()).prop_map(|(at, who)| Op::Apply(at, who)),
        8 => loan().prop_map(Op::Grant),
        36 => (loan(), status()).prop_map(|(loan, status)| Op::Report(loan, status)),
        14 => (loan(), status()).prop_map(|(loan, status)| Op::Delay(loan, status)),
        40 => (loan(), 0..2_usize).prop_map(|(loan, nth)| Op::Deliver(loan, nth)),
        18 => (loan(), 0..2_usize).prop_map(|(loan, nth)| Op::Retry(loan, nth)),
        12 => (lender(), order).prop_map(|(at, order)| Op::Batch(at, order)),
        30 => (loan(), change()).prop_map(|(loan, change)| Op::Correct(loan, change)),
        8 => (loan(), change()).prop_map(|(loan, change)| Op::Contradict(loan, change)),
        60 => (loan(), 0..2_usize, past_status).prop_map(|(loan, nth, to)| Op::CorrectPast(loan, nth, to)),
        12 => (loan(), select(&[1, 1, 4, 23]), old_status).prop_map(|(loan, ago, it)| Op::Backfill(loan, ago, it)),
        10 => loan().prop_map(Op::AddPassport),
        8 => loan().prop_map(Op::Erase),
        8 => (lender(), select(&[Excess::Held, Excess::Refused])).prop_map(|(at, how)| Op::FillQuota(at, how)),
        30 => loan().prop_map(Op::NewFacts),
        8 => loan().prop_map(Op::CorrectBorrower),
        8 => loan().prop_map(Op::MistypeCure),
        6 => loan().prop_map(Op::RepaidThenError),
        1 => loan().prop_map(Op::OmitDate),
        2 => lender().prop_map(Op::Recall),
        2 => lender().prop_map(Op::FlagPhone),
        30 => (loan(), lender()).prop_map(|(loan, at)| Op::Dispute(loan, at)),
        15 => (loan(), lender()).prop_map(|(loan, at)| Op::Disown(loan, at)),
        50 => (loan(), outcome()).prop_map(|(loan, outcome)| Op::Resolve(loan, outcome)),
        6 => (lender(), person()).prop_map(|(at, who)| Op::DisputeActivity(at, who)),
        30 => (loan(), outcome()).prop_map(|(loan, outcome)| Op::ResolveActivity(loan, outcome)),
        2 => (lender(), person()).prop_map(|(at, who)| Op::Protect(at, who)),
        12 => (lender(), person()).prop_map(|(at, who)| Op::Unprotect(at, who)),
        7 => (lender(), person(), group).prop_map(|(at, who, group)| Op::Register(at, who, group)),
        12 => (lender(), person(), select(&[Renewal::Overlapping, Renewal::AllNew]))
            .prop_map(|(at, who, how)| Op::Reregister(at, who, how)),
        3 => (lender(), person(), measure()).prop_map(|(at, who, to)| Op::Override(at, who, to)),
        2 => (lender(), person(), measure()).prop_map(|(at, who, to)| Op::Exempt(at, who, to)),
        10 => (lender(), person()).prop_map(|(at, who)| Op::LiftOverride(at, who)),
        12 => (lender(), person()).prop_map(|(at, who)| Op::LiftExemption(at, who)),
        3 => lender().prop_map(Op::UseClerks),
        2 => lender().prop_map(Op::OptOutOfFourEyes),
        4 => (lender(), person()).prop_map(|(at, who)| Op::Prove(at, who)),
        6 => (lender(), select(&Spelling::ALL)).prop_map(|(at, how)| Op::Respell(at, how)),
        2 => lender().prop_map(Op::UseReports),
        8 => select(&[1, 6, 20, 20, 90]).prop_map(Op::WaitDays),
        2 => lender().prop_map(Op::Restart),
        1 => lender().prop_map(Op::StartAlone),
        1 => lender().prop_map(Op::Firewall),
        1 => (lender(), select(&[Machine::Same, Machine::New])).prop_map(|(at, on)| Op::Restore(at, on)),
        5 => Just(Op::RotatePepper),
        8 => lender().prop_map(Op::RotateKey),
        1 => lender().prop_map(Op::RetireFeed),
        2 => lender().prop_map(Op::OmitPepper),
        3 => Just(Op::Rules3),
    ]
}

fn draw<S: Strategy>(strategy: &S, runner: &mut TestRunner) -> S::Value {
    strategy
        .new_tree(runner)
        .expect("the strategy has no filter")
        .current()
}

/// The history of a seed in a consortium without a counter, made of operations that `wanted` accepts.
pub(super) fn generate(seed: u64, wanted: impl Fn(Op) -> bool) -> Vec<Op> {
    generate_after(None, seed, wanted)
}

/// The same, in a consortium that the operation `founding` founds.
fn generate_after(founding: Option<Op>, seed: u64, wanted: impl Fn(Op) -> bool) -> Vec<Op> {
    let runner = &mut TestRunner::new(Config {
        rng_seed: RngSeed::Fixed(seed),
        ..Config::default()
    });
    let setup = [Op::Rules3].into_iter().chain(LENDERS.map(Op::UseReports));
    let setup: Vec<Op> = setup
        .filter(|_| draw(&proptest::bool::ANY, runner))
        .collect();
    // Swarm testing: each seed omits some kinds of operation, which gives the others room to interact.
    let mut enabled = BTreeMap::from([("Report".to_owned(), true)]);
    let any_op = any_op();
    let random = (0..MAX_DRAWS).filter_map(|_| {
        let op = draw(&any_op, runner);
        let toss = || draw(&proptest::bool::weighted(0.8), runner);
        enabled.entry(op.kind()).or_insert_with(toss).then_some(op)
    });
    let drawn = setup.into_iter().chain(random).filter(|op| wanted(*op));
    let ops: Vec<Op> = possible(founding.into_iter().chain(drawn))
        .take(LENGTH)
        .collect();
    let ops = add_episodes(seed, &ops, &wanted);
    let ops: Vec<Op> = possible(ops.into_iter()).take(LENGTH).collect();
    let ops = add_settings(seed, ops, &wanted);
    let mut ops = dispute_applications(&ops, runner)
        .filter(|op| Some(*op) == founding || wanted(*op))
        .collect::<Vec<_>>();
    if seed % 4 == 1 {
        episodes::add_upheld_repayment(&mut ops, &wanted);
    }
    if seed % 4 == 2 {
        episodes::add_absent_loan(&mut ops, &wanted);
    }
    let ending = repay_everything(&ops).into_iter().filter(|op| wanted(*op));
    let mut ops: Vec<Op> = ops.into_iter().chain(ending).collect();
    if let Some(lender) = trimming_lender(seed).filter(|it| wanted(Op::ShortenRetention(*it))) {
        ops.insert(
            usize::from(matches!(ops.first(), Some(Op::Rules3 | Op::UseCounter))),
            Op::ShortenRetention(lender),
        );
        // A single wait of that length would invalidate the cursors of watches.
        ops.extend([Op::WaitDays(95); 2]);
        let report = Op::Report(Loan(lender, Person::Ann, 1), Status::Overdue(90));
        ops.extend([report, Op::Restart(lender), Op::Prove(lender, Person::Ann)]);
    }
    possible(ops.into_iter()).collect()
}

/// Applications count only for a week, so about every second one is disputed two operations later.
fn dispute_applications(ops: &[Op], runner: &mut TestRunner) -> impl Iterator<Item = Op> {
    let answer = proptest::option::of((
        select(&LENDERS),
        select(&[Outcome::Upheld, Outcome::Rejected, Outcome::Corrected]),
    ));
    let mut dispute = move |index: usize| match ops[index.checked_sub(2)?] {
        Op::Apply(_, who) => {
            draw(&answer, runner).map(|(at, it)| Op::DisputeApplications(at, who, it))
        }
        _ => None,
    };
    ops.iter()
        .enumerate()
        .flat_map(move |(index, op)| [Some(*op), dispute(index)])
        .flatten()
}

/// In every third history one lender has a short retention, and the history ends by outlasting it.
fn trimming_lender(seed: u64) -> Option<Lender> {
    match seed % 12 {
        0 | 6 => Some(Lender::Acme),
        3 => Some(Lender::Bolt),
        9 => Some(Lender::Coil),
        _ => None,
    }
}

/// Cuts a history after the last operation at which Ann is frozen or locked, and ends it with [`Op::ActAlone`].
pub(super) fn act_alone(seed: u64, mut ops: Vec<Op>) -> Vec<Op> {
    let lender = if seed % 3 == 2 {
        Lender::Bolt
    } else {
        Lender::Acme
    };
    let (mut model, mut length) = (Model::default(), ops.len() / 2);
    for (count, op) in (1..).zip(&ops) {
        model.apply(*op);
        if *model.applied(lender, Person::Ann).start() >= Measure::Freeze {
            length = count;
        }
    }
    ops.truncate(length);
    possible(
        ops.into_iter()
            .chain([Op::StartCounter, Op::ActAlone(lender)]),
    )
    .collect()
}

/// Adds a disruption after about every fourth operation. Those that wait for the lease to end are rare.
pub(super) fn disrupt(seed: u64, ops: &[Op]) -> Vec<Op> {
    use Disruption::{FreezeLeader, KillLeader, KillStandby, StepDown, StopLeader};
    let runner = &mut TestRunner::new(Config {
        rng_seed: RngSeed::Fixed(seed),
        ..Config::default()
    });
    let any = prop_oneof![
        3 => select(&[StepDown, StopLeader, KillStandby]), 1 => select(&[KillLeader, FreezeLeader]),
    ];
    let sometimes = proptest::option::weighted(0.25, any.prop_map(Op::Disrupt));
    ops.iter()
        .flat_map(|op| [Some(*op), draw(&sometimes, runner)])
        .flatten()
        .collect()
}

/// Ends a history: all arrears are repaid, and then the delayed reports arrive.
fn repay_everything(ops: &[Op]) -> Vec<Op> {
    let mut model = Model::default();
    for op in ops {
        model.apply(*op);
    }
    let (mut repayments, mut deliveries) = (Vec::new(), Vec::new());
    for (loan, account) in model.accounts {
        if account.flag.is_some() || !account.delayed.is_empty() {
            repayments.push(Op::Report(loan, Status::Settled));
        }
        deliveries.extend(account.delayed.iter().map(|_| Op::Deliver(loan, 0)));
    }
    [repayments, deliveries].concat()
}

/// Drops the operations whose preconditions do not hold.
fn possible(ops: impl Iterator<Item = Op>) -> impl Iterator<Item = Op> {
    let mut model = Model::default();
    ops.filter(move |op| model.allows(*op).then(|| model.apply(*op)).is_some())
}

/// Removes operations for as long as `failing_prefix` finds the failure and returns the length up to it.
///
/// Each attempt starts a cluster, so this removes halves first. proptest removes one element at a time.
pub(super) async fn shrink(
    mut ops: Vec<Op>,
    mut failing_prefix: impl AsyncFnMut(&[Op]) -> Option<usize>,
) -> Vec<Op> {
    let mut chunk = ops.len();
    while chunk > 1 {
        chunk = chunk.div_ceil(2);
        let mut end = ops.len() - 1;
        while end > 0 {
            let start = end.saturating_sub(chunk);
            let rest: Vec<Op> = possible(ops[..start].iter().chain(&ops[end..]).copied()).collect();
            if rest.last() == ops.last()
                && rest.contains(&Op::UseCounter) == ops.contains(&Op::UseCounter)
                && let Some(length) = failing_prefix(&rest).await
            {
                ops = rest[..length].to_vec();
            }
            end = start.min(ops.len() - 1);
        }
    }
    ops
}
