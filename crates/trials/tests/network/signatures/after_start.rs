//! After a start a replica does not sign before it knows what it has signed: no node forks itself.

use std::collections::BTreeMap;

use interlock_engine::replica::{Input, JournalEvent, PublishRefused, SigningPrecondition};
use interlock_record::{Digest, RecordId};
use interlock_trials::checks::{agree, journal};
use interlock_trials::consortium::{Consortium, Shape, feed, member};
use interlock_trials::dice::Dice;
use interlock_trials::network::{Faults, Memory, Network};
use interlock_types::claims::{
    CharterClaim, FrontierCompleteness, HeadClaim, MissingHead, SignedHead,
};
use interlock_types::not_signing::NotSigning;
use proptest::prelude::*;

use crate::network::support::world::{Lone, RawSigner, at, drafts, flag, frontier, secs};

fn careful(last_signed: Option<SignedHead>) -> SigningPrecondition {
    SigningPrecondition::Careful { last_signed }
}

/// Why an operator forces a start.
const GONE: &str = "the others are gone";

fn forced(last_signed: Option<SignedHead>) -> SigningPrecondition {
    SigningPrecondition::Forced {
        reason: GONE.to_owned(),
        last_signed,
    }
}

/// A replica that was opened just now, in a consortium of so many members and this many a group.
fn opened(members: u32, group: u32, start: SigningPrecondition) -> Lone {
    let shape = Shape {
        members,
        group,
        ..Shape::default()
    };
    let mut lone = Lone::new(Consortium::new(&shape), feed(0, 1));
    lone.reopen_unasked(start);
    lone
}

fn why(lone: &Lone) -> Option<NotSigning> {
    lone.replica.not_signing(at(0))
}

/// How many groups have answered, how many must, and those that have not.
#[track_caller]
fn awaited_groups(lone: &Lone) -> (usize, usize, Vec<String>) {
    match why(lone) {
        Some(NotSigning::AwaitingPeers {
            answered,
            needed,
            groups,
            ..
        }) => (answered, needed, groups),
        other => panic!("{other:?}"),
    }
}

/// Asserts how many groups have answered, of how many that must.
#[track_caller]
fn assert_answered(lone: &Lone, expected: usize, of: usize) {
    let (answered, needed, _) = awaited_groups(lone);
    assert_eq!((answered, needed), (expected, of));
}

#[test]
fn a_quorum_of_groups_must_have_answered() {
    // Of n groups, ceil(2 n / 3) are a quorum, the replica's own among them.
    for (members, needed) in [(1, 0), (2, 1), (3, 1), (4, 2), (5, 3), (7, 4), (9, 5)] {
        let mut lone = opened(members, 1, careful(None));
        for (answered, next) in (0..needed).zip(1..) {
            assert_answered(&lone, answered, needed);
            lone.step(at(0), vec![lone.knows_nothing(member(next))]);
        }
        assert_eq!(why(&lone), None, "{needed} of {members} have answered");
    }
}

#[test]
fn only_a_complete_answer_of_another_group_counts_and_only_once() {
    // m0 and m1 are of one group, m2 and m3 of another, m4 and m5, m6 and m7: 3 of 4 are a quorum.
    let mut lone = opened(8, 2, careful(None));
    let changes = frontier(
        &lone.replica,
        member(2),
        vec![],
        FrontierCompleteness::Changes,
    );
    let strangers = [
        changes,
        lone.knows_nothing(member(1)),
        lone.knows_nothing(member(77)),
    ];
    lone.step(at(0), strangers.into());
    assert_answered(&lone, 0, 2);
    for same in [2, 3, 2] {
        lone.step(at(0), vec![lone.knows_nothing(member(same))]);
        assert_answered(&lone, 1, 2);
        assert_eq!(awaited_groups(&lone).2, ["g2", "g3"]);
    }
    lone.step(at(0), vec![lone.knows_nothing(member(4))]);
    assert_eq!(why(&lone), None);
}

#[test]
fn without_last_signed_a_feed_with_records_waits_for_every_member() {
    let mut lone = opened(8, 2, careful(None));
    lone.step(at(0), vec![lone.knows_nothing(member(2))]);
    assert_eq!(lone.replica.awaited_members(), [3, 4, 5, 6, 7].map(member));
    lone.step(at(0), vec![lone.knows_nothing(member(4))]);
    assert_eq!((why(&lone), lone.replica.awaited_members()), (None, vec![]));

    let record = RawSigner::new(&lone.consortium, feed(0, 1)).sign(at(0), &[flag(1, at(0))]);
    lone.take(at(0), &[&record]);
    let awaited = [1, 3, 5, 6, 7].map(member);
    let said = why(&lone);
    assert!(
        matches!(&said, Some(NotSigning::AwaitingAllMembers { members, fallback: Some(_) }) if *members == awaited),
        "{said:?}"
    );
    // A later charter version may name more members.
    let mut ahead = lone.knows_nothing(member(1));
    if let Input::Frontier { charters, .. } = &mut ahead {
        *charters = CharterClaim {
            version: 2,
            known: Digest([7; 32]),
        };
    }
    lone.step(
        at(0),
        (2..8)
            .map(member)
            .map(|it| lone.knows_nothing(it))
            .chain([ahead])
            .collect(),
    );
    assert_eq!(lone.replica.awaited_members(), [member(1)]);
    assert!(!lone.replica.is_head_confirmed());
    lone.answered();
    assert_eq!((why(&lone), lone.replica.is_head_confirmed()), (None, true));
}

#[test]
fn until_then_a_write_is_refused_and_changes_nothing() {
    let mut lone = opened(4, 1, careful(None));
    let statements = || drafts(vec![flag(1, at(0))]);
    let ask = |ticket| Input::publish(ticket, statements(), None);
    let step = lone.step(at(0), vec![ask(1)]);
    assert!(step.changes.is_empty() && step.signed.is_none(), "{step:?}");
    let told = format!("{:?}", step.effects);
    assert!(told.contains("NotSigning"), "{told}");
    // The answers may come in the very step that asks.
    let step = lone.step(
        at(0),
        vec![
            ask(2),
            lone.knows_nothing(member(1)),
            lone.knows_nothing(member(2)),
        ],
    );
    assert_eq!(step.signed.map(|signed| signed.sequence), Some(1));
}

#[test]
fn an_answer_that_knows_more_is_caught_up_with_first() {
    let mut lone = opened(4, 1, careful(None));
    let heads = vec![HeadClaim {
        feed: feed(0, 1),
        sequence: 3,
        id: RecordId([1; 32]),
    }];
    let knows = frontier(
        &lone.replica,
        member(1),
        heads,
        FrontierCompleteness::Complete,
    );
    lone.step(at(0), vec![knows, lone.knows_nothing(member(2))]);
    let said = why(&lone);
    assert!(
        matches!(
            &said,
            Some(NotSigning::OwnRecordsClaimed { sequence: 3, .. })
        ),
        "{said:?}"
    );
}

#[test]
fn the_record_that_was_signed_last_is_waited_for() {
    let mut lone = opened(4, 1, careful(None));
    let consortium = lone.consortium.clone();
    let mut signer = RawSigner::new(&consortium, feed(0, 1));
    let records: Vec<_> = (0..3)
        .map(|n| signer.sign(at(n), &[flag(1, at(n))]))
        .collect();
    lone.take(at(5), &[&records[0]]);
    let last = SignedHead {
        sequence: 3,
        id: records[2].id(),
    };
    lone.reopen_unasked(careful(Some(last)));
    lone.step(
        at(5),
        (1..4).map(|n| lone.knows_nothing(member(n))).collect(),
    );
    let missing = |ledger_ends| {
        Some(NotSigning::OwnRecordsMissing(MissingHead {
            head: last,
            shown_by: None,
            ledger_ends,
        }))
    };
    assert_eq!(why(&lone), missing(1));
    lone.take(at(5), &[&records[1]]);
    // However long it takes: nobody but the operator makes it sign before.
    assert_eq!(lone.replica.not_signing(at(1_000_000_000)), missing(2));
    lone.take(at(5), &[&records[2]]);
    assert_eq!(lone.replica.not_signing(at(1_000_000_000)), None);
    // It is there from the start the next time, and so it is with an older one.
    for signed in [
        last,
        SignedHead {
            sequence: 2,
            id: records[1].id(),
        },
    ] {
        lone.reopen_unasked(careful(Some(signed)));
        assert_answered(&lone, 0, 2);
    }
}

#[test]
fn another_record_in_the_place_of_the_last_signed_one_silences_for_good() {
    let mut lone = opened(4, 1, careful(None));
    let consortium = lone.consortium.clone();
    let mut signer = RawSigner::new(&consortium, feed(0, 1));
    let record = signer.sign(at(0), &[flag(1, at(0))]);
    lone.reopen_unasked(careful(Some(SignedHead {
        sequence: 1,
        id: RecordId([7; 32]),
    })));
    lone.step(
        at(5),
        (1..4).map(|n| lone.knows_nothing(member(n))).collect(),
    );
    lone.take(at(5), &[&record]);
    let said = lone.replica.not_signing(at(1_000_000_000));
    assert!(
        matches!(&said, Some(NotSigning::OwnRecordReplaced(_))),
        "{said:?}"
    );
    lone.reopen_unasked(careful(Some(SignedHead {
        sequence: 1,
        id: RecordId([7; 32]),
    })));
    let said = why(&lone);
    assert!(
        matches!(&said, Some(NotSigning::OwnRecordReplaced(_))),
        "{said:?}"
    );
}

#[test]
fn a_forced_start_signs_at_once_and_is_journaled_once() {
    let mut lone = opened(4, 1, forced(None));
    assert_eq!(why(&lone), None);
    lone.tick(at(0));
    lone.tick(at(1));
    let told: Vec<JournalEvent> = journal(&lone.ledger)
        .into_iter()
        .map(|entry| entry.event)
        .collect();
    let expected = JournalEvent::SigningForced {
        reason: GONE.to_owned(),
        given_up: None,
    };
    assert_eq!(expected.name(), "SIGNING_FORCED");
    assert_eq!(told, [expected]);
}

/// Members talk, and one of them again and again wakes up on an old copy of its ledger.
fn restored_again_and_again(seed: u64, memory: Memory, rounds: u64) -> (Network, u64) {
    let mut dice = Dice::new(seed);
    let mut network = Network::new(
        Consortium::new(&Shape::default()),
        Faults::ROUGH,
        dice.next(),
    );
    let mut copy = network.ledger(member(0)).clone();
    let mut signed = 0;
    for _ in 0..rounds {
        match dice.below(6) {
            0 => copy = network.ledger(member(0)).clone(),
            1 => network.restore(member(0), copy.clone(), memory),
            2 => network.partition(&BTreeMap::from([(member(0), dice.below(2) as u32)])),
            _ => {
                let by = member(dice.below(2) as u32);
                let said = vec![flag(1, network.clock(by))];
                let ticket = network.publish(by, said, None);
                let answer = network.answer(ticket).expect("answered at once");
                match answer {
                    Ok(_) => signed += u64::from(by == member(0)),
                    Err(refused) => {
                        assert!(
                            matches!(refused, PublishRefused::NotSigning(_)),
                            "{refused}"
                        );
                    }
                }
            }
        }
        network.run(secs(dice.below(4) as u32));
    }
    network.calm();
    network.run(secs(15));
    (network, signed)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_node_that_is_restored_from_old_copies_never_forks_itself(seed: u64) {
        let (network, _) = restored_again_and_again(seed, Memory::Kept, 40);
        for member in network.members() {
            prop_assert_eq!(network.replica(member).counters().equivocations, 0);
        }
        agree(&network).map_err(|wrong| TestCaseError::fail(wrong.to_string()))?;
    }
}

#[test]
fn restored_nodes_do_sign_on() {
    let signed: u64 = (0..8)
        .map(|seed| restored_again_and_again(seed, Memory::Kept, 40).1)
        .sum();
    assert!(signed >= 8, "{signed} records");
}

#[test]
fn without_its_memory_a_restored_node_still_asks_the_others_first() {
    let mut network = Network::new(Consortium::new(&Shape::default()), Faults::NONE, 1);
    let old = network.ledger(member(0)).clone();
    for _ in 0..5 {
        network.publish(member(0), vec![flag(1, network.clock(member(0)))], None);
        network.run(secs(1));
    }
    network.restore(member(0), old, Memory::Lost);
    let early = network.publish(member(0), vec![flag(1, network.clock(member(0)))], None);
    assert!(
        network.answer(early).is_some_and(Result::is_err),
        "nobody has answered yet"
    );
    network.run(secs(3));
    let signed = network.publish(member(0), vec![flag(1, network.clock(member(0)))], None);
    assert!(network.answer(signed).is_some_and(|answer| {
        answer
            .as_ref()
            .is_ok_and(|published| published.sequence == 6)
    }));
    network.calm();
    agree(&network).expect("they agree");
    assert_eq!(network.replica(member(1)).counters().equivocations, 0);
}
