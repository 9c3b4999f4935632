#![allow(clippy::unwrap_used)]

use std::path::Path;

use interlock_engine::ledger::{Changes, Column, Draft, Ledger, MemoryLedger};
use proptest::prelude::*;

use super::*;

mod full_disk;

const ID: [u8; STORE_ID_BYTES] = *b"a store!";

fn put(ledger: &dyn Ledger, column: Column, key: &[u8]) -> Changes {
    let mut draft = Draft::new(ledger);
    draft.put_key(column, key);
    draft.into_changes()
}

#[test]
fn a_store_keeps_its_name_and_its_rows() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    let changes = put(&store, Column::Timers, b"key");
    store.commit(&changes).unwrap();
    drop(store);
    let store = Store::open(dir.path(), *b"another!").unwrap();
    assert_eq!(store.id(), ID);
    assert_eq!(store.get(Column::Timers, b"key").unwrap(), Some(Vec::new()));
}

#[test]
fn what_is_in_memory_is_told_without_the_disk_and_the_rest_is_not_guessed() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    store.commit(&put(&store, Column::Timers, b"key")).unwrap();
    let keys: [&[u8]; 2] = [b"key", b"other"];
    let both = Some(vec![Some(Vec::new()), None]);
    let cached = |store: &Store| -> Option<Vec<_>> {
        keys.iter()
            .map(|key| store.cached(Column::Timers, key).unwrap())
            .collect()
    };
    assert_eq!(cached(&store), both, "it was just written");
    store.compact().unwrap();
    drop(store);
    let store = Store::open(dir.path(), ID).unwrap();
    assert_eq!(cached(&store), None, "it is on the disk only");
    assert_eq!(Some(store.get_many(Column::Timers, &keys).unwrap()), both);
    assert_eq!(cached(&store), both, "it was just read");
}

#[test]
fn a_batch_of_reads_answers_in_the_order_of_its_keys() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    for number in (0..100_u8).step_by(3) {
        store
            .apply([(Column::Evidence, &[number][..], Some(&[number; 9][..]))].into_iter())
            .unwrap();
        if number == 51 {
            store.compact().unwrap();
        }
    }
    let ascending: Vec<u8> = (0..100).collect();
    let repeating: Vec<u8> = ascending
        .iter()
        .map(|it| it.wrapping_mul(37) % 70)
        .collect();
    for numbers in [&ascending[..], &repeating, &[3, 3, 3], &[3], &[]] {
        let keys: Vec<&[u8]> = numbers.chunks(1).collect();
        let expected: Vec<_> = numbers
            .iter()
            .map(|it| (it % 3 == 0).then(|| vec![*it; 9]))
            .collect();
        assert_eq!(store.get_many(Column::Evidence, &keys).unwrap(), expected);
    }
}

fn set_format(path: &Path, value: &[u8]) {
    let store = Store::open(path, ID).unwrap();
    store
        .db
        .put_cf(store.handle(Column::Meta), MetaKey::Format.bytes(), value)
        .unwrap();
}

#[test]
fn a_newer_format_is_refused_and_left_alone() {
    let dir = tempfile::tempdir().unwrap();
    for format in [BASE_FORMAT, BASE_FORMAT + 1, FORMAT - 1, FORMAT] {
        set_format(dir.path(), &format.to_be_bytes());
        drop(Store::open(dir.path(), ID).expect("it is known"));
    }
    set_format(dir.path(), &(FORMAT + 1).to_be_bytes());
    for _ in 0..2 {
        let error = Store::open(dir.path(), ID).unwrap_err();
        assert!(matches!(error, StoreError::NewerFormat { found, .. } if found == FORMAT + 1));
        assert!(error.to_string().contains("use a newer one"), "{error}");
    }
}

#[test]
fn a_format_of_before_the_first_release_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    set_format(dir.path(), &(BASE_FORMAT - 1).to_be_bytes());
    let error = Store::open(dir.path(), ID).unwrap_err();
    assert!(
        matches!(error, StoreError::OlderFormat { found: 1, .. }),
        "{error}"
    );
}

#[test]
fn a_store_belongs_to_one_consortium() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    let (ours, theirs) = (ConsortiumId([1; 32]), ConsortiumId([2; 32]));
    store.bind(ours).unwrap();
    store.bind(ours).expect("it is ours");
    let error = store.bind(theirs).unwrap_err();
    assert!(
        matches!(error, StoreError::OtherConsortium { found, .. } if found == ours),
        "{error}"
    );
}

#[test]
fn a_damaged_format_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    set_format(dir.path(), b"?");
    assert!(matches!(
        Store::open(dir.path(), ID),
        Err(StoreError::Damaged { .. })
    ));
}

#[test]
fn a_store_is_its_owners_only_whatever_it_was_before() {
    use std::os::unix::fs::PermissionsExt as _;
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("data");
    let modes = || {
        let files = std::fs::read_dir(&path)
            .unwrap()
            .map(|entry| entry.unwrap().path());
        let all = files.chain([path.clone()]);
        let mode = |path: &Path| path.metadata().unwrap().permissions().mode() & 0o777;
        all.map(|path| (path.is_dir(), mode(&path)))
            .collect::<std::collections::BTreeSet<_>>()
    };
    let set = |path: &Path, mode| {
        std::fs::set_permissions(path, std::fs::Permissions::from_mode(mode)).unwrap();
    };
    drop(Store::open(&path, ID).unwrap());
    assert_eq!(modes(), [(false, 0o600), (true, 0o700)].into());
    // As the usual umask leaves it.
    for entry in std::fs::read_dir(&path).unwrap() {
        set(&entry.unwrap().path(), 0o644);
    }
    set(&path, 0o755);
    let store = Store::open(&path, ID).unwrap();
    protect(&path).unwrap();
    store.commit(&put(&store, Column::Timers, b"key")).unwrap();
    store.compact().unwrap();
    assert_eq!(modes(), [(false, 0o600), (true, 0o700)].into());
}

#[test]
fn a_store_is_opened_once_at_a_time() {
    let dir = tempfile::tempdir().unwrap();
    let _store = Store::open(dir.path(), ID).unwrap();
    assert!(matches!(
        Store::open(dir.path(), ID),
        Err(StoreError::Open { .. })
    ));
}

/// A write, a removal or the end of a step.
#[derive(Debug, Clone)]
enum Act {
    Put(Vec<u8>),
    Remove(Vec<u8>),
    Commit,
}

fn acts() -> impl Strategy<Value = Vec<Act>> {
    let key = prop::collection::vec(0u8..4, 0..4);
    prop::collection::vec(
        prop_oneof![
            4 => key.clone().prop_map(Act::Put),
            2 => key.prop_map(Act::Remove),
            1 => Just(Act::Commit),
        ],
        0..40,
    )
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    /// The store, the ledger in memory, and uncommitted drafts on either answer alike.
    #[test]
    fn the_store_and_the_ledger_in_memory_answer_alike(acts in acts(), from in prop::collection::vec(0u8..4, 0..4), most in 0usize..6) {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(dir.path(), ID).unwrap();
        let mut memory = MemoryLedger::default();
        let mut drafted = Vec::new();
        for act in acts {
            match act {
                Act::Commit => {
                    let changes = draft_of(&store, &drafted).into_changes();
                    prop_assert_eq!(&changes, &draft_of(&memory, &drafted).into_changes());
                    store.commit(&changes).unwrap();
                    memory.commit(&changes);
                    drafted.clear();
                }
                act => drafted.push(act),
            }
            let on_disk = draft_of(&store, &drafted);
            let in_memory = draft_of(&memory, &drafted);
            let to = [9u8];
            prop_assert_eq!(
                on_disk.range(Column::Timers, &from, &to, most).unwrap(),
                in_memory.range(Column::Timers, &from, &to, most).unwrap()
            );
            prop_assert_eq!(
                store.range(Column::Timers, &from, &to, most).unwrap(),
                memory.range(Column::Timers, &from, &to, most).unwrap()
            );
            for to in [[2], to, [1], [3], to] {
                prop_assert_eq!(
                    store.count(Column::Timers, &from, &to).unwrap(),
                    memory.count(Column::Timers, &from, &to).unwrap()
                );
            }
            prop_assert_eq!(
                on_disk.get(Column::Timers, &from).unwrap(),
                in_memory.get(Column::Timers, &from).unwrap()
            );
        }
    }
}

fn draft_of<'a>(ledger: &'a dyn Ledger, acts: &[Act]) -> Draft<'a> {
    let mut draft = Draft::new(ledger);
    for act in acts {
        match act {
            Act::Put(key) => draft.put_key(Column::Timers, key.clone()),
            Act::Remove(key) => draft.remove(Column::Timers, key.clone()),
            Act::Commit => {}
        }
    }
    draft
}
