//! Resending lost calls to a restored node changes no count, at any point of the replay.

use interlock_wire::v1::{ActivityKind, LoanStatus};

use super::cases::{Case, DOCUMENTS, RECORDS, REPORTS, Step};
use super::entries::{Pseudonyms, running};
use super::lender::{Lender, next_round};
use super::world::World;

#[test]
fn no_replay_of_four_calls_changes_where_a_reported_loan_counts() {
    replay_all_histories(Step::Report(LoanStatus::Current));
}

#[test]
#[ignore = "a repeated variant: runs in `scripts/test full`"]
fn no_replay_of_four_calls_changes_where_a_recorded_loan_counts() {
    replay_all_histories(Step::Record);
}

fn histories(first: Step) -> Vec<[Step; 4]> {
    let steps = [&REPORTS[..], &RECORDS].concat();
    let mut histories = Vec::new();
    for second in &steps {
        for third in &steps {
            histories.extend(steps.iter().map(|fourth| [first, *second, *third, *fourth]));
        }
    }
    histories
}

/// The acknowledgement releases several pages of deferred items.
fn replay_all_histories(first: Step) {
    let histories = histories(first);
    let mut world = World::start(0);
    let mut lender = Lender::default();
    let mut cases: Vec<_> = (0..histories.len())
        .map(|it| Case::new(it, ActivityKind::Granted))
        .collect();
    let pseudonyms = Pseudonyms::look_up(&mut world, &cases);
    for case in &mut cases {
        // This dates a correction that follows no report before all other calls.
        case.report(LoanStatus::Current, world.now());
    }
    world.back_up_node();
    let mut rounds = Vec::new();
    for index in 0..4 {
        let mut round = next_round(&mut world, &mut cases, histories.iter().map(|it| it[index]));
        let unknown = lender.send(&mut world, &round);
        for (case, steps) in cases.iter().zip(&histories) {
            // Such a close could end a recorded loan, so the manual says to omit it.
            if steps.contains(&Step::Record) && unknown.contains(&case.number) {
                round.remove(&case.number);
            }
        }
        world.drain_outbox();
        rounds.push(round);
    }
    let expected: Vec<_> = pseudonyms.read(&world).iter().map(running).collect();
    assert!(
        DOCUMENTS
            .iter()
            .all(|document| expected.iter().any(|it| it.contains(document)))
    );

    assert_eq!(world.restore_node(), 0);
    let mut wrong = Vec::new();
    for index in 0..=rounds.len() {
        if let Some(round) = rounds.get(index) {
            lender.send(&mut world, round);
            world.drain_outbox();
        } else {
            world.acknowledge_loss();
        }
        for ((steps, facts), expected) in
            histories.iter().zip(pseudonyms.read(&world)).zip(&expected)
        {
            if running(&facts) != *expected {
                wrong.push(format!(
                    "after step {index} of {steps:?}: {facts:?}, not {expected:?}"
                ));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
