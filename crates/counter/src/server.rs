//! One instance of the counter: its listener, and the queues to its workers.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::Context as _;
use futures_util::future::join_all;
use interlock_counter_core::operations::{Call, offer};
use interlock_counter_core::proof::ProofKey;
use interlock_counter_core::transaction::Consortium;
use interlock_counter_core::validate;
use interlock_node_transport::config::MetricsConfig;
use interlock_node_transport::connection::TransportKeys;
use interlock_node_transport::connection::{
    API_CONNECTION_WINDOW, API_MAX_STREAMS, Credentials, Network, PeerConnection, PeerIdentity,
    Refusals, RefusedConnection, Roster, Tcp, Transport, with_limits,
};
use interlock_record::{ConsortiumId, FeedId, PublicKey};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::counter_server::{self, CounterServer};
use interlock_wire::counter::list::Of;
use interlock_wire::counter::{
    self, CallRequest, CallResponse, CheckBatchRequest, CheckBatchResponse, List,
    MAX_MESSAGE_BYTES, Mark,
};
use interlock_wire::{ErrorReason, refusal};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinSet;
use tokio_stream::StreamExt as _;
use tokio_util::sync::{CancellationToken, DropGuard};
use tonic::transport::Server;
use tonic::{Request, Response, Result, Status};

use crate::health::Monitor;
use crate::metrics::Meters;
use crate::options::Options;
use crate::store::StoreError;
use crate::worker::{Queued, Worker};

/// How many checks wait at most, and how many share a commit.
const CHECKS: (usize, usize) = (2_048, 128);
/// The same for other calls, which may be large. They have their own queue, so that they delay no check.
const OTHER_CALLS: (usize, usize) = (256, 4);
/// A node needs one. They are counted by feed, so that a retired key cannot use up its successor's.
const MAX_CONNECTIONS_PER_FEED: usize = 64;
const MAX_WAITING_REFUSALS: usize = 16;
/// How long running calls may take when an instance stops.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(3);

/// What the tasks of an instance share.
pub(crate) struct InstanceState {
    pub options: Options,
    pub consortium: watch::Sender<Arc<Consortium>>,
    /// Why the database cannot be used, if it cannot.
    pub problem: watch::Sender<Option<String>>,
    /// Whether the monitor's last commit has failed, which reads do not show.
    pub commits_fail: AtomicBool,
    pub meters: Meters,
    unverified_marks: Mutex<Vec<(String, Mark)>>,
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

    /// The marks of this instance's commits that the sweeper has yet to look for, with their members.
    pub(crate) fn unverified_marks(&self) -> MutexGuard<'_, Vec<(String, Mark)>> {
        self.unverified_marks
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn note_loss(&self) {
        self.meters.count_loss();
        tracing::error!("the database has lost commits; waiting for the members' entries");
    }

    pub(crate) fn note_database(&self, error: Option<&StoreError>) {
        let problem = error.map(ToString::to_string);
        match (
            self.problem.send_replace(problem.clone()) == problem,
            problem,
        ) {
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
        self.consortium
            .borrow()
            .charters
            .feed(feed)
            .map(|it| it.key)
    }
}

/// A running instance. Dropping it stops it at once.
pub struct Counter {
    /// Where it listens.
    pub addresses: Vec<SocketAddr>,
    pub(crate) shared: Arc<InstanceState>,
    shutdown: DropGuard,
    server: JoinSet<()>,
    tasks: JoinSet<()>,
}

impl Counter {
    /// Starts an instance that listens at `address`. It first migrates a database of schema 1.
    ///
    /// # Errors
    /// When the store cannot be used, or the address cannot be bound.
    pub async fn start(options: Options, address: &str) -> anyhow::Result<Self> {
        Self::start_on(Tcp, options, address).await
    }

    /// As [`Self::start`], on another network, such as a simulated one.
    ///
    /// # Errors
    /// As [`Self::start`].
    pub async fn start_on(
        network: impl Network,
        options: Options,
        address: &str,
    ) -> anyhow::Result<Self> {
        let consortium = watch::Sender::new(Arc::new(options.migrated().await?));
        let Options {
            signer,
            clock,
            charter,
            ..
        } = options.clone();
        let shared = Arc::new(InstanceState {
            options,
            consortium,
            problem: watch::Sender::new(None),
            commits_fail: false.into(),
            meters: Meters::new(),
            unverified_marks: Mutex::default(),
        });
        let sweeper = Worker::new(&shared);
        loop {
            if let Some((offered, _)) = sweeper
                .attempt(|_, _| (), |rows| offer(&charter, rows))
                .await?
            {
                break offered?;
            }
        }
        let proofs = ProofKey::new(&*signer, shared.consortium())?;

        let keys = TransportKeys {
            consortium: shared.consortium(),
            feed: counter::feed(),
            signer,
            clock: clock.clone(),
        };
        let credentials = Arc::new(Credentials::new(keys.fresh()?));
        let transport = Transport {
            network,
            credentials: credentials.clone(),
            roster: shared.clone(),
            clock,
        };
        let shutdown = CancellationToken::new();
        let running = shutdown.clone().drop_guard();
        let (refused, refusals) = mpsc::channel(MAX_WAITING_REFUSALS);
        let listening = transport
            .listen(
                address,
                Refusals::new(refused),
                shutdown.clone().cancelled_owned(),
            )
            .await;
        let (addresses, incoming) =
            listening.with_context(|| format!("cannot listen at {address}"))?;

        let mut server = JoinSet::new();
        let mut tasks = JoinSet::new();
        let [checks, others] = [CHECKS, OTHER_CALLS].map(|(waiting, together)| {
            let (sender, queue) = mpsc::channel(waiting);
            tasks.spawn(Worker::new(&shared).serve(queue, together));
            sender
        });
        tasks.spawn(sweeper.sweep_forever());
        tasks.spawn(keys.keep_valid(credentials, shutdown.clone()));
        tasks.spawn(shared.clone().log_refusals(refusals));
        let service = CounterServer::new(Service {
            shared: shared.clone(),
            proofs,
            checks,
            others,
        });
        let serving = with_limits(Server::builder())
            .max_concurrent_streams(API_MAX_STREAMS)
            .initial_connection_window_size(API_CONNECTION_WINDOW)
            .serve_with_incoming_shutdown(
                service.max_decoding_message_size(MAX_MESSAGE_BYTES),
                incoming
                    .filter_map(Result::ok)
                    .filter_map(shared.clone().admission())
                    .map(std::io::Result::Ok),
                shutdown.cancelled_owned(),
            );
        server.spawn(async move { _ = serving.await });
        Ok(Self {
            addresses,
            shared,
            shutdown: running,
            server,
            tasks,
        })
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
            self.tasks.spawn(interlock_node_transport::metrics::serve(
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
        self.shutdown.token().cancel();
        let _ = tokio::time::timeout(SHUTDOWN_GRACE, self.server.join_next()).await;
        Ok(())
    }
}

struct Service {
    shared: Arc<InstanceState>,
    proofs: ProofKey,
    checks: mpsc::Sender<Queued>,
    others: mpsc::Sender<Queued>,
}

#[tonic::async_trait]
impl counter_server::Counter for Service {
    async fn call(&self, request: Request<CallRequest>) -> Result<Response<CallResponse>> {
        self.answer_metered(caller(&request)?, request.into_inner())
            .await
            .map(Response::new)
    }

    async fn check_batch(
        &self,
        request: Request<CheckBatchRequest>,
    ) -> Result<Response<CheckBatchResponse>> {
        let feed = caller(&request)?;
        let checks = request.into_inner().checks;
        let is_check = |it: &CallRequest| it.operation.as_ref().is_some_and(Operation::is_check);
        if checks.len() > counter::MAX_BATCH || !checks.iter().all(is_check) {
            let most = counter::MAX_BATCH;
            return Err(Status::invalid_argument(format!(
                "a batch takes only checks, and at most {most}"
            )));
        }
        let answers = join_all(checks.into_iter().map(|it| self.answer_metered(feed, it))).await;
        Ok(Response::new(CheckBatchResponse {
            results: answers.into_iter().map(Into::into).collect(),
        }))
    }
}

fn caller<T>(request: &Request<T>) -> Result<FeedId> {
    let peer = request.extensions().get::<PeerIdentity>();
    Ok(peer
        .ok_or_else(|| Status::unauthenticated("the connection has no member"))?
        .feed())
}

impl Service {
    async fn answer_metered(&self, feed: FeedId, request: CallRequest) -> Result<CallResponse> {
        let call = self
            .shared
            .meters
            .begin(feed.member, request.operation.as_ref());
        let answer = self.answer(feed, request).await;
        call.end(&answer);
        answer
    }

    async fn answer(&self, feed: FeedId, request: CallRequest) -> Result<CallResponse> {
        let CallRequest {
            key_check,
            charter,
            charters,
            operation,
            ..
        } = request;
        let options = &self.shared.options;
        if key_check != options.key_check.0 {
            return Err(refusal(
                ErrorReason::CounterWrongKey,
                "this node's counter.key is not the consortium's",
            ));
        }

        let mut operation = operation
            .ok_or_else(|| Status::unimplemented("the counter does not know this operation"))?;
        let member = feed.member.as_str();
        let limits = &options.limits;
        validate::operation(&operation, member)?;

        // Nodes judge an instance by this call, which only reads.
        let is_poll = matches!(
            operation,
            Operation::List(List {
                of: Some(Of::Disputed(_)),
                ..
            })
        );
        if is_poll && self.shared.commits_fail.load(Relaxed) {
            return Err(refusal(
                ErrorReason::CounterUnavailable,
                "the counter cannot use its database",
            ));
        }

        self.proofs.backdate_unproven_marks(member, &mut operation);
        let rejected = if limits.accept_unproven {
            0
        } else {
            self.proofs.reject_copies(member, &mut operation)
        };
        if rejected > 0 {
            self.shared
                .meters
                .count_rejected(feed.member, rejected.into());
            tracing::warn!(member, rejected, "skipped copies with a wrong proof");
        }

        let call = Call::new(
            feed,
            limits,
            options.key_check,
            (charter, charters as usize),
            operation,
        );
        let queue = if call.operation.is_check() {
            &self.checks
        } else {
            &self.others
        };
        let unavailable = || {
            refusal(
                ErrorReason::CounterUnavailable,
                "the counter is overloaded or stopping",
            )
        };
        let (caller, answer) = oneshot::channel();
        queue.try_send((call, caller)).map_err(|_| unavailable())?;
        let mut response = answer.await.map_err(|_| unavailable())??;

        self.proofs.prove(member, &mut response);
        Ok(CallResponse {
            rejected,
            ..response
        })
    }
}
