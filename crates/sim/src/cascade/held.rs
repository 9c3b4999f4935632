//! What the breaker holds: a pass over all flags before anything is decided. It leaves out the flags
//! on arrears that decisions cause, so what is held is known beforehand.

use interlock_record::{Span, StatementId, Time};
use interlock_rules::breaker::{Window, holds};

use super::plan::{Act, Plan, place};
use super::scenario::Breaker;

/// Which statements the breaker holds: borrower and ordinal, sorted.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct HeldStatements(Vec<(u32, u32)>);

/// A flag as the breaker sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct BreakerFlag {
    platform: u32,
    time: Time,
    /// Its borrower and ordinal.
    place: (u32, u32),
}

impl HeldStatements {
    /// What a breaker holds of these flags.
    pub(super) fn of(breaker: &Breaker, mut flags: Vec<BreakerFlag>) -> Self {
        flags.sort_unstable();
        let mut held = Vec::new();
        for feed in flags.chunk_by(|one, next| one.platform == next.platform) {
            let mut window = Window::new();
            for flag in feed {
                if holds((breaker.quota, None), Span::ZERO, &mut window, flag.time, 1) {
                    held.push(flag.place);
                }
            }
        }
        held.sort_unstable();
        Self(held)
    }

    /// Says of each statement about a borrower whether it is held.
    pub(super) fn mark(&self, acts: &mut [Act]) {
        for act in acts {
            act.placed.held = self.holds(&act.placed.id);
        }
    }

    /// Whether a statement is held.
    pub(super) fn holds(&self, id: &StatementId) -> bool {
        self.0.binary_search(&place(id)).is_ok()
    }
}

/// The flags of a plan as the breaker sees them.
pub(super) fn seen(plan: &Plan) -> impl Iterator<Item = BreakerFlag> {
    plan.flags().map(|(act, _)| BreakerFlag {
        platform: act.platform,
        time: act.placed.position.time,
        place: place(&act.placed.id),
    })
}
