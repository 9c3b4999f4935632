//! The node's listeners: for the platform's API, for other members' nodes, and for Prometheus.

mod api;
mod connections;
mod counted_calls;
mod encrypted;
mod json;
mod path_authority;
mod peers;
mod server;
mod silent_stream;

pub use encrypted::certificate_end;
pub(crate) use encrypted::check_certificate;

use anyhow::Context as _;
use tokio::task::JoinSet;

pub(crate) use encrypted::ApiCertificate;

use crate::config::{Config, MetricsConfig};
use crate::metrics;
use crate::peers::PeerContext;
use crate::services::Services;
use crate::shutdown::Shutdown;
use crate::transport::{Network, Transport};

/// Opens all listeners. Returns also where other members reach this node.
///
/// # Errors
/// When an address or a socket cannot be listened at.
pub(crate) async fn open<N: Network>(
    config: &Config,
    transport: &Transport<N>,
    services: &Services,
    context: &PeerContext,
    mut source: metrics::Source,
) -> anyhow::Result<(JoinSet<()>, String)> {
    let mut listeners = JoinSet::new();
    source.certificate =
        api::serve(&config.api, &transport.network, services, &mut listeners).await?;
    let configured = config.listen.as_deref();
    let listen =
        peers::serve(configured, transport, (context, &services.peppers), &mut listeners).await?;
    if let Some(metrics) = &config.metrics {
        let shutdown = &context.shutdown;
        serve_metrics(metrics, &transport.network, source, shutdown, &mut listeners).await?;
    }
    Ok((listeners, listen))
}

/// Serves the metrics.
async fn serve_metrics(
    config: &MetricsConfig,
    network: &impl Network,
    source: metrics::Source,
    shutdown: &Shutdown,
    listeners: &mut JoinSet<()>,
) -> anyhow::Result<()> {
    let MetricsConfig { listen, .. } = config;
    let listener = network
        .listen(&listen.to_string())
        .await
        .with_context(|| format!("cannot listen at {listen} for metrics"))?;
    listeners.spawn(metrics::serve(listener, source, shutdown.begun()));
    Ok(())
}
