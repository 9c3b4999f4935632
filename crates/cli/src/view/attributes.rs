//! Scorecard attributes as tables.

use std::fmt;

use interlock_admin::wording::{counted, or_dash};
use interlock_client::view::Attributes;

use super::Render;
use crate::table::Table;

impl Render for Attributes {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let history = |partial| if partial { "partial" } else { "complete" };

        let Self {
            risk_points,
            fraud_lenders,
            open_disputes,
            ..
        } = self;
        let known = |it: Option<u32>| it.map_or_else(|| "unknown".to_owned(), |it| it.to_string());
        let running_loans = known(self.known_running_loans);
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
        for window in &self.overdue {
            table.add(&[
                &"overdue",
                &format!("{} months", window.months),
                &window.lenders,
                &window.overdue_months,
                &or_dash(window.worst_severity),
                &history(window.partial),
                &window.calendar_months,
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
    use interlock_wire::v1;
    use serde_json::json;

    use super::*;

    #[test]
    fn json_has_calendar_months() {
        for calendar_months in [Some(0), Some(2)] {
            let overdue = vec![v1::OverdueWindow {
                calendar_months,
                ..Default::default()
            }];
            let message = v1::Attributes {
                overdue,
                ..Default::default()
            };
            let json = json!(Attributes::from(message));
            assert_eq!(
                json["overdue"][0]["calendar_months"],
                json!(calendar_months)
            );
        }
    }
}
