//! A recall of many flags is carried out over several steps, and comes to what one step would have
//! come to, whatever happens meanwhile.

use interlock_engine::ledger::Column;
use interlock_engine::replica::{JournalEvent, Replica, SigningPrecondition};
use interlock_record::{
    Dispute, Measure, Recall, Statement, SubjectTag, Time, VerifiedRecord, WithdrawCause,
};
use interlock_trials::checks::{Verdicts, journal, journal_is_true, verdicts};
use interlock_trials::consortium::{Consortium, Shape, feed};

use crate::network::support::world::{Lone, RawSigner, at, flag, flag_of, id, withdraw};

/// So many that a step reaches few of them.
const FLAGGED: usize = 1_500;
const FLAGS_A_RECORD: usize = 100;
/// The most subjects that a step may decide on for a recall: 256, and those of another record.
const MOST_DECIDED: usize = 256 + FLAGS_A_RECORD;

fn tag(number: usize) -> SubjectTag {
    let mut tag = [0x5a; 32];
    tag[..8].copy_from_slice(&(number as u64).to_be_bytes());
    SubjectTag(tag)
}

fn recall(from: Option<Time>, to: Option<Time>) -> Statement {
    let cause = WithdrawCause::SystemFault;
    Statement::Recall(Recall {
        from,
        to,
        rule_version: None,
        reason: None,
        cause,
    })
}

/// The flags of two members on everybody, which lock, and the signer of the first member's feed.
fn locked(consortium: &Consortium) -> (RawSigner, Vec<VerifiedRecord>) {
    let mut signers = [0, 1].map(|number| RawSigner::new(consortium, feed(number, 1)));
    let mut records = Vec::new();
    for (step, first) in (0..FLAGGED).step_by(FLAGS_A_RECORD).enumerate() {
        for signer in &mut signers {
            let time = at(step as i64);
            let flags: Vec<Statement> = (first..first + FLAGS_A_RECORD)
                .map(|number| flag_of(|flag| flag.subject = tag(number), 1, time))
                .collect();
            records.push(signer.sign(time, &flags));
        }
    }
    let [first, _] = signers;
    (first, records)
}

fn now() -> Time {
    at(4_000)
}

fn took(consortium: &Consortium, records: &[VerifiedRecord]) -> Lone {
    let mut lone = Lone::new(consortium.clone(), feed(3, 1));
    for record in records {
        lone.take(now(), &[record]);
    }
    lone
}

/// Steps until nothing is left to be done; says how many steps it took.
fn finish(lone: &mut Lone) -> usize {
    let mut steps = 0;
    while lone.replica.is_revisiting() {
        let step = lone.tick(now());
        let decided = step
            .changes
            .iter()
            .filter(|(column, ..)| *column == Column::Decisions);
        assert!(decided.count() <= MOST_DECIDED, "in one step");
        steps += 1;
        assert!(steps < 100, "it does not end");
    }
    journal_is_true(&lone.replica, &lone.ledger).expect("true");
    steps
}

/// How many subjects are locked at present.
fn locks(replica: &Replica) -> u64 {
    replica.standing()[usize::from(Measure::Lock.number())]
}

#[test]
fn a_large_recall_takes_several_steps_and_is_told_once() {
    let consortium = Consortium::new(&Shape::default());
    let (mut signer, records) = locked(&consortium);
    let mut lone = took(&consortium, &records);
    assert_eq!(locks(&lone.replica), FLAGGED as u64);
    let recalled = signer.sign(at(3_000), &[recall(None, None)]);
    let step = lone.take(now(), &[&recalled]);
    let decided = step
        .changes
        .iter()
        .filter(|(column, ..)| *column == Column::Decisions)
        .count();
    assert!(
        (1..=MOST_DECIDED).contains(&decided),
        "{decided} subjects in one step"
    );
    assert_eq!(
        locks(&lone.replica),
        (FLAGGED - decided) as u64,
        "the others are still locked"
    );
    assert!(finish(&mut lone) >= FLAGGED / MOST_DECIDED);
    assert_eq!(locks(&lone.replica), 0);
    let told = journal(&lone.ledger).into_iter().filter(
        |entry| matches!(&entry.event, JournalEvent::Statement { kind, .. } if *kind == "recall"),
    );
    assert_eq!(told.count(), 1);
}

#[test]
fn killed_at_any_step_a_recall_ends_where_it_would_have_ended() {
    let consortium = Consortium::new(&Shape::default());
    let (mut signer, records) = locked(&consortium);
    let recalled = signer.sign(at(3_000), &[recall(Some(at(3)), Some(at(12)))]);
    let begun = || {
        let mut lone = took(&consortium, &records);
        lone.take(now(), &[&recalled]);
        lone
    };
    let mut undisturbed = begun();
    let steps = finish(&mut undisturbed);
    assert_eq!(
        locks(&undisturbed.replica),
        (FLAGGED - 9 * FLAGS_A_RECORD) as u64
    );
    for killed in 0..steps {
        let mut lone = begun();
        (0..killed).for_each(|_| drop(lone.tick(now())));
        // What this step would have changed is lost.
        let inputs = vec![interlock_engine::replica::Input::Tick];
        lone.replica
            .step(&lone.ledger, now(), inputs)
            .expect("memory does not fail");
        lone.reopen_unasked(SigningPrecondition::Careful { last_signed: None });
        finish(&mut lone);
        assert!(lone.ledger == undisturbed.ledger, "killed in step {killed}");
    }
}

/// What a replica decides that takes this record at every possible moment of a recall; the same each time.
fn whenever_it_comes(
    said: impl Fn(&mut RawSigner, &Consortium, &[VerifiedRecord]) -> VerifiedRecord,
) -> Verdicts {
    let consortium = Consortium::new(&Shape {
        feeds: 2,
        ..Shape::default()
    });
    let (mut signer, records) = locked(&consortium);
    let recalled = signer.sign(at(3_000), &[recall(None, None)]);
    let other = said(&mut signer, &consortium, &records);
    let mut before = None;
    for steps in 0..6 {
        let mut lone = took(&consortium, &records);
        lone.take(now(), &[&recalled]);
        (0..steps).for_each(|_| drop(lone.tick(now())));
        lone.take(now(), &[&other]);
        finish(&mut lone);
        let verdicts = verdicts(&lone.ledger);
        assert_eq!(
            before.get_or_insert_with(|| verdicts.clone()),
            &verdicts,
            "after {steps} steps"
        );
    }
    before.expect("it was tried")
}

#[test]
fn what_is_said_meanwhile_counts_as_it_would_have_before_or_after() {
    let last = FLAGGED - 1;
    let later = whenever_it_comes(|signer, _, _| {
        signer.sign(
            at(3_500),
            &[flag_of(|flag| flag.subject = tag(last), 1, at(3_500))],
        )
    });
    let earlier = whenever_it_comes(|_, consortium, _| {
        let mut second_feed = RawSigner::new(consortium, feed(0, 2));
        second_feed.sign(
            at(2_500),
            &[flag_of(|flag| flag.subject = tag(last), 1, at(2_500))],
        )
    });
    assert_ne!(later, earlier, "the recall names one of them");
    whenever_it_comes(|signer, _, records| {
        let flags = &records[records.len() - 2];
        signer.sign(at(3_500), &[withdraw(id(flags, FLAGS_A_RECORD as u32 - 1))])
    });
    whenever_it_comes(|signer, _, _| signer.sign(at(3_500), &[recall(None, Some(at(9)))]));
    whenever_it_comes(|_, consortium, records| {
        let flags = &records[records.len() - 2];
        let dispute = Dispute {
            flag: id(flags, FLAGS_A_RECORD as u32 - 1),
            ground: None,
        };
        RawSigner::new(consortium, feed(2, 1)).sign(at(3_500), &[Statement::Dispute(dispute)])
    });
}

#[test]
fn a_flag_whose_content_comes_after_its_recall_is_recalled() {
    let consortium = Consortium::new(&Shape::default());
    let mut signer = RawSigner::new(&consortium, feed(0, 1));
    let flagged = signer.sign(at(0), &[flag(1, at(0)), flag(2, at(0))]);
    let recalled = signer.sign(at(100), &[recall(None, None)]);
    let other = RawSigner::new(&consortium, feed(1, 1)).sign(at(1), &[flag(1, at(1))]);
    let expected = {
        let mut lone = took(
            &consortium,
            &[flagged.clone(), recalled.clone(), other.clone()],
        );
        finish(&mut lone);
        verdicts(&lone.ledger)
    };
    // A peer passed the record on without the content of its first flag.
    let mut without = flagged.clone();
    without.erase(0);
    let mut lone = took(&consortium, &[without, recalled, other, flagged]);
    finish(&mut lone);
    assert_eq!(verdicts(&lone.ledger), expected);
    assert_eq!(locks(&lone.replica), 0);
}
