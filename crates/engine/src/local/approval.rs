//! The limits of requests for approval, and the action that a stored request stands for.

use interlock_record::{Span, Time};

use super::{ActKind, ActTarget, IdentifierTags, ManualAction, Registration};
use crate::ledger::rows::{ApprovalRow, CustomerRow, LoanIdentifierRow};

/// The most requests that can be pending at once.
pub const MAX_PENDING_APPROVALS: usize = 1_000;

/// How long a request waits for an answer, unless the action itself would end sooner.
pub const APPROVAL_LIFETIME: Span = Span::from_days(7);

/// How long a borrower's dispute waits for an answer before it takes effect without one.
pub const DISPUTE_TIMEOUT: Span = Span::from_days(3);

impl ApprovalRow {
    /// The kind of action that it sets or lifts.
    pub const fn kind(&self) -> ActKind {
        if self.is_override {
            ActKind::Override
        } else {
            ActKind::Exemption
        }
    }

    /// Whom it is about.
    pub fn target(&self) -> ActTarget {
        let identifiers = self
            .identifiers
            .iter()
            .filter_map(LoanIdentifierRow::identifier);
        ActTarget {
            identifiers: identifiers.collect(),
            customer: self.customer.clone(),
        }
    }

    /// The requested action.
    pub fn act(&self) -> ManualAction {
        let measure = self.terms.measure();
        let until = self.terms.ends_at().unwrap_or(Time::MIN);
        match (self.is_lift, self.is_override) {
            (true, _) => ManualAction::Lift(self.kind()),
            (false, true) => ManualAction::Override { measure, until },
            (false, false) => ManualAction::Exempt {
                greatest: measure,
                until,
            },
        }
    }

    /// Whether a registration adds a document to the person that the requester saw, or takes one away.
    /// `old` is the registration that it replaces, or an empty one.
    pub fn is_outdated_by(&self, old: &CustomerRow, new: Registration<'_>) -> bool {
        let is_named = self.customer.as_deref() == Some(new.reference);
        let was_seen = |tag| self.subjects().any(|seen| seen == tag);
        if !is_named && !old.documents().chain(new.row.documents()).any(was_seen) {
            return false;
        }
        let mut before = identifying(old.as_registered());
        if is_named {
            // The customer may have been removed in between.
            before.extend(identifying(self.target().identifiers));
        }
        let after = identifying(new.row.as_registered());
        let is_dropped = |it: &IdentifierTags| {
            it.all.iter().any(|tag| was_seen(*tag)) && !new.row.has_identifier(it)
        };
        let is_added =
            |it: &IdentifierTags| !it.all.iter().any(|tag| was_seen(*tag) || old.has(*tag));
        before.iter().any(is_dropped) || after.iter().any(is_added)
    }
}

/// The identity documents among a person's identifiers, or all of them if there is none.
fn identifying(mut identifiers: Vec<IdentifierTags>) -> Vec<IdentifierTags> {
    if identifiers.iter().any(IdentifierTags::is_document) {
        identifiers.retain(IdentifierTags::is_document);
    }
    identifiers
}
