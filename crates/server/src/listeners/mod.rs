//! The node's listeners: for the platform's API, for other members' nodes, and for Prometheus.

mod api;
mod client_trust;
mod connections;
mod counted_calls;
mod encrypted;
mod json;
mod path_authority;
mod peers;
mod reflection;
mod server;
mod siblings;
mod silent_stream;

pub use client_trust::certificate_hosts;
pub(crate) use siblings::open as open_siblings;

use anyhow::Context as _;
use interlock_node::config::Config;
use interlock_node::peers::PeerContext;
use interlock_node_transport::config::MetricsConfig;
use interlock_node_transport::connection::{Network, Transport};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::metrics;
use crate::runtime::handles::NodeHandles;

/// Opens the listeners for the API and for metrics.
///
/// # Errors
/// When an address or a socket cannot be listened at.
pub(crate) async fn open_api(
    config: &Config,
    network: &impl Network,
    handles: &NodeHandles,
    source: metrics::Source,
    listeners: &mut JoinSet<()>,
) -> anyhow::Result<()> {
    api::serve(&config.api, network, handles, listeners).await?;
    if let Some(metrics) = &config.metrics {
        serve_metrics(metrics, network, source, &handles.read.shutdown, listeners).await?;
    }
    Ok(())
}

/// Opens the listener for other members, and returns its address.
///
/// # Errors
/// When the address cannot be listened at.
pub(crate) async fn open_peers<N: Network>(
    config: &Config,
    (transport, context): &(Transport<N>, PeerContext),
    handles: &NodeHandles,
    listeners: &mut JoinSet<()>,
) -> anyhow::Result<String> {
    peers::serve(
        config.listen.as_deref(),
        transport,
        (context, &handles.read.peppers),
        listeners,
    )
    .await
}

/// Serves the metrics.
async fn serve_metrics(
    config: &MetricsConfig,
    network: &impl Network,
    source: metrics::Source,
    shutdown: &CancellationToken,
    listeners: &mut JoinSet<()>,
) -> anyhow::Result<()> {
    let MetricsConfig { listen, .. } = config;
    let listener = network
        .listen(&listen.to_string())
        .await
        .with_context(|| format!("cannot listen at {listen} for metrics"))?;
    listeners.spawn(interlock_node_transport::metrics::serve(
        listener,
        source,
        shutdown.clone().cancelled_owned(),
    ));
    Ok(())
}
