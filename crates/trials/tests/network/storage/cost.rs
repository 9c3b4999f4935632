//! What a step reads from the ledger, and how many bytes it leaves there.

use std::cell::Cell;

use interlock_engine::ledger::rows::Encoding;
use interlock_engine::ledger::{Column, Feature, Ledger, LedgerError, MemoryLedger, Row};
use interlock_engine::replica::{
    Input, OBSERVED_WHEN_SIGNED, Replica, SaltedDraft, SigningPrecondition, own_case_number,
};
use interlock_record::{Flag, Statement};
use interlock_trials::checks::{decision, evidence, journal, records};
use interlock_trials::consortium::{Consortium, Shape, feed};
use interlock_trials::random_statements::subject;

use crate::network::support::world::{Lone, RawSigner, at, flag_of, withdraw};
use crate::network::writes::publication::done;

pub(crate) fn lone() -> Lone {
    Lone::new(
        Consortium::new(&Shape {
            members: 2,
            ..Shape::default()
        }),
        feed(0, 1),
    )
}

/// A flag with a case number on each of so many subjects.
pub(crate) fn flags(count: u8) -> Vec<Statement> {
    let flag = |number| {
        flag_of(
            |it: &mut Flag| it.case_ref = Some(format!("L-{number}")),
            number,
            OBSERVED_WHEN_SIGNED,
        )
    };
    (0..count).map(flag).collect()
}

pub(crate) fn publish(statements: Vec<Statement>) -> Input {
    let draft = |(salt, statement)| SaltedDraft::new([salt; 16], statement);
    let statements = (0..=u8::MAX).zip(statements).map(draft).collect();
    Input::publish(1, statements, None)
}

/// Counts calls. A batch is one.
struct Counting<'a> {
    ledger: &'a MemoryLedger,
    calls: Cell<usize>,
}

impl Counting<'_> {
    fn call(&self) -> &MemoryLedger {
        self.calls.set(self.calls.get() + 1);
        self.ledger
    }
}

impl Ledger for Counting<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
        self.call().get(column, key)
    }

    fn get_many(
        &self,
        column: Column,
        keys: &[&[u8]],
    ) -> Result<Vec<Option<Vec<u8>>>, LedgerError> {
        self.call().get_many(column, keys)
    }

    fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<Row>, LedgerError> {
        self.call().range(column, from, to, most)
    }
}

#[test]
fn more_flags_in_a_step_need_no_more_reads() {
    let calls = |count| {
        let mut lone = lone();
        [(0, publish(flags(count))), (5_000, Input::Tick)].map(|(ms, input)| {
            let ledger = Counting {
                ledger: &lone.ledger,
                calls: Cell::new(0),
            };
            lone.replica.note_elapsed(at(ms).since(at(0)));
            let step = lone
                .replica
                .step(&ledger, at(ms), vec![input])
                .expect("memory");
            let calls = ledger.calls.get();
            assert_eq!(
                step.changes.all(Column::Decisions).count(),
                usize::from(count)
            );
            lone.ledger.commit(&step.changes);
            calls
        })
    };
    assert_eq!(calls(200), calls(2));
}

fn has(feature: Feature, lone: &Lone) -> bool {
    feature.is_used_by(&lone.ledger).expect("memory")
}

pub(crate) fn reopen(lone: &mut Lone, encoding: Encoding) {
    let opening = lone.consortium.opening(
        lone.feed,
        SigningPrecondition::Careful { last_signed: None },
    );
    let replica = Replica::open(&lone.ledger, opening).expect("opens");
    lone.replica = replica.with_encoding(encoding);
    lone.answered();
}

/// Raises, renews and withdraws flags, and restarts before each round with the given encoding.
fn after_rounds(encodings: [Encoding; 3]) -> Lone {
    let mut lone = lone();
    for (round, encoding) in (1..).zip(encodings) {
        reopen(&mut lone, encoding);
        let ms = round * 10_000;
        let step = lone.step(at(ms), vec![publish(flags(20))]);
        let raised = done(&step, 1).statements.clone();
        assert_eq!(
            own_case_number(&lone.ledger, raised[7])
                .expect("memory")
                .as_deref(),
            Some("L-7")
        );
        lone.tick(at(ms + 5_000));
        lone.step(at(ms + 6_000), vec![publish(vec![withdraw(raised[3])])]);
    }
    lone
}

#[test]
fn compact_rows_are_smaller_and_say_the_same_as_plain_ones() {
    use Encoding::{Batched, Compact, Plain};
    let plain = after_rounds([Plain; 3]);
    assert!(
        !has(Feature::CompactRows, &plain),
        "an upgrade alone can be rolled back"
    );
    let mixed = [
        [Plain, Compact, Plain],
        [Compact, Plain, Batched],
        [Batched, Plain, Compact],
    ];
    for encodings in [[Compact; 3], [Batched; 3]].into_iter().chain(mixed) {
        let other = after_rounds(encodings);
        assert!(has(Feature::CompactRows, &other));
        assert_eq!(
            has(Feature::BatchedRows, &other),
            encodings.contains(&Batched)
        );
        assert_eq!(journal(&other.ledger), journal(&plain.ledger));
        let signed = |lone: &Lone| -> Vec<_> {
            records(&lone.ledger)
                .iter()
                .map(|it| it.signed().encode())
                .collect()
        };
        assert_eq!(signed(&other), signed(&plain));
        assert!(evidence(&other.ledger).eq(evidence(&plain.ledger)));
        for tag in (0..20).map(subject) {
            assert_eq!(decision(&other.ledger, tag), decision(&plain.ledger, tag));
        }
    }
    let compact = after_rounds([Compact; 3]);
    for column in [
        Column::Log,
        Column::Evidence,
        Column::Decisions,
        Column::Local,
    ] {
        let bytes = |lone: &Lone| -> usize {
            lone.ledger
                .all(column)
                .expect("memory")
                .iter()
                .map(|(_, value)| value.len())
                .sum()
        };
        assert!(bytes(&compact) * 10 < bytes(&plain) * 9, "{column:?}");
    }
}

#[test]
fn a_step_decides_its_own_records_and_the_next_does_not_go_back() {
    let mut lone = lone();
    let ids = done(&lone.step(at(0), vec![publish(flags(2))]), 1)
        .statements
        .clone();
    lone.tick(at(5_000));
    let applied = |lone: &Lone| {
        decision(&lone.ledger, subject(1))
            .expect("a decision")
            .applied
    };
    assert_ne!(applied(&lone), 0);
    // The clock stands still, so the second record is dated a microsecond ahead of it.
    for id in ids {
        lone.step(at(6_000), vec![publish(vec![withdraw(id)])]);
    }
    assert_eq!(applied(&lone), 0);
    let weightless = flag_of(|it| it.confidence = 1, 1, at(6_000));
    let record = RawSigner::new(&lone.consortium, feed(1, 1)).sign(at(6_000), &[weightless]);
    lone.take(at(6_000), &[&record]);
    assert_eq!(applied(&lone), 0);
}
