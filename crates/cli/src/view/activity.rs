//! Counts of applications and loans as text.

use std::fmt;

use interlock_client::view::{ActivityView, SeenView};

use super::{Render, time_or_dash};
use crate::output::counted;
use crate::table::Table;

impl Render for SeenView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lenders = counted(self.lenders as usize, "lender");
        let loans = counted(self.loans as usize, "running loan");
        write!(f, "asked {lenders} within {}, {loans}", self.within)
    }
}

/// What was counted, and what it comes to.
#[derive(Debug)]
pub(crate) struct ActivityTable<'a> {
    pub seen: &'a SeenView,
    pub rules: &'a [ActivityView],
}

impl fmt::Display for ActivityTable<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.seen.lenders + self.seen.loans == 0 {
            return Ok(());
        }
        let titles = ["MEASURE", "COUNTS", "WITHIN", "LENDERS", "OF", "UNTIL"];
        let mut table = Table::new(&titles).right(&["LENDERS", "OF"]).indented(2);
        for rule in self.rules {
            table.row([
                rule.measure.to_string(),
                rule.kind.to_string(),
                rule.within.to_string(),
                rule.counted.to_string(),
                rule.lenders.to_string(),
                time_or_dash(rule.until),
            ]);
        }
        writeln!(f, "\napplications and loans: {}", self.seen.shown())?;
        if table.is_empty() { Ok(()) } else { writeln!(f, "{table}") }
    }
}
