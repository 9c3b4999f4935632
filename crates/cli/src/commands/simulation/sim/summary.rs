//! What runs came to, for people and for programs.

use std::collections::BTreeMap;
use std::fmt;

use interlock_admin::wording::printable;
use interlock_report::gain::{FEW_EVENTS, Figure};
use interlock_sim::cascade::output::Row;
use interlock_sim::cascade::scenario::Assumption;
use interlock_sim::cascade::{Column, Estimate, QUANTILES, Runs, Scenario, points};
use interlock_sim_report::{COMPARED, FigureMean, HEADLINE, Outcome, PairedRuns};
use itertools::Itertools as _;
use serde::Serialize;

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
    policy: Option<String>,
    seed: u64,
    reps: u32,
    #[serde(skip)]
    order: Vec<&'static Column>,
    columns: BTreeMap<&'static str, ColumnReport>,
    gain: GainReport,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    sensitivity: Vec<VariationReport>,
}

/// The compared figures by name. One that is not modelled, or that no run has, is null.
type GainReport = BTreeMap<&'static str, Option<ComparisonReport>>;

#[derive(Debug, Serialize)]
struct ComparisonReport {
    alone: MeanReport,
    sharing: MeanReport,
    difference: MeanReport,
}

#[derive(Debug, Serialize)]
pub(super) struct MeanReport {
    pub value: f64,
    pub low: Option<f64>,
    pub high: Option<f64>,
    pub few_events: bool,
}

#[derive(Debug, Serialize)]
struct VariationReport {
    assumption: &'static str,
    value: u64,
    gain: Option<GainReport>,
}

#[derive(Debug, Serialize)]
struct ColumnReport {
    unit: &'static str,
    about: &'static str,
    /// How many runs have a value.
    runs: usize,
    /// None where no run has a value.
    mean: Option<Estimate>,
    quantiles: BTreeMap<String, Estimate>,
    #[serde(skip_serializing_if = "Option::is_none")]
    few_events: Option<bool>,
    #[serde(skip)]
    is_shown_as_unmodelled: bool,
}

impl MeanReport {
    /// The same in a unit that is `divisor` times as large.
    pub(super) fn divided(&self, divisor: f64) -> Self {
        Self {
            value: self.value / divisor,
            low: self.low.map(|it| it / divisor),
            high: self.high.map(|it| it / divisor),
            few_events: self.few_events,
        }
    }
}

impl Report {
    /// What the rows of one scenario say.
    pub(super) fn of(
        policy: Option<String>,
        scenario: &Scenario,
        runs: &Runs,
        rows: &[Row],
        outcome: &Outcome,
    ) -> Self {
        let Runs { seed, reps, .. } = *runs;
        let point = points(rows).remove(0);
        let columns = point
            .columns
            .iter()
            .zip(point.summaries)
            .map(|(column, summary)| {
                let quantiles = summary
                    .iter()
                    .flat_map(|summary| QUANTILES.iter().zip(summary.quantiles));
                let few_events = outcome.mean(column.name).map(|it| it.events < FEW_EVENTS);

                let report = ColumnReport {
                    unit: column.unit,
                    about: column.about,
                    runs: summary.as_ref().map_or(0, |it| it.runs),
                    quantiles: quantiles
                        .map(|(q, estimate)| (q.to_string(), estimate))
                        .collect(),
                    mean: summary.map(|summary| summary.mean),
                    few_events,
                    is_shown_as_unmodelled: !column.is_modelled(scenario),
                };
                (column.name, report)
            });

        Self {
            scenario: scenario.name.clone(),
            policy,
            seed,
            reps,
            columns: columns.collect(),
            order: point.columns,
            gain: gain(&outcome.stated),
            sensitivity: outcome.varied.iter().map(variation).collect(),
        }
    }
}

impl ColumnReport {
    fn marked(&self, value: f64) -> String {
        let mark = if self.few_events == Some(true) {
            " †"
        } else {
            ""
        };
        format!("{}{mark}", number(value))
    }
}

fn gain(runs: &PairedRuns) -> GainReport {
    let comparison = |means: [FigureMean; 3]| {
        let [alone, sharing, difference] = means.map(|mean| {
            let (low, high) = mean.interval.unzip();
            MeanReport {
                value: mean.value,
                low,
                high,
                few_events: mean.events < FEW_EVENTS,
            }
        });
        ComparisonReport {
            alone,
            sharing,
            difference,
        }
    };
    let names = COMPARED.map(Figure::name).into_iter().chain(HEADLINE);
    names
        .map(|name| (name, runs.compare(name).map(comparison)))
        .collect()
}

fn variation((assumption, runs): &(Assumption, Option<PairedRuns>)) -> VariationReport {
    let (assumption, value) = match *assumption {
        Assumption::ProofStopsPpm(value) => ("proof_stops_ppm", value),
        Assumption::NoticePercent(value) => ("notice_percent", value),
        Assumption::TogetherPpm(value) => ("together_ppm", value),
        Assumption::DependentPpm(value) => ("defaults_ppm", value),
    };
    VariationReport {
        assumption,
        value,
        gain: runs.as_ref().map(gain),
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let runs = if self.reps == 1 {
            "1 run".to_owned()
        } else {
            format!("{} runs", self.reps)
        };
        let policy = self
            .policy
            .as_ref()
            .map_or_default(|it| format!(" under {}", printable(it)));
        writeln!(f, "{}{policy}: {runs}, seed {}", self.scenario, self.seed)?;

        let columns = self
            .order
            .iter()
            .map(|it| (it.name, &self.columns[it.name]));
        if self.reps == 1 {
            let mut table =
                Table::new(&["column", "value", "unit", "what it says"]).right(&["value"]);
            for (name, report) in columns {
                let value = match &report.mean {
                    _ if report.is_shown_as_unmodelled => NOT_MODELLED.to_owned(),
                    Some(mean) => report.marked(mean.value),
                    None => NO_VALUE.to_owned(),
                };
                let cells = [name, &value, report.unit, report.about];
                table.row(cells.map(str::to_owned));
            }
            return write!(f, "{table}");
        }

        let numbers = [
            "mean",
            "95 % interval",
            "median",
            "its interval",
            "5 %",
            "95 %",
            "runs",
        ];
        let titles = [&["column"][..], &numbers, &["unit"]].concat();
        let mut table = Table::new(&titles).right(&numbers);

        for (name, report) in columns {
            let mut cells = vec![name.to_owned()];
            match (&report.mean, report.quantiles.values().collect_array::<3>()) {
                _ if report.is_shown_as_unmodelled => cells.push(NOT_MODELLED.to_owned()),
                (Some(mean), Some([least, median, most])) => {
                    for estimate in [mean, median] {
                        cells.extend([report.marked(estimate.value), interval(estimate)]);
                    }
                    cells.extend([least, most].map(|estimate| number(estimate.value)));
                }
                _ => {}
            }
            // The name and six figures. The runs and the unit follow.
            cells.resize(numbers.len(), NO_VALUE.to_owned());
            cells.push(report.runs.to_string());
            cells.push(report.unit.to_owned());
            table.row(cells);
        }

        write!(f, "{table}")?;
        let note = "-o json has the intervals of the 5 % and 95 % quantiles, too; one run alone says what the columns mean";
        write!(f, "\n({note})")
    }
}

fn interval(estimate: &Estimate) -> String {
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
