//! A member's customers: whatever the platform names and takes back, both directions of the index agree, nothing of the
//! consortium's decisions changes, and nobody waits who need not.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{
    BrakeRow, CustomerCountsRow, CustomerRow, DecisionRow, LocalRow, PepperId, StoredRow, measure,
};
use interlock_engine::ledger::{
    BRAKED, CUSTOMERS, Column, Draft, Ledger as _, MetaKey, reference_of_key, timer_of_key,
};
use interlock_engine::local::{BrakeSettings, LocalSettings};
use interlock_engine::replica::{
    CustomerDraft, CustomerIdentifier, CustomersChange, Input, Write, WriteRequest,
};
use interlock_record::{Measure, Span, SubjectTag};
use interlock_trials::consortium::{Consortium, POLICY, Shape, feed};
use interlock_trials::random_statements::subject;
use proptest::prelude::*;

use crate::network::decisions::simulation::set;
use crate::network::support::world::{Lone, RawSigner, at, flag, id, withdraw};
use crate::network::writes::manual_actions::{person, reviewed};

/// How many people there are, and how many customers.
const SUBJECTS: u8 = 6;
const CUSTOMERS_NAMED: u8 = 4;

#[derive(Debug, Clone)]
enum Op {
    /// Two members flag somebody.
    Lock(u8),
    /// The last flag is taken back.
    Withdraw,
    Add {
        customer: u8,
        tags: BTreeSet<u8>,
        good: bool,
    },
    Remove(u8),
    LookUp(u8),
    AnswerBrake(bool),
    Restart,
}

fn op() -> impl Strategy<Value = Op> {
    let tags = proptest::collection::btree_set(0..SUBJECTS, 1..3);
    prop_oneof![
        4 => (0..SUBJECTS).prop_map(Op::Lock),
        1 => Just(Op::Withdraw),
        4 => (0..CUSTOMERS_NAMED, tags, any::<bool>())
            .prop_map(|(customer, tags, good)| Op::Add { customer, tags, good }),
        1 => (0..CUSTOMERS_NAMED).prop_map(Op::Remove),
        1 => (0..SUBJECTS).prop_map(Op::LookUp),
        1 => any::<bool>().prop_map(Op::AnswerBrake),
        1 => Just(Op::Restart),
    ]
}

fn settings() -> LocalSettings {
    LocalSettings {
        groups: BTreeMap::from([("good".to_owned(), Measure::Review)]),
        brake: Some(BrakeSettings {
            customers: 1,
            within: Span::from_secs(20),
        }),
        ..LocalSettings::default()
    }
}

fn row<R: StoredRow + Default>(lone: &Lone, column: Column, key: &[u8]) -> R {
    let bytes = lone.ledger.get(column, key).expect("memory");
    bytes.map_or_default(|bytes| R::decode(&bytes).expect("a row"))
}

fn local(lone: &Lone, subject: SubjectTag) -> LocalRow {
    row(lone, Column::Local, &subject.0)
}

/// What must hold whatever was done.
fn holds(lone: &Lone) {
    let (mut named, mut counts) = (BTreeSet::new(), BTreeMap::new());
    for (key, value) in lone
        .ledger
        .prefix(Column::Local, CUSTOMERS)
        .expect("memory")
    {
        let reference = reference_of_key(&key).expect("a reference").to_owned();
        let customer = CustomerRow::decode(&value).expect("a row");
        *counts.entry(customer.epoch).or_insert(0) += 1;
        named.extend(customer.tags.iter().map(|tag| {
            let tag = SubjectTag::from_slice(tag).expect("a tag");
            (tag, reference.clone(), customer.group.clone())
        }));
    }
    let known = row::<CustomerCountsRow>(lone, Column::Meta, MetaKey::Customers.bytes());
    assert_eq!(known.by_epoch, counts);
    assert_eq!(*lone.replica.customers(), known);
    assert_eq!(
        known.cohorts.iter().map(|it| it.count).sum::<u64>(),
        known.total()
    );
    let (mut members, mut braked) = (BTreeSet::new(), BTreeSet::new());
    for number in 0..SUBJECTS {
        let subject = subject(number);
        let local = local(lone, subject);
        members.extend(
            local
                .customers
                .iter()
                .map(|it| (subject, it.reference.clone(), it.group.clone())),
        );
        if local.braked.is_some() && local.queued.is_some() {
            braked.insert(subject);
        }
        let decided = row::<DecisionRow>(lone, Column::Decisions, &subject.0);
        let is_good =
            !local.customers.is_empty() && local.customers.iter().all(|it| it.group == "good");
        assert!(
            !is_good || measure(decided.applied) <= Measure::Review,
            "{local:?}"
        );
    }
    assert_eq!(members, named);
    let waiting = lone
        .ledger
        .prefix(Column::Local, BRAKED)
        .expect("memory")
        .into_iter();
    let waiting: BTreeSet<SubjectTag> = waiting
        .filter_map(|(key, _)| SubjectTag::from_slice(&key[BRAKED.len()..]))
        .collect();
    assert_eq!(waiting, braked);
    let brake = row::<BrakeRow>(lone, Column::Meta, MetaKey::Brake.bytes());
    assert_eq!(usize::try_from(brake.waiting), Ok(waiting.len()));
    assert_eq!(brake.engaged_at.is_some(), !waiting.is_empty());
}

/// Once nothing waits to be decided again, strangers are not in the queue.
fn queue_has_no_strangers(lone: &Lone) {
    if lone.replica.customers().by_epoch.is_empty() {
        return;
    }
    for (key, _) in lone.ledger.all(Column::Queue).expect("memory") {
        let (_, subject) = timer_of_key(&key).expect("a key");
        let local = local(lone, subject);
        assert!(
            !local.customers.is_empty() || local.looked_up_at.is_some(),
            "{local:?}"
        );
    }
}

/// The consortium's decisions on everybody.
fn decisions(lone: &Lone) -> Vec<Vec<(i64, u32)>> {
    let decided = |number| {
        let decided = row::<DecisionRow>(lone, Column::Decisions, &subject(number).0);
        let steps = decided.consortium.unwrap_or_default().transitions;
        steps.iter().map(|step| (step.at, step.to)).collect()
    };
    (0..SUBJECTS).map(decided).collect()
}

fn play(policy: &str, ops: Vec<Op>) {
    let shape = Shape {
        policy,
        feeds: 2,
        ..Shape::default()
    };
    let lone = || Lone::new(Consortium::new(&shape), feed(3, 1));
    let (mut lone, mut without) = (lone(), lone());
    set(&mut lone, settings());
    let consortium = lone.consortium.clone();
    let (mut a, mut b) = (
        RawSigner::new(&consortium, feed(0, 1)),
        RawSigner::new(&consortium, feed(1, 1)),
    );
    let mut last = None;
    for (step, op) in (1..).zip(ops) {
        let now = at(step * 1_000);
        match op {
            Op::Lock(number) => {
                let one = a.sign(now, &[flag(number, now)]);
                let two = b.sign(now, &[flag(number, now)]);
                last = Some(id(&two, 0));
                lone.take(now, &[&one, &two]);
                without.take(now, &[&one, &two]);
            }
            Op::Withdraw => {
                if let Some(flag) = last.take() {
                    let back = b.sign(now, &[withdraw(flag)]);
                    lone.take(now, &[&back]);
                    without.take(now, &[&back]);
                }
            }
            Op::Add {
                customer,
                tags,
                good,
            } => {
                let by_tag = |tag| CustomerIdentifier {
                    id_type: None,
                    tags: vec![(1, subject(tag))],
                };
                let customer = CustomerDraft {
                    placeholders: Vec::new(),
                    reference: format!("C-{customer}"),
                    group: if good {
                        "good".to_owned()
                    } else {
                        String::new()
                    },
                    identifiers: tags.into_iter().map(by_tag).collect(),
                    epoch: 1 + u32::from(good),
                    peppers: vec![PepperId {
                        epoch: 1,
                        check: u32::from(customer % 2),
                    }],
                };
                let change = adding(vec![customer]);
                lone.step(now, vec![Input::write(1, change)]);
            }
            Op::Remove(customer) => {
                let change = CustomersChange::Remove(
                    vec![format!("C-{customer}")],
                    interlock_engine::local::Actor::node(),
                );
                lone.step(now, vec![Input::write(1, change)]);
            }
            Op::LookUp(number) => {
                lone.step(now, vec![Input::LookedUp(subject(number))]);
            }
            Op::AnswerBrake(lets_through) => {
                let (person, request) = (person(), None);
                lone.step(
                    now,
                    vec![Input::write(
                        1,
                        WriteRequest {
                            key: request,
                            ..WriteRequest::new(
                                if lets_through {
                                    Write::ReleaseBrake
                                } else {
                                    Write::KeepBraked
                                },
                                person,
                            )
                        },
                    )],
                );
            }
            Op::Restart => set(&mut lone, settings()),
        }
        holds(&lone);
        // Whatever follows has happened before the next.
        for ms in [400, 800] {
            lone.tick(at(step * 1_000 + ms));
            without.tick(at(step * 1_000 + ms));
            holds(&lone);
        }
        queue_has_no_strangers(&lone);
        assert_eq!(decisions(&lone), decisions(&without));
    }
}

/// An ordinary registration.
pub(crate) fn adding(customers: Vec<CustomerDraft>) -> CustomersChange {
    let kind = interlock_engine::local::RegistrationKind::Update;
    CustomersChange::Add {
        customers,
        kind,
        person: person(),
    }
}

#[test]
fn after_a_conflict_a_start_restores_the_counts_that_the_stored_row_lacks() {
    let mut lone = Lone::new(Consortium::new(&Shape::default()), feed(0, 1));
    // Whether the registration counts as a change.
    let register = |lone: &mut Lone, checks: &[u32]| {
        let customer = CustomerDraft {
            placeholders: Vec::new(),
            reference: "C-1".to_owned(),
            group: String::new(),
            identifiers: vec![CustomerIdentifier {
                id_type: None,
                tags: vec![(1, subject(1))],
            }],
            epoch: 1,
            peppers: checks
                .iter()
                .map(|&check| PepperId { epoch: 1, check })
                .collect(),
        };
        let step = lone.step(at(5), vec![Input::write(1, adding(vec![customer]))]);
        format!("{:?}", step.effects).contains(" changed: 1")
    };
    register(&mut lone, &[]);
    assert!(!register(&mut lone, &[1]), "an upgrade changes no customer");
    holds(&lone);
    assert!(register(&mut lone, &[1, 2]));
    let charters = lone.consortium.rival_rotations([at(1), at(2)]).into();
    lone.step(
        at(5),
        vec![Input::Charters {
            from: feed(1, 1).member,
            charters,
        }],
    );
    register(&mut lone, &[]);
    assert!(
        register(&mut lone, &[1]),
        "it ends the doubt about a row without peppers"
    );

    let counts = lone.replica.customers().clone();
    let mut draft = Draft::new(&lone.ledger);
    draft.put(
        MetaKey::Customers.bytes(),
        &CustomerCountsRow {
            cohorts: Vec::new(),
            ..counts.clone()
        },
    );
    let changes = draft.into_changes();
    lone.ledger.commit(&changes);
    lone.reopen();
    assert_eq!(*lone.replica.customers(), counts);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn customers_are_known_both_ways_and_change_no_decision_of_the_consortium(
        ops in proptest::collection::vec(op(), 1..24),
        is_reviewed in any::<bool>(),
    ) {
        let policy = if is_reviewed { reviewed() } else { POLICY.to_owned() };
        play(&policy, ops);
    }
}
