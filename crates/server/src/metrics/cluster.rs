//! The metrics of a node in a cluster: leadership, lag and the database.

use std::iter::once;
use std::time::Duration;

use interlock_node_transport::metrics::{Labels, MetricsBuilder};
use interlock_record::hex;
use interlock_wire::v1::{ClusterNode, ClusterStatus};

/// A node registers every second. After this long, it counts as absent.
const ABSENT_AFTER: Duration = Duration::from_secs(10);

fn duration(duration: Option<prost_types::Duration>) -> Duration {
    duration
        .and_then(|duration| duration.try_into().ok())
        .unwrap_or_default()
}

pub(super) fn register(status: &ClusterStatus, to: &mut MetricsBuilder) {
    let labels = vec![("cluster", hex(&status.id)), ("node", status.node.clone())];
    to.gauges(
        "cluster_info",
        "Always 1; names the cluster and this node",
        once((labels, 1)),
    );

    to.condition(
        "cluster_is_leader",
        "1 while this node leads",
        status.is_leader,
    );
    to.condition(
        "cluster_has_leader",
        "1 while this node knows of a leader",
        !status.leader.is_empty(),
    );
    // A node that has not read the term yet must not make the counter jump.
    if status.term > 0 {
        to.counter(
            "cluster_elections",
            "Elections since the cluster was created",
            status.term,
        );
    }

    to.gauge(
        "cluster_applied_step",
        "The last step of the log that this node has applied",
        status.applied_step,
    );
    to.gauge(
        "cluster_committed_step",
        "The last step of the log that this node has seen in the database",
        status.committed_step,
    );
    let lag = (Labels::new(), duration(status.lag).as_secs_f64());
    to.seconds(
        "cluster_lag",
        "Time since this node last had all committed steps",
        once(lag),
    );
    to.condition(
        "cluster_diverged",
        "1 while this node cannot follow the log",
        !status.diverged.is_empty(),
    );

    let is_up = status.database_error.is_empty();
    to.condition(
        "cluster_database_up",
        "1 while this node can use the database",
        is_up,
    );
    if let Some(is_synchronous) = status.synchronous_replication {
        to.condition(
            "cluster_database_synchronous",
            "1 while the database has a synchronous standby; absent if unknown",
            is_synchronous,
        );
    }

    let can_take_over = |node: &&ClusterNode| {
        node.eligible && node.name != status.leader && duration(node.last_seen) < ABSENT_AFTER
    };
    let standbys = status.nodes.iter().filter(can_take_over).map(|_| 1).sum();
    to.gauge(
        "cluster_eligible_standbys",
        "Running nodes that could take over",
        standbys,
    );
}
