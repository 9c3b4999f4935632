//! Counts of applications and loans as text.

use std::fmt;

use interlock_admin::wording::counted;
use interlock_client::explanation::shared_counts;
use interlock_client::view::{
    ActivityView, ExplanationView, LastCheckView, SeenView, SharedIdentifierView,
};
use interlock_i18n::Language;

use super::{Render, time_or_dash};
use crate::table::Table;

impl Render for SeenView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lenders = counted(self.lenders as usize, "lender");
        let loans = counted(self.loans as usize, "running loan");
        write!(f, "applied to {lenders} within {}, {loans}", self.within)
    }
}

impl Render for Option<SeenView> {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Some(seen) => seen.render(f),
            None => f.write_str("applications and loans are unknown"),
        }
    }
}

/// A table with a final newline, or nothing.
impl Render for Vec<ActivityView> {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let titles = [
            "MEASURE",
            "COUNTS",
            "WITHIN",
            "LENDERS",
            "THRESHOLD",
            "UNTIL",
        ];
        let mut table = Table::new(&titles)
            .right(&["LENDERS", "THRESHOLD"])
            .indented(2);
        for rule in self {
            table.add(&[
                &rule.measure,
                &rule.kind,
                &rule.within,
                &rule.counted,
                &rule.lenders,
                &time_or_dash(rule.until),
            ]);
        }
        if table.is_empty() {
            Ok(())
        } else {
            writeln!(f, "{table}")
        }
    }
}

impl Render for LastCheckView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let at = time_or_dash(self.at);
        let check = if self.drawdown {
            "drawdown check"
        } else {
            "check"
        };
        let Some(seen) = self.seen else {
            return writeln!(f, "\nlast {check}, {at}: from flags alone");
        };
        writeln!(
            f,
            "\nlast {check}, {at}: {}; {}",
            self.measure,
            seen.shown()
        )?;
        let shared = self
            .shared_identifiers
            .iter()
            .map(|it| (it.id_type.to_string(), it));
        write!(
            f,
            "{}{}",
            self.activities.shown(),
            SharedTables(shared.collect())
        )
    }
}

/// The activity in the feeds, and the rules that it meets.
#[derive(Debug)]
pub(crate) struct ActivityTable<'a>(pub &'a ExplanationView);

impl fmt::Display for ActivityTable<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ExplanationView {
            counts: seen,
            activities,
            ..
        } = self.0;
        match seen {
            Some(SeenView {
                lenders: 0,
                loans: 0,
                ..
            }) => return Ok(()),
            Some(seen) => writeln!(f, "\napplications and loans: {}", seen.shown())?,
            None if activities.is_empty() => return Ok(()),
            None => writeln!(
                f,
                "\napplications and loans from before the switch to the counter:"
            )?,
        }
        activities.render(f)
    }
}

/// The other users of phones, cards and devices, each with a label.
#[derive(Debug)]
pub(crate) struct SharedTables<'a>(pub Vec<(String, &'a SharedIdentifierView)>);

impl fmt::Display for SharedTables<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (
            label,
            SharedIdentifierView {
                windows, review, ..
            },
        ) in &self.0
        {
            if windows.iter().all(|it| it.counts.is_none()) {
                writeln!(f, "other users of {label}: fewer than 3")?;
                continue;
            }
            let titles = ["WITHIN", "PEOPLE", "LENDERS", "DEFAULTED"];
            let mut table = Table::new(&titles).right(&titles[1..]).indented(2);
            for window in windows {
                let [people, lenders, defaulted] =
                    shared_counts(window).map(|it| it.text(Language::English));
                table.row([counted(window.days, "day"), people, lenders, defaulted]);
            }
            let result = if *review { " enough for REVIEW" } else { "" };
            writeln!(f, "other users of {label}:{result}\n{table}")?;
        }
        Ok(())
    }
}
