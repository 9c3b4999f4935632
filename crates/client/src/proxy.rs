//! Recognises responses that a proxy has replaced or cut off, and turns them into `UNAVAILABLE`.
//!
//! The node may have run such a call. Tonic would report most of them as `INTERNAL` or `UNKNOWN`,
//! which cannot be told from the node's own refusals.

use std::pin::Pin;
use std::task::{Context, Poll, ready};

use hyper::body::{Bytes, Frame};
use hyper::header::CONTENT_TYPE;
use hyper::{HeaderMap, Response, StatusCode};
use tonic::body::Body;
use tonic::{Status, transport};
use tower::util::MapResponse;

/// A connection whose responses are checked.
pub(crate) type CheckedChannel =
    MapResponse<transport::Channel, fn(Response<Body>) -> Response<CheckedBody>>;

/// A response body that fails if it ends without a gRPC status.
#[derive(Debug)]
pub struct CheckedBody {
    body: Body,
    awaits_status: bool,
}

pub(crate) fn checked(channel: transport::Channel) -> CheckedChannel {
    MapResponse::new(channel, check)
}

fn check(response: Response<Body>) -> Response<CheckedBody> {
    let response = match outage(&response) {
        Some(status) => status.into_http(),
        None => response,
    };

    // Any other HTTP status, such as 403 or 413, is the proxy's own refusal.
    let awaits_status = response.status().is_success() && !has_status(response.headers());
    response.map(|body| CheckedBody {
        body,
        awaits_status,
    })
}

/// The status for a response that stands in for the node's. A node always answers gRPC with HTTP 200.
fn outage(response: &Response<Body>) -> Option<Status> {
    let http = response.status();
    if http.is_server_error() || http == StatusCode::TOO_MANY_REQUESTS {
        let message = format!("a proxy answered with HTTP {http}");
        return Some(Status::unavailable(message));
    }

    let headers = response.headers();
    let has_other_content = headers
        .get(CONTENT_TYPE)
        .is_some_and(|it| !it.as_bytes().starts_with(b"application/grpc"));
    if http.is_success() && has_other_content && !has_status(headers) {
        let message =
            format!("a proxy or another server answered with HTTP {http}, but not in gRPC");
        return Some(Status::unavailable(message));
    }
    None
}

impl hyper::body::Body for CheckedBody {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let frame = ready!(Pin::new(&mut self.body).poll_frame(context));
        let lacks_status = match &frame {
            Some(Ok(last)) if last.is_trailers() => !last.trailers_ref().is_some_and(has_status),
            None => true,
            Some(_) => return Poll::Ready(frame),
        };

        if std::mem::take(&mut self.awaits_status) && lacks_status {
            let status = Status::unavailable("its response was cut off");
            return Poll::Ready(Some(Err(status)));
        }
        Poll::Ready(frame)
    }
}

fn has_status(headers: &HeaderMap) -> bool {
    headers.contains_key(Status::GRPC_STATUS)
}
