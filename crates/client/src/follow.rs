//! Following a node's streams for ever: goes on after the last cursor when the node comes back.

use std::time::Duration;

use backon::{BackoffBuilder as _, ExponentialBuilder};
use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{
    WatchDecisionsRequest, WatchDecisionsResponse, WatchJournalRequest, WatchJournalResponse,
    WatchStart,
};
use tokio::time::{Instant, timeout_at};
use tonic::{Code, Streaming};

use crate::erased::downcast;
use crate::failover::is_locally_degraded;
use crate::nodes::AVOID_DEGRADED_STREAM;
use crate::{Client, Error, NodeAddress, Rpc};

/// The waits before the attempts to reconnect.
const BACK_OFF: ExponentialBuilder = ExponentialBuilder::new()
    .with_min_delay(Duration::from_millis(250))
    .with_max_delay(Duration::from_secs(5))
    .without_max_times();
/// How long a stream with heartbeats may be silent: three of them.
pub(crate) const MAX_SILENCE: Duration = Duration::from_secs(15);
/// How long a node may send nothing while it reads a snapshot or a backlog, which have no heartbeats.
const MAX_SCAN_SILENCE: Duration = Duration::from_secs(600);

/// Where a watch of decisions begins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Start {
    /// The state, then what happens.
    State,
    /// What happens from now on.
    Tail,
    /// What happened after this cursor.
    After(String),
}

/// A request for a stream whose messages have cursors.
pub trait Watch: Rpc<Response = Streaming<<Self as Watch>::Message>> {
    /// What comes.
    type Message;

    /// From now on the stream begins after this message.
    fn resume_after(&mut self, message: &Self::Message);

    /// Prepares the request for a follower.
    #[doc(hidden)]
    fn prepare(&mut self);

    /// How long the node may take for each message before its heartbeats start.
    #[doc(hidden)]
    fn max_initial_silence(&self) -> Duration {
        MAX_SILENCE
    }

    /// Whether the message is only there for the follower, which does not pass it on.
    #[doc(hidden)]
    fn is_hidden(_message: &Self::Message) -> bool {
        false
    }

    /// Whether the node sends heartbeats from this message on.
    fn starts_heartbeats(_message: &Self::Message) -> bool {
        false
    }

    /// Whether the message is a connection's greeting, or a heartbeat that follows all pending events.
    fn is_heartbeat(_message: &Self::Message) -> bool {
        false
    }

    /// Whether the message says that the node is degraded, and another node might not be.
    fn reports_degraded(_message: &Self::Message) -> bool {
        false
    }
}

impl Watch for WatchDecisionsRequest {
    type Message = WatchDecisionsResponse;

    fn resume_after(&mut self, message: &WatchDecisionsResponse) {
        // Messages of the state have none.
        if !message.cursor.is_empty() {
            self.cursor.clone_from(&message.cursor);
        }
    }

    fn prepare(&mut self) {
        self.early_warnings = true;
    }

    fn max_initial_silence(&self) -> Duration {
        if self.cursor.is_empty() && self.start() != WatchStart::Tail {
            MAX_SCAN_SILENCE
        } else {
            MAX_SILENCE
        }
    }

    fn starts_heartbeats(message: &WatchDecisionsResponse) -> bool {
        !message.cursor.is_empty()
    }

    fn is_heartbeat(message: &WatchDecisionsResponse) -> bool {
        matches!(&message.kind, Some(Kind::CaughtUp(it)) if !it.early())
    }

    fn reports_degraded(message: &WatchDecisionsResponse) -> bool {
        matches!(&message.kind, Some(Kind::CaughtUp(it)) if is_locally_degraded(it.readiness.as_ref()))
    }
}

impl Watch for WatchJournalRequest {
    type Message = WatchJournalResponse;

    fn resume_after(&mut self, message: &WatchJournalResponse) {
        self.cursor.clone_from(&message.cursor);
        self.latest = 0;
    }

    fn prepare(&mut self) {
        self.heartbeats = true;
    }

    fn is_hidden(message: &WatchJournalResponse) -> bool {
        message.kind.is_empty()
    }

    fn starts_heartbeats(message: &WatchJournalResponse) -> bool {
        message.kind.is_empty()
    }
}

/// A request for decisions that begins there.
pub fn decisions_from(start: Start, request: WatchDecisionsRequest) -> WatchDecisionsRequest {
    let (cursor, start) = match start {
        Start::State => (String::new(), WatchStart::StateThenTail),
        Start::Tail => (String::new(), WatchStart::Tail),
        Start::After(cursor) => (cursor, WatchStart::Unspecified),
    };
    WatchDecisionsRequest {
        cursor,
        start: start.into(),
        ..request
    }
}

/// An endless stream that reconnects; see [`Client::follow`].
#[derive(Debug)]
pub struct Follower<W: Watch> {
    client: Client,
    request: W,
    stream: Option<Box<Streaming<W::Message>>>,
    /// The node that serves the stream, or served it last.
    node: usize,
    liveness: Liveness,
    /// Whether the next read leaves a degraded node for a better one.
    is_moving: bool,
    /// Whether this connection has sent its first `caught_up`, which precedes the missed events.
    has_greeted: bool,
    is_caught_up: bool,
}

/// Decides when a silent stream is given up.
#[derive(Debug)]
struct Liveness {
    phase: Phase,
    /// The limit in [`Phase::Backlog`].
    max_backlog_silence: Duration,
    /// When the reader began to wait for the next message. The time that it spends on one does not count.
    waiting_since: Option<Instant>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// Heartbeats have not started.
    Initial,
    /// Nothing has come since the first heartbeat. The node may be skipping entries that the filter excludes.
    Backlog,
    Following,
}

/// What happened next on a followed stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Followed<T> {
    /// A message arrived.
    Message(T),
    /// The stream broke. The next read waits until the node is back, or another one answers.
    Disconnected,
    /// The stream is open again. Messages since the last cursor may be repeated.
    Reconnected,
}

impl Client {
    /// Opens a stream of decisions or journal entries that resumes after its last cursor.
    /// It also reconnects if heartbeats stop for 15 seconds: to another node, if there are several.
    ///
    /// It passes on every message, and stores no measures. If you enforce them, ease none while the last
    /// `caught_up` says that the node is degraded, and read a snapshot once it is ready: a restored node
    /// may lack an override. On every connection, `caught_up` precedes the first event. It sets the request's
    /// `early_warnings`, so a later fault is also reported before the events that it affects.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn follow<W: Watch>(&self, mut request: W) -> Result<Follower<W>, Error> {
        request.prepare();
        let mut follower = Follower {
            client: self.clone(),
            request,
            stream: None,
            node: 0,
            liveness: Liveness {
                phase: Phase::Initial,
                max_backlog_silence: MAX_SILENCE,
                waiting_since: None,
            },
            is_moving: false,
            has_greeted: false,
            is_caught_up: false,
        };
        follower.connect().await?;
        Ok(follower)
    }
}

impl Follower<WatchDecisionsRequest> {
    /// Whether the last read returned the end of the backlog: a `caught_up` that follows all the events
    /// that the node had. Neither the first one of a connection nor an early warning does.
    pub const fn is_caught_up(&self) -> bool {
        self.is_caught_up
    }
}

impl<W: Watch> Follower<W> {
    /// The address of the node that serves the stream, or served it last.
    pub fn address(&self) -> &NodeAddress {
        self.client.nodes.address(self.node)
    }

    /// The next message or change of the connection. Waits without a time limit. Cancel-safe.
    ///
    /// # Errors
    /// When the node refuses to continue, for example because the cursor is too old.
    pub async fn next(&mut self) -> Result<Followed<W::Message>, Error> {
        self.is_caught_up = false;
        loop {
            match self.next_with_hidden().await? {
                Followed::Message(message) if W::is_hidden(&message) => {}
                followed => return Ok(followed),
            }
        }
    }

    async fn next_with_hidden(&mut self) -> Result<Followed<W::Message>, Error> {
        if std::mem::take(&mut self.is_moving) {
            self.stream = None;
            return Ok(Followed::Disconnected);
        }
        let Some(stream) = &mut self.stream else {
            self.reconnect().await?;
            return Ok(Followed::Reconnected);
        };

        let deadline = self.liveness.deadline(self.request.max_initial_silence());
        let Ok(next) = timeout_at(deadline, stream.message()).await else {
            self.liveness.on_silence();
            self.client.replace_connection(self.node);
            return Ok(self.disconnect());
        };

        match next.map_err(|status| Error::from_status(self.address(), &status)) {
            Ok(Some(message)) => {
                self.liveness.on_message::<W>(&message);
                self.is_moving = W::reports_degraded(&message)
                    && self
                        .client
                        .nodes
                        .leave_degraded(self.node, AVOID_DEGRADED_STREAM);
                self.is_caught_up =
                    W::is_heartbeat(&message) && std::mem::replace(&mut self.has_greeted, true);
                self.request.resume_after(&message);
                Ok(Followed::Message(message))
            }
            Err(error) if !is_resumable(&error) => Err(error),
            Ok(None) | Err(_) => Ok(self.disconnect()),
        }
    }

    fn disconnect(&mut self) -> Followed<W::Message> {
        self.client.nodes.demote(self.node);
        self.stream = None;
        Followed::Disconnected
    }

    async fn connect(&mut self) -> Result<(), Error> {
        let (node, stream) = self.client.open_stream(&self.request).await?;
        self.node = node;
        self.stream = Some(Box::new(downcast::<W>(stream)));
        self.has_greeted = false;
        self.liveness.on_connect();
        Ok(())
    }

    async fn reconnect(&mut self) -> Result<(), Error> {
        let mut delays = BACK_OFF.build();
        loop {
            tokio::time::sleep(delays.next().expect("the delays are endless")).await;
            match self.connect().await {
                Err(error) if is_resumable(&error) => {}
                result => return result,
            }
        }
    }
}

impl Liveness {
    /// When to stop waiting for the next message. A read that was cancelled does not postpone it.
    fn deadline(&mut self, max_initial_silence: Duration) -> Instant {
        let limit = match self.phase {
            Phase::Initial => max_initial_silence,
            Phase::Backlog => self.max_backlog_silence,
            Phase::Following => MAX_SILENCE,
        };
        *self.waiting_since.get_or_insert_with(Instant::now) + limit
    }

    const fn on_connect(&mut self) {
        self.phase = Phase::Initial;
        self.waiting_since = None;
    }

    fn on_message<W: Watch>(&mut self, message: &W::Message) {
        self.waiting_since = None;
        if self.phase != Phase::Initial {
            self.phase = Phase::Following;
            self.max_backlog_silence = MAX_SILENCE;
        } else if W::starts_heartbeats(message) {
            self.phase = Phase::Backlog;
        }
    }

    /// The next connection has the same backlog, so with the same limit it might never get through.
    fn on_silence(&mut self) {
        if self.phase == Phase::Backlog {
            self.max_backlog_silence = (self.max_backlog_silence * 2).min(MAX_SCAN_SILENCE);
        }
    }
}

/// Whether the stream ended because the node is unavailable or shutting down.
fn is_resumable(error: &Error) -> bool {
    error.is_unavailable() || matches!(error.code(), Some(Code::Cancelled | Code::Aborted))
}
