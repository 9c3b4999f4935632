//! One CSV row for each loan, for fitting a scorecard. All attributes are numbers.

use std::io;

use interlock_record::{Severity, Time};
use interlock_report::export::as_text;
use interlock_rules::timeline::{Attributes, attributes};

use crate::Backtest;

/// How to write subjects. In both formats, an apostrophe precedes text that would be a formula.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SubjectFormat {
    /// Otherwise unchanged, so that programs can join on them.
    Plain,
    /// With a tab after text that a spreadsheet would convert to a number or a date.
    Spreadsheet,
}

impl Backtest<'_> {
    /// Writes each loan with its measures and attributes as CSV, in the order of their file.
    ///
    /// # Errors
    /// Those of `out`.
    pub fn write_rows(&self, mut out: impl io::Write, format: SubjectFormat) -> io::Result<()> {
        let Some((coverage, kept)) = &self.attributes else {
            return Ok(());
        };
        let of_nobody = |at| attributes(&self.policy, &[], *coverage, at);
        let has_comparison = self.compared.is_some();

        // Excel needs the byte-order mark to recognise UTF-8.
        out.write_all("\u{feff}".as_bytes())?;
        // Only the subject is text, and `subject_cell` quotes it.
        let mut csv = csv::WriterBuilder::new()
            .quote_style(csv::QuoteStyle::Never)
            .from_writer(out);

        let mut titles = ["subject", "applied_at", "amount", "outcome", "measure"]
            .map(str::to_owned)
            .to_vec();
        titles.extend(has_comparison.then(|| "compare_measure".to_owned()));
        visit(&of_nobody(Time::MIN), |name, window, _| {
            titles.push(window.map_or_else(
                || name.to_owned(),
                |(length, unit)| format!("{name}_{length}{unit}"),
            ));
        });
        csv.write_record(titles)?;

        for ((loan, score), kept) in self.loans.all.iter().zip(&self.scores).zip(kept) {
            let first: [&str; 5] = [
                &subject_cell(&loan.subject, format),
                &loan.applied_at.to_string(),
                &loan.amount.to_string(),
                if loan.is_bad { "bad" } else { "good" },
                score.measure.name(),
            ];
            let compared = has_comparison.then(|| score.compared.name());
            let rest: &str = if kept.is_empty() {
                &cells(&of_nobody(loan.applied_at))
            } else {
                kept
            };
            csv.write_record(
                first
                    .into_iter()
                    .chain(compared)
                    .chain(rest.split_terminator(',')),
            )?;
        }
        csv.flush()
    }
}

fn subject_cell(subject: &str, format: SubjectFormat) -> String {
    let mut cell = as_text(subject).into_owned();
    if format == SubjectFormat::Plain && cell.strip_suffix('\t') == Some(subject) {
        cell.pop();
    }
    // Some spreadsheets also split unquoted text at tabs and semicolons.
    if cell.contains([',', '"', '\t', ';', '\r', '\n']) {
        cell = format!("\"{}\"", cell.replace('"', "\"\""));
    }
    cell
}

/// The values of the attributes, each followed by a comma.
pub(crate) fn cells(attributes: &Attributes) -> String {
    let mut text = String::new();
    visit(attributes, |_, _, value| {
        text.extend(value.map(|it| it.to_string()));
        text.push(',');
    });
    text
}

/// Calls `column` with each attribute's name, window and value.
fn visit(it: &Attributes, mut column: impl FnMut(&str, Option<(u32, char)>, Option<u64>)) {
    let severity = |it: Option<Severity>| it.map_or(0, |it| u32::from(it.number()));
    column("risk_points", None, Some(it.risk_points));
    column(
        "days_since_overdue",
        None,
        it.days_since_overdue.map(u64::from),
    );

    let mut count = |name, window, value: u32| column(name, window, Some(value.into()));
    count("overdue_lenders", None, it.overdue_lenders);
    count("worst_severity", None, severity(it.worst_severity));
    count("fraud_lenders", None, it.fraud_lenders);
    count("open_disputes", None, it.open_disputes);
    count("victim_marker", None, it.victim_marker.into());
    count("running_loans", None, it.running_loans);

    for overdue in &it.overdue {
        let window = Some((overdue.months, 'm'));
        count("overdue_lenders", window, overdue.lenders);
        count("overdue_months", window, overdue.overdue_months);
        count("worst_severity", window, severity(overdue.worst_severity));
        count("overdue_partial", window, overdue.partial.into());
    }
    for (names, windows) in [
        (["applied_lenders", "applied_partial"], &it.applied),
        (["granted_lenders", "granted_partial"], &it.granted),
    ] {
        for window in windows {
            count(names[0], Some((window.days, 'd')), window.lenders);
            count(names[1], Some((window.days, 'd')), window.partial.into());
        }
    }

    // New columns go last, because programs may read the others by position.
    for overdue in &it.overdue {
        count(
            "calendar_months",
            Some((overdue.months, 'm')),
            overdue.calendar_months,
        );
    }
    count("repaid_lenders", None, it.repaid_lenders);
}
