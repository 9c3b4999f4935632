//! The columns of each export. Scripts rely on their names and order, so add new ones at the end.

use std::fmt::Display;

use interlock_client::view::{
    self, AppliedBecause, AuditView, CustomerDecisionView, LoanAbsenceView, LoanStandingView,
    LoanStatus, SubjectView, Term,
};
use interlock_client::{Measure, Reason, Severity, Time, v1};
use interlock_i18n::{Language, Message, msg};
use interlock_record::hex;
use serde::Serialize;

use crate::Balance;
use crate::history::FlagHistory;
use crate::person::Check;

/// One field of a row.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub(super) enum Value {
    Absent,
    Text(String),
    Term(Named),
    Terms(Vec<Named>),
    List(Vec<String>),
    Number(u64),
    Amount(Balance),
    Bool(bool),
    Time(Time),
}

/// An API name, and its wording for people.
#[derive(Debug, Serialize)]
#[serde(transparent)]
pub(super) struct Named {
    pub name: String,
    #[serde(skip)]
    pub wording: Message,
}

/// A column's name, and how to read it from a row.
pub(super) type Column<R> = (&'static str, fn(&R) -> Value);

/// The columns that both exports of decisions have in their middle.
const MEASURES: &[Column<SubjectView>] = &[
    ("apply", |it| measure(it.apply)),
    ("because", |it| because(it.because)),
    ("apply_until", |it| time(it.apply_until)),
    ("would_apply", |it| {
        measure(it.would_apply.unwrap_or(it.apply))
    }),
    ("verify_identity", |it| Value::Bool(it.verify_identity)),
    ("announced", |it| measure(it.consortium.announced)),
    ("effective", |it| measure(it.consortium.effective)),
    ("since", |it| time(it.consortium.since)),
];

pub(super) const DECISIONS: [&[Column<SubjectView>]; 3] = [
    &[
        ("subject", |it| text(&it.subject)),
        ("customers", |it| {
            Value::List(it.customers.iter().map(|it| it.reference.clone()).collect())
        }),
    ],
    MEASURES,
    &[("result", |it| measure(it.result()))],
];

pub(super) const CUSTOMERS: [&[Column<SubjectView>]; 3] = [
    &[
        ("customer", |it| customer(it, |it| text(&it.reference))),
        ("group", |it| customer(it, |it| text(&it.group))),
    ],
    MEASURES,
    &[
        ("subject", |it| text(&it.subject)),
        ("outdated", |it| customer(it, |it| Value::Bool(it.outdated))),
        ("result", |it| measure(it.result())),
    ],
];

pub(super) const FLAGS: &[Column<FlagHistory>] = &[
    ("time", |it| time(it.flag.time)),
    ("case_ref", |it| text(&it.flag.case_ref)),
    ("customers", |it| Value::List(it.customers.clone())),
    ("reason", |it| {
        term(it.flag.reason, |reason| msg!(report_reason, reason))
    }),
    ("severity", |it| {
        term(it.flag.severity, |severity| msg!(report_severity, severity))
    }),
    ("confidence", |it| number(it.flag.confidence)),
    ("applied_measure", |it| measure(it.flag.applied_measure)),
    ("observed_at", |it| time(it.flag.observed_at)),
    ("expires_at", |it| time(it.flag.expires_at)),
    ("standing", |it| term(it.flag.standing, |_| it.state())),
    ("points", |it| number(it.flag.points)),
    ("fully_cured", |it| Value::Bool(it.flag.cured == 0)),
    ("disputed_since", |it| time(it.flag.disputed_since)),
    ("dispute_deadline", |it| time(it.flag.dispute_deadline)),
    ("taken_back_at", |it| time(it.taken_back_at)),
    ("taken_back_because", |it| {
        optional(it.taken_back_because, |it| {
            term(it, |because| msg!(report_taken_back, because))
        })
    }),
    ("notice_ref", |it| text(&it.notice_ref)),
    ("issuer", |it| {
        term(&it.flag.issuer, |_| Message::verbatim(&it.issuer_name))
    }),
    ("id_type", |it| {
        term(it.flag.id_type, |id_type| msg!(report_id_type, id_type))
    }),
    ("subject", |it| text(&it.flag.subject)),
    ("statement", |it| text(&it.flag.statement)),
];

pub(super) const STALE_LOANS: &[Column<v1::StaleLoan>] = &[
    ("loan", |it| text(&it.loan)),
    ("as_of", |it| time(view::time(it.as_of))),
    ("decays_at", |it| time(view::time(it.decays_at))),
    ("expires_at", |it| time(view::time(it.expires_at))),
    ("dispute_state", |it| {
        let states = standing(it).map_or_default(|it| it.states());
        Value::List(states.into_iter().map(str::to_owned).collect())
    }),
    ("dispute_ended_at", |it| {
        time(standing(it).and_then(|it| it.since()))
    }),
    ("remedy", remedy),
    ("list", |it| optional(absence(it), |it| text(it.list))),
    ("absent_since", |it| {
        time(absence(it).and_then(|it| it.since))
    }),
    ("deadline", |it| {
        time(
            absence(it)
                .filter(|it| !it.unconfirmed)
                .and_then(|it| it.deadline),
        )
    }),
    ("report_due_at", |it| time(view::time(it.report_due_at))),
];

pub(super) const CHECKS: &[Column<Check>] = &[
    ("at", |it| time(it.at)),
    ("case_ref", |it| text(&it.case_ref)),
    ("apply", |it| optional(it.apply, measure)),
    ("own_measure", |it| optional(it.own_measure, measure)),
    ("complete", |it| optional(it.complete, Value::Bool)),
    ("lenders", |it| optional(it.lenders, number)),
    ("loans", |it| optional(it.loans, number)),
    ("counts_partial", |it| Value::Bool(it.counts_partial)),
    ("reasons", |it| {
        let reasons = it.reasons.iter().flat_map(|it| {
            let rules = it.activities.iter().map(|rule| rule.kind.to_string());
            rules.chain(it.shared_id_types.iter().map(ToString::to_string))
        });
        // A column of its own would change the CSV layout that scripts read.
        let kind = it.drawdown.then(|| "DRAWDOWN".to_owned());
        let degraded = it.degraded.then(|| "DEGRADED".to_owned());
        Value::List(kind.into_iter().chain(degraded).chain(reasons).collect())
    }),
    ("expires_at", |it| time(it.expires_at)),
    ("subject", |it| text(&it.subject)),
];

pub(super) const EXPOSURE: &[Column<v1::ExposedLoan>] = &[
    ("loan", |it| text(&it.loan)),
    ("status", |it| {
        term(LoanStatus::from(it.status()), |status| {
            msg!(report_loan_status, status)
        })
    }),
    ("on_time", |it| Value::Bool(it.on_time)),
    ("days_overdue", |it| number(it.days_overdue)),
    ("overdue_amount", |it| amount(&it.overdue_amount)),
    ("balance", |it| amount(&it.balance)),
    ("as_of", |it| time(view::time(it.as_of))),
    ("worst_measure", |it| {
        measure(Term::from_wire(it.worst_measure))
    }),
    ("apply", |it| measure(Term::from_wire(it.apply))),
    ("because", |it| because(it.applied_because().into())),
    ("apply_since", |it| time(view::time(it.apply_since))),
    ("apply_until", |it| time(view::time(it.apply_until))),
    ("decided", |it| measure(Term::from_wire(it.decided))),
    ("announced", |it| measure(Term::from_wire(it.announced))),
    ("reasons", |it| {
        let reasons = Term::<Reason>::all(&it.reasons).into_iter();
        Value::Terms(
            reasons
                .map(|it| named(it, |reason| msg!(report_reason, reason)))
                .collect(),
        )
    }),
    ("other_lenders", |it| number(it.other_lenders)),
    ("arrears_severity", |it| {
        optional(it.worst_arrears, |it| {
            term(Term::<Severity>::from_wire(it.severity), |severity| {
                msg!(report_severity, severity)
            })
        })
    }),
    ("arrears_min_days", |it| {
        optional(it.worst_arrears, |it| number(it.min_days))
    }),
    ("arrears_observed_at", |it| {
        optional(it.worst_arrears, |it| time(view::time(it.observed_at)))
    }),
    ("arrears_repaid", |it| {
        optional(it.worst_arrears, |it| Value::Bool(it.repaid))
    }),
    ("disputed", |it| Value::Bool(it.disputed)),
    ("mild", |it| Value::Bool(it.mild)),
    ("result", |it| measure(Term::from_wire(it.result))),
];

/// The number of columns in an audit export without a filter.
pub(super) const UNFILTERED_AUDIT_COLUMNS: usize = 9;
/// In CSV, the columns from one of these on follow `time_zone`, so that its position stays fixed.
pub(super) const FIRST_AFTER_TIME_ZONE: [&str; 4] = ["request", "dispute_state", "mild", "result"];

/// The node fills `customers` only for a request with a filter.
pub(super) const AUDIT: &[Column<AuditView>] = &[
    ("number", |it| number(it.number)),
    ("at", |it| time(it.at)),
    ("by", |it| text(&it.by)),
    ("uid", |it| optional(it.uid, number)),
    ("act", |it| term(&it.act, act_name)),
    ("subject", |it| optional(it.subject.as_ref(), text)),
    ("detail", |it| text(&it.detail)),
    ("why", |it| text(&it.why)),
    ("hash", |it| text(&it.hash)),
    ("person", |it| optional(it.person.as_ref(), text)),
    ("customers", |it| Value::List(it.customers.clone())),
    ("request", |it| optional(it.approval, number)),
    ("approved_by", |it| optional(it.approved_by.as_ref(), text)),
    ("import", |it| optional(it.import, number)),
];

pub(super) const LOOKUPS: &[Column<v1::LoggedLookup>] = &[
    ("at", |it| time(view::time(it.at))),
    ("caller", |it| text(&it.caller)),
    ("purpose", |it| text(&it.purpose)),
    ("consent", |it| text(&it.consent)),
    ("customers", |it| Value::List(it.customers.clone())),
    ("apply", |it| measure(Term::from_wire(it.apply))),
    ("subject", |it| text(hex(&it.subject))),
];

fn standing(loan: &v1::StaleLoan) -> Option<LoanStandingView> {
    loan.standing.map(Into::into)
}

fn absence(loan: &v1::StaleLoan) -> Option<LoanAbsenceView> {
    loan.absence.clone().map(Into::into)
}

fn remedy(loan: &v1::StaleLoan) -> Value {
    let remedy = match standing(loan) {
        None if loan.absence.is_some() || loan.report_due_at.is_some() => LoanAbsenceView::remedy(),
        None => return Value::Absent,
        Some(_) if loan.as_of.is_none() => LoanStandingView::remedy_without_report(),
        Some(standing) => standing.remedy(),
    };
    text(remedy.text(Language::English))
}

fn optional<T>(field: Option<T>, value: impl FnOnce(T) -> Value) -> Value {
    field.map_or(Value::Absent, value)
}

fn number(value: impl Into<u64>) -> Value {
    Value::Number(value.into())
}

fn because(because: AppliedBecause) -> Value {
    term(because, |because| msg!(report_because, because))
}

fn text(value: impl Display) -> Value {
    Value::Text(value.to_string())
}

fn term(value: impl Display, wording: impl FnOnce(&str) -> Message) -> Value {
    Value::Term(named(value, wording))
}

fn named(value: impl Display, wording: impl FnOnce(&str) -> Message) -> Named {
    let name = value.to_string();
    Named {
        wording: wording(&name),
        name,
    }
}

fn amount(text: &str) -> Value {
    optional(Balance::reported(text), Value::Amount)
}

fn measure(measure: Term<Measure>) -> Value {
    term(measure, |measure| msg!(ui_measure, measure))
}

/// The name of an audited action in a log.
pub fn act_name(act: &str) -> Message {
    msg!(
        ui_log_act,
        act,
        other = msg!(ui_audit_act, act, other = msg!(report_act, act))
    )
}

fn time(at: Option<Time>) -> Value {
    optional(at, Value::Time)
}

fn customer(decision: &SubjectView, field: fn(&CustomerDecisionView) -> Value) -> Value {
    optional(decision.customers.first(), field)
}
