//! Dialing: one connection to one member, with both certificates verified before it is used.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use hyper_util::rt::TokioIo;
use interlock_record::MemberId;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncBufReadExt as _, AsyncRead, AsyncWrite};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tonic::transport::{Channel, Endpoint, Uri};

use super::closing::{Closing, OpenConnection};
use super::http2::{API_CONNECTION_WINDOW, API_STREAM_WINDOW, with_client_limits};
use super::listen::{HANDSHAKE_TIMEOUT, PeerConnection};
use super::tls::HandshakeError;
use super::tls::{ALPN, CALLBACK_ALPN, PeerVerifier, client_config};
use super::verify_certificate::PeerIdentity;
use super::{Network, Transport};
use crate::system::Mutex;

/// How long TCP may take to a member's address, look-up of the name included.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// How long a node in the same network may take to connect, or to answer a ping.
const NEARBY_TIMEOUT: Duration = Duration::from_secs(2);

/// rustls requires the name of a server. This one is neither sent nor read: the binding names the
/// member.
const NO_NAME: &str = "member.invalid";
/// HTTP/2 requires an origin, which no node reads.
const NO_ORIGIN: &str = "http://member.invalid";

/// Why a member could not be reached. No call was made to it.
#[derive(Debug, thiserror::Error)]
pub enum DialError {
    /// The charter's address is not one.
    #[error("expected an address like node.example:7400 or [2001:db8::1]:7400, got {0:?}")]
    BadAddress(String),
    /// The node has started while its signer was down.
    #[error("this node has no transport key until its signer answers")]
    NoTransportKey,
    /// No TCP connection.
    #[error("cannot connect to {address}: {source}")]
    Unreachable {
        /// The address dialled.
        address: String,
        /// The system's error.
        source: io::Error,
    },
    /// Something answered, but the handshake failed.
    #[error(transparent)]
    Handshake(#[from] HandshakeError),
    /// The peer is who it should be, but does not speak HTTP/2.
    #[error("no HTTP/2 with the peer: {0}")]
    Http2(#[source] tonic::transport::Error),
    /// The connection of this channel has ended: the member must be dialled again.
    #[error("the connection has ended")]
    Over,
}

impl DialError {
    /// The error's stable name for programs; for a refused peer, the refusal's.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::BadAddress(_) => "BAD_ADDRESS",
            Self::NoTransportKey => "NO_TRANSPORT_KEY",
            Self::Unreachable { .. } => "UNREACHABLE",
            Self::Handshake(err) => err.code(),
            Self::Http2(_) => "BAD_HTTP2",
            Self::Over => "CONNECTION_OVER",
        }
    }
}

/// A connection to a member.
#[derive(Debug)]
pub struct Dialled {
    /// For gRPC clients. It has this one connection and never dials again by itself: once the
    /// connection has ended, every call fails.
    pub channel: Channel,
    /// Who answered.
    pub peer: PeerIdentity,
    /// The connection closes when this is dropped.
    pub connection: OpenConnection,
}

/// Dials members, in any network.
#[tonic::async_trait]
pub trait Dial: Send + Sync {
    /// Connects to `member` at `address` (host and port).
    ///
    /// Returns once the member has accepted this node's certificate: it sends its first bytes of
    /// HTTP/2 only then.
    ///
    /// # Errors
    /// When the member cannot be reached, another one answers, or it refuses this node.
    async fn dial(&self, address: &str, member: MemberId) -> Result<Dialled, DialError>;
}

#[tonic::async_trait]
impl<N: Network> Dial for Transport<N> {
    async fn dial(&self, address: &str, member: MemberId) -> Result<Dialled, DialError> {
        // Failing instead would lengthen the caller's back-off, and so delay its recovery.
        self.credentials.available().await;
        let (stream, peer) = self.connect(address, member, ALPN).await?;
        Dialled::over(stream, peer).await
    }
}

impl<N: Network> Transport<N> {
    /// Opens a connection on which this node serves `member`, which has asked for it.
    ///
    /// # Errors
    /// [`DialError`].
    pub async fn call_back(
        &self,
        address: &str,
        member: MemberId,
    ) -> Result<PeerConnection<N::Stream>, DialError> {
        let (stream, peer) = self.connect(address, member, CALLBACK_ALPN).await?;
        Ok(PeerConnection::new(stream.into(), peer))
    }

    /// A channel to a nearby node of `member`, which connects whenever it has to. A call that fails
    /// with a [`DialError`] as its cause has not been sent.
    pub fn channel(&self, address: &str, member: MemberId) -> Channel {
        let transport = self.clone();
        let address = address.to_owned();
        let connector = tower::service_fn(move |_: Uri| {
            let transport = transport.clone();
            let address = address.clone();
            async move {
                let connected = timeout(NEARBY_TIMEOUT, transport.connect(&address, member, ALPN));
                let (stream, _) = connected.await.map_err(|_| HandshakeError::TimedOut)??;
                Ok::<_, DialError>(TokioIo::new(stream))
            }
        });
        with_client_limits(Endpoint::from_static(NO_ORIGIN))
            .initial_stream_window_size(API_STREAM_WINDOW)
            .initial_connection_window_size(API_CONNECTION_WINDOW)
            .http2_keep_alive_interval(NEARBY_TIMEOUT)
            .keep_alive_timeout(NEARBY_TIMEOUT)
            .connect_with_connector_lazy(connector)
    }

    async fn connect(
        &self,
        address: &str,
        member: MemberId,
        protocol: &[u8],
    ) -> Result<(TlsStream<N::Stream>, PeerIdentity), DialError> {
        let bad_address = || DialError::BadAddress(address.to_owned());
        let uri: Uri = format!("http://{address}")
            .parse()
            .map_err(|_| bad_address())?;
        if uri.port_u16().is_none() || uri.authority().is_none_or(|it| it.as_str() != address) {
            return Err(bad_address());
        }
        if self.credentials.current().is_none() {
            return Err(DialError::NoTransportKey);
        }

        let stream = timeout(CONNECT_TIMEOUT, self.network.connect(address))
            .await
            .unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))
            .map_err(|source| DialError::Unreachable {
                address: address.to_owned(),
                source,
            })?;
        let verifier = PeerVerifier::new(self.roster.clone(), self.clock.clone());
        let mut config = client_config(self.credentials.clone(), verifier.clone(), member);
        config.alpn_protocols = vec![protocol.to_vec()];
        let handshake = connect_tls(stream, TlsConnector::from(Arc::new(config)), verifier);
        Ok(timeout(HANDSHAKE_TIMEOUT, handshake)
            .await
            .map_err(|_| HandshakeError::TimedOut)??)
    }
}

impl Dialled {
    /// Starts an HTTP/2 client on an authenticated connection.
    ///
    /// # Errors
    /// When the HTTP/2 handshake fails.
    pub async fn over(
        stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
        peer: PeerIdentity,
    ) -> Result<Self, DialError> {
        let (stream, connection) = Closing::new(stream);
        let once = Mutex::new(Some(TokioIo::new(stream)));
        let connector = tower::service_fn(move |_: Uri| {
            let stream = once.lock().take();
            std::future::ready(stream.ok_or(DialError::Over))
        });
        let endpoint = with_client_limits(Endpoint::from_static(NO_ORIGIN));
        let channel = endpoint
            .connect_with_connector(connector)
            .await
            .map_err(DialError::Http2)?;
        Ok(Self {
            channel,
            peer,
            connection,
        })
    }
}

async fn connect_tls<S: AsyncRead + AsyncWrite + Unpin>(
    stream: S,
    connector: TlsConnector,
    verifier: PeerVerifier,
) -> Result<(TlsStream<S>, PeerIdentity), HandshakeError> {
    let name = ServerName::try_from(NO_NAME).expect("it is a host name");
    let mut stream = connector.connect(name, stream).await?;
    let peer = verifier.peer_of(stream.get_ref().1)?;
    // In TLS 1.3 the client's handshake is complete before the server has verified the client's
    // certificate.
    if stream.fill_buf().await?.is_empty() {
        return Err(HandshakeError::Broken(io::ErrorKind::UnexpectedEof.into()));
    }
    Ok((stream, peer))
}
