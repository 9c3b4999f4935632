//! In however many rows statements are: all of them are found, and each change reaches them.

use std::collections::BTreeMap;

use interlock_record::{FeedNumber, Time};
use proptest::prelude::*;

use super::*;
use crate::ledger::MemoryLedger;

const SUBJECT: SubjectTag = SubjectTag([7; 32]);

fn row(millis: i64) -> StatementRow {
    let position = Position {
        time: Time::from_micros(millis * 1_000).expect("in range"),
        member: "acme".parse().expect("a name"),
        feed: FeedNumber(1),
        sequence: 1,
        index: 0,
    };
    let mut id = [0; 32];
    id[..8].copy_from_slice(&millis.to_be_bytes());
    // Long, so that few of them fill a row.
    StatementRow::new(position, StatementId(id), &[3; 1_000], false, 1)
}

/// What is known of the subject: the time of each statement, and whether it is erased.
fn known(ledger: &dyn Ledger) -> Vec<(i64, bool)> {
    let rows = evidence_of(ledger, SUBJECT)
        .expect("memory")
        .unwrap_or_default();
    let known = rows
        .statements
        .iter()
        .map(|row| (row.position.time.micros() / 1_000, row.erased));
    known.collect()
}

#[test]
fn it_is_as_if_all_were_in_one_row() {
    compare_with_one_row(32);
}

mod full {
    #[test]
    #[ignore = "slow"]
    fn it_is_as_if_all_were_in_one_row() {
        super::compare_with_one_row(256);
    }
}

fn compare_with_one_row(cases: u32) {
    let config = ProptestConfig {
        cases,
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    proptest!(config, |(acts in proptest::collection::vec((0_u8..20, 0_i64..400), 0..500))| {
        let mut ledger = MemoryLedger::default();
        let mut expected: BTreeMap<i64, bool> = BTreeMap::new();
        for (act, millis) in acts {
            let mut draft = Draft::new(&ledger);
            let statement = (row(millis).position, row(millis).id);
            match act {
                0 => {
                    let removed = draft.remove_evidence(SUBJECT, statement).expect("memory");
                    prop_assert_eq!(!removed.is_empty(), expected.remove(&millis).is_some());
                    let empty = draft.drop_empty_evidence(SUBJECT).expect("memory");
                    prop_assert_eq!(empty, expected.is_empty());
                }
                1 | 2 => {
                    let changed = draft.set_erased(SUBJECT, statement, act == 1).expect("memory");
                    let erased = expected.get_mut(&millis);
                    prop_assert_eq!(changed, erased.is_some_and(|it| std::mem::replace(it, act == 1) != (act == 1)));
                }
                _ if expected.get(&millis) == Some(&true) => continue,
                _ => {
                    draft.insert_evidence(SUBJECT, &row(millis)).expect("memory");
                    expected.insert(millis, false);
                }
            }
            let changes = draft.into_changes();
            ledger.commit(&changes);
            prop_assert_eq!(known(&ledger), expected.clone().into_iter().collect::<Vec<_>>());
            let first = ledger.get(Column::Evidence, &SUBJECT.0).expect("memory");
            prop_assert_eq!(first.is_some(), !expected.is_empty());
        }
    });
}

#[test]
fn a_long_row_is_divided() {
    let mut ledger = MemoryLedger::default();
    let mut written = 0;
    for millis in 0..600 {
        let mut draft = Draft::new(&ledger);
        draft
            .insert_evidence(SUBJECT, &row(millis))
            .expect("memory");
        let changes = draft.into_changes();
        written = changes
            .iter()
            .map(|(.., value)| value.map_or(0, <[u8]>::len))
            .sum();
        ledger.commit(&changes);
        let rows = ledger
            .prefix(Column::Evidence, SUBJECT.as_bytes())
            .expect("memory")
            .len();
        assert!(
            if millis < 100 {
                rows == 1
            } else {
                millis < 140 || rows > 1
            },
            "{rows}, {millis}"
        );
    }
    assert!(
        written < 2 * MAX_FIRST_BYTES,
        "{written} bytes for one statement"
    );
    assert_eq!(known(&ledger).len(), 600);
}
