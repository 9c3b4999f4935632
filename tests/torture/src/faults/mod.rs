//! Faults at random moments, from a seed.

mod bytes;
mod clocks;
mod crashes;
mod disks;

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::ensure;
use interlock_trials::dice::Dice;
use tokio::time::sleep;

use crate::consortium::{Consortium, settled};
use crate::figures::{Figure, Figures};
use crate::node::Node;

/// The longest that a node is left alone, running or not.
const PAUSE_MS: u64 = 250;
/// How often in a thousand cases the next fault waits until the last victim signs again.
const WAITS: u64 = 700;

/// What can go wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fault {
    /// A process ends at once.
    Kill,
    /// A machine loses its power, and its disk what was not synced.
    PowerCut,
    /// A clock jumps, or goes at half speed for a while.
    WrongClock,
    /// A disk is full for a while.
    FullDisk,
    /// One byte of a file changes while the node is down.
    ChangedByte,
}

impl Fault {
    /// The option that says how many there are.
    pub const fn option(self) -> &'static str {
        match self {
            Self::Kill => "--kills",
            Self::PowerCut => "--power-cuts",
            Self::WrongClock => "--wrong-clocks",
            Self::FullDisk => "--full-disks",
            Self::ChangedByte => "--changed-bytes",
        }
    }

    const fn figure(self) -> Figure {
        match self {
            Self::Kill => Figure::Kills,
            Self::PowerCut => Figure::PowerCuts,
            Self::WrongClock => Figure::WrongClocks,
            Self::FullDisk => Figure::FullDisks,
            Self::ChangedByte => Figure::ChangedBytes,
        }
    }

    /// Whether it needs a disk that can lose writes and be full.
    pub const fn needs_own_disk(self) -> bool {
        matches!(self, Self::PowerCut | Self::FullDisk)
    }

    /// Whether it needs a clock that can be wrong.
    pub const fn needs_own_clock(self) -> bool {
        matches!(self, Self::WrongClock)
    }
}

/// So many of each, in an order that a seed decides.
pub fn shuffled(seed: u64, counts: &[(Fault, u64)]) -> Vec<Fault> {
    let mut dice = Dice::new(seed);
    let mut left = counts.to_vec();
    let mut faults = Vec::new();
    while left.iter().any(|(_, count)| *count > 0) {
        let fault = dice.weighted(&left);
        faults.push(fault);
        for (kind, count) in &mut left {
            *count -= u64::from(*kind == fault);
        }
    }
    faults
}

/// How many there are of each kind.
pub fn counted(faults: &[Fault]) -> BTreeMap<Fault, usize> {
    let mut counts = BTreeMap::new();
    for fault in faults {
        *counts.entry(*fault).or_default() += 1;
    }
    counts
}

/// Injects faults into a consortium.
pub struct Injector<'a> {
    /// Its nodes.
    pub consortium: &'a Consortium,
    /// Decides when and how.
    pub dice: Dice,
    /// Counts what has happened.
    pub figures: &'a mut Figures,
    /// How many bytes were changed in consortia before this one: the kinds of files take turns.
    pub bytes_changed: u64,
}

impl Injector<'_> {
    /// Injects a fault, and has its victim run again.
    ///
    /// # Errors
    /// When a node ends by itself, does not start, or starts with less than it had.
    pub async fn inject(&mut self, fault: Fault) -> anyhow::Result<()> {
        self.pause().await;
        let nodes = &self.consortium.nodes;
        let victim = &nodes[usize::try_from(self.dice.below(nodes.len() as u64))?];
        ensure!(
            !victim.has_ended()?,
            "{} ended by itself:\n{}",
            victim.name,
            victim.log_end()
        );
        self.figures.add(fault.figure(), 1);
        match fault {
            Fault::Kill | Fault::PowerCut => self.crash(victim, fault).await,
            Fault::WrongClock => self.disturb_clock(victim).await,
            Fault::FullDisk => self.fill_disk(victim).await,
            Fault::ChangedByte => self.change_byte(victim).await,
        }
    }

    async fn pause(&mut self) {
        sleep(Duration::from_millis(self.dice.below(PAUSE_MS))).await;
    }

    /// Starts a node that is down. Often the next fault comes while it still starts, or asks the
    /// others for its own records.
    async fn restart(&mut self, victim: &Node) -> anyhow::Result<()> {
        self.pause().await;
        victim.start()?;
        if self.dice.permille(WAITS) {
            signs(victim).await
        } else {
            Ok(())
        }
    }
}

/// Waits until a node that was started signs.
///
/// # Errors
/// When it ends, or does not sign for long.
pub async fn signs(node: &Node) -> anyhow::Result<()> {
    ensure!(
        signs_or_ends(node).await?,
        "{} does not start:\n{}",
        node.name,
        node.log_end()
    );
    Ok(())
}

/// Waits until a node that was started signs, or has ended; whether it signs.
async fn signs_or_ends(node: &Node) -> anyhow::Result<bool> {
    settled(&format!("{} signs", node.name), async || {
        if node.has_ended()? {
            return Ok(false);
        }
        let why = node.status().await?.not_signing;
        ensure!(why.is_empty(), "{why}");
        Ok(true)
    })
    .await
}
