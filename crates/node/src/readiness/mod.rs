//! The readiness verdict: whether this node's answers can be relied on, and if not, why.
//!
//! Every answer, probe and metric takes it from `Readiness::judge`.

pub mod absence;
pub mod clock_watch;
pub mod cluster;
mod content;
pub mod disk_space;
pub mod probes;
mod signing;
pub(crate) mod sync;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use interlock_engine::replica::ClockState;
use interlock_node_transport::connection::Credentials;
use interlock_node_transport::system::clock::{Clock, duration};
use interlock_record::{FeedId, Span};
use interlock_wire::Diagnose as _;
use interlock_wire::v1::{self, DegradedReason};
use interlock_wire::{ErrorReason, refusal};
use tokio::sync::watch;
use tonic::Result;

use self::cluster::{ClusterNode, Health};
pub use self::signing::SigningProblem;
pub use self::sync::SyncStatus;
use crate::charter_watch::CharterWatch;
use crate::custody::peppers::Peppers;
use crate::peers::Links;
use crate::readiness::disk_space::DiskWatch;
use crate::sentences::sentence;
use crate::writer::{Freshness, WriterHandle, WriterSide};

/// How often the verdict is published to those who wait for it to change.
const PUBLISH_INTERVAL: Duration = Duration::from_millis(100);

/// The node's readiness at one instant.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Verdict {
    /// Why the node is degraded; empty if it is ready.
    pub reasons: Vec<DegradedReason>,
    /// Whether it is about to stop. Its answers are still right.
    pub is_draining: bool,
    /// Its place in its cluster, if it is in one.
    pub cluster: Option<Health>,
}

impl Verdict {
    /// Whether a load balancer should use this node. Faults that all of a member's nodes would share
    /// do not count, because a degraded answer is better than none.
    pub(crate) fn accepts_traffic(&self) -> bool {
        let is_local =
            |reason: &_| matches!(reason, DegradedReason::Behind | DegradedReason::Clock);
        // In a cluster those two are the leader's, and so every node's.
        let has_fault = self
            .cluster
            .map_or_else(|| self.reasons.iter().any(is_local), |it| it.is_outpaced);
        !self.is_draining && !has_fault
    }

    /// Whether other members should connect to this node.
    pub(crate) fn is_leader(&self) -> bool {
        self.cluster.is_none_or(|health| health.is_leader)
    }

    /// Adds the reasons from another instant, for an answer that was read between the two.
    pub fn add_reasons(&mut self, reasons: &[DegradedReason]) {
        for reason in reasons {
            if !self.reasons.contains(reason) {
                self.reasons.push(*reason);
            }
        }
    }

    fn names(&self) -> Vec<&'static str> {
        self.reasons.iter().copied().map(reason_name).collect()
    }
}

impl From<Verdict> for v1::Readiness {
    fn from(Verdict { reasons, .. }: Verdict) -> Self {
        Self {
            ready: reasons.is_empty(),
            reasons: reasons.into_iter().map(Into::into).collect(),
        }
    }
}

/// A reason's name in logs, probes and metrics.
pub fn reason_name(reason: DegradedReason) -> &'static str {
    reason.as_str_name().trim_start_matches("DEGRADED_REASON_")
}

/// What the verdict depends on.
#[derive(Debug)]
pub struct Readiness {
    feed: FeedId,
    writer: WriterHandle,
    charters: CharterWatch,
    peppers: Arc<Peppers>,
    disk: DiskWatch,
    links: Arc<Links>,
    clock: Clock,
    cluster: Option<Arc<dyn ClusterNode>>,
    /// Set if the node may lack a transport key.
    credentials: OnceLock<Arc<Credentials>>,
    /// The verdict as of its last change.
    pub published: watch::Sender<Verdict>,
}

impl Readiness {
    /// Combines the parts whose state decides whether answers are degraded.
    pub fn new(
        feed: FeedId,
        side: WriterSide,
        disk: &DiskWatch,
        peppers: &Arc<Peppers>,
        clock: &Clock,
        cluster: Option<Arc<dyn ClusterNode>>,
    ) -> Arc<Self> {
        let WriterSide {
            writer,
            links,
            charters,
        } = side;
        Arc::new(Self {
            feed,
            writer,
            charters,
            peppers: peppers.clone(),
            disk: disk.clone(),
            links,
            clock: clock.clone(),
            cluster,
            credentials: OnceLock::new(),
            published: watch::Sender::default(),
        })
    }

    /// Counts the node as isolated while these are empty. Silence alone does not count if there is
    /// only one peer, which may be down, but this fault is certainly the node's own.
    pub fn require_credentials(&self, credentials: &Arc<Credentials>) {
        self.credentials.get_or_init(|| credentials.clone());
    }

    /// The state that the verdict is on.
    pub fn freshness(&self) -> Freshness {
        self.writer.freshness()
    }

    /// The verdict now.
    pub fn verdict(&self) -> Verdict {
        self.judge(&self.writer.freshness())
    }

    /// The verdict, given the writer's latest state.
    pub fn judge(&self, fresh: &Freshness) -> Verdict {
        let charters = self.charters.now();
        let now = fresh.clock.time(self.clock.now());
        let in_force = charters.at(now);
        let lacks_pepper =
            !self.peppers.has(in_force) || !self.peppers.missing_old(&charters, now).is_empty();
        let is_removed = charters
            .feed(self.feed)
            .is_none_or(|feed| feed.last.is_some());
        let is_outdated = fresh.unreadable_charter.is_some();

        let lacks_records = fresh.sync.is_behind
            || fresh.lacks_own_records
            || suspects_old_charter(fresh, &self.links);
        // These two never catch up, and say why instead.
        let is_behind = lacks_records && !is_removed && !is_outdated;
        let is_stalled = fresh.sync.checked_at.elapsed() > sync::MAX_LAG;

        // The writer notices a jump only at its next step.
        let moved = Duration::from_micros(now.micros().abs_diff(fresh.at.micros()));
        // Without a leader, a cluster's last step may be of any age.
        let is_running = self
            .cluster
            .as_ref()
            .is_none_or(|cluster| cluster.has_leader());
        let is_timed = self.clock.stepped().is_none() && is_running;
        let has_jumped = moved > sync::MAX_LAG && !is_stalled && is_timed;
        // In a consortium of two, this would let one member degrade the other.
        let is_disputed = fresh.clock.state == ClockState::Uncertain
            && fresh
                .clock
                .ahead
                .is_some_and(|ahead| Duration::from_micros(ahead.unsigned_abs()) > sync::MAX_LAG)
            && charters.newest().groups().len() > 2;
        let is_mistimed = has_jumped || is_disputed || (fresh.has_future_record && !is_removed);

        let cannot_connect = !fresh.unheard.is_empty()
            && self
                .credentials
                .get()
                .is_some_and(|credentials| credentials.current().is_none());

        let checks = [
            (DegradedReason::Behind, is_behind || is_stalled),
            (
                DegradedReason::Isolated,
                (fresh.sync.is_isolated || cannot_connect) && !is_removed,
            ),
            (
                DegradedReason::Clock,
                fresh.clock.state.is_wrong() || is_mistimed,
            ),
            (DegradedReason::Disk, self.disk.is_full()),
            (DegradedReason::MissingPepper, lacks_pepper),
            (DegradedReason::MissingContent, fresh.sync.lacks_content),
            (DegradedReason::UnreadableCharter, is_outdated),
            (DegradedReason::Removed, is_removed),
            (DegradedReason::DataLoss, fresh.has_lost_commits),
        ];
        let failed = checks
            .into_iter()
            .filter_map(|(reason, fails)| fails.then_some(reason));
        let mut reasons: Vec<_> = failed.collect();

        let cluster = self
            .cluster
            .as_ref()
            .map(|cluster| cluster.health(&mut reasons));
        Verdict {
            reasons,
            is_draining: self.published.borrow().is_draining,
            cluster,
        }
    }

    /// After `stop`, fails the probes for `delay` while the node still answers.
    pub async fn drain_after(&self, stop: impl Future<Output = ()>, delay: Option<Span>) {
        stop.await;
        self.published
            .send_modify(|verdict| verdict.is_draining = true);
        if let Some(delay) = delay {
            tokio::time::sleep(duration(delay)).await;
        }
    }

    /// Publishes and logs each change of the verdict until it is dropped.
    pub async fn publish(self: Arc<Self>) {
        loop {
            let verdict = self.verdict();
            if self.published.borrow().reasons != verdict.reasons {
                tracing::info!(degraded = ?verdict.names(), "readiness changed");
            }
            self.published.send_if_modified(|last| {
                let verdict = Verdict {
                    is_draining: last.is_draining,
                    ..verdict
                };
                std::mem::replace(last, verdict) != *last
            });
            tokio::time::sleep(PUBLISH_INTERVAL).await;
        }
    }
}

/// A node that was reinstalled with an old charter file refuses its peers, and may think itself alone.
/// Such callers are not authenticated, so they count only against an empty store.
fn suspects_old_charter(fresh: &Freshness, links: &Links) -> bool {
    fresh.is_empty
        && fresh.sync.is_unconfirmed
        && links
            .refusals()
            .iter()
            .any(|(reason, _)| *reason == "STRANGER")
}

/// Refuses a write that could fork the feed of such a node.
///
/// # Errors
/// `NOT_SIGNING`, if the charter file seems to be outdated.
pub fn check_charter(writer: &WriterHandle, links: &Links) -> Result<()> {
    if !suspects_old_charter(&writer.freshness(), links) {
        return Ok(());
    }
    let why = sentence(&SigningProblem::OldCharter.diagnostic());
    Err(refusal(ErrorReason::NotSigning, why))
}
