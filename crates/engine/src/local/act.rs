//! Acts of people on a subject at their own node.

use interlock_record::{Measure, SubjectTag, Time};
use serde::Serialize;

use super::{IdentifierTags, MAX_PENDING_APPROVALS};
use crate::ledger::rows::{ActRow, LocalRow};

/// A person's act on a subject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ManualAction {
    /// Confirms a measure that waits for a person.
    Confirm {
        /// The measure.
        measure: Measure,
        /// Since when the measure is announced, as the person saw it; the act is refused if there
        /// is another proposal by now.
        seen_since: Option<Time>,
    },
    /// Refuses such a measure.
    Refuse {
        /// The measure.
        measure: Measure,
        /// As in [`ManualAction::Confirm`].
        seen_since: Option<Time>,
    },
    /// Limits what is applied to this measure, until it ends.
    Exempt {
        /// The greatest measure.
        greatest: Measure,
        /// Until when, exclusive.
        until: Time,
    },
    /// Applies exactly this measure, until it ends.
    Override {
        /// The measure.
        measure: Measure,
        /// Until when, exclusive.
        until: Time,
    },
    /// Ends an earlier act.
    Lift(ActKind),
}

/// Whom a manual action is about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActTarget {
    /// The identifiers that the caller named, the preferred one first. Never empty.
    pub identifiers: Vec<IdentifierTags>,
    /// The customer reference, if the caller named the person by that.
    pub customer: Option<String>,
}

impl From<SubjectTag> for ActTarget {
    fn from(tag: SubjectTag) -> Self {
        Self {
            identifiers: vec![IdentifierTags::of_tag(tag, None)],
            customer: None,
        }
    }
}

stored_names! {
    /// A kind of act that stays in force.
    #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
    #[serde(rename_all = "SCREAMING_SNAKE_CASE")]
    pub enum ActKind {
        /// [`ManualAction::Exempt`].
        Exemption = "EXEMPTION",
        /// [`ManualAction::Override`].
        Override = "OVERRIDE",
        /// [`ManualAction::Confirm`], all of the subject's.
        Confirmation = "CONFIRMATION",
        /// [`ManualAction::Refuse`].
        Refusal = "REFUSAL",
    }
}

impl ManualAction {
    /// A stable name of what was done.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Confirm { .. } => "CONFIRMED",
            Self::Refuse { .. } => "REFUSED",
            Self::Exempt { .. } => "EXEMPTED",
            Self::Override { .. } => "OVERRIDDEN",
            Self::Lift(_) => "LIFTED",
        }
    }

    /// Stores the act in `local`, and removes acts that it replaces.
    pub fn keep(&self, row: ActRow, local: &mut LocalRow) {
        match self {
            Self::Confirm { measure, .. } => {
                local.refusal = local.refusal.take().filter(|act| act.measure() != *measure);
                local.confirmations.retain(|act| act.measure() != *measure);
                local.confirmations.push(row);
            }
            Self::Refuse { measure, .. } => {
                local.confirmations.retain(|act| act.measure() != *measure);
                local.refusal = Some(row);
            }
            Self::Exempt { .. } => local.exemption = Some(row),
            Self::Override { .. } => local.overriding = Some(row),
            Self::Lift(ActKind::Exemption) => local.exemption = None,
            Self::Lift(ActKind::Override) => local.overriding = None,
            Self::Lift(ActKind::Confirmation) => local.confirmations.clear(),
            Self::Lift(ActKind::Refusal) => local.refusal = None,
        }
    }

    /// The names of all acts.
    pub const NAMES: [&'static str; 5] =
        ["CONFIRMED", "REFUSED", "EXEMPTED", "OVERRIDDEN", "LIFTED"];
}

/// A performed act: it is in the ledger and in the audit log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ActionOutcome {
    /// The number of its entry in the audit log.
    pub audit: u64,
    /// What is applied to the subject now.
    pub applied: Measure,
    /// Whether an earlier request with the same key had done it.
    pub repeated: crate::replica::Repeated,
}

/// Why an act was not performed. Nothing has changed, except that [`Self::Pending`] has stored a request.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ActionError {
    /// The measure does not wait for a person.
    #[error("{measure} is not awaiting confirmation: {announced} is announced")]
    NotProposed {
        /// The measure that was to be answered.
        measure: Measure,
        /// What is announced.
        announced: Measure,
    },
    /// The measure waits for a person, but was announced again since the caller saw it.
    #[error("{measure} is announced since {since}, not since {seen}: look at it again")]
    AnotherProposal {
        /// The measure.
        measure: Measure,
        /// Since when it is announced.
        since: Time,
        /// Since when the caller thought it was.
        seen: Time,
    },
    /// No act of that kind is in force.
    #[error("there is no {} to lift", .0.name())]
    NothingToLift(ActKind),
    /// The action was made for a person, and only a shared identifier was named.
    #[error(
        "this {} was made for a person: name their identity document or customer reference to lift it",
        .0.name()
    )]
    HolderNotNamed(ActKind),
    /// The act would end before it begins.
    #[error("until: expected a time after now, {now}, got {until}")]
    UntilPast {
        /// The end that was asked for.
        until: Time,
        /// The node's time.
        now: Time,
    },
    /// An override to `CLOSE`.
    #[error(
        "an override goes up to {}: CLOSE can only be confirmed from the review queue",
        super::MAX_OVERRIDE
    )]
    OverrideTooGrave,
    /// No measure waits because of the brake.
    #[error("no measure is waiting at the brake")]
    NotBraked,
    /// The key was used for another request.
    #[error("the idempotency key was used for another request")]
    KeyReused,
    /// The action is stored under this id, and waits for a second person.
    #[error("not in force yet: request {0} waits for approval by a second person")]
    Pending(u64),
    /// A retry of an action whose request was rejected.
    #[error("request {0} was rejected")]
    Rejected(u64),
    /// A retry of an action whose request was not answered in time.
    #[error("request {0} expired without approval")]
    Expired(u64),
    /// There is no such request to answer.
    #[error(
        "request {0} is not pending: it was approved, rejected or dropped, has expired, or never existed"
    )]
    NotPending(u64),
    /// The approver is the requester, or has a token with the same name.
    #[error(
        "request {0} was made with this token or by the same person: a second person must approve it"
    )]
    OwnRequest(u64),
    /// The limit of pending requests is reached.
    #[error(
        "{MAX_PENDING_APPROVALS} requests already wait for approval: approve or reject some first"
    )]
    TooManyPending,
    /// Another manual action was taken on the person in the meantime.
    #[error(
        "{by} has acted on this person in the meantime ({act}, audit entry {audit}): review the case again"
    )]
    Conflict {
        /// The number of its audit entry.
        audit: u64,
        /// Who took it.
        by: String,
        /// Its name in the audit log.
        act: String,
    },
    /// The caller's view is too old to be checked for conflicts.
    #[error("too much has happened since audit entry {0}: review the case again")]
    Outdated(u64),
    /// The request would exceed the effect that its approver saw.
    #[error(
        "request {0} would now move more people into or out of FREEZE or a more severe measure than you approved, or than when it was requested: review its current effect, and approve that"
    )]
    EffectChanged(u64),
    /// Only a person can be the second person.
    #[error("request {0} must be approved by a person, and this token is not marked as a person's")]
    NotAPerson(u64),
    /// The change's statements cannot be published.
    #[error(transparent)]
    Publish(#[from] crate::replica::PublishRefused),
    /// A change that needs approval has items that would be refused.
    #[error(
        "some of its items would be refused, and a change that needs approval is applied whole or not at all: preview it to see which"
    )]
    Incomplete,
    /// The import does not allow this.
    #[error("import {0} {1}")]
    Import(u64, &'static str),
}
