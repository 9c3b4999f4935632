//! Gives up a client that connects and then says nothing, and one that reads nothing of its answers. One of HTTP/2 is
//! pinged too, and given up when it does not answer
//! ([`KEEP_ALIVE_INTERVAL`](interlock_node_transport::connection::KEEP_ALIVE_INTERVAL)). HTTP/1.1 has no pings; `server.rs` has its timeouts.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Sleep, sleep};

/// How long a client may take for its first bytes.
pub(super) const PREFACE_TIMEOUT: Duration = Duration::from_secs(10);
/// The length of the bytes with which every client of HTTP/2 begins (RFC 9113, section 3.4). A call of HTTP/1.1 is longer.
const PREFACE_BYTES: usize = 24;
/// How long a client may take until it reads more of what is written to it.
pub(super) const WRITE_TIMEOUT: Duration = Duration::from_secs(60);

/// A connection that fails if the first bytes do not come in time, or if it takes no more bytes for long.
pub(super) struct RefusesSilence<S> {
    stream: S,
    /// What is still missing of the first bytes, and until when; `None` once they are there.
    preface: Option<(usize, Pin<Box<Sleep>>)>,
    /// Until when a write may wait that waits now.
    write_deadline: Option<Pin<Box<Sleep>>>,
}

impl<S> RefusesSilence<S> {
    pub(super) fn new(stream: S) -> Self {
        let preface = Some((PREFACE_BYTES, Box::pin(sleep(PREFACE_TIMEOUT))));
        Self {
            stream,
            preface,
            write_deadline: None,
        }
    }

    /// What became of a write, unless it has waited for too long.
    fn written<T>(
        &mut self,
        cx: &mut Context<'_>,
        written: Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        if written.is_ready() {
            self.write_deadline = None;
            return written;
        }
        let deadline = self
            .write_deadline
            .get_or_insert_with(|| Box::pin(sleep(WRITE_TIMEOUT)));
        deadline
            .as_mut()
            .poll(cx)
            .map(|()| Err(io::ErrorKind::TimedOut.into()))
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for RefusesSilence<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = buf.filled().len();
        let read = Pin::new(&mut self.stream).poll_read(cx, buf);
        let came = buf.filled().len() - before;
        let Some((missing, deadline)) = &mut self.preface else {
            return read;
        };
        *missing = missing.saturating_sub(came);
        if *missing == 0 {
            self.preface = None;
        } else if read.is_pending() && deadline.as_mut().poll(cx).is_ready() {
            return Poll::Ready(Err(io::ErrorKind::TimedOut.into()));
        }
        read
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for RefusesSilence<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write(cx, buf);
        self.written(cx, written)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write_vectored(cx, bufs);
        self.written(cx, written)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let written = Pin::new(&mut self.stream).poll_flush(cx);
        self.written(cx, written)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let written = Pin::new(&mut self.stream).poll_shutdown(cx);
        self.written(cx, written)
    }
}
