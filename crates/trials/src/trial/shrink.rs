//! Fewer faults that still make a trial fail, so that a person can see what matters.

use super::{Plan, Trial};
use crate::network::Trace;

/// The most trials that are run to make a plan shorter.
const MAX_TRIES: u32 = 200;

impl Trial {
    /// Leaves faults out of a plan for as long as the trial still fails, and returns how it fails then.
    /// Nothing where it does not fail with the whole plan.
    pub fn shrink(&self, plan: &Plan) -> Option<(Plan, String)> {
        let fails = |plan: &Plan| self.run_with(plan, Trace::default()).wrong;
        let mut wrong = fails(plan)?;
        let mut plan = plan.clone();
        let mut piece = plan.faults.len().max(1);
        let mut tries = 0;
        while tries < MAX_TRIES {
            let mut from = 0;
            let before = plan.faults.len();
            while from < plan.faults.len() && tries < MAX_TRIES {
                let mut fewer = plan.clone();
                fewer
                    .faults
                    .drain(from..(from + piece).min(plan.faults.len()));
                tries += 1;
                match fails(&fewer) {
                    Some(still) => {
                        plan = fewer;
                        wrong = still;
                    }
                    None => from += piece,
                }
            }
            if piece == 1 && plan.faults.len() == before {
                break;
            }
            piece = (piece / 2).max(1);
        }
        Some((plan, wrong))
    }
}
