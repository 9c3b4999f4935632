//! Builds the store's filter of tags in the background, so that a start does not wait for it.

use std::time::Duration;

use interlock_node_transport::system::threads::run_blocking;
use interlock_store::{Store, TagFilterBuilder};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// How often to check whether the filter is full.
const CHECK_EVERY: Duration = Duration::from_secs(1);
const RETRY_AFTER: Duration = Duration::from_secs(600);

/// Runs until the node shuts down.
pub async fn maintain_tag_filter(store: Store, shutdown: CancellationToken) {
    let mut builder = TagFilterBuilder::new(store);
    while !shutdown.is_cancelled() {
        let mut pause = CHECK_EVERY;
        if builder.has_work() {
            let Ok((result, returned)) = run_blocking(move || (builder.step(), builder)).await
            else {
                return;
            };
            builder = returned;
            let Err(error) = result else { continue };
            tracing::warn!(%error, "cannot build the filter of tags, so look-ups are slower");
            pause = RETRY_AFTER;
        }
        _ = timeout(pause, shutdown.cancelled()).await;
    }
}
