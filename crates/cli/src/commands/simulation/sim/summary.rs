//! What runs came to, for people and for programs.

use std::collections::BTreeMap;
use std::fmt;

use interlock_sim::cascade::output::Row;
use interlock_sim::cascade::{Estimate, QUANTILES, Scenario, Summary, Topic, columns};
use serde::Serialize;

use crate::output::printable;
use crate::screen;
use crate::table::Table;

/// What stands where no run has a value.
const NO_VALUE: &str = "-";
const NOT_MODELLED: &str = "not modelled";

/// What the runs of a scenario came to.
#[derive(Debug, Serialize)]
pub(super) struct Report {
    scenario: String,
    /// The value of `--policy`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub policy: Option<String>,
    seed: u64,
    reps: u32,
    #[serde(skip)]
    topic: Topic,
    #[serde(skip)]
    has_draws: bool,
    columns: BTreeMap<&'static str, ColumnReport>,
}

#[derive(Debug, Serialize)]
struct ColumnReport {
    unit: &'static str,
    about: &'static str,
    /// How many runs have a value.
    runs: usize,
    /// None where no run has a value.
    mean: Option<EstimateReport>,
    quantiles: BTreeMap<String, EstimateReport>,
}

#[derive(Debug, Serialize)]
struct EstimateReport {
    value: f64,
    low: f64,
    high: f64,
}

impl From<Estimate> for EstimateReport {
    fn from(estimate: Estimate) -> Self {
        Self { value: estimate.value, low: estimate.low, high: estimate.high }
    }
}

impl Report {
    /// What the rows of one scenario say.
    pub(super) fn of(scenario: &Scenario, seed: u64, reps: u32, rows: &[Row]) -> Self {
        let topic = scenario.topic();
        let columns = columns(topic).iter().enumerate().map(|(index, column)| {
            let values: Vec<f64> =
                rows.iter().filter_map(|row| row.values.get(index)?.number()).collect();
            let summary = Summary::of(&values);
            let quantiles =
                summary.iter().flat_map(|summary| QUANTILES.iter().zip(summary.quantiles));
            let report = ColumnReport {
                unit: column.unit,
                about: column.about,
                runs: values.len(),
                quantiles: quantiles
                    .map(|(q, estimate)| (q.to_string(), estimate.into()))
                    .collect(),
                mean: summary.map(|summary| summary.mean.into()),
            };
            (column.name, report)
        });
        Self {
            scenario: scenario.name.clone(),
            policy: None,
            seed,
            reps,
            topic,
            has_draws: scenario.has_draws(),
            columns: columns.collect(),
        }
    }

    /// Whether a column is shown as not modelled. A terminal does not show a zero for losses that the scenario lacks.
    fn is_unmodelled(&self, name: &str) -> bool {
        let is_about_draws = ["draws", "amount_tried", "amount_contained"].contains(&name);
        is_about_draws && !self.has_draws && screen::is_for_people()
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let runs = if self.reps == 1 { "1 run".to_owned() } else { format!("{} runs", self.reps) };
        let policy = self.policy.as_ref().map(|it| format!(" under {}", printable(it)));
        writeln!(f, "{}{}: {runs}, seed {}", self.scenario, policy.unwrap_or_default(), self.seed)?;
        let columns = columns(self.topic).iter().filter_map(|column| {
            let report = self.columns.get(column.name)?;
            Some((column.name, report))
        });
        if self.reps == 1 {
            let mut table =
                Table::new(&["column", "value", "unit", "what it says"]).right(&["value"]);
            for (name, report) in columns {
                let value = match &report.mean {
                    _ if self.is_unmodelled(name) => NOT_MODELLED.to_owned(),
                    Some(mean) => number(mean.value),
                    None => NO_VALUE.to_owned(),
                };
                let cells = [name, &value, report.unit, &description(report.about)];
                table.row(cells.map(str::to_owned));
            }
            return write!(f, "{table}");
        }
        let numbers = ["mean", "95 % interval", "median", "its interval", "5 %", "95 %", "runs"];
        let titles: Vec<&str> = ["column"].into_iter().chain(numbers).chain(["unit"]).collect();
        let mut table = Table::new(&titles).right(&numbers);
        for (name, report) in columns {
            let mut cells = vec![name.to_owned()];
            let mut quantiles = report.quantiles.values();
            let found = (&report.mean, quantiles.next(), quantiles.next(), quantiles.next());
            match found {
                _ if self.is_unmodelled(name) => {
                    cells.push(NOT_MODELLED.to_owned());
                    cells.extend(std::iter::repeat_n(NO_VALUE.to_owned(), 5));
                }
                (Some(mean), Some(least), Some(median), Some(most)) => {
                    for estimate in [mean, median] {
                        cells.extend([number(estimate.value), interval(estimate)]);
                    }
                    cells.extend([least, most].map(|estimate| number(estimate.value)));
                }
                _ => cells.extend(std::iter::repeat_n(NO_VALUE.to_owned(), 6)),
            }
            cells.push(report.runs.to_string());
            cells.push(report.unit.to_owned());
            table.row(cells);
        }
        write!(f, "{table}")?;
        let note = "-o json has the intervals of the 5 % and 95 % quantiles, too; one run alone says what the columns mean";
        write!(f, "\n({note})")
    }
}

/// A column's description in the glossary's words for people, and as released for programs.
fn description(about: &str) -> String {
    const WORDS: [(&str, &str); 6] = [
        ("of whom this was the gravest", "for whom this was the most severe"),
        ("objections", "disputes"),
        ("brought about", "triggered"),
        ("took back", "retracted"),
        ("taken back", "retracted"),
        ("the greatest", "the maximum"),
    ];
    let words = WORDS.iter().filter(|_| screen::is_for_people());
    words.fold(about.to_owned(), |about, (released, word)| about.replace(released, word))
}

fn interval(estimate: &EstimateReport) -> String {
    format!("{} to {}", number(estimate.low), number(estimate.high))
}

/// A number as it is read best.
pub(super) fn number(number: f64) -> String {
    let size = number.abs();
    if number.fract() == 0.0 || size >= 1_000.0 {
        format!("{number:.0}")
    } else if size >= 1.0 {
        format!("{number:.2}")
    } else {
        format!("{number:.4}")
    }
}
