//! Scorecard attributes. Unlike the engine's, they can say that applications and loans are unknown.

use interlock_record::Severity;
use interlock_rules::timeline::LenderWindow;
use interlock_wire::v1;
use serde::Serialize;

/// What is known about one person at one instant. Lenders are groups of members.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Attributes {
    /// The risk points under the tag that has the most.
    pub risk_points: u64,
    /// The lenders that report arrears now.
    pub overdue_lenders: u32,
    /// The worst severity of those reports.
    pub worst_severity: Option<Severity>,
    /// The lenders that suspect fraud now.
    pub fraud_lenders: u32,
    /// The open disputes of flags, without moot ones.
    pub open_disputes: u32,
    /// Whether a victim marker is in force.
    pub victim_marker: bool,
    /// The running loans; `None` with `activity_unknown`.
    #[serde(rename = "running_loans")]
    pub known_running_loans: Option<u32>,
    /// The whole days since arrears were last observed; `None` if they never were.
    pub days_since_overdue: Option<u32>,
    /// The lenders whose last arrears have a reported repayment. For the others, it is unknown.
    /// A node always sets it.
    pub repaid_lenders: Option<u32>,
    /// Past and present arrears, the shortest window first.
    pub overdue: Vec<OverdueWindow>,
    /// The lenders applied to. It has no windows with `activity_unknown`.
    pub applied: Vec<LenderWindow>,
    /// The lenders that granted a loan, running or not. It has no windows with `activity_unknown`.
    pub granted: Vec<LenderWindow>,
    /// Whether applications and loans are unknown, because only a check asks the counter.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub activity_unknown: bool,
}

/// The arrears observed in the last months of 30 days.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct OverdueWindow {
    /// The length of the window.
    pub months: u32,
    /// The lenders that reported arrears.
    pub lenders: u32,
    /// The months with such a report.
    pub overdue_months: u32,
    /// The worst severity.
    pub worst_severity: Option<Severity>,
    /// Whether the window is longer than the available history.
    pub partial: bool,
    /// The calendar months with such a report.
    pub calendar_months: u32,
}

impl From<v1::Attributes> for Attributes {
    fn from(it: v1::Attributes) -> Self {
        let overdue = |it: v1::OverdueWindow| OverdueWindow {
            months: it.months,
            lenders: it.lenders,
            overdue_months: it.overdue_months,
            worst_severity: it.worst_severity().try_into().ok(),
            partial: it.partial,
            calendar_months: it.calendar_months(),
        };
        let lenders = |v1::LenderWindow {
                           days,
                           lenders,
                           partial,
                       }| LenderWindow {
            days,
            lenders,
            partial,
        };
        Self {
            risk_points: it.risk_points,
            overdue_lenders: it.overdue_lenders,
            worst_severity: it.worst_severity().try_into().ok(),
            fraud_lenders: it.fraud_lenders,
            open_disputes: it.open_disputes,
            victim_marker: it.victim_marker,
            known_running_loans: (!it.activity_unknown).then_some(it.running_loans),
            days_since_overdue: it.days_since_overdue,
            repaid_lenders: it.repaid_lenders,
            overdue: it.overdue.into_iter().map(overdue).collect(),
            applied: it.applied.into_iter().map(lenders).collect(),
            granted: it.granted.into_iter().map(lenders).collect(),
            activity_unknown: it.activity_unknown,
        }
    }
}
