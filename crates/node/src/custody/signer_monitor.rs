//! Polls an external signer, so that an idle node notices both its outage and its return.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::TransportKeys;
use super::external::ExternalSigner;
use crate::system::threads::run_blocking;
use crate::transport::Credentials;

const POLL_EVERY: Duration = Duration::from_secs(5);
/// The first pause in an outage. It doubles up to [`POLL_EVERY`].
const FIRST_RETRY: Duration = Duration::from_millis(500);

/// Runs until the node shuts down.
pub(crate) async fn monitor_signer(
    signer: Arc<ExternalSigner>,
    keys: TransportKeys,
    credentials: Arc<Credentials>,
    shutdown: CancellationToken,
) {
    let polling = async {
        let mut retry = FIRST_RETRY;
        loop {
            if signer.has_outage() || credentials.current().is_none() {
                sleep(retry).await;
                retry = (retry * 2).min(POLL_EVERY);
                // Only a signature shows that the outage is over, and this one cannot fork the feed.
                let keys = keys.clone();
                if let Ok(Ok(identity)) = run_blocking(move || keys.fresh()).await {
                    credentials.renew(identity);
                }
            } else {
                sleep(POLL_EVERY).await;
                retry = FIRST_RETRY;
                let signer = signer.clone();
                let _ = run_blocking(move || signer.probe()).await;
            }
        }
    };
    tokio::select! {
        () = polling => {}
        () = shutdown.cancelled() => {}
    }
}
