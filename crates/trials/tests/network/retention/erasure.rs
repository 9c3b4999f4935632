//! Erasure: as if it had never been, destroyed once final, and nothing left out by anybody else.

use interlock_engine::ledger::rows::LogRow;
use interlock_engine::ledger::{Column, Ledger as _, PENDING_ERASURES};
use interlock_engine::local::ManualAction;
use interlock_engine::replica::{
    ActRequest, Effect, Input, JournalEvent, flags_revived_by, record_at, subject_evidence,
};
use interlock_record::{
    Cure, CureKind, Dispute, Erase, EraseGround, Measure, Outcome, Reason, Recall, Resolve, Seen,
    SeenHead, Span, Statement, StatementId, SubjectTag, VerifiedRecord, Withdraw, WithdrawCause,
};
use interlock_trials::checks::{agree, count, journal, journal_is_true, verdicts};
use interlock_trials::consortium::{Consortium, POLICY, Shape, feed, feed_key, member};
use interlock_trials::network::{Faults, Network};

use crate::network::support::world::{Lone, RawSigner, at, flag, flag_of, id, secs, withdraw};
use crate::network::writes::manual_actions::person;

/// A charter that keeps things for ten seconds at least.
pub(crate) fn short() -> Consortium {
    let policy = format!("[limits]\nmin_keep = \"10s\"\n{POLICY}");
    Consortium::new(&Shape {
        policy: &policy,
        ..Shape::default()
    })
}

pub(crate) fn erase(statement: StatementId) -> Statement {
    Statement::Erase(Erase {
        statement,
        ground: EraseGround::Error,
    })
}

fn flags_on(network: &Network, at: u32, subject: u8) -> usize {
    let charters = network.replica(member(at)).charters();
    let known = subject_evidence(
        network.ledger(member(at)),
        charters,
        SubjectTag([subject; 32]),
    );
    known.expect("memory").evidence.flags.len()
}

/// Whether these bytes stand anywhere in a member's ledger.
fn holds(network: &Network, at: u32, bytes: &[u8]) -> bool {
    Column::ALL.iter().any(|column| {
        let rows = network.ledger(member(at)).all(*column);
        rows.expect("memory")
            .iter()
            .any(|(_, value)| value.windows(bytes.len()).any(|window| window == bytes))
    })
}

#[test]
fn its_issuer_erases_a_flag_when_it_was_kept_for_long_enough() {
    let mut network = Network::new(short(), Faults::NONE, 1);
    let mut flags = Vec::new();
    for number in 0..2 {
        let clock = network.clock(member(number));
        let ticket = network.publish(member(number), vec![flag(1, clock)], None);
        let done = network
            .answer(ticket)
            .expect("answered")
            .as_ref()
            .expect("published");
        flags.push(done.statements[0]);
        network.run(secs(1));
    }
    network.run(secs(5));
    let row = record_at(network.ledger(member(2)), feed(0, 1), 1)
        .expect("memory")
        .expect("known");
    let content = row.verified().expect("good").signed().body[0]
        .statement()
        .expect("kept")
        .to_vec();
    assert!(holds(&network, 2, &content));
    // Too early: it means nothing, for good.
    network.publish(member(0), vec![erase(flags[0])], None);
    network.run(secs(6));
    assert_eq!(flags_on(&network, 3, 1), 2);
    network.publish(member(0), vec![erase(flags[0])], None);
    network.run(secs(3));
    for number in 0..4 {
        assert_eq!(
            flags_on(&network, number, 1),
            1,
            "as if it had never been, at m{number}"
        );
        assert!(!verdicts(network.ledger(member(number))).announced(Measure::Lock));
        assert!(holds(&network, number, &content), "not final yet");
    }
    for number in 1..4 {
        network.see(member(number));
        network.run(secs(1));
    }
    for number in 0..4 {
        assert!(!holds(&network, number, &content), "destroyed at m{number}");
        let told = journal(network.ledger(member(number))).iter().any(
            |entry| matches!(&entry.event, JournalEvent::Erased { id, .. } if *id == flags[0]),
        );
        assert!(told, "m{number} tells of it");
        let record = record_at(network.ledger(member(number)), feed(0, 1), 1);
        let record = record
            .expect("memory")
            .expect("its header stays")
            .verified()
            .expect("good");
        assert_eq!(record.id(), row.verified().expect("good").id());
    }
    agree(&network).expect("alike");
}

/// Under rules 1 it is kept as long as any other.
#[test]
fn what_was_withdrawn_as_a_mistake_is_erased_at_once() {
    for (version, cause, kept) in [
        (2, WithdrawCause::Error, 0),
        (2, WithdrawCause::Repaid, 1),
        (1, WithdrawCause::Error, 1),
    ] {
        let policy = POLICY.replace("version = 1", &format!("version = {version}"));
        let shape = Shape {
            policy: &policy,
            ..Shape::default()
        };
        let mut network = Network::new(Consortium::new(&shape), Faults::NONE, 1);
        let say = |network: &mut Network, statement| {
            let ticket = network.publish(member(0), vec![statement], None);
            let answer = network.answer(ticket).expect("answered").clone();
            network.run(secs(1));
            answer.map(|done| done.statements[0])
        };
        let now = network.clock(member(0));
        let wrong = say(&mut network, flag(1, now)).expect("published");
        say(
            &mut network,
            Statement::Withdraw(Withdraw {
                statement: wrong,
                cause,
            }),
        )
        .expect("it is its own");
        let _ = say(&mut network, erase(wrong));
        network.run(secs(5));
        agree(&network).expect("all decide alike");
        assert_eq!(
            flags_on(&network, 2, 1),
            kept,
            "policy version {version}, {cause}"
        );
    }
}

#[test]
fn a_quorum_of_groups_erases_at_any_time_and_fewer_do_not() {
    let mut network = Network::new(Consortium::new(&Shape::default()), Faults::NONE, 2);
    let ticket = network.publish(member(0), vec![flag(1, at(0))], None);
    let done = network
        .answer(ticket)
        .expect("answered")
        .as_ref()
        .expect("published");
    let target = done.statements[0];
    network.run(secs(2));
    for (number, left) in [(1, 1), (2, 1), (3, 0)] {
        network.publish(member(number), vec![erase(target)], None);
        network.run(secs(2));
        assert_eq!(flags_on(&network, 0, 1), left, "after m{number}");
    }
    agree(&network).expect("alike");
}

#[test]
fn a_dispute_can_be_erased_and_a_withdrawal_cannot() {
    let mut network = Network::new(short(), Faults::NONE, 3);
    let ticket = network.publish(member(0), vec![flag(1, at(0))], None);
    let target = network
        .answer(ticket)
        .expect("answered")
        .as_ref()
        .expect("done")
        .statements[0];
    network.run(secs(1));
    let dispute = Statement::Dispute(Dispute {
        flag: target,
        ground: None,
    });
    let ticket = network.publish(member(1), vec![dispute], None);
    let dispute = network
        .answer(ticket)
        .expect("answered")
        .as_ref()
        .expect("done")
        .statements[0];
    network.run(secs(12));
    network.publish(member(1), vec![erase(dispute)], None);
    network.run(secs(2));
    for number in 0..4 {
        let charters = network.replica(member(number)).charters();
        let known = subject_evidence(
            network.ledger(member(number)),
            charters,
            SubjectTag([1; 32]),
        );
        assert!(
            known.expect("memory").evidence.disputes.is_empty(),
            "at m{number}"
        );
    }
    let withdrawal = withdraw(target);
    let ticket = network.publish(member(0), vec![withdrawal], None);
    let withdrawal = network
        .answer(ticket)
        .expect("answered")
        .as_ref()
        .expect("done")
        .statements[0];
    network.run(secs(12));
    let ticket = network.publish(member(0), vec![erase(withdrawal)], None);
    assert!(
        network.answer(ticket).expect("answered").is_err(),
        "nothing that can be erased"
    );
}

fn stripped(record: &VerifiedRecord) -> VerifiedRecord {
    let mut copy = record.clone();
    copy.erase(0);
    copy
}

#[test]
fn whoever_passes_a_record_on_cannot_leave_content_out() {
    let mut lone = Lone::new(short(), feed(0, 1));
    for peer in 1..4 {
        lone.step(
            at(0),
            vec![Input::Heard(member(peer)), Input::Dialled(member(peer))],
        );
    }
    let consortium = lone.consortium.clone();
    let mut signer = RawSigner::new(&consortium, feed(1, 1));
    let record = signer.sign(at(1), &[flag(1, at(0))]);
    let step = lone.step(
        at(2),
        vec![Input::Records {
            from: member(2),
            records: vec![stripped(&record)],
        }],
    );
    let flags = |lone: &Lone| {
        let known = subject_evidence(&lone.ledger, lone.replica.charters(), SubjectTag([1; 32]));
        known.expect("memory").evidence.flags.len()
    };
    assert_eq!(flags(&lone), 0);
    let asked = step.effects.iter().any(
        |effect| matches!(effect, Effect::PullContent { ranges, .. } if ranges[0].range.feed == feed(1, 1)),
    );
    assert!(asked, "somebody else is asked for what is missing");
    lone.step(
        at(200),
        vec![Input::Records {
            from: member(3),
            records: vec![record.clone()],
        }],
    );
    assert_eq!(flags(&lone), 1);
    let row: LogRow = record_at(&lone.ledger, feed(1, 1), 1)
        .expect("memory")
        .expect("it is known");
    assert_eq!(row.verified().expect("good"), record);
    // And once only.
    let step = lone.step(
        at(300),
        vec![Input::Records {
            from: member(3),
            records: vec![record],
        }],
    );
    assert!(step.changes.is_empty());
}

#[test]
fn who_comes_late_closes_the_hole_when_the_erasure_is_final() {
    let mut network = Network::new(short(), Faults::NONE, 4);
    network.partition(&std::collections::BTreeMap::from([(member(3), 1)]));
    let ticket = network.publish(member(0), vec![flag(1, at(0)), flag(2, at(0))], None);
    let target = network
        .answer(ticket)
        .expect("answered")
        .as_ref()
        .expect("done")
        .statements[0];
    network.run(secs(12));
    network.publish(member(0), vec![erase(target)], None);
    network.run(secs(2));
    for number in 1..3 {
        network.see(member(number));
        network.run(secs(1));
    }
    network.heal();
    network.run(Span::from_secs(30));
    assert_eq!((flags_on(&network, 3, 1), flags_on(&network, 3, 2)), (0, 1));
    let holes = network.ledger(member(3)).all(Column::Holes);
    assert!(
        holes.expect("memory").is_empty(),
        "the erasure accounts for it"
    );
    agree(&network).expect("alike");
}

fn publish(network: &mut Network, by: u32, statement: Statement) -> StatementId {
    let ticket = network.publish(member(by), vec![statement], None);
    let id = network
        .answer(ticket)
        .expect("answered")
        .as_ref()
        .expect("published")
        .statements[0];
    network.run(secs(1));
    id
}

/// A charter under which an issuer may erase a mistake at once.
fn with_rules_2() -> Consortium {
    let policy = POLICY.replace("version = 1", "version = 2");
    Consortium::new(&Shape {
        policy: &policy,
        ..Shape::default()
    })
}

#[test]
fn a_late_member_closes_the_hole_of_a_mistake_that_was_erased_early() {
    for is_recalled in [false, true] {
        let mut network = Network::new(with_rules_2(), Faults::NONE, 5);
        network.partition(&std::collections::BTreeMap::from([(member(3), 1)]));
        let mistake = flag_of(|it| it.reason = Reason::Overdue, 1, at(0));
        let mistake = publish(&mut network, 0, mistake);
        let (reason, cause) = (Some(Reason::Overdue), WithdrawCause::Error);
        let recall = Recall {
            from: None,
            to: None,
            rule_version: None,
            reason,
            cause,
        };
        let retraction = if is_recalled {
            Statement::Recall(recall)
        } else {
            withdraw(mistake)
        };
        publish(&mut network, 0, retraction);
        publish(&mut network, 0, erase(mistake));
        for number in 1..3 {
            network.see(member(number));
            network.run(secs(1));
        }
        network.heal();
        network.run(Span::from_secs(60));
        let ledger = network.ledger(member(3));
        for column in [Column::Holes, Column::Awaited] {
            assert_eq!(
                ledger.all(column).expect("memory"),
                [],
                "recalled: {is_recalled}"
            );
        }
        assert_eq!(
            ledger
                .prefix(Column::Meta, PENDING_ERASURES)
                .expect("memory"),
            []
        );
        agree(&network).expect("alike");
    }
}

/// Otherwise an issuer could hide a flag from some members, with an erasure that means nothing.
#[test]
fn a_premature_erasure_keeps_the_hole_open_while_any_group_may_have_the_content() {
    let mut lone = Lone::new(with_rules_2(), feed(0, 1));
    let mut signer = RawSigner::new(&lone.consortium.clone(), feed(1, 1));
    let record = signer.sign(at(1), &[flag(1, at(0))]);
    let premature = signer.sign(at(2), &[erase(id(&record, 0))]);
    let records = |from, records| {
        vec![Input::Records {
            from: member(from),
            records,
        }]
    };
    lone.step(at(3), records(1, vec![stripped(&record), premature]));
    for from in [1, 2] {
        lone.step(at(4), records(from, vec![stripped(&record)]));
    }
    lone.step(at(5), records(3, vec![record]));
    let known = subject_evidence(&lone.ledger, lone.replica.charters(), SubjectTag([1; 32]));
    assert_eq!(known.expect("memory").evidence.flags.len(), 1);
}

fn revived(network: &Network, at: u32, statement: StatementId) -> Vec<StatementId> {
    revived_by(
        network,
        at,
        &Erase {
            statement,
            ground: EraseGround::Law,
        },
    )
}

fn revived_by(network: &Network, at: u32, erase: &Erase) -> Vec<StatementId> {
    let member = member(at);
    let (ledger, charters) = (network.ledger(member), network.replica(member).charters());
    flags_revived_by(ledger, charters, erase, member, network.clock(member)).expect("memory")
}

#[test]
fn replaced_flags_must_be_erased_or_withdrawn_before_their_successor() {
    let mut network = Network::new(with_rules_2(), Faults::NONE, 6);
    let [first, second, last] = [(); 3].map(|()| {
        let now = network.clock(member(0));
        publish(&mut network, 0, flag(1, now))
    });
    assert_eq!(revived(&network, 0, last), [first, second]);
    assert_eq!(
        revived(&network, 0, second),
        [],
        "the last flag still replaces the first"
    );

    // A vote is enough for another member, but the issuer's premature request is not.
    for by in [0, 1] {
        publish(&mut network, by, erase(first));
    }
    assert_eq!(revived(&network, 1, last), [second]);
    assert_eq!(revived(&network, 0, last), [first, second]);

    publish(&mut network, 0, withdraw(second));
    assert_eq!(revived(&network, 0, last), []);
}

#[test]
fn a_dispute_that_caps_or_ends_a_later_flag_is_not_erased_before_it() {
    let mut network = Network::new(with_rules_2(), Faults::NONE, 7);
    let disputed = publish(&mut network, 0, flag(1, at(0)));
    let dispute = Statement::Dispute(Dispute {
        flag: disputed,
        ground: None,
    });
    let dispute = publish(&mut network, 1, dispute);
    let now = network.clock(member(0));
    let renewed = publish(&mut network, 0, flag(1, now));
    assert_eq!(
        revived(&network, 0, disputed),
        [renewed],
        "the dispute is open"
    );
    let upheld = Resolve {
        flag: disputed,
        outcome: Outcome::Upheld,
    };
    publish(&mut network, 0, Statement::Resolve(upheld));
    assert_eq!(revived(&network, 0, disputed), [renewed]);
    assert_eq!(revived(&network, 1, dispute), [disputed, renewed]);
}

#[test]
fn a_cure_loses_its_effect_only_if_it_is_erased_as_an_error() {
    let mut network = Network::new(with_rules_2(), Faults::NONE, 8);
    let overdue = publish(
        &mut network,
        0,
        flag_of(|it| it.reason = Reason::Overdue, 1, at(0)),
    );
    let cure = Cure {
        subject: SubjectTag([1; 32]),
        kind: CureKind::Repaid,
        case_ref: None,
    };
    let cure = publish(&mut network, 0, Statement::Cure(cure));
    assert_eq!(revived(&network, 1, cure), [overdue]);
    assert_eq!(
        revived_by(
            &network,
            1,
            &Erase {
                statement: cure,
                ground: EraseGround::Error
            }
        ),
        []
    );
    publish(&mut network, 1, erase(overdue));
    assert_eq!(
        revived(&network, 1, cure),
        [],
        "it has voted to erase the flag"
    );
}

#[test]
fn an_erasure_that_comes_before_its_flag_waits_for_it() {
    let mut lone = Lone::new(short(), feed(0, 1));
    let consortium = lone.consortium.clone();
    let mut signer = RawSigner::new(&consortium, feed(1, 1));
    let record = signer.sign(at(1), &[flag(1, at(0))]);
    let mut others: Vec<RawSigner> = (1..4)
        .map(|n| RawSigner::new(&consortium, feed(n, 1)))
        .collect();
    others[0] = signer.clone();
    let erases: Vec<_> = others
        .iter_mut()
        .map(|signer| signer.sign(at(5), &[erase(id(&record, 0))]))
        .collect();
    lone.take(at(10), &[&erases[1], &erases[2]]);
    lone.take(at(11), &[&record]);
    lone.take(at(12), &[&erases[0]]);
    let known = subject_evidence(&lone.ledger, lone.replica.charters(), SubjectTag([1; 32]));
    assert!(known.expect("memory").evidence.flags.is_empty());
}

/// Two members lock a subject; the first has its only flag erased, and all that is needed for that
/// comes at once.
#[test]
fn what_is_erased_in_one_step_with_its_finality_is_taken_back_in_the_journal() {
    let mut lone = Lone::new(short(), feed(3, 1));
    let consortium = lone.consortium.clone();
    let mut signers: Vec<RawSigner> = (0..3)
        .map(|n| RawSigner::new(&consortium, feed(n, 1)))
        .collect();
    let flags: Vec<_> = (0..2)
        .map(|n| signers[n].sign(at(0), &[flag(1, at(0))]))
        .collect();
    lone.take(at(0), &flags.iter().collect::<Vec<_>>());
    lone.tick(at(3_000));
    let mut records: Vec<VerifiedRecord> = (0..2)
        .map(|n| signers[n].sign(at(11_000), &[erase(id(&flags[n], 0))]))
        .collect();
    let heads: Vec<SeenHead> = records
        .iter()
        .map(|record| SeenHead {
            feed: record.header().feed,
            sequence: record.header().sequence,
            id: record.id(),
        })
        .collect();
    for signer in &mut signers {
        records.push(signer.sign(
            at(11_100),
            &[Statement::Seen(Seen {
                heads: heads.clone(),
            })],
        ));
    }
    lone.take(at(12_000), &records.iter().collect::<Vec<_>>());
    let told = journal(&lone.ledger);
    let erased = told
        .iter()
        .filter(|entry| matches!(entry.event, JournalEvent::Erased { .. }));
    assert_eq!(erased.count(), 2);
    let revised = told
        .iter()
        .filter(|entry| matches!(entry.event, JournalEvent::Revised { .. }));
    assert_eq!(revised.count(), 1, "{told:?}");
    journal_is_true(&lone.replica, &lone.ledger).expect("whoever follows it knows");
    for column in [Column::Evidence, Column::Decisions, Column::Timers] {
        assert_eq!(
            count(&lone.ledger, column),
            0,
            "nothing is left of it in {column:?}"
        );
    }
}

/// An override is in force on a subject when the last that was said of it is erased.
#[test]
fn what_people_did_about_a_subject_outlives_what_was_said_of_it() {
    let mut lone = Lone::new(short(), feed(3, 1));
    let consortium = lone.consortium.clone();
    let mut signers: Vec<RawSigner> = (0..3)
        .map(|n| RawSigner::new(&consortium, feed(n, 1)))
        .collect();
    let record = signers[0].sign(at(0), &[flag(1, at(0))]);
    lone.take(at(0), &[&record]);
    let act = ManualAction::Override {
        measure: Measure::Freeze,
        until: at(20_000),
    };
    let subject = SubjectTag([1; 32]);
    lone.step(
        at(1_000),
        vec![Input::write(
            1,
            ActRequest::new(subject.into(), act, person()),
        )],
    );
    let erased = signers[0].sign(at(11_000), &[erase(id(&record, 0))]);
    lone.take(at(11_000), &[&erased]);
    let head = SeenHead {
        feed: feed(0, 1),
        sequence: 2,
        id: erased.id(),
    };
    let seen: Vec<_> = signers[1..]
        .iter_mut()
        .map(|signer| {
            signer.sign(
                at(12_000),
                &[Statement::Seen(Seen {
                    heads: vec![head.clone()],
                })],
            )
        })
        .collect();
    lone.take(at(12_000), &seen.iter().collect::<Vec<_>>());
    assert_eq!(count(&lone.ledger, Column::Evidence), 0);
    assert_eq!(
        lone.replica.next_due(&lone.ledger).expect("memory"),
        Some(at(20_000))
    );
    lone.tick(at(20_000));
    journal_is_true(&lone.replica, &lone.ledger).expect("true");
    for column in [Column::Local, Column::Decisions, Column::Timers] {
        assert_eq!(
            count(&lone.ledger, column),
            0,
            "nothing is left of it in {column:?}"
        );
    }
}

/// An erasure that turns out to stand on a void branch, or after its feed's end, means nothing,
/// whichever was known first; and it means something again when the branch does.
#[test]
fn an_erasure_whose_place_counts_no_longer_is_undone() {
    let consortium = short();
    let mut signer = RawSigner::new(&consortium, feed(0, 1));
    let flagged = signer.sign(at(0), &[flag(1, at(0))]);
    let mut other = signer.clone();
    let erased = signer.sign(at(11_000), &[erase(id(&flagged, 0))]);
    let rival = other.sign(at(11_500), &[flag(2, at(0))]);
    let flags = |lone: &Lone| {
        let known = subject_evidence(&lone.ledger, lone.replica.charters(), SubjectTag([1; 32]));
        known.expect("memory").evidence.flags.len()
    };
    for order in [[&flagged, &erased, &rival], [&flagged, &rival, &erased]] {
        let mut lone = Lone::new(consortium.clone(), feed(3, 1));
        for record in order {
            lone.take(at(12_000), &[record]);
        }
        while lone.replica.is_revisiting() {
            lone.tick(at(12_000));
        }
        assert_eq!(flags(&lone), 1, "neither branch is final");
        assert!(verdicts(&lone.ledger).announced(Measure::Review));
        let head = SeenHead {
            feed: feed(0, 1),
            sequence: 2,
            id: erased.id(),
        };
        let seen = |number| {
            let mut signer = RawSigner::new(&consortium, feed(number, 1));
            signer.sign(
                at(12_500),
                &[Statement::Seen(Seen {
                    heads: vec![head.clone()],
                })],
            )
        };
        if order[1].id() == erased.id() {
            lone.take(at(13_000), &[&seen(1), &seen(2)]);
            while lone.replica.is_revisiting() {
                lone.tick(at(13_000));
            }
            assert_eq!(flags(&lone), 0, "the erasure's branch is final");
        }
        journal_is_true(&lone.replica, &lone.ledger).expect("true");
    }
    let signers: Vec<_> = (1..4).map(member).collect();
    let ended = Consortium::amendment(
        &consortium.charter,
        at(11_700),
        |text| {
            let key = format!("key = \"{}\"\n", feed_key(0, 1).public());
            assert!(text.contains(&key));
            let last = format!("last = {{ sequence = 1, id = \"{}\" }}\n", flagged.id());
            text.replace(&key, &format!("{key}{last}"))
        },
        &signers,
    );
    for charter_first in [false, true] {
        let mut lone = Lone::new(consortium.clone(), feed(3, 1));
        let charter = || Input::ApplyCharter {
            ticket: 1,
            charter: ended.clone(),
        };
        lone.take(at(12_000), &[&flagged]);
        if charter_first {
            lone.step(at(12_000), vec![charter()]);
        }
        lone.take(at(12_000), &[&erased]);
        if !charter_first {
            assert_eq!(flags(&lone), 0);
            lone.step(at(12_000), vec![charter()]);
        }
        while lone.replica.is_revisiting() {
            lone.tick(at(12_000));
        }
        assert_eq!(
            flags(&lone),
            1,
            "its feed had ended; charter first: {charter_first}"
        );
        assert!(verdicts(&lone.ledger).announced(Measure::Review));
    }
}
