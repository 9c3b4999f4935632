//! Answers to writes: the statements, and what became of each.

use interlock_record::{DisputeGround, Measure, Span, Time, hex};
use interlock_wire::v1;
use serde::Serialize;

use super::{DiagnosticView, FlaggedCaseView, StatementEffect, Term, ids, some, time, views};

/// An accepted write.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PublishView {
    /// The id of each statement, in request order.
    pub statements: Vec<String>,
    /// The time of its record.
    pub time: Option<Time>,
    /// The record's sequence number.
    pub sequence: u64,
    /// Whether an earlier call with this idempotency key did the work.
    pub repeated_request: bool,
    /// Whether it was only simulated: kept at this node, never signed or sent.
    pub simulated: bool,
    /// What became of each statement.
    pub outcomes: Vec<OutcomeView>,
    /// How much of the quota is used, where the breaker holds a statement.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quota: Option<QuotaView>,
}

/// What became of a statement.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct OutcomeView {
    /// What the statement did.
    pub effect: StatementEffect,
    /// The node's explanation, if one is needed.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub why: String,
    /// The code and arguments of the first part of `why`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why_diagnostic: Option<DiagnosticView>,
    /// The code and arguments of every part of `why`; see [`Remarks`](crate::Remarks).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub diagnostics: Vec<DiagnosticView>,
    /// The ground that a dispute states.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ground: Option<Term<DisputeGround>>,
    /// Whether a dispute opened nothing.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub not_opened: bool,
    /// The other cases that an answer has ended.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub other_cases: Vec<FlaggedCaseView>,
    /// The statement that stands instead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stands: Option<String>,
    /// The announced measure on its subject, before and after.
    pub before: Term<Measure>,
    /// The announced measure afterwards.
    pub after: Term<Measure>,
    /// When that measure comes into force.
    pub in_force_at: Option<Time>,
    /// The greatest measure that a flag supports.
    pub supports: Term<Measure>,
    /// When the quota has room for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub room_at: Option<Time>,
    /// Whether a cure matched no flag.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub nothing_matched: bool,
    /// The cases that such a cure left open.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub open_cases: Vec<String>,
}

/// How much of its quota a feed has used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct QuotaView {
    /// Flags allowed per window.
    pub flags: u64,
    /// The time window.
    pub window: Span,
    /// Flags raised in the current window.
    pub used: u64,
}

impl From<v1::StatementOutcome> for OutcomeView {
    fn from(outcome: v1::StatementOutcome) -> Self {
        Self {
            effect: outcome.effect().into(),
            ground: Term::optional(outcome.ground),
            not_opened: outcome.not_opened,
            other_cases: views(outcome.other_cases),
            stands: some(hex(&outcome.stands)),
            before: Term::from_wire(outcome.before),
            after: Term::from_wire(outcome.after),
            in_force_at: time(outcome.in_force_at),
            supports: Term::from_wire(outcome.supports),
            room_at: time(outcome.room_at),
            nothing_matched: outcome.nothing_matched,
            open_cases: outcome.open_cases,
            why: outcome.why,
            why_diagnostic: DiagnosticView::from_wire(outcome.why_diagnostic),
            diagnostics: views(outcome.diagnostics),
        }
    }
}

impl From<v1::QuotaUse> for QuotaView {
    fn from(quota: v1::QuotaUse) -> Self {
        let window = i64::try_from(quota.window_micros)
            .ok()
            .and_then(Span::from_micros);
        Self {
            flags: quota.flags,
            window: window.unwrap_or(Span::MAX),
            used: quota.used,
        }
    }
}

impl PublishView {
    /// How many statements had that effect.
    pub fn count(&self, effect: StatementEffect) -> usize {
        self.outcomes
            .iter()
            .filter(|outcome| outcome.effect == effect)
            .count()
    }
}

impl From<v1::PublishResponse> for PublishView {
    fn from(response: v1::PublishResponse) -> Self {
        Self {
            statements: ids(&response.statements),
            time: time(response.time),
            sequence: response.sequence,
            repeated_request: response.repeated_request,
            simulated: response.simulated,
            outcomes: views(response.outcomes),
            quota: response.quota.map(Into::into),
        }
    }
}
