//! The answer to a call: it counts how the call ends, and a stream ends when its caller's token does.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use hyper::HeaderMap;
use hyper::body::{Bytes, Frame, SizeHint};
use interlock_node_transport::system::clock::Clock;
use interlock_wire::{ErrorReason, refusal};
use tonic::body::Body;
use tonic::{Code, Status};

use super::{AdmittedCall, CountedCall, OpenStream, Token};

/// How often it is checked whether a token has expired, which the node's clock says.
const CHECK_EVERY: Duration = Duration::from_secs(1);

type TokenEnd = Pin<Box<dyn Future<Output = ()> + Send>>;

/// The body of an answer. `R` is dropped with it.
pub struct CallBody<R> {
    body: Body,
    call: CountedCall,
    /// For a stream of a token's holder: when the token ends, and its place among the open ones.
    ends: Option<(TokenEnd, OpenStream)>,
    is_over: bool,
    _running: R,
}

impl<R> CallBody<R> {
    /// Wraps the body of an admitted call's answer. `running` is dropped when the body ends.
    pub fn new(
        (body, headers): (Body, &HeaderMap),
        AdmittedCall {
            caller,
            stream,
            mut call,
        }: AdmittedCall,
        clock: Clock,
        running: R,
    ) -> Self {
        // An answer that is nothing but an error has its status here.
        match Status::from_header_map(headers) {
            Some(status) => call.code = status.code(),
            None => call.note_response(),
        }
        let ends = caller.token().cloned().zip(stream).map(|(token, stream)| {
            let ended: TokenEnd = Box::pin(ended(token, clock));
            (ended, stream)
        });
        Self {
            body,
            call,
            ends,
            is_over: false,
            _running: running,
        }
    }
}

/// Done when a token is revoked, or expires.
async fn ended(token: Arc<Token>, clock: Clock) {
    let expired = async {
        let Some(end) = token.expires_at else {
            return std::future::pending().await;
        };
        while clock.now() < end {
            tokio::time::sleep(CHECK_EVERY).await;
        }
    };
    tokio::select! {
        () = token.revoked() => {}
        () = expired => {}
    }
}

impl<R: Unpin> hyper::body::Body for CallBody<R> {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let this = &mut *self;
        if this.is_over {
            return Poll::Ready(None);
        }
        if let Some((ended, _)) = &mut this.ends
            && ended.as_mut().poll(cx).is_ready()
        {
            this.is_over = true;
            this.call.code = Code::Unauthenticated;
            let why = "the token with which this stream was opened was revoked, or has expired";
            let mut trailers = HeaderMap::new();
            refusal(ErrorReason::BadToken, why).add_header(&mut trailers)?;
            return Poll::Ready(Some(Ok(Frame::trailers(trailers))));
        }
        let frame = Pin::new(&mut this.body).poll_frame(cx);
        if let Poll::Ready(Some(Ok(frame))) = &frame
            && let Some(trailers) = frame.trailers_ref()
            && let Some(status) = Status::from_header_map(trailers)
        {
            this.call.code = status.code();
        }
        frame
    }

    fn is_end_stream(&self) -> bool {
        self.is_over || self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}
