//! What a borrower may be told.

use interlock_record::{IdType, Measure, Outcome, Reason, Time, hex};
use interlock_wire::v1;
use serde::Serialize;

use super::{
    AppliedBecause, CheckReasonsView, DiagnosticView, EndingView, ReadinessView, Term, ids, some,
    time, views,
};

/// What a borrower may be told.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct BorrowerView {
    /// The measure concerned.
    pub measure: Term<Measure>,
    /// The principal reasons.
    pub reasons: Vec<PrincipalReasonView>,
    /// When it began.
    pub since: Option<Time>,
    /// When it ends, unless new evidence arrives.
    pub until: Option<Time>,
    /// The member's name.
    pub member_name: String,
    /// How to contact the member.
    pub contact: String,
    /// Why this measure applies.
    pub because: AppliedBecause,
    /// Days within which a dispute is answered.
    pub answer_days: u32,
    /// The end of the last measure that was more severe than this one.
    pub ended: Option<EndingView>,
    /// What applies from `until` on.
    pub next_measure: Option<Term<Measure>>,
    /// Whether repayment would ease or lift the measure.
    pub repayment_helps: bool,
    /// Open and recent disputes.
    pub disputes: Vec<BorrowerDisputeView>,
    /// The ids of the flags that can be disputed now.
    pub disputable_flags: Vec<String>,
    /// How many applications and loans in the feeds can be disputed now. It omits those at a counter.
    pub disputable_activities: u32,
    /// Set while a victim marker is live.
    pub protection: Option<ProtectionView>,
    /// The next different measure that lasts at least a day.
    pub lasting_change: Option<PlannedMeasureView>,
    /// Whether `ended` is the end of protection by a victim marker.
    pub protection_ended: bool,
    /// When the daily limit resets, if only that prevents a dispute.
    pub disputes_resume_at: Option<Time>,
    /// A more severe measure that this member has reported applying on its own grounds.
    pub reported_measure: Option<ReportedMeasureView>,
    /// The measure in this member's own flags and suppressed loan reports, which no planned change lifts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub own_measure: Option<Term<Measure>>,
    /// What scorecard attributes show of the past, if anything.
    pub scored_history: Option<ScoredHistoryView>,
    /// With a counter: why this member's latest check required a measure, if it did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_check: Option<CheckReasonsView>,
}

/// A measure that this member says it has applied.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ReportedMeasureView {
    /// The measure.
    pub measure: Term<Measure>,
    /// When it was last reported.
    pub reported_at: Option<Time>,
}

/// What lenders can use in their own scorecards.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ScoredHistoryView {
    /// When arrears were last observed; `None` if the history has none.
    pub last_overdue: Option<Time>,
    /// Who reported them; only in a notice.
    pub reporters: Vec<ReporterView>,
    /// Whether applications or loans are counted.
    pub has_activity: bool,
}

/// A measure that will apply unless new evidence arrives.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PlannedMeasureView {
    /// When it begins.
    pub at: Option<Time>,
    /// The measure.
    pub measure: Term<Measure>,
}

/// A dispute, as the borrower may see it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct BorrowerDisputeView {
    /// The reason of the disputed flag; `None` for applications and loans.
    pub reason: Option<Term<Reason>>,
    /// The flag's issuer; only in a notice.
    pub reporter: Option<ReporterView>,
    /// The case number, if the flag is this member's.
    pub case_ref: String,
    /// When it opened.
    pub since: Option<Time>,
    /// When the answer is due.
    pub deadline: Option<Time>,
    /// When it closed.
    pub closed_at: Option<Time>,
    /// The answer; `None` while it is open, and if it lapsed.
    pub outcome: Option<Term<Outcome>>,
    /// Until when it cannot be disputed again.
    pub rests_until: Option<Time>,
    /// How many applications and loans the entry stands for.
    pub activities: u32,
    /// The id of the disputed flag.
    pub flag: Option<String>,
    /// When that flag was reported.
    pub reported_at: Option<Time>,
    /// The type of the flagged identifier, if it may be another person's too.
    pub shared_id_type: Option<Term<IdType>>,
    /// Whether it is unanswered, and nothing that it covers counts.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub moot: bool,
    /// When the issuer reported the same case again, after the dispute was upheld or lapsed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reported_again_at: Option<Time>,
    /// Otherwise, when it made a report that may be of the same case.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub similar_report_at: Option<Time>,
}

/// The protection of a victim of identity theft.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ProtectionView {
    /// When it ends unless it is renewed.
    pub until: Option<Time>,
    /// The type of the marked identifier, if it may be another person's too.
    pub shared_id_type: Option<Term<IdType>>,
    /// The members that have raised a marker; only in a notice.
    pub reporters: Vec<ReporterView>,
}

/// A reason that weighs in a decision.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PrincipalReasonView {
    /// The reported reason.
    pub reason: Term<Reason>,
    /// Risk points.
    pub points: u64,
    /// When it began.
    pub since: Option<Time>,
    /// The earliest arrears before that, if a reporter has reported some only as history.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub earlier_arrears: Option<Time>,
    /// Who has reported it; only in a notice.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reporters: Vec<ReporterView>,
    /// When it was last reported.
    pub last_reported: Option<Time>,
    /// Whether one of its flags can be disputed now.
    pub disputable: bool,
    /// The types of flagged identifiers that may be another person's too.
    pub shared_id_types: Vec<Term<IdType>>,
}

/// A member that has reported something.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ReporterView {
    /// The member's name.
    pub name: String,
    /// How to contact the member.
    pub contact: String,
}

impl From<v1::Reporter> for ReporterView {
    fn from(v1::Reporter { name, contact, .. }: v1::Reporter) -> Self {
        Self { name, contact }
    }
}

impl From<v1::BorrowerPart> for BorrowerView {
    fn from(part: v1::BorrowerPart) -> Self {
        let because = part.because().into();

        let reason = |reason: v1::PrincipalReason| PrincipalReasonView {
            reason: Term::from_wire(reason.reason),
            points: reason.points,
            since: time(reason.since),
            earlier_arrears: time(reason.earlier_arrears),
            last_reported: time(reason.last_reported),
            disputable: reason.disputable,
            shared_id_types: Term::all(&reason.shared_id_types),
            reporters: views(reason.reporters),
        };

        let dispute = |it: v1::BorrowerDispute| BorrowerDisputeView {
            reason: Term::optional(it.reason),
            reporter: it.reporter.map(Into::into),
            case_ref: it.case_ref,
            since: time(it.since),
            deadline: time(it.deadline),
            closed_at: time(it.closed_at),
            outcome: Term::optional(it.outcome),
            rests_until: time(it.rests_until),
            activities: it.activities,
            flag: some(hex(&it.flag)),
            reported_at: time(it.reported_at),
            shared_id_type: Term::optional(it.shared_id_type),
            moot: it.moot,
            reported_again_at: time(it.reported_again_at),
            similar_report_at: time(it.similar_report_at),
        };

        Self {
            measure: Term::from_wire(part.measure),
            reasons: part.reasons.into_iter().map(reason).collect(),
            since: time(part.since),
            until: time(part.until),
            member_name: part.member_name,
            contact: part.contact,
            because,
            answer_days: part.answer_days,
            ended: part.ended.map(Into::into),
            next_measure: part.next_measure.map(Term::from_wire),
            repayment_helps: part.repayment_helps,
            disputes: part.disputes.into_iter().map(dispute).collect(),
            disputable_flags: ids(&part.disputable_flags),
            disputable_activities: part.disputable_activities,
            lasting_change: part.lasting_change.map(|it| PlannedMeasureView {
                at: time(it.at),
                measure: Term::from_wire(it.measure),
            }),
            last_check: part.last_check.map(Into::into),
            protection_ended: part.protection_ended,
            disputes_resume_at: time(part.disputes_resume_at),
            reported_measure: part.reported_measure.map(|it| ReportedMeasureView {
                measure: Term::from_wire(it.measure),
                reported_at: time(it.reported_at),
            }),
            own_measure: part.own_measure.map(Term::from_wire),
            scored_history: part.scored_history.map(|it| ScoredHistoryView {
                last_overdue: time(it.last_overdue),
                reporters: views(it.reporters),
                has_activity: it.has_activity,
            }),
            protection: part.protection.map(|it| ProtectionView {
                until: time(it.until),
                shared_id_type: Term::optional(it.shared_id_type),
                reporters: views(it.reporters),
            }),
        }
    }
}

/// A text for a borrower.
#[derive(Debug, Serialize)]
pub struct Notice {
    /// The facts behind the text.
    #[serde(flatten)]
    pub view: BorrowerView,
    /// The text, in the requested language.
    pub text: String,
    /// The time zone of the times in the text.
    pub time_zone: String,
    /// Why the notice may be wrong and should not be sent.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub warning: String,
    /// The code and arguments of every part of `warning`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub diagnostics: Vec<DiagnosticView>,
    /// Do not send a notice from a degraded node. A node always sets it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub readiness: Option<ReadinessView>,
}

impl From<v1::GetNoticeResponse> for Notice {
    fn from(notice: v1::GetNoticeResponse) -> Self {
        Self {
            view: notice.borrower.unwrap_or_default().into(),
            text: notice.text,
            time_zone: notice.time_zone,
            warning: notice.warning,
            diagnostics: views(notice.diagnostics),
            readiness: notice.readiness.map(Into::into),
        }
    }
}
