//! Policy version 3: a dispute covers one case.

use interlock_record::Outcome;

use super::story::{Example, POLICY, day, example};
use crate::timeline::{
    ClosedDispute, DisputeState, FlagStatus, closed_disputes, dispute_state, explain,
};

/// Two loans, of which the first is disputed. The policy version changes on day 3.
fn two_loans(versions: [u32; 2], more: &str) -> Example {
    let [first, second] =
        versions.map(|it| POLICY.replace("version = 1", &format!("version = {it}")));
    let story = "1 acme flag a HIGH case=L1\n 1 acme flag b HIGH case=L2\n 2 beta dispute d a";
    example(&first, &format!("{story} ground=NOT_MINE\n{more}")).then("3", &second)
}

fn states(example: &Example, on: &str) -> String {
    let (setting, at) = (example.setting(), day(on));
    let flags = explain(&setting, &example.evidence, at).flags;
    let states = flags.iter().enumerate().map(|(index, flag)| {
        match dispute_state(&setting, &example.evidence, index, at) {
            _ if flag.standing != FlagStatus::Counts => "ended",
            DisputeState::Quiet => "counts",
            DisputeState::Open { .. } => "open",
            DisputeState::Resting { .. } => "rests",
        }
    });
    states.collect::<Vec<_>>().join(" ")
}

#[test]
fn a_dispute_affects_the_scope_that_it_had_when_it_opened() {
    for (versions, more, on, expected) in [
        ([3, 3], "", "5", "open counts"),
        ([3, 3], "", "25", "ended counts"),
        ([3, 3], "4 acme resolve a UPHELD", "5", "ended counts"),
        ([3, 3], "4 acme resolve b UPHELD", "5", "open counts"),
        (
            [3, 3],
            "4 acme resolve a REJECTED\n 5 beta dispute e b",
            "5",
            "rests open",
        ),
        (
            [3, 3],
            "3 beta dispute e b\n 4 acme resolve b CORRECTED",
            "5",
            "open counts",
        ),
        (
            [3, 3],
            "4 acme flag c HIGH case=L1\n 4 acme flag e HIGH",
            "5",
            "ended counts open counts",
        ),
        ([2, 3], "4 acme resolve b UPHELD", "5", "ended ended"),
        (
            [2, 3],
            "4 acme resolve a REJECTED\n 5 beta dispute e b",
            "5",
            "rests rests",
        ),
        ([3, 2], "4 beta dispute e b", "5", "open counts"),
        (
            [3, 2],
            "4 acme resolve a REJECTED\n 5 beta dispute e b",
            "5",
            "rests counts",
        ),
    ] {
        assert_eq!(
            states(&two_loans(versions, more), on),
            expected,
            "{versions:?} {more}"
        );
    }
}

#[test]
fn a_closed_dispute_concerns_the_flags_in_its_scope() {
    let upheld = || {
        vec![ClosedDispute {
            at: day("4"),
            outcome: Some(Outcome::Upheld),
        }]
    };
    for (version, more, expected) in [
        (3, "", vec![]),
        (2, "", upheld()),
        (2, "3 beta dispute e b", upheld()),
    ] {
        let example = two_loans([version; 2], &format!("4 acme resolve a UPHELD\n{more}"));
        let closed =
            |flag, on| closed_disputes(&example.setting(), &example.evidence, flag, day(on));
        assert_eq!(
            [closed(0, "3"), closed(0, "4"), closed(1, "4")],
            [vec![], upheld(), expected]
        );
    }
}
