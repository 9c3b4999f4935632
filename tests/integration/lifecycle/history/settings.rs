//! Imports by guesses, and changes of a node's settings, each with the operations that it affects.

use proptest::prelude::Strategy as _;
use proptest::sample::select;
use proptest::test_runner::{Config, RngSeed, TestRunner};

use super::Status::{Current, Overdue, Settled, WrittenOff};
use super::{Change, Op, draw, possible};
use crate::lifecycle::cast::Loan;
use crate::lifecycle::model::{Api, Model, PACKED_RUN};

/// The share of histories that get each of the changes, if they have a loan report of arrears.
const SHARE: f64 = 0.35;

/// Adds each change at most once, if `wanted` accepts all of its operations. They displace no others.
pub(super) fn add_settings(seed: u64, mut ops: Vec<Op>, wanted: impl Fn(Op) -> bool) -> Vec<Op> {
    let rng_seed = RngSeed::Fixed((!seed).rotate_left(32));
    let runner = &mut TestRunner::new(Config {
        rng_seed,
        ..Config::default()
    });
    let changes: [fn(Loan, &mut TestRunner) -> Vec<Op>; 2] = [guessed_import, repacking];
    for change in changes {
        let places = places(&ops);
        if places.is_empty() || !draw(&proptest::bool::weighted(SHARE), runner) {
            continue;
        }
        let (place, loan) = draw(&select(places), runner);
        let added = change(loan, runner);
        if added.iter().all(|op| wanted(*op)) {
            ops.splice(place..place, added);
            ops = possible(ops.into_iter()).collect();
        }
    }
    ops
}

/// The places after the loan reports that leave a flag. A restart would discard a backup.
fn places(ops: &[Op]) -> Vec<(usize, Loan)> {
    let (mut model, mut places) = (Model::default(), Vec::new());
    for (place, op) in (1..).zip(ops) {
        model.apply(*op);
        if let Op::Report(loan, Overdue(_) | WrittenOff) = *op
            && model.api(loan.0) == Api::Reports
            && model.account(loan).flag.is_some()
            && model.backup.is_none()
        {
            places.push((place, loan));
        }
    }
    places
}

fn guessed_import(loan: Loan, runner: &mut TestRunner) -> Vec<Op> {
    let status = draw(&select(&[Current, WrittenOff, WrittenOff]), runner);
    vec![Op::ImportGuessed(loan.0), Op::Report(loan, status)]
}

/// Packs a run of reports, renews at every report, uses the run, and in half of the cases packs again.
fn repacking(loan: Loan, runner: &mut TestRunner) -> Vec<Op> {
    let report = draw(
        &select(&[1, 60, 90]).prop_map(|it| Op::Report(loan, Overdue(it))),
        runner,
    );
    let uses = select(vec![
        report,
        Op::NextDay(loan),
        Op::Report(loan, Settled),
        Op::Retry(loan, 0),
        Op::Retry(loan, 1),
        Op::Correct(loan, Change::To(Overdue(89))),
        Op::CorrectPast(loan, 0, Current),
    ]);
    let mut ops = vec![Op::RenewEvery(loan.0)];
    // The first one may need a flag of its own.
    ops.extend([report; PACKED_RUN + 1]);
    ops.extend([Op::RenewAlways(loan.0), draw(&uses, runner)]);
    if draw(&proptest::bool::ANY, runner) {
        ops.extend([Op::RenewEvery(loan.0), report]);
    }
    ops
}
