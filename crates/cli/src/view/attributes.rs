//! Scorecard attributes as tables and as JSON.

use std::fmt;

use interlock_admin::wording::{counted, or_dash};
use interlock_client::view::{Attributes, LenderWindow, OverdueWindow};
use interlock_record::Severity;
use interlock_wire::v1;
use serde::Serialize;

use super::Render;
use crate::table::Table;

/// The client's [`Attributes`], and the attributes that only the API has.
#[derive(Debug, Serialize)]
pub(crate) struct Scorecard {
    risk_points: u64,
    overdue_lenders: u32,
    worst_severity: Option<Severity>,
    fraud_lenders: u32,
    open_disputes: u32,
    victim_marker: bool,
    running_loans: Option<u32>,
    days_since_overdue: Option<u32>,
    repaid_lenders: Option<u32>,
    overdue: Vec<Arrears>,
    applied: Vec<LenderWindow>,
    granted: Vec<LenderWindow>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    activity_unknown: bool,
}

#[derive(Debug, Serialize)]
struct Arrears {
    #[serde(flatten)]
    window: OverdueWindow,
    calendar_months: u32,
}

impl From<v1::Attributes> for Scorecard {
    fn from(message: v1::Attributes) -> Self {
        let months: Vec<_> = message
            .overdue
            .iter()
            .map(v1::OverdueWindow::calendar_months)
            .collect();
        let arrears = |(window, calendar_months)| Arrears {
            window,
            calendar_months,
        };
        let it = Attributes::from(message);
        Self {
            risk_points: it.risk_points,
            overdue_lenders: it.overdue_lenders,
            worst_severity: it.worst_severity,
            fraud_lenders: it.fraud_lenders,
            open_disputes: it.open_disputes,
            victim_marker: it.victim_marker,
            running_loans: it.known_running_loans,
            days_since_overdue: it.days_since_overdue,
            repaid_lenders: it.repaid_lenders,
            overdue: it.overdue.into_iter().zip(months).map(arrears).collect(),
            applied: it.applied,
            granted: it.granted,
            activity_unknown: it.activity_unknown,
        }
    }
}

impl Render for Scorecard {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let history = |partial| if partial { "partial" } else { "complete" };

        let Self {
            risk_points,
            fraud_lenders,
            open_disputes,
            ..
        } = self;
        let known = |it: Option<u32>| it.map_or_else(|| "unknown".to_owned(), |it| it.to_string());
        let running_loans = known(self.running_loans);
        writeln!(
            f,
            "risk points {risk_points}, lenders suspecting fraud {fraud_lenders}, open disputes {open_disputes}, running loans {running_loans}, victim marker {}",
            if self.victim_marker { "yes" } else { "no" }
        )?;
        if let Some(days) = self.days_since_overdue {
            writeln!(f, "days since the last arrears {days}")?;
            let lenders = known(self.repaid_lenders);
            writeln!(
                f,
                "lenders that reported their last arrears as repaid {lenders}"
            )?;
        }

        let titles = [
            "REPORTED",
            "WITHIN",
            "LENDERS",
            "MONTHS",
            "WORST",
            "HISTORY",
            "CALENDAR MONTHS",
        ];
        let mut table = Table::new(&titles);
        let worst = or_dash(self.worst_severity);
        table.add(&[
            &"overdue",
            &"now",
            &self.overdue_lenders,
            &"-",
            &worst,
            &"-",
            &"-",
        ]);
        for Arrears {
            window,
            calendar_months,
        } in &self.overdue
        {
            table.add(&[
                &"overdue",
                &format!("{} months", window.months),
                &window.lenders,
                &window.overdue_months,
                &or_dash(window.worst_severity),
                &history(window.partial),
                calendar_months,
            ]);
        }
        for (what, windows) in [("applied", &self.applied), ("granted", &self.granted)] {
            for window in windows {
                table.add(&[
                    &what,
                    &counted(window.days, "day"),
                    &window.lenders,
                    &"-",
                    &"-",
                    &history(window.partial),
                    &"-",
                ]);
            }
        }
        write!(f, "{table}")?;
        if self.activity_unknown {
            f.write_str(
                "\napplications and loans are unknown: only `activity check` asks the counter",
            )?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn json_adds_calendar_months() {
        for calendar_months in [Some(0), Some(2)] {
            let overdue = vec![v1::OverdueWindow {
                calendar_months,
                ..Default::default()
            }];
            let message = v1::Attributes {
                overdue,
                ..Default::default()
            };
            let mut expected = json!(Attributes::from(message.clone()));
            expected["overdue"][0]["calendar_months"] = json!(calendar_months);
            assert_eq!(json!(Scorecard::from(message)), expected);
        }
    }
}
