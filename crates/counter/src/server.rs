//! One instance of the counter: its listener, and the queues to its workers.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

use anyhow::Context as _;
use interlock_node::config::MetricsConfig;
use interlock_node::custody::TransportKeys;
use interlock_node::system::clock::Clock;
use interlock_node::system::shutdown::{Shutdown, ShutdownTrigger};
use interlock_node::transport::{
    API_CONNECTION_WINDOW, API_MAX_STREAMS, Credentials, Network as _, PeerConnection,
    PeerIdentity, Refusals, RefusedConnection, Roster, Tcp, Transport, with_limits,
};
use interlock_record::{ConsortiumId, Digest, FeedId, MemberId, PublicKey, Signer, Span};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::counter_server::{self, CounterServer};
use interlock_wire::counter::list::Of;
use interlock_wire::counter::{self, CallRequest, CallResponse, List, MAX_MESSAGE_BYTES};
use interlock_wire::{ErrorReason, refusal};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinSet;
use tokio_stream::StreamExt as _;
use tonic::transport::Server;
use tonic::{Request, Response, Status};

use crate::health::Monitor;
use crate::metrics::Meters;
use crate::operations::{Call, offer};
use crate::store::{Query, Settings, Store, StoreError};
use crate::transaction::Consortium;
use crate::validate;
use crate::worker::{Queued, Worker, read_charters, verify};

const SCHEMA_VERSION: u8 = 1;
/// How many checks wait at most, and how many share a commit.
const CHECKS: (usize, usize) = (2_048, 128);
/// The same for other calls, which may be large. They have their own queue, so that they delay no check.
const OTHER_CALLS: (usize, usize) = (256, 4);
/// A node needs one. They are counted by feed, so that a retired key cannot use up its successor's.
const MAX_CONNECTIONS_PER_FEED: usize = 64;
const MAX_WAITING_REFUSALS: usize = 16;
/// How long running calls may take when an instance stops.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(3);

/// What an instance is started from.
#[derive(Clone)]
pub struct Options {
    /// The text of the consortium's charter file. Nodes offer the later versions.
    pub charter: String,
    /// The check value of the lenders' counter key.
    pub key_check: Digest,
    /// The key by which nodes recognise the counter.
    pub signer: Arc<dyn Signer>,
    /// The store, which all instances share.
    pub store: Store,
    /// Budgets and retention.
    pub limits: Limits,
    /// The clock for certificates. Entries get the store's time, unless this clock is stepped.
    pub clock: Clock,
}

/// The limits that the operator sets.
#[derive(Debug, Clone)]
pub struct Limits {
    /// How many identifiers a member may ask about in a day.
    pub daily_budget: u64,
    /// The members that have another budget.
    pub budgets: BTreeMap<MemberId, u64>,
    /// How many entries a member may add in a day, apart from checks.
    pub daily_entries: u64,
    /// How long questions stay in the log.
    pub log_retention: Span,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            daily_budget: 20_000,
            budgets: BTreeMap::new(),
            daily_entries: 50_000_000,
            log_retention: Span::from_days(1_095),
        }
    }
}

impl Limits {
    /// A member's daily budget.
    pub fn budget_of(&self, member: MemberId) -> u64 {
        self.budgets.get(&member).copied().unwrap_or(self.daily_budget)
    }
}

impl Options {
    /// Creates the tables, unless this counter's exist. An instance never does, because an empty database
    /// in place of the right one would answer every check with zero.
    ///
    /// # Errors
    /// When the charter is invalid, the store fails, or it holds another counter.
    pub async fn initialise(&self) -> anyhow::Result<()> {
        if !self.is_initialised().await? {
            let (created_at, charters) = (self.clock.now().micros(), self.charter.clone());
            self.store
                .initialise(Settings {
                    revision: 1,
                    created_at,
                    identity: self.identity()?,
                    charters,
                })
                .await?;
        }
        Ok(self.stored().await.map(drop)?)
    }

    /// Whether this counter's tables exist.
    ///
    /// # Errors
    /// When the store fails, or holds another counter.
    pub async fn is_initialised(&self) -> Result<bool, StoreError> {
        match self.stored().await {
            Err(StoreError::NotInitialised) => Ok(false),
            stored => stored.map(|_| true),
        }
    }

    pub(crate) async fn stored(&self) -> Result<Consortium, StoreError> {
        verify(
            self.store.read(&Query::default()).await?.settings.ok_or(StoreError::NotInitialised)?,
            self,
        )
    }

    pub(crate) fn identity(&self) -> anyhow::Result<Vec<u8>> {
        Ok([
            &[SCHEMA_VERSION][..],
            &read_charters(&self.charter)?.consortium().0,
            &self.key_check.0,
        ]
        .concat())
    }
}

/// What the tasks of an instance share.
pub(crate) struct InstanceState {
    pub options: Options,
    pub consortium: watch::Sender<Arc<Consortium>>,
    /// Why the database cannot be used, if it cannot.
    pub problem: watch::Sender<Option<String>>,
    /// Whether the monitor's last commit has failed, which reads do not show.
    pub commits_fail: AtomicBool,
    pub meters: Meters,
}

impl InstanceState {
    /// A filter that closes the connections beyond a feed's limit.
    fn admission<S>(self: Arc<Self>) -> impl FnMut(PeerConnection<S>) -> Option<PeerConnection<S>> {
        // Each open connection holds one reference, and the map another.
        let mut open = BTreeMap::<FeedId, Arc<()>>::new();
        move |mut connection| {
            let feed = connection.peer().feed();
            let held = open.entry(feed).or_default();
            if Arc::strong_count(held) > MAX_CONNECTIONS_PER_FEED {
                self.meters.refuse_connection("TOO_MANY_CONNECTIONS");
                tracing::warn!(%feed, "refused a connection: this feed has too many");
                return None;
            }
            connection.hold_until_closed(held.clone());
            Some(connection)
        }
    }

    async fn log_refusals(self: Arc<Self>, mut refusals: mpsc::Receiver<RefusedConnection>) {
        while let Some(refused) = refusals.recv().await {
            self.meters.refuse_connection(refused.code());
            tracing::warn!(remote = %refused.remote, why = %refused.why, "refused a connection");
        }
    }

    pub(crate) fn note_database(&self, error: Option<&StoreError>) {
        let problem = error.map(ToString::to_string);
        match (self.problem.send_replace(problem.clone()) == problem, problem) {
            (true, _) => {}
            (false, Some(error)) => tracing::error!(error, "cannot use the database"),
            (false, None) => tracing::info!("the database works again"),
        }
    }
}

impl Roster for InstanceState {
    fn consortium(&self) -> ConsortiumId {
        self.consortium.borrow().charters.consortium()
    }

    /// A feed that has ended may connect, so that its calls are refused with the reason.
    fn key(&self, feed: FeedId) -> Option<PublicKey> {
        self.consortium.borrow().charters.feed(feed).map(|it| it.key)
    }
}

/// A running instance. Dropping it stops it at once.
pub struct Counter {
    /// Where it listens.
    pub addresses: Vec<SocketAddr>,
    pub(crate) shared: Arc<InstanceState>,
    shutdown: ShutdownTrigger,
    server: JoinSet<()>,
    tasks: JoinSet<()>,
}

impl Counter {
    /// Starts an instance that listens at `address`.
    ///
    /// # Errors
    /// When the store cannot be used, or the address cannot be bound.
    pub async fn start(options: Options, address: &str) -> anyhow::Result<Self> {
        let consortium = watch::Sender::new(Arc::new(options.stored().await?));
        let Options { signer, clock, charter, .. } = options.clone();
        let (problem, meters) = (watch::Sender::new(None), Meters::new());
        let shared = Arc::new(InstanceState {
            options,
            consortium,
            problem,
            commits_fail: false.into(),
            meters,
        });
        let sweeper = Worker::new(&shared);
        while sweeper.attempt(|_, _| (), |rows| offer(&charter, rows)).await?.transpose()?.is_none()
        {
        }

        let keys = TransportKeys {
            consortium: shared.consortium(),
            feed: counter::feed(),
            signer,
            clock: clock.clone(),
        };
        let credentials = Arc::new(Credentials::new(keys.fresh()?));
        let transport = Transport {
            network: Tcp,
            credentials: credentials.clone(),
            roster: shared.clone(),
            clock,
        };
        let ((trigger, shutdown), (refused, refusals)) =
            (Shutdown::channel(), mpsc::channel(MAX_WAITING_REFUSALS));
        let listening = transport.listen(address, Refusals::new(refused), shutdown.begun()).await;
        let (addresses, incoming) =
            listening.with_context(|| format!("cannot listen at {address}"))?;

        let (mut server, mut tasks) = (JoinSet::new(), JoinSet::new());
        let [checks, others] = [CHECKS, OTHER_CALLS].map(|(waiting, together)| {
            let (sender, queue) = mpsc::channel(waiting);
            tasks.spawn(Worker::new(&shared).serve(queue, together));
            sender
        });
        tasks.spawn(sweeper.sweep_forever());
        tasks.spawn(keys.keep_valid(credentials, shutdown.clone()));
        tasks.spawn(shared.clone().log_refusals(refusals));
        let service = CounterServer::new(Service { shared: shared.clone(), checks, others });
        let serving = with_limits(Server::builder())
            .max_concurrent_streams(API_MAX_STREAMS)
            .initial_connection_window_size(API_CONNECTION_WINDOW)
            .serve_with_incoming_shutdown(
                service.max_decoding_message_size(MAX_MESSAGE_BYTES),
                incoming
                    .filter_map(Result::ok)
                    .filter_map(shared.clone().admission())
                    .map(std::io::Result::Ok),
                shutdown.begun(),
            );
        server.spawn(async move { _ = serving.await });
        Ok(Self { addresses, shared, shutdown: trigger, server, tasks })
    }

    /// Starts examining the database, and serves metrics and probes if they are configured.
    ///
    /// # Errors
    /// When their address cannot be bound.
    pub async fn monitor(&mut self, metrics: Option<&MetricsConfig>) -> anyhow::Result<Monitor> {
        let monitor = Monitor::new(self.shared.clone()).await;
        self.tasks.spawn(monitor.clone().examine_forever());
        if let Some(MetricsConfig { listen, .. }) = metrics {
            let listener = Tcp.listen(&listen.to_string()).await;
            let listener =
                listener.with_context(|| format!("cannot listen at {listen} for metrics"))?;
            self.tasks.spawn(interlock_node::metrics::serve(
                listener,
                monitor.clone(),
                std::future::pending(),
            ));
        }
        Ok(monitor)
    }

    /// Serves until `stop` is done, and then lets running calls finish.
    ///
    /// # Errors
    /// When one of its tasks has failed.
    pub async fn run_until(mut self, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
        tokio::select! {
            () = stop => {}
            ended = self.tasks.join_next() => anyhow::bail!("a task of the counter has ended: {ended:?}"),
        }
        self.shutdown.shut_down();
        let _ = tokio::time::timeout(SHUTDOWN_GRACE, self.server.join_next()).await;
        Ok(())
    }
}

impl Drop for Counter {
    fn drop(&mut self) {
        self.shutdown.shut_down();
    }
}

struct Service {
    shared: Arc<InstanceState>,
    checks: mpsc::Sender<Queued>,
    others: mpsc::Sender<Queued>,
}

#[tonic::async_trait]
impl counter_server::Counter for Service {
    async fn call(&self, request: Request<CallRequest>) -> Result<Response<CallResponse>, Status> {
        let peer = request.extensions().get::<PeerIdentity>();
        let feed =
            peer.ok_or_else(|| Status::unauthenticated("the connection has no member"))?.feed();
        let call = self.shared.meters.begin(feed.member, request.get_ref().operation.as_ref());
        let answer = self.answer(feed, request.into_inner()).await;
        call.end(&answer);
        answer.map(Response::new)
    }
}

impl Service {
    async fn answer(&self, feed: FeedId, request: CallRequest) -> Result<CallResponse, Status> {
        let (CallRequest { key_check, charter, charters, operation }, options) =
            (request, &self.shared.options);
        if key_check != options.key_check.0 {
            return Err(refusal(
                ErrorReason::CounterWrongKey,
                "this node's counter.key is not the consortium's",
            ));
        }
        let operation = operation
            .ok_or_else(|| Status::unimplemented("the counter does not know this operation"))?;
        validate::operation(&operation)?;
        // Nodes judge an instance by this call, which only reads.
        let is_poll = matches!(operation, Operation::List(List { of: Some(Of::Disputed(_)), .. }));
        if is_poll && self.shared.commits_fail.load(Relaxed) {
            return Err(refusal(
                ErrorReason::CounterUnavailable,
                "the counter cannot use its database",
            ));
        }
        let queue =
            if matches!(operation, Operation::Check(_)) { &self.checks } else { &self.others };
        let call = Call {
            feed,
            budget: options.limits.budget_of(feed.member),
            daily_entries: options.limits.daily_entries,
            charters: (charter, charters as usize),
            operation,
        };
        let (caller, answer) = oneshot::channel();
        let unavailable =
            || refusal(ErrorReason::CounterUnavailable, "the counter is overloaded or stopping");
        queue.try_send((call, caller)).map_err(|_| unavailable())?;
        answer.await.map_err(|_| unavailable())?
    }
}
