//! Members upgrade one by one while callers go on, as docs/guides/upgrade.md says.

use std::path::Path;

use anyhow::ensure;
use tokio::time::Instant;

use crate::consortium::settled;
use crate::faults::signs;
use crate::figures::{Figure, Figures};
use crate::node::Node;

/// Restarts a node with a newer program, and waits until it signs and lacks nothing.
///
/// # Errors
/// When it does not stop or start, or does not catch up.
pub async fn upgrade(node: &Node, program: &Path, figures: &mut Figures) -> anyhow::Result<()> {
    signs(node).await?;
    let stopped = Instant::now();
    node.stop().await?;
    node.install(program);
    node.start()?;
    signs(node).await?;
    figures.at_least(Figure::LongestAwayMs, stopped.elapsed().as_millis());
    figures.add(Figure::Upgraded, 1);

    settled(&format!("{} lacks nothing", node.name), async || {
        let peers = node.peers().await?;
        let behind = peers
            .iter()
            .find(|peer| !peer.dialled || peer.behind_records > 0);
        ensure!(behind.is_none(), "{behind:?}");
        Ok(())
    })
    .await
}
