//! The simulated network, as a node takes one.

use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use interlock_node_transport::connection::{Listener, Network};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Sleep, sleep};
use tonic::transport::server::Connected;
use turmoil::net::{TcpListener, TcpStream};

/// What a slow host reads of a connection at once, in bytes.
const SIP_BYTES: usize = 256;
/// How long it rests then.
const REST: Duration = Duration::from_millis(200);

/// One host's way to the simulated network.
#[derive(Debug, Clone, Default)]
pub(crate) struct Wires {
    /// Whether the host reads slowly.
    pub(crate) slow: Arc<AtomicBool>,
}

impl Network for Wires {
    type Stream = Wire;
    type Listener = Ear;

    async fn resolve(&self, address: &str) -> io::Result<Vec<SocketAddr>> {
        let (host, port) = address
            .rsplit_once(':')
            .ok_or(io::ErrorKind::InvalidInput)?;
        let port: u16 = port.parse().map_err(|_| io::ErrorKind::InvalidInput)?;
        Ok(vec![(turmoil::lookup(host), port).into()])
    }

    async fn listen(&self, address: &str) -> io::Result<Ear> {
        let listener = Arc::new(TcpListener::bind(address).await?);
        Ok(Ear {
            listener,
            accepting: None,
            wires: self.clone(),
        })
    }

    async fn connect(&self, address: &str) -> io::Result<Wire> {
        Ok(self.wire(TcpStream::connect(address).await?))
    }
}

impl Wires {
    fn wire(&self, stream: TcpStream) -> Wire {
        Wire {
            stream,
            slow: self.slow.clone(),
            rest: None,
        }
    }
}

type Accepting = Pin<Box<dyn Future<Output = io::Result<(TcpStream, SocketAddr)>> + Send>>;

/// A listener, with the acceptance that is under way.
pub(crate) struct Ear {
    listener: Arc<TcpListener>,
    accepting: Option<Accepting>,
    wires: Wires,
}

impl Listener for Ear {
    type Stream = Wire;

    fn poll_accept(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<(Wire, SocketAddr)>> {
        let listener = &self.listener;
        let accepting = self.accepting.get_or_insert_with(|| {
            let listener = listener.clone();
            Box::pin(async move { listener.accept().await })
        });
        let came = ready!(accepting.as_mut().poll(cx));
        self.accepting = None;
        Poll::Ready(came.map(|(stream, remote)| (self.wires.wire(stream), remote)))
    }

    fn local_addrs(&self) -> io::Result<Vec<SocketAddr>> {
        Ok(vec![self.listener.local_addr()?])
    }
}

/// A connection, which a slow host reads in sips.
#[derive(Debug)]
pub(crate) struct Wire {
    stream: TcpStream,
    slow: Arc<AtomicBool>,
    rest: Option<Pin<Box<Sleep>>>,
}

impl Connected for Wire {
    type ConnectInfo = ();

    fn connect_info(&self) {}
}

impl AsyncRead for Wire {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if let Some(rest) = &mut self.rest {
            ready!(rest.as_mut().poll(cx));
            self.rest = None;
        }
        if !self.slow.load(Ordering::Relaxed) {
            return Pin::new(&mut self.stream).poll_read(cx, buf);
        }
        let mut sip = [0; SIP_BYTES];
        let mut sip = ReadBuf::new(&mut sip[..SIP_BYTES.min(buf.remaining())]);
        ready!(Pin::new(&mut self.stream).poll_read(cx, &mut sip))?;
        buf.put_slice(sip.filled());
        self.rest = Some(Box::pin(sleep(REST)));
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Wire {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, buf)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}
