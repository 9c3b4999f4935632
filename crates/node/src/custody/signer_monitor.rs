//! Polls an external signer, so that an idle node notices both its outage and its return.

use std::sync::Arc;
use std::time::Duration;

use super::TransportKeys;
use super::external::ExternalSigner;
use crate::system::shutdown::Shutdown;
use crate::system::threads::run_blocking;
use crate::transport::Credentials;

const POLL_EVERY: Duration = Duration::from_secs(1);
/// During an outage the pause doubles up to this, because each attempt may start a process.
const MAX_POLL_INTERVAL: Duration = Duration::from_secs(8);

/// Runs until the node shuts down.
pub(crate) async fn monitor_signer(
    signer: Arc<ExternalSigner>,
    keys: TransportKeys,
    credentials: Arc<Credentials>,
    shutdown: Shutdown,
) {
    let polling = async {
        let mut pause = POLL_EVERY;
        loop {
            tokio::time::sleep(pause).await;
            let (signer, keys, credentials) = (signer.clone(), keys.clone(), credentials.clone());
            let polled = run_blocking(move || {
                if !signer.has_outage() && credentials.current().is_some() {
                    signer.probe();
                    return Ok(());
                }
                // Only a signature shows that the outage is over, and this one cannot fork the feed.
                keys.fresh().map(|identity| credentials.renew(identity)).map_err(drop)
            });
            pause = match polled.await {
                Ok(Ok(())) => POLL_EVERY,
                _ => (pause * 2).min(MAX_POLL_INTERVAL),
            };
        }
    };
    tokio::select! {
        () = polling => {}
        () = shutdown.begun() => {}
    }
}
