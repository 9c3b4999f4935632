//! The API as JSON over HTTP, for clients without gRPC: curl, and those of the Connect protocol
//! (<https://connectrpc.com/docs/protocol>), of which it speaks the calls with one answer. Each call is made a gRPC call
//! to the same services on the same connection, so that tokens, limits and counts are the same.

mod answer;
mod codec;
mod descriptors;
mod diagnostic_codes;
mod error;
mod openapi;
mod request;
mod request_body;

use std::convert::Infallible;
use std::pin::Pin;
use std::task::{Context, Poll};

use hyper::{HeaderMap, Method, Request, Response};
use interlock_node_transport::metrics::answer_probe;
use interlock_wire::{WARNING_CODE_HEADER, WARNING_CODES_HEADER, WARNING_HEADER};
use tokio::time::timeout_at;
use tonic::body::Body;
use tonic::{Code, Status, Streaming};
use tower::Service;

use self::answer::{json, json_answer, json_lines};
use self::codec::AnswerDecoder;
use self::error::{HttpError, timed_out};
use self::request::{Asked, grpc_request};
pub(super) use self::request::{grpc_timeout, is_grpc};
use interlock_node::readiness::probes::{self, VerdictSource};

use self::request_body::RequestBody;
use super::counted_calls::CountedCalls;

/// Passes gRPC calls on as they are, and makes gRPC calls of those in JSON.
#[derive(Clone)]
pub(super) struct JsonGateway {
    calls: CountedCalls,
    verdict: VerdictSource,
}

impl JsonGateway {
    pub(super) const fn new(calls: CountedCalls, verdict: VerdictSource) -> Self {
        Self { calls, verdict }
    }

    async fn answer(mut self, request: Request<Body>) -> Result<Response<Body>, HttpError> {
        let (head, body) = request.into_parts();
        let body = RequestBody::new(&head, body);
        let probe = |path: &str| probes::of_node(path, &*self.verdict);
        if let Some(response) = answer_probe(&head.method, head.uri.path(), probe) {
            return Ok(response.map(Body::new));
        }
        if head.method == Method::GET && head.uri.path() == openapi::PATH {
            return Ok(json(openapi::OPENAPI.clone()));
        }

        let Asked { method, deadline } = Asked::read(&head)?;
        let request = grpc_request(head, body, method.input());
        let mut warnings = HeaderMap::new();
        let answered = async {
            let Ok(response) = self.calls.call(request).await;
            for name in [WARNING_HEADER, WARNING_CODE_HEADER, WARNING_CODES_HEADER] {
                if let Some(value) = response.headers().get(name) {
                    warnings.insert(name, value.clone());
                }
            }

            // An error that comes before any answer stands in the head.
            let status = Status::from_header_map(response.headers());
            if let Some(status) = status.filter(|status| status.code() != Code::Ok) {
                return Err(status);
            }

            let (head, body) = response.into_parts();
            let decoder = AnswerDecoder(method.output());
            let answers =
                Streaming::new_response(decoder, body, head.status, None, Some(usize::MAX));
            if method.is_server_streaming() {
                Ok(json_lines(answers, deadline))
            } else {
                json_answer(answers).await
            }
        };

        let answered = match deadline {
            None => answered.await,
            Some(deadline) => timeout_at(deadline, answered)
                .await
                .unwrap_or_else(|_| Err(timed_out())),
        };

        let mut response =
            answered.unwrap_or_else(|status| HttpError::from(status).into_response());
        response.headers_mut().extend(warnings);
        Ok(response)
    }
}

impl Service<Request<Body>> for JsonGateway {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = Pin<Box<dyn Future<Output = Result<Response<Body>, Infallible>> + Send>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.calls.poll_ready(cx)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        if request::is_grpc(&request) {
            return self.calls.call(request);
        }
        let this = self.clone();
        Box::pin(async move {
            Ok(this
                .answer(request)
                .await
                .unwrap_or_else(HttpError::into_response))
        })
    }
}

#[cfg(test)]
mod tests;
