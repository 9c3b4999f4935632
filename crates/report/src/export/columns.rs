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

pub(super) struct FlagRow {
    history: FlagHistory,
    customers: Vec<String>,
}

pub(super) struct AuditRow {
    entry: AuditView,
    approved_by: Option<String>,
    customers: Vec<String>,
}

pub(super) const DECISIONS: &[Column<SubjectView>] = &[
    ("subject", |it| text(&it.subject)),
    ("customers", |it| {
        Value::List(it.customers.iter().map(|it| it.reference.clone()).collect())
    }),
    ("apply", |it| measure(it.apply)),
    ("because", |it| {
        term(it.because, |because| msg!(report_because, because))
    }),
    ("apply_until", |it| time(it.apply_until)),
    ("would_apply", |it| {
        measure(it.would_apply.unwrap_or(it.apply))
    }),
    ("verify_identity", |it| Value::Bool(it.verify_identity)),
    ("announced", |it| measure(it.consortium.announced)),
    ("effective", |it| measure(it.consortium.effective)),
    ("since", |it| time(it.consortium.since)),
    ("result", |it| measure(it.result())),
];

pub(super) const CUSTOMERS: &[Column<SubjectView>] = &[
    ("customer", |it| customer(it, |it| text(&it.reference))),
    ("group", |it| customer(it, |it| text(&it.group))),
    ("apply", |it| measure(it.apply)),
    ("because", |it| {
        term(it.because, |because| msg!(report_because, because))
    }),
    ("apply_until", |it| time(it.apply_until)),
    ("would_apply", |it| {
        measure(it.would_apply.unwrap_or(it.apply))
    }),
    ("verify_identity", |it| Value::Bool(it.verify_identity)),
    ("announced", |it| measure(it.consortium.announced)),
    ("effective", |it| measure(it.consortium.effective)),
    ("since", |it| time(it.consortium.since)),
    ("subject", |it| text(&it.subject)),
    ("outdated", |it| customer(it, |it| Value::Bool(it.outdated))),
    ("result", |it| measure(it.result())),
];

pub(super) const FLAGS: &[Column<FlagRow>] = &[
    ("time", |it| time(it.history.flag.time)),
    ("case_ref", |it| text(&it.history.flag.case_ref)),
    ("customers", |it| Value::List(it.customers.clone())),
    ("reason", |it| {
        term(it.history.flag.reason, |reason| msg!(report_reason, reason))
    }),
    ("severity", |it| {
        term(it.history.flag.severity, |severity| {
            msg!(report_severity, severity)
        })
    }),
    ("confidence", |it| {
        Value::Number(it.history.flag.confidence.into())
    }),
    ("applied_measure", |it| {
        measure(it.history.flag.applied_measure)
    }),
    ("observed_at", |it| time(it.history.flag.observed_at)),
    ("expires_at", |it| time(it.history.flag.expires_at)),
    ("standing", |it| {
        term(it.history.flag.standing, |_| it.history.state())
    }),
    ("points", |it| Value::Number(it.history.flag.points)),
    ("fully_cured", |it| Value::Bool(it.history.flag.cured == 0)),
    ("disputed_since", |it| time(it.history.flag.disputed_since)),
    ("dispute_deadline", |it| {
        time(it.history.flag.dispute_deadline)
    }),
    ("taken_back_at", |it| time(it.history.taken_back_at)),
    ("taken_back_because", |it| {
        it.history.taken_back_because.map_or(Value::Absent, |it| {
            term(it, |because| msg!(report_taken_back, because))
        })
    }),
    ("notice_ref", |it| text(&it.history.notice_ref)),
    ("issuer", |it| {
        term(&it.history.flag.issuer, |_| {
            Message::verbatim(&it.history.issuer_name)
        })
    }),
    ("id_type", |it| {
        term(it.history.flag.id_type, |id_type| {
            msg!(report_id_type, id_type)
        })
    }),
    ("subject", |it| text(&it.history.flag.subject)),
    ("statement", |it| text(&it.history.flag.statement)),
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
    ("list", |it| {
        absence(it).map_or(Value::Absent, |it| text(it.list))
    }),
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
    ("apply", |it| it.apply.map_or(Value::Absent, measure)),
    ("own_measure", |it| {
        it.own_measure.map_or(Value::Absent, measure)
    }),
    ("complete", |it| {
        it.complete.map_or(Value::Absent, Value::Bool)
    }),
    ("lenders", |it| {
        it.lenders
            .map_or(Value::Absent, |it| Value::Number(it.into()))
    }),
    ("loans", |it| {
        it.loans
            .map_or(Value::Absent, |it| Value::Number(it.into()))
    }),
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
    ("days_overdue", |it| Value::Number(it.days_overdue.into())),
    ("overdue_amount", |it| amount(&it.overdue_amount)),
    ("balance", |it| amount(&it.balance)),
    ("as_of", |it| time(view::time(it.as_of))),
    ("worst_measure", |it| {
        measure(Term::from_wire(it.worst_measure))
    }),
    ("apply", |it| measure(Term::from_wire(it.apply))),
    ("because", |it| {
        term(AppliedBecause::from(it.applied_because()), |because| {
            msg!(report_because, because)
        })
    }),
    ("apply_since", |it| time(view::time(it.apply_since))),
    ("apply_until", |it| time(view::time(it.apply_until))),
    ("decided", |it| measure(Term::from_wire(it.decided))),
    ("announced", |it| measure(Term::from_wire(it.announced))),
    ("reasons", |it| {
        let reasons = it.reasons.iter().map(|it| Term::<Reason>::from_wire(*it));
        Value::Terms(
            reasons
                .map(|it| named(it, |reason| msg!(report_reason, reason)))
                .collect(),
        )
    }),
    ("other_lenders", |it| Value::Number(it.other_lenders.into())),
    ("arrears_severity", |it| {
        arrears(it, |it| {
            term(Term::<Severity>::from_wire(it.severity), |severity| {
                msg!(report_severity, severity)
            })
        })
    }),
    ("arrears_min_days", |it| {
        arrears(it, |it| Value::Number(it.min_days.into()))
    }),
    ("arrears_observed_at", |it| {
        arrears(it, |it| time(view::time(it.observed_at)))
    }),
    ("arrears_repaid", |it| {
        arrears(it, |it| Value::Bool(it.repaid))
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
pub(super) const AUDIT: &[Column<AuditRow>] = &[
    ("number", |it| Value::Number(it.entry.number)),
    ("at", |it| time(it.entry.at)),
    ("by", |it| text(&it.entry.by)),
    ("uid", |it| {
        it.entry
            .uid
            .map_or(Value::Absent, |uid| Value::Number(uid.into()))
    }),
    ("act", |it| term(&it.entry.act, act)),
    ("subject", |it| {
        it.entry.subject.as_ref().map_or(Value::Absent, text)
    }),
    ("detail", |it| text(&it.entry.detail)),
    ("why", |it| text(&it.entry.why)),
    ("hash", |it| text(&it.entry.hash)),
    ("person", |it| {
        it.entry.person.as_ref().map_or(Value::Absent, text)
    }),
    ("customers", |it| Value::List(it.customers.clone())),
    ("request", |it| {
        it.entry.approval.map_or(Value::Absent, Value::Number)
    }),
    ("approved_by", |it| {
        it.approved_by.as_ref().map_or(Value::Absent, text)
    }),
    ("import", |it| {
        it.entry.import.map_or(Value::Absent, Value::Number)
    }),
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

impl From<v1::AuditEntry> for AuditRow {
    fn from(mut entry: v1::AuditEntry) -> Self {
        let approved_by = Some(std::mem::take(&mut entry.approved_by)).filter(|it| !it.is_empty());
        Self {
            approved_by,
            customers: std::mem::take(&mut entry.customers),
            entry: entry.into(),
        }
    }
}

impl From<v1::FlagHistory> for FlagRow {
    fn from(mut history: v1::FlagHistory) -> Self {
        Self {
            customers: std::mem::take(&mut history.customers),
            history: history.into(),
        }
    }
}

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
    Balance::reported(text).map_or(Value::Absent, Value::Amount)
}

fn arrears(loan: &v1::ExposedLoan, field: fn(v1::ArrearsElsewhere) -> Value) -> Value {
    loan.worst_arrears.map_or(Value::Absent, field)
}

fn measure(measure: Term<Measure>) -> Value {
    term(measure, |measure| msg!(ui_measure, measure))
}

fn act(act: &str) -> Message {
    msg!(
        ui_log_act,
        act,
        other = msg!(ui_audit_act, act, other = msg!(report_act, act))
    )
}

fn time(at: Option<Time>) -> Value {
    at.map_or(Value::Absent, Value::Time)
}

fn customer(decision: &SubjectView, field: fn(&CustomerDecisionView) -> Value) -> Value {
    decision.customers.first().map_or(Value::Absent, field)
}
