//! One CSV row for each loan, for fitting a scorecard. All attributes are numbers.

use std::io;

use interlock_record::Severity;
use interlock_report::export::as_text;
use interlock_rules::timeline::Attributes;

use crate::loans::Loan;
use crate::score::Score;

/// How to write subjects. In both formats, an apostrophe precedes text that would be a formula.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SubjectFormat {
    /// Otherwise unchanged, so that programs can join on them.
    Plain,
    /// With a tab after text that a spreadsheet would convert to a number or a date.
    Spreadsheet,
}

/// Writes the rows below their header.
pub(crate) struct Writer<W: io::Write> {
    csv: csv::Writer<W>,
    has_comparison: bool,
    format: SubjectFormat,
}

impl<W: io::Write> Writer<W> {
    /// Writes the header, with the columns that `example` has.
    pub(crate) fn new(
        mut out: W,
        example: &Attributes,
        has_comparison: bool,
        format: SubjectFormat,
    ) -> io::Result<Self> {
        // Excel needs the byte-order mark to recognise UTF-8.
        out.write_all("\u{feff}".as_bytes())?;
        let mut titles = ["subject", "applied_at", "amount", "outcome", "measure"]
            .map(str::to_owned)
            .to_vec();
        titles.extend(has_comparison.then(|| "compare_measure".to_owned()));
        visit(example, |name, window, _| {
            titles.push(window.map_or_else(
                || name.to_owned(),
                |(length, unit)| format!("{name}_{length}{unit}"),
            ));
        });
        // Only the subject is text, and `write` quotes it.
        let mut csv = csv::WriterBuilder::new()
            .quote_style(csv::QuoteStyle::Never)
            .from_writer(out);
        csv.write_record(titles)?;
        Ok(Self {
            csv,
            has_comparison,
            format,
        })
    }

    /// `cells` are from [`cells`].
    pub(crate) fn write(&mut self, loan: &Loan, score: Score, cells: &str) -> io::Result<()> {
        let mut subject = as_text(&loan.subject).into_owned();
        if self.format == SubjectFormat::Plain && subject.strip_suffix('\t') == Some(&loan.subject)
        {
            subject.pop();
        }
        // Some spreadsheets also split unquoted text at tabs and semicolons.
        if subject.contains([',', '"', '\t', ';', '\r', '\n']) {
            subject = format!("\"{}\"", subject.replace('"', "\"\""));
        }
        let applied_at = loan.applied_at.to_string();
        let amount = loan.amount.to_string();
        let first = [
            subject.as_str(),
            &applied_at,
            &amount,
            if loan.is_bad { "bad" } else { "good" },
            score.measure.name(),
        ];
        let compared = self.has_comparison.then(|| score.compared.name());
        Ok(self.csv.write_record(
            first
                .into_iter()
                .chain(compared)
                .chain(cells.split_terminator(',')),
        )?)
    }

    pub(crate) fn finish(mut self) -> io::Result<()> {
        self.csv.flush()
    }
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
