#![allow(clippy::unwrap_used)]

use std::path::Path;
use std::sync::Barrier;

use interlock_engine::ledger::{Changes, Draft, Ledger, rows::ForkRow, rows::LogRow};

use interlock_engine::ledger::PURGES;
use interlock_engine::ledger::rows::{PurgeRow, PurgedColumnRow};
use interlock_record::StatementId;
use rocksdb::{MergeOperands, Options};

use super::*;
use crate::{ContentKeys, STORE_ID_BYTES};

const ID: [u8; STORE_ID_BYTES] = *b"a store!";

/// Bytes that no compression changes, different for each number.
fn canary(number: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut state = number.wrapping_add(0x9e37_79b9_7f4a_7c15);
    while bytes.len() < 64 {
        state = (state ^ (state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        state = (state ^ (state >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        bytes.extend((state ^ (state >> 31)).to_be_bytes());
    }
    bytes
}

fn key(number: u64) -> Vec<u8> {
    number.to_be_bytes().to_vec()
}

fn log_row(record: Vec<u8>) -> LogRow {
    LogRow {
        record,
        received_at: 1,
        ..LogRow::default()
    }
}

fn commit(store: &Store, change: impl FnOnce(&mut Draft<'_>)) {
    let mut draft = Draft::new(store);
    change(&mut draft);
    let changes: Changes = draft.into_changes();
    store.commit(&changes).unwrap();
}

/// The names of all files below a directory that hold `bytes`.
fn files_with(dir: &Path, bytes: &[u8]) -> Vec<String> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(files_with(&path, bytes));
            continue;
        }
        let content = std::fs::read(&path).unwrap();
        if content.windows(bytes.len()).any(|window| window == bytes) {
            found.push(path.file_name().unwrap().to_string_lossy().into_owned());
        }
    }
    found
}

#[test]
fn the_key_of_a_deleted_row_is_gone_from_every_file_including_the_manifest() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    let tag = &canary(1)[..32];
    commit(&store, |draft| draft.put_key(Column::Local, tag));
    store.compact().unwrap();
    assert!(
        files_with(dir.path(), tag)
            .iter()
            .any(|name| name.starts_with("MANIFEST"))
    );
    commit(&store, |draft| draft.remove(Column::Local, tag));
    store.destroy(&[(Column::Local, Vec::new())]).unwrap();
    assert_eq!(files_with(dir.path(), tag), Vec::<String>::new());
}

#[test]
fn what_was_overwritten_is_gone_from_every_file() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    // Some of it deep in the lowest level, some in files above, some in the log of writes only.
    for round in 0..3u64 {
        commit(&store, |draft| {
            for number in 0..50 {
                let bytes = canary(if number == 7 { 1_000 + round } else { number });
                draft.put(key(number), &log_row(bytes));
            }
            draft.put(
                key(round),
                &ForkRow {
                    proof: canary(2_000 + round),
                },
            );
        });
        if round < 2 {
            store.destroy(&[(Column::Log, key(7))]).unwrap();
        }
    }
    let last = canary(1_002);
    assert!(
        !files_with(dir.path(), &last).is_empty(),
        "else this test sees nothing"
    );
    assert!(files_with(dir.path(), &canary(1_000)).is_empty());
    commit(&store, |draft| {
        draft.put(key(7), &log_row(b"erased".to_vec()));
        draft.remove(Column::Forks, key(2));
    });
    assert!(
        !files_with(dir.path(), &last).is_empty(),
        "overwriting alone destroys nothing"
    );
    let purged = store
        .destroy(&[(Column::Log, key(7)), (Column::Forks, key(2))])
        .unwrap();
    assert!(purged.tables > 0 && purged.logs > 0, "{purged:?}");
    for number in [1_000, 1_001, 1_002, 2_002] {
        assert_eq!(
            files_with(dir.path(), &canary(number)),
            Vec::<String>::new(),
            "{number}"
        );
    }
    let row = <LogRow as interlock_engine::ledger::rows::StoredRow>::decode(
        &store.get(Column::Log, &key(7)).unwrap().unwrap(),
    );
    assert_eq!(row.unwrap().record, b"erased");
    assert_eq!(store.get(Column::Forks, &key(2)).unwrap(), None);
    // What was not to be destroyed is there, and still found as the canary was.
    assert!(!files_with(dir.path(), &canary(8)).is_empty());
    assert!(!files_with(dir.path(), &canary(2_000)).is_empty());
}

#[test]
fn everything_can_be_gone_through_and_again() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    commit(&store, |draft| {
        (0..10).for_each(|n| draft.put(key(n), &log_row(canary(n))));
    });
    commit(&store, |draft| {
        (0..9).for_each(|n| draft.put(key(n), &log_row(Vec::new())));
    });
    store.destroy_all().unwrap();
    for number in 0..9 {
        assert!(files_with(dir.path(), &canary(number)).is_empty());
    }
    assert!(!files_with(dir.path(), &canary(9)).is_empty());
    assert_eq!(
        store.destroy_all().unwrap().logs,
        0,
        "nothing was written since"
    );
    assert_eq!(store.destroy(&[]).unwrap(), Purged::default());
    drop(store);
    Store::open(dir.path(), ID).expect("it is whole");
}

#[test]
fn commits_go_on_while_it_is_destroyed() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    commit(&store, |draft| draft.put(key(0), &log_row(canary(0))));
    commit(&store, |draft| draft.put(key(0), &log_row(Vec::new())));
    let writer = store.clone();
    let done = AtomicBool::new(false);
    std::thread::scope(|scope| {
        scope.spawn(|| {
            let mut number = 1;
            while !done.load(Ordering::Relaxed) {
                commit(&writer, |draft| {
                    draft.put(key(number), &log_row(canary(number)));
                });
                number += 1;
            }
        });
        for _ in 0..5 {
            store.destroy(&[(Column::Log, key(0))]).unwrap();
        }
        done.store(true, Ordering::Relaxed);
    });
    assert!(files_with(dir.path(), &canary(0)).is_empty());
}

#[test]
fn destruction_waits_for_those_who_read_old_versions() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    commit(&store, |draft| draft.put(key(0), &log_row(canary(0))));
    let reading = store.snapshots.read().unwrap();
    let snapshot = store.db.snapshot();
    commit(&store, |draft| draft.put(key(0), &log_row(Vec::new())));
    std::thread::scope(|scope| {
        let destroying = scope.spawn(|| store.destroy(&[(Column::Log, key(0))]));
        let kept = snapshot
            .get_cf(store.handle(Column::Log), key(0))
            .unwrap()
            .unwrap();
        assert!(kept.windows(64).any(|window| window == canary(0)));
        assert!(!destroying.is_finished());
        drop(snapshot);
        drop(reading);
        destroying.join().unwrap().unwrap();
    });
    assert!(files_with(dir.path(), &canary(0)).is_empty());
}

#[test]
fn a_range_ends_only_before_a_file_that_can_stay() {
    let rows = Prefixes((0..1_000).chain([5_000]).map(key).collect());
    assert_eq!(
        rows.ranges(&BTreeSet::new()),
        [(key(0).as_slice(), key(5_001))]
    );
    let (first, last) = ((key(0), key(1_000)), (key(5_000), key(5_001)));
    let expected = [
        (first.0.as_slice(), first.1.clone()),
        (last.0.as_slice(), last.1.clone()),
    ];
    assert_eq!(
        rows.ranges(&[key(2_000).as_slice(), &key(9_000)].into()),
        expected
    );

    let rows = Prefixes([vec![5]].into());
    assert!(rows.meet(&[5], &[5]) && rows.meet(&[5, 1], &[9]) && rows.meet(&[1], &[5, 0]));
    assert!(!rows.meet(&[6], &[9]) && !rows.meet(&[1], &[4, 255]));
    assert!(Prefixes([Vec::new()].into()).meet(&[7], &[8]));
}

fn queue(draft: &mut Draft<'_>, number: u64, keys: &[StatementId], prefixes: Vec<Vec<u8>>) {
    let columns = vec![PurgedColumnRow {
        name: Column::Log.name().to_owned(),
        prefixes,
    }];
    let content_keys = keys.iter().map(|id| id.0.to_vec()).collect();
    draft.put(
        [PURGES, &key(number)].concat(),
        &PurgeRow {
            content_keys,
            columns,
        },
    );
}

#[test]
fn a_long_queue_survives_a_restart_and_costs_only_the_files_that_it_names() {
    let dir = tempfile::tempdir().unwrap();
    let data = dir.path().join("data");
    let keys = ContentKeys::open(&dir.path().join("keys")).unwrap();
    let id = StatementId([7; 32]);
    let secret = keys.for_backup(&[id]).unwrap().remove(0).unwrap();
    let store = Store::open(&data, ID).unwrap();
    store.set_table_size(64 * 1_024).unwrap();
    commit(&store, |draft| {
        (0..50_000).for_each(|n| draft.put(key(n), &log_row(canary(n))));
    });
    store.destroy_all().unwrap();
    let names = |store: &Store| -> BTreeSet<String> {
        files_of(&store.db, "log")
            .unwrap()
            .into_iter()
            .map(|file| file.name)
            .collect()
    };
    let before = names(&store);
    assert!(before.len() > 30, "{}", before.len());
    commit(&store, |draft| {
        for number in 10_000..15_000 {
            draft.put(key(number), &log_row(Vec::new()));
            queue(draft, number, &[id], vec![key(number)[..7].to_vec()]);
        }
    });
    drop(store);

    let store = Store::open(&data, ID).unwrap();
    assert!(store.destroy_queued(&keys).unwrap().is_some());
    for bytes in [
        canary(10_000),
        canary(12_345),
        canary(14_999),
        secret.to_vec(),
    ] {
        assert_eq!(files_with(dir.path(), &bytes), Vec::<String>::new());
    }
    let kept = names(&store).intersection(&before).count();
    assert!(
        kept * 4 >= before.len() * 3,
        "{kept} of {} files are untouched",
        before.len()
    );
    assert_eq!(store.destroy_queued(&keys).unwrap(), None);
}

#[test]
fn the_files_between_an_erased_row_and_the_newest_one_stay() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    store.set_table_size(64 * 1_024).unwrap();
    commit(&store, |draft| {
        (0..12_000).for_each(|n| draft.put(key(n), &log_row(canary(n))));
    });
    store.destroy_all().unwrap();
    let before = files_of(&store.db, "log").unwrap();
    commit(&store, |draft| {
        draft.put(key(7), &log_row(Vec::new()));
        draft.put(key(12_000), &log_row(canary(12_000)));
    });
    store.destroy(&[(Column::Log, key(7))]).unwrap();
    let gone = before
        .iter()
        .filter(|file| !path_of(&store.db, file).exists())
        .count();
    assert!(
        before.len() >= 8 && gone <= 2,
        "{gone} of {} files were rewritten",
        before.len()
    );
}

/// As after a crash between the purge and the removal of its entry.
#[test]
fn rows_that_are_gone_already_can_be_purged_again() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    commit(&store, |draft| {
        for number in [1, 5, 9] {
            draft.put(key(number), &log_row(canary(number)));
        }
    });
    commit(&store, |draft| draft.remove(Column::Log, key(5)));
    for _ in 0..2 {
        store.destroy(&[(Column::Log, key(5))]).unwrap();
    }
    assert!(files_with(dir.path(), &canary(5)).is_empty());
}

#[test]
fn a_purge_waits_for_a_snapshot_that_still_shows_the_row() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path(), ID).unwrap();
    commit(&store, |draft| draft.put(key(1), &log_row(canary(1))));
    std::thread::scope(|scope| {
        store.with_snapshot(|_| {
            commit(&store, |draft| draft.remove(Column::Log, key(1)));
            let purge = scope.spawn(|| store.destroy(&[(Column::Log, key(1))]).unwrap());
            // A waiting writer keeps new readers out.
            while !purge.is_finished() && store.brief_snapshots.try_read().is_ok() {
                std::thread::yield_now();
            }
        });
    });
    assert_eq!(files_with(dir.path(), &canary(1)), Vec::<String>::new());
}

#[test]
fn a_file_that_a_read_held_during_its_compaction_leaves_an_idle_store() {
    let dir = tempfile::tempdir().unwrap();
    // The first call of the merge operator pauses a read inside RocksDB.
    let barrier = Arc::new(Barrier::new(2));
    let is_armed = Arc::new(AtomicBool::new(false));
    let merge = {
        let (barrier, is_armed) = (barrier.clone(), is_armed.clone());
        move |_: &[u8], _: Option<&[u8]>, _: &MergeOperands| {
            if is_armed.swap(false, Ordering::SeqCst) {
                barrier.wait();
                barrier.wait();
            }
            Some(vec![1_u8])
        }
    };
    let mut options = Options::default();
    options.create_if_missing(true);
    options.set_merge_operator_associative("pause", merge);
    let db = DB::open(&options, dir.path()).unwrap();
    for number in 0..2 {
        db.merge(key(0), canary(number)).unwrap();
        db.flush().unwrap();
    }
    let old: Vec<_> = db
        .live_files()
        .unwrap()
        .iter()
        .map(|file| path_of(&db, file))
        .collect();
    // Otherwise RocksDB only moves the files to another level.
    let mut rewrite = CompactOptions::default();
    rewrite.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
    is_armed.store(true, Ordering::SeqCst);
    std::thread::scope(|scope| {
        scope.spawn(|| db.get(key(0)).unwrap());
        barrier.wait();
        db.compact_range_opt(None::<&[u8]>, None::<&[u8]>, &rewrite);
        barrier.wait();
    });
    assert!(
        old.iter().all(|file| file.exists()),
        "else this test sees nothing"
    );
    wait_until_gone(&db, old.clone(), &Cancellation::default()).unwrap();
    assert!(!old.iter().any(|file| file.exists()));
}

#[test]
fn a_cancelled_purge_stops_waiting_and_is_repeated_after_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let open = || {
        let store = Store::open(&dir.path().join("data"), ID).unwrap();
        (store, ContentKeys::open(&dir.path().join("keys")).unwrap())
    };
    let (store, keys) = open();
    commit(&store, |draft| draft.put(key(0), &log_row(canary(0))));
    store.compact().unwrap();
    let old = files_of(&store.db, "log").unwrap().remove(0).name;
    let is_live = || {
        files_of(&store.db, "log")
            .unwrap()
            .iter()
            .any(|file| file.name == old)
    };
    // It keeps the old file, so the purge cannot finish.
    let reader = store.db.raw_iterator_cf(store.handle(Column::Log));
    commit(&store, |draft| {
        draft.put(key(0), &log_row(Vec::new()));
        queue(draft, 0, &[], vec![key(0)]);
    });
    let result = std::thread::scope(|scope| {
        let purge = scope.spawn(|| store.destroy_queued(&keys));
        while !purge.is_finished() && is_live() {
            std::thread::yield_now();
        }
        store.cancel_purges(&keys);
        purge.join().unwrap()
    });
    assert!(
        matches!(result, Err(StoreError::PurgeCancelled)),
        "{result:?}"
    );
    drop(reader);
    drop((store, keys));

    let (store, keys) = open();
    assert!(store.destroy_queued(&keys).unwrap().is_some());
    assert_eq!(files_with(dir.path(), &canary(0)), Vec::<String>::new());
}
