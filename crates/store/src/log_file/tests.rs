#![allow(clippy::unwrap_used)]

use std::path::PathBuf;

use interlock_engine::ledger::{Changes, Column, Draft, Ledger as _, MemoryLedger};
use proptest::prelude::*;

use super::*;
use crate::{STORE_ID_BYTES, Store};

const ID: [u8; STORE_ID_BYTES] = *b"a store!";

fn changes(key: u8, bytes: usize) -> Changes {
    let ledger = MemoryLedger::default();
    let mut draft = Draft::new(&ledger);
    draft.put_key(Column::Timers, vec![key; bytes]);
    draft.into_changes()
}

/// The write-ahead log of a store with batches of these sizes, and where each of them ends.
fn log(dir: &Path, sizes: &[usize]) -> (PathBuf, Vec<u64>) {
    let store = Store::open(dir, ID).unwrap();
    let path = crate::purge::logs(dir).unwrap().pop_last().unwrap();
    let mut ends = vec![std::fs::metadata(&path).unwrap().len()];
    for (key, bytes) in (0..).zip(sizes) {
        store.commit(&changes(key, *bytes)).unwrap();
        ends.push(std::fs::metadata(&path).unwrap().len());
    }
    assert!(
        store
            .get(Column::Timers, &vec![0; sizes[0]])
            .unwrap()
            .is_some()
    );
    (path, ends)
}

fn read(path: &Path) -> LogFile {
    LogFile::read(path, Content::Batches).unwrap()
}

#[test]
fn a_log_is_read_as_rocksdb_writes_it() {
    let dir = tempfile::tempdir().unwrap();
    // The second is longer than two blocks.
    let (path, ends) = log(dir.path(), &[10, 3 * BLOCK_BYTES, 20]);
    let found = read(&path);
    assert_eq!(
        (found.ending, found.whole, found.bytes),
        (Ending::Whole, ends[3], ends[3])
    );
    let (first, last) = found.rows.unwrap();
    assert_eq!((first, last), (1, 5), "format, id and three rows");
}

#[test]
fn a_write_that_broke_off_is_told_from_damage() {
    let dir = tempfile::tempdir().unwrap();
    let (path, ends) = log(dir.path(), &[10, 3 * BLOCK_BYTES, 20]);
    let good = std::fs::read(&path).unwrap();
    let at = |offset: u64| usize::try_from(offset).unwrap();
    let ending = |bytes: &[u8]| {
        std::fs::write(&path, bytes).unwrap();
        let found = read(&path);
        (found.ending, found.whole)
    };
    for cut in (at(ends[1]) + 1..at(ends[2])).step_by(997) {
        assert_eq!(ending(&good[..cut]), (Ending::Cut, ends[1]), "cut at {cut}");
    }
    for end in [at(ends[1]), at(ends[2])] {
        assert_eq!(ending(&good[..end]), (Ending::Whole, end as u64));
        let zeros = [&good[..end], &[0; 5_000]].concat();
        assert_eq!(ending(&zeros), (Ending::Zeros, end as u64));
    }
    // The disk has the beginning of the last record and the file's length, and not the rest.
    let mut torn = good.clone();
    torn[at(ends[2]) + 12..].fill(0);
    assert_eq!(ending(&torn), (Ending::Unreadable, ends[2]));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(8))]

    /// One changed byte before the last record is damage, one in it leaves it unreadable.
    #[test]
    fn a_changed_byte_is_found_wherever_it_is(sizes in prop::collection::vec(1usize..40_000, 2..5), bit in 0u8..8, places in prop::collection::vec(any::<prop::sample::Index>(), 40)) {
        let dir = tempfile::tempdir().unwrap();
        let (path, ends) = log(dir.path(), &sizes);
        let good = std::fs::read(&path).unwrap();
        let last = ends[ends.len() - 2];
        for place in places {
            let place = place.index(good.len());
            let mut bad = good.clone();
            bad[place] ^= 1 << bit;
            std::fs::write(&path, bad).unwrap();
            let found = read(&path);
            let in_last = place as u64 >= last;
            // Up to six bytes at the end of a block mean nothing.
            if found.ending == Ending::Whole {
                prop_assert!(place % BLOCK_BYTES > BLOCK_BYTES - HEADER_BYTES);
                continue;
            }
            let expected = if in_last { Ending::Unreadable } else { Ending::Damaged };
            prop_assert_eq!(found.ending, expected, "byte {} of {}", place, good.len());
            prop_assert!(found.whole <= place as u64);
        }
    }
}
