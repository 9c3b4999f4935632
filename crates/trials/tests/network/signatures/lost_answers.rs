//! A signer that remembers what it signed, and whose answers get lost: the node asks for the very same
//! record again, and goes on.

mod changes;

use std::sync::{Arc, Mutex};

use interlock_engine::local::Actor;
use interlock_engine::replica::{
    Effect, IdempotencyKey, Input, PublishRefused, Published, Repeated, Replica, ReplicaConfig,
    Seed, SigningPrecondition, Step, own_case_number,
};
use interlock_record::{
    Digest, Dispute, Domain, Header, PendingRequest, PublicKey, Signature, Signer, SigningFailed,
    SigningKey, Statement, record_id,
};
use interlock_trials::checks::records;
use interlock_trials::consortium::{Consortium, Shape, feed, member};
use interlock_types::loans::LoanStatus;

use crate::network::decisions::activities;
use crate::network::support::lender::{Lender, batch, day, overdue, report, reported};
use crate::network::support::world::{Lone, RawSigner, at, drafts, flag_of, flag_on};

/// Signs each number once and the last header again, as a careful signer does.
#[derive(Debug)]
struct Strict {
    key: SigningKey,
    memory: Mutex<Memory>,
    disk: Disk,
}

/// What the node keeps of what it asks for.
#[derive(Debug, Default)]
struct Disk(Mutex<Vec<u8>>);

impl PendingRequest for Disk {
    fn save(&self, request: &[u8]) -> Result<(), SigningFailed> {
        *self.0.lock().expect("nobody panics with it") = request.to_vec();
        Ok(())
    }

    fn load(&self) -> Vec<u8> {
        self.0.lock().expect("nobody panics with it").clone()
    }
}

#[derive(Debug, Default)]
struct Memory {
    last: Option<Vec<u8>>,
    /// What the next questions come to; then all is well.
    ways: Vec<Way>,
}

#[derive(Debug, Clone, Copy)]
enum Way {
    Well,
    /// It signs, and nobody hears of it.
    Lost,
    /// It is not even asked.
    Away,
    /// It will not.
    Refuses,
}

impl Signer for Strict {
    fn public(&self) -> PublicKey {
        self.key.public()
    }

    fn sign(&self, domain: Domain, payload: &[u8]) -> Result<Signature, SigningFailed> {
        let mut memory = self.memory.lock().expect("nobody panics with it");
        let way = if memory.ways.is_empty() {
            Way::Well
        } else {
            memory.ways.remove(0)
        };
        match way {
            Way::Away => return Err(SigningFailed::Unavailable("away".into())),
            Way::Refuses => return Err(SigningFailed::Refused("NO: no".into())),
            Way::Well | Way::Lost => {}
        }
        let header = Header::decode(payload).expect("nodes ask for good headers");
        if let Some(last) = memory.last.as_ref().filter(|last| *last != payload) {
            let before = Header::decode(last).expect("it was one");
            let follows =
                header.sequence == before.sequence + 1 && header.previous == Some(record_id(last));
            if !follows {
                let why = format!(
                    "ALREADY_SIGNED: {} after {}",
                    header.sequence, before.sequence
                );
                return Err(SigningFailed::Refused(why));
            }
        }
        memory.last = Some(payload.to_vec());
        match way {
            Way::Lost => Err(SigningFailed::Unanswered("lost".into())),
            _ => Ok(self.key.sign(domain, payload)),
        }
    }

    fn pending_request(&self) -> Option<&dyn PendingRequest> {
        Some(&self.disk)
    }
}

fn lone() -> (Lone, Arc<Strict>) {
    lone_in(Consortium::new(&Shape::default()))
}

fn lone_in(consortium: Consortium) -> (Lone, Arc<Strict>) {
    let feed = feed(0, 1);
    let (key, memory, disk) = (consortium.key(feed), Mutex::default(), Disk::default());
    let strict = Arc::new(Strict { key, memory, disk });
    let mut lone = Lone::new(consortium, feed);
    start(&mut lone, &strict);
    (lone, strict)
}

/// Starts the node on what its ledger and the signer have.
fn start(lone: &mut Lone, strict: &Arc<Strict>) {
    let opening = lone.consortium.opening(
        lone.feed,
        SigningPrecondition::Careful { last_signed: None },
    );
    let opening = ReplicaConfig {
        signer: strict.clone(),
        ..opening
    };
    lone.replica = Replica::open(&lone.ledger, opening).expect("it opens");
    lone.answered();
}

fn comes(strict: &Strict, ways: &[Way]) {
    strict.memory.lock().expect("nobody panics with it").ways = ways.to_vec();
}

fn asks(ticket: u64, statements: Vec<Statement>) -> Input {
    let key = format!("key {ticket}");
    let request = Some(IdempotencyKey::new(key, Digest([1; 32])));
    Input::publish(ticket, drafts(statements), request)
}

fn answer(step: &Step, ticket: u64) -> Result<Published, PublishRefused> {
    let mut answers = step.effects.iter().filter_map(|effect| match effect {
        Effect::Written {
            ticket: of,
            response,
        } if *of == ticket => response.published(),
        _ => None,
    });
    answers.next_back().expect("it was answered")
}

fn flags(count: u16) -> Vec<Statement> {
    (0..count).map(|n| flag_on(n.into(), at(0))).collect()
}

/// The numbers of the records that are written, and how many statements each has.
fn written(lone: &Lone) -> Vec<(u64, u32)> {
    let all = records(&lone.ledger);
    all.iter()
        .map(|record| (record.header().sequence, record.header().statements))
        .collect()
}

#[test]
fn a_record_whose_signature_got_lost_is_asked_for_again_as_it_was() {
    let (mut lone, strict) = lone();
    comes(&strict, &[Way::Lost]);
    let step = lone.step(at(1), vec![asks(1, flags(1)), asks(2, flags(2))]);
    for ticket in [1, 2] {
        let refused = answer(&step, ticket).expect_err("nothing is written");
        assert!(refused.to_string().contains("may have signed"), "{refused}");
    }
    assert!(step.changes.is_empty());
    // Time goes by: the signer is away, and it is lost again. Nothing else is signed in its place.
    comes(&strict, &[Way::Away, Way::Lost, Way::Away]);
    for ms in [500, 600, 700] {
        let step = lone.step(at(ms), vec![asks(3, flags(4))]);
        assert!(answer(&step, 3).is_err());
        assert!(written(&lone).is_empty());
    }
    // Now it comes through, before what is asked for now. Whoever tries again finds it done.
    let step = lone.step(at(900), vec![asks(2, flags(2)), asks(4, flags(5))]);
    assert_eq!(written(&lone), [(1, 3), (2, 5)]);
    let second = answer(&step, 2).expect("it is done");
    assert_eq!((second.repeated, second.time), (Repeated::Yes, at(1)));
    assert_eq!(answer(&step, 4).expect("it is done").repeated, Repeated::No);
    let step = lone.step(at(901), vec![asks(1, flags(1)), asks(3, flags(4))]);
    assert_eq!(
        answer(&step, 1).expect("it is done").repeated,
        Repeated::Yes
    );
    assert_eq!(
        answer(&step, 3).expect("it was never asked for").repeated,
        Repeated::No
    );
    assert_eq!(written(&lone).len(), 3);
}

#[test]
fn a_write_of_several_records_goes_on_where_it_stopped() {
    for way in [Way::Lost, Way::Away] {
        let (mut lone, strict) = lone();
        comes(&strict, &[Way::Well, way]);
        let step = lone.step(at(1), vec![asks(1, flags(600))]);
        assert!(
            answer(&step, 1).is_err() && step.changes.is_empty(),
            "all or nothing"
        );
        let step = lone.step(at(2), vec![asks(1, flags(600))]);
        let done = answer(&step, 1).expect("it is done");
        assert_eq!((done.repeated, done.statements.len()), (Repeated::Yes, 600));
        assert_eq!(written(&lone), [(1, 256), (2, 256), (3, 88)], "{way:?}");
    }
}

#[test]
fn what_was_not_asked_for_or_is_refused_is_given_up() {
    for way in [Way::Away, Way::Refuses] {
        let (mut lone, strict) = lone();
        comes(&strict, &[way]);
        assert!(answer(&lone.step(at(1), vec![asks(1, flags(1))]), 1).is_err());
        let step = lone.step(at(2), vec![asks(2, flags(2))]);
        assert_eq!(answer(&step, 2).expect("it signs").repeated, Repeated::No);
        assert_eq!(written(&lone), [(1, 2)], "{way:?}");
    }
    // Also where it was lost before: whoever signs no more of it holds nothing up.
    let (mut lone, strict) = lone();
    comes(&strict, &[Way::Lost, Way::Refuses]);
    assert!(answer(&lone.step(at(1), vec![asks(1, flags(1))]), 1).is_err());
    strict.memory.lock().expect("nobody panics with it").last = None;
    let step = lone.step(at(2), vec![asks(2, flags(2))]);
    assert!(answer(&step, 2).is_ok());
    assert_eq!(written(&lone), [(1, 2)]);
}

#[test]
fn a_record_that_came_back_from_others_is_not_asked_for_again() {
    let (mut lone, strict) = lone();
    comes(&strict, &[Way::Lost]);
    assert!(answer(&lone.step(at(1), vec![asks(1, flags(1))]), 1).is_err());
    // The member's standby, say, had written that very place, and the signer with it.
    let consortium = lone.consortium.clone();
    let mut signer = RawSigner::new(&consortium, lone.feed);
    let other = signer.sign(at(2), &flags(3));
    let came = Input::Records {
        from: member(1),
        records: vec![other.clone()],
    };
    lone.step(at(3), vec![came]);
    strict.memory.lock().expect("nobody panics with it").last = Some(other.signed().header.clone());
    let step = lone.step(at(4), vec![asks(2, flags(2))]);
    assert!(answer(&step, 2).is_ok());
    assert_eq!(written(&lone), [(1, 3), (2, 2)]);
}

#[test]
fn what_a_person_asked_for_is_in_the_audit_log_once_it_is_done() {
    let (mut lone, strict) = lone();
    let person = Actor::new("li.na", "C-1", Some(1_000)).expect("a person");
    let attested = |ticket| {
        crate::network::writes::publication::audited(
            ticket,
            drafts(flags(1)),
            Some(IdempotencyKey::new("k".into(), Digest([1; 32]))),
            person.clone(),
        )
    };
    comes(&strict, &[Way::Lost, Way::Lost]);
    let entries = |lone: &Lone| {
        interlock_trials::checks::count(&lone.ledger, interlock_engine::ledger::Column::Audit)
    };
    lone.step(at(1), vec![attested(1)]);
    lone.step(at(2), vec![attested(2)]);
    assert_eq!(entries(&lone), 0);
    let step = lone.step(at(3), vec![attested(3)]);
    assert_eq!(
        answer(&step, 3).expect("it is done").repeated,
        Repeated::Yes
    );
    assert_eq!((entries(&lone), written(&lone).len()), (1, 1));
}

#[test]
fn what_was_asked_for_is_asked_for_again_after_a_crash() {
    for ways in [
        &[Way::Lost][..],
        &[Way::Well, Way::Lost],
        &[Way::Well, Way::Well, Way::Lost],
    ] {
        let (mut lone, strict) = lone();
        comes(&strict, ways);
        assert!(answer(&lone.step(at(1), vec![asks(1, flags(600))]), 1).is_err());
        start(&mut lone, &strict);
        let step = lone.step(at(2), vec![asks(2, flags(2)), asks(1, flags(600))]);
        assert_eq!(
            written(&lone),
            [(1, 256), (2, 256), (3, 88), (4, 2)],
            "{ways:?}"
        );
        let done = answer(&step, 1).expect("it is done");
        assert_eq!((done.repeated, done.statements.len()), (Repeated::Yes, 600));
        assert_eq!(answer(&step, 2).expect("it is done").repeated, Repeated::No);
        // What was written is not asked for again.
        start(&mut lone, &strict);
        assert!(answer(&lone.step(at(3), vec![asks(3, flags(1))]), 3).is_ok());
        assert_eq!(written(&lone).len(), 5);
    }
}

#[test]
fn the_unknown_cases_of_a_request_outlive_a_crash_before_it_is_signed() {
    let (mut lone, strict) = lone();
    comes(&strict, &[Way::Lost]);
    let request = || {
        let key = IdempotencyKey {
            unknown: vec![1],
            ..IdempotencyKey::new("k".into(), Digest([1; 32]))
        };
        vec![Input::publish(1, drafts(flags(1)), Some(key))]
    };
    assert!(answer(&lone.step(at(1), request()), 1).is_err());

    start(&mut lone, &strict);
    let done = answer(&lone.step(at(2), request()), 1).expect("it is done");
    assert_eq!((done.repeated, done.unknown), (Repeated::Yes, vec![1]));
}

#[test]
fn the_case_number_of_a_flag_outlives_a_crash_before_it_is_signed() {
    for is_restarted in [false, true] {
        let policy = activities::policy();
        let shape = Shape {
            policy: &policy,
            ..Shape::default()
        };
        let (mut lone, strict) = lone_in(Consortium::new(&shape));
        comes(&strict, &[Way::Lost]);
        let numbered = || vec![flag_of(|it| it.case_ref = Some("A-1".to_owned()), 1, at(0))];
        assert!(answer(&lone.step(at(1), vec![asks(1, numbered())]), 1).is_err());
        if is_restarted {
            start(&mut lone, &strict);
        }
        let done = answer(&lone.step(at(2), vec![asks(1, numbered())]), 1).expect("it is done");
        assert_eq!(done.repeated, Repeated::Yes);
        let case = own_case_number(&lone.ledger, done.statements[0]).expect("memory");
        assert_eq!(case.as_deref(), Some("A-1"), "restarted: {is_restarted}");
    }
}

#[test]
fn a_signature_that_came_and_was_not_committed_is_asked_for_again() {
    let (mut lone, strict) = lone();
    let person = Actor::new("li.na", "C-1", Some(1_000)).expect("a person");
    let request = Some(IdempotencyKey::new("k".into(), Digest([1; 32])));
    let asked = crate::network::writes::publication::audited(1, drafts(flags(3)), request, person);
    lone.replica
        .step(&lone.ledger, at(1), vec![asked])
        .expect("memory does not fail");
    start(&mut lone, &strict);
    let step = lone.step(at(2), vec![asks(2, flags(1))]);
    assert!(answer(&step, 2).is_ok());
    assert_eq!(written(&lone), [(1, 3), (2, 1)]);
    let audited =
        interlock_trials::checks::count(&lone.ledger, interlock_engine::ledger::Column::Audit);
    assert_eq!(audited, 1, "what the person asked for is done");
}

#[test]
fn what_was_given_up_is_not_done_after_a_start() {
    for way in [Way::Away, Way::Refuses] {
        let (mut lone, strict) = lone();
        comes(&strict, &[way]);
        assert!(answer(&lone.step(at(1), vec![asks(1, flags(1))]), 1).is_err());
        start(&mut lone, &strict);
        assert!(answer(&lone.step(at(2), vec![asks(2, flags(2))]), 2).is_ok());
        assert_eq!(written(&lone), [(1, 2)], "{way:?}");
    }
}

#[test]
fn a_repayment_waits_for_the_flag_whose_signature_was_lost() {
    let lender = Lender::new(3);
    let (lone, strict) = lone_in(lender.lone.consortium);
    let mut lender = Lender { lone, ..lender };
    strict.memory.lock().expect("nobody panics with it").ways = vec![Way::Lost, Way::Away];
    let settled = report(LoanStatus::Settled, 2);
    for (report, is_stored) in [
        (overdue(95, 1), false),
        (settled.clone(), false),
        (settled, true),
    ] {
        let answer = reported(lender.step(vec![Input::write(1, batch(vec![report]))]));
        assert_eq!(
            (answer.is_ok(), lender.loan("L-1").is_some()),
            (is_stored, is_stored)
        );
    }
    assert_eq!(
        (records(&lender.lone.ledger).len(), lender.flags(1)),
        (2, vec![])
    );
}

#[test]
fn the_copy_of_a_dispute_survives_a_signer_failure_and_a_restart() {
    for restarts in [false, true] {
        let lender = Lender::new(3);
        let (lone, strict) = lone_in(lender.lone.consortium);
        let mut lender = Lender { lone, ..lender };
        lender.lone.replica.set_seed(Seed::new([5; 32]));
        let dispute = [Statement::Dispute(Dispute {
            flag: lender.flag_with_phone(),
            ground: None,
        })];
        let record = RawSigner::new(&lender.lone.consortium, feed(1, 1)).sign(lender.now, &dispute);
        comes(&strict, &[Way::Away]);
        lender.lone.take(lender.now, &[&record]);
        assert!(
            lender.lone.tick(lender.now).signed.is_none(),
            "it backs off"
        );
        if restarts {
            start(&mut lender.lone, &strict);
            lender.lone.replica.set_seed(Seed::new([6; 32]));
        }
        lender.lone.tick(day(21));
        lender.now = day(46);
        assert_eq!(
            lender.flags(2),
            [],
            "the flag on the phone lapses; restarts: {restarts}"
        );
    }
}
