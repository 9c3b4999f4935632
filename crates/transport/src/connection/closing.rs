//! A dialled connection that closes as soon as nobody holds it any more. An HTTP/2 client would notice that only at its
//! next ping, and a member has few connections to each of the others.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::oneshot;

/// Keeps a dialled connection open.
#[derive(Debug)]
pub struct OpenConnection(oneshot::Sender<()>);

impl OpenConnection {
    /// Leaves it open as long as somebody has its channel.
    pub fn leave_open(self) {
        let _ = self.0.send(());
    }
}

/// A stream that ends, for whoever reads it, once its [`OpenConnection`] is dropped.
pub(super) struct Closing<S> {
    stream: S,
    /// None once it is left open, or closed.
    released: Option<oneshot::Receiver<()>>,
    is_closed: bool,
}

impl<S> Closing<S> {
    pub(super) fn new(stream: S) -> (Self, OpenConnection) {
        let (held, released) = oneshot::channel();
        (
            Self {
                stream,
                released: Some(released),
                is_closed: false,
            },
            OpenConnection(held),
        )
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Closing<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if let Some(released) = &mut self.released
            && let Poll::Ready(left_open) = Pin::new(released).poll(cx)
        {
            self.released = None;
            self.is_closed = left_open.is_err();
        }
        if self.is_closed {
            return Poll::Ready(Ok(()));
        }
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Closing<S> {
    crate::delegate_writes!(stream);
}
