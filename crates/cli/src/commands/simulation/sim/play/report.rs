//! The result of a play as text.

use std::fmt;

use interlock_admin::wording::counted;
use interlock_sandbox::play::Report;
use serde::Serialize;

use crate::table::Table;

/// So many differences are shown as text.
const MOST_SHOWN: usize = 50;

#[derive(Serialize)]
#[serde(transparent)]
pub(super) struct Text(pub Report);

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(report) = self;
        writeln!(
            f,
            "{}: {} of {} through {}, seed {}",
            report.scenario,
            counted(report.statements, "statement"),
            counted(report.borrowers, "borrower"),
            counted(report.nodes, "node"),
            report.seed
        )?;
        if report.idle > 0 {
            let idle = counted(report.idle, "dispute or answer");
            writeln!(
                f,
                "{idle} would have meant nothing, and the nodes refused them"
            )?;
        }
        if report.answers > 0 {
            writeln!(
                f,
                "{} by people where a measure waited",
                counted(report.answers, "answer")
            )?;
        }
        writeln!(
            f,
            "at every node: {} announced, {} in force; applied by members: {}",
            report.announced, report.in_force, report.applied
        )?;

        if report.is_alike() {
            return write!(f, "every node decided as in virtual time");
        }

        let mut table = Table::new(&["node", "borrower", "what", "in virtual time", "the node"]);
        for line in report.differences.iter().take(MOST_SHOWN) {
            let cells = [
                &line.node,
                &line.borrower,
                line.what,
                &line.expected,
                &line.node_says,
            ];
            table.row(cells.map(str::to_owned));
        }
        write!(f, "{table}")?;
        let more = report.differences.len().saturating_sub(MOST_SHOWN);
        if more > 0 {
            write!(f, "\n... and {more} more")
        } else {
            Ok(())
        }
    }
}
