//! Clocks that jump, or go at half speed.

use std::time::Duration;

use anyhow::Context as _;
use tokio::time::sleep;

use super::{Injector, signs};
use crate::clock::ClockError;
use crate::node::Node;

/// Jumps that a node must detect, and never sign by: eight hours and a year.
const FAR_AHEAD_MS: [i64; 2] = [8 * 3_600_000, 365 * 86_400_000];
/// The largest undetected jump ahead. What a node signs by it must be over soon.
const MOST_AHEAD_MS: u64 = 2_000;
/// How far a clock jumps back, at most.
const MOST_BEHIND_MS: u64 = 3_600_000;
/// How long a clock is wrong, at most.
const MOST_WRONG_MS: u64 = 4_000;
/// How many nodes in a thousand start while their clock is wrong.
const STARTS: u64 = 250;

impl Injector<'_> {
    /// Has a node's clock be wrong for a while, and sets it right again. Sometimes the node starts
    /// meanwhile.
    pub(super) async fn disturb_clock(&mut self, victim: &Node) -> anyhow::Result<()> {
        let clock = victim.clock.as_ref().context("its clock is the system's")?;
        let error = match self.dice.below(5) {
            0 => ClockError::Slow,
            1 => ClockError::Ahead(i64::try_from(self.dice.below(MOST_AHEAD_MS))?),
            2 => ClockError::Ahead(FAR_AHEAD_MS[0]),
            3 => ClockError::Ahead(FAR_AHEAD_MS[1]),
            _ => ClockError::Ahead(-i64::try_from(self.dice.below(MOST_BEHIND_MS))?),
        };
        clock.set(error)?;
        if self.dice.permille(STARTS) {
            victim.kill();
            victim.start()?;
        }
        sleep(Duration::from_millis(self.dice.below(MOST_WRONG_MS))).await;
        clock.set(ClockError::None)?;
        signs(victim).await
    }
}
