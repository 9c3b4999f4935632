//! Scorecard attributes and counts of activity as messages.

use interlock_record::{Severity, Span, saturating_u32};
use interlock_rules::timeline::{
    ActivityAccount, ActivityCounts, Attributes, LenderWindow, OverdueWindow,
};

use crate::{timestamp, v1};

fn number(severity: Option<Severity>) -> i32 {
    severity.map_or_default(v1::Severity::from).into()
}

impl From<Attributes> for v1::Attributes {
    fn from(it: Attributes) -> Self {
        let overdue = |it: OverdueWindow| v1::OverdueWindow {
            months: it.months,
            lenders: it.lenders,
            overdue_months: it.overdue_months,
            calendar_months: Some(it.calendar_months),
            worst_severity: number(it.worst_severity),
            partial: it.partial,
        };
        let lenders = |LenderWindow {
                           days,
                           lenders,
                           partial,
                       }| v1::LenderWindow {
            days,
            lenders,
            partial,
        };
        Self {
            risk_points: it.risk_points,
            overdue_lenders: it.overdue_lenders,
            worst_severity: number(it.worst_severity),
            activity_unknown: false,
            fraud_lenders: it.fraud_lenders,
            open_disputes: it.open_disputes,
            victim_marker: it.victim_marker,
            running_loans: it.running_loans,
            days_since_overdue: it.days_since_overdue,
            repaid_lenders: Some(it.repaid_lenders),
            overdue: it.overdue.into_iter().map(overdue).collect(),
            applied: it.applied.into_iter().map(lenders).collect(),
            granted: it.granted.into_iter().map(lenders).collect(),
        }
    }
}

impl From<&ActivityAccount> for v1::ActivityAccount {
    fn from(
        ActivityAccount {
            rule,
            lenders,
            until,
        }: &ActivityAccount,
    ) -> Self {
        Self {
            kind: v1::ActivityKind::from(rule.kind).into(),
            within: Some(duration(rule.within)),
            lenders: saturating_u32(rule.lenders),
            measure: v1::Measure::from(rule.measure).into(),
            counted: saturating_u32(*lenders),
            until: until.map(timestamp),
        }
    }
}

impl From<ActivityCounts> for v1::ActivityCounts {
    fn from(
        ActivityCounts {
            lenders,
            within,
            loans,
        }: ActivityCounts,
    ) -> Self {
        Self {
            lenders: saturating_u32(lenders),
            within: Some(duration(within)),
            loans: saturating_u32(loans),
        }
    }
}

fn duration(span: Span) -> prost_types::Duration {
    let micros = span.micros();
    let nanos = i32::try_from(micros % 1_000_000 * 1_000).unwrap_or_default();
    prost_types::Duration {
        seconds: micros / 1_000_000,
        nanos,
    }
}
