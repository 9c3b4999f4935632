//! Decisions, events and answers to writes.

use interlock_record::{Measure, Time, hex};
use interlock_wire::v1;
use serde::Serialize;

use super::{
    AppliedBecause, Attributes, ClockView, DecisionChange, DiagnosticView, EndedBecause,
    ReadinessView, Scope, Term, ids, some, time, views,
};

/// A measure, announced and in force.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct DecisionView {
    /// The measure that has been decided.
    pub announced: Term<Measure>,
    /// The measure in force, which follows after the notice delay.
    pub effective: Term<Measure>,
    /// When it began.
    pub since: Option<Time>,
    /// When it ends, unless new evidence arrives.
    pub until: Option<Time>,
    /// When the measure in force changes next.
    pub effective_until: Option<Time>,
    /// The ids of the statements that caused it.
    pub because: Vec<String>,
}

/// What holds for one subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct SubjectView {
    /// The subject's tag.
    pub subject: String,
    /// The measure to enforce at this member.
    pub apply: Term<Measure>,
    /// See [`Self::result`]. `None` in look-ups.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<Term<Measure>>,
    /// Why `apply` is that.
    pub because: AppliedBecause,
    /// When the measure to enforce changes next.
    pub apply_until: Option<Time>,
    /// What would be applied if nothing were simulated, where that is something else.
    pub would_apply: Option<Term<Measure>>,
    /// Whether the node only simulates it.
    pub simulated: bool,
    /// The consortium's decision.
    pub consortium: DecisionView,
    /// This member's own decision.
    pub own: DecisionView,
    /// Why nobody was looked up.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub problem: String,
    /// The code and arguments of `problem`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub problem_diagnostic: Option<DiagnosticView>,
    /// The customers whose identifier it is, where they were asked for.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub customers: Vec<CustomerDecisionView>,
    /// The tag that determines `apply`, if it is another tag of the same person.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub deciding_subject: String,
    /// Why `apply` may be too mild.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub warning: String,
    /// The code and arguments of `warning`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warning_diagnostic: Option<DiagnosticView>,
    /// Whether a victim marker requires an identity check before lending.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub verify_identity: bool,
    /// The scorecard attributes, if they were requested and there is an identity document.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub attributes: Option<Box<Attributes>>,
}

impl SubjectView {
    /// What the borrower meets: `apply`, or the loan system's own measure if that is more severe.
    pub fn result(&self) -> Term<Measure> {
        self.result.unwrap_or(self.apply)
    }
}

/// A customer of this platform, and what to enforce for him.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct CustomerDecisionView {
    /// The member's reference for the customer.
    pub reference: String,
    /// The customer's group.
    pub group: String,
    /// The measure to enforce at this member.
    pub apply: Term<Measure>,
    /// See [`SubjectView::result`]. Only in a case.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<Term<Measure>>,
    /// Whether the customer has been removed.
    pub removed: bool,
    /// Whether the customer was registered without a pepper in use.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub outdated: bool,
}

impl From<v1::CustomerDecision> for CustomerDecisionView {
    fn from(customer: v1::CustomerDecision) -> Self {
        Self {
            apply: Term::from_wire(customer.apply),
            result: customer.result.map(Term::from_wire),
            reference: customer.reference,
            group: customer.group,
            removed: customer.removed,
            outdated: customer.outdated,
        }
    }
}

/// How fresh an answer is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct FreshnessView {
    /// The readiness verdict. A node always sets it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub readiness: Option<ReadinessView>,
    /// The node's time when it answered.
    pub as_of: Option<Time>,
    /// A digest of the feed heads that the node knew.
    pub frontier_digest: String,
    /// Members not heard from recently.
    pub members_unheard: Vec<String>,
    /// The state of the node's clock. A brief answer omits it if the clock is good.
    pub clock: Option<ClockView>,
    /// A charter version that the node's program cannot read.
    pub unreadable_charter: Option<UnreadableCharterView>,
    /// Statements whose content the node lacks and fetches from other members.
    pub missing_statements: u64,
}

/// A charter version that the node's program cannot read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct UnreadableCharterView {
    /// The charter version.
    pub version: u32,
    /// The version of its rules.
    pub rules: u32,
    /// When it was issued.
    pub issued_at: Option<Time>,
}

/// A change of an announced measure.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct TransitionView {
    /// When it happened, or is planned to.
    pub at: Option<Time>,
    /// The previous measure.
    pub from: Term<Measure>,
    /// The new measure.
    pub to: Term<Measure>,
    /// The ids of the statements that caused it.
    pub because: Vec<String>,
    /// How many applications and loans brought it about.
    pub activities: u32,
}

/// A journal entry about a decision.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct EventView {
    /// The entry's number.
    pub number: u64,
    /// When the node recorded it.
    pub recorded_at: Option<Time>,
    /// What changed.
    pub change: DecisionChange,
    /// Whose decision changed.
    pub scope: Scope,
    /// The subject's tag.
    pub subject: String,
    /// The previous measure.
    pub from: Term<Measure>,
    /// The new measure.
    pub to: Term<Measure>,
    /// When it happened.
    pub at: Option<Time>,
    /// The ids of the statements that caused it.
    pub because: Vec<String>,
    /// A digest of the feed heads that the node knew.
    pub frontier_digest: String,
    /// How many records the node had received.
    pub arrivals: u64,
    /// The entry that this one corrects.
    pub corrects: Option<u64>,
    /// Why the measure is applied; only for APPLIED.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub applied_because: Option<AppliedBecause>,
    /// Whether the node only simulates it.
    pub simulated: bool,
    /// Why the measure before ended, where it did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ended: Option<EndingView>,
    /// The customers whose identifier it is, where they were asked for.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub customers: Vec<CustomerDecisionView>,
}

/// The end of a measure.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct EndingView {
    /// The measure concerned.
    pub measure: Term<Measure>,
    /// Why it ended.
    pub because: EndedBecause,
    /// The flag that this is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flag: Option<String>,
    /// Since when the measure had been in force.
    pub since: Option<Time>,
    /// When it ended.
    pub at: Option<Time>,
}

impl From<v1::Decision> for DecisionView {
    fn from(decision: v1::Decision) -> Self {
        Self {
            announced: Term::from_wire(decision.announced),
            effective: Term::from_wire(decision.effective),
            since: time(decision.since),
            until: time(decision.until),
            effective_until: time(decision.effective_until),
            because: ids(&decision.because),
        }
    }
}

impl From<v1::SubjectDecision> for SubjectView {
    fn from(decision: v1::SubjectDecision) -> Self {
        Self {
            subject: hex(&decision.subject),
            because: decision.applied_because().into(),
            apply_until: time(decision.apply_until),
            would_apply: (decision.simulated || decision.would_apply != decision.apply)
                .then(|| Term::from_wire(decision.would_apply)),
            simulated: decision.simulated,
            verify_identity: decision.verify_identity,
            attributes: decision.attributes.map(|it| Box::new((*it).into())),
            apply: Term::from_wire(decision.apply),
            result: decision.result.map(Term::from_wire),
            consortium: decision.consortium.unwrap_or_default().into(),
            own: decision.own.unwrap_or_default().into(),
            deciding_subject: hex(&decision.deciding_subject),
            warning: decision.warning,
            warning_diagnostic: DiagnosticView::from_wire(decision.warning_diagnostic),
            problem: decision.problem,
            problem_diagnostic: DiagnosticView::from_wire(decision.problem_diagnostic),
            customers: views(decision.customers),
        }
    }
}

impl FreshnessView {
    /// The verdict, if the node is degraded.
    pub fn degraded(&self) -> Option<&ReadinessView> {
        self.readiness.as_ref().filter(|verdict| !verdict.ready)
    }
}

impl From<v1::Freshness> for FreshnessView {
    fn from(freshness: v1::Freshness) -> Self {
        Self {
            readiness: freshness.readiness.map(Into::into),
            as_of: time(freshness.as_of),
            frontier_digest: hex(&freshness.frontier_digest),
            clock: freshness.clock.map(Into::into),
            members_unheard: freshness.members_unheard,
            unreadable_charter: freshness.unreadable_charter.map(Into::into),
            missing_statements: freshness.missing_statements,
        }
    }
}

impl From<v1::UnreadableCharter> for UnreadableCharterView {
    fn from(charter: v1::UnreadableCharter) -> Self {
        Self {
            version: charter.version,
            rules: charter.rules,
            issued_at: time(charter.issued_at),
        }
    }
}

impl From<v1::Transition> for TransitionView {
    fn from(transition: v1::Transition) -> Self {
        Self {
            at: time(transition.at),
            from: Term::from_wire(transition.from),
            to: Term::from_wire(transition.to),
            because: ids(&transition.because),
            activities: transition.activities,
        }
    }
}

impl From<v1::DecisionEvent> for EventView {
    fn from(event: v1::DecisionEvent) -> Self {
        Self {
            number: event.number,
            recorded_at: time(event.recorded_at),
            change: event.change().into(),
            scope: event.scope().into(),
            subject: hex(&event.subject),
            from: Term::from_wire(event.from),
            to: Term::from_wire(event.to),
            at: time(event.at),
            because: ids(&event.because),
            frontier_digest: hex(&event.frontier_digest),
            arrivals: event.arrivals,
            corrects: (event.corrects != 0).then_some(event.corrects),
            applied_because: (event.change() == v1::DecisionChange::Applied)
                .then(|| event.applied_because().into()),
            simulated: event.simulated,
            ended: event.ended.map(Into::into),
            customers: views(event.customers),
        }
    }
}

impl From<v1::Ending> for EndingView {
    fn from(ending: v1::Ending) -> Self {
        Self {
            measure: Term::from_wire(ending.measure),
            because: ending.because().into(),
            flag: some(hex(&ending.flag)),
            since: time(ending.since),
            at: time(ending.at),
        }
    }
}

impl UnreadableCharterView {
    /// Describes the problem in English, with `issued_at` as the caller has formatted it.
    pub fn describe(&self, issued_at: &str) -> String {
        let Self { version, rules, .. } = self;
        format!(
            "since {issued_at}: charter version {version} has rules {rules}, which the node's program does not know. It accepts no record made under that version until it is upgraded"
        )
    }
}
