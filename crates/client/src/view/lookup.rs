//! Answers to look-ups and application checks.

use interlock_record::{Measure, hex};
use interlock_wire::v1;
use serde::Serialize;

use super::{
    ActivityView, Attributes, FreshnessView, SeenView, SharedIdentifierView, SubjectView, Term,
    some, views,
};

/// The answer to a look-up.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LookupView {
    /// One decision per subject, in request order.
    pub decisions: Vec<SubjectView>,
    /// One decision per applicant, in request order.
    pub applicants: Vec<ApplicantView>,
    /// How current the answer is.
    pub freshness: FreshnessView,
    /// The cursor from which to follow later changes.
    pub cursor: String,
}

/// The decision for one person with several identifiers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ApplicantView {
    /// The measure to enforce.
    pub apply: Term<Measure>,
    /// The index of the identifier that determines it. `None` if the measure is NONE, or if a check gave it only
    /// because the node is degraded.
    pub decided_by: Option<usize>,
    /// One decision per identifier, in request order.
    pub identifiers: Vec<SubjectView>,
    /// Whether every identifier was looked up and, in a check, the node was ready. If not, `apply` may be too mild.
    pub complete: bool,
    /// Whether a victim marker requires an identity check before lending.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub verify_identity: bool,
    /// The scorecard attributes, if they were requested and there is an identity document.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub attributes: Option<Box<Attributes>>,
}

/// The answer to an application check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ApplicationView {
    /// The decision for the applicant.
    pub applicant: ApplicantView,
    /// The applicant's recent applications and open loans. `None` if the measure rests on flags
    /// alone: the consortium has no counter, or it could not be used (see `not_recorded_reason`).
    #[serde(rename = "seen")]
    pub counts: Option<SeenView>,
    /// With a counter: the policy's activity rules that the applicant meets.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub activities: Vec<ActivityView>,
    /// With a counter: the other users of each phone, card and device of the request.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub shared_identifiers: Vec<SharedIdentifierView>,
    /// The id of the recorded application.
    pub activity: String,
    /// Whether it had been recorded before.
    pub known: bool,
    /// Whether it is recorded. If not, other members do not count it.
    pub recorded: bool,
    /// The error reason, if the request allowed an answer although the application could not be recorded.
    pub not_recorded_reason: Option<String>,
    /// How current the answer is.
    pub freshness: FreshnessView,
}

impl From<v1::LookupResponse> for LookupView {
    fn from(answer: v1::LookupResponse) -> Self {
        Self {
            decisions: views(answer.decisions),
            applicants: views(answer.applicants),
            freshness: answer.freshness.unwrap_or_default().into(),
            cursor: answer.cursor,
        }
    }
}

impl From<v1::ApplicantDecision> for ApplicantView {
    fn from(answer: v1::ApplicantDecision) -> Self {
        Self {
            apply: Term::from_wire(answer.apply),
            decided_by: answer.decided_by.map(|index| index as usize),
            identifiers: views(answer.identifiers),
            complete: answer.complete,
            verify_identity: answer.verify_identity,
            attributes: answer.attributes.map(|it| Box::new(it.into())),
        }
    }
}

impl From<v1::CheckApplicationResponse> for ApplicationView {
    fn from(answer: v1::CheckApplicationResponse) -> Self {
        Self {
            applicant: ApplicantView {
                apply: Term::from_wire(answer.apply),
                decided_by: answer.decided_by.map(|index| index as usize),
                identifiers: views(answer.identifiers),
                complete: answer.complete,
                verify_identity: answer.verify_identity,
                attributes: answer.attributes.map(|it| Box::new(it.into())),
            },
            counts: (!answer.counts_unknown).then(|| answer.counts.unwrap_or_default().into()),
            activities: views(answer.activities),
            shared_identifiers: views(answer.shared_identifiers),
            activity: hex(&answer.activity),
            known: answer.known,
            recorded: answer.recorded.unwrap_or_default(),
            not_recorded_reason: some(answer.not_recorded_reason),
            freshness: answer.freshness.unwrap_or_default().into(),
        }
    }
}
