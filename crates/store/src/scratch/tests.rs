#![allow(clippy::unwrap_used)]

use std::os::unix::fs::PermissionsExt as _;

use interlock_engine::ledger::MemoryLedger;
use interlock_engine::proof::Scratch as _;

use super::*;
use crate::{STORE_ID_BYTES, discard};

fn open(path: &Path) -> Store {
    Store::open(path, [1; STORE_ID_BYTES]).unwrap()
}

#[test]
fn it_reads_like_a_ledger_in_memory() {
    let dir = tempfile::tempdir().unwrap();
    let mut scratch = ScratchLedger::create(&open(dir.path())).unwrap();
    let mut memory = MemoryLedger::default();
    let rows: [RowChange<'_>; 6] = [
        (Column::Log, b"a", Some(b"first")),
        (Column::Log, b"b", Some(b"deleted")),
        (Column::Log, b"c", Some(b"")),
        (Column::Heads, b"b", Some(b"another column")),
        (Column::Log, b"b", None),
        (Column::Log, b"a", Some(b"overwritten")),
    ];
    scratch.write(rows.into_iter()).unwrap();
    memory.write(&mut rows.into_iter()).unwrap();
    let keys: [&[u8]; 5] = [b"", b"a", b"b", b"c", b"d"];
    for from in keys {
        assert_eq!(
            scratch.get(Column::Log, from).unwrap(),
            memory.get(Column::Log, from).unwrap()
        );
        for (to, most) in keys.into_iter().flat_map(|to| [(to, 1), (to, 9)]) {
            let [found, expected] = [&scratch as &dyn Ledger, &memory]
                .map(|ledger| ledger.range(Column::Log, from, to, most).unwrap());
            assert_eq!(found, expected, "{most} from {from:?} to {to:?}");
        }
    }
}

#[test]
fn memory_stays_within_the_budget_however_much_is_written() {
    const BUFFER: usize = 256 * 1024;
    let dir = tempfile::tempdir().unwrap();
    let mut scratch = ScratchLedger::with_buffers(dir.path(), BUFFER).unwrap();
    // Long keys fill the buffers without the cost of encrypting in a debug build.
    let key = |number: usize| number.to_be_bytes().repeat(128);
    let rows = 32 * BUFFER / key(0).len();
    let bytes = |scratch: &ScratchLedger, property: &str| {
        let value = scratch
            .db
            .property_int_value_cf(scratch.handle(Column::Log), property);
        usize::try_from(value.unwrap().unwrap()).unwrap()
    };
    for number in 0..rows {
        scratch
            .write([(Column::Log, &*key(number), Some(&b""[..]))].into_iter())
            .unwrap();
        assert!(
            bytes(&scratch, "rocksdb.cur-size-all-mem-tables") <= 2 * BUFFER,
            "row {number}"
        );
    }
    for number in 0..rows {
        assert_eq!(
            scratch.get(Column::Log, &key(number)).unwrap(),
            Some(Vec::new())
        );
    }
    assert!(bytes(&scratch, "rocksdb.block-cache-usage") <= 2 * BUFFER);
}

#[test]
fn its_files_are_private_hold_no_plain_value_and_are_removed_on_drop() {
    const CONTENT: &[u8] = b"the content of a statement";
    let dir = tempfile::tempdir().unwrap();
    let store = open(dir.path());
    let mut scratch = ScratchLedger::create(&store).unwrap();
    scratch
        .write([(Column::Log, &b"key"[..], Some(CONTENT))].into_iter())
        .unwrap();
    scratch.db.flush_cf(scratch.handle(Column::Log)).unwrap();
    let path = dir.path().join(DIRECTORY);
    assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o700);
    for file in std::fs::read_dir(&path).unwrap() {
        let bytes = std::fs::read(file.unwrap().path()).unwrap_or_default();
        assert!(!bytes.windows(CONTENT.len()).any(|window| window == CONTENT));
    }
    assert!(ScratchLedger::create(&store).is_err(), "one at a time");
    assert_eq!(
        scratch.get(Column::Log, b"key").unwrap().as_deref(),
        Some(CONTENT)
    );
    drop(scratch);
    assert!(!path.exists());
}

#[test]
fn files_of_a_killed_process_are_removed_when_the_store_is_opened_or_discarded() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join(DIRECTORY);
    let uses: [fn(&Path); 2] = [|path| drop(open(path)), |path| discard(path).unwrap()];
    for next_use in uses {
        std::fs::create_dir(&path).unwrap();
        std::fs::write(path.join("000001.sst"), "rows").unwrap();
        next_use(dir.path());
        assert!(!path.exists());
    }
}
