//! The outcomes of a file's cases as text: a line each, then all about those that failed.

use std::fmt;

use interlock_admin::wording::{counted, printable};
use interlock_record::Measure;

use super::outcome::{CaseOutcome, Finding};
use crate::table::Table;

/// What is printed of a file.
pub(super) struct Report<'a> {
    pub file: &'a str,
    pub outcomes: &'a [CaseOutcome<'a>],
}

impl fmt::Display for Report<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut table = Table::new(&["", "CASE", "RESULT"]);
        for outcome in self.outcomes {
            let measures = outcome.expect.iter().map(|finding| finding.measure.name());
            let word = if outcome.passed { "ok" } else { "FAILED" };
            table.row([
                word.to_owned(),
                outcome.case.to_owned(),
                measures.collect::<Vec<_>>().join(", "),
            ]);
        }
        writeln!(f, "{table}")?;
        let failed: Vec<_> = self
            .outcomes
            .iter()
            .filter(|outcome| !outcome.passed)
            .collect();
        for outcome in &failed {
            let (case, why) = (printable(outcome.case), printable(outcome.why));
            let why = if why.is_empty() {
                why
            } else {
                format!(" ({why})")
            };
            writeln!(f, "\n{}:{}: {case}{why}", self.file, outcome.line)?;
            outcome
                .expect
                .iter()
                .filter(|finding| !finding.passed)
                .try_for_each(|finding| write!(f, "{finding}"))?;
        }
        let count = counted(self.outcomes.len(), "case");
        match failed.len() {
            0 => write!(f, "\n{}: {count} passed", self.file),
            failed => write!(f, "\n{}: {failed} of {count} FAILED", self.file),
        }
    }
}

impl fmt::Display for Finding<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { at, measure, .. } = self;
        let whose = self
            .view
            .map(|member| format!(" by {member}'s own decision"));
        let whose = whose.unwrap_or_default();
        let stage = if self.effective { " in force" } else { "" };
        let expected = match (self.at_least, self.at_most) {
            (least, most) if least == most => least.to_string(),
            (Measure::None, most) => format!("at most {most}"),
            (least, Measure::Close) => format!("at least {least}"),
            (least, most) => format!("{least} to {most}"),
        };
        write!(
            f,
            "  {at}{whose}: expected {expected}{stage}, got {measure}"
        )?;
        if let Some(since) = self.since {
            let because = printable(&self.because.join(" "));
            write!(f, ", since {since} because of {because}")?;
        }
        writeln!(f)?;
        self.explanation
            .iter()
            .try_for_each(|line| writeln!(f, "    {}", printable(line)))
    }
}
