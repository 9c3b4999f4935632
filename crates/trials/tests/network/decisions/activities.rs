//! Applications and loans in the feeds: signed by no replica, counted alike by all, and gone when they are
//! too old.

use interlock_engine::ledger::{Column, EXPIRIES, Ledger as _, evidence_of};
use interlock_engine::replica::{
    BatchLimits, ContentAnswer, Effect, IdempotencyKey, Input, JournalEvent, PublishRefused,
    Published, PullEnd, Repeated, SaltedDraft, own_case_number,
};
use interlock_record::{
    Activity, ActivityKind, Digest, Dispute, Erase, EraseGround, IdType, Measure, MemberId,
    Outcome, Resolve, Span, Statement, StatementId, Time, Withdraw, WithdrawCause,
};
use interlock_trials::checks::{agree, journal};
use interlock_trials::consortium::{Consortium, POLICY, Shape, feed, member};
use interlock_trials::network::{Faults, Network};
use interlock_trials::random_statements::subject;

use crate::network::replication::recovery::content_pull;
use crate::network::support::world::{Lone, RawSigner, at, drafts, flag, id, secs};
use crate::network::writes::publication::done;

const DAY_MS: i64 = 86_400_000;

pub(crate) fn policy() -> String {
    let rule = "[[policy.activity]]\nkind = \"APPLIED\"\nwithin = \"30d\"\nlenders = 3\nmeasure = \"REVIEW\"\n";
    POLICY.replace("version = 1", "version = 2") + rule
}

fn network() -> Network {
    let policy = policy();
    Network::new(
        Consortium::new(&Shape {
            feeds: 2,
            policy: &policy,
            ..Shape::default()
        }),
        Faults::NONE,
        3,
    )
}

fn lone() -> Lone {
    let policy = policy();
    let shape = Shape {
        members: 2,
        policy: &policy,
        ..Shape::default()
    };
    Lone::new(Consortium::new(&shape), feed(0, 1))
}

pub(crate) fn applied(number: u8, case: &str, observed_at: Time) -> Statement {
    Statement::Activity(Activity {
        subject: subject(number),
        id_type: IdType::IdNumber,
        kind: ActivityKind::Applied,
        observed_at,
        case_ref: Some(case.to_owned()),
        journey: None,
    })
}

fn say(network: &mut Network, who: u32, statement: Statement) -> Published {
    let ticket = network.publish(member(who), vec![statement], None);
    network
        .answer(ticket)
        .expect("at once")
        .clone()
        .expect("a good statement")
}

/// Another machine of the member, with an earlier release, publishes an application.
fn apply_at(network: &mut Network, who: u32) -> StatementId {
    let now = network.clock(member(who));
    let mut signer = RawSigner::new(network.consortium(), feed(who, 2));
    let record = signer.sign(now, &[applied(1, "A-1", now)]);
    let application = id(&record, 0);
    let input = Input::Records {
        from: member(who),
        records: vec![record],
    };
    network.inject(member(who), vec![input]);
    application
}

fn announced(network: &Network, who: MemberId) -> Vec<Measure> {
    let events = journal(network.ledger(who)).into_iter();
    let told = events.filter_map(|entry| match entry.event {
        JournalEvent::Announced(decided) => Some(decided.to),
        _ => None,
    });
    told.collect()
}

#[test]
fn three_lenders_are_counted_at_every_node_and_the_journal_names_none() {
    let mut network = network();
    let ids = [0, 1, 2].map(|who| apply_at(&mut network, who));
    network.run(secs(4));
    for who in network.members() {
        assert_eq!(announced(&network, who), [Measure::Review], "{who}");
    }
    // Somebody else's objection, and the answers: the journal tells whose they are, but not about whom.
    say(
        &mut network,
        3,
        Statement::Dispute(Dispute {
            flag: ids[0],
            ground: None,
        }),
    );
    network.run(secs(1));
    say(
        &mut network,
        0,
        Statement::Resolve(Resolve {
            flag: ids[0],
            outcome: Outcome::Corrected,
        }),
    );
    let cause = WithdrawCause::Repaid;
    say(
        &mut network,
        1,
        Statement::Withdraw(Withdraw {
            statement: ids[1],
            cause,
        }),
    );
    network.run(secs(4));
    agree(&network).expect("all decide alike");
    for who in network.members() {
        assert_eq!(
            announced(&network, who),
            [Measure::Review, Measure::None],
            "{who}"
        );
        for entry in journal(network.ledger(who)) {
            if let JournalEvent::Statement { kind, subject, .. } = entry.event {
                assert_ne!(kind, "activity");
                assert_eq!(subject, None, "{kind}");
            }
        }
    }
}

#[test]
fn an_objection_is_open_where_it_must_be_answered_and_nowhere_else() {
    let mut network = network();
    let id = apply_at(&mut network, 0);
    network.run(secs(4));
    say(
        &mut network,
        2,
        Statement::Dispute(Dispute {
            flag: id,
            ground: None,
        }),
    );
    network.run(secs(1));
    let open = |network: &Network, who: u32| {
        network
            .ledger(member(who))
            .all(Column::Disputes)
            .expect("memory")
            .len()
    };
    assert_eq!([0, 1, 2].map(|who| open(&network, who)), [1, 0, 0]);
    let again = network.publish(
        member(1),
        vec![Statement::Dispute(Dispute {
            flag: id,
            ground: None,
        })],
        None,
    );
    let refused = network
        .answer(again)
        .expect("at once")
        .clone()
        .expect_err("it is settled once");
    assert!(
        matches!(refused, PublishRefused::NoSuchDispute { .. }),
        "{refused:?}"
    );
    let outcome = Outcome::Rejected;
    say(
        &mut network,
        0,
        Statement::Resolve(Resolve { flag: id, outcome }),
    );
    network.run(secs(1));
    assert_eq!([0, 1, 2].map(|who| open(&network, who)), [0; 3]);
}

fn publish(lone: &mut Lone, ms: i64, drafts: Vec<SaltedDraft>) -> Published {
    let ask = Input::publish(1, drafts, None);
    done(&lone.step(at(ms), vec![ask]), 1).clone()
}

#[test]
fn a_request_with_an_application_is_refused_whole() {
    let mut lone = lone();
    let mixed = drafts(vec![flag(1, at(0)), applied(1, "A-1", at(0))]);
    let step = lone.step(at(0), vec![Input::publish(1, mixed, None)]);
    let refused = step.effects.iter().find_map(|effect| match effect {
        Effect::Written { response, .. } => response.published()?.err(),
        _ => None,
    });
    assert_eq!(refused, Some(PublishRefused::Activity));
    assert_eq!(interlock_trials::checks::records(&lone.ledger).len(), 0);
}

/// The case number that a node has of an activity.
fn case(lone: &Lone, id: StatementId) -> Option<String> {
    own_case_number(&lone.ledger, id).expect("memory")
}

#[test]
fn its_case_number_stays_at_its_own_node_and_goes_with_it() {
    let mut lone = lone();
    let two = [applied(1, "A-4711", at(0)), applied(2, "B-4711", at(0))];
    let ids = lone.sign_activity(at(0), two);
    assert_eq!(case(&lone, ids[0]).as_deref(), Some("A-4711"));
    assert_eq!(case(&lone, ids[1]).as_deref(), Some("B-4711"));
    let rows = |lone: &Lone| lone.ledger.all(Column::Targets).expect("memory");
    let bytes: Vec<usize> = rows(&lone).iter().map(|(_, value)| value.len()).collect();
    assert_eq!(bytes, [6, 6], "it takes no more than its own bytes");
    assert!(
        rows(&lone)
            .iter()
            .all(|(_, value)| !value.ends_with(b"4711")),
        "it is sealed"
    );
    let record = interlock_trials::checks::records(&lone.ledger).remove(0);
    let mut other = Lone::new(lone.consortium.clone(), feed(1, 1));
    other.take(at(1_000), &[&record]);
    assert_eq!(case(&other, ids[0]), None);
    lone.tick(at(91 * DAY_MS));
    assert_eq!((case(&lone, ids[0]), rows(&lone).len()), (None, 0));
}

/// Nothing was known that the request names, which it is told again although something is known by then.
#[test]
fn a_repeated_request_gets_the_same_answer_where_there_was_nothing_to_write() {
    let mut lone = lone();
    let ask = |statements: Vec<SaltedDraft>, unknown: Vec<u32>| {
        Input::publish(
            1,
            statements,
            Some(IdempotencyKey {
                unknown,
                ..IdempotencyKey::new("k".to_owned(), Digest([1; 32]))
            }),
        )
    };
    let first = done(&lone.step(at(0), vec![ask(Vec::new(), vec![0, 2])]), 1).clone();
    assert_eq!(
        (&first.unknown[..], first.repeated),
        (&[0, 2][..], Repeated::No)
    );
    let later = drafts(vec![flag(1, at(0))]);
    let again = done(&lone.step(at(10), vec![ask(later, Vec::new())]), 1).clone();
    assert_eq!(
        again,
        Published {
            repeated: Repeated::Yes,
            ..first
        }
    );
}

#[test]
fn what_is_too_old_to_count_is_destroyed_and_that_is_no_news() {
    let mut lone = lone();
    let mixed = vec![
        applied(1, "A-1", at(0)),
        flag(1, at(0)),
        applied(2, "A-2", at(0)),
    ];
    let ids = lone.sign_activity(at(0), mixed);
    let erase = Statement::Erase(Erase {
        statement: ids[0],
        ground: EraseGround::Law,
    });
    let ask = Input::publish(1, drafts(vec![erase]), None);
    let step = lone.step(at(10), vec![ask]);
    assert!(matches!(
        &step.effects[..],
        [Effect::Written { response, .. }, ..] if matches!(response.published(), Some(Err(PublishRefused::NotEntitled { .. })))
    ));
    let kept = |lone: &Lone, number| {
        evidence_of(&lone.ledger, subject(number))
            .expect("memory")
            .unwrap_or_default()
            .statements
            .len()
    };
    lone.tick(at(90 * DAY_MS));
    assert_eq!(
        (kept(&lone, 1), kept(&lone, 2)),
        (2, 1),
        "its last day is not over"
    );
    let entries = journal(&lone.ledger).len();
    let step = lone.tick(at(91 * DAY_MS));
    assert_eq!((kept(&lone, 1), kept(&lone, 2)), (1, 0), "the flag stays");
    let purged = |column, key: &[u8]| {
        let row = (column, key.to_vec());
        step.effects
            .iter()
            .any(|it| matches!(it, Effect::Destroy(it) if it.rows.contains(&row)))
    };
    assert!(purged(Column::Log, &1u64.to_be_bytes()) && purged(Column::Evidence, &subject(2).0));
    assert!(
        !purged(Column::Log, &[]),
        "the rest of the log stays as it is"
    );
    assert_eq!(
        journal(&lone.ledger).len(),
        entries,
        "nothing is journaled of it"
    );
    let holes = lone.ledger.all(Column::Holes).expect("memory");
    assert!(
        holes.iter().all(|(key, _)| !key.starts_with(EXPIRIES)),
        "{holes:?}"
    );
    let nothing = lone.tick(at(91 * DAY_MS + 1_000));
    assert!(
        nothing
            .effects
            .iter()
            .all(|it| !matches!(it, Effect::Destroy(_)))
    );
}

#[test]
fn ageing_is_budgeted_by_statements_however_they_were_batched() {
    for batch in [1, 250] {
        let mut lone = lone();
        for first in (0..500).step_by(batch) {
            let some =
                (first..first + batch).map(|n| applied((n % 250) as u8, &format!("A-{n}"), at(0)));
            lone.sign_activity(at(first as i64), some.collect::<Vec<_>>());
        }
        let mut ticks = 0;
        while ticks == 0 || lone.replica.is_erasing() {
            lone.tick(at(92 * DAY_MS));
            ticks += 1;
        }
        assert!(ticks <= 2, "{ticks} ticks for batches of {batch}");
        assert_eq!(lone.ledger.all(Column::Evidence).expect("memory"), []);
    }
}

#[test]
fn content_that_is_old_and_missing_at_most_members_is_not_asked_for_for_ever() {
    let policy = policy();
    let consortium = Consortium::new(&Shape {
        members: 5,
        policy: &policy,
        ..Shape::default()
    });
    let mut author = Lone::new(consortium.clone(), feed(0, 1));
    let ids = author.sign_activity(at(0), [applied(1, "A-1", at(0)), flag(1, at(0))]);
    let close = Withdraw {
        statement: ids[0],
        cause: WithdrawCause::Error,
    };
    publish(&mut author, 1_000, drafts(vec![Statement::Withdraw(close)]));
    let mut records = interlock_trials::checks::records(&author.ledger);
    records[0].erase(0);
    let mut joined = Lone::new(consortium, feed(1, 1));
    let later = at(200 * DAY_MS);
    joined.take(later, &records.iter().collect::<Vec<_>>());
    let rows = |lone: &Lone, column| {
        lone.ledger
            .range(column, &[], EXPIRIES, 9)
            .expect("memory")
            .len()
    };
    let awaited = |lone: &Lone| lone.ledger.all(Column::Awaited).expect("memory").len();
    joined.tick(later);
    assert_eq!((rows(&joined, Column::Holes), awaited(&joined)), (1, 1));
    assert_eq!(joined.replica.missing_statements(), 1);
    // One member alone, however often it sends it, cannot make content disappear here.
    for from in [0, 0, 0, 0, 2] {
        let again = Input::Records {
            from: member(from),
            records: vec![records[0].clone()],
        };
        joined.step(later, vec![again]);
        assert_eq!(
            rows(&joined, Column::Holes),
            1,
            "two of four others lack it"
        );
    }
    joined.step(
        later,
        vec![Input::Records {
            from: member(3),
            records: vec![records[0].clone()],
        }],
    );
    joined.tick(later);
    assert_eq!((rows(&joined, Column::Holes), awaited(&joined)), (0, 0));
    assert_eq!(joined.replica.missing_statements(), 0);
}

/// What was decided while they counted stays as it was said.
#[test]
fn what_applications_had_brought_about_is_not_revised_when_they_are_destroyed() {
    let policy = policy();
    let consortium = Consortium::new(&Shape {
        members: 4,
        policy: &policy,
        ..Shape::default()
    });
    let mut reader = Lone::new(consortium.clone(), feed(3, 1));
    for who in 0..3 {
        let mut lender = Lone::new(consortium.clone(), feed(who, 1));
        lender.sign_activity(at(0), [applied(1, "A-1", at(0))]);
        let record = interlock_trials::checks::records(&lender.ledger).remove(0);
        reader.take(at(1_000), &[&record]);
    }
    reader.tick(at(31 * DAY_MS));
    let before = journal(&reader.ledger);
    let measures = before.iter().filter_map(|entry| match &entry.event {
        JournalEvent::Announced(decided) => Some(decided.to),
        _ => None,
    });
    assert_eq!(
        measures.collect::<Vec<_>>(),
        [Measure::Review, Measure::None]
    );
    let step = reader.tick(at(91 * DAY_MS));
    assert!(
        step.effects
            .iter()
            .any(|it| matches!(it, Effect::Destroy(_)))
    );
    assert_eq!(journal(&reader.ledger), before);
}

/// A member's old loans are gone everywhere, and a restored node lacks them for good.
#[test]
fn what_nobody_has_any_more_keeps_no_other_content_waiting() {
    let policy = policy();
    let consortium = Consortium::new(&Shape {
        members: 2,
        policy: &policy,
        ..Shape::default()
    });
    let mut author = Lone::new(consortium.clone(), feed(0, 1));
    for record in 0..18 {
        let many = (0..250).map(|n| applied(n, &format!("A-{record}"), at(record)));
        author.sign_activity(at(record), many.collect::<Vec<_>>());
    }
    let mut records = interlock_trials::checks::records(&author.ledger);
    for record in &mut records {
        (0..250).for_each(|index| record.erase(index));
    }
    let mut restored = Lone::new(consortium, feed(1, 1));
    let limits = BatchLimits {
        pull_statements: 900,
        ..BatchLimits::DEFAULT
    };
    restored.replica = restored.replica.with_limits(limits);
    restored.take(at(1_000), &records.iter().collect::<Vec<_>>());
    let mut asked = std::collections::BTreeSet::new();
    let mut step = restored.step(at(2_000), vec![Input::Dialled(member(0))]);
    let mut now = at(2_000);
    while let Some((ticket, ranges)) = content_pull(&step.effects) {
        asked.extend(ranges.iter().flat_map(|it| it.range.first..=it.range.last));
        now = now.plus(Span::from_secs(1));
        assert_eq!(
            content_pull(&restored.tick(now).effects),
            None,
            "one pull at a time"
        );
        let answer = ContentAnswer {
            ticket,
            ended: PullEnd::Complete,
            confirmed: Vec::new(),
        };
        step = restored.step(
            now,
            vec![Input::ContentPulled {
                from: member(0),
                answer,
            }],
        );
    }
    assert_eq!(now, at(7_000), "five pages");
    assert_eq!(asked, (1..=18).collect());
}
