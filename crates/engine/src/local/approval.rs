//! The limits of requests for approval, and the action that a stored request stands for.

use interlock_record::{Span, Time};

use super::{ActKind, ActTarget, Actor, ManualAction};
use crate::ledger::rows::{ApprovalRow, LoanIdentifierRow};

/// The most requests that can be pending at once.
pub const MAX_PENDING_APPROVALS: usize = 1_000;

/// How long a request waits for an answer, unless the action itself would end sooner.
pub const APPROVAL_LIFETIME: Span = Span::from_days(7);

impl ApprovalRow {
    /// The kind of action that it sets or lifts.
    pub const fn kind(&self) -> ActKind {
        if self.is_override { ActKind::Override } else { ActKind::Exemption }
    }

    /// Whom it is about.
    pub fn target(&self) -> ActTarget {
        let identifiers = self.identifiers.iter().filter_map(LoanIdentifierRow::identifier);
        ActTarget { identifiers: identifiers.collect(), customer: self.customer.clone() }
    }

    /// The requested action.
    pub fn act(&self) -> ManualAction {
        let (measure, until) = (self.terms.measure(), self.terms.ends_at().unwrap_or(Time::MIN));
        match (self.is_lift, self.is_override) {
            (true, _) => ManualAction::Lift(self.kind()),
            (false, true) => ManualAction::Override { measure, until },
            (false, false) => ManualAction::Exempt { greatest: measure, until },
        }
    }

    pub(crate) fn requester(&self) -> Actor {
        Actor::from_stored(self.terms.by.clone(), self.terms.why.clone(), self.uid)
    }
}
