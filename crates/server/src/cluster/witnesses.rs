//! Keeps a node from leading on a database that may have lost commits which only other nodes have.
//!
//! A node that has such commits halts the log as soon as it runs. So after a restore, no leader is
//! elected until the nodes that could have them, the *witnesses*, have compared their stores with the
//! log. Until then the node is degraded and takes no writes, so that no second history begins.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::{Duration, Instant};

use interlock_cluster::{Continuity, Error, LEASE, Node, Roster};
use tokio::task::JoinSet;

use super::Cluster;
use super::membership::{STATUS_TIMEOUT, current_status};

/// Nodes whose last registrations are this close were running at the same time.
const CONCURRENT: Duration = Duration::from_secs(10);

/// The rounding error of two times of registration.
const ROUNDING: Duration = Duration::from_millis(5);

/// The label of a node that waits for witnesses or has diverged. Its registration proves nothing.
pub(super) const UNCONFIRMED: &str = "unconfirmed";

/// What a node knows about the database's past.
#[derive(Debug, Default)]
pub(super) struct Witnesses {
    /// When this node last registered before it was started, by the database's clock.
    registered_at: Option<Duration>,
    /// The nodes that may have been running without this one when the database was last in use. `None`
    /// until the roster has been read, which must come before this node's first registration.
    ran_alone: Option<BTreeSet<String>>,
    /// Since when the tables are known to be restored.
    restored_at: Option<Instant>,
    /// The witnesses that followed the log when they were last asked.
    confirmed: BTreeSet<String>,
}

impl Witnesses {
    /// Reads the file that [`record_registration`] has written, if there is one.
    pub(super) fn load(path: &Path) -> Self {
        let millis = std::fs::read_to_string(path)
            .ok()
            .and_then(|text| text.trim().parse().ok());
        Self {
            registered_at: millis.map(Duration::from_millis),
            ..Self::default()
        }
    }

    pub(super) const fn has_read_roster(&self) -> bool {
        self.ran_alone.is_some()
    }

    pub(super) fn note(&mut self, roster: &Roster, own: &str) {
        self.ran_alone.get_or_insert_with(|| {
            // A database that has forgotten a registration cannot tell who ran after it either.
            let known = roster.registered_at(own).map(|at| at + ROUNDING);
            let was_waiting = |node: &Node| node.name == own && node.labels.contains(UNCONFIRMED);
            if known < self.registered_at || roster.nodes.iter().any(was_waiting) {
                return roster.nodes.iter().map(|node| node.name.clone()).collect();
            }

            let nodes = || {
                roster
                    .nodes
                    .iter()
                    .filter(|node| !node.labels.contains(UNCONFIRMED))
            };
            // A node that was stopped is not eligible, but has registered its last step.
            let last_step = nodes().map(|node| node.step).max();
            let current = || nodes().filter(|node| node.eligible || Some(node.step) == last_step);
            let latest = current().map(|node| node.idle).min().unwrap_or_default();
            let running = current().filter(|node| node.idle <= latest + CONCURRENT);
            let running: BTreeSet<_> = running.map(|node| node.name.clone()).collect();
            if running.contains(own) {
                BTreeSet::new()
            } else {
                running
            }
        });

        let since = self.restored_at.unwrap_or_else(Instant::now);
        self.restored_at = (roster.continuity == Continuity::Restored).then_some(since);
        if roster.continuity == Continuity::Unbroken {
            self.confirmed.clear();
        }
    }

    /// The nodes that must confirm the log. `leader_seen_at` is when a leader was last seen to write.
    pub(super) fn of<'a>(
        &self,
        roster: &'a Roster,
        own: &str,
        leader_seen_at: Option<Instant>,
    ) -> Vec<&'a Node> {
        let is_witness = |node: &&Node| match (roster.continuity, self.restored_at) {
            // A leader that has kept its lease through a restore has lost nothing.
            (Continuity::Restored, Some(at)) => leader_seen_at.is_none_or(|seen| seen < at + LEASE),
            // This may be a restore of the server's files. Always waiting for all nodes would turn
            // every power cut that one does not survive into an outage.
            (Continuity::Restarted, _) => {
                leader_seen_at.is_none()
                    && self
                        .ran_alone
                        .as_ref()
                        .is_some_and(|it| it.contains(&node.name))
            }
            _ => false,
        };
        roster
            .nodes
            .iter()
            .filter(|node| node.name != own)
            .filter(is_witness)
            .collect()
    }

    pub(super) fn is_confirmed(&self, node: &Node) -> bool {
        self.confirmed.contains(&node.name)
    }
}

/// Notes outside the database when this node has registered, so that its next start can tell a restore of
/// the server's files from a restart. The file is not synced: an old one only hides a restore. Blocks.
pub(super) fn record_registration(path: &Path, at: Duration) -> std::io::Result<()> {
    let draft = interlock_files::draft_of(path);
    std::fs::write(&draft, format!("{}\n", at.as_millis()))?;
    std::fs::rename(draft, path)
}

/// Whether every witness is running and follows the log.
pub(super) async fn confirm_log(cluster: &Cluster) -> Result<bool, Error> {
    cluster.note_roster(cluster.database.roster().await?);
    let id = cluster.keys.cluster();
    let mut asked = JoinSet::new();
    for node in cluster.view().witnesses() {
        let name = node.name.clone();
        let channel = cluster.siblings.channel(&node.address);
        asked.spawn(async move {
            let status = current_status(channel, STATUS_TIMEOUT).await.ok()?;
            // It knows the term once it has read the log.
            (status.node == name && status.id == id && status.term > 0).then_some(name)
        });
    }
    let answers = asked.join_all().await;
    let is_confirmed = answers.iter().all(Option::is_some);
    cluster.view_mut().past.confirmed = answers.into_iter().flatten().collect();
    Ok(is_confirmed)
}

/// Why there is no leader, and what to do.
pub(super) fn explain(awaited: &[String]) -> String {
    format!(
        "the database was restored or restarted, and may lack commits that these nodes have: {}. Start them, or see `interlock cluster status`",
        awaited.join(", ")
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A node's name, whether it is eligible, its step, and for how many seconds it has been idle.
    fn node((name, eligible, step, idle): (&str, bool, u64, u64)) -> Node {
        Node {
            name: name.to_owned(),
            address: String::new(),
            version: String::new(),
            labels: BTreeSet::new(),
            step,
            eligible,
            idle: Duration::from_secs(idle),
        }
    }

    /// The witnesses of `own`: a and b were running last, c was killed earlier, and d was stopped.
    fn witnesses(own: &str, continuity: Continuity, seen: Option<Instant>) -> String {
        let nodes = [
            ("a", true, 9, 600),
            ("b", true, 8, 601),
            ("c", true, 5, 700),
            ("d", false, 7, 600),
        ];
        among(nodes.map(node).into(), own, continuity, seen)
    }

    fn among(nodes: Vec<Node>, own: &str, continuity: Continuity, seen: Option<Instant>) -> String {
        let roster = Roster {
            nodes,
            continuity,
            ..Roster::default()
        };
        let mut past = Witnesses::default();
        past.note(&roster, own);
        past.of(&roster, own, seen)
            .iter()
            .map(|node| node.name.as_str())
            .collect()
    }

    #[test]
    fn only_a_node_that_may_have_missed_commits_waits() {
        let (now, later) = (Instant::now(), Instant::now() + Duration::from_secs(3_600));
        assert_eq!(witnesses("c", Continuity::Unbroken, None), "");
        assert_eq!(
            witnesses("b", Continuity::Restarted, None),
            "",
            "after a power cut"
        );
        assert_eq!(witnesses("c", Continuity::Restarted, None), "ab");
        assert_eq!(witnesses("d", Continuity::Restarted, None), "ab");
        assert_eq!(
            witnesses("c", Continuity::Restarted, Some(now)),
            "",
            "it has caught up since"
        );
        assert_eq!(witnesses("a", Continuity::Restored, Some(now)), "bcd");
        assert_eq!(witnesses("a", Continuity::Restored, Some(later)), "");
    }

    #[test]
    fn after_a_cold_backup_a_stale_node_waits_for_those_that_were_stopped_last() {
        let stopped = [("a", false, 9, 600), ("b", false, 9, 601)].map(node);
        let waiting = Node {
            labels: [UNCONFIRMED.to_owned()].into(),
            ..node(("c", false, 9, 0))
        };
        for (case, stale) in [
            ("killed", node(("c", true, 5, 700))),
            ("stopped a moment earlier", node(("c", false, 8, 602))),
            ("stopped with the same step", node(("c", false, 9, 700))),
            ("restarted while it waits", waiting),
        ] {
            let nodes = || stopped.iter().chain([&stale]).cloned().collect();
            assert_eq!(
                among(nodes(), "c", Continuity::Restarted, None),
                "ab",
                "{case}"
            );
            assert_eq!(
                among(nodes(), "b", Continuity::Restarted, None),
                "",
                "{case}"
            );
        }
    }
}
