//! Processes that end at once, alone or with the power.

use std::time::Duration;

use anyhow::ensure;
use tokio::time::{sleep, timeout};

use super::{Fault, Injector};
use crate::disk::mount::{Crash, CrashKind, Mount};
use crate::figures::Figure;
use crate::node::Node;

/// How long a planned crash may take to come: an idle node writes nothing.
const MOST_PLANNED: Duration = Duration::from_millis(500);
/// How long a kill waits for a caller that writes.
const MOST_IDLE: Duration = Duration::from_millis(300);
/// How long a write takes, at most.
const WRITE_MICROS: u64 = 4_000;
/// How many changes a disk takes for about two commits.
const CHANGES: u64 = 12;
/// How many in a thousand power cuts take all machines at once.
const EVERYWHERE: u64 = 50;

impl Injector<'_> {
    /// Kills a node's process, or cuts its power, and starts it again. Now and then the power goes
    /// everywhere at once.
    pub(super) async fn crash(&mut self, victim: &Node, fault: Fault) -> anyhow::Result<()> {
        let signs = victim
            .status()
            .await
            .is_ok_and(|status| status.not_signing.is_empty());
        self.figures.add(Figure::CrashedStarting, u64::from(!signs));
        match &victim.disk {
            Some(disk) => self.crash_at_a_change(victim, disk, fault).await?,
            None => self.kill_during_a_write(victim).await,
        }
        let mut down = vec![victim];
        if fault == Fault::PowerCut && self.dice.permille(EVERYWHERE) {
            self.figures.add(Figure::PowerCutsEverywhere, 1);
            let others = self
                .consortium
                .nodes
                .iter()
                .filter(|node| node.name != victim.name);
            for other in others {
                let Some((disk, process)) = other.disk.as_ref().zip(other.process_id()) else {
                    continue;
                };
                disk.crash(CrashKind::Power, process);
                down.push(other);
            }
        }
        for node in &down {
            node.kill();
            if let Some(disk) = &node.disk {
                let lost = disk.power_on(&mut self.dice);
                self.figures.add(Figure::LostSectors, lost.sectors);
                self.figures.add(Figure::LostNames, lost.names);
            }
        }
        for other in &down[1..] {
            other.start()?;
        }
        self.restart(victim).await
    }

    async fn crash_at_a_change(
        &mut self,
        victim: &Node,
        disk: &Mount,
        fault: Fault,
    ) -> anyhow::Result<()> {
        let Some(process) = victim.process_id() else {
            return Ok(());
        };
        let power = fault == Fault::PowerCut;
        disk.plan(Crash {
            kind: if power {
                CrashKind::Power
            } else {
                CrashKind::Process
            },
            process,
            changes_before: self.dice.below(CHANGES),
            last_is_made: self.dice.permille(500),
        });
        let has_ended = victim.ends_within(MOST_PLANNED).await?;
        let left = disk.take_planned();
        self.figures
            .add(Figure::CrashedAtChange, u64::from(left.is_none()));
        if let Some(crash) = left {
            ensure!(
                !has_ended,
                "{} ended by itself:\n{}",
                victim.name,
                victim.log_end()
            );
            disk.crash(crash.kind, crash.process);
        }
        Ok(())
    }

    /// Waits for any moment, mostly for one shortly after somebody has sent the node a write.
    async fn kill_during_a_write(&mut self, victim: &Node) {
        if self.dice.permille(750) {
            let _ = timeout(MOST_IDLE, victim.written_to.notified()).await;
            sleep(Duration::from_micros(self.dice.below(WRITE_MICROS))).await;
        }
    }
}
