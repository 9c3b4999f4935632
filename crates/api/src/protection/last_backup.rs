//! When the last backup was made.

use interlock_engine::ledger::rows::LastBackupRow;
use interlock_engine::ledger::{Result, row};
use interlock_engine::replica::{EntryFilter, read_retained_journal};
use interlock_record::Time;
use interlock_store::Store;

/// When the last backup was made, if one is known. Blocks.
///
/// # Errors
/// If the store cannot be read.
pub fn last_backup_at(store: &Store) -> Result<Option<Time>> {
    let stored = row::<LastBackupRow>(store, LastBackupRow::KEY)?;
    Ok(stored.and_then(|it| Time::from_micros(it.made_at)))
}

/// Since when the store has changes that no backup has. `started_at` is the node's start. Blocks.
pub(super) fn unsaved_since(store: &Store, started_at: Time) -> Result<Time> {
    if let Some(time) = last_backup_at(store)? {
        return Ok(time);
    }

    // Loans that are paid on time leave no entry.
    let first = read_retained_journal(store, 1, 1, EntryFilter::All)?.entries;
    let recorded = first.iter().map(|entry| entry.recorded_at);
    Ok(recorded.fold(started_at, Time::min))
}
