//! The connection to a node, with timeouts and retries.

use std::fmt;
use std::time::Duration;

use interlock_wire::WARNING_HEADER;
use tonic::{Response, Status, Streaming, transport};

use crate::borrower::misses_subject;
use crate::error::root_cause;
use crate::token::{Bearer, Channel};
use crate::{Error, NodeAddress, Rpc};

/// How long connecting may take.
const CONNECT_LIMIT: Duration = Duration::from_secs(3);
/// How often a call is made, the first time included.
const MAX_ATTEMPTS: u32 = 4;
/// The wait before the second attempt; it doubles with each.
const FIRST_RETRY: Duration = Duration::from_millis(100);
/// The longest wait that is worth it: a node that is busy asks for less.
const MAX_RETRY: Duration = Duration::from_secs(10);
/// The default of [`Options::timeout`].
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(10);

/// Connection settings.
#[derive(Clone)]
pub struct Options {
    /// The API token. It is sent only over TLS, loopback or a Unix socket.
    pub token: Option<String>,
    /// PEM certificates to trust for `https://`, in place of the system's.
    pub ca_pem: Option<Vec<u8>>,
    /// How long one attempt of a call may take. Default: 10 seconds.
    pub timeout: Duration,
    /// Called with the node's warning when a call did not cover all of a person's tags.
    pub on_warning: Option<fn(&str)>,
}

/// A connection to one node. It reconnects when needed. Clones are cheap and share the connection.
#[derive(Debug, Clone)]
pub struct Client {
    address: NodeAddress,
    connection: transport::Channel,
    token: Bearer,
    timeout: Duration,
    on_warning: Option<fn(&str)>,
}

/// A finite response stream; see [`Client::stream`].
#[derive(Debug)]
pub struct Messages<T> {
    client: Client,
    stream: Streaming<T>,
}

impl Client {
    /// Connects to the node at `address`.
    ///
    /// # Errors
    /// When the token or the certificates are unusable, or the connection fails.
    pub async fn connect(address: &NodeAddress, options: Options) -> Result<Self, Error> {
        let endpoint = address.endpoint(options.ca_pem.as_deref())?.connect_timeout(CONNECT_LIMIT);
        let token = Bearer::new(address, options.token.as_deref())?;
        let address = address.clone();
        let Options { timeout, on_warning, .. } = options;
        match endpoint.connect().await {
            Ok(connection) => Ok(Self { address, connection, token, timeout, on_warning }),
            Err(error) => Err(Error::Connect { address, cause: root_cause(&error) }),
        }
    }

    /// A client that connects with its first call, for servers that may start before the node.
    ///
    /// # Errors
    /// When the token or the certificates are unusable.
    pub fn connect_lazy(address: &NodeAddress, options: Options) -> Result<Self, Error> {
        let Options { token, ca_pem, timeout, on_warning } = options;
        let endpoint = address.endpoint(ca_pem.as_deref())?.connect_timeout(CONNECT_LIMIT);
        let (token, connection) =
            (Bearer::new(address, token.as_deref())?, endpoint.connect_lazy());
        Ok(Self { address: address.clone(), connection, token, timeout, on_warning })
    }

    /// A client that calls with another token over the same connection.
    ///
    /// # Errors
    /// [`Error::InvalidToken`] or [`Error::InsecureToken`].
    pub fn with_token(&self, token: &str) -> Result<Self, Error> {
        Ok(Self { token: Bearer::new(&self.address, Some(token))?, ..self.clone() })
    }

    /// The node's address.
    pub const fn address(&self) -> &NodeAddress {
        &self.address
    }

    /// Sends a request unchanged and returns the API's own response.
    ///
    /// Makes up to four attempts if the connection breaks, the node is unavailable, or it asks for
    /// a delay of at most 10 seconds. A timeout is not retried. Give each write an idempotency key,
    /// or use the named methods, which add one.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn call<Q: Rpc>(&self, request: &Q) -> Result<Q::Response, Error> {
        let attempts = if Q::RETRIED { MAX_ATTEMPTS } else { 1 };
        // Boxed, because gRPC futures are large and callers nest several.
        let attempt = || self.within_timeout(Box::pin(self.send(request.clone())));
        let mut back_off = FIRST_RETRY;
        for _ in 1..attempts {
            let error = match attempt().await {
                Ok(response) => return Ok(response),
                Err(error) if request.names_borrower() && misses_subject(&error) => {
                    return Err(self.borrowers_unsupported());
                }
                Err(error) => error,
            };
            let requested = error.refusal().and_then(|refusal| refusal.retry_after);
            match requested.or_else(|| error.is_transient().then_some(back_off)) {
                Some(delay) if delay <= MAX_RETRY => tokio::time::sleep(delay).await,
                _ => return Err(error),
            }
            back_off *= 2;
        }
        attempt().await
    }

    /// Opens a finite stream. For an endless one, see [`Self::follow`].
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn stream<T>(
        &self,
        request: &impl Rpc<Response = Streaming<T>>,
    ) -> Result<Messages<T>, Error> {
        Ok(Messages { stream: self.call(request).await?, client: self.clone() })
    }

    /// Makes one attempt, without a timeout.
    pub(crate) async fn send<Q: Rpc>(&self, request: Q) -> Result<Q::Response, Status> {
        let result = request.send(Channel::new(self.connection.clone(), self.token.clone())).await;
        let headers = result.as_ref().map_or_else(Status::metadata, Response::metadata);
        if let Some((handler, warning)) = self.on_warning.zip(headers.get(WARNING_HEADER)) {
            handler(&String::from_utf8_lossy(warning.as_encoded_bytes()));
        }
        result.map(Response::into_inner)
    }

    pub(crate) fn error(&self, status: &Status) -> Error {
        Error::from_status(&self.address, status)
    }

    async fn within_timeout<T>(
        &self,
        call: impl Future<Output = Result<T, Status>>,
    ) -> Result<T, Error> {
        match tokio::time::timeout(self.timeout, call).await {
            Ok(result) => result.map_err(|status| self.error(&status)),
            Err(_) => Err(Error::TimedOut { address: self.address.clone(), timeout: self.timeout }),
        }
    }

    #[cfg(test)]
    pub(crate) fn over(connection: transport::Channel, address: NodeAddress) -> Self {
        let token = Bearer::new(&address, None).expect("no token is always valid");
        Self { address, connection, token, timeout: DEFAULT_TIMEOUT, on_warning: None }
    }
}

impl<T> Messages<T> {
    /// The next message, or `None` at the end. Each may take as long as a call.
    ///
    /// # Errors
    /// When the stream breaks or stalls.
    pub async fn next(&mut self) -> Result<Option<T>, Error> {
        self.client.within_timeout(self.stream.message()).await
    }
}

impl Default for Options {
    fn default() -> Self {
        Self { token: None, ca_pem: None, timeout: DEFAULT_TIMEOUT, on_warning: None }
    }
}

/// Omits the token.
impl fmt::Debug for Options {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Options").field("timeout", &self.timeout).finish_non_exhaustive()
    }
}
