//! Members upgrade one by one while callers go on, as docs/guides/upgrade.md says.

use std::path::Path;

use anyhow::ensure;
use tokio::time::Instant;

use crate::consortium::settled;
use crate::faults::signs;
use crate::figures::{Figure, Figures};
use crate::node::Node;

/// The programs of an upgrade.
#[derive(Debug, Clone, Copy)]
pub struct Upgrade<'a> {
    /// The program that nodes run before.
    pub from: &'a Path,
    /// The program that they run afterwards.
    pub to: &'a Path,
}

impl Upgrade<'_> {
    /// Upgrades a node, and waits until it signs and lacks nothing.
    ///
    /// # Errors
    /// When it does not stop or start, or does not catch up.
    pub async fn upgrade(self, node: &Node, figures: &mut Figures) -> anyhow::Result<()> {
        signs(node).await?;
        start_with(self.to, node, stop(node).await?, figures).await?;
        figures.add(Figure::Upgraded, 1);
        Ok(())
    }

    /// Has an upgraded node go back to the program before, and upgrades it again.
    ///
    /// # Errors
    /// As [`Self::upgrade`].
    pub async fn go_back_and_forth(self, node: &Node, figures: &mut Figures) -> anyhow::Result<()> {
        // The manual has operators let pending retries finish first.
        let mut is_rolled_back = node.is_rolled_back.write().await;
        *is_rolled_back = true;
        let stopped = stop(node).await?;
        drop(is_rolled_back);
        start_with(self.from, node, stopped, figures).await?;
        figures.add(Figure::WentBack, 1);
        start_with(self.to, node, stop(node).await?, figures).await?;
        *node.is_rolled_back.write().await = false;
        Ok(())
    }
}

/// Returns when the node was told to stop.
async fn stop(node: &Node) -> anyhow::Result<Instant> {
    let stopped = Instant::now();
    node.stop().await?;
    Ok(stopped)
}

async fn start_with(
    program: &Path,
    node: &Node,
    stopped: Instant,
    figures: &mut Figures,
) -> anyhow::Result<()> {
    node.install(program);
    node.start()?;
    signs(node).await?;
    figures.at_least(Figure::LongestAwayMs, stopped.elapsed().as_millis());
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
