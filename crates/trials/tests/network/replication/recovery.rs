//! Restored and new members get all content that their peers have, past every limit of a pull.

use interlock_engine::ledger::{Column, MemoryLedger};
use interlock_engine::replica::{BatchLimits, ContentAnswer, Effect, Input, PullEnd, PullReader};
use interlock_record::{
    Activity, ActivityKind, IdType, Span, Statement, SubjectTag, Time, VerifiedRecord,
};
use interlock_trials::backup::{erase_activities, restored};
use interlock_trials::checks::agree;
use interlock_trials::consortium::{Consortium, POLICY, Shape, feed, member};
use interlock_trials::network::{Faults, Memory, Network};
use interlock_types::claims::RequestedRange;

use crate::network::support::world::{Lone, RawSigner, at, flag_on, secs};

const AGED: Span = Span::from_days(200);

/// The ticket and the ranges of the first pull of missing content.
pub(crate) fn content_pull(effects: &[Effect]) -> Option<(u64, Vec<RequestedRange>)> {
    effects.iter().find_map(|effect| match effect {
        Effect::PullContent { ticket, ranges, .. } => Some((*ticket, ranges.clone())),
        _ => None,
    })
}

fn consortium(members: u32) -> Consortium {
    let policy = POLICY.replace("version = 1", "version = 2");
    Consortium::new(&Shape {
        members,
        feeds: 2,
        policy: &policy,
        ..Shape::default()
    })
}

/// Applications in the second feed of m0, each followed by a flag.
fn applications(consortium: &Consortium, count: u32, observed_at: Time) -> Vec<VerifiedRecord> {
    let mut signer = RawSigner::new(consortium, feed(0, 2));
    let pairs = (0..count).flat_map(|number| {
        let flag = flag_on(number, observed_at);
        let subject = flag.subject().unwrap_or(SubjectTag([0; 32]));
        let (id_type, kind) = (IdType::IdNumber, ActivityKind::Applied);
        [
            Statement::Activity(Activity {
                subject,
                id_type,
                kind,
                observed_at,
                case_ref: None,
                journey: None,
            }),
            flag,
        ]
    });
    pairs
        .map(|statement| signer.sign(signer.earliest(observed_at), &[statement]))
        .collect()
}

fn aged(consortium: &Consortium, count: u32) -> Vec<VerifiedRecord> {
    let mut records = applications(consortium, count, at(0).minus(AGED));
    for record in &mut records {
        erase_activities(record);
    }
    records
}

fn missing(network: &Network, number: u32) -> u64 {
    network.replica(member(number)).missing_statements()
}

#[test]
fn a_restored_member_gets_more_applications_back_than_a_pull_has_ranges() {
    let mut network = Network::new(consortium(2), Faults::NONE, 1);
    let records = applications(network.consortium(), 1_100, at(0));
    network.inject(
        member(0),
        vec![Input::Records {
            from: member(0),
            records,
        }],
    );
    network.run(secs(8));
    let backup = restored(network.ledger(member(1)), &mut erase_activities);
    network.restore(member(1), backup, Memory::Kept);
    assert_eq!(missing(&network, 1), 1_100);
    network.run(secs(5));
    assert_eq!(missing(&network, 1), 0);
    agree(&network).expect("both have the same evidence");
}

#[test]
fn a_new_member_learns_from_a_majority_that_old_applications_are_gone() {
    let mut consortium = consortium(3);
    consortium.limits.pull_statements = 40;
    let mut network = Network::new(consortium, Faults::NONE, 2);
    let records = aged(network.consortium(), 90);
    network.inject(
        member(0),
        vec![Input::Records {
            from: member(0),
            records,
        }],
    );
    network.run(secs(20));
    network.kill(member(1));
    network.restore(member(2), MemoryLedger::default(), Memory::Lost);
    network.run(secs(20));
    let progress = network.replica(member(2)).content_progress(network.now());
    let answers: Vec<_> = progress
        .peers
        .iter()
        .map(|it| (it.member, it.answered))
        .collect();
    assert_eq!(answers, [(member(0), progress.generation)]);
    assert_eq!(progress.missing, 90, "one of two groups is no majority");
    network.restart(member(1));
    network.run(secs(3));
    assert_eq!(missing(&network, 2), 0);
}

/// A member of five that lacks the content of aged applications.
fn joining(records: &[VerifiedRecord]) -> Lone {
    let mut lone = Lone::new(consortium(5), feed(4, 1));
    lone.take(at(0), &records.iter().collect::<Vec<_>>());
    lone
}

fn answer(from: u32, ticket: u64, ended: PullEnd, confirmed: &[RequestedRange]) -> Vec<Input> {
    let confirmed = confirmed
        .iter()
        .map(|it| (it.range.feed, it.range.last))
        .collect();
    vec![Input::ContentPulled {
        from: member(from),
        answer: ContentAnswer {
            ticket,
            ended,
            confirmed,
        },
    }]
}

#[test]
fn confirmations_send_no_record_and_write_nothing_but_the_closed_holes() {
    let records = aged(&consortium(5), 20);
    let (mut lone, peer) = (joining(&records), joining(&records));
    for from in 0..3 {
        let now = at(1_000 + 1_000 * i64::from(from));
        let step = lone.step(now, vec![Input::Dialled(member(from))]);
        let (ticket, ranges) = content_pull(&step.effects).expect("it is asked");
        let mut reader = PullReader::new(ranges.clone(), &BatchLimits::DEFAULT).expect("small");
        assert_eq!(reader.next(&peer.ledger).expect("memory"), None);
        assert_eq!(reader.take_confirmed().len(), ranges.len());
        let step = lone.step(now, answer(from, ticket, PullEnd::Complete, &ranges));
        let written = step.changes.all(Column::Holes).count();
        assert_eq!(
            (written, lone.replica.missing_statements()),
            if from < 2 { (0, 20) } else { (20, 0) }
        );
    }
}

#[test]
fn a_peer_confirms_only_records_that_it_has() {
    let records = aged(&consortium(5), 3);
    let step = joining(&records).step(at(1_000), vec![Input::Dialled(member(0))]);
    let (_, ranges) = content_pull(&step.effects).expect("it is asked");
    let other_branch = applications(&consortium(5), 3, at(-1_000).minus(AGED));
    for (known, confirmed) in [(&records[..4], vec![0, 1]), (&other_branch[..], vec![])] {
        let (peer, limits) = (joining(known), BatchLimits::DEFAULT);
        let mut reader = PullReader::new(ranges.clone(), &limits).expect("small");
        while reader.next(&peer.ledger).expect("memory").is_some() {}
        assert_eq!(reader.take_confirmed(), confirmed);
    }
}

#[test]
fn a_failed_pull_is_no_answer_and_is_repeated() {
    let mut lone = joining(&aged(&consortium(5), 3));
    let state = |lone: &Lone| {
        let progress = lone.replica.content_progress(at(3_000));
        (
            progress.peers[0].answered == progress.generation,
            progress.peers[0].is_stalled,
        )
    };
    let step = lone.step(at(1_000), vec![Input::Dialled(member(0))]);
    let (ticket, ranges) = content_pull(&step.effects).expect("it is asked");
    lone.step(at(1_100), answer(0, ticket, PullEnd::Failed, &ranges));
    assert_eq!(state(&lone), (false, true));
    let (again, same) = content_pull(&lone.tick(at(2_200)).effects).expect("it is asked again");
    assert_eq!(same, ranges);
    lone.step(at(2_300), answer(0, ticket, PullEnd::Complete, &ranges));
    assert_eq!(
        state(&lone),
        (false, true),
        "that was the answer to an earlier pull"
    );
    lone.step(at(2_400), answer(0, again, PullEnd::Complete, &ranges));
    assert_eq!(state(&lone), (true, false));
    assert_eq!(content_pull(&lone.tick(at(12_000)).effects), None);
    assert!(
        content_pull(&lone.tick(at(12_400)).effects).is_some(),
        "it may have the content now"
    );
}

/// Otherwise it could keep a restored node degraded indefinitely.
#[test]
fn a_peer_cannot_prolong_its_pass_by_adding_holes() {
    let records = aged(&consortium(5), 40);
    let mut lone = joining(&records[..8]);
    lone.replica = lone.replica.with_limits(BatchLimits {
        pull_statements: 2,
        ..BatchLimits::DEFAULT
    });
    let generation = lone.replica.content_progress(at(0)).generation;
    let mut step = lone.step(at(1_000), vec![Input::Dialled(member(0))]);
    for (second, more) in (2..).zip(records[8..].chunks(4)).take(3) {
        let Some((ticket, _)) = content_pull(&step.effects) else {
            break;
        };
        lone.take(at(second * 1_000), &more.iter().collect::<Vec<_>>());
        step = lone.step(
            at(second * 1_000),
            answer(0, ticket, PullEnd::Complete, &[]),
        );
    }
    assert!(lone.replica.content_progress(at(4_000)).peers[0].answered >= generation);
}

#[test]
fn a_peer_is_not_stalled_while_it_delivers_and_is_then_asked_only_about_new_holes() {
    let whole = applications(&consortium(5), 5, at(-9_000));
    let mut stripped = whole.clone();
    for record in &mut stripped {
        erase_activities(record);
    }
    let mut lone = joining(&stripped[..8]);
    let step = lone.step(at(1_000), vec![Input::Dialled(member(0))]);
    let (ticket, _) = content_pull(&step.effects).expect("it is asked");
    let is_stalled = |lone: &Lone, ms| lone.replica.content_progress(at(ms)).peers[0].is_stalled;
    assert!(is_stalled(&lone, 7_000));
    lone.step(
        at(5_000),
        vec![Input::Records {
            from: member(0),
            records: whole[..1].to_vec(),
        }],
    );
    assert!(!is_stalled(&lone, 7_000));

    // Its answer confirms nothing.
    lone.step(at(7_000), answer(0, ticket, PullEnd::Complete, &[]));
    let step = lone.step(
        at(8_000),
        vec![Input::Records {
            from: member(0),
            records: stripped[8..].to_vec(),
        }],
    );
    let (_, ranges) = content_pull(&step.effects).expect("there is a new hole");
    assert_eq!(
        ranges.iter().map(|it| it.range.first).collect::<Vec<_>>(),
        [9]
    );
}

#[test]
fn a_trickle_of_content_excuses_a_peer_for_five_minutes() {
    let whole = applications(&consortium(5), 5, at(-9_000));
    let mut stripped = whole.clone();
    for record in &mut stripped {
        erase_activities(record);
    }
    let mut lone = joining(&stripped);
    lone.step(at(1_000), vec![Input::Dialled(member(0))]);
    for (ms, record, is_stalled) in [(299_000, &whole[0], false), (305_000, &whole[2], true)] {
        let missing = lone.replica.missing_statements();
        lone.step(
            at(ms),
            vec![Input::Records {
                from: member(0),
                records: vec![record.clone()],
            }],
        );
        assert!(lone.replica.missing_statements() < missing);
        assert_eq!(
            lone.replica.content_progress(at(ms + 1_000)).peers[0].is_stalled,
            is_stalled
        );
    }
}
