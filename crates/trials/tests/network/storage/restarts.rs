//! A replica that is opened on a current ledger continues where its predecessor stopped.

use std::cell::Cell;

use interlock_engine::ledger::rows::{DecisionRow, IndexRow, StoredRow as _, measure};
use interlock_engine::ledger::{
    BRAKE_WINDOW, Column, Draft, Ledger, LedgerError, MemoryLedger, Row,
};
use interlock_engine::local::{BrakeSettings, LocalSettings};
use interlock_engine::replica::{
    CustomerDraft, CustomerIdentifier, CustomersChange, Effect, Input, MAX_FLAGS_ON_SUBJECT_A_DAY,
    PublishRefused, Published, Replica, SEEN_EVERY, SigningPrecondition, head_of,
};
use interlock_record::{FeedId, Measure, Seen, SeenHead, Statement, Time};
use interlock_trials::consortium::{Consortium, Shape, feed};
use interlock_trials::random_statements::subject;
use interlock_types::claims::SignedHead;
use interlock_types::not_signing::NotSigning;

use crate::network::support::world::{
    Lone, RawSigner, at, drafts, flag, flag_on, id, secs, withdraw,
};

const DAY: i64 = 86_400_000;

fn replica(quota: Option<(u64, &str)>) -> Lone {
    Lone::new(
        Consortium::new(&Shape {
            quota,
            ..Shape::default()
        }),
        feed(3, 1),
    )
}

/// Replaces the replica as a takeover does. No peer has answered the new one.
fn take_over(lone: &mut Lone, settings: LocalSettings, last_run: Time) {
    let last_signed = head_of(&lone.ledger, lone.feed).expect("memory does not fail");
    let opening = lone
        .consortium
        .opening(lone.feed, SigningPrecondition::Resumed { last_signed });
    lone.replica = Replica::open(&lone.ledger, opening)
        .and_then(|replica| replica.with_settings(&lone.ledger, settings))
        .expect("opens")
        .with_last_run(Some(last_run));
}

fn resume(lone: &mut Lone) {
    take_over(lone, LocalSettings::default(), lone.now);
}

fn publish(
    lone: &mut Lone,
    now: Time,
    statements: Vec<Statement>,
) -> Result<Published, PublishRefused> {
    let input = Input::publish(1, drafts(statements), None);
    let answer = lone
        .step(now, vec![input])
        .effects
        .into_iter()
        .find_map(|effect| match effect {
            Effect::Written { response, .. } => response.published(),
            _ => None,
        });
    answer.expect("every request is answered")
}

#[test]
fn it_signs_at_once_after_weeks_without_a_journal_entry() {
    let mut lone = replica(None);
    publish(&mut lone, at(0), vec![flag(1, at(0))]).expect("signed");
    lone.tick(at(DAY));
    lone.tick(at(40 * DAY));
    resume(&mut lone);
    let now = at(40 * DAY + 3_000);
    assert_eq!(
        publish(&mut lone, now, vec![flag(2, now)])
            .expect("signed")
            .sequence,
        2
    );
    assert_eq!(lone.replica.horizon(now), now);
}

#[test]
fn a_clock_far_from_the_predecessors_needs_confirmation() {
    for off in [DAY, -3_600_000] {
        let mut lone = replica(None);
        publish(&mut lone, at(0), vec![flag(1, at(0))]).expect("signed");
        lone.tick(at(DAY));
        lone.tick(at(40 * DAY));
        resume(&mut lone);
        let now = at(40 * DAY + off);
        lone.tick(now);
        assert!(
            matches!(lone.replica.not_signing(now), Some(NotSigning::Clock(_))),
            "{off}"
        );
    }
}

#[test]
fn it_does_not_sign_on_a_ledger_without_its_last_record() {
    let mut lone = replica(None);
    let stale = lone.ledger.clone();
    publish(&mut lone, at(0), vec![flag(1, at(0))]).expect("signed");
    let last_signed: Option<SignedHead> = head_of(&lone.ledger, lone.feed).expect("readable");
    lone.ledger = stale;
    lone.reopen_unasked(SigningPrecondition::Resumed { last_signed });
    assert!(matches!(
        lone.replica.not_signing(at(1)),
        Some(NotSigning::OwnRecordsMissing(_))
    ));
}

#[test]
fn the_daily_limit_of_flags_still_holds() {
    let mut lone = replica(None);
    for ms in 0..i64::try_from(MAX_FLAGS_ON_SUBJECT_A_DAY).expect("small") {
        publish(&mut lone, at(ms), vec![flag(1, at(ms))]).expect("within the limit");
    }
    resume(&mut lone);
    let refused = publish(&mut lone, at(9_000), vec![flag(1, at(9_000))]);
    assert!(
        matches!(refused, Err(PublishRefused::TooManyFlags { .. })),
        "{refused:?}"
    );
}

/// Counts the reads of records.
struct Counting<'a>(&'a MemoryLedger, Cell<usize>);

impl Ledger for Counting<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
        self.1
            .set(self.1.get() + usize::from(column == Column::Log));
        self.0.get(column, key)
    }

    fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<Row>, LedgerError> {
        self.0.range(column, from, to, most)
    }
}

#[test]
fn the_quota_is_restored_from_the_index_or_from_the_records() {
    let mut lone = replica(Some((1_000, "600s")));
    for number in 0..700 {
        let now = at(i64::from(number) * 1_000);
        publish(&mut lone, now, vec![flag_on(number, now)]).expect("signed");
    }
    let used = |lone: &Lone| {
        lone.replica
            .quota_use(lone.now)
            .expect("it has a quota")
            .used
    };
    assert_eq!(used(&lone), 600);
    let counting = Counting(&lone.ledger, Cell::new(0));
    let opening = lone.consortium.opening(
        lone.feed,
        SigningPrecondition::Resumed { last_signed: None },
    );
    lone.replica = Replica::open(&counting, opening).expect("opens");
    assert!(
        counting.1.get() < 5,
        "{} records were read",
        counting.1.get()
    );
    assert_eq!(used(&lone), 600);

    let mut draft = Draft::new(&lone.ledger);
    for (key, value) in lone
        .ledger
        .all(Column::Index)
        .expect("readable")
        .into_iter()
        .take(400)
    {
        let index = IndexRow::decode(&value).expect("a valid row");
        draft.put(
            key,
            &IndexRow {
                time: None,
                flags: 0,
                ..index
            },
        );
    }
    let changes = draft.into_changes();
    lone.ledger.commit(&changes);
    resume(&mut lone);
    assert_eq!(used(&lone), 600);
}

pub(crate) fn named(statements: &[Statement]) -> Vec<(FeedId, u64)> {
    let heads = statements.iter().flat_map(|statement| match statement {
        Statement::Seen(seen) => &seen.heads[..],
        _ => &[],
    });
    heads.map(|head| (head.feed, head.sequence)).collect()
}

#[test]
fn heads_that_were_not_named_yet_are_named_once() {
    let mut lone = replica(None);
    let flagged = RawSigner::new(&lone.consortium, feed(0, 1)).sign(at(0), &[flag(1, at(0))]);
    let heads = vec![SeenHead {
        feed: feed(0, 1),
        sequence: 1,
        id: flagged.id(),
    }];
    let only_seen = RawSigner::new(&lone.consortium, feed(1, 1))
        .sign(at(1), &[Statement::Seen(Seen { heads })]);
    lone.take(at(1), &[&flagged, &only_seen]);

    // After an ordinary start, the wait begins anew.
    lone.reopen();
    assert_eq!(lone.replica.seen_due(at(10_000), SEEN_EVERY), []);
    assert_eq!(
        named(&lone.replica.seen_due(at(70_000), SEEN_EVERY)),
        [(feed(0, 1), 1)]
    );

    // A takeover does not prolong it.
    resume(&mut lone);
    assert_eq!(lone.replica.seen_due(at(59_000), SEEN_EVERY), []);
    let due = lone.replica.seen_due(at(60_000), SEEN_EVERY);
    assert_eq!(named(&due), [(feed(0, 1), 1)]);
    publish(&mut lone, at(60_000), due).expect("signed");

    resume(&mut lone);
    assert_eq!(lone.replica.seen_due(at(200_000), SEEN_EVERY), []);
}

/// A member with six customers, whose brake lets two through in 20 s.
struct Lender {
    lone: Lone,
    others: [RawSigner; 2],
}

impl Lender {
    fn new() -> Self {
        let lone = replica(None);
        let others = [0, 1].map(|member| RawSigner::new(&lone.consortium, feed(member, 1)));
        let mut this = Self { lone, others };
        this.take_over();
        let customer = |number: u8| CustomerDraft {
            placeholders: Vec::new(),
            reference: format!("customer-{number}"),
            group: String::new(),
            identifiers: vec![CustomerIdentifier {
                id_type: None,
                tags: vec![(1, subject(number))],
            }],
            epoch: 1,
            peppers: Vec::new(),
        };
        this.change(crate::network::writes::customers::adding(
            (0..6).map(customer).collect(),
        ));
        this
    }

    fn take_over(&mut self) {
        let brake = Some(BrakeSettings {
            customers: 2,
            within: secs(20),
        });
        let now = self.lone.now;
        take_over(
            &mut self.lone,
            LocalSettings {
                brake,
                ..LocalSettings::default()
            },
            now,
        );
    }

    fn change(&mut self, change: CustomersChange) {
        self.lone.step(self.lone.now, vec![Input::write(1, change)]);
    }

    /// Two members flag a customer at a time in seconds, and withdraw their flags again. Returns
    /// whether the customer was frozen in between.
    fn freezes(&mut self, customer: u8, second: i64) -> bool {
        let (now, later) = (at(second * 1_000), at(second * 1_000 + 2_500));
        let flags = self
            .others
            .each_mut()
            .map(|it| it.sign(now, &[flag(customer, now)]));
        self.lone.take(now, &[&flags[0], &flags[1]]);
        self.lone.tick(later);
        let row = self
            .lone
            .ledger
            .get(Column::Decisions, &subject(customer).0);
        let row = DecisionRow::decode(&row.expect("readable").expect("decided")).expect("valid");
        for (other, flag) in self.others.iter_mut().zip(&flags) {
            self.lone
                .take(later, &[&other.sign(later, &[withdraw(id(flag, 0))])]);
        }
        measure(row.applied) >= Measure::Freeze
    }
}

#[test]
fn the_brake_remembers_how_many_and_whom_it_has_counted() {
    let mut lender = Lender::new();
    let expected = [
        (0, 1, true),
        (1, 4, true),
        (2, 7, false),
        (0, 10, true), // counted already
        (3, 13, false),
        (4, 60, true), // the window has moved on
    ];
    for (customer, second, freezes) in expected {
        assert_eq!(
            lender.freezes(customer, second),
            freezes,
            "customer {customer} at {second} s"
        );
        lender.take_over();
    }
    assert_eq!(
        lender
            .lone
            .ledger
            .prefix(Column::Meta, BRAKE_WINDOW)
            .expect("readable")
            .len(),
        1
    );
}

#[test]
fn a_removed_customer_still_counts_but_is_not_named() {
    let mut lender = Lender::new();
    assert!(lender.freezes(0, 1) && lender.freezes(1, 4));
    lender.change(CustomersChange::Remove(
        vec!["customer-0".to_owned()],
        interlock_engine::local::Actor::node(),
    ));
    for column in [Column::Meta, Column::Local] {
        for (key, value) in lender.lone.ledger.all(column).expect("readable") {
            let row = [key, value].concat();
            assert!(
                !String::from_utf8_lossy(&row).contains("customer-0"),
                "{column:?}"
            );
        }
    }
    lender.take_over();
    assert!(!lender.freezes(2, 7));
}
