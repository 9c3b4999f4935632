//! The histories whose counts a node's restore is known to change. The manual lists them under
//! "Limits of a replay". They all mix reports with recordings or closes.

use interlock_wire::v1::LoanStatus::{Current, ReportedInError, Settled};
use interlock_wire::v1::{ActivityKind, WithdrawCause};

use super::cases::Step;
use super::entries::Fact;
use super::plan::{Fault, Plan, Schedule};
use super::seeded::run;

const CORRECTIONS: &[Step] = &[Step::Correct(Current), Step::SwapBorrower];
const REPAID: Step = Step::Close(WithdrawCause::Repaid);
const DELETED: Step = Step::Close(WithdrawCause::Error);

/// Whether a history that has come this far may count differently after the fault.
pub(super) fn is_known_limit(schedule: Schedule, steps: &[Step]) -> bool {
    let Schedule { fault, backup_round, fault_round, last_round, .. } = schedule;
    if fault != Fault::NodeRestore || steps.len() <= last_round {
        return false;
    }
    let corrects_after_lost_close = (backup_round..fault_round).any(|close| {
        let mut before_next_report =
            (close..steps.len()).take_while(|it| steps[*it] != Step::Report(Current));
        matches!(steps[close], Step::Close(_))
            && before_next_report.any(|it| it >= fault_round && CORRECTIONS.contains(&steps[it]))
    });
    let closes_deferred_correction =
        has_in_order(&steps[fault_round..=last_round], &[CORRECTIONS, &[REPAID]]);
    let settles_voided_recording = has_in_order(
        &steps[backup_round..=last_round],
        &[
            &[Step::Record, Step::ImportRecord],
            &[Step::Report(ReportedInError)],
            &[Step::Report(Settled), Step::Correct(Settled)],
        ],
    );
    corrects_after_lost_close || closes_deferred_correction || settles_voided_recording
}

/// Whether one step of each group occurs, in this order.
fn has_in_order(steps: &[Step], groups: &[&[Step]]) -> bool {
    let mut steps = steps.iter();
    groups.iter().all(|group| steps.any(|step| group.contains(step)))
}

/// Three steps are lost, two precede the acknowledgement, and the last two are the manual's remedy.
#[test]
fn each_limit_of_a_replay_has_a_remedy() {
    use Step::{Correct, Idle, Record, Report, SwapBorrower};
    let current = Report(Current);
    let voided = Report(ReportedInError);
    let limits = [
        ([Idle, current, REPAID, SwapBorrower, SwapBorrower, current, Idle], Some(Fact::Ended)),
        ([Idle, current, voided, Correct(Current), REPAID, current, REPAID], None),
        ([Idle, Record, voided, Report(Settled), Idle, DELETED, Idle], Some(Fact::Ended)),
    ];
    let mut plan = Plan::draw(0);
    plan.schedule = Schedule {
        fault: Fault::NodeRestore,
        backup_round: 0,
        fault_round: 3,
        last_round: 4,
        ..plan.schedule
    };
    plan.histories = limits.iter().map(|(steps, _)| (ActivityKind::Granted, *steps)).collect();
    let expected = run(&plan, None).rounds;
    let actual = run(&plan, Some(Fault::NodeRestore)).rounds;
    for (index, (steps, wrong_fact)) in limits.into_iter().enumerate() {
        assert!(is_known_limit(plan.schedule, &steps), "{steps:?}");
        assert_ne!(actual[&4][index], expected[&4][index], "{steps:?} is no longer a limit");
        assert_eq!(actual[&4][index].first().map(|(_, fact)| *fact), wrong_fact, "{steps:?}");
    }
    assert_eq!(actual[&6], expected[&6]);
}
