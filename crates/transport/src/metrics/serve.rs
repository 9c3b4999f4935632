//! Serves scrapes over HTTP: `GET /metrics`, one per connection.

use std::convert::Infallible;
use std::future::poll_fn;
use std::sync::Arc;
use std::time::Duration;

use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::header::{CONTENT_TYPE, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use prometheus_client::encoding::prometheus_text;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::Semaphore;
use tokio::time::timeout;

use super::{Probe, answer_probe};
use crate::connection::{AcceptFailures, Listener};

/// How many connections are served at once; further ones wait.
pub const MAX_SCRAPES: usize = 4;
/// How long a client may take for its request, and a connection in all.
const SCRAPE_TIMEOUT: Duration = Duration::from_secs(10);

/// A process with metrics and probes: a node or a counter.
pub trait Endpoint: Send + Sync + 'static {
    /// The probe at this path, if there is one. `/healthz` always passes.
    fn probe(&self, path: &str) -> Option<Probe>;

    /// The metrics as Prometheus reads them.
    fn text(&self) -> impl Future<Output = anyhow::Result<String>> + Send;
}

/// Answers scrapes until `over` is done.
pub async fn serve(
    mut listener: impl Listener,
    source: impl Endpoint,
    over: impl Future<Output = ()>,
) {
    let source = Arc::new(source);
    let free = Arc::new(Semaphore::new(MAX_SCRAPES));
    let mut failures = AcceptFailures::of("metrics");
    tokio::pin!(over);

    loop {
        let next = async {
            let permit = free.clone().acquire_owned().await.ok()?;
            Some((permit, poll_fn(|cx| listener.poll_accept(cx)).await))
        };
        let accepted = tokio::select! {
            () = &mut over => return,
            next = next => next,
        };

        match accepted {
            None => return,
            Some((permit, Ok((stream, _)))) => {
                failures.accepted();
                let source = source.clone();
                tokio::spawn(async move {
                    // A client that is too slow is cut off.
                    let _ = timeout(SCRAPE_TIMEOUT, answer(stream, source)).await;
                    drop(permit);
                });
            }
            Some((_, Err(error))) => tokio::time::sleep(failures.failed(&error)).await,
        }
    }
}

async fn answer<S>(stream: S, source: Arc<impl Endpoint>) -> hyper::Result<()>
where
    S: AsyncRead + AsyncWrite + Unpin + 'static,
{
    let service = service_fn(move |request: Request<Incoming>| {
        let source = source.clone();
        async move { Ok::<_, Infallible>(respond(&request, &*source).await) }
    });
    http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(SCRAPE_TIMEOUT)
        .keep_alive(false)
        .serve_connection(TokioIo::new(stream), service)
        .await
}

async fn respond(request: &Request<Incoming>, source: &impl Endpoint) -> Response<Full<Bytes>> {
    let probe = |path: &str| source.probe(path);
    if let Some(response) = answer_probe(request.method(), request.uri().path(), probe) {
        return response;
    }
    if request.uri().path() != "/metrics" {
        return plain(StatusCode::NOT_FOUND, "expected /metrics\n");
    }
    if request.method() != Method::GET {
        return plain(StatusCode::METHOD_NOT_ALLOWED, "expected GET\n");
    }
    match source.text().await {
        Ok(text) => {
            let mut response = Response::new(Full::new(Bytes::from(text)));
            let kind = HeaderValue::from_static(prometheus_text::CONTENT_TYPE);
            response.headers_mut().insert(CONTENT_TYPE, kind);
            response
        }
        Err(error) => {
            tracing::error!(%error, "cannot gather the metrics");
            let why = "cannot gather the metrics, see the node's log\n";
            plain(StatusCode::INTERNAL_SERVER_ERROR, why)
        }
    }
}

fn plain(status: StatusCode, text: &'static str) -> Response<Full<Bytes>> {
    let mut response = Response::new(Full::new(Bytes::from_static(text.as_bytes())));
    *response.status_mut() = status;
    response
}
