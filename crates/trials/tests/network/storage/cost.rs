//! What a step reads from the ledger.

use std::cell::Cell;

use interlock_engine::ledger::{Column, Ledger, LedgerError, MemoryLedger, Row};
use interlock_engine::replica::{Input, OBSERVED_WHEN_SIGNED, SaltedDraft};
use interlock_record::{Flag, Statement};
use interlock_trials::checks::decision;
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
