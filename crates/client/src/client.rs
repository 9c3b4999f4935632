//! The connection to a node, with timeouts and retries.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use backon::{BackoffBuilder as _, ExponentialBuilder};
use interlock_rules::charter::Charters;
use interlock_wire::{WARNING_HEADER, v1};
use tokio::runtime::Handle;
use tonic::metadata::BinaryMetadataValue;
use tonic::{Response, Status, Streaming};

use crate::erased::{AnyRequest, AnyResponse, BoxFuture, downcast, erase};
use crate::error::root_cause;
use crate::failover::Answer;
use crate::follow::MAX_SILENCE;
use crate::lookup_stream::LookupStream;
use crate::nodes::{Connection, Nodes};
use crate::proxy::checked;
use crate::token::{Bearer, Channel, Headers};
use crate::view::ErrorReason;
use crate::{Error, NodeAddress, Rpc};

/// How often a call is made, the first time included.
const MAX_ATTEMPTS: u32 = 4;
/// The waits between the attempts of a call.
const BACK_OFF: ExponentialBuilder = ExponentialBuilder::new()
    .with_min_delay(Duration::from_millis(100))
    .with_max_delay(Duration::from_millis(400))
    .without_max_times();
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
    /// How long one attempt of a call may take, failover included. Default: 10 seconds.
    pub timeout: Duration,
    /// Called with the node's warning when a call did not cover all of a person's tags, or when an
    /// answer without a freshness may be out of date.
    pub on_warning: Option<fn(&str)>,
}

/// A connection to one node, or to the nodes of one cluster. It reconnects when needed. Clones are
/// cheap and share the connections.
#[derive(Debug, Clone)]
pub struct Client {
    address: NodeAddress,
    pub(crate) nodes: Arc<Nodes>,
    token: Bearer,
    /// The streams that use `token`, by node.
    streams: Arc<Mutex<BTreeMap<usize, Arc<LookupStream>>>>,
    /// The last result of [`Self::verified_charters`].
    pub(crate) verified: Arc<Mutex<Option<Charters>>>,
    runtime: Handle,
    reason: Option<BinaryMetadataValue>,
    pub(crate) timeout: Duration,
    on_warning: Option<fn(&str)>,
}

/// A finite response stream; see [`Client::stream`].
#[derive(Debug)]
pub struct Messages<T> {
    client: Client,
    stream: Streaming<T>,
}

impl Client {
    /// Connects to the node at `address`, or to the first of several that answers.
    ///
    /// # Errors
    /// When the token or the certificates are unusable, or the connection fails.
    pub async fn connect(address: &NodeAddress, options: Options) -> Result<Self, Error> {
        if address.nodes().count() > 1 {
            let client = Self::connect_lazy(address, options)?;
            return client.reach_any().await.map(|()| client);
        }
        let (node, endpoint) = address.endpoints(&options)?.remove(0);
        let token = Bearer::new(address, options.token.as_deref())?;
        match endpoint.connect().await {
            Ok(channel) => {
                let connection = Connection::new(node, channel, move || endpoint.connect_lazy());
                Ok(Self::new(address, vec![connection], token, options))
            }
            Err(error) => Err(Error::Connect {
                address: node,
                cause: root_cause(&error),
            }),
        }
    }

    /// A client that connects with its first call, for servers that may start before the node.
    ///
    /// # Errors
    /// When the token or the certificates are unusable.
    pub fn connect_lazy(address: &NodeAddress, options: Options) -> Result<Self, Error> {
        let endpoints = address.endpoints(&options)?;
        let token = Bearer::new(address, options.token.as_deref())?;
        let connections = endpoints
            .into_iter()
            .map(|(node, it)| Connection::new(node, it.connect_lazy(), move || it.connect_lazy()));
        Ok(Self::new(address, connections.collect(), token, options))
    }

    /// A client that calls with another token over the same connection.
    ///
    /// # Errors
    /// [`Error::InvalidToken`] or [`Error::InsecureToken`].
    pub fn with_token(&self, token: &str) -> Result<Self, Error> {
        let token = Bearer::new(&self.address, Some(token))?;
        Ok(Self {
            token,
            streams: Arc::default(),
            ..self.clone()
        })
    }

    /// Replaces the token of this client and its clones, so that long work outlasts a short-lived
    /// token. Open streams keep the old one, and clients from [`Self::with_token`] keep their own.
    ///
    /// # Errors
    /// [`Error::InvalidToken`] or [`Error::InsecureToken`].
    pub fn replace_token(&self, token: &str) -> Result<(), Error> {
        self.token
            .replace(&Bearer::new(&self.address, Some(token))?);
        self.streams
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clear();
        Ok(())
    }

    /// A client with another [`Options::timeout`] on the same connection.
    #[must_use]
    pub fn with_timeout(&self, timeout: Duration) -> Self {
        Self {
            timeout,
            ..self.clone()
        }
    }

    /// A client whose writes are audited with this reason, unless their requests give one. The audit
    /// log keeps it permanently, so it must not contain a borrower's identifier.
    #[must_use]
    pub fn with_reason(&self, why: &str) -> Self {
        let reason = (!why.is_empty()).then(|| BinaryMetadataValue::from_bytes(why.as_bytes()));
        Self {
            reason,
            ..self.clone()
        }
    }

    /// See [`Options::timeout`].
    pub const fn timeout(&self) -> Duration {
        self.timeout
    }

    /// The address as given: one node's, or the whole list.
    pub const fn address(&self) -> &NodeAddress {
        &self.address
    }

    /// Sends a request unchanged and returns the API's own response.
    ///
    /// Makes up to four attempts if the connection breaks, the node is unavailable, or it asks for
    /// a delay of at most 10 seconds. A timeout is not retried. Give each write an idempotency key,
    /// or use the named methods, which add one. While a cluster has no leader, an application check
    /// is repeated until the timeout.
    ///
    /// With several addresses it tries the nodes until the timeout instead. A write without a key
    /// is sent once, to a node that has just answered a health check.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn call<Q: Rpc>(&self, request: &Q) -> Result<Q::Response, Error> {
        self.call_erased(request).await.map(downcast::<Q>)
    }

    /// Opens a finite stream. For an endless one, see [`Self::follow`].
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn stream<T>(
        &self,
        request: &impl Rpc<Response = Streaming<T>>,
    ) -> Result<Messages<T>, Error> {
        Ok(Messages {
            stream: self.call(request).await?,
            client: self.clone(),
        })
    }

    fn call_erased<'a>(
        &'a self,
        request: &'a dyn AnyRequest,
    ) -> BoxFuture<'a, Result<AnyResponse, Error>> {
        Box::pin(self.call_with_retries(request))
    }

    async fn call_with_retries(&self, request: &dyn AnyRequest) -> Result<AnyResponse, Error> {
        let attempts = if request.is_retried() {
            MAX_ATTEMPTS
        } else {
            1
        };
        let deadline = self.deadline();
        let mut delays = BACK_OFF.build();
        let mut attempt = 0;
        let mut outage = None;

        loop {
            let error = match self.attempt(request, &mut outage).await {
                Ok(response) => return Ok(response),
                Err(error) if error.is_counter_failure() => return Err(error),
                Err(error) => error,
            };

            attempt += 1;
            let back_off = delays.next().expect("the delays are endless");
            let requested = error.refusal().and_then(|refusal| refusal.retry_after);
            let is_retried = error.is_transient() && !self.has_several_nodes();
            let Some(delay) = requested.or_else(|| is_retried.then_some(back_off)) else {
                return Err(error);
            };
            // A node holds other writes during an election, but refuses an application check at once.
            let awaits_leader = request.is_hedged()
                && error.reason() == Some(&ErrorReason::NoLeader)
                && tokio::time::Instant::now() + delay < deadline;
            if delay > MAX_RETRY || (attempt >= attempts && !awaits_leader) {
                // A busy node has not looked at the key, so it cannot tell that nothing was written.
                return match outage {
                    Some(outage) if !error.is_unavailable() => Err(outage),
                    _ => Err(error),
                };
            }
            if error.is_transient() {
                outage = Some(error);
            }

            tokio::time::sleep(delay).await;
        }
    }

    /// Opens a follower's stream without retries. A single node has as long as a stream may be silent.
    pub(crate) fn open_stream<'a>(&'a self, request: &'a dyn AnyRequest) -> BoxFuture<'a, Answer> {
        if self.has_several_nodes() {
            return Box::pin(async move { self.fail_over(request, &mut None).await });
        }
        Box::pin(async move {
            let Ok(opened) = tokio::time::timeout(MAX_SILENCE, self.send(0, request)).await else {
                self.replace_connection(0);
                return Err(self.with_timeout(MAX_SILENCE).timed_out());
            };
            Ok((0, opened?))
        })
    }

    /// Makes one attempt at one node, without a timeout.
    pub(crate) async fn send(
        &self,
        node: usize,
        request: &dyn AnyRequest,
    ) -> Result<AnyResponse, Error> {
        // Only a unary call's headers can warn about a consent reference.
        let lookup = request
            .as_lookup()
            .filter(|it| it.consent.is_empty() || self.on_warning.is_none());
        let lookup = lookup.map(|it| (it, self.lookup_stream(node).begin(|| self.channel(node))));
        if let Some((request, running)) = &lookup
            && let Some(answer) = running.ask(request).await
        {
            self.warn_of_gaps(&answer);
            return Ok(erase(answer));
        }

        let result = request.send(self.channel(node)).await;
        let headers = result
            .as_ref()
            .map_or_else(Status::metadata, Response::metadata);
        if let Some((handler, warning)) = self.on_warning.zip(headers.get(WARNING_HEADER)) {
            handler(&String::from_utf8_lossy(warning.as_encoded_bytes()));
        }
        let error = |status| Error::from_status(self.nodes.address(node), &status);
        result.map(Response::into_inner).map_err(error)
    }

    /// Stops using a connection that may be dead although nobody has closed it.
    pub(crate) fn replace_connection(&self, node: usize) {
        let _runtime = self.runtime.enter();
        self.nodes.replace_connection(node);
    }

    fn channel(&self, node: usize) -> Channel {
        Channel::new(
            checked(self.nodes.connection(node)),
            Headers(self.token.clone(), self.reason.clone()),
        )
    }

    fn lookup_stream(&self, node: usize) -> Arc<LookupStream> {
        let mut streams = self.streams.lock().unwrap_or_else(PoisonError::into_inner);
        streams
            .entry(node)
            .or_insert_with(|| LookupStream::new(self.runtime.clone()).into())
            .clone()
    }

    /// A streamed answer has no headers, but its decisions have the same warning.
    fn warn_of_gaps(&self, answer: &v1::LookupResponse) {
        let Some(handler) = self.on_warning else {
            return;
        };
        let of_applicants = answer.applicants.iter().flat_map(|it| &it.identifiers);
        let mut decisions = answer.decisions.iter().chain(of_applicants);
        if let Some(decision) = decisions.find(|it| !it.warning.is_empty()) {
            handler(&decision.warning);
        }
    }

    pub(crate) fn error(&self, status: &Status) -> Error {
        Error::from_status(&self.address, status)
    }

    pub(crate) fn timed_out(&self) -> Error {
        Error::TimedOut {
            address: self.address.clone(),
            timeout: self.timeout,
        }
    }

    fn has_several_nodes(&self) -> bool {
        self.nodes.count() > 1
    }

    async fn attempt(
        &self,
        request: &dyn AnyRequest,
        outage: &mut Option<Error>,
    ) -> Result<AnyResponse, Error> {
        if self.has_several_nodes() {
            return Ok(Box::pin(self.fail_over(request, outage)).await?.1);
        }
        let sent = tokio::time::timeout(self.timeout, self.send(0, request));
        sent.await.map_err(|_| self.timed_out())?
    }

    pub(crate) fn new(
        address: &NodeAddress,
        connections: Vec<Connection>,
        token: Bearer,
        Options {
            timeout,
            on_warning,
            ..
        }: Options,
    ) -> Self {
        Self {
            address: address.clone(),
            nodes: Arc::new(Nodes::new(connections)),
            token,
            streams: Arc::default(),
            verified: Arc::default(),
            runtime: Handle::current(),
            reason: None,
            timeout,
            on_warning,
        }
    }
}

impl<T> Messages<T> {
    /// The next message, or `None` at the end. Each may take as long as a call.
    ///
    /// # Errors
    /// When the stream breaks or stalls.
    pub async fn next(&mut self) -> Result<Option<T>, Error> {
        let next = tokio::time::timeout(self.client.timeout, self.stream.message()).await;
        next.map_err(|_| self.client.timed_out())?
            .map_err(|status| self.client.error(&status))
    }
}

impl Default for Options {
    fn default() -> Self {
        Self {
            token: None,
            ca_pem: None,
            timeout: DEFAULT_TIMEOUT,
            on_warning: None,
        }
    }
}

/// Omits the token.
impl fmt::Debug for Options {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Options")
            .field("timeout", &self.timeout)
            .finish_non_exhaustive()
    }
}
