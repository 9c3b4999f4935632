//! The destroyer: works off the store's purge queue on a thread of its own, and reports to the replica
//! when erased content is gone from the disk.

use std::sync::Arc;
use std::time::Duration;

use interlock_engine::replica::{Input, destruction_begun};
use interlock_store::{ContentKeys, Store, StoreError};
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use crate::system::shutdown::Shutdown;
use crate::system::threads::run_blocking;
use crate::writer::WriterHandle;

/// A purge starts when the queue has not grown for this long. Erasures and ageing take many steps, and
/// a purge after each would rewrite the same files again and again.
const QUIET: Duration = Duration::from_millis(500);
/// How long a purge is put off at most.
const MAX_DELAY: Duration = Duration::from_secs(300);
/// Back-off after a failed try.
const RETRY: Duration = Duration::from_secs(10);

/// What a purge covers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Scope {
    /// What is in the queue.
    #[default]
    Queued,
    /// All content that was ever erased, because the queue lacks some of it. Takes long.
    Everything,
}

impl Scope {
    pub(crate) const fn of(has_unqueued: bool) -> Self {
        if has_unqueued { Self::Everything } else { Self::Queued }
    }
}

/// A handle to the destroyer. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct PurgeHandle {
    /// The scope of the purge with which it starts.
    first: Scope,
    queued: Arc<Notify>,
}

impl PurgeHandle {
    pub(crate) fn new(first: Scope) -> Self {
        Self { first, queued: Arc::default() }
    }

    /// Tells the destroyer that a commit has added to the queue.
    pub(crate) fn wake(&self) {
        self.queued.notify_one();
    }

    /// Waits until the queue has grown, and has then stopped growing.
    async fn settled(&self) {
        self.queued.notified().await;
        let quiet = async { while timeout(QUIET, self.queued.notified()).await.is_ok() {} };
        let _ = timeout(MAX_DELAY, quiet).await;
    }
}

/// Destroys queued content until the node shuts down, beginning with what the last run has left.
pub(crate) async fn destroy_forever(
    destructions: PurgeHandle,
    store: Store,
    keys: ContentKeys,
    writer: WriterHandle,
    shutdown: Shutdown,
) {
    let mut scope = destructions.first;
    loop {
        let (store, keys) = (store.clone(), keys.clone());
        let Ok(done) = run_blocking(move || destroy(&store, &keys, scope)).await else { return };
        let next = async {
            match done {
                Ok(report) => {
                    scope = Scope::Queued;
                    if let Some(report) = report {
                        let _ = writer.submit(report).await;
                    }
                    destructions.settled().await;
                }
                Err(error) => {
                    tracing::error!(%error, "erased content is not destroyed yet");
                    sleep(RETRY).await;
                }
            }
        };
        tokio::select! {
            () = next => {}
            () = shutdown.begun() => return,
        }
    }
}

/// Purges the store and its content keys. Returns the report for the replica, if one is due. Blocks.
///
/// # Errors
/// [`StoreError`]; the caller must try again.
pub fn destroy(
    store: &Store,
    keys: &ContentKeys,
    scope: Scope,
) -> Result<Option<Input>, StoreError> {
    // Read first: the queue then has this destruction and all before it.
    let last = destruction_begun(store).map_err(StoreError::Unreadable)?;
    let (purged, last) = match scope {
        Scope::Queued => (store.destroy_queued(keys)?, last),
        Scope::Everything => (Some(store.destroy_everything(keys)?), last.or(Some(0))),
    };
    if let Some(purged) = purged {
        tracing::info!(tables = purged.tables, logs = purged.logs, "destroyed erased content");
    }
    Ok(last.map(Input::Destroyed))
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_purge_waits_for_the_end_of_a_burst_but_not_for_ever() {
        let tick = Duration::from_millis(100);
        for (steps, expected) in [(1, QUIET), (11, tick * 10 + QUIET), (u32::MAX, MAX_DELAY)] {
            let (destructions, start) = (PurgeHandle::default(), Instant::now());
            let burst = async {
                for _ in 0..steps {
                    destructions.wake();
                    sleep(tick).await;
                }
                std::future::pending::<()>().await;
            };
            tokio::select! {
                () = burst => {}
                () = destructions.settled() => {}
            }
            assert_eq!(start.elapsed(), expected);
        }
    }
}
