//! The columns of each export. Scripts rely on their names and order, so add new ones at the end.

use std::fmt::Display;

use interlock_client::view::{AuditView, CustomerDecisionView, SubjectView};
use interlock_client::{Time, v1};
use serde::Serialize;

use crate::history::FlagHistory;

/// One field of a row.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub(super) enum Value {
    Absent,
    Text(String),
    List(Vec<String>),
    Number(u64),
    Bool(bool),
    Time(Time),
}

/// A column's name, and how to read it from a row.
pub(super) type Column<R> = (&'static str, fn(&R) -> Value);

pub(super) struct FlagRow {
    history: FlagHistory,
    customers: Vec<String>,
}

pub(super) const DECISIONS: &[Column<SubjectView>] = &[
    ("subject", |it| text(&it.subject)),
    ("customers", |it| Value::List(it.customers.iter().map(|it| it.reference.clone()).collect())),
    ("apply", |it| text(it.apply)),
    ("because", |it| text(it.because)),
    ("apply_until", |it| time(it.apply_until)),
    ("would_apply", |it| text(it.would_apply.unwrap_or(it.apply))),
    ("verify_identity", |it| Value::Bool(it.verify_identity)),
    ("announced", |it| text(it.consortium.announced)),
    ("effective", |it| text(it.consortium.effective)),
    ("since", |it| time(it.consortium.since)),
];

pub(super) const CUSTOMERS: &[Column<SubjectView>] = &[
    ("customer", |it| customer(it, |it| text(&it.reference))),
    ("group", |it| customer(it, |it| text(&it.group))),
    ("apply", |it| text(it.apply)),
    ("because", |it| text(it.because)),
    ("apply_until", |it| time(it.apply_until)),
    ("would_apply", |it| text(it.would_apply.unwrap_or(it.apply))),
    ("verify_identity", |it| Value::Bool(it.verify_identity)),
    ("announced", |it| text(it.consortium.announced)),
    ("effective", |it| text(it.consortium.effective)),
    ("since", |it| time(it.consortium.since)),
    ("subject", |it| text(&it.subject)),
    ("outdated", |it| customer(it, |it| Value::Bool(it.outdated))),
];

pub(super) const FLAGS: &[Column<FlagRow>] = &[
    ("time", |it| time(it.history.flag.time)),
    ("case_ref", |it| text(&it.history.flag.case_ref)),
    ("customers", |it| Value::List(it.customers.clone())),
    ("reason", |it| text(it.history.flag.reason)),
    ("severity", |it| text(it.history.flag.severity)),
    ("confidence", |it| Value::Number(it.history.flag.confidence.into())),
    ("applied_measure", |it| text(it.history.flag.applied_measure)),
    ("observed_at", |it| time(it.history.flag.observed_at)),
    ("expires_at", |it| time(it.history.flag.expires_at)),
    ("standing", |it| text(it.history.flag.standing)),
    ("points", |it| Value::Number(it.history.flag.points)),
    ("fully_cured", |it| Value::Bool(it.history.flag.cured == 0)),
    ("disputed_since", |it| time(it.history.flag.disputed_since)),
    ("dispute_deadline", |it| time(it.history.flag.dispute_deadline)),
    ("taken_back_at", |it| time(it.history.taken_back_at)),
    ("taken_back_because", |it| it.history.taken_back_because.map_or(Value::Absent, text)),
    ("notice_ref", |it| text(&it.history.notice_ref)),
    ("issuer", |it| text(&it.history.flag.issuer)),
    ("id_type", |it| text(it.history.flag.id_type)),
    ("subject", |it| text(&it.history.flag.subject)),
    ("statement", |it| text(&it.history.flag.statement)),
];

pub(super) const AUDIT: &[Column<AuditView>] = &[
    ("number", |it| Value::Number(it.number)),
    ("at", |it| time(it.at)),
    ("by", |it| text(&it.by)),
    ("uid", |it| it.uid.map_or(Value::Absent, |uid| Value::Number(uid.into()))),
    ("act", |it| text(&it.act)),
    ("subject", |it| it.subject.as_ref().map_or(Value::Absent, text)),
    ("detail", |it| text(&it.detail)),
    ("why", |it| text(&it.why)),
    ("hash", |it| text(&it.hash)),
];

impl From<v1::FlagHistory> for FlagRow {
    fn from(mut history: v1::FlagHistory) -> Self {
        Self { customers: std::mem::take(&mut history.customers), history: history.into() }
    }
}

fn text(value: impl Display) -> Value {
    Value::Text(value.to_string())
}

fn time(at: Option<Time>) -> Value {
    at.map_or(Value::Absent, Value::Time)
}

fn customer(decision: &SubjectView, field: fn(&CustomerDecisionView) -> Value) -> Value {
    decision.customers.first().map_or(Value::Absent, field)
}
