//! What the disk itself takes for a durable write.

use std::fs::File;
use std::io::Write as _;
use std::path::Path;
use std::time::Instant;

use anyhow::Context as _;
use interlock_engine::ledger::{Column, Draft, MemoryLedger};
use interlock_store::Store;

use crate::harness::borrowers::Borrower;
use crate::harness::measurement::Case;

/// Appends a flag's worth of bytes to a file, and syncs it.
pub(crate) fn fsyncs(directory: &Path) -> anyhow::Result<Case<'static>> {
    let path = directory.join("fsync-floor");
    let mut file =
        File::create(&path).with_context(|| format!("cannot create {}", path.display()))?;
    Ok(Case::repeating(async move || {
        let begun = Instant::now();
        file.write_all(&[0x5a; 512])?;
        file.sync_data()?;
        Ok(begun.elapsed())
    }))
}

/// Commits one small row to a store.
pub(crate) fn store_writes(directory: &Path) -> anyhow::Result<Case<'static>> {
    let store = Store::open(&directory.join("store-floor"), [9; 8])?;
    Ok(Case::repeating(async move || {
        let nothing = MemoryLedger::default();
        let mut draft = Draft::new(&nothing);
        draft.put_key(Column::Requests, Borrower::next().id_number().into_bytes());
        let changes = draft.into_changes();
        let begun = Instant::now();
        store.commit(&changes)?;
        Ok(begun.elapsed())
    }))
}
