//! Translates between the table's terms and the API. A loan and its borrower have the same number.

use interlock_client::{Borrower, IdType, identifier};
use interlock_record::{Span, Time};
use interlock_wire::timestamp;
use interlock_wire::v1::{self, DiagnosticCode, DisputeGround, LoanResult, LoanStatus};

use super::table::{BlockView, End, Ground, Outcome, Report, Status, Uncounted, Verdict, Warning};
use crate::importing::person;
use crate::support::calls::instant;

/// Each warning's code, and words that identify it where it follows another in `why`.
const WARNINGS: [(Warning, DiagnosticCode, &str); 6] = [
    (
        Warning::FlaggedAtNextReport,
        DiagnosticCode::LoanFlaggedAtNextReport,
        "the next report of arrears",
    ),
    (
        Warning::Upheld,
        DiagnosticCode::LoanDisputeUpheld,
        "not flagged: a dispute was upheld",
    ),
    (
        Warning::Lapsed,
        DiagnosticCode::LoanDisputeLapsed,
        "not flagged: a dispute went unanswered",
    ),
    (
        Warning::NotCounted,
        DiagnosticCode::LoanNotCounted,
        "not counted as running",
    ),
    (
        Warning::NotReinstated,
        DiagnosticCode::LoanNotReinstated,
        "not reinstated",
    ),
    (
        Warning::Reopened,
        DiagnosticCode::LoanReopened,
        "runs again",
    ),
];

fn start() -> Time {
    "2090-01-01T01:00:00Z".parse().expect("a time")
}

pub(super) fn time(day: i64) -> Time {
    start().plus(Span::from_days(day.try_into().expect("a day of the run")))
}

fn day(at: Option<prost_types::Timestamp>) -> i64 {
    instant(at).since(start()).micros() / Span::from_days(1).micros()
}

pub(super) fn number(who: usize) -> String {
    format!("L-{who}")
}

pub(super) fn notice(day: i64) -> String {
    format!("N-{day}")
}

pub(super) fn document(who: usize) -> v1::Subject {
    identifier(IdType::IdNumber, person(who))
}

pub(super) fn applicant(who: usize) -> v1::Applicant {
    v1::Applicant {
        identifiers: vec![document(who)],
        ..Default::default()
    }
}

pub(super) fn report(who: usize, day: i64, report: Report) -> v1::LoanReport {
    let (status, since) = match report.status {
        Status::Current => (LoanStatus::Current, None),
        Status::Settled => (LoanStatus::Settled, None),
        Status::Overdue { since } => (LoanStatus::Overdue, Some(since)),
        Status::WrittenOff { since } => (LoanStatus::WrittenOff, since),
    };
    let days = since.map_or(0, |since| day - since);
    let has_arrears = matches!(status, LoanStatus::Overdue | LoanStatus::WrittenOff);
    v1::LoanReport {
        loan: number(who),
        borrower: Some(Borrower::new([document(who)]).into()),
        as_of: Some(timestamp(time(day))),
        status: status.into(),
        days_overdue: days.try_into().expect("the arrears have begun"),
        applied_measure: has_arrears.then_some(v1::Measure::Lock.into()),
        record_activity: true,
        granted_at: Some(timestamp(start())),
        new_facts: report.new_facts,
        notice_ref: notice(report.notice),
        ..Default::default()
    }
}

pub(super) const fn ground(ground: Ground) -> DisputeGround {
    match ground {
        Ground::Repaid => DisputeGround::Repaid,
        Ground::WrongDetails => DisputeGround::WrongDetails,
        Ground::Other => DisputeGround::Other,
        Ground::NotMine => DisputeGround::NotMine,
        Ground::Unstated => DisputeGround::Unspecified,
    }
}

pub(super) fn answer(end: End) -> v1::Outcome {
    match end {
        End::Upheld => v1::Outcome::Upheld,
        End::Corrected => v1::Outcome::Corrected,
        End::Rejected => v1::Outcome::Rejected,
        End::Lapsed => unreachable!("a lapse has no answer"),
    }
}

/// `None` if the table has no such result or code.
pub(super) fn outcome(outcome: &v1::LoanOutcome) -> Option<Outcome> {
    let verdict = match outcome.result() {
        LoanResult::Applied => Verdict::Applied,
        LoanResult::NotInEffect => Verdict::NotInEffect,
        LoanResult::Refused => Verdict::Refused,
        _ => return None,
    };

    let mut known = WARNINGS.to_vec();
    known.retain(|(_, _, words)| outcome.why.contains(words));
    let has_its_code = match &outcome.why_diagnostic {
        Some(first) => known.iter().any(|(_, code, _)| *code == first.code()),
        None => known.is_empty(),
    };
    let warnings = known.iter().map(|(warning, ..)| *warning).collect();
    has_its_code.then_some(Outcome { verdict, warnings })
}

pub(super) fn block(block: v1::LoanBlock) -> BlockView {
    BlockView {
        since: day(block.since),
        is_denied: block.denied,
        is_lapse: block.lapsed,
        suppresses_arrears: block.suppresses_arrears,
    }
}

pub(super) fn uncounted(uncounted: v1::LoanUncounted) -> Uncounted {
    Uncounted {
        since: day(uncounted.since),
        is_permanent: uncounted.permanent,
    }
}
