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
pub(crate) use peers::open as open_peers;
pub(crate) use siblings::open as open_siblings;

use anyhow::Context as _;
use interlock_node::config::Config;
use interlock_node::writer::meters::WriterMeters;
use interlock_node_transport::config::MetricsConfig;
use interlock_node_transport::connection::Network;
use tokio::task::JoinSet;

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
    meters: &WriterMeters,
    listeners: &mut JoinSet<()>,
) -> anyhow::Result<()> {
    api::serve(&config.api, network, handles, listeners).await?;
    if let Some(MetricsConfig { listen, .. }) = &config.metrics {
        let listener = network
            .listen(&listen.to_string())
            .await
            .with_context(|| format!("cannot listen at {listen} for metrics"))?;
        let source = metrics::Source {
            handles: handles.clone(),
            meters: meters.clone(),
        };
        let shutdown = handles.read.shutdown.clone().cancelled_owned();
        listeners.spawn(interlock_node_transport::metrics::serve(
            listener, source, shutdown,
        ));
    }
    Ok(())
}
