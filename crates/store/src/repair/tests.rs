#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;

use interlock_engine::ledger::{Draft, Ledger as _};

use super::*;

const ID: [u8; STORE_ID_BYTES] = *b"a store!";
const FRESH: [u8; STORE_ID_BYTES] = *b"another!";
/// How many bytes of each kind of file are changed, one at a time.
const PLACES: u64 = 12;

fn now() -> Time {
    "2026-01-31T12:00:00Z".parse().unwrap()
}

fn commit(store: &Store, numbers: std::ops::Range<u32>) {
    for number in numbers {
        let mut draft = Draft::new(store);
        let key = number.to_be_bytes().to_vec();
        draft.put_key(Column::Timers, key.repeat(20));
        draft.put_key(Column::Awaited, key);
        let changes = draft.into_changes();
        store.commit(&changes).unwrap();
    }
}

/// Makes a store with rows in tables and in a log; its last commit, and its rows.
fn filled(path: &Path) -> (LastCommit, Rows) {
    let store = Store::open(path, ID).unwrap();
    store.bind(interlock_record::ConsortiumId([1; 32])).unwrap();
    commit(&store, 0..40);
    store.compact().unwrap();
    commit(&store, 40..80);
    (store.last_commit(now()).unwrap(), rows(&store).unwrap())
}

type Rows = BTreeMap<(Column, Vec<u8>), Vec<u8>>;

/// Every row, or the first error.
fn rows(store: &Store) -> Result<Rows, StoreError> {
    let mut rows = Rows::new();
    for column in Column::ALL {
        for (key, value) in store.all(*column).map_err(StoreError::Unreadable)? {
            rows.insert((*column, key), value);
        }
    }
    Ok(rows)
}

fn copy(from: &Path, to: &Path) {
    let _ = std::fs::remove_dir_all(to);
    std::fs::create_dir(to).unwrap();
    for entry in std::fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        std::fs::copy(entry.path(), to.join(entry.file_name())).unwrap();
    }
}

/// The files of a kind, by how their name begins or ends.
fn files(path: &Path, kind: &str) -> Vec<PathBuf> {
    let found = names(path).unwrap().into_iter();
    let found = found.filter(|name| name.starts_with(kind) || name.ends_with(kind));
    found.map(|name| path.join(name)).collect()
}

fn change_byte(file: &Path, place: u64) {
    let mut bytes = std::fs::read(file).unwrap();
    // Spread over the file, the same in every run.
    let place = usize::try_from(place * 0x9e37_79b9).unwrap() % bytes.len();
    bytes[place] ^= 1 << (place % 8);
    std::fs::write(file, bytes).unwrap();
}

#[test]
fn with_one_changed_byte_a_store_tells_the_truth_or_that_it_is_damaged() {
    let dir = tempfile::tempdir().unwrap();
    let (good, bad) = (dir.path().join("good"), dir.path().join("bad"));
    let (last, expected) = filled(&good);
    let (mut refused, mut lost) = (0, 0);
    for kind in [
        "CURRENT",
        "MANIFEST-",
        "IDENTITY",
        "OPTIONS-",
        ".sst",
        ".log",
    ] {
        assert!(!files(&good, kind).is_empty(), "{kind}");
        for place in 0..PLACES {
            copy(&good, &bad);
            let files = files(&bad, kind);
            change_byte(&files[usize::try_from(place).unwrap() % files.len()], place);
            let found = Store::open(&bad, ID).and_then(|mut store| {
                store.compare(&last, FRESH, now())?;
                Ok((rows(&store)?, store.loss()?))
            });
            match found {
                Ok((_, Some(_))) => lost += 1,
                Ok((found, None)) => assert!(found == expected, "{kind}, {place}: rows differ"),
                Err(_) => refused += 1,
            }
        }
    }
    assert!(
        refused > 3 * PLACES / 2,
        "else nothing was tried: {refused} refused, {lost} lost"
    );
}

/// Repairs the store at `path`, which a node could not open, and checks it.
fn repaired(path: &Path, last: &LastCommit) -> Repaired {
    let error = Store::open(path, ID).unwrap_err().to_string();
    assert!(
        error.contains("is damaged") && error.contains("interlock store"),
        "{error}"
    );
    let repaired = repair(path, Some(last), FRESH, now())
        .unwrap()
        .expect("it was damaged");
    assert!(repaired.saved.join(CURRENT).exists() || repaired.files[0].0.ends_with(CURRENT));
    assert_eq!(check(path).unwrap().loss, repaired.loss);
    assert_eq!(
        repair(path, Some(last), FRESH, now()).unwrap(),
        None,
        "nothing is left to do"
    );
    repaired
}

#[test]
fn files_that_only_list_others_are_repaired_without_loss() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("data");
    let (last, expected) = filled(&path);
    let damages: [fn(&Path); 3] = [
        |path| std::fs::remove_file(path.join(CURRENT)).unwrap(),
        |path| std::fs::write(path.join(CURRENT), "MANIFEST-999999\n").unwrap(),
        |path| {
            let manifest = files(path, "MANIFEST-").pop().unwrap();
            let mut bytes = std::fs::read(&manifest).unwrap();
            bytes.extend([0; 4_096]);
            std::fs::write(manifest, bytes).unwrap();
        },
    ];
    for damage in damages {
        damage(&path);
        assert_eq!(repaired(&path, &last).loss, None);
        let store = Store::open(&path, ID).unwrap();
        assert_eq!(store.id(), ID, "its cursors are still right");
        assert!(rows(&store).unwrap() == expected);
    }
}

#[test]
fn commits_after_a_damaged_one_are_lost_and_that_is_told() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("data");
    let (last, _) = filled(&path);
    let log = files(&path, ".log").pop().unwrap();
    let mut bytes = std::fs::read(&log).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    std::fs::write(&log, &bytes).unwrap();
    for last in [None, Some(&last)] {
        let again = dir.path().join("again");
        copy(&path, &again);
        let done = repair(&again, last, FRESH, now()).unwrap().unwrap();
        assert!(done.loss.is_some(), "also where nothing is remembered");
        let store = Store::open(&again, ID).unwrap();
        assert_eq!(store.id(), FRESH);
        let kept = store.all(Column::Awaited).unwrap().len();
        assert!(
            (40..80).contains(&kept),
            "all commits before it, none after it: {kept}"
        );
        let saved = done.saved.join(log.file_name().unwrap());
        assert_eq!(
            std::fs::read(saved).unwrap(),
            bytes,
            "somebody may still need it"
        );
        store.destroy(&[(Column::Awaited, vec![0])]).unwrap();
        assert!(!done.saved.exists(), "it may hold what is erased");
    }
}

#[test]
fn a_repaired_copy_keeps_the_id_that_all_copies_share() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("data");
    Store::open(&path, ID)
        .unwrap()
        .set_replicated(true, &[])
        .unwrap();
    let (last, _) = filled(&path);
    let log = files(&path, ".log").pop().unwrap();
    let mut bytes = std::fs::read(&log).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    std::fs::write(&log, &bytes).unwrap();
    assert_eq!(
        repair(&path, Some(&last), FRESH, now())
            .unwrap()
            .unwrap()
            .loss,
        None
    );
    assert_eq!(Store::open(&path, FRESH).unwrap().id(), ID);
}

#[test]
fn a_last_write_that_broke_off_is_a_loss_only_if_it_was_acknowledged() {
    let dir = tempfile::tempdir().unwrap();
    let (good, bad) = (dir.path().join("good"), dir.path().join("bad"));
    let (before, expected) = filled(&good);
    let store = Store::open(&good, ID).unwrap();
    commit(&store, 80..81);
    let acknowledged = store.last_commit(now()).unwrap();
    drop(store);
    let log = files(&good, ".log").pop().unwrap();
    let bytes = std::fs::read(&log).unwrap();
    // Its length, its kind, some of its data, its end.
    for change in [4, 5, 6, 40, bytes.len() - 1] {
        for cuts in [false, true] {
            copy(&good, &bad);
            let mut bytes = bytes.clone();
            bytes[change] ^= 0x10;
            bytes.truncate(if cuts { change } else { bytes.len() });
            std::fs::write(bad.join(log.file_name().unwrap()), bytes).unwrap();
            let mut store = Store::open(&bad, ID).unwrap();
            store.compare(&before, FRESH, now()).unwrap();
            assert_eq!(
                (store.id(), store.loss().unwrap()),
                (ID, None),
                "nobody got an answer"
            );
            assert!(rows(&store).unwrap() == expected);
            store.compare(&acknowledged, FRESH, now()).unwrap();
            assert!(
                store.id() == FRESH && store.loss().unwrap().is_some(),
                "{change}, {cuts}"
            );
        }
    }
}

#[test]
fn a_damaged_log_that_is_no_longer_read_does_no_harm() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("data");
    let (_, expected) = filled(&path);
    let log = files(&path, ".log").pop().unwrap();
    let mut bytes = std::fs::read(&log).unwrap();
    Store::open(&path, ID).unwrap().compact().unwrap();
    assert!(!log.exists(), "its rows are in tables");
    // As if the machine had stopped before it was deleted.
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    std::fs::write(&log, &bytes).unwrap();
    assert!(rows(&Store::open(&path, ID).unwrap()).unwrap() == expected);
}

#[test]
fn a_repair_that_fails_leaves_everything_as_it_was() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("data");
    filled(&path);
    std::fs::remove_file(path.join(CURRENT)).unwrap();
    for table in files(&path, ".sst") {
        std::fs::write(table, "no table").unwrap();
    }
    let before: BTreeMap<String, Vec<u8>> = names(&path)
        .unwrap()
        .into_iter()
        .map(|name| (name.clone(), std::fs::read(path.join(name)).unwrap()))
        .collect();
    let error = repair(&path, None, FRESH, now()).unwrap_err();
    assert!(error.is_damage(), "{error}");
    let after = names(&path).unwrap();
    assert_eq!(after.len(), before.len(), "{after:?}");
    for (name, bytes) in before.iter().filter(|(name, _)| !name.starts_with("LOG")) {
        assert!(std::fs::read(path.join(name)).unwrap() == *bytes, "{name}");
    }
}
