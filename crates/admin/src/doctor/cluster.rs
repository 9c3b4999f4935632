//! A node's cluster: the database, leadership, lag and the other nodes.

use std::path::Path;

use interlock_client::view::ClusterView;
use interlock_files::directory_of;
use interlock_i18n::{Message, msg};
use interlock_node_server::cluster::{self, MembershipState};
use interlock_wire::v1;
use itertools::Itertools as _;

use super::database::{Database, check_settings};
use super::finding::{Finding, State, see};
use super::site::Site;
use crate::manual;
use crate::wording::{quoted, seconds};

/// The alert `InterlockClusterLagging` has the same limit.
const MAX_LAG_MICROS: u64 = 5_000_000;

/// Checks what a running node reports. Returns whether it can forward calls to a leader; if
/// not, one finding says why.
pub(super) async fn check_running(
    site: &Site<'_>,
    cluster: &ClusterView,
    findings: &mut Vec<Finding>,
) -> bool {
    if let Some(why) = &cluster.diverged {
        findings.push(diverged(why));
        return false;
    }
    if let Some(error) = &cluster.database_error {
        findings.push(database_down(site, error));
        return false;
    }

    findings.push(Finding::good("CLUSTER_DATABASE", msg!(doctor_database_up)));
    findings.extend(
        cluster
            .synchronous_replication
            .map(|it| Database::Cluster.replication(it)),
    );
    findings.extend(Database::Cluster.snapshot(cluster.snapshot_age));
    check_database_settings(site, findings).await;

    let status = || {
        msg!(
            doctor_cluster_status_fix,
            command = site.ask("cluster status"),
            see = see(manual::CLUSTER_OUTAGES)
        )
    };
    if !cluster.awaited_nodes.is_empty() {
        findings.push(Finding::wrong(
            "CLUSTER_LEADER",
            msg!(
                doctor_awaited_nodes,
                nodes = cluster.awaited_nodes.join(", ")
            ),
            msg!(doctor_awaited_nodes_why),
            see(manual::CLUSTER_LOST_COMMITS),
        ));
        return false;
    }

    if !cluster.problems.is_empty() {
        let finding = Finding::wrong(
            "CLUSTER_SETTINGS",
            msg!(doctor_node_unfit),
            msg!(doctor_node_unfit_why),
            see(manual::CLUSTER_UPGRADES),
        );
        findings.push(finding.saying(&cluster.problems.join("; ")));
        return false;
    }
    if cluster.settings_differ {
        findings.push(Finding::warning(
            "CLUSTER_SETTINGS",
            msg!(doctor_settings_differ),
            msg!(doctor_settings_differ_why),
            see(manual::CLUSTER_UPGRADES),
        ));
    }

    let Some(leader) = &cluster.leader else {
        findings.push(Finding::wrong(
            "CLUSTER_LEADER",
            msg!(doctor_no_leader),
            msg!(doctor_no_leader_why),
            status(),
        ));
        return false;
    };
    let leads = msg!(doctor_leader, node = cluster.node, leader);
    findings.push(Finding::good("CLUSTER_LEADER", leads));

    if cluster.lag_micros > MAX_LAG_MICROS {
        findings.push(Finding::warning(
            "CLUSTER_LAG",
            msg!(doctor_lagging, seconds = seconds(cluster.lag_micros)),
            msg!(doctor_lagging_why),
            msg!(doctor_lagging_fix),
        ));
    }

    let nodes = cluster
        .eligible_standbys()
        .map(|node| &node.name)
        .join(", ");
    findings.push(if nodes.is_empty() {
        Finding::warning(
            "CLUSTER_STANDBY",
            msg!(doctor_no_standby),
            msg!(doctor_no_standby_why),
            status(),
        )
    } else {
        Finding::good("CLUSTER_STANDBY", msg!(doctor_standbys, nodes))
    });

    findings.extend(versions(cluster));
    true
}

/// Asks the database itself for what a running node does not report.
async fn check_database_settings(site: &Site<'_>, findings: &mut Vec<Finding>) {
    match Box::pin(cluster::standing(site.config)).await {
        Ok(MembershipState::Member(checks)) => check_settings(&checks, findings),
        _ => findings.push(Finding::skipped(
            "DATABASE_SETTINGS",
            msg!(doctor_database_skipped),
        )),
    }
}

/// Warns if running nodes have different time zones. Nodes that do not report theirs are left out.
pub(super) fn time_zones(status: &v1::ClusterStatus) -> Option<Finding> {
    let view = ClusterView::from(status.clone());
    let running = status
        .nodes
        .iter()
        .zip(&view.nodes)
        .filter(|(_, it)| !it.is_absent());
    let zones: Vec<_> = running
        .filter_map(|(it, _)| Some((&it.name, it.utc_offsets.as_ref()?)))
        .collect();
    if zones.iter().map(|(_, offsets)| offsets).all_equal() {
        return None;
    }
    let mut zones = zones
        .iter()
        .map(|(name, offsets)| format!("{name}: UTC{offsets}"));
    let finding = Finding::warning(
        "CLUSTER_TIME_ZONES",
        msg!(doctor_zones_differ),
        msg!(doctor_zones_differ_why),
        msg!(doctor_zones_differ_fix),
    );
    Some(finding.saying(&zones.join(", ")))
}

/// Asks the database whether a stopped node could start.
pub(super) async fn check_stopped(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let command = |words: &str| {
        Message::verbatim(
            site.interlock(&format!("cluster {words} --config {}", quoted(site.path))),
        )
    };
    let outside =
        |what, fix| Finding::wrong("CLUSTER", what, msg!(doctor_outside_cluster_why), fix);
    let standing = match cluster::standing(site.config).await {
        Ok(standing) => standing,
        // One cause gets one finding.
        Err(_) if findings.iter().any(|finding| finding.state == State::Wrong) => return,
        Err(error) => {
            let finding = outside(msg!(doctor_cluster_files), see(manual::CONFIGURATION));
            return findings.push(finding.saying(&format!("{error:#}")));
        }
    };
    let finding = match standing {
        MembershipState::Unavailable(error) => database_down(site, &error),
        MembershipState::NotInitialised => outside(msg!(doctor_no_cluster), command("init")),
        MembershipState::NotJoined => outside(msg!(doctor_not_joined), command("join")),
        MembershipState::OtherCluster => Finding::wrong(
            "CLUSTER",
            msg!(doctor_other_cluster),
            msg!(doctor_other_cluster_why),
            command("join --replace"),
        ),
        MembershipState::Diverged(why) => diverged(&why),
        MembershipState::Member(checks) => {
            findings.push(Finding::good("CLUSTER_DATABASE", msg!(doctor_database_up)));
            return Database::Cluster.check(&checks, findings);
        }
    };
    findings.push(finding);
}

/// Reports the backups of replaced stores, which nothing deletes.
pub(super) fn check_discarded(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let Ok(entries) = std::fs::read_dir(directory_of(&site.config.last_signed)) else {
        return;
    };
    let is_discarded = |path: &Path| {
        path.extension().is_some_and(|it| it == "backup")
            && path
                .file_name()
                .is_some_and(|it| it.as_encoded_bytes().starts_with(b"discarded-"))
    };
    let paths = entries
        .flatten()
        .map(|entry| entry.path())
        .filter(|path| is_discarded(path));
    let files = paths.map(|path| quoted(&path)).sorted().join(" ");
    if !files.is_empty() {
        findings.push(Finding::warning(
            "CLUSTER_DISCARDED",
            msg!(doctor_discarded),
            msg!(doctor_discarded_why),
            msg!(doctor_discarded_fix, files),
        ));
    }
}

fn diverged(detail: &str) -> Finding {
    Finding::wrong(
        "CLUSTER_DIVERGED",
        msg!(doctor_diverged),
        msg!(doctor_diverged_why),
        see(manual::CLUSTER_LOST_COMMITS),
    )
    .saying(&detail)
}

fn database_down(site: &Site<'_>, error: &str) -> Finding {
    Finding::wrong(
        "CLUSTER_DATABASE",
        msg!(doctor_database_down),
        msg!(doctor_database_down_why),
        msg!(doctor_database_down_fix, config = quoted(site.path)),
    )
    .saying(&error)
}

fn versions(cluster: &ClusterView) -> Option<Finding> {
    let running = || cluster.nodes.iter().filter(|node| !node.is_absent());
    if running().map(|node| &node.version).all_equal() {
        return None;
    }
    let mut versions = running().map(|node| format!("{}: {}", node.name, node.version));
    let finding = Finding::warning(
        "CLUSTER_VERSIONS",
        msg!(doctor_versions_differ),
        msg!(doctor_versions_differ_why),
        see(manual::CLUSTER_UPGRADES),
    );
    Some(finding.saying(&versions.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_versions_of_running_nodes_are_compared() {
        let cluster = |seconds| {
            let node = |version: &str, seconds| v1::ClusterNode {
                version: version.to_owned(),
                last_seen: Some(prost_types::Duration { seconds, nanos: 0 }),
                ..Default::default()
            };
            let nodes = vec![node("1.1", 0), node("1.0", seconds)];
            ClusterView::from(v1::ClusterStatus {
                nodes,
                ..Default::default()
            })
        };
        assert!(versions(&cluster(1)).is_some());
        assert!(versions(&cluster(60)).is_none());
    }

    #[test]
    fn only_the_known_time_zones_of_running_nodes_are_compared() {
        let node = |offsets: Option<&str>, seconds| v1::ClusterNode {
            utc_offsets: offsets.map(str::to_owned),
            last_seen: Some(prost_types::Duration { seconds, nanos: 0 }),
            ..Default::default()
        };
        for (offsets, seconds, differs) in [
            (Some("+00"), 1, true),
            (Some("+08"), 1, false),
            (Some("+00"), 60, false),
            (None, 1, false),
        ] {
            let nodes = vec![node(Some("+08"), 0), node(offsets, seconds)];
            let finding = time_zones(&v1::ClusterStatus {
                nodes,
                ..Default::default()
            });
            assert_eq!(finding.is_some(), differs, "{offsets:?}, {seconds}");
        }
    }
}
