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
        replace_program(node, self.to, (), figures).await?;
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
        replace_program(node, self.from, is_rolled_back, figures).await?;
        figures.add(Figure::WentBack, 1);
        replace_program(node, self.to, (), figures).await?;
        *node.is_rolled_back.write().await = false;
        Ok(())
    }
}

/// `guard` is held until the running program has stopped.
async fn replace_program(
    node: &Node,
    program: &Path,
    guard: impl Sized,
    figures: &mut Figures,
) -> anyhow::Result<()> {
    let stopped = Instant::now();
    node.stop().await?;
    drop(guard);
    node.install(program);
    node.start()?;
    signs(node).await?;
    figures.at_least(Figure::LongestAwayMs, stopped.elapsed().as_millis());
    settled(&format!("{} lacks nothing", node.name), async || {
        let peers = node.peers().await?;
        let behind = peers.iter().find(|peer| !peer.dialled || peer.behind_records > 0);
        ensure!(behind.is_none(), "{behind:?}");
        Ok(())
    })
    .await
}
