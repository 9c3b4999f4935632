//! The connections of the platform's backend: how many are open, which of them are idle, and what
//! becomes of one too many.
//!
//! A connection with a running call is in use, also if the call is a watch that waits for days. One
//! without a call stays open as long as its client answers, since backends keep a pool of them. Only
//! if there is no room for a new connection, the one that has been idle for longest is closed, in the
//! way in which HTTP/2 loses no request. If none is idle, the new one is told why it is refused.

use std::collections::{HashMap, HashSet};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use interlock_node::peers::Links;
use interlock_node::readiness::probes::VerdictSource;
use interlock_node_transport::connection::AcceptFailures;
use interlock_node_transport::system::Mutex;
use interlock_wire::{ErrorReason, refusal};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::Notify;
use tokio::task::{self, JoinSet};
use tokio::time::{Instant, sleep};
use tokio_stream::{Stream, StreamExt as _};
use tokio_util::sync::CancellationToken;
use tonic::Status;
use tonic::service::Routes;
use tonic::transport::server::Connected;

use super::counted_calls::{CountedCalls, Gate};
use super::json::JsonGateway;
use super::server::{builder, serve_one};

/// How long a connection has had no call before it may be closed to make room for another.
const IDLE_AFTER: Duration = Duration::from_secs(10);
/// How many connections beyond the limit are open for a moment: those that close, and those that are
/// told why they are refused. Further ones are only closed.
const MAX_LEAVING: usize = 64;
/// How long a refused connection may wait for its first call, to be told.
const REFUSING_FOR: Duration = Duration::from_secs(5);
/// How often the log says at most that there is no room.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// Serves the API to every connection of one listener.
pub(super) struct ApiListener {
    /// What the log calls it.
    pub name: &'static str,
    /// Lets calls in.
    pub gate: Gate,
    /// The services.
    pub routes: Routes,
    /// Answers `/readyz`.
    pub verdict: VerdictSource,
    /// How many connections are open at most.
    pub most: usize,
    /// Counts refused connections.
    pub links: Arc<Links>,
    /// Tells when the node shuts down.
    pub shutdown: CancellationToken,
}

/// What the listener knows of a connection.
#[derive(Debug)]
pub(super) struct Connection {
    running: AtomicUsize,
    /// Since when no call runs.
    idle_since: Mutex<Instant>,
    close: Notify,
}

impl Connection {
    fn new() -> Arc<Self> {
        let idle_since = Mutex::new(Instant::now());
        Arc::new(Self {
            running: AtomicUsize::new(0),
            idle_since,
            close: Notify::new(),
        })
    }

    /// A call begins; it runs until the returned value is dropped.
    pub(super) fn begin_call(self: &Arc<Self>) -> RunningCall {
        self.running.fetch_add(1, Ordering::Relaxed);
        RunningCall(self.clone())
    }

    /// Asks the client to open another connection for its next call, and ends this one once no call
    /// runs.
    pub(super) fn close(&self) {
        self.close.notify_one();
    }

    /// For how long no call has run.
    fn idle_for(&self) -> Duration {
        if self.running.load(Ordering::Relaxed) > 0 {
            return Duration::ZERO;
        }
        self.idle_since.lock().elapsed()
    }
}

/// A call that runs.
#[derive(Debug)]
pub(super) struct RunningCall(Arc<Connection>);

impl Drop for RunningCall {
    fn drop(&mut self) {
        *self.0.idle_since.lock() = Instant::now();
        self.0.running.fetch_sub(1, Ordering::Relaxed);
    }
}

/// The connections of a listener, by the tasks that serve them.
#[derive(Default)]
struct OpenConnections {
    open: HashMap<task::Id, Arc<Connection>>,
    /// Those that close, or are told why they are refused.
    leaving: HashSet<task::Id>,
}

impl OpenConnections {
    fn remove(&mut self, task: task::Id) {
        self.open.remove(&task);
        self.leaving.remove(&task);
    }

    /// Whether one more may be open, once the connection that has been idle for longest is closed.
    fn make_room(&mut self, most: usize) -> bool {
        if self.open.len() < most {
            return true;
        }
        if self.leaving.len() >= MAX_LEAVING {
            return false;
        }
        let idle = self
            .open
            .iter()
            .map(|(task, connection)| (connection.idle_for(), *task));
        let Some((idle_for, task)) = idle.max_by_key(|(idle_for, _)| *idle_for) else {
            return false;
        };
        let closes = idle_for >= IDLE_AFTER;
        if closes && let Some(connection) = self.open.remove(&task) {
            connection.close();
            self.leaving.insert(task);
        }
        closes
    }
}

impl ApiListener {
    /// Serves what comes in until the node shuts down, and then what runs until it has ended.
    pub(super) async fn serve<S>(self, incoming: impl Stream<Item = io::Result<S>>)
    where
        S: AsyncRead + AsyncWrite + Connected + Unpin + Send + 'static,
    {
        let mut tasks = JoinSet::new();
        self.accept(incoming, &mut tasks).await;
        while tasks.join_next().await.is_some() {}
    }

    /// Accepts connections until the node shuts down, and serves each in a task.
    async fn accept<S>(&self, incoming: impl Stream<Item = io::Result<S>>, tasks: &mut JoinSet<()>)
    where
        S: AsyncRead + AsyncWrite + Connected + Unpin + Send + 'static,
    {
        let mut failures = AcceptFailures::of(self.name);
        let mut connections = OpenConnections::default();
        let mut next_log = Instant::now();
        let shutdown = self.shutdown.cancelled();
        tokio::pin!(incoming, shutdown);

        loop {
            let accepted = tokio::select! {
                () = &mut shutdown => return,
                Some(ended) = tasks.join_next_with_id() => {
                    connections.remove(ended.map_or_else(|error| error.id(), |(task, ())| task));
                    continue;
                }
                accepted = incoming.next() => accepted,
            };
            let stream = match accepted {
                Some(Ok(stream)) => stream,
                Some(Err(error)) => {
                    sleep(failures.failed(&error)).await;
                    continue;
                }
                None => return,
            };
            failures.accepted();

            let connection = Connection::new();
            if connections.make_room(self.most) {
                let calls =
                    CountedCalls::new(self.routes.clone(), self.gate.clone(), connection.clone());
                let close = self.close_signal(connection.clone(), None);
                let task = tasks
                    .spawn(serve_one(builder(), stream, self.with_json(calls), close))
                    .id();
                connections.open.insert(task, connection);
                continue;
            }

            self.count_refused(&mut next_log);
            if connections.leaving.len() < MAX_LEAVING {
                let calls = CountedCalls::refusing(self.refused(), connection.clone());
                let close = self.close_signal(connection, Some(REFUSING_FOR));
                let served = serve_one(builder(), stream, self.with_json(calls), close);
                connections.leaving.insert(tasks.spawn(served).id());
            }
        }
    }

    /// Done when a connection should end: the node shuts down, or somebody asks for it, or the time
    /// is up.
    fn close_signal(
        &self,
        connection: Arc<Connection>,
        at_most: Option<Duration>,
    ) -> impl Future<Output = ()> + Send + 'static {
        let shutdown = self.shutdown.clone().cancelled_owned();
        async move {
            tokio::select! {
                () = shutdown => {}
                () = connection.close.notified() => {}
                () = sleep(at_most.unwrap_or_default()), if at_most.is_some() => {}
            }
        }
    }

    fn with_json(&self, calls: CountedCalls) -> JsonGateway {
        JsonGateway::new(calls, self.verdict.clone())
    }

    fn refused(&self) -> Status {
        let Self { name, most, .. } = self;
        let detail = format!(
            "the {name} has {most} connections open, which is its limit, and none is idle: use fewer, or raise api.max_connections"
        );
        refusal(ErrorReason::TooManyConnections, detail)
    }

    fn count_refused(&self, next_log: &mut Instant) {
        self.links.count_refusal("TOO_MANY_CONNECTIONS");
        if Instant::now() >= *next_log {
            *next_log = Instant::now() + LOG_INTERVAL;
            tracing::warn!(
                listener = self.name,
                most = self.most,
                "refuses connections: none of those that are open is idle"
            );
        }
    }
}

#[cfg(test)]
mod tests;
