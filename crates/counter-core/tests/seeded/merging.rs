//! After a loss, the states that a member has copied restore its entries in whatever order they return.

use interlock_record::Span;
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{
    Check, Copies, Dispute, Draft, EntryDispute, Fetch, Identifier, Ids, Loan, Person, Put, Update,
};
use interlock_wire::v1::{self, ActivityKind, DisputeGround, IdType, Outcome, WithdrawCause};
use proptest::prelude::*;
use proptest::sample::{Index, select};

use crate::counter::Counter;

const MAX_STEPS: usize = 14;
const KINDS: [ActivityKind; 2] = [ActivityKind::Applied, ActivityKind::Granted];
/// The borrower's documents, the preferred one first.
const DOCUMENTS: [IdType; 2] = [IdType::IdNumber, IdType::Passport];

/// What happens to one borrower's application and loan at acme.
#[derive(Debug, Clone, Copy)]
enum Step {
    Check(IdType),
    Record(ActivityKind, IdType),
    Report {
        document: IdType,
        end: WithdrawCause,
        is_correction: bool,
        reinstates: bool,
    },
    Close(ActivityKind, WithdrawCause),
    Erase(ActivityKind),
    Dispute(DisputeGround),
    Resolve(ActivityKind, Outcome),
    /// A dispute lapses after two of these.
    NextDay,
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn copies_restore_the_counts_and_dispute_results_in_any_order(
        steps in prop::collection::vec(step(), 1..=MAX_STEPS),
        backup: Index,
        order in Just((0..MAX_STEPS).collect::<Vec<_>>()).prop_shuffle(),
    ) {
        assert_restored(&steps, backup.index(steps.len()), &order);
    }
}

#[test]
fn a_loan_that_moves_onto_its_earlier_entry_keeps_that_dispute_closed() {
    let steps = [
        Step::Record(ActivityKind::Granted, IdType::Passport),
        Step::Dispute(DisputeGround::NotMine),
        Step::Close(ActivityKind::Granted, WithdrawCause::Other),
        Step::Record(ActivityKind::Granted, IdType::IdNumber),
        Step::Report {
            document: IdType::Passport,
            end: WithdrawCause::Unspecified,
            is_correction: false,
            reinstates: false,
        },
    ];
    assert_restored(&steps, 0, &[0, 1, 2, 3, 4]);
}

/// Loses all but the first `kept` steps, and then resends the state after each step in this order.
fn assert_restored(steps: &[Step], kept: usize, order: &[usize]) {
    let mut counter = Counter::new();
    let mut backups = Vec::new();
    let mut states = Vec::new();
    for step in steps {
        backups.push(counter.tables.clone());
        perform(*step, &mut counter);
        states.push(copies(&mut counter));
        counter.now += Span::from_secs(600).micros();
    }
    let expected = results(&mut counter.clone());

    counter.tables.restore(backups.swap_remove(kept));
    for state in order.iter().filter_map(|index| states.get(*index)) {
        counter.call("acme", Operation::Resend(state.clone()));
    }
    assert_eq!(results(&mut counter), expected);
}

fn step() -> impl Strategy<Value = Step> {
    use WithdrawCause::{DisputeUpheld, Error, Other, Repaid, Unspecified};
    let kind = || select(&KINDS);
    let document = || select(&DOCUMENTS);
    let end = select(&[Unspecified, Unspecified, Repaid, Other, Error]);
    let cause = select(&[Repaid, Other, Error, DisputeUpheld]);
    let outcome = select(&[Outcome::Upheld, Outcome::Corrected, Outcome::Rejected]);
    prop_oneof![
        2 => document().prop_map(Step::Check),
        2 => (kind(), document()).prop_map(|(kind, document)| Step::Record(kind, document)),
        3 => (document(), end, any::<bool>(), any::<bool>()).prop_map(
            |(document, end, is_correction, reinstates)| Step::Report { document, end, is_correction, reinstates }
        ),
        3 => (kind(), cause).prop_map(|(kind, cause)| Step::Close(kind, cause)),
        1 => kind().prop_map(Step::Erase),
        3 => select(&[DisputeGround::NotMine, DisputeGround::Repaid]).prop_map(Step::Dispute),
        2 => (kind(), outcome).prop_map(|(kind, outcome)| Step::Resolve(kind, outcome)),
        2 => Just(Step::NextDay),
    ]
}

fn perform(step: Step, counter: &mut Counter) {
    let now = counter.now;
    let put = |ids: Vec<Vec<u8>>, action: Action| {
        let update = |id| Update {
            id,
            action: Some(action.clone()),
            queued_at: now,
        };
        Operation::Put(Put {
            updates: ids.into_iter().map(update).collect(),
            ..Put::default()
        })
    };
    let operation = match step {
        Step::Check(document) => check(draft(ActivityKind::Applied, document, now)),
        Step::Record(kind, document) => {
            put(vec![Vec::new()], Action::Record(draft(kind, document, now)))
        }
        Step::Report {
            document,
            end,
            is_correction,
            reinstates,
        } => {
            let loan = Loan {
                draft: Some(draft(ActivityKind::Granted, document, now)),
                as_of: now,
                end: end.into(),
                has_run: true,
                overrules: is_correction,
                is_correction,
                reinstated_at: reinstates.then_some(now),
                ..Loan::default()
            };
            put(vec![Vec::new()], Action::Loan(loan))
        }
        Step::Close(kind, cause) => put(ids(kind), Action::Close(cause.into())),
        Step::Erase(kind) => put(ids(kind), Action::Erase(kind == ActivityKind::Applied)),
        Step::Resolve(kind, outcome) => put(ids(kind), Action::Resolve(outcome.into())),
        Step::Dispute(ground) => Operation::Dispute(Dispute {
            person: Some(person()),
            ground: ground.into(),
            token: now.to_be_bytes().repeat(2),
            ..Dispute::default()
        }),
        Step::NextDay => {
            counter.now += Span::from_days(1).micros();
            return;
        }
    };
    let member = if matches!(step, Step::Dispute(_)) {
        "bolt"
    } else {
        "acme"
    };
    counter.call(member, operation);
}

/// The current state of acme's entries and tombstones.
fn copies(counter: &mut Counter) -> Copies {
    let fetch = Operation::Fetch(Fetch {
        subjects: DOCUMENTS.map(pseudonym).into(),
    });
    let entries = counter
        .call("acme", fetch)
        .copies
        .unwrap_or_default()
        .entries;
    Copies {
        entries,
        tombstones: counter.call("acme", get_all()).tombstones,
    }
}

/// What another lender's check counts, and how the disputes stand.
fn results(counter: &mut Counter) -> (v1::ActivityCounts, v1::Attributes, Vec<EntryDispute>) {
    let mut disputes = Vec::new();
    for entry in counter.call("acme", get_all()).entries {
        disputes.extend(entry.dispute_results());
    }
    let application = draft(ActivityKind::Applied, IdType::IdNumber, counter.now);
    let application = Draft {
        ids: vec![vec![u8::MAX; 32]],
        ..application
    };
    let answer = counter
        .call("bolt", check(application))
        .answer
        .expect("a check is answered");
    (
        answer.counts.expect("counts"),
        answer.attributes.expect("attributes"),
        disputes,
    )
}

fn get_all() -> Operation {
    Operation::Get(Ids {
        ids: KINDS.map(ids).concat(),
        with_tombstones: true,
    })
}

fn check(application: Draft) -> Operation {
    Operation::Check(Check {
        person: Some(person()),
        application: Some(application),
        ..Check::default()
    })
}

/// A case under one document, which may already have an entry under the other.
fn draft(kind: ActivityKind, document: IdType, observed_at: i64) -> Draft {
    let mut ids = ids(kind);
    if document != DOCUMENTS[0] {
        ids.reverse();
    }
    Draft {
        ids,
        subject: pseudonym(document),
        id_type: document.into(),
        kind: kind.into(),
        observed_at,
        documents: DOCUMENTS.map(pseudonym).into(),
        ..Draft::default()
    }
}

fn person() -> Person {
    let identifier = |document: IdType| Identifier {
        id_type: document.into(),
        pseudonyms: vec![pseudonym(document)],
        is_counted: true,
    };
    Person {
        identifiers: DOCUMENTS.map(identifier).into(),
    }
}

/// A case's id under each document.
fn ids(kind: ActivityKind) -> Vec<Vec<u8>> {
    DOCUMENTS
        .map(|document| [kind as u8, document as u8].repeat(16))
        .into()
}

fn pseudonym(document: IdType) -> Vec<u8> {
    vec![document as u8; 32]
}
