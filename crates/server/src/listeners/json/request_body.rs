//! The body of a request, which a client of HTTP/1.1 may still be sending when its call has been refused.

use std::io::Read as _;
use std::mem::take;
use std::time::Duration;

use flate2::bufread::MultiGzDecoder;
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
use hyper::Version;
use hyper::body::{Body as _, Bytes};
use hyper::header::{CONTENT_ENCODING, EXPECT};
use hyper::http::request::Parts;
use interlock_node_transport::system::threads::run_blocking;
use interlock_wire::{ErrorReason, refusal};
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tonic::body::Body;
use tonic::{Result, Status};

/// The largest body, before and after decompression: as much as gRPC accepts in a message.
const MAX_BYTES: usize = 4 << 20;
/// How long a body may take to arrive. HTTP/1.1 has no pings that would tell a slow client from one that has gone.
const TIMEOUT: Duration = Duration::from_secs(30);
/// The largest body that is parsed on an async worker, where look-ups wait for it.
const MAX_INLINE_BYTES: usize = 16 << 10;
/// How many other bodies are parsed at once. This bounds the memory that parsing takes.
static PARSERS: Semaphore = Semaphore::const_new(4);

/// The body of a request. If it is dropped before it has come, the rest is read and forgotten: the client would else
/// find a broken connection, and not the answer.
pub(super) struct RequestBody {
    body: Body,
    /// Whether the client sends the rest whatever it is answered.
    comes_anyway: bool,
    is_http_1: bool,
    is_gzip: bool,
}

impl RequestBody {
    pub(super) fn new(head: &Parts, body: Body) -> Self {
        let is_http_1 = head.version < Version::HTTP_2;
        let comes_anyway = is_http_1 && !head.headers.contains_key(EXPECT);
        let encoding = head.headers.get(CONTENT_ENCODING);
        let is_gzip = encoding.is_some_and(|it| it.as_bytes().eq_ignore_ascii_case(b"gzip"));
        Self {
            body,
            comes_anyway,
            is_http_1,
            is_gzip,
        }
    }

    /// Reads all of it, and gives it to `parser` decompressed.
    ///
    /// # Errors
    /// When it is too large or too slow, breaks off, or is refused by `parser`.
    pub(super) async fn parse<T: Send + 'static>(
        self,
        parser: impl FnOnce(&[u8]) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        let is_gzip = self.is_gzip;
        let body = self.read().await?;
        if !is_gzip && body.len() <= MAX_INLINE_BYTES {
            return parser(&body);
        }
        let permit = PARSERS.acquire().await;
        let parsed = run_blocking(move || {
            let text = if is_gzip { decompress(&body)? } else { body };
            let result = parser(&text);
            // It is held here, because the work continues if the client leaves.
            drop(permit);
            result
        });
        parsed
            .await
            .map_err(|error| Status::internal(error.to_string()))?
    }

    async fn read(mut self) -> Result<Bytes> {
        // Reading tells a client that has sent `expect: 100-continue` to go ahead.
        self.comes_anyway = self.is_http_1;
        match timeout(TIMEOUT, Limited::new(&mut self.body, MAX_BYTES).collect()).await {
            Ok(Ok(body)) => Ok(body.to_bytes()),
            Ok(Err(error)) if error.is::<LengthLimitError>() => Err(too_large()),
            Ok(Err(error)) => Err(Status::from_error(error)),
            Err(_) => {
                // What has not come by now is not waited for.
                self.comes_anyway = false;
                let why = format!("the request's body did not arrive in {TIMEOUT:?}");
                Err(refusal(ErrorReason::BodyTooSlow, why))
            }
        }
    }
}

fn decompress(body: &[u8]) -> Result<Bytes> {
    let mut plain = Vec::new();
    MultiGzDecoder::new(body)
        .take(MAX_BYTES as u64 + 1)
        .read_to_end(&mut plain)
        .map_err(|error| {
            refusal(
                ErrorReason::BadRequest,
                format!("body: invalid gzip data: {error}"),
            )
        })?;
    if plain.len() > MAX_BYTES {
        Err(too_large())
    } else {
        Ok(plain.into())
    }
}

fn too_large() -> Status {
    let why = format!("expected a body of at most {MAX_BYTES} bytes");
    refusal(ErrorReason::BodyTooLarge, why)
}

impl Drop for RequestBody {
    fn drop(&mut self) {
        if !self.comes_anyway || self.body.is_end_stream() {
            return;
        }
        let mut rest = take(&mut self.body);
        tokio::spawn(timeout(TIMEOUT, async move {
            while let Some(Ok(_)) = rest.frame().await {}
        }));
    }
}
