//! What is different at the nodes of `interlock dev`. The default, which every real node has, changes nothing.

use std::collections::BTreeSet;
use std::time::Duration;

use interlock_engine::replica::BatchLimits;
use interlock_record::SubjectTag;
use interlock_wire::{ErrorReason, refusal};
use tonic::Result;

/// How long a slow look-up takes: longer than most backends wait.
pub const SLOW_LOOKUP: Duration = Duration::from_secs(5);

/// Faults of look-ups that a backend can be tried with, and limits that differ from a real node's.
#[derive(Debug, Clone, Default)]
pub struct Sandbox {
    /// Look-ups of these subjects fail as those at a node that is shutting down.
    pub unavailable: BTreeSet<SubjectTag>,
    /// Look-ups of these subjects take [`SLOW_LOOKUP`].
    pub slow: BTreeSet<SubjectTag>,
    /// Checks of these subjects find the counter unavailable.
    pub uncounted: BTreeSet<SubjectTag>,
    /// Whether the node may raise any number of flags on a subject in a day.
    pub unlimited_flags: bool,
    /// The sizes of batches and queues, which simulations make small.
    pub limits: Box<BatchLimits>,
}

impl Sandbox {
    /// Fails as an unavailable counter does, if a check of these subjects is to.
    ///
    /// # Errors
    /// If one of the subjects is configured to fail.
    pub fn disturb_counter(&self, mut subjects: impl Iterator<Item = SubjectTag>) -> Result<()> {
        if subjects.any(|tag| self.uncounted.contains(&tag)) {
            let why = "the sandbox simulates an outage of the counter for this identifier";
            return Err(refusal(ErrorReason::CounterUnavailable, why));
        }
        Ok(())
    }

    /// Whether any look-up is configured to wait or fail.
    pub fn disturbs_lookups(&self) -> bool {
        !self.slow.is_empty() || !self.unavailable.is_empty()
    }

    /// Lets a look-up of these subjects wait or fail, if it is to.
    ///
    /// # Errors
    /// The status for the caller.
    pub async fn disturb(&self, subjects: &[SubjectTag]) -> Result<()> {
        if subjects.iter().any(|tag| self.slow.contains(tag)) {
            tokio::time::sleep(SLOW_LOOKUP).await;
        }
        if subjects.iter().any(|tag| self.unavailable.contains(tag)) {
            let why = "the sandbox always returns this error for this identifier";
            return Err(refusal(ErrorReason::ShuttingDown, why));
        }
        Ok(())
    }
}
