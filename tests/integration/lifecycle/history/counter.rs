//! Histories of a consortium that has a counter.

use interlock_wire::v1::Outcome;
use proptest::prelude::{Just, Strategy as _, prop_oneof};
use proptest::sample::select;
use proptest::test_runner::{Config, RngSeed, TestRunner};

use super::episodes::marks_episode;
use super::{Op, draw, generate_after};
use crate::lifecycle::cast::{LENDERS, PEOPLE};
use crate::lifecycle::model::Model;

/// A seed's history with a counter, its outages, and disputes of the phone. Odd seeds have only the
/// operations that can change a count, and every fourth of those begins without a counter.
pub(crate) fn generate_with_counter(seed: u64, wanted: impl Fn(Op) -> bool) -> Vec<Op> {
    let runner = &mut TestRunner::new(Config {
        rng_seed: RngSeed::Fixed(seed),
        ..Config::default()
    });
    let outcome = select(&[Outcome::Upheld, Outcome::Rejected, Outcome::Corrected]);
    let extra = proptest::option::weighted(
        0.4,
        prop_oneof![
            1 => Just(Op::StopCounter),
            3 => Just(Op::StartCounter),
            1 => (select(&LENDERS), select(&PEOPLE), outcome).prop_map(|(at, who, it)| Op::DisputePhone(at, who, it)),
        ],
    );
    // Episodes rarely change a count, and displace operations that do.
    let wanted = |op| wanted(op) && (seed.is_multiple_of(4) || !marks_episode(op));
    let random = generate_after(Some(Op::UseCounter), seed, |op| {
        wanted(op) && (seed.is_multiple_of(2) || affects_counts(op))
    });
    let random = random
        .into_iter()
        .filter(|op| *op != Op::UseCounter)
        .flat_map(|op| [Some(op), draw(&extra, runner)])
        .flatten();
    let (mut model, mut ops) = (Model::default(), Vec::new());
    let mut planned: Vec<Op> = random.chain([Op::StartCounter]).collect();
    if seed % 8 == 7 {
        planned.insert(planned.len() / 3, Op::SwitchToCounter);
        planned.extend(LENDERS.map(Op::MoveActivity));
        planned.insert(0, Op::Rules3);
    } else {
        planned.insert(0, Op::UseCounter);
        // These seeds keep the feed keys of the first charter, which is all that an empty database knows.
        let loss = Op::ConfirmAfterLoss(draw(&select(&LENDERS), runner));
        if seed % 8 == 3 && wanted(loss) {
            planned.insert(planned.len() * 2 / 3, loss);
        }
    }
    for op in planned {
        for op in model
            .needs_counter(op)
            .then_some(Op::StartCounter)
            .into_iter()
            .chain([op])
        {
            if model.allows(op) {
                model.apply(op);
                ops.push(op);
            }
        }
    }
    ops
}

fn affects_counts(op: Op) -> bool {
    op.loan()
        .is_some_and(crate::lifecycle::cast::Loan::is_shared)
        || matches!(
            op,
            Op::Apply(..)
                | Op::DisputeApplications(..)
                | Op::DisputeActivity(..)
                | Op::Batch(..)
                | Op::UseReports(_)
                | Op::WaitDays(_)
                | Op::RotatePepper
                | Op::Rules3
        )
}
