//! Serves one API connection over HTTP/1.1 or HTTP/2. It uses hyper directly, because tonic's server
//! has no setting for the HTTP/1.1 idle timeout and answers every expired deadline in gRPC.

use std::convert::Infallible;
use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use hyper::body::Incoming;
use hyper::rt::{Sleep, Timer};
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use interlock_node_transport::connection::{
    API_CONNECTION_WINDOW, API_MAX_STREAMS, API_STREAM_WINDOW, KEEP_ALIVE_INTERVAL,
    KEEP_ALIVE_TIMEOUT, MAX_HEADER_LIST,
};
use tokio::io::{AsyncRead, AsyncWrite};
use tonic::body::Body;
use tonic::transport::server::Connected;
use tonic::{Status, TimeoutExpired};
use tower::{Service, ServiceExt as _};

use super::json::{grpc_timeout, is_grpc};
use super::silent_stream::RefusesSilence;

/// How long an HTTP/1.1 client may take to send the headers of its first request.
const FIRST_REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
/// How long an HTTP/1.1 connection stays open between requests. A load balancer answers 502 if the
/// node closes a connection just as it is reused, and some keep theirs for 600 s.
const IDLE_TIMEOUT: Duration = Duration::from_secs(620);

/// Serves a connection until it ends. After `close`, running calls finish and no new ones start.
pub(super) async fn serve_one<S, C>(
    builder: Builder<TokioExecutor>,
    stream: S,
    calls: C,
    close: impl Future<Output = ()>,
) where
    S: AsyncRead + AsyncWrite + Connected + Unpin + Send + 'static,
    C: Service<Request<Body>, Response = Response<Body>, Error = Infallible>
        + Clone
        + Send
        + 'static,
    C::Future: Send,
{
    let peer = stream.connect_info();
    let service = service_fn(move |request: Request<Incoming>| {
        let mut request = request.map(Body::new);
        request.extensions_mut().insert(peer.clone());
        // The JSON gateway enforces its own deadlines.
        let limit = if is_grpc(&request) {
            grpc_timeout(request.headers())
        } else {
            None
        };
        let response = calls.clone().oneshot(request);
        async move {
            let Some(limit) = limit else {
                return response.await;
            };
            let expired = |_| Ok(Status::cancelled(TimeoutExpired(()).to_string()).into_http());
            tokio::time::timeout(limit, response)
                .await
                .unwrap_or_else(expired)
        }
    });

    let mut connection =
        pin!(builder.serve_connection(TokioIo::new(RefusesSilence::new(stream)), service));
    let ended = tokio::select! {
        ended = &mut connection => ended,
        () = close => {
            connection.as_mut().graceful_shutdown();
            connection.await
        }
    };
    if let Err(error) = ended {
        tracing::debug!(%error, "a connection of the API failed");
    }
}

pub(super) fn builder() -> Builder<TokioExecutor> {
    let mut builder = Builder::new(TokioExecutor::new());
    builder
        .http1()
        .timer(HeaderTimer::default())
        .header_read_timeout(IDLE_TIMEOUT);
    builder
        .http2()
        .timer(TokioTimer::new())
        .initial_stream_window_size(API_STREAM_WINDOW)
        .initial_connection_window_size(API_CONNECTION_WINDOW)
        .max_concurrent_streams(API_MAX_STREAMS)
        .max_header_list_size(MAX_HEADER_LIST)
        // The limit counts over a connection's lifetime, which can be months.
        .max_local_error_reset_streams(None)
        .keep_alive_interval(KEEP_ALIVE_INTERVAL)
        .keep_alive_timeout(KEEP_ALIVE_TIMEOUT);
    builder
}

/// Shortens a connection's first wait for headers: hyper has one timeout for all of them.
#[derive(Default)]
struct HeaderTimer {
    has_waited: AtomicBool,
}

impl Timer for HeaderTimer {
    fn sleep(&self, duration: Duration) -> Pin<Box<dyn Sleep>> {
        self.sleep_until(self.now() + duration)
    }

    fn sleep_until(&self, deadline: Instant) -> Pin<Box<dyn Sleep>> {
        if self.has_waited.swap(true, Ordering::Relaxed) {
            TokioTimer::new().sleep_until(deadline)
        } else {
            TokioTimer::new().sleep(FIRST_REQUEST_TIMEOUT)
        }
    }

    fn now(&self) -> Instant {
        TokioTimer::new().now()
    }
}

#[cfg(test)]
mod tests;
