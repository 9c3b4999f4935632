//! The destroyer: removes erased content from the disk, content keys first, on a thread of its own,
//! and reports to the replica when it is gone.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use interlock_engine::ledger::Column;
use interlock_engine::ledger::rows::{LogRow, StoredRow};
use interlock_engine::replica::{Destruction, Input};
use interlock_record::StatementId;
use interlock_store::{ContentKeys, Store, StoreError};
use tokio::sync::Notify;

use crate::shutdown::Shutdown;
use crate::threads::run_blocking;
use crate::writer::WriterHandle;

/// Beyond this many rows, every row that can have content is purged instead.
const MAX_ROWS: usize = 4_096;
/// How many content keys are destroyed at once.
const KEYS_AT_ONCE: usize = 4_096;
/// Back-off after a failed try.
const RETRY: Duration = Duration::from_secs(10);

/// What to destroy.
#[derive(Debug, Default)]
struct Pending {
    rows: Vec<(Column, Vec<u8>)>,
    statements: Vec<StatementId>,
    /// The rows and statements are unknown or too many: purge everything.
    everything: bool,
    /// The old versions of all rows must go, whatever they were.
    all_rows: bool,
    /// The number of the last destruction among them; 0: there is none.
    last: u64,
}

/// The destroyer's queue. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Destructions(Arc<(Mutex<Pending>, Notify)>);

impl Destructions {
    /// Queues the content that a step has erased.
    pub fn add(&self, destruction: Destruction) {
        self.change(|pending| {
            pending.rows.extend(destruction.rows);
            pending.statements.extend(destruction.statements);
            pending.all_rows |= destruction.all_rows;
            pending.last = pending.last.max(destruction.number);
        });
    }

    /// Queues everything that was ever erased, because a destruction was not finished before the
    /// last shutdown.
    pub fn add_all(&self, number: u64) {
        self.change(|pending| {
            pending.everything = true;
            pending.last = pending.last.max(number);
        });
    }

    fn change(&self, change: impl FnOnce(&mut Pending)) {
        let (pending, changed) = &*self.0;
        let mut pending = pending.lock().unwrap_or_else(PoisonError::into_inner);
        change(&mut pending);
        if pending.rows.len() > MAX_ROWS || pending.statements.len() > MAX_ROWS {
            pending.everything = true;
        }
        if pending.everything {
            pending.rows = Vec::new();
            pending.statements = Vec::new();
        }
        changed.notify_one();
    }

    fn take(&self) -> Pending {
        std::mem::take(&mut self.0.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Queues what could not be destroyed once more.
    fn put_back(&self, failed: Pending) {
        self.change(|pending| {
            pending.rows.extend(failed.rows);
            pending.statements.extend(failed.statements);
            pending.everything |= failed.everything;
            pending.all_rows |= failed.all_rows;
            pending.last = pending.last.max(failed.last);
        });
    }
}

/// Destroys queued content until the node shuts down. Unfinished destructions start again with the
/// node.
pub async fn destroy_forever(
    destructions: Destructions,
    store: Store,
    keys: ContentKeys,
    writer: WriterHandle,
    shutdown: Shutdown,
) {
    loop {
        tokio::select! {
            () = destructions.0.1.notified() => {}
            () = shutdown.begun() => return,
        }
        let pending = destructions.take();
        if pending.last == 0 {
            continue;
        }
        let (store, keys) = (store.clone(), keys.clone());
        let done = run_blocking(move || {
            let done = destroy(&store, &keys, &pending);
            (pending, done)
        });
        let Ok((pending, done)) = done.await else { return };
        match done {
            Ok(()) => {
                let _ = writer.submit(Input::Destroyed(pending.last)).await;
            }
            Err(error) => {
                tracing::error!(%error, "erased content is not destroyed yet");
                destructions.put_back(pending);
                tokio::select! {
                    () = tokio::time::sleep(RETRY) => {}
                    () = shutdown.begun() => return,
                }
            }
        }
    }
}

/// Destroys all content that was ever erased. Takes long.
pub(crate) fn destroy_everything(store: &Store, keys: &ContentKeys) -> Result<(), StoreError> {
    destroy(store, keys, &Pending { everything: true, ..Pending::default() })
}

fn destroy(store: &Store, keys: &ContentKeys, pending: &Pending) -> Result<(), StoreError> {
    store.destroy_loans(keys)?;
    // The keys first: from then on no backup that is made has the content.
    let purged = if pending.everything {
        destroy_keys_of_erased(store, keys)?;
        store.destroy_all()?
    } else {
        keys.destroy(&pending.statements)?;
        if pending.all_rows { store.destroy_all()? } else { store.destroy(&pending.rows)? }
    };
    tracing::info!(tables = purged.tables, logs = purged.logs, "destroyed erased content");
    Ok(())
}

/// Destroys the content key of every erased statement in the log.
fn destroy_keys_of_erased(store: &Store, keys: &ContentKeys) -> Result<(), StoreError> {
    let mut erased = Vec::new();
    let mut failed = None;
    let scanned = store.scan(Column::Log, |_, value| {
        let record = <LogRow as StoredRow>::decode(value).and_then(|row| row.verified());
        match record {
            Ok(record) => erased.extend(
                (0..)
                    .zip(&record.signed().body)
                    .filter(|(_, entry)| entry.statement().is_none())
                    .map(|(index, _)| interlock_record::statement_id(&record.id(), index)),
            ),
            Err(error) => failed = Some(StoreError::Unreadable(error)),
        }
        if erased.len() >= KEYS_AT_ONCE {
            failed = keys.destroy(&std::mem::take(&mut erased)).err();
        }
        failed.is_none()
    });
    scanned.map_err(StoreError::Unreadable)?;
    match failed {
        Some(error) => Err(error),
        None => keys.destroy(&erased).map(drop),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn destruction(number: u64, rows: usize) -> Destruction {
        let rows = (0..rows as u64).map(|row| (Column::Log, row.to_be_bytes().to_vec()));
        let (rows, statements) = (rows.collect(), vec![StatementId([1; 32])]);
        Destruction { number, rows, statements, all_rows: false }
    }

    #[test]
    fn destructions_are_taken_together_and_more_than_can_be_told_apart_are_all() {
        let destructions = Destructions::default();
        destructions.add(destruction(1, 2));
        destructions.add(destruction(2, MAX_ROWS - 2));
        let pending = destructions.take();
        assert_eq!((pending.last, pending.rows.len(), pending.statements.len()), (2, MAX_ROWS, 2));
        assert!(!pending.everything);
        assert_eq!(destructions.take().last, 0);

        destructions.add(destruction(3, MAX_ROWS + 1));
        let pending = destructions.take();
        assert_eq!((pending.last, pending.rows.len(), pending.everything), (3, 0, true));
        destructions.put_back(pending);
        destructions.add(destruction(4, 1));
        let pending = destructions.take();
        assert_eq!((pending.last, pending.rows.len(), pending.everything), (4, 0, true));
    }
}
