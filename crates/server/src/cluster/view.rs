//! What a node has last learnt about its cluster, and what follows from that for its readiness.
//!
//! All times are the node's monotonic clock.

use std::time::{Duration, Instant};

use interlock_cluster::{LEASE, Node, Roster};
use interlock_node::readiness::cluster::{Health, MemberComparison};
use interlock_wire::v1::{self, DegradedReason};

use super::discarded::Discarded;
use super::fitness::{Fitness, feed_of, utc_offsets_of};
use super::state::RECONNECT_GRACE;
use super::witnesses::{self, Witnesses};

/// How long after its last complete round a node is degraded, whether or not a read waits.
pub(super) const MAX_LAG: Duration = Duration::from_secs(1);
/// How long after a leader's last sign of life there is none. It leaves time for an election.
const LEADER_TIMEOUT: Duration = LEASE.saturating_add(Duration::from_secs(1));
/// How long ago a node may have registered and still be chosen to take over.
pub(super) const MAX_IDLE: Duration = Duration::from_secs(3);
/// How long a leader must go on writing while this node cannot reach it, before that counts as a fault.
const UNREACHABLE_AFTER: Duration = Duration::from_secs(3);

#[derive(Default)]
pub(super) struct View {
    name: String,
    pub term: u64,
    pub applied_step: u64,
    pub committed_step: u64,
    /// When the last complete round started.
    pub current_at: Option<Instant>,
    /// Until when no other node can lead.
    pub lease_until: Option<Instant>,
    /// When a leader was last seen to write.
    pub leader_seen_at: Option<Instant>,
    /// The leader's degraded reasons, which hold for every copy of its store.
    pub inherited: Vec<DegradedReason>,
    /// The term in which those were found, and when that state was known to be new.
    pub inherited_from: (u64, Option<Instant>),
    pub settings_differ: bool,
    pub comparison: MemberComparison,
    /// Whether this node's clock is far from the leader's time.
    pub is_mistimed: bool,
    pub database_error: Option<String>,
    /// Why the database has refused a write. It stays until the database takes another step.
    pub write_error: Option<String>,
    pub diverged: Option<String>,
    /// Why the log is halted.
    pub halted: Option<String>,
    /// What this node holds that the other side of a halted log may not.
    pub holdings: Option<String>,
    /// Lost writes for which this node has yet to raise the alarm.
    pub discarded: Option<Discarded>,
    pub fitness: Fitness,
    /// The term whose leader does not answer probes, and since when.
    pub unreachable: Option<(u64, Instant)>,
    pub past: Witnesses,
    /// Whether another node was current when this one last was not.
    pub has_current_sibling: bool,
    pub roster: Option<(Roster, Instant)>,
    started_at: Option<Instant>,
}

impl View {
    pub(super) fn new(name: &str, step: u64) -> Self {
        Self {
            name: name.to_owned(),
            applied_step: step,
            committed_step: step,
            started_at: Some(Instant::now()),
            ..Self::default()
        }
    }

    pub(super) fn holds_lease(&self) -> bool {
        self.lease_until.is_some_and(|until| Instant::now() < until)
    }

    /// Whether the last attempt to read or write the log succeeded.
    pub(super) fn has_log(&self) -> bool {
        self.database_fault().is_none() && self.diverged.is_none()
    }

    fn database_fault(&self) -> Option<&String> {
        self.database_error.as_ref().or(self.write_error.as_ref())
    }

    /// Why it is no use to wait for a leader.
    pub(super) fn no_leader_because(&self) -> Option<String> {
        let fault = self
            .diverged
            .as_ref()
            .or(self.database_fault())
            .or(self.fitness.no_route.as_ref());
        let awaited = Some(self.awaited()).filter(|awaited| !awaited.is_empty());
        fault
            .cloned()
            .or(awaited.map(|awaited| witnesses::explain(&awaited)))
    }

    pub(super) fn is_leader_unreachable(&self) -> bool {
        let has_lasted = |since| {
            self.leader_seen_at
                .is_some_and(|at| at > since + UNREACHABLE_AFTER)
        };
        self.unreachable
            .is_some_and(|(term, since)| term == self.term && has_lasted(since))
    }

    /// The nodes that must confirm the log before this one may lead.
    pub(super) fn witnesses(&self) -> Vec<&Node> {
        let Some((roster, _)) = &self.roster else {
            return Vec::new();
        };
        self.past.of(roster, &self.name, self.leader_seen_at)
    }

    /// The witnesses for whose sake there is no leader.
    pub(super) fn awaited(&self) -> Vec<String> {
        let mut awaited = self.witnesses();
        awaited
            .retain(|node| self.has_log() && !self.has_leader() && !self.past.is_confirmed(node));
        awaited.into_iter().map(|node| node.name.clone()).collect()
    }

    pub(super) fn has_leader(&self) -> bool {
        self.leader_seen_within(LEADER_TIMEOUT)
    }

    /// Whether a leader has judged the member's readiness until a moment ago.
    pub(super) fn has_recent_verdict(&self) -> bool {
        self.inherited_from
            .1
            .is_some_and(|at| at.elapsed() <= RECONNECT_GRACE)
    }

    pub(super) fn leader_seen_within(&self, period: Duration) -> bool {
        self.leader_seen_at.is_some_and(|at| at.elapsed() < period)
    }

    /// Whether the node had all committed steps at most `period` ago.
    pub(super) fn is_current_within(&self, period: Duration) -> bool {
        self.holds_lease() || self.current_at.is_some_and(|at| at.elapsed() <= period)
    }

    /// Whether a read may lack acknowledged writes. `is_overdue`: a read has given up waiting.
    pub(super) fn is_behind(&self, is_overdue: bool) -> bool {
        is_overdue || !self.has_log() || !self.is_current_within(MAX_LAG)
    }

    pub(super) fn nodes(&self) -> &[Node] {
        self.roster
            .as_ref()
            .map_or(&[], |(roster, _)| &roster.nodes)
    }

    /// The other nodes that have registered lately. An old roster shows none.
    pub(super) fn running_siblings(&self) -> Vec<&Node> {
        let Some((roster, read_at)) = &self.roster else {
            return Vec::new();
        };
        let others = roster.nodes.iter().filter(|node| node.name != self.name);
        others
            .filter(|node| node.idle + read_at.elapsed() < MAX_IDLE)
            .collect()
    }

    pub(super) fn node(&self, name: &str) -> Option<&Node> {
        self.nodes().iter().find(|node| node.name == name)
    }

    /// The node that `leader` can hand over to: `wanted`, or the most advanced one if that is empty.
    pub(super) fn successor(&self, leader: &str, wanted: &str) -> Option<String> {
        let can_lead = |node: &&Node| node.name != leader && node.eligible && node.idle < MAX_IDLE;
        let standbys = self.nodes().iter().filter(can_lead);
        let chosen = standbys.filter(|node| wanted.is_empty() || node.name == wanted);
        chosen
            .max_by_key(|node| node.step)
            .map(|node| node.name.clone())
    }

    /// Why the node is degraded. `is_overdue`: a read has given up waiting.
    pub(super) fn reasons(&self, is_overdue: bool) -> impl Iterator<Item = DegradedReason> {
        // After a long vacancy, the previous leader's verdict says nothing about what has been missed.
        let awaits_verdict = self.inherited_from.0 < self.term && !self.has_recent_verdict();
        let checks = [
            (DegradedReason::Clock, self.is_mistimed),
            (DegradedReason::NoDatabase, self.database_fault().is_some()),
            (
                DegradedReason::ReplicationLag,
                self.has_log() && self.is_behind(is_overdue),
            ),
            (
                DegradedReason::NoLeader,
                self.has_log() && (!self.has_leader() || awaits_verdict),
            ),
            (DegradedReason::Diverged, self.diverged.is_some()),
            (
                DegradedReason::Configuration,
                self.settings_differ || self.fitness.is_misconfigured,
            ),
            (DegradedReason::DataLoss, self.discarded.is_some()),
        ];
        let own = checks
            .into_iter()
            .filter_map(|(reason, fails)| fails.then_some(reason));
        self.inherited.iter().copied().chain(own)
    }

    /// `is_serving`: this node's term takes calls.
    pub(super) fn health(&self, is_serving: bool) -> Health {
        Health {
            is_leader: is_serving && self.holds_lease(),
            is_cut_off: self.diverged.is_some() || !self.is_current_within(LEASE),
            is_outpaced: self.fitness.is_outdone
                || (self.has_current_sibling && !self.is_current_within(MAX_LAG)),
        }
    }

    /// The status, without what names this node and the leader.
    pub(super) fn status(&self) -> v1::ClusterStatus {
        let lag = match self.current_at.or(self.started_at) {
            Some(at) if !self.holds_lease() => at.elapsed(),
            _ => Duration::ZERO,
        };

        let roster_age = self
            .roster
            .as_ref()
            .map_or(Duration::ZERO, |(_, at)| at.elapsed());
        let node = |node: &Node| v1::ClusterNode {
            name: node.name.clone(),
            address: node.address.clone(),
            version: node.version.clone(),
            applied_step: node.step,
            eligible: node.eligible,
            last_seen: (node.idle + roster_age).try_into().ok(),
            feed: feed_of(&node.labels),
            utc_offsets: utc_offsets_of(&node.labels).map(str::to_owned),
        };

        v1::ClusterStatus {
            term: self.term,
            applied_step: self.applied_step,
            committed_step: self.committed_step,
            lag: lag.try_into().ok(),
            database_error: self.database_fault().cloned().unwrap_or_default(),
            synchronous_replication: self
                .roster
                .as_ref()
                .map(|(roster, _)| roster.synchronous_replication),
            diverged: self.diverged.clone().unwrap_or_default(),
            settings_differ: self.settings_differ || self.fitness.is_misconfigured,
            problems: self.fitness.problems.clone(),
            awaited_nodes: self.awaited(),
            snapshot_age: self
                .roster
                .as_ref()
                .map_or(0, |(roster, _)| roster.snapshot_age),
            nodes: self.nodes().iter().map(node).collect(),
            ..Default::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn following() -> View {
        // Never too long ago, however slowly the test runs.
        let at = Some(Instant::now() + Duration::from_secs(3_600));
        View {
            current_at: at,
            leader_seen_at: at,
            ..View::new("a", 0)
        }
    }

    #[test]
    fn a_read_that_gave_up_degrades_a_node_without_taking_it_out_of_service() {
        let view = View {
            has_current_sibling: true,
            ..following()
        };
        assert_eq!(view.reasons(false).count(), 0);
        assert!(view.reasons(true).eq([DegradedReason::ReplicationLag]));
        assert_eq!(view.health(false), Health::default());
    }

    #[test]
    fn a_node_stays_degraded_after_a_vacancy_until_the_new_leader_has_judged() {
        let view = |inherited_from| View {
            term: 2,
            inherited_from,
            ..following()
        };
        assert!(
            view((1, None))
                .reasons(false)
                .eq([DegradedReason::NoLeader])
        );
        assert_eq!(view((1, following().current_at)).reasons(false).count(), 0);
        assert_eq!(view((2, None)).reasons(false).count(), 0);
    }

    #[test]
    fn a_node_without_the_database_yields_only_to_one_that_has_it() {
        let mut view = View {
            database_error: Some("refused".into()),
            ..View::new("a", 0)
        };
        let health = view.health(false);
        assert!(view.reasons(true).eq([DegradedReason::NoDatabase]));
        assert!(health.is_cut_off && !health.is_outpaced);
        view.has_current_sibling = true;
        assert!(view.health(false).is_outpaced);
    }

    #[test]
    fn a_leader_whose_lease_has_run_out_is_neither_leader_nor_current() {
        let view = View {
            lease_until: Some(Instant::now()),
            current_at: None,
            ..following()
        };
        assert!(view.reasons(false).eq([DegradedReason::ReplicationLag]));
        assert!(!view.health(true).is_leader);
    }

    #[test]
    fn a_node_that_knows_of_discarded_writes_is_degraded_before_it_leads() {
        let view = View {
            discarded: Some(Discarded::default()),
            ..following()
        };
        assert!(view.reasons(false).eq([DegradedReason::DataLoss]));
    }

    #[test]
    fn an_old_roster_shows_no_running_node() {
        let node = Node {
            name: "b".to_owned(),
            address: String::new(),
            version: String::new(),
            labels: [].into(),
            step: 0,
            eligible: true,
            idle: Duration::ZERO,
        };
        let roster = Roster {
            nodes: vec![node],
            ..Roster::default()
        };
        let running = |read_at: Option<Instant>| {
            let roster = read_at.map(|at| (roster.clone(), at));
            View {
                roster,
                ..following()
            }
            .running_siblings()
            .len()
        };
        assert_eq!(running(following().current_at), 1);
        assert_eq!(running(Instant::now().checked_sub(MAX_IDLE)), 0);
    }
}
