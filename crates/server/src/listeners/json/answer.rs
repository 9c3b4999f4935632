//! Answers in JSON: one, or one a line.

use std::pin::Pin;
use std::task::{Context, Poll, ready};

use hyper::Response;
use hyper::body::{Body as HttpBody, Bytes, Frame};
use hyper::header::{CACHE_CONTROL, CONTENT_TYPE, HeaderValue};
use tokio::time::{Instant, Sleep, sleep_until};
use tokio_stream::Stream as _;
use tonic::body::Body;
use tonic::{Result, Status, Streaming};

use super::error::{error_line, timed_out};

const JSON: HeaderValue = HeaderValue::from_static("application/json");
const JSON_LINES: HeaderValue = HeaderValue::from_static("application/x-ndjson");

/// A response with this body.
pub(super) fn response(content_type: HeaderValue, body: Body) -> Response<Body> {
    let mut response = Response::new(body);
    response.headers_mut().insert(CONTENT_TYPE, content_type);
    response
}

/// A response with a JSON text.
pub(super) fn json(text: impl Into<Bytes>) -> Response<Body> {
    response(JSON, Body::new(http_body_util::Full::new(text.into())))
}

/// The one answer of a call.
///
/// # Errors
/// When the call fails.
pub(super) async fn json_answer(mut answers: Streaming<Vec<u8>>) -> Result<Response<Body>> {
    let answer = answers.message().await?;
    let answer = answer.ok_or_else(|| Status::internal("the method gave no answer"))?;
    // Its status comes after it.
    answers.message().await?;
    Ok(json(answer))
}

/// One line for each answer of a stream. If it fails, the last line says why.
pub(super) fn json_lines(answers: Streaming<Vec<u8>>, deadline: Option<Instant>) -> Response<Body> {
    let deadline = deadline.map(|deadline| Box::pin(sleep_until(deadline)));
    let mut response = response(
        JSON_LINES,
        Body::new(JsonLines {
            answers: Some(answers),
            deadline,
        }),
    );
    // Proxies otherwise hold lines back until a buffer is full, or to compress them.
    let headers = response.headers_mut();
    headers.insert("x-accel-buffering", HeaderValue::from_static("no"));
    headers.insert(
        CACHE_CONTROL,
        HeaderValue::from_static("no-store, no-transform"),
    );
    response
}

struct JsonLines {
    /// None: it has ended.
    answers: Option<Streaming<Vec<u8>>>,
    deadline: Option<Pin<Box<Sleep>>>,
}

impl HttpBody for JsonLines {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>>>> {
        let Some(answers) = &mut self.answers else {
            return Poll::Ready(None);
        };
        let mut answer = Pin::new(answers).poll_next(cx);
        if answer.is_pending()
            && let Some(deadline) = &mut self.deadline
        {
            answer = deadline.as_mut().poll(cx).map(|()| Some(Err(timed_out())));
        }
        let mut line = match ready!(answer) {
            None => return Poll::Ready(None),
            Some(Ok(line)) => line,
            Some(Err(status)) => {
                self.answers = None;
                error_line(&status)
            }
        };
        line.push(b'\n');
        Poll::Ready(Some(Ok(Frame::data(line.into()))))
    }
}
