//! A replay holds a bounded number of rows, whatever the size of the ledger.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

use interlock_types::proof::Difference;

use super::*;
use crate::ledger::rows::LogRow;
use crate::ledger::{Column, Draft, Ledger, LedgerError, Row, number_key};
use crate::proof::recompute::{MAX_DIFFERENCES, MAX_ROWS_AT_ONCE};

const SUBJECTS: usize = 5 * MAX_ROWS_AT_ONCE;

/// A ledger that reports each read to a test before it answers.
struct Observed<'a> {
    world: &'a RefCell<World>,
    on_get: &'a dyn Fn(Column, &[u8]),
    on_range: &'a dyn Fn(Column, &[Row]),
}

impl Ledger for Observed<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
        (self.on_get)(column, key);
        self.world.borrow().ledger.get(column, key)
    }

    fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<Row>, LedgerError> {
        let rows = self.world.borrow().ledger.range(column, from, to, most)?;
        (self.on_range)(column, &rows);
        Ok(rows)
    }
}

fn subject(number: usize) -> SubjectTag {
    let mut tag = [0; 32];
    tag[..8].copy_from_slice(&(number as u64).to_be_bytes());
    SubjectTag(tag)
}

fn populated(subjects: usize) -> World {
    let mut world = World::new();
    let flags: Vec<_> = (0..subjects)
        .map(|number| flag(subject(number), at(1)))
        .collect();
    for (second, flags) in (1..).zip(flags.chunks(128)) {
        world.say(1, at(second), flags);
    }
    world
}

fn tamper(world: &mut World, change: impl FnOnce(&mut Draft<'_>)) {
    let mut draft = Draft::new(&world.ledger);
    change(&mut draft);
    let changes = draft.into_changes();
    world.ledger.commit(&changes);
}

fn replay(ledger: &dyn Ledger) -> Recomputed {
    let first = Charter::parse("c.toml", &charter_text(3)).expect("valid charter");
    recompute(ledger, &mut MemoryLedger::default(), first, at(1_000)).expect("memory")
}

#[test]
fn subjects_are_compared_a_page_at_a_time() {
    let world = RefCell::new(populated(SUBJECTS));
    let (listed, most_listed) = (RefCell::new(BTreeSet::new()), Cell::new(0));
    let found = replay(&Observed {
        world: &world,
        on_get: &|_, key| {
            listed.borrow_mut().remove(key);
        },
        on_range: &|column, rows| {
            assert!(rows.len() <= MAX_ROWS_AT_ONCE, "{column:?}");
            if matches!(column, Column::Evidence | Column::Decisions) {
                listed
                    .borrow_mut()
                    .extend(rows.iter().map(|(key, _)| key.clone()));
                most_listed.set(most_listed.get().max(listed.borrow().len()));
            }
        },
    });
    assert_eq!((found.subjects, found.differ), (SUBJECTS as u64, 0));
    assert_eq!(
        most_listed.get(),
        MAX_ROWS_AT_ONCE,
        "subjects read but not yet compared"
    );
}

#[test]
fn subjects_that_only_one_ledger_has_are_found_on_every_page() {
    let mut world = populated(SUBJECTS);
    let removed: Vec<_> = (0..SUBJECTS).step_by(11).map(subject).collect();
    tamper(&mut world, |draft| {
        for subject in &removed {
            draft.remove(Column::Evidence, subject.0);
            draft.remove(Column::Decisions, subject.0);
        }
    });
    let found = replay(&world.ledger);
    let mut differing: Vec<_> = found
        .differences
        .iter()
        .filter_map(Difference::subject)
        .collect();
    differing.dedup();
    assert_eq!((found.subjects, differing), (SUBJECTS as u64, removed));
}

#[test]
fn every_invalid_record_is_counted_once_and_only_the_first_are_listed() {
    let mut world = populated(1);
    let records = MAX_DIFFERENCES as u64 + 100;
    tamper(&mut world, |draft| {
        for arrival in 1..=records {
            draft.put(
                number_key(arrival),
                &LogRow {
                    record: vec![0xff],
                    ..LogRow::default()
                },
            );
        }
    });
    // The feed's head differs too, so the log is read several times.
    let found = replay(&world.ledger);
    assert_eq!(found.differences.len(), MAX_DIFFERENCES);
    for (expected, difference) in (1..).zip(&found.differences) {
        assert!(matches!(difference, Difference::Record { arrival, .. } if *arrival == expected));
    }
    assert_eq!(
        found.differ,
        records + 3,
        "and the head, the evidence and the decision"
    );
}

#[test]
fn records_that_keep_arriving_during_the_comparison_are_no_difference() {
    let (world, second) = (RefCell::new(populated(2)), Cell::new(2));
    let found = replay(&Observed {
        world: &world,
        on_get: &|column, key| {
            if column == Column::Evidence && key == subject(0).as_bytes() {
                let time = at(second.replace(second.get() + 1));
                world.borrow_mut().say(2, time, &[flag(subject(1), time)]);
            }
        },
        on_range: &|_, _| {},
    });
    assert_eq!((found.subjects, found.differences), (2, vec![]));
}
