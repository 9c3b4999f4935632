//! The destroyer: works off the store's purge queue on a thread of its own, and reports to the replica
//! when erased content is gone from the disk.

use std::time::Duration;

use interlock_engine::replica::{Input, destruction_begun};
use interlock_node_transport::system::threads::run_blocking;
use interlock_store::{ContentKeys, Store, StoreError};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use crate::writer::WriterHandle;
pub use crate::writer::purge::{PurgeHandle, Scope};

/// Back-off after a failed try.
const RETRY: Duration = Duration::from_secs(10);

/// Destroys queued content until the node shuts down, beginning with what the last run has left.
pub async fn destroy_forever(
    destructions: PurgeHandle,
    store: Store,
    keys: ContentKeys,
    writer: WriterHandle,
    shutdown: CancellationToken,
) {
    let mut scope = destructions.first;
    loop {
        let store = store.clone();
        let keys = keys.clone();
        let Ok(done) = run_blocking(move || destroy(&store, &keys, scope)).await else {
            return;
        };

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
            () = shutdown.cancelled() => return,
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
        tracing::info!(
            tables = purged.tables,
            logs = purged.logs,
            "destroyed erased content"
        );
    }
    Ok(last.map(Input::Destroyed))
}
