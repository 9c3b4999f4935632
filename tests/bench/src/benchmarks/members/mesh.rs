//! Starts many nodes and waits for them, with few enough calls to leave them the cores.

use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context as _, ensure};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use interlock_test_support::wait::{MAX_POLL, retry};
use interlock_torture::node::Node;
use interlock_wire::v1;

/// How long any one node is waited for.
pub(super) const PATIENCE: Duration = Duration::from_secs(180);
/// A node that starts alone gets little of a machine that the running ones keep busy.
const STARTED_TOGETHER: usize = 10;
const CALLED_TOGETHER: usize = 10;

/// Starts nodes in groups, each once the one before it answers. Returns when each was started.
pub(super) async fn launch(nodes: &[Node]) -> anyhow::Result<Vec<SystemTime>> {
    let mut starts = Vec::new();
    for group in nodes.chunks(STARTED_TOGETHER) {
        for node in group {
            starts.push(SystemTime::now());
            node.start()?;
        }
        for node in group {
            wait_for(node, "answer", async || Ok(node.status().await.is_ok())).await?;
        }
    }
    Ok(starts)
}

/// Launches the nodes, and waits until all are connected and sign.
pub(super) async fn start(nodes: &[Node]) -> anyhow::Result<()> {
    let begun = Instant::now();
    launch(nodes).await?;
    for_each(nodes, async |node| {
        wait_for(node, "reach every peer and sign", async || {
            let is_connected = node.peers().await?.iter().all(|it| it.dialled && it.heard);
            Ok(is_connected && node.status().await?.not_signing.is_empty())
        })
        .await
    })
    .await?;
    eprintln!(
        "{} nodes are connected after {} s",
        nodes.len(),
        begun.elapsed().as_secs()
    );
    Ok(())
}

/// Waits until each node has at least this many records.
pub(super) async fn have_records(nodes: &[Node], count: u64) -> anyhow::Result<()> {
    let what = format!("have {count} records");
    for_each(nodes, async |node| {
        wait_for(node, &what, async || {
            Ok(node.status().await?.records >= count)
        })
        .await
    })
    .await
}

/// Works on several nodes at a time, and returns the first error.
pub(super) async fn for_each(
    nodes: &[Node],
    work: impl AsyncFn(&Node) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    stream::iter(nodes)
        .map(Ok)
        .try_for_each_concurrent(CALLED_TOGETHER, |node| work(node))
        .await
}

/// Raises a flag. An overloaded node may refuse it at first.
pub(super) async fn raise(node: &Node, flag: v1::FlagDraft) -> anyhow::Result<()> {
    let idempotency_key = flag.case_ref.clone();
    let request = v1::RaiseFlagsRequest {
        flags: vec![flag],
        idempotency_key,
        ..Default::default()
    };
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
    ensure!(
        !node.has_ended()?,
        "{} has exited:\n{}",
        node.name,
        node.log_end()
    );
    waited.with_context(|| format!("{} does not {what}:\n{}", node.name, node.log_end()))
}
