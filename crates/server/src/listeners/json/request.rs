//! What an HTTP request asks for, and the gRPC request that asks for the same.

use std::time::Duration;

use http_body_util::StreamBody;
use hyper::body::{Bytes, Frame};
use hyper::header::{
    CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue,
};
use hyper::http::request::Parts;
use hyper::{Method, Request, StatusCode, Version};
use interlock_gateway::json_to_grpc;
use interlock_wire::{ErrorReason, refusal};
use prost_reflect::{MessageDescriptor, MethodDescriptor};
use tokio::time::Instant;
use tokio_stream::{StreamExt as _, once};
use tonic::Status;
use tonic::body::Body;

use super::descriptors;
use super::error::HttpError;
use super::request_body::RequestBody;

/// How long the client waits for the answer.
const CONNECT_TIMEOUT: &str = "connect-timeout-ms";

/// Whether a request is a gRPC call, which needs HTTP/2.
pub(in crate::listeners) fn is_grpc(request: &Request<Body>) -> bool {
    request.version() == Version::HTTP_2
        && text(request.headers(), &CONTENT_TYPE).starts_with("application/grpc")
}

/// The `grpc-timeout` header: up to eight digits and a unit. A malformed one sets no deadline.
pub(in crate::listeners) fn grpc_timeout(headers: &HeaderMap) -> Option<Duration> {
    let text = headers
        .get("grpc-timeout")?
        .to_str()
        .ok()
        .filter(|text| text.len() <= 9)?;
    let (count, unit) = text.split_at_checked(text.len().checked_sub(1)?)?;
    let unit = match unit {
        "H" => Duration::from_secs(3_600),
        "M" => Duration::from_secs(60),
        "S" => Duration::from_secs(1),
        "m" => Duration::from_millis(1),
        "u" => Duration::from_micros(1),
        "n" => Duration::from_nanos(1),
        _ => return None,
    };
    unit.checked_mul(count.parse().ok()?)
}

/// A call as the head of its request describes it.
pub(super) struct Asked {
    pub method: MethodDescriptor,
    /// Until when the client wants the whole answer.
    pub deadline: Option<Instant>,
}

impl Asked {
    pub(super) fn read(head: &Parts) -> Result<Self, HttpError> {
        let path = head.uri.path();
        let Some(method) = descriptors::method(path) else {
            return Err(HttpError::no_method(path));
        };
        if head.method != Method::POST {
            let why = format!("expected POST, got {}", head.method);
            return Err(HttpError::unacceptable(StatusCode::METHOD_NOT_ALLOWED, why));
        }
        check_content(&head.headers)?;
        if method.is_client_streaming() {
            let why = format!(
                "{} takes a stream of requests, which the JSON API does not support: call it with gRPC",
                method.name()
            );
            return Err(Status::unimplemented(why).into());
        }
        let grpc_deadline = grpc_timeout(&head.headers).map(|limit| Instant::now() + limit);
        let deadline = deadline(&head.headers)?
            .into_iter()
            .chain(grpc_deadline)
            .min();
        Ok(Self { method, deadline })
    }
}

/// Browsers send JSON to another site only after they have asked it, and the node never allows it.
fn check_content(headers: &HeaderMap) -> Result<(), HttpError> {
    let content_type = text(headers, &CONTENT_TYPE);
    let media_type = content_type.split(';').next().unwrap_or_default().trim();
    if !media_type.eq_ignore_ascii_case("application/json") {
        let hint = if content_type.starts_with("application/grpc") {
            " (gRPC needs HTTP/2)"
        } else {
            ""
        };
        let why = format!("expected `content-type: application/json`, got {content_type:?}{hint}");
        return Err(HttpError::unacceptable(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            why,
        ));
    }
    match text(headers, &CONTENT_ENCODING)
        .to_ascii_lowercase()
        .as_str()
    {
        "" | "identity" | "gzip" => Ok(()),
        other => {
            let why = format!("expected the body in the encoding identity or gzip, got {other:?}");
            Err(Status::unimplemented(why).into())
        }
    }
}

/// A header's value; empty if there is none, or none that is text.
fn text<'a>(headers: &'a HeaderMap, name: &HeaderName) -> &'a str {
    headers
        .get(name)
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default()
}

fn deadline(headers: &HeaderMap) -> Result<Option<Instant>, HttpError> {
    let Some(value) = headers.get(CONNECT_TIMEOUT) else {
        return Ok(None);
    };
    let digits = value.to_str().ok().filter(|text| {
        (1..=10).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit())
    });
    let Some(millis) = digits.and_then(|digits| digits.parse().ok()) else {
        let why = format!("{CONNECT_TIMEOUT}: expected at most 10 digits");
        return Err(refusal(ErrorReason::BadRequest, why).into());
    };
    Ok(Some(Instant::now() + Duration::from_millis(millis)))
}

/// The gRPC request that asks for the same.
pub(super) fn grpc_request(
    mut head: Parts,
    body: RequestBody,
    message: MessageDescriptor,
) -> Request<Body> {
    head.version = Version::HTTP_2;
    head.headers.remove(CONTENT_LENGTH);
    head.headers
        .insert(CONTENT_TYPE, HeaderValue::from_static("application/grpc"));
    // Nothing is read before the call is let in.
    let frame = once(body).then(move |body| grpc_frame(body, message.clone()));
    Request::from_parts(head, Body::new(StreamBody::new(frame)))
}

async fn grpc_frame(body: RequestBody, message: MessageDescriptor) -> Result<Frame<Bytes>, Status> {
    let frame = body.parse(move |text| json_to_grpc(message, text)).await?;
    Ok(Frame::data(frame.into()))
}
