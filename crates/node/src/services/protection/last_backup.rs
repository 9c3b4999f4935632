//! When the last backup was made. If an older program made it, only the journal knows.

use std::sync::{Arc, OnceLock};

use interlock_engine::ledger::rows::LastBackupRow;
use interlock_engine::ledger::{LedgerError, row};
use interlock_engine::replica::{EntryFilter, JournalEvent, read_retained_journal};
use interlock_record::{Span, Time};
use interlock_store::Store;

use crate::services::ReadContext;
use crate::system::threads::run_blocking;

/// How many entries are read at once.
const ENTRIES_AT_ONCE: u64 = 4_096;
/// How many are read at most, the latest first: a start must not read a whole journal.
const MAX_ENTRIES: u64 = 1_000_000;
/// Older backups are not looked for: whoever makes none for so long needs no date.
const MAX_AGE: Span = Span::from_days(7);

/// Holds what the search of the journal has found at the start. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub(crate) struct LastBackup(Arc<OnceLock<Search>>);

#[derive(Debug)]
struct Search {
    started_at: Time,
    found: Option<Time>,
}

/// What a part of the journal says.
enum Found {
    Backup(Time),
    /// The entries before it are too old.
    Nothing,
    /// It may be before this entry.
    Before(u64),
}

impl LastBackup {
    /// When it was made, if one is known. Blocks.
    pub(crate) fn time(&self, store: &Store) -> Result<Option<Time>, LedgerError> {
        let stored = row::<LastBackupRow>(store, LastBackupRow::KEY)?;
        let stored = stored.and_then(|it| Time::from_micros(it.made_at));
        Ok(stored.max(self.0.get().and_then(|it| it.found)))
    }

    /// Whether the search of the journal has ended.
    pub(super) fn is_known(&self) -> bool {
        self.0.get().is_some()
    }

    /// Since when the store has changes that no backup has, if that is known. Blocks.
    pub(super) fn unsaved_since(&self, store: &Store) -> Result<Option<Time>, LedgerError> {
        let Some(search) = self.0.get() else {
            return Ok(None);
        };
        if let Some(time) = self.time(store)? {
            return Ok(Some(time));
        }

        // Loans that are paid on time leave no entry.
        let first = read_retained_journal(store, 1, 1, EntryFilter::All)?.entries;
        let recorded = first.iter().map(|entry| entry.recorded_at);
        Ok(recorded.chain([search.started_at]).min())
    }

    /// Searches the entries that are in the journal now, until the node shuts down.
    pub(crate) fn find(&self, context: &ReadContext) -> impl Future<Output = ()> + Send + use<> {
        let last = *context.writer.watch_journal().borrow();
        let started_at = context.clock.now();
        let search = search(last, context.store.clone(), started_at);
        let shutdown = context.shutdown.begun();
        let result = self.0.clone();
        async move {
            tokio::select! {
                found = search => { result.get_or_init(|| Search { started_at, found }); }
                () = shutdown => {}
            }
        }
    }
}

async fn search(last: u64, store: Store, now: Time) -> Option<Time> {
    let mut through = last;
    while through > last.saturating_sub(MAX_ENTRIES) {
        let store = store.clone();
        // A store that cannot be read ends the node elsewhere.
        match run_blocking(move || look(&store, through, now))
            .await
            .ok()?
            .ok()?
        {
            Found::Backup(at) => return Some(at),
            Found::Before(entry) => through = entry - 1,
            Found::Nothing => return None,
        }
    }
    None
}

fn look(store: &Store, through: u64, now: Time) -> Result<Found, LedgerError> {
    let first = through.saturating_sub(ENTRIES_AT_ONCE - 1).max(1);
    let most = usize::try_from(through - first + 1).unwrap_or(usize::MAX);
    let page = read_retained_journal(store, first, most, EntryFilter::Changes)?;
    let is_backup = |event: &JournalEvent| matches!(event, JournalEvent::BackupMade { .. });
    if let Some(entry) = page
        .entries
        .iter()
        .rev()
        .find(|entry| is_backup(&entry.event))
    {
        return Ok(Found::Backup(entry.recorded_at));
    }
    let is_old = page
        .entries
        .first()
        .is_some_and(|entry| entry.recorded_at < now.minus(MAX_AGE));
    Ok(if is_old || first == 1 {
        Found::Nothing
    } else {
        Found::Before(first)
    })
}
