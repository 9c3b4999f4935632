//! Counts the effect of a write that takes many steps, such as a large recall, without delaying them.

use std::collections::BTreeSet;
use std::fmt;

use interlock_record::{SubjectTag, Time};

use crate::ledger::{Ledger, Result};
use crate::replica::step::interface::writes::{EffectSummary, WriteRequest};

/// What happens if a write's effect is too large to count in one step.
#[derive(Debug, Clone)]
pub enum EffectCountMode {
    /// The effect is marked as partial.
    Partial,
    /// The write is returned to the caller, in an [`UnfinishedEffectCount`].
    ByCaller,
    /// The caller has counted it.
    Done(Box<EffectCount>),
}

/// What a write did to a copy of the state.
#[derive(Debug, Clone)]
pub struct EffectCount {
    pub(crate) effect: EffectSummary,
    /// The subjects that it has decided or registered again.
    pub(crate) affected: BTreeSet<SubjectTag>,
    /// Whether counting stopped before the write was complete.
    pub(crate) is_cut_short: bool,
}

/// Applies a write to a snapshot of the ledger at the given time, and discards the changes. After each
/// batch, it asks the last argument whether it may continue.
pub type EffectCountJob = Box<
    dyn FnOnce(&dyn Ledger, Time, &mut dyn FnMut() -> bool) -> Result<EffectCountMode>
        + Send
        + Sync,
>;

/// A write to submit again with the result of the job.
pub struct UnfinishedEffectCount {
    /// The write.
    pub request: WriteRequest,
    /// Counts its effect, on any thread.
    pub job: EffectCountJob,
}

impl fmt::Debug for UnfinishedEffectCount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("UnfinishedEffectCount")
            .finish_non_exhaustive()
    }
}
