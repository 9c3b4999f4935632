//! Listening for members: accepts connections, runs their TLS handshakes side by side, and hands
//! out those whose peer is a member.

use std::any::Any;
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Sleep, sleep, timeout};
use tokio_rustls::{TlsAcceptor, TlsStream};
use tokio_stream::Stream;
use tonic::transport::server::Connected;

use super::accept_failures::AcceptFailures;
use super::tls::{CALLBACK_ALPN, HandshakeError, PeerVerifier, server_config};
use super::verify_certificate::PeerIdentity;
use super::{Listener, Network, Transport};
use crate::system::open_files::OpenFiles;

/// How many handshakes run at once, or fewer if few files may be open. Further connections wait in
/// the kernel's queue.
pub const MAX_HANDSHAKES: usize = 256;
/// How long a handshake may take.
pub const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);

impl<N: Network> Transport<N> {
    /// Listens at `address` (host and port), and returns the addresses that were bound.
    ///
    /// All work happens while the returned stream is polled; dropping it closes the listener and
    /// breaks off the handshakes. The stream ends once `shutdown` is done. Its errors are those of
    /// accepting, and it goes on after them; refused connections go to `refusals`.
    ///
    /// # Errors
    /// When the address cannot be bound.
    pub async fn listen(
        &self,
        address: &str,
        refusals: Refusals,
        shutdown: impl Future<Output = ()> + Send + 'static,
    ) -> io::Result<(Vec<SocketAddr>, Incoming<N::Listener>)> {
        let listener = self.network.listen(address).await?;
        let local = listener.local_addrs()?;
        let verifier = PeerVerifier::new(self.roster.clone(), self.clock.clone());
        let config = server_config(self.credentials.clone(), verifier.clone());
        let acceptor = TlsAcceptor::from(Arc::new(config));
        let open = OpenListener {
            listener,
            acceptor,
            verifier,
            handshakes: JoinSet::new(),
            max_handshakes: OpenFiles::of_this_process().handshakes(MAX_HANDSHAKES),
            failures: AcceptFailures::of("peers"),
            pause: None,
        };
        Ok((
            local,
            Incoming {
                open: Some(open),
                refusals,
                shutdown: Box::pin(shutdown),
            },
        ))
    }
}

/// The accepted connections whose peer is a member.
pub struct Incoming<L: Listener> {
    /// `None` once it is shut down.
    open: Option<OpenListener<L>>,
    refusals: Refusals,
    shutdown: Pin<Box<dyn Future<Output = ()> + Send>>,
}

struct OpenListener<L: Listener> {
    listener: L,
    acceptor: TlsAcceptor,
    verifier: PeerVerifier,
    handshakes: JoinSet<Result<PeerConnection<L::Stream>, RefusedConnection>>,
    max_handshakes: usize,
    failures: AcceptFailures,
    pause: Option<Pin<Box<Sleep>>>,
}

impl<L: Listener> Stream for Incoming<L> {
    type Item = io::Result<PeerConnection<L::Stream>>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let this = &mut *self;
        let Some(open) = &mut this.open else {
            return Poll::Ready(None);
        };
        if this.shutdown.as_mut().poll(cx).is_ready() {
            this.open = None;
            return Poll::Ready(None);
        }
        loop {
            match open.handshakes.poll_join_next(cx) {
                Poll::Ready(Some(Ok(Ok(connection)))) => return Poll::Ready(Some(Ok(connection))),
                Poll::Ready(Some(Ok(Err(refused)))) => {
                    this.refusals.send(refused);
                    continue;
                }
                Poll::Ready(Some(Err(err))) => {
                    return Poll::Ready(Some(Err(io::Error::other(err))));
                }
                Poll::Ready(None) | Poll::Pending => {}
            }
            if open.handshakes.len() >= open.max_handshakes {
                return Poll::Pending;
            }
            ready!(open.poll_accept(cx))?;
        }
    }
}

impl<L: Listener> OpenListener<L> {
    /// Accepts one connection and starts its handshake.
    fn poll_accept(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        if let Some(pause) = &mut self.pause {
            ready!(pause.as_mut().poll(cx));
            self.pause = None;
        }

        match ready!(self.listener.poll_accept(cx)) {
            Ok((stream, remote)) => {
                self.failures.accepted();
                let acceptor = self.acceptor.clone();
                let verifier = self.verifier.clone();
                self.handshakes.spawn(async move {
                    let handshake = accept_tls(stream, acceptor, verifier);
                    timeout(HANDSHAKE_TIMEOUT, handshake)
                        .await
                        .unwrap_or(Err(HandshakeError::TimedOut))
                        .map_err(|why| RefusedConnection { remote, why })
                });
                Poll::Ready(Ok(()))
            }
            Err(err) => match self.failures.failed(&err) {
                // The connection broke while it waited; the listener works.
                Duration::ZERO => Poll::Ready(Ok(())),
                pause => {
                    self.pause = Some(Box::pin(sleep(pause)));
                    Poll::Ready(Err(err))
                }
            },
        }
    }
}

async fn accept_tls<S: AsyncRead + AsyncWrite + Unpin>(
    stream: S,
    acceptor: TlsAcceptor,
    verifier: PeerVerifier,
) -> Result<PeerConnection<S>, HandshakeError> {
    let stream = acceptor.accept(stream).await?;
    let peer = verifier.peer_of(stream.get_ref().1)?;
    Ok(PeerConnection::new(stream.into(), peer))
}

/// A connection from a member. Services find its [`PeerIdentity`] in a request's extensions.
#[derive(Debug)]
pub struct PeerConnection<S> {
    stream: TlsStream<S>,
    peer: PeerIdentity,
    held: Option<Arc<dyn Any + Send + Sync>>,
}

impl<S> PeerConnection<S> {
    pub(super) const fn new(stream: TlsStream<S>, peer: PeerIdentity) -> Self {
        Self {
            stream,
            peer,
            held: None,
        }
    }

    /// Whether the node that dialled is the HTTP/2 server.
    pub fn is_callback(&self) -> bool {
        self.stream.get_ref().1.alpn_protocol() == Some(CALLBACK_ALPN)
    }

    /// Who is at the other end.
    pub const fn peer(&self) -> &PeerIdentity {
        &self.peer
    }

    /// Drops `what` when the connection closes.
    pub fn hold_until_closed(&mut self, what: Arc<dyn Any + Send + Sync>) {
        self.held = Some(what);
    }
}

impl<S> Connected for PeerConnection<S> {
    type ConnectInfo = PeerIdentity;

    fn connect_info(&self) -> PeerIdentity {
        self.peer
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncRead for PeerConnection<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncWrite for PeerConnection<S> {
    crate::delegate_writes!(stream);
}

/// A connection whose handshake failed.
#[derive(Debug)]
pub struct RefusedConnection {
    /// The address that it came from.
    pub remote: SocketAddr,
    /// Why it failed.
    pub why: HandshakeError,
}

impl RefusedConnection {
    /// The reason's stable name for programs.
    pub const fn code(&self) -> &'static str {
        self.why.code()
    }
}

/// Takes refused connections without ever waiting: those that the receiver is too slow for are
/// dropped and counted.
#[derive(Debug, Clone)]
pub struct Refusals {
    sender: mpsc::Sender<RefusedConnection>,
    dropped: Arc<AtomicU64>,
}

impl Refusals {
    /// Sends refused connections to the receiver of `sender`.
    pub fn new(sender: mpsc::Sender<RefusedConnection>) -> Self {
        Self {
            sender,
            dropped: Arc::default(),
        }
    }

    /// How many refused connections were dropped, over all clones.
    pub fn dropped(&self) -> u64 {
        self.dropped.load(Ordering::Relaxed)
    }

    fn send(&self, refused: RefusedConnection) {
        if self.sender.try_send(refused).is_err() {
            self.dropped.fetch_add(1, Ordering::Relaxed);
        }
    }
}
