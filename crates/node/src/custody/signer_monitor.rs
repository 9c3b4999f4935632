//! Polls an external signer, so that an idle node notices both its outage and its return.

use std::sync::Arc;
use std::time::Duration;

use backon::{BackoffBuilder as _, ExponentialBuilder};
use interlock_node_transport::connection::{Credentials, TransportKeys};
use interlock_node_transport::system::threads::run_blocking;
use tokio::time::sleep;

use super::external::ExternalSigner;

const POLL_EVERY: Duration = Duration::from_secs(5);
/// The pauses in an outage.
const BACK_OFF: ExponentialBuilder = ExponentialBuilder::new()
    .with_min_delay(Duration::from_millis(500))
    .with_max_delay(POLL_EVERY)
    .without_max_times();

/// Runs until it is dropped.
pub async fn monitor_signer(
    signer: Arc<ExternalSigner>,
    keys: TransportKeys,
    credentials: Arc<Credentials>,
) {
    let mut delays = BACK_OFF.build();
    loop {
        if signer.has_outage() || credentials.current().is_none() {
            sleep(delays.next().unwrap_or(POLL_EVERY)).await;
            // Only a signature shows that the outage is over, and this one cannot fork the feed.
            let keys = keys.clone();
            if let Ok(Ok(identity)) = run_blocking(move || keys.fresh()).await {
                credentials.renew(identity);
            }
        } else {
            sleep(POLL_EVERY).await;
            delays = BACK_OFF.build();
            let signer = signer.clone();
            let _ = run_blocking(move || signer.probe()).await;
        }
    }
}
