//! Votes on the charter, spread among a history's other operations.

use proptest::sample::select;
use proptest::test_runner::{Config, RngSeed, TestRunner};

use super::DraftStep::{Adopt, AdoptOvertaken, Publish, Supersede, VoteBy, Withdraw};
use super::{Machine, Op, Status, draw, possible};
use crate::lifecycle::cast::{Group, LENDERS, Lender, Loan, Person};
use crate::lifecycle::model::Model;
use crate::lifecycle::model::policy::Thresholds::{Strict, Usual};

/// How many votes are drawn in search of one that fits into a history.
const MAX_ATTEMPTS: usize = 20;
/// The lenders that always run a single node.
const SINGLE_NODES: [Lender; 2] = [Lender::Bolt, Lender::Coil];

/// Adds a vote to every fourth history, and ends the next with a removal. Neither displaces an operation.
pub(crate) fn add_drafts(seed: u64, ops: Vec<Op>) -> Vec<Op> {
    let rng_seed = RngSeed::Fixed((!seed).rotate_left(16));
    let runner = &mut TestRunner::new(Config {
        rng_seed,
        ..Config::default()
    });
    let extend: fn(&[Op], &mut TestRunner) -> Vec<Op> = match seed % 4 {
        0 => with_vote,
        1 => with_removal,
        _ => return ops,
    };
    let fitting = (0..MAX_ATTEMPTS)
        .map(|_| extend(&ops, runner))
        .find(|all| possible(all.iter().copied()).count() == all.len());
    fitting.unwrap_or(ops)
}

fn with_vote(ops: &[Op], runner: &mut TestRunner) -> Vec<Op> {
    let start = draw(&(ops.len() / 4..=ops.len() / 2), runner);
    let (proposer, mut model, mut all) = (
        draw(&select(&LENDERS), runner),
        Model::default(),
        Vec::new(),
    );
    let mut steps = vote(proposer, runner).into_iter();
    let mut has_customer = false;
    for (place, op) in ops.iter().enumerate() {
        all.push(*op);
        model.apply(*op);
        has_customer |= model.between(proposer, Person::Ann).customer.is_some();
        // A step would discard the backup.
        if place < start || model.backup.is_some() {
            continue;
        }
        if !std::mem::replace(&mut has_customer, true) {
            all.push(Op::Register(proposer, Person::Ann, Group::Ordinary));
        }
        all.extend(steps.by_ref().take(draw(&(1..=2_usize), runner)));
    }
    all.extend(steps);
    all
}

fn vote(proposer: Lender, runner: &mut TestRunner) -> Vec<Op> {
    let (own, rival) = (
        |step| Op::Draft(proposer, step),
        |step| Op::Draft(proposer.buyer(), step),
    );
    let (voter, restored) = (
        draw(&select(&LENDERS), runner),
        draw(&select(&SINGLE_NODES), runner),
    );
    let outages = vec![
        Op::Restart(proposer),
        Op::Restart(voter),
        Op::Restore(restored, Machine::New),
    ];
    let last_vote = own(VoteBy(voter.buyer()));
    let endings = vec![
        vec![last_vote, own(Adopt)],
        vec![
            rival(Publish(Usual)),
            last_vote,
            own(Adopt),
            rival(AdoptOvertaken),
        ],
        vec![rival(Supersede), own(AdoptOvertaken)],
        vec![own(Withdraw)],
    ];
    let mut steps = vec![
        own(Publish(Strict)),
        own(VoteBy(voter)),
        draw(&select(outages), runner),
    ];
    steps.extend(draw(&select(endings), runner));
    steps
}

fn with_removal(ops: &[Op], runner: &mut TestRunner) -> Vec<Op> {
    let loan = Loan(
        draw(&select(&SINGLE_NODES), runner),
        Person::Ann,
        draw(&(1..=2_u8), runner),
    );
    let ending = [
        Op::Report(loan, Status::Overdue(90)),
        Op::RepayTrustee(loan),
    ];
    ops.iter().copied().chain(ending).collect()
}
