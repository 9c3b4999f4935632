//! A cluster's status as text.

use std::fmt;

use interlock_admin::manual;
use interlock_admin::wording::{seconds, short};
use interlock_client::view::{ClusterNodeView, ClusterView};

use super::Render;
use crate::table::Table;

/// The lines that `status` and `cluster status` share.
pub(super) fn write_summary(cluster: &ClusterView, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let ClusterView { node, term, .. } = cluster;
    write!(f, "cluster      {}, node {node}: ", short(&cluster.id))?;
    match &cluster.leader {
        _ if cluster.is_leader => writeln!(f, "leader in term {term}")?,
        Some(leader) => writeln!(f, "standby, {leader} leads in term {term}")?,
        None => writeln!(f, "NO LEADER")?,
    }

    if let Some(why) = &cluster.diverged {
        writeln!(f, "DIVERGED     {why}")?;
    }
    if !cluster.awaited_nodes.is_empty() {
        let nodes = cluster.awaited_nodes.join(", ");
        writeln!(
            f,
            "WAITING      for {nodes}: the database was restored or restarted, and may lack their commits"
        )?;
        writeln!(
            f,
            "             start them; if one cannot start, see {}",
            manual::CLUSTER_LOST_COMMITS
        )?;
    }
    for problem in &cluster.problems {
        writeln!(f, "PROBLEM      {problem}")?;
    }
    if cluster.settings_differ && cluster.problems.is_empty() {
        writeln!(
            f,
            "SETTINGS     differ from the leader's (interlock node doctor)"
        )?;
    }

    let database = match (&cluster.database_error, cluster.synchronous_replication) {
        (Some(error), _) => return writeln!(f, "database     UNAVAILABLE: {error}"),
        (None, Some(true)) => "available, with a synchronous standby",
        (None, Some(false)) => "available, without a synchronous standby",
        (None, None) => "available",
    };
    writeln!(f, "database     {database}")
}

fn role(cluster: &ClusterView, node: &ClusterNodeView) -> &'static str {
    if node.is_absent() {
        "absent"
    } else if cluster.leader.as_ref() == Some(&node.name) {
        "leader"
    } else if node.eligible {
        "standby"
    } else {
        "not eligible"
    }
}

impl Render for ClusterView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_summary(self, f)?;
        let Self {
            applied_step,
            committed_step,
            ..
        } = self;
        let lag = seconds(self.lag_micros);
        write!(
            f,
            "log          step {applied_step} of {committed_step} applied, lag {lag} s"
        )?;
        let mut table = Table::new(&["NODE", "ROLE", "STEP", "LAST SEEN", "ADDRESS", "VERSION"])
            .right(&["STEP", "LAST SEEN"])
            .indented(2);
        for node in &self.nodes {
            table.add(&[
                &node.name,
                &role(self, node),
                &node.applied_step,
                &format!("{} s ago", seconds(node.last_seen_micros)),
                &node.address,
                &node.version,
            ]);
        }
        if table.is_empty() {
            Ok(())
        } else {
            write!(f, "\n{table}")
        }
    }
}
