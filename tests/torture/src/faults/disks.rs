//! Disks that are full for a while.

use std::time::Duration;

use anyhow::{Context as _, ensure};
use interlock_wire::v1::DegradedReason;

use super::{Injector, signs};
use crate::consortium::settled;
use crate::figures::Figure;
use crate::node::Node;

/// How much room a disk has left, at most.
const MOST_LEFT_BYTES: u64 = 64 * 1_024;
/// How long it stays full.
const FULL: Duration = Duration::from_secs(1);

impl Injector<'_> {
    /// Fills a node's disk for a while. The node must report that it is degraded, or end and say why.
    pub(super) async fn fill_disk(&mut self, victim: &Node) -> anyhow::Result<()> {
        let disk = victim.disk.as_ref().context("its disk is the system's")?;
        disk.leave_free(Some(usize::try_from(self.dice.below(MOST_LEFT_BYTES))?));
        settled(
            &format!("{} reports its full disk", victim.name),
            async || {
                if !victim.has_ended()? {
                    let readiness = victim.status().await?.readiness.unwrap_or_default();
                    ensure!(
                        readiness.reasons().any(|it| it == DegradedReason::Disk),
                        "{readiness:?}"
                    );
                }
                Ok(())
            },
        )
        .await?;
        let has_ended = victim.ends_within(FULL).await?;
        disk.leave_free(None);
        if has_ended {
            self.figures.add(Figure::FullDisksEndedNode, 1);
            let log = victim.log_end();
            ensure!(
                log.contains("No space left"),
                "{} does not say why it ended:\n{log}",
                victim.name
            );
            victim.kill();
            victim.start()?;
        }
        signs(victim).await
    }
}
