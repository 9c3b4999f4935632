//! A cluster is upgraded one node at a time under load, as docs/guides/cluster.md says.

use std::path::Path;

use anyhow::ensure;

use super::deployment::{Deployment, NODES};
use super::rolling::without_failed_calls;
use crate::consortium::settled;
use crate::figures::Figure;
use crate::history::History;

/// How many reads of acknowledged writes are checked under each leader.
const READS_PER_LEADER: u64 = 30;

/// Upgrades one node. No call through the Rust client may fail meanwhile.
///
/// # Errors
/// When the node does not stop, start or take over, or writes do not go on.
pub async fn upgrade_node(
    program: &Path,
    node: usize,
    deployment: &Deployment,
    history: &History,
) -> anyhow::Result<()> {
    // Except at the last node, this one still runs the released program.
    let next = (node + 1) % NODES;
    let restart = async {
        lead(next, deployment, history).await?;
        deployment.stop(node).await?;
        deployment.nodes()[node].install(program);
        deployment.start_node(node)?;
        // Each version applies the other's steps, and forwards calls to it.
        for leader in [next, node, next] {
            lead(leader, deployment, history).await?;
        }
        Ok(())
    };
    deployment.recovered().await?;
    without_failed_calls(deployment, history, Box::pin(restart)).await?;
    history.add(Figure::Upgraded, 1);
    Ok(())
}

/// Makes a node the leader, and waits until callers have written under it and read at all nodes.
async fn lead(node: usize, deployment: &Deployment, history: &History) -> anyhow::Result<()> {
    while deployment.recovered().await? != node {
        deployment
            .step_down(node, &deployment.nodes()[node].name)
            .await?;
    }
    let reads = || history.figures().of(Figure::ReadsAfterWrites);
    let enough = reads() + READS_PER_LEADER;
    settled("callers write and read", async || {
        ensure!(reads() >= enough, "{} reads of {enough}", reads());
        Ok(())
    })
    .await
}
