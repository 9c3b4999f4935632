//! An HTTP/1.1 client for one URL. It resolves the host itself and connects only to addresses that it has
//! checked. It follows no redirects and uses no proxy.

use std::fmt;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use http_body_util::{BodyExt as _, Full, Limited};
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::header::{HOST, HeaderMap, USER_AGENT};
use hyper::{Request, StatusCode, Uri};
use hyper_util::rt::TokioIo;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use sha2::{Digest as _, Sha256};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, lookup_host};
use tokio::time::{Instant, timeout};
use tokio_rustls::TlsConnector;

use super::address::Networks;

/// How long an attempt may take, including the connection.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);
/// How long each of the host's addresses may take to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(4);
/// Older connections are not reused: a firewall may have dropped them, or the host may have moved.
const MAX_CONNECTION_AGE: Duration = Duration::from_secs(60);
/// A longer response body closes its connection.
const MAX_RESPONSE_BYTES: usize = 64 * 1024;

/// A receiver's URL. It displays without path and query, which may hold a secret.
pub(super) struct Url {
    uri: Uri,
    is_tls: bool,
    authority: String,
    host: String,
    port: u16,
    networks: Networks,
}

pub(super) struct Client {
    url: Url,
    tls: Option<(TlsConnector, ServerName<'static>)>,
    /// At most as many as there have been concurrent requests.
    idle: Mutex<Vec<Connection>>,
}

struct Connection {
    sender: SendRequest<Full<Bytes>>,
    opened: Instant,
}

impl Url {
    pub(super) fn parse(text: &str, networks: Networks) -> Result<Self> {
        let expected = "expected https://HOST[:PORT]/PATH";
        let uri: Uri = text.parse().context(expected)?;
        let (is_tls, networks) = match (uri.scheme_str(), networks) {
            (Some("https"), _) => (true, networks),
            (Some("http"), Networks::Public) => {
                bail!(
                    "{expected}: http:// is only for private addresses, with allow_private_addresses"
                )
            }
            (Some("http"), _) => (false, Networks::Private),
            _ => bail!(expected),
        };
        let authority = uri.authority().context(expected)?;
        ensure!(!authority.as_str().contains('@'), "expected no user name or password");
        let port = match authority.port_u16() {
            Some(port) => port,
            None if authority.as_str() != authority.host() => bail!("the port is invalid"),
            None if is_tls => 443,
            None => 80,
        };
        let host = authority.host().trim_matches(['[', ']']).to_owned();
        ServerName::try_from(host.as_str()).context("the host is invalid")?;
        if let Ok(address) = host.parse() {
            networks.check(address)?;
        }
        Ok(Self { authority: authority.to_string(), uri, is_tls, host, port, networks })
    }

    /// Identifies the URL without revealing it.
    pub(super) fn digest(&self) -> String {
        URL_SAFE_NO_PAD.encode(Sha256::digest(self.uri.to_string()))
    }

    fn target(&self) -> String {
        let query = self.uri.query().map(|query| format!("?{query}"));
        format!("{}{}", self.uri.path(), query.unwrap_or_default())
    }
}

impl Client {
    /// Trusts the authorities in `ca_pem`, or else those of the system.
    pub(super) fn new(url: Url, ca_pem: Option<&str>) -> Result<Self> {
        ensure!(url.is_tls || ca_pem.is_none(), "it has no effect without https://");
        let mut tls = None;
        if url.is_tls {
            let certificates = match ca_pem {
                Some(pem) => {
                    CertificateDer::pem_slice_iter(pem.as_bytes()).collect::<Result<_, _>>()?
                }
                None => rustls_native_certs::load_native_certs().certs,
            };
            let mut roots = RootCertStore::empty();
            roots.add_parsable_certificates(certificates);
            ensure!(!roots.is_empty(), "found no trusted certificates");
            let config =
                ClientConfig::builder().with_root_certificates(roots).with_no_client_auth();
            tls = Some((Arc::new(config).into(), ServerName::try_from(url.host.clone())?));
        }
        Ok(Self { url, tls, idle: Mutex::default() })
    }

    pub(super) const fn url(&self) -> &Url {
        &self.url
    }

    /// Connects, and sends no request.
    pub(super) async fn check(&self) -> Result<()> {
        within(REQUEST_TIMEOUT, self.connect()).await.map(drop)
    }

    pub(super) async fn post(&self, headers: HeaderMap, body: Bytes) -> Result<StatusCode> {
        let mut request = Request::post(self.url.target())
            .header(HOST, &self.url.authority)
            .header(USER_AGENT, concat!("interlock-forward/", env!("CARGO_PKG_VERSION")))
            .body(Full::new(body))?;
        request.headers_mut().extend(headers);
        let (response, connection) = within(REQUEST_TIMEOUT, async {
            let mut connection = match self.reusable() {
                Some(connection) => connection,
                None => self.connect().await?,
            };
            connection.sender.ready().await?;
            Ok((connection.sender.send_request(request).await?, connection))
        })
        .await?;
        let status = response.status();
        // The status alone is the answer. The body is read only to reuse the connection.
        let body = Limited::new(response.into_body(), MAX_RESPONSE_BYTES).collect();
        if let Ok(Ok(_)) = timeout(CONNECT_TIMEOUT, body).await {
            self.idle().push(connection);
        }
        Ok(status)
    }

    fn reusable(&self) -> Option<Connection> {
        let mut idle = self.idle();
        idle.retain(|it| !it.sender.is_closed() && it.opened.elapsed() < MAX_CONNECTION_AGE);
        // A connection that was returned just now may be about to close.
        let index = idle.iter().rposition(|it| it.sender.is_ready())?;
        Some(idle.swap_remove(index))
    }

    async fn connect(&self) -> Result<Connection> {
        let Url { host, port, networks, .. } = &self.url;
        let resolved = lookup_host((host.as_str(), *port)).await;
        let addresses: Vec<SocketAddr> =
            resolved.with_context(|| format!("cannot resolve {host}"))?.collect();
        for address in &addresses {
            networks.check(address.ip())?;
        }
        let mut failure = anyhow!("{host} has no address");
        for address in addresses {
            match within(CONNECT_TIMEOUT, async { Ok(TcpStream::connect(address).await?) }).await {
                Ok(stream) => return self.secure(stream).await,
                Err(error) => failure = error.context(format!("cannot connect to {address}")),
            }
        }
        Err(failure)
    }

    async fn secure(&self, stream: TcpStream) -> Result<Connection> {
        stream.set_nodelay(true)?;
        let Some((tls, name)) = &self.tls else { return Connection::over(stream).await };
        let stream = tls.connect(name.clone(), stream).await.context("the TLS handshake failed")?;
        Connection::over(stream).await
    }

    fn idle(&self) -> MutexGuard<'_, Vec<Connection>> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Connection {
    async fn over(stream: impl AsyncRead + AsyncWrite + Send + Unpin + 'static) -> Result<Self> {
        let (sender, driver) = handshake(TokioIo::new(stream)).await?;
        // It ends when the sender and its request are dropped. Its errors also reach the request.
        tokio::spawn(driver);
        Ok(Self { sender, opened: Instant::now() })
    }
}

impl fmt::Display for Url {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}://{}", if self.is_tls { "https" } else { "http" }, self.authority)
    }
}

async fn within<T>(limit: Duration, call: impl Future<Output = Result<T>>) -> Result<T> {
    timeout(limit, call).await.map_err(|_| anyhow!("no answer within {limit:?}"))?
}
