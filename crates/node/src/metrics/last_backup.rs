//! When the last backup before this start was made. The journal knows it.

use std::sync::{Arc, OnceLock};

use interlock_engine::ledger::LedgerError;
use interlock_engine::replica::{EntryFilter, JournalEvent, read_retained_journal};
use interlock_record::{Span, Time};
use interlock_store::Store;

use crate::runtime::handles::NodeHandles;
use crate::system::threads::run_blocking;

/// How many entries are read at once.
const ENTRIES_AT_ONCE: u64 = 4_096;
/// How many are read at most, the latest first: a start must not read a whole journal.
const MAX_ENTRIES: u64 = 1_000_000;
/// Older backups are not looked for: whoever makes none for so long needs no date.
const MAX_AGE: Span = Span::from_days(7);

/// The time of the last backup before this start, once it is found. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub(crate) struct EarlierBackup(Arc<OnceLock<Time>>);

/// What a part of the journal says.
enum Found {
    Backup(Time),
    /// The entries before it are too old.
    Nothing,
    /// It may be before this entry.
    Before(u64),
}

impl EarlierBackup {
    /// When it was made; none: it is not found yet, or there was none for a week.
    pub(crate) fn time(&self) -> Option<Time> {
        self.0.get().copied()
    }

    /// Looks for it among the entries that are there now, until the node shuts down.
    pub(crate) fn find(self, handles: &NodeHandles) -> impl Future<Output = ()> + Send + use<> {
        let last = *handles.writer.watch_journal().borrow();
        let store = handles.read.store.clone();
        let now = handles.started_at;
        self.find_through(last, store, now, handles.read.shutdown.begun())
    }

    async fn find_through(
        self,
        last: u64,
        store: Store,
        now: Time,
        shutdown: impl Future<Output = ()>,
    ) {
        tokio::pin!(shutdown);
        let mut through = last;
        while through > last.saturating_sub(MAX_ENTRIES) {
            let store = store.clone();
            let found = tokio::select! {
                found = run_blocking(move || look(&store, through, now)) => found,
                () = &mut shutdown => return,
            };
            match found {
                Ok(Ok(Found::Backup(at))) => {
                    let _ = self.0.set(at);
                    return;
                }
                Ok(Ok(Found::Before(entry))) => through = entry - 1,
                // A store that cannot be read ends the node elsewhere.
                Ok(Ok(Found::Nothing) | Err(_)) | Err(_) => return,
            }
        }
    }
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
