//! The entries of a person report that no other call has a view for.

use interlock_client::view::{Attributes, AuditView, CheckReasonsView, Term, time};
use interlock_client::{ActivityKind, IdType, Measure, Time, v1};
use interlock_record::{CureKind, hex};
use serde::Serialize;

/// One of the person's identifiers.
#[derive(Debug, Clone, Serialize)]
pub struct Identifier {
    /// Its type, unless it was given or registered as a bare tag.
    pub id_type: Option<Term<IdType>>,
    /// Its tag under each pepper, the oldest first.
    pub tags: Vec<String>,
    /// Whether it was given as a tag.
    pub by_tag: bool,
    /// With a counter: the pseudonym of each tag, which its operator needs for an access request.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub pseudonyms: Vec<String>,
}

/// A cure or a receipt.
#[derive(Debug, Clone, Serialize)]
pub struct FollowUp {
    /// The subject's tag.
    pub subject: String,
    /// The issuer's name; empty if it would reveal one of the person's lenders.
    pub issuer_name: String,
    /// When it was issued.
    pub at: Option<Time>,
    /// What got better, if it is a cure.
    pub cure: Option<Term<CureKind>>,
    /// What the issuer did, if it is a receipt.
    pub receipt: Option<Term<Measure>>,
    /// When a cure was withdrawn.
    pub withdrawn_at: Option<Time>,
}

/// An application or a loan that this member has shared.
#[derive(Debug, Clone, Serialize)]
pub struct Activity {
    /// The subject's tag.
    pub subject: String,
    /// Which of the two.
    pub kind: Term<ActivityKind>,
    /// This member's number of it.
    pub case_ref: String,
    /// When it happened.
    pub observed_at: Option<Time>,
    /// When this member closed it.
    pub closed_at: Option<Time>,
}

/// An application check by this member.
#[derive(Debug, Clone, Serialize)]
pub struct Check {
    /// The subject's tag.
    pub subject: String,
    /// The application's number; empty in the summary that a loan keeps.
    pub case_ref: String,
    /// When it was checked.
    pub at: Option<Time>,
    /// The answer; `None` if the check was rebuilt from the counter.
    pub apply: Option<Term<Measure>>,
    /// What this member's own evidence alone required.
    pub own_measure: Option<Term<Measure>>,
    /// Whether the answer was complete.
    pub complete: Option<bool>,
    /// The number of lenders applied to, if it was known.
    pub lenders: Option<u32>,
    /// The number of running loans, if it was known.
    pub loans: Option<u32>,
    /// Whether these counts may be too low.
    pub counts_partial: bool,
    /// Whether a drawdown was checked, and not an application.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub drawdown: bool,
    /// Whether the node was degraded when it answered.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub degraded: bool,
    /// Why the check required a measure.
    pub reasons: Option<CheckReasonsView>,
    /// The scorecard attributes, if the answer had them.
    pub attributes: Option<Attributes>,
    /// When the node deletes it.
    pub expires_at: Option<Time>,
}

/// An audit entry about the person.
#[derive(Debug, Clone, Serialize)]
pub struct Action {
    /// The entry.
    #[serde(flatten)]
    pub entry: AuditView,
    /// The measure, if it is a manual action.
    pub measure: Option<Term<Measure>>,
    /// When an exemption or override was set to end.
    pub until: Option<Time>,
}

/// A look-up of one of the person's identifiers.
#[derive(Debug, Clone, Serialize)]
pub struct Lookup {
    /// When.
    pub at: Option<Time>,
    /// The token's name; empty if none was needed.
    pub caller: String,
    /// The purpose that the caller gave.
    pub purpose: String,
    /// The reference of the borrower's consent.
    pub consent: String,
    /// The subject's tag.
    pub subject: String,
    /// The answer.
    pub apply: Term<Measure>,
}

impl From<v1::RecordedCheck> for Check {
    fn from(check: v1::RecordedCheck) -> Self {
        Self {
            subject: hex(&check.subject),
            case_ref: check.case_ref,
            at: time(check.at),
            apply: check.apply.map(Term::from_wire),
            own_measure: check.own_measure.map(Term::from_wire),
            complete: check.complete,
            lenders: check.lenders,
            loans: check.loans,
            counts_partial: check.counts_partial,
            drawdown: check.drawdown,
            degraded: check.degraded,
            reasons: check.reasons.map(Into::into),
            attributes: check.attributes.map(Into::into),
            expires_at: time(check.expires_at),
        }
    }
}

impl From<v1::SearchedIdentifier> for Identifier {
    fn from(identifier: v1::SearchedIdentifier) -> Self {
        Self {
            id_type: Term::optional(identifier.id_type),
            tags: identifier.tags.iter().map(|tag| hex(tag)).collect(),
            by_tag: identifier.by_tag,
            pseudonyms: identifier.pseudonyms.iter().map(|it| hex(it)).collect(),
        }
    }
}

impl From<v1::FollowUp> for FollowUp {
    fn from(follow_up: v1::FollowUp) -> Self {
        let (cure, receipt) = match follow_up.kind {
            Some(v1::follow_up::Kind::Cure(kind)) => (Some(Term::from_wire(kind)), None),
            Some(v1::follow_up::Kind::Receipt(measure)) => (None, Some(Term::from_wire(measure))),
            None => (None, None),
        };
        Self {
            subject: hex(&follow_up.subject),
            issuer_name: follow_up.issuer_name,
            at: time(follow_up.at),
            cure,
            receipt,
            withdrawn_at: time(follow_up.withdrawn_at),
        }
    }
}

impl From<v1::RecordedActivity> for Activity {
    fn from(activity: v1::RecordedActivity) -> Self {
        Self {
            subject: hex(&activity.subject),
            kind: Term::from_wire(activity.kind),
            case_ref: activity.case_ref,
            observed_at: time(activity.observed_at),
            closed_at: time(activity.closed_at),
        }
    }
}

impl From<v1::PersonAction> for Action {
    fn from(action: v1::PersonAction) -> Self {
        Self {
            // Both are flattened into one JSON object, which must not have a key twice.
            entry: AuditView {
                measure: None,
                until: None,
                ..action.entry.unwrap_or_default().into()
            },
            measure: action.measure.map(Term::from_wire),
            until: time(action.until),
        }
    }
}

impl From<v1::LoggedLookup> for Lookup {
    fn from(lookup: v1::LoggedLookup) -> Self {
        Self {
            at: time(lookup.at),
            caller: lookup.caller,
            purpose: lookup.purpose,
            consent: lookup.consent,
            subject: hex(&lookup.subject),
            apply: Term::from_wire(lookup.apply),
        }
    }
}

/// A period whose commits the node has lost.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct LostPeriod {
    /// Its start, if that is known.
    pub since: Option<Time>,
    /// Its latest possible end.
    pub until: Option<Time>,
}

impl From<v1::LostPeriod> for LostPeriod {
    fn from(period: v1::LostPeriod) -> Self {
        Self {
            since: time(period.since),
            until: time(period.until),
        }
    }
}
