//! Starts many nodes and waits for them, with few enough calls to leave them the cores.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use interlock_test_support::wait::{MAX_POLL, retry};
use interlock_torture::node::Node;
use interlock_wire::v1;

/// How long any one node is waited for.
pub(super) const PATIENCE: Duration = Duration::from_secs(180);

/// Starts each node once the one before it answers, and waits until all are connected and sign.
pub(super) async fn start(nodes: &[Node]) -> anyhow::Result<()> {
    let begun = Instant::now();
    for node in nodes {
        node.start()?;
        wait_for(node, "answer", async || Ok(node.status().await.is_ok())).await?;
    }
    for node in nodes {
        wait_for(node, "reach every peer and sign", async || {
            let is_connected = node.peers().await?.iter().all(|it| it.dialled && it.heard);
            Ok(is_connected && node.status().await?.not_signing.is_empty())
        })
        .await?;
    }
    eprintln!("{} nodes are connected after {} s", nodes.len(), begun.elapsed().as_secs());
    Ok(())
}

/// Waits until each node has at least this many records.
pub(super) async fn have_records(nodes: &[Node], count: u64) -> anyhow::Result<()> {
    let what = format!("have {count} records");
    for node in nodes {
        wait_for(node, &what, async || Ok(node.status().await?.records >= count)).await?;
    }
    Ok(())
}

/// Raises a flag. An overloaded node may refuse it at first.
pub(super) async fn raise(node: &Node, flag: v1::FlagDraft) -> anyhow::Result<()> {
    let idempotency_key = flag.case_ref.clone();
    let request =
        v1::RaiseFlagsRequest { flags: vec![flag], idempotency_key, ..Default::default() };
    wait_for(node, "take a flag", async || {
        node.platform().await?.raise_flags(request.clone()).await?;
        Ok(true)
    })
    .await
}

/// Polls until `check` returns true. Fails at once if the node exits.
pub(super) async fn wait_for(
    node: &Node,
    what: &str,
    check: impl AsyncFn() -> anyhow::Result<bool>,
) -> anyhow::Result<()> {
    let poll = async || {
        ensure!(node.has_ended()? || check().await?, "timed out");
        Ok(())
    };
    let waited = Box::pin(retry(PATIENCE, MAX_POLL, poll)).await;
    ensure!(!node.has_ended()?, "{} has exited:\n{}", node.name, node.log_end());
    waited.with_context(|| format!("{} does not {what}:\n{}", node.name, node.log_end()))
}
