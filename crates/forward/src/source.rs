//! Follows the node across failures, and decides when to resynchronise from a snapshot.
//!
//! Replaying from a cursor is not enough. The node resolves an event's customers when it sends the event,
//! and journals a removal only while it remembers a measure under that identifier. Every interruption is
//! therefore followed by a resync.

use std::convert::Infallible;
use std::time::Duration;

use backon::ExponentialBackoff;
use interlock_client::v1::watch_decisions_response::Kind;
use interlock_client::view::ErrorReason;
use interlock_client::{Error, Start, v1};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep};
use tracing::{info, warn};

use crate::backoff::backoff_up_to;
use crate::config::Config;
use crate::event::Change;
use crate::metrics::Metrics;
use crate::mirror::Mirror;
use crate::outbox::Item;
use crate::snapshot::{Health, Snapshot, Stream, out_of_order, probe};
use crate::trust::{Recovery, Trust};

/// The longest wait before reconnecting to the node.
const MAX_RECONNECT_BACKOFF: Duration = Duration::from_secs(5);
/// Waiting this long for the outbox counts as an interruption.
const MAX_STALL: Duration = Duration::from_secs(1);
/// The pause between two resyncs is at least this many times as long as the first took...
const RESYNC_PAUSE_FACTOR: u32 = 10;
/// ...and at least this long.
const MIN_RESYNC_PAUSE: Duration = Duration::from_secs(3);

/// Turns the node's messages into items for the outbox.
pub(crate) struct Source<'a> {
    config: &'a Config,
    metrics: &'a Metrics,
    outbox: mpsc::Sender<Item>,
    mirror: Mirror,
    /// The last message that was read. Without one, a snapshot comes first.
    cursor: Option<String>,
    health: Option<Health>,
    recovery: Recovery,
    /// The last acknowledgement that `recovery` was told of. Unlike `health`, it outlasts a connection.
    loss_acknowledged_at: Option<i64>,
    resync_due: Instant,
    resync_not_before: Instant,
    backoff: ExponentialBackoff,
}

impl<'a> Source<'a> {
    pub(crate) fn new(
        config: &'a Config,
        mirror: Mirror,
        cursor: Option<String>,
        outbox: mpsc::Sender<Item>,
        metrics: &'a Metrics,
    ) -> Self {
        Self {
            config,
            metrics,
            outbox,
            mirror,
            cursor,
            health: None,
            recovery: Recovery::Complete,
            loss_acknowledged_at: None,
            resync_due: Instant::now(),
            resync_not_before: Instant::now(),
            backoff: backoff_up_to(MAX_RECONNECT_BACKOFF),
        }
    }

    pub(crate) async fn run(mut self) -> Infallible {
        loop {
            let Err(error) = self.follow_then_resync().await else {
                continue;
            };
            self.resync_due = Instant::now();
            self.health = None;
            self.metrics.node_connected.set(0);
            self.metrics.node_ready.set(0);
            if is_lost_cursor(&error) {
                warn!("the node cannot resume from the cursor: {error}");
                self.cursor = None;
                self.recovery = Recovery::Pending;
            } else {
                warn!("{error}; reconnecting");
            }
            sleep(self.backoff.next().unwrap_or(MAX_RECONNECT_BACKOFF)).await;
        }
    }

    async fn follow_then_resync(&mut self) -> Result<(), Error> {
        let cursor = if let Some(cursor) = self.cursor.clone() {
            self.follow(cursor).await?
        } else {
            let (cursor, health) = probe(&self.config.client).await?;
            self.set_health(health);
            cursor
        };
        self.resync(cursor).await
    }

    /// Forwards events until a resync is due, and returns the last cursor.
    async fn follow(&mut self, cursor: String) -> Result<String, Error> {
        let client = &self.config.client;
        let connected_at = jiff::Timestamp::now().as_second();
        let mut stream = Stream::open(client, Start::After(cursor)).await?;
        let (Kind::CaughtUp(greeting), _) = stream.next().await? else {
            return Err(out_of_order());
        };
        self.set_health(Health::read(greeting)?);
        // The backlog is replayed before a resync, because only events say why a measure ended.
        let mut has_caught_up = false;
        loop {
            let (message, cursor) = stream.next().await?;
            match message {
                Kind::State(_) => return Err(out_of_order()),
                Kind::CaughtUp(heartbeat) => {
                    self.set_health(Health::read(heartbeat)?);
                    has_caught_up |= stream.is_caught_up();
                }
                Kind::Event(event) => {
                    has_caught_up |= event
                        .recorded_at
                        .is_some_and(|at| at.seconds > connected_at);
                    self.forward(event).await?;
                }
            }
            self.advance(cursor.clone()).await;
            self.backoff = backoff_up_to(MAX_RECONNECT_BACKOFF);
            let now = Instant::now();
            let is_due = now >= self.resync_due || self.mirror.needs_snapshot();
            let may_resync = now >= self.resync_not_before && self.trust() != Trust::Degraded;
            if is_due && may_resync && has_caught_up {
                return Ok(cursor);
            }
        }
    }

    async fn forward(&mut self, event: v1::DecisionEvent) -> Result<(), Error> {
        let ended_because = event.ended.as_ref().map(|ended| ended.because().into());
        let was_holding = !self.mirror.held().is_empty();
        for customer in event.customers {
            // `apply` is the customer's measure now, which need not be the result of this event.
            let is_result = customer.apply == event.to;
            let change = Change {
                ended_because: if is_result { ended_because } else { None },
                ..customer.try_into()?
            };
            if let Some(change) = self.mirror.on_event(change, self.trust()) {
                self.send(Item::Change(change)).await;
            }
        }
        if !was_holding {
            self.report_held(self.trust());
        }
        Ok(())
    }

    async fn resync(&mut self, earlier_cursor: String) -> Result<(), Error> {
        let started = Instant::now();
        let Snapshot {
            customers,
            health,
            cursor,
        } = Snapshot::take(&self.config.client, earlier_cursor).await?;
        self.set_health(health);

        let trust = self.trust();
        let count = customers.len();
        let changes = self.mirror.on_snapshot(customers, trust);
        let now = Instant::now();
        let took = started.elapsed();
        info!(
            customers = count,
            changes = changes.len(),
            ?took,
            "resynchronised"
        );
        self.metrics.resyncs.inc();
        self.report_held(trust);

        self.resync_due = now + self.config.resync_interval;
        let pause = (took * RESYNC_PAUSE_FACTOR).min(self.config.resync_interval);
        self.resync_not_before = now + pause.max(MIN_RESYNC_PAUSE);
        if !self.mirror.needs_snapshot() {
            self.recovery.on_nothing_held();
        } else if trust == Trust::KnownCustomers && self.mirror.held().is_empty() {
            info!(
                "saving no cursor: the node may have lost customers, so waiting for forget_unknown_after"
            );
        }

        for change in changes {
            self.send(Item::Change(change)).await;
        }
        self.advance(cursor).await;
        Ok(())
    }

    fn trust(&self) -> Trust {
        if self.health.as_ref().is_none_or(Health::is_degraded) {
            return Trust::Degraded;
        }
        self.recovery
            .trust(self.config.forget_unknown_after, Instant::now())
    }

    fn has_lost_data(&self) -> bool {
        self.health
            .as_ref()
            .is_some_and(|health| health.has_lost_data)
    }

    async fn advance(&mut self, cursor: String) {
        self.cursor = Some(cursor.clone());
        self.metrics
            .held
            .set(self.mirror.held().len().try_into().unwrap_or(i64::MAX));
        // With the old cursor, a restart withholds the same changes. Also, a webhook's first checkpoint
        // lifts the measures of all customers that were not sent.
        if !self.mirror.needs_snapshot() {
            let read_at = jiff::Timestamp::now();
            self.send(Item::Checkpoint { cursor, read_at }).await;
        }
    }

    async fn send(&mut self, item: Item) {
        let started = Instant::now();
        // The outbox only ends together with this source.
        let _ = self.outbox.send(item).await;
        if started.elapsed() > MAX_STALL {
            self.resync_due = started;
        }
    }

    fn set_health(&mut self, health: Health) {
        if let Some(at) = health.loss_acknowledged_at
            && self.loss_acknowledged_at.replace(at) != Some(at)
        {
            let age_seconds = jiff::Timestamp::now().as_second().saturating_sub(at);
            self.recovery
                .on_acknowledgement(age_seconds, Instant::now());
        }
        self.recovery.on_health(&health, Instant::now());
        self.metrics.node_connected.set(1);
        self.metrics.node_ready.set(health.readiness.ready.into());
        self.metrics
            .outdated
            .set(health.outdated_customers.try_into().unwrap_or(i64::MAX));
        if self.health.as_ref() == Some(&health) {
            return;
        }
        let address = self.config.client.address();
        if health.readiness.ready {
            info!("following {address}");
        } else {
            warn!("following {address}: {}", health.readiness);
        }
        if health.has_lost_data {
            warn!("the node has lost data: import your customers again, then acknowledge the loss");
        }
        if health.outdated_customers > 0 {
            let count = health.outdated_customers;
            warn!("{count} customers predate the current pepper: import them again");
        }
        self.health = Some(health);
    }

    fn report_held(&self, trust: Trust) {
        let held = self.mirror.held();
        let Some(example) = held.first() else { return };
        let why = if trust == Trust::Degraded {
            "the node is degraded"
        } else if self.has_lost_data() {
            "the node does not know them: import them again, or acknowledge its data loss"
        } else {
            "the node does not know them: import them again, or wait for forget_unknown_after"
        };
        warn!(
            customers = held.len(),
            ?example,
            "not easing measures, because {why}"
        );
    }
}

fn is_lost_cursor(error: &Error) -> bool {
    use ErrorReason::{BadCursor, CursorInFuture, CursorOfOtherStore};
    matches!(
        error.reason(),
        Some(BadCursor | CursorInFuture | CursorOfOtherStore)
    )
}
