//! Repairs the `:authority` of requests at the Unix socket. See [`AuthorityRewriter`].

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use interlock_gateway::AuthorityRewriter;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tonic::transport::server::Connected;

/// A connection at the Unix socket.
pub(super) struct PathAuthority<S> {
    stream: S,
    rewriter: AuthorityRewriter,
}

impl<S> PathAuthority<S> {
    pub(super) fn new(stream: S) -> Self {
        Self {
            stream,
            rewriter: AuthorityRewriter::default(),
        }
    }
}

impl<S: Connected> Connected for PathAuthority<S> {
    type ConnectInfo = S::ConnectInfo;

    fn connect_info(&self) -> S::ConnectInfo {
        self.stream.connect_info()
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for PathAuthority<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = buf.filled().len();
        let read = Pin::new(&mut self.stream).poll_read(cx, buf);
        self.rewriter.change(&mut buf.filled_mut()[before..]);
        read
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for PathAuthority<S> {
    interlock_node_transport::delegate_writes!(stream);
}
