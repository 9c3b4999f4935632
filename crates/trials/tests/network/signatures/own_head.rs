//! What a replica makes of signed headers that show more of its own feed than it has: it never signs
//! below them, however long it is cut off, and nobody can make one up.

use std::collections::BTreeMap;

use interlock_engine::ledger::MemoryLedger;
use interlock_engine::replica::{
    Effect, Input, JournalEvent, OWN_FEED_TIMEOUT, PublishRefused, SigningPrecondition, Step,
};
use interlock_record::{
    FeedId, MemberId, Seen, SeenHead, Span, Statement, VerifiedHeader, VerifiedRecord,
};
use interlock_trials::checks::{agree, journal};
use interlock_trials::consortium::{Consortium, Shape, feed, member};
use interlock_trials::network::{Faults, Memory, Network};
use interlock_types::claims::{
    CharterClaim, FrontierCompleteness, HeadClaim, MissingHead, SignedHead,
};
use interlock_types::not_signing::NotSigning;

use crate::network::support::world::{Lone, RawSigner, at, drafts, flag, frontier, secs};

/// Every frame takes so long, to the millisecond.
const DELAY_MS: u32 = 100;
/// After that, nothing that lapses still holds.
const MUCH_LATER: i64 = 1_000_000_000;

/// The first member has signed five records, and starts again with nothing. The others have just
/// answered it, and none of its records has arrived yet.
fn reinstalled() -> Network {
    let slow = Faults {
        least_delay_ms: DELAY_MS,
        most_delay_ms: DELAY_MS,
        ..Faults::NONE
    };
    let mut network = Network::new(Consortium::new(&Shape::default()), slow, 1);
    for number in 0..5 {
        network.publish(
            member(0),
            vec![flag(number, network.clock(member(0)))],
            None,
        );
        network.run(secs(1));
    }
    network.restore(member(0), MemoryLedger::default(), Memory::Lost);
    network.run(Span::from_millis(DELAY_MS + DELAY_MS / 2));
    network
}

/// Has the first member publish a flag; returns the record's number, or why it refuses.
fn publish(network: &mut Network) -> Result<u64, PublishRefused> {
    let ticket = network.publish(member(0), vec![flag(9, network.clock(member(0)))], None);
    let answer = network.answer(ticket).expect("answered at once");
    answer
        .as_ref()
        .map(|done| done.sequence)
        .map_err(Clone::clone)
}

#[test]
fn a_reinstalled_replica_that_is_cut_off_never_signs_below_its_own_head() {
    let mut network = reinstalled();
    network.partition(&BTreeMap::from([(member(0), 1)]));
    for hour in 0..6 {
        let why = publish(&mut network).expect_err("it would fork its own feed");
        let PublishRefused::NotSigning(why) = why else {
            panic!("after {hour} h: {why}");
        };
        assert_eq!(awaited_record(Some(*why)), 5, "after {hour} h");
        if hour == 3 {
            network.restart(member(0));
        }
        network.run(secs(3_600));
    }
    network.heal();
    network.run(secs(5));
    assert_eq!(publish(&mut network), Ok(6), "it has caught up");
    network.calm();
    agree(&network).expect("they agree");
    assert_eq!(network.replica(member(1)).counters().equivocations, 0);
}

/// Records of the first member's feed, signed one after the other.
fn records(consortium: &Consortium, count: i64) -> Vec<VerifiedRecord> {
    let mut signer = RawSigner::new(consortium, feed(0, 1));
    (0..count)
        .map(|n| signer.sign(at(n), &[flag(1, at(n))]))
        .collect()
}

/// A peer announces the head of a feed with its signed header.
fn shows(lone: &Lone, from: MemberId, record: &VerifiedRecord) -> Input {
    let (feed, sequence) = (record.header().feed, record.header().sequence);
    let heads = vec![HeadClaim {
        feed,
        sequence,
        id: record.id(),
    }];
    let charters = CharterClaim::of(lone.replica.charters());
    let extent = FrontierCompleteness::Complete;
    let signed = vec![VerifiedHeader::from(record)];
    Input::Frontier {
        from,
        heads,
        charters,
        extent,
        signed,
    }
}

fn lone() -> Lone {
    Lone::new(Consortium::new(&Shape::default()), feed(0, 1))
}

fn why(lone: &Lone, ms: i64) -> Option<NotSigning> {
    lone.replica.not_signing(at(ms))
}

const fn signed_head(record: &VerifiedRecord) -> SignedHead {
    SignedHead {
        sequence: record.header().sequence,
        id: record.id(),
    }
}

/// The number of the record that the replica has signed, or is said to have, and lacks.
#[track_caller]
fn awaited_record(why: Option<NotSigning>) -> u64 {
    match why {
        Some(NotSigning::OwnRecordsMissing(missing)) => missing.head.sequence,
        Some(NotSigning::OwnRecordsClaimed { sequence, .. }) => sequence,
        other => panic!("{other:?}"),
    }
}

/// The number of the record that provably has the replica's signature, and that keeps it from signing.
#[track_caller]
fn signed_record(why: Option<NotSigning>) -> u64 {
    match why {
        Some(NotSigning::OwnRecordsMissing(missing)) => missing.head.sequence,
        Some(NotSigning::KeyInUse(head)) => head.sequence,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_shown_head_is_kept_outside_the_ledger_and_named_with_who_showed_it() {
    let mut lone = lone();
    let records = records(&lone.consortium, 4);
    let head = signed_head(&records[2]);
    let step = lone.step(at(10), vec![shows(&lone, member(2), &records[2])]);
    assert_eq!(step.signed, Some(head));
    let expected = Some(NotSigning::OwnRecordsMissing(MissingHead {
        head,
        shown_by: Some(member(2)),
        ledger_ends: 0,
    }));
    assert_eq!(why(&lone, MUCH_LATER), expected);
    let step = lone.step(
        at(11),
        vec![
            shows(&lone, member(1), &records[2]),
            shows(&lone, member(1), &records[1]),
        ],
    );
    assert_eq!(step.signed, None, "that is no news");

    // m2 is gone, and the replica restarts.
    lone.reopen_unasked(SigningPrecondition::Careful {
        last_signed: Some(head),
    });
    lone.answered();
    assert_eq!(why(&lone, MUCH_LATER), expected);
    let missing = MissingHead {
        head,
        shown_by: Some(member(2)),
        ledger_ends: 0,
    };
    assert_eq!(lone.replica.missing_head(), Some(missing));
    for record in &records[..3] {
        assert!(why(&lone, MUCH_LATER).is_some());
        lone.take(at(20), &[record]);
    }
    assert_eq!(why(&lone, MUCH_LATER), None);
    // One that is in the ledger changes nothing.
    assert_eq!(
        lone.step(at(21), vec![shows(&lone, member(1), &records[0])])
            .signed,
        None
    );
    assert_eq!(why(&lone, 21), None);
}

#[test]
fn a_record_that_has_to_wait_shows_as_much_as_a_header() {
    let mut lone = lone();
    let mut signer = RawSigner::new(&lone.consortium, feed(0, 1));
    // This node's clock is an hour behind.
    let hour = 3_600_000;
    let records = [hour, hour + 1].map(|ms| signer.sign(at(ms), &[flag(1, at(ms))]));
    let input = Input::Records {
        from: member(1),
        records: records[1..].to_vec(),
    };
    lone.step(at(0), vec![input]);
    assert_eq!(signed_record(why(&lone, hour / 2)), 2);
    lone.take(at(0), &[&records[0]]);
    assert_eq!(signed_record(why(&lone, hour / 2)), 2);
    lone.take(at(hour), &[&records[0], &records[1]]);
    assert_eq!(why(&lone, hour), None);
}

#[test]
fn headers_of_other_feeds_and_claims_without_headers_do_not_last() {
    let shape = Shape {
        feeds: 2,
        ..Shape::default()
    };
    let mut lone = Lone::new(Consortium::new(&shape), feed(0, 1));
    for other in [feed(0, 2), feed(1, 1)] {
        let mut signer = RawSigner::new(&lone.consortium, other);
        let record = signer.sign(at(0), &[flag(1, at(0))]);
        let step = lone.step(at(1), vec![shows(&lone, member(1), &record)]);
        assert_eq!((step.signed, why(&lone, 1)), (None, None), "{other}");
    }
    let records = records(&lone.consortium, 3);
    let claim = HeadClaim {
        feed: feed(0, 1),
        sequence: 3,
        id: records[2].id(),
    };
    let claims = |lone: &Lone| {
        vec![frontier(
            &lone.replica,
            member(1),
            vec![claim],
            FrontierCompleteness::Complete,
        )]
    };
    assert_eq!(lone.step(at(2), claims(&lone)).signed, None);
    let patience = OWN_FEED_TIMEOUT.micros() / 1_000;
    let said = why(&lone, 1 + patience);
    assert!(
        matches!(said, Some(NotSigning::OwnRecordsClaimed { sequence: 3, peer, .. }) if peer == member(1)),
        "{said:?}"
    );
    assert_eq!(why(&lone, 2 + patience), None);
    // Records that arrive prolong it: there may be more.
    lone.take(at(patience), &[&records[0]]);
    assert_eq!(awaited_record(why(&lone, 2 * patience - 1)), 3);
    assert_eq!(why(&lone, 2 * patience), None);
}

#[test]
fn a_forced_start_gives_up_what_it_names_and_nothing_later() {
    let mut lone = lone();
    let records = records(&lone.consortium, 5);
    lone.take(at(5), &[&records[0]]);
    lone.step(at(6), vec![shows(&lone, member(1), &records[3])]);
    let (reason, head) = ("m1 is gone for good".to_owned(), signed_head(&records[3]));
    lone.reopen_unasked(SigningPrecondition::Forced {
        reason: reason.clone(),
        last_signed: Some(head),
    });
    assert_eq!(why(&lone, 7), None);
    let given_up = Some(MissingHead {
        head,
        shown_by: Some(member(1)),
        ledger_ends: 1,
    });
    assert_eq!(lone.replica.given_up(), given_up);
    lone.tick(at(7));
    let last = journal(&lone.ledger).pop().expect("it is journaled").event;
    assert_eq!(last, JournalEvent::SigningForced { reason, given_up });

    for record in [&records[2], &records[3]] {
        lone.step(at(8), vec![shows(&lone, member(1), record)]);
        assert_eq!(lone.replica.missing_head(), None);
    }
    lone.step(at(9), vec![shows(&lone, member(1), &records[4])]);
    assert_eq!(
        awaited_record(why(&lone, MUCH_LATER)),
        5,
        "nobody has given that one up"
    );
}

#[test]
fn a_replica_stops_when_another_process_signs_with_its_key() {
    let mut lone = lone();
    let publish = |lone: &mut Lone, ms: i64| {
        let statements = drafts(vec![flag(1, at(ms))]);
        lone.step(at(ms), vec![Input::publish(1, statements, None)])
            .signed
    };
    let first = publish(&mut lone, 1).expect("it signs");
    // A copy of the node goes on after that record, and others pass it on.
    let mut copy = RawSigner::new(&lone.consortium, feed(0, 1));
    copy.head = lone.replica.heads()[&feed(0, 1)].clone();
    let other = copy.sign(at(2), &[flag(2, at(2))]);
    assert_eq!(other.header().previous, Some(first.id));
    lone.step(
        at(3),
        vec![Input::Records {
            from: member(1),
            records: vec![other.clone()],
        }],
    );
    assert_eq!(lone.replica.signed_elsewhere(), Some(signed_head(&other)));
    assert_eq!(signed_record(why(&lone, MUCH_LATER)), 2);
    assert_eq!(publish(&mut lone, 4), None);

    // Its operator has stopped the copy, and restarts it.
    lone.reopen_unasked(SigningPrecondition::Careful {
        last_signed: Some(first),
    });
    lone.answered();
    assert_eq!(publish(&mut lone, 5).map(|head| head.sequence), Some(3));
    assert_eq!(
        lone.replica.signed_elsewhere(),
        None,
        "its own records are no other's"
    );
}

#[test]
fn returned_records_are_a_new_loss_only_if_they_were_signed_after_the_last_acknowledgement() {
    let mut lone = lone();
    let statements = drafts(vec![flag(1, at(1))]);
    lone.step(at(1), vec![Input::publish(1, statements, None)]);
    let mut lost = RawSigner::new(&lone.consortium, feed(0, 1));
    lost.head = lone.replica.heads()[&feed(0, 1)].clone();
    let mut returns = |lone: &mut Lone, signed_ms: i64, now_ms: i64| {
        let records = vec![lost.sign(at(signed_ms), &[flag(2, at(signed_ms))])];
        let from = member(1);
        lone.step(at(now_ms), vec![Input::Records { from, records }]);
        lone.replica.loss()
    };

    let loss = returns(&mut lone, 2, 10).expect("the step that stores the record marks the loss");
    assert!(loss.degrades);
    assert_eq!(loss.since, Some(at(1).micros()));
    assert_eq!(returns(&mut lone, 3, 11), Some(loss));

    lone.step(at(12), vec![Input::AcknowledgeLoss("early".to_owned())]);
    lone.reopen_unasked(SigningPrecondition::Careful { last_signed: None });
    assert_eq!(returns(&mut lone, 4, 13), None);
    assert!(returns(&mut lone, 14, 20).is_some());
}

/// To whom a step announces the first member's feed, and whether with its signed header.
fn announced(step: &Step, of: FeedId) -> Vec<(Option<MemberId>, bool)> {
    let effects = step.effects.iter().filter_map(|effect| match effect {
        Effect::Announce {
            to, heads, signed, ..
        } if heads.iter().any(|it| it.feed == of) => Some((*to, signed.contains_key(&of))),
        _ => None,
    });
    effects.collect()
}

#[test]
fn a_member_is_shown_its_own_head_when_it_is_reached_and_when_it_claims_less() {
    let consortium = Consortium::new(&Shape::default());
    let own = feed(0, 1);
    let records = records(&consortium, 3);
    let mut other = Lone::new(consortium, feed(1, 1));
    other.take(at(5), &[&records[0], &records[1], &records[2]]);
    let reached = other.step(
        at(6),
        vec![Input::Dialled(member(0)), Input::Dialled(member(2))],
    );
    assert_eq!(
        announced(&reached, own),
        [(Some(member(0)), true), (Some(member(2)), false)]
    );
    assert_eq!(
        announced(&other.tick(at(3_000)), own),
        [(None, false)],
        "not to everybody"
    );

    let less = HeadClaim {
        feed: own,
        sequence: 2,
        id: records[1].id(),
    };
    let equal = HeadClaim {
        feed: own,
        sequence: 3,
        id: records[2].id(),
    };
    let heads = |from, heads, extent| vec![frontier(&other.replica, from, heads, extent)];
    let shown = [(Some(member(0)), true)];
    for (ms, input, expected) in [
        (
            4_000,
            heads(member(0), vec![equal], FrontierCompleteness::Complete),
            &[][..],
        ),
        (
            4_001,
            heads(member(2), vec![less], FrontierCompleteness::Changes),
            &[],
        ),
        (
            4_002,
            heads(member(0), vec![], FrontierCompleteness::Changes),
            &[],
        ),
        (
            4_003,
            heads(member(0), vec![less], FrontierCompleteness::Changes),
            &shown,
        ),
        (
            5_000,
            heads(member(0), vec![less], FrontierCompleteness::Changes),
            &[],
        ),
        (6_003, vec![other.knows_nothing(member(0))], &shown),
    ] {
        assert_eq!(
            announced(&other.step(at(ms), input), own),
            expected,
            "at {ms}"
        );
    }
}

/// Two branches of the first member's own feed, which leave each other after its second record: one
/// has four records, the other six. And what other members say that makes the first one final.
struct Forked {
    lone: Lone,
    short: Vec<VerifiedRecord>,
    long: Vec<VerifiedRecord>,
    seen: Vec<VerifiedRecord>,
}

impl Forked {
    fn new() -> Self {
        let lone = lone();
        let mut signer = RawSigner::new(&lone.consortium, feed(0, 1));
        let shared: Vec<_> = (0..2)
            .map(|n| signer.sign(at(n), &[flag(1, at(n))]))
            .collect();
        let branch = |subject: u8, count: i64| {
            let mut signer = signer.clone();
            let more = (2..2 + count).map(|n| signer.sign(at(n), &[flag(subject, at(n))]));
            shared.iter().cloned().chain(more).collect::<Vec<_>>()
        };
        let (short, long) = (branch(2, 2), branch(3, 4));
        let head = SeenHead {
            feed: feed(0, 1),
            sequence: 4,
            id: short[3].id(),
        };
        let seen = (1..4).map(|number| {
            let mut signer = RawSigner::new(&lone.consortium, feed(number, 1));
            signer.sign(
                at(20),
                &[Statement::Seen(Seen {
                    heads: vec![head.clone()],
                })],
            )
        });
        let seen = seen.collect();
        Self {
            lone,
            short,
            long,
            seen,
        }
    }

    fn take(&mut self, records: &[VerifiedRecord]) {
        self.lone.take(at(100), &records.iter().collect::<Vec<_>>());
        self.lone.tick(at(100));
    }
}

#[test]
fn a_branch_that_a_replica_has_left_is_not_waited_for() {
    let mut forked = Forked::new();
    let (short, long, seen) = (
        forked.short.clone(),
        forked.long.clone(),
        forked.seen.clone(),
    );
    forked.take(&long);
    forked.take(&seen);
    forked.take(&short);
    let heads = forked.lone.replica.heads();
    assert_eq!(
        heads[&feed(0, 1)].id,
        Some(short[3].id()),
        "it has switched to the final branch"
    );
    let last_signed = Some(signed_head(&long[5]));
    forked
        .lone
        .reopen_unasked(SigningPrecondition::Careful { last_signed });
    forked.lone.answered();
    forked.lone.tick(at(200));
    assert_eq!(why(&forked.lone, 200), None);
}

#[test]
fn the_header_of_another_branch_is_waited_for_until_the_branch_is_here() {
    let mut forked = Forked::new();
    let (short, long, seen) = (
        forked.short.clone(),
        forked.long.clone(),
        forked.seen.clone(),
    );
    forked.take(&short);
    forked.take(&seen);
    forked.take(&long[2..3]);
    let lone = &mut forked.lone;
    assert_eq!(lone.replica.counters().equivocations, 1);
    assert_eq!(why(lone, 200), None, "the feed goes on where it is final");
    lone.step(
        at(200),
        vec![Input::Heard(member(1)), Input::Dialled(member(1))],
    );
    // The header alone does not tell on which branch it is.
    let step = lone.step(at(201), vec![shows(lone, member(1), &long[5])]);
    assert_eq!(signed_record(why(lone, 201)), 6);
    let pulled = step.effects.iter().any(|effect| match effect {
        Effect::Pull { ranges, .. } => ranges.iter().any(|it| it.head == Some(long[5].id())),
        _ => false,
    });
    assert!(pulled, "{:?}", step.effects);
    lone.step(
        at(202),
        vec![Input::Records {
            from: member(1),
            records: long[2..].to_vec(),
        }],
    );
    lone.tick(at(203));
    assert_eq!(why(lone, 203 + OWN_FEED_TIMEOUT.micros() / 1_000), None);
}

#[test]
fn the_header_of_another_record_in_a_known_place_proves_a_fork() {
    let mut forked = Forked::new();
    let (short, long) = (forked.short.clone(), forked.long.clone());
    forked.take(&short);
    let lone = &mut forked.lone;
    let step = lone.step(at(200), vec![shows(lone, member(1), &long[2])]);
    assert!(
        step.effects
            .iter()
            .any(|effect| matches!(effect, Effect::SpreadForks { .. }))
    );
    let said = why(lone, 200);
    assert!(
        matches!(&said, Some(NotSigning::FeedForked { sequence: 3, .. })),
        "{said:?}"
    );
}
