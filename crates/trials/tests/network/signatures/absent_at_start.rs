//! When a replica signs after a start although some members do not answer.

use interlock_engine::ledger::MemoryLedger;
use interlock_engine::replica::{Input, SigningPrecondition, is_restart_blocked};
use interlock_record::{Digest, VerifiedHeader, VerifiedRecord};
use interlock_trials::checks::agree;
use interlock_trials::consortium::{Consortium, Shape, feed, member};
use interlock_trials::network::{Faults, Memory, Network};
use interlock_types::claims::{CharterClaim, SignedHead};
use interlock_types::not_signing::{NotSigning, RemainingWait};

use crate::network::support::world::{Lone, RawSigner, at, drafts, flag, secs};

const DAY: u32 = 86_400;
/// The wait in seconds, with and without `last-signed`.
const WAITS: [(Memory, u32); 2] = [(Memory::Kept, 10), (Memory::Lost, 600)];

/// m0 starts with its first record. Also returns a second one, which a rollback may have lost.
fn started(members: u32, group: u32, memory: Memory) -> (Lone, VerifiedRecord) {
    let shape = Shape {
        members,
        group,
        ..Shape::default()
    };
    let mut lone = Lone::new(Consortium::new(&shape), feed(0, 1));
    let mut signer = RawSigner::new(&lone.consortium, feed(0, 1));
    let first = signer.sign(at(0), &[flag(1, at(0))]);
    lone.take(at(1), &[&first]);
    let head = SignedHead {
        sequence: 1,
        id: first.id(),
    };
    lone.reopen_unasked(match memory {
        Memory::Kept => SigningPrecondition::Careful {
            last_signed: Some(head),
        },
        Memory::Lost => SigningPrecondition::Unconfirmed { head },
    });
    (lone, signer.sign(at(1), &[flag(2, at(1))]))
}

fn answer(lone: &mut Lone, members: impl IntoIterator<Item = u32>) {
    lone.step(
        lone.now,
        members
            .into_iter()
            .map(member)
            .map(|it| lone.knows_nothing(it))
            .collect(),
    );
}

fn names_later_charter(lone: &Lone, number: u32) -> Input {
    let mut answer = lone.knows_nothing(member(number));
    if let Input::Frontier { charters, .. } = &mut answer {
        *charters = CharterClaim {
            version: 2,
            known: Digest([7; 32]),
        };
    }
    answer
}

/// Lets time pass, and returns why the replica does not sign then.
fn after(lone: &mut Lone, seconds: u32) -> Option<NotSigning> {
    lone.tick(lone.now.plus(secs(seconds)));
    lone.replica.not_signing(lone.now)
}

/// Asserts that the replica signs `seconds` after the members of `more_groups` further groups have answered.
#[track_caller]
fn assert_waits(why: Option<NotSigning>, more_groups: usize, seconds: u32) {
    let fallback = match why {
        Some(
            NotSigning::AwaitingPeers { fallback, .. }
            | NotSigning::AwaitingAllMembers { fallback, .. },
        ) => fallback,
        other => panic!("{other:?}"),
    };
    let expected = RemainingWait {
        more_groups,
        wait_seconds: seconds.into(),
    };
    assert_eq!(fallback, Some(expected));
}

#[track_caller]
fn signs_after(lone: &mut Lone, seconds: u32) {
    assert_waits(after(lone, seconds - 1), 0, 1);
    assert_eq!(after(lone, 1), None);
    assert!(lone.replica.awaited_members().is_empty() && !lone.replica.awaits_answers());
}

fn amend(lone: &mut Lone, edit: impl FnOnce(String) -> String) {
    let signers = lone.consortium.members();
    let charter = Consortium::amendment(&lone.consortium.charter, lone.now, edit, &signers);
    lone.step(lone.now, vec![Input::ApplyCharter { ticket: 1, charter }]);
    assert_eq!(lone.replica.charters().newest().version, 2);
}

#[test]
fn half_of_the_other_groups_are_enough_after_a_wait() {
    for (members, half) in [(5, 2), (7, 3), (10, 5), (100, 50)] {
        for (memory, wait) in WAITS {
            let (mut lone, _) = started(members, 1, memory);
            answer(&mut lone, 1..half);
            assert_waits(after(&mut lone, DAY), 1, wait);
            answer(&mut lone, [half]);
            signs_after(&mut lone, wait);
            assert!(lone.replica.is_head_confirmed());
        }
    }
}

#[test]
fn small_consortia_wait_only_after_a_lost_disk() {
    for (members, half) in [(3, 1), (4, 2)] {
        let (mut lone, _) = started(members, 1, Memory::Kept);
        answer(&mut lone, 1..=half);
        assert_eq!(after(&mut lone, 0), None);
        let (mut lone, _) = started(members, 1, Memory::Lost);
        answer(&mut lone, 1..=half);
        signs_after(&mut lone, 600);
    }
    // Two groups, and one group of two: the absent member may be the only holder of a final record.
    for group in [1, 2] {
        let (mut lone, _) = started(2, group, Memory::Lost);
        after(&mut lone, 0);
        assert_ne!(after(&mut lone, DAY), None);
        answer(&mut lone, [1]);
        assert_eq!(after(&mut lone, 0), None);
    }
}

#[test]
fn a_group_counts_towards_half_once_all_its_members_have_answered() {
    for (memory, wait) in WAITS {
        let (mut lone, _) = started(10, 2, memory);
        answer(&mut lone, 1..=4);
        assert_ne!(after(&mut lone, DAY), None);
        assert!(lone.replica.awaited_members().contains(&member(5)));
        answer(&mut lone, [5]);
        signs_after(&mut lone, wait);
    }
}

#[test]
fn the_forecast_of_a_blocked_restart_is_what_happens() {
    for (members, group) in [(1, 1), (2, 1), (3, 3), (4, 1), (5, 1), (10, 2)] {
        for last in 0..members {
            let (mut lone, _) = started(members, group, Memory::Kept);
            answer(&mut lone, 1..=last);
            let present = (1..=last).map(member);
            let forecast = is_restart_blocked(&lone.consortium.charter, member(0), present);
            assert_eq!(
                forecast,
                after(&mut lone, DAY).is_some(),
                "{last} of {members}"
            );
        }
    }
}

#[test]
fn an_answer_that_names_a_later_charter_counts_once_that_has_arrived() {
    for (memory, wait) in WAITS {
        let (mut lone, _) = started(5, 1, memory);
        lone.step(
            lone.now,
            vec![lone.knows_nothing(member(1)), names_later_charter(&lone, 2)],
        );
        assert_ne!(after(&mut lone, DAY), None);
        amend(&mut lone, |text| text);
        signs_after(&mut lone, wait);
    }
}

#[test]
fn a_finished_wait_is_not_enough_once_an_answer_names_a_later_charter() {
    let (mut lone, _) = started(5, 1, Memory::Kept);
    answer(&mut lone, 1..=2);
    signs_after(&mut lone, 10);
    lone.step(lone.now, vec![names_later_charter(&lone, 2)]);
    assert_ne!(after(&mut lone, DAY), None);
    amend(&mut lone, |text| text);
    assert_eq!(after(&mut lone, 0), None);
}

#[test]
fn a_higher_quorum_does_not_stop_a_replica_that_has_signed() {
    let (mut lone, _) = started(3, 1, Memory::Kept);
    answer(&mut lone, [1]);
    lone.step(
        at(2),
        vec![Input::publish(1, drafts(vec![flag(3, at(2))]), None)],
    );
    amend(&mut lone, |text| format!("quorum = 3\n{text}"));
    assert_eq!(after(&mut lone, 0), None);
}

#[test]
fn a_rolled_back_replica_waits_for_a_shown_record_without_a_time_limit() {
    for (memory, wait) in WAITS {
        for shown_after in [0, wait] {
            let (mut lone, lost) = started(10, 1, memory);
            answer(&mut lone, 1..=5);
            after(&mut lone, shown_after);
            let mut shows = lone.knows_nothing(member(5));
            if let Input::Frontier { signed, .. } = &mut shows {
                signed.push(VerifiedHeader::from(&lost));
            }
            lone.step(lone.now, vec![shows]);
            let why = after(&mut lone, DAY);
            assert!(
                matches!(&why, Some(NotSigning::OwnRecordsMissing(it)) if it.head.sequence == 2),
                "{why:?}"
            );
            lone.take(lone.now, &[&lost]);
            assert_eq!(after(&mut lone, 0), None);
        }
    }
}

#[test]
fn a_feed_that_looks_new_waits_ten_minutes_only_if_a_record_turns_up() {
    let (mut lone, _) = started(5, 1, Memory::Lost);
    lone.ledger = MemoryLedger::default();
    lone.reopen_unasked(SigningPrecondition::Careful { last_signed: None });
    answer(&mut lone, 1..=2);
    signs_after(&mut lone, 10);
    let record = RawSigner::new(&lone.consortium, feed(0, 1)).sign(at(0), &[flag(1, at(0))]);
    lone.take(lone.now, &[&record]);
    signs_after(&mut lone, 590);
}

#[test]
fn setting_the_clock_does_not_shorten_the_wait() {
    let (mut lone, _) = started(5, 1, Memory::Lost);
    answer(&mut lone, 1..=2);
    lone.now = lone.now.plus(secs(DAY));
    assert_waits(after(&mut lone, 1), 0, 599);
}

/// Returns the number of the record that m0 signs, if it does.
fn publish(network: &mut Network) -> Option<u64> {
    let ticket = network.publish(member(0), vec![flag(1, network.clock(member(0)))], None);
    let sequence = network.answer(ticket)?.as_ref().ok()?.sequence;
    network.run(secs(2));
    Some(sequence)
}

#[test]
fn a_lost_disk_forks_a_feed_only_if_no_holder_of_the_last_record_answers() {
    // Three of the four others make a record final. m1 and m2 are absent after the loss.
    for (holders, next, forks) in [(3, 3, 0), (2, 2, 1)] {
        let shape = Shape {
            members: 5,
            ..Shape::default()
        };
        let mut network = Network::new(Consortium::new(&shape), Faults::NONE, 1);
        assert_eq!(publish(&mut network), Some(1));
        (holders + 1..5).for_each(|it| network.kill(member(it)));
        assert_eq!(publish(&mut network), Some(2));
        (0..3).for_each(|it| network.kill(member(it)));
        (3..5).for_each(|it| network.restart(member(it)));
        network.restore(member(0), MemoryLedger::default(), Memory::Lost);
        network.run(secs(595));
        assert_eq!(publish(&mut network), None);
        network.run(secs(10));
        assert_eq!(publish(&mut network), Some(next));
        (1..3).for_each(|it| network.restart(member(it)));
        network.run(secs(30));
        assert_eq!(network.replica(member(4)).forked_feeds().count(), forks);
        if forks == 0 {
            agree(&network).expect("they agree");
        }
    }
}
