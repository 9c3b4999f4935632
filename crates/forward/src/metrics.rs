//! The forwarder's metrics, and the HTTP listener from which Prometheus scrapes them.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use http_body_util::Full;
use hyper::header::{CONTENT_TYPE, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use prometheus_client::encoding::text::encode;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};

use crate::backoff::FIRST_BACKOFF;

const MAX_CONNECTIONS: usize = 32;
const SCRAPE_TIMEOUT: Duration = Duration::from_secs(10);
const OPEN_METRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

/// [`Metrics::registry`] describes each field.
#[derive(Debug, Default)]
pub(crate) struct Metrics {
    pub delivered: Counter,
    pub failures: Counter,
    pub resyncs: Counter,
    pub active: Gauge,
    pub node_connected: Gauge,
    pub node_ready: Gauge,
    pub pending: Gauge,
    pub held: Gauge,
    pub outdated: Gauge,
    pub checkpoint: Gauge,
}

impl Metrics {
    /// Clears the gauges that describe an open destination.
    pub(crate) fn deactivate(&self) {
        for gauge in [
            &self.active,
            &self.node_connected,
            &self.node_ready,
            &self.pending,
            &self.held,
        ] {
            gauge.set(0);
        }
    }

    fn registry(&self) -> Registry {
        let mut registry = Registry::with_prefix("interlock_forward");
        for (name, help, counter) in [
            (
                "delivered",
                "Events that the destination acknowledged",
                &self.delivered,
            ),
            (
                "failures",
                "Failed attempts to open or write to the destination",
                &self.failures,
            ),
            (
                "resyncs",
                "Comparisons of the destination with a snapshot",
                &self.resyncs,
            ),
        ] {
            registry.register(name, help, counter.clone());
        }

        for (name, help, gauge) in [
            (
                "active",
                "1 if the destination is open, 0 on a standby",
                &self.active,
            ),
            (
                "node_connected",
                "1 while the node's stream is open",
                &self.node_connected,
            ),
            (
                "node_ready",
                "1 if the node is connected and not degraded",
                &self.node_ready,
            ),
            (
                "pending_events",
                "Events that await acknowledgement; at 100,000 the forwarder stops reading",
                &self.pending,
            ),
            (
                "held_customers",
                "Customers whose measure is not eased, because the node is degraded or does not know them",
                &self.held,
            ),
            (
                "outdated_customers",
                "Customers to import again for a new pepper",
                &self.outdated,
            ),
            (
                "checkpoint_timestamp_seconds",
                "Every change until then has been delivered; it stops while changes or a reset event are held back",
                &self.checkpoint,
            ),
        ] {
            registry.register(name, help, gauge.clone());
        }

        registry
    }
}

/// Serves `/metrics` in the background until the program exits.
pub(crate) async fn serve(address: SocketAddr, metrics: &Metrics) -> Result<()> {
    let listener = TcpListener::bind(address).await;
    let listener = listener.with_context(|| format!("metrics.listen: cannot bind {address}"))?;
    let registry = Arc::new(metrics.registry());
    let connections = Arc::new(Semaphore::new(MAX_CONNECTIONS));
    tokio::spawn(async move {
        while let Ok(permit) = connections.clone().acquire_owned().await {
            let Ok((stream, _)) = listener.accept().await else {
                sleep(FIRST_BACKOFF).await;
                continue;
            };
            let registry = registry.clone();
            tokio::spawn(async move {
                answer(stream, &registry).await;
                drop(permit);
            });
        }
    });
    Ok(())
}

async fn answer(stream: TcpStream, registry: &Registry) {
    let service = service_fn(|request: Request<_>| {
        let mut response = Response::new(Full::<bytes::Bytes>::default());
        if request.uri().path() == "/metrics" {
            let mut text = String::new();
            encode(&mut text, registry).expect("writing to a string cannot fail");
            *response.body_mut() = text.into();
            response
                .headers_mut()
                .insert(CONTENT_TYPE, HeaderValue::from_static(OPEN_METRICS));
        } else {
            *response.status_mut() = StatusCode::NOT_FOUND;
        }
        std::future::ready(Ok::<_, Infallible>(response))
    });
    let connection = http1::Builder::new()
        .keep_alive(false)
        .serve_connection(TokioIo::new(stream), service);
    // A scraper that fails reports that itself.
    let _ = timeout(SCRAPE_TIMEOUT, connection).await;
}

#[cfg(test)]
mod tests {
    use interlock_test_support::manual;

    use super::*;

    #[test]
    fn every_metric_is_in_the_manual() {
        let mut text = String::new();
        encode(&mut text, &Metrics::default().registry()).expect("it encodes");
        let table = manual::metrics_table(&text, |_| "");
        manual::assert_generated("reference/metrics.md", "forwarder", &table);
    }
}
