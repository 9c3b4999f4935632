//! What a lender gains by sharing, and who is harmed: the names of the figures, and the layout that the
//! simulator, the back-test and a lender's own results have in common.
#![expect(clippy::cast_precision_loss, reason = "shares are only displayed")]

use std::collections::BTreeMap;
use std::fmt::Display;

use askama::Template;
use interlock_i18n::{Language, Message, msg};
use serde::Serialize;

use crate::Source;
use crate::chart::Figures;
use crate::document::{source_facts, source_warnings};

/// A figure that rests on fewer events than this is [`marked`].
pub const FEW_EVENTS: u64 = 30;

/// A figure that is compared between acting alone and sharing. A warning is `REVIEW` or more severe.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Figure {
    /// The share of the money at risk that was not paid out.
    LossPrevented,
    /// Applications that met a warning.
    ApplicationsWarned,
    /// Bad loans that met a warning.
    BadWarned,
    /// Good borrowers who met a warning.
    GoodTroubled,
    /// Good borrowers who met exactly `REVIEW`.
    GoodQuestioned,
    /// Restrictions that the borrower did not deserve.
    WrongfulMeasures,
    /// Defaults by people who would have paid if they had not been cut off.
    InducedDefaults,
}

/// A count out of a total.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Share {
    /// The cases that meet a definition.
    pub count: u64,
    /// All cases.
    pub of: u64,
}

/// The same cases, counted with a lender's own evidence and with everybody's. Its JSON adds `intervals`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(into = "ComparedCountsJson")]
pub struct ComparedCounts {
    /// All cases.
    pub of: u64,
    /// Those that meet the definition when the lender acts alone.
    pub alone: u64,
    /// Those that meet it with sharing.
    pub sharing: u64,
    /// Those that meet it with sharing and not alone. This can exceed `sharing - alone`.
    pub only_sharing: u64,
}

/// A label and its cells. A label without cells is the heading of the following rows.
pub type Row = (Message, Vec<Message>);

/// A table of a [`Report`].
#[derive(Debug)]
pub struct Table {
    /// What it shows.
    pub heading: Message,
    /// The titles of the columns after the labels.
    pub titles: Vec<Message>,
    /// Without any, the table is left out.
    pub rows: Vec<Row>,
    /// Explanations below the table.
    pub notes: Vec<Message>,
}

/// A report, in reading order and in no language yet.
#[derive(Debug)]
pub struct Report {
    /// Labelled values that identify it, such as the lender and the period.
    pub facts: Vec<(Message, Message)>,
    /// Reasons to distrust the figures.
    pub warnings: Vec<Message>,
    /// The result, in paragraphs.
    pub answer: Vec<Message>,
    /// Acting alone beside sharing.
    pub comparison: Table,
    /// Further tables.
    pub details: Vec<Table>,
    /// What the figures depend on.
    pub assumptions: Vec<Message>,
}

#[derive(Serialize)]
struct ComparedCountsJson {
    of: u64,
    alone: u64,
    sharing: u64,
    only_sharing: u64,
    intervals: BTreeMap<&'static str, Option<(f64, f64)>>,
}

#[derive(Template)]
#[template(path = "gain.html")]
struct Body<'a> {
    language: Language,
    report: &'a Report,
    tables: Vec<(&'a Table, Figures)>,
    charts: &'a dyn Display,
}

impl Figure {
    /// Its name in JSON, in CSV and on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::LossPrevented => "loss_prevented",
            Self::ApplicationsWarned => "applications_warned",
            Self::BadWarned => "bad_warned",
            Self::GoodTroubled => "good_troubled",
            Self::GoodQuestioned => "good_questioned",
            Self::WrongfulMeasures => "wrongful_measures",
            Self::InducedDefaults => "induced_defaults",
        }
    }

    /// Its name in a report.
    pub fn label(self) -> Message {
        match self {
            Self::LossPrevented => msg!(gain_loss_prevented),
            Self::ApplicationsWarned => msg!(gain_applications_warned),
            Self::BadWarned => msg!(gain_bad_warned),
            Self::GoodTroubled => msg!(gain_good_troubled),
            Self::GoodQuestioned => msg!(gain_good_questioned),
            Self::WrongfulMeasures => msg!(gain_wrongful_measures),
            Self::InducedDefaults => msg!(gain_induced_defaults),
        }
    }
}

impl Share {
    /// The 95% Wilson score interval, within 0 to 1, or `None` if there are no cases.
    pub fn interval(self) -> Option<(f64, f64)> {
        /// The 97.5% point of the normal distribution.
        const Z: f64 = 1.959_964;
        let of = self.of as f64;
        let lower_end = |count: u64| {
            if count == 0 {
                return 0.0;
            }
            let count = count as f64;
            let margin = Z * (count * (of - count) / of + Z * Z / 4.0).sqrt();
            (count + Z * Z / 2.0 - margin) / (of + Z * Z)
        };
        let others = self.of.saturating_sub(self.count);
        (self.of > 0).then(|| (lower_end(self.count), 1.0 - lower_end(others)))
    }

    /// For example, "12 of 80, 15% (9–24%) †". A narrower interval gets more decimals.
    pub fn cell(self) -> Message {
        let Some((low, high)) = self.interval() else {
            return msg!(gain_no_cases);
        };
        let decimals = [5e-2, 5e-3, 5e-4, 5e-5]
            .iter()
            .filter(|it| high - low < **it)
            .count();
        let [percent, low, high] = [self.count as f64 / self.of as f64, low, high]
            .map(|share| format!("{:.decimals$}", 100.0 * share));
        let [count, of] = [self.count, self.of].map(grouped);
        marked(msg!(gain_share, count, of, percent, low, high), self.count)
    }
}

impl From<ComparedCounts> for ComparedCountsJson {
    fn from(
        ComparedCounts {
            of,
            alone,
            sharing,
            only_sharing,
        }: ComparedCounts,
    ) -> Self {
        let counts = [
            ("alone", alone),
            ("sharing", sharing),
            ("only_sharing", only_sharing),
        ];
        let intervals = counts
            .map(|(name, count)| (name, Share { count, of }.interval()))
            .into();
        Self {
            of,
            alone,
            sharing,
            only_sharing,
            intervals,
        }
    }
}

impl ComparedCounts {
    /// A row for [`Table::paired`].
    pub fn row(self, figure: Figure) -> Row {
        (figure.label(), self.cells())
    }

    pub(crate) fn cells(self) -> Vec<Message> {
        let counts = [self.alone, self.sharing, self.only_sharing];
        counts
            .map(|count| Share { count, of: self.of }.cell())
            .into()
    }
}

impl Table {
    /// The comparison of counted cases: acting alone, sharing, and only with sharing.
    pub fn paired(rows: Vec<Row>) -> Self {
        Self {
            heading: msg!(gain_comparison),
            titles: vec![
                msg!(gain_alone),
                msg!(gain_sharing),
                msg!(gain_only_sharing),
            ],
            rows,
            notes: vec![
                msg!(gain_note_terms),
                msg!(gain_note_shares),
                msg!(gain_note_few_events, events = FEW_EVENTS),
            ],
        }
    }

    /// Its titles and rows as an HTML table.
    pub fn figures(&self, language: Language) -> Figures {
        let line = |label: &Message, cells: &[Message]| -> Vec<String> {
            std::iter::once(label)
                .chain(cells)
                .map(|it| it.text(language))
                .collect()
        };
        Figures {
            titles: line(&msg!(gain_item), &self.titles),
            rows: self
                .rows
                .iter()
                .map(|(label, cells)| line(label, cells))
                .collect(),
        }
    }
}

impl Report {
    /// Begins the report with where and when it was made, and with the node's problems.
    #[must_use]
    pub fn with_source(self, source: &Source) -> Self {
        Self {
            facts: [source_facts(source), self.facts].concat(),
            warnings: [source_warnings(source), self.warnings].concat(),
            ..self
        }
    }

    /// The tables that have rows, in reading order.
    pub fn tables(&self) -> impl Iterator<Item = &Table> {
        std::iter::once(&self.comparison)
            .chain(&self.details)
            .filter(|it| !it.rows.is_empty())
    }

    /// An HTML fragment without inline styles. `charts` is trusted HTML, and precedes the assumptions.
    pub fn body(&self, language: Language, charts: &dyn Display) -> String {
        let tables = self
            .tables()
            .map(|table| (table, table.figures(language)))
            .collect();

        Body {
            language,
            report: self,
            tables,
            charts,
        }
        .to_string()
    }
}

impl Body<'_> {
    fn say(&self, message: &Message) -> String {
        message.text(self.language)
    }
}

/// The value, followed by a dagger if it rests on fewer than [`FEW_EVENTS`] events.
pub fn marked(value: Message, events: u64) -> Message {
    if events < FEW_EVENTS {
        msg!(gain_few_events, value)
    } else {
        value
    }
}

/// A whole number with commas between its thousands.
pub fn grouped(number: impl Display) -> String {
    let mut text = number.to_string();
    let first = usize::from(text.starts_with('-'));
    for at in (first + 1..text.len()).rev().skip(2).step_by(3) {
        text.insert(at, ',');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_has_a_wilson_interval_and_marks_few_events() {
        for (count, of, expected) in [
            (0, 0, "no cases"),
            (0, 10, "0 of 10, 0% (0–28%) †"),
            (12, 80, "12 of 80, 15% (9–24%) †"),
            (29, 29, "29 of 29, 100% (88–100%) †"),
            (30, 100, "30 of 100, 30% (22–40%)"),
            (3, 10_000, "3 of 10,000, 0.03% (0.01–0.09%) †"),
        ] {
            assert_eq!(Share { count, of }.cell().text(Language::English), expected);
        }
        let json = serde_json::json!(ComparedCounts {
            of: 9,
            alone: 0,
            sharing: 9,
            only_sharing: 9
        });
        assert_eq!(json["sharing"], 9);
        assert_eq!(json["intervals"]["alone"][0], 0.0);
        assert_eq!(json["intervals"]["sharing"][1], 1.0);
    }

    #[test]
    fn the_body_escapes_everything_but_charts_and_omits_empty_tables() {
        let text = || Message::verbatim("<i>");
        let table = |rows| Table {
            heading: text(),
            titles: vec![text()],
            rows,
            notes: vec![text()],
        };
        let report = Report {
            facts: vec![(text(), text())],
            warnings: vec![text()],
            answer: vec![text()],
            comparison: table(vec![(text(), vec![text()])]),
            details: vec![table(Vec::new())],
            assumptions: vec![text()],
        };
        let body = report.body(Language::English, &"<svg/>");
        assert_eq!(
            ["<i>", "<svg/>", "<table>"].map(|it| body.matches(it).count()),
            [0, 1, 1]
        );
    }
}
