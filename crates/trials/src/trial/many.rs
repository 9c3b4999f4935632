//! Many trials, one for each seed.

use std::num::NonZeroUsize;

use super::{Outcome, Trial, TrialShape};
use crate::ordered::in_order;

/// Trials of one shape with seeds that follow each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Trials {
    /// The shape of all.
    pub shape: TrialShape,
    /// The first seed.
    pub from: u64,
    /// How many seeds.
    pub seeds: u64,
    /// How many threads; what comes of a trial is the same for any number.
    pub jobs: NonZeroUsize,
}

impl Trials {
    /// Runs them, and passes each result to `take`, in the order of seeds.
    ///
    /// # Errors
    /// The first error of `take`, which ends it.
    ///
    /// # Panics
    /// When there are more seeds than this machine can count.
    pub fn run<E>(&self, mut take: impl FnMut(Trial, Outcome) -> Result<(), E>) -> Result<(), E> {
        let trial = |piece: usize| Trial {
            shape: self.shape,
            seed: self.from + piece as u64,
        };
        let pieces = usize::try_from(self.seeds).expect("so many seeds can be counted");
        let run = |(): &mut (), piece| (piece, trial(piece).run());
        in_order(
            self.jobs.get(),
            pieces,
            || (),
            run,
            |(piece, outcome)| take(trial(piece), outcome),
        )
    }
}
