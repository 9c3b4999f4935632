#![allow(clippy::unwrap_used)]

use std::path::Path;

use interlock_engine::ledger::Draft;
use interlock_record::ConsortiumId;

use super::*;

const ID: [u8; STORE_ID_BYTES] = *b"a store!";
const FRESH: [u8; STORE_ID_BYTES] = *b"another!";

fn now() -> Time {
    "2026-01-31T12:00:00Z".parse().unwrap()
}

fn open(path: &Path) -> Store {
    let store = Store::open(path, ID).unwrap();
    store.bind(ConsortiumId([1; 32])).unwrap();
    store
}

/// Commits as many journal entries.
fn commit(store: &Store, entries: u64) {
    let before = store.last_commit(now()).unwrap().entries;
    for journal in before + 1..=before + entries {
        let mut draft = Draft::new(store);
        let counters = CountersRow {
            journal,
            ..CountersRow::default()
        };
        draft.put(MetaKey::Counters.bytes(), &counters);
        let changes = draft.into_changes();
        store.commit(&changes).unwrap();
    }
}

#[test]
fn nothing_that_a_store_does_by_itself_looks_like_a_loss() {
    let dir = tempfile::tempdir().unwrap();
    let mut last: Option<LastCommit> = None;
    for round in 0..4 {
        let mut store = open(dir.path());
        if let Some(last) = &last {
            store.compare(last, FRESH, now()).unwrap();
        }
        assert_eq!(
            (store.id(), store.loss().unwrap()),
            (ID, None),
            "round {round}"
        );
        commit(&store, 3);
        match round {
            0 => store.compact().unwrap(),
            1 => drop(store.destroy_all().unwrap()),
            2 => drop(store.destroy(&[(Column::Log, vec![1])]).unwrap()),
            _ => {}
        }
        last = Some(store.last_commit(now()).unwrap());
    }
}

#[test]
fn an_older_copy_has_lost_commits_and_gets_another_id() {
    let dir = tempfile::tempdir().unwrap();
    let (data, old) = (dir.path().join("data"), dir.path().join("old"));
    let store = open(&data);
    commit(&store, 2);
    drop(store);
    std::fs::create_dir(&old).unwrap();
    for entry in std::fs::read_dir(&data).unwrap() {
        let entry = entry.unwrap();
        std::fs::copy(entry.path(), old.join(entry.file_name())).unwrap();
    }
    let store = open(&data);
    commit(&store, 5);
    let last = store.last_commit(now()).unwrap();

    let mut store = open(&old);
    store.compare(&last, FRESH, now()).unwrap();
    let loss = store.loss().unwrap().unwrap();
    assert_eq!(
        (store.id(), loss.entries, loss.journaled),
        (FRESH, 5, false)
    );
    assert_eq!(loss.committed_at, Some(now().micros()));
    drop(store);
    let mut store = open(&old);
    store.compare(&last, ID, now()).unwrap();
    assert_eq!(
        store.id(),
        FRESH,
        "the other id is no reason to note it again"
    );
    assert_eq!(
        store.loss().unwrap(),
        Some(loss),
        "until an operator acknowledges it"
    );
}

#[test]
fn an_empty_directory_in_the_place_of_a_store_has_lost_everything() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir.path().join("data"));
    commit(&store, 7);
    let last = store.last_commit(now()).unwrap();
    let mut empty = Store::open(&dir.path().join("empty"), FRESH).unwrap();
    empty.compare(&last, FRESH, now()).unwrap();
    assert_eq!(empty.loss().unwrap().unwrap().entries, 7);
}
