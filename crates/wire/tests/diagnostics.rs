//! Codes and their arguments.

use interlock_record::{FeedId, FeedNumber, IdType, IdentifierError, RecordId, Time};
use interlock_types::claims::{MissingHead, SignedHead};
use interlock_types::clock::ClockProblem;
use interlock_types::not_signing::{NotSigning, RemainingWait};
use interlock_types::proof::Difference;
use interlock_wire::v1::DiagnosticCode;
use interlock_wire::{Diagnose, Violations, first_violation};

const PROTO: &str = include_str!("../../../proto/interlock/v1/diagnostic.proto");

#[test]
fn arguments_are_as_documented() {
    let peer = "bolt".parse().expect("valid member id");
    let feed = FeedId {
        member: peer,
        number: FeedNumber(1),
    };
    let head = SignedHead {
        sequence: 3,
        id: RecordId([7; 32]),
    };
    let (until, id_type) = (Time::MAX, IdType::Passport);
    let fallback = Some(RemainingWait {
        more_groups: 1,
        wait_seconds: 10,
    });
    let problems: &[&dyn Diagnose] = &[
        &NotSigning::FeedRetired {
            feed,
            charter_version: 2,
        },
        &NotSigning::FeedForked { feed, sequence: 3 },
        &NotSigning::KeyInUse(head),
        &NotSigning::OwnRecordReplaced(head),
        &NotSigning::OwnRecordsMissing(MissingHead {
            head,
            shown_by: Some(peer),
            ledger_ends: 1,
        }),
        &NotSigning::OwnRecordsClaimed {
            peer,
            sequence: 3,
            stored: 1,
            until,
        },
        &NotSigning::AwaitingAllMembers {
            members: vec![peer],
            fallback,
        },
        &NotSigning::AwaitingPeers {
            answered: 0,
            needed: 1,
            groups: vec!["bolt".to_owned()],
            fallback,
        },
        &NotSigning::Clock(ClockProblem::Apart(-1)),
        &NotSigning::LastRecordInFuture {
            now: Time::MIN,
            until,
        },
        &IdentifierError::Length { id_type, length: 1 },
        &IdentifierError::Character {
            id_type,
            position: 1,
        },
        &IdentifierError::Rules { id_type, rules: 1 },
        &Difference::Record {
            arrival: 1,
            why: String::new(),
        },
        &Difference::Head {
            feed,
            kept: 1,
            recomputed: 2,
        },
    ];
    for problem in problems {
        let diagnostic = problem.diagnostic();
        let definition = format!("{} =", diagnostic.code().as_str_name());
        let entry = PROTO.split(";\n").find(|entry| entry.contains(&definition));
        let entry = entry.expect("every code is defined");
        let mut documented: Vec<_> = entry.split('`').skip(1).step_by(2).collect();
        documented.sort_unstable();
        // `Diagnostic.args` documents this one for all codes.
        let sent = diagnostic.args.keys().filter(|name| *name != "description");
        assert_eq!(sent.collect::<Vec<_>>(), documented, "{diagnostic:?}");
    }
}

#[test]
fn a_status_has_the_code_of_its_first_violation() {
    let first = |violations: Violations| {
        first_violation(&violations.finish::<()>(None).expect_err("invalid"))
    };
    let problem = IdentifierError::Length {
        id_type: IdType::Phone,
        length: 3,
    };

    let mut violations = Violations::default();
    violations.add_diagnostic("subject", problem.diagnostic(), problem);
    violations.add("limit", "too large");
    let expected = problem
        .diagnostic()
        .with("field", "subject")
        .with("description", problem);
    assert_eq!(first(violations), Some(expected));

    let mut violations = Violations::default();
    violations.add("limit", "too large");
    violations.add_diagnostic("subject", problem.diagnostic(), problem);
    let expected = DiagnosticCode::InvalidField.with("field", "limit");
    assert_eq!(
        first(violations),
        Some(expected.with("description", "too large"))
    );
}
