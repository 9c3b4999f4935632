//! The network under a node: [TCP](super::Tcp), or a simulation. TLS is on top of it.

use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::task::{Context, Poll};

use tokio::io::{AsyncRead, AsyncWrite};
use tokio_stream::Stream;
use tonic::transport::server::Connected;

/// Where a node listens and dials.
pub trait Network: Clone + Send + Sync + 'static {
    /// A connection, either way.
    type Stream: AsyncRead + AsyncWrite + Connected + Unpin + Send + 'static;
    /// What listens at an address.
    type Listener: Listener<Stream = Self::Stream>;

    /// The addresses that `address` (host and port) stands for.
    ///
    /// # Errors
    /// When the name cannot be looked up.
    fn resolve(&self, address: &str) -> impl Future<Output = io::Result<Vec<SocketAddr>>> + Send;

    /// Listens at `address` (host and port): at all that it stands for and that is free.
    ///
    /// # Errors
    /// When it cannot be listened at.
    fn listen(&self, address: &str) -> impl Future<Output = io::Result<Self::Listener>> + Send;

    /// Connects to `address` (host and port), look-up of the name included.
    ///
    /// # Errors
    /// When nobody there accepts.
    fn connect(&self, address: &str) -> impl Future<Output = io::Result<Self::Stream>> + Send;
}

/// Accepts connections.
pub trait Listener: Unpin + Send + 'static {
    /// A connection that came in.
    type Stream: AsyncRead + AsyncWrite + Unpin + Send + 'static;

    /// The next connection, and where it comes from.
    ///
    /// # Errors
    /// When the connection broke while it waited, or the system has no room for it. The listener
    /// can be asked again.
    fn poll_accept(&mut self, cx: &mut Context<'_>)
    -> Poll<io::Result<(Self::Stream, SocketAddr)>>;

    /// Where it listens; never empty.
    ///
    /// # Errors
    /// When the system does not tell.
    fn local_addrs(&self) -> io::Result<Vec<SocketAddr>>;
}

/// What a listener accepts, as a server takes it.
#[derive(Debug)]
pub struct Connections<L>(pub L);

impl<L: Listener> Stream for Connections<L> {
    type Item = io::Result<L::Stream>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.0
            .poll_accept(cx)
            .map(|came| Some(came.map(|(stream, _)| stream)))
    }
}
