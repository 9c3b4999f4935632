//! The result of a sweep: each point's benefit and cost, with sharing and acting alone.

use std::collections::BTreeMap;

use interlock_report::gain::FEW_EVENTS;
use interlock_sim::cascade::scenario::Setting;
use interlock_sim::cascade::{Column, NET, Point, Summary, best, points};
use interlock_sim_report::HEADLINE;
use itertools::Itertools as _;
use serde::Serialize;

use super::super::columns::{TradeOff, includes};
use super::super::summary::{MeanReport, number};
use super::files::SweepFiles;
use crate::table::Table;

/// The kinds of harm that are checked beside the cost that a sweep weighs.
const COSTS: [&str; 5] = [
    "honest_refused",
    "wrongful_days_elsewhere",
    "wrongful_measures",
    "induced_defaults",
    "good_troubled",
];

const HOURS_PER_DAY: f64 = 24.0;

/// What a finished sweep prints.
pub(super) struct SweepReport<'a> {
    pub points: Vec<PointReport<'a>>,
    sharing: Vec<Point>,
    weighed: &'a TradeOff,
}

#[derive(Debug, Serialize)]
pub(super) struct PointReport<'a> {
    set: Vec<String>,
    runs: usize,
    contained: Option<f64>,
    wrongful: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    best: Option<bool>,
    contained_column: &'a str,
    wrongful_column: &'a str,
    /// The two figures, and those of the net that are modelled, by name.
    gain: BTreeMap<&'a str, FigureReport>,
}

/// A mean is `None` if no run has a value.
#[derive(Debug, Serialize)]
struct FigureReport {
    alone: Option<MeanReport>,
    sharing: Option<MeanReport>,
    /// Taken run by run, and only for the net.
    #[serde(skip_serializing_if = "Option::is_none")]
    difference: Option<MeanReport>,
}

impl<'a> SweepReport<'a> {
    pub(super) fn of(files: &SweepFiles, weighed: &'a TradeOff, modelled: &[&Column]) -> Self {
        let [sharing, sharing_events, alone, alone_events] = [
            &files.sharing,
            &files.sharing_events,
            &files.alone,
            &files.alone_events,
        ]
        .map(|file| points(&file.rows));
        // Each run's net with sharing, less that of acting alone.
        let runs = files.sharing.rows.iter().zip(&files.alone.rows);
        let over_alone = runs
            .filter_map(|(it, alone)| Some((&it.settings, it.value(NET)? - alone.value(NET)?)))
            .into_group_map();

        let mut headline = Vec::new();
        if includes(modelled, NET) {
            headline.extend(HEADLINE.into_iter().filter(|it| includes(modelled, it)));
        }
        let contained = weighed.contained.as_str();
        let wrongful = weighed.wrongful.as_str();
        let report = |(index, point): (usize, &Point)| {
            let net = over_alone
                .get(&point.settings)
                .and_then(|it| Summary::of(it));
            let figure = |name: &str| {
                let of = |points: &[Point]| points.get(index)?.summary(name).cloned();
                FigureReport {
                    alone: estimate(of(&alone), of(&alone_events)),
                    sharing: estimate(of(&sharing), of(&sharing_events)),
                    difference: if name == NET {
                        estimate(net.clone(), of(&sharing_events))
                    } else {
                        None
                    },
                }
            };
            PointReport {
                set: point.settings.iter().map(ToString::to_string).collect(),
                runs: point.runs,
                contained: point.mean(contained),
                wrongful: point.mean(wrongful),
                best: None,
                contained_column: contained,
                wrongful_column: wrongful,
                gain: [contained, wrongful]
                    .into_iter()
                    .chain(headline.iter().copied())
                    .map(|name| (name, figure(name)))
                    .collect(),
            }
        };
        Self {
            points: sharing.iter().enumerate().map(report).collect(),
            sharing,
            weighed,
        }
    }

    /// Marks the Pareto-optimal points.
    pub(super) fn mark_frontier(&mut self) {
        let best = best(
            &self.sharing,
            &self.weighed.contained,
            &self.weighed.wrongful,
        );
        for (index, point) in self.points.iter_mut().enumerate() {
            point.best = Some(best.contains(&index));
        }
    }

    /// Each figure beside acting alone, with intervals and notes.
    pub(super) fn lines(&self) -> Vec<String> {
        let TradeOff {
            contained,
            wrongful,
        } = self.weighed;
        let mut lines = self.net();
        lines.extend([
            self.table().to_string(),
            format!("(contained: {contained}, wrongful: {wrongful}; means over runs)"),
            "alone: the preceding figure if lenders do not share".to_owned(),
            format!("±: 95% interval, given two or more runs; †: fewer than {FEW_EVENTS} events"),
        ]);
        lines.extend(self.other_costs());
        if !self.points[0].gain.contains_key(NET) {
            lines.push("There is no net, because the scenario has no [cut_off].".to_owned());
        }
        lines
    }

    /// Each point's net and what it is made of, and the points with the highest one.
    fn net(&self) -> Vec<String> {
        if !self.points[0].gain.contains_key(NET) {
            return Vec::new();
        }

        let figures = [
            "prevented",
            "caused",
            "net",
            "over alone",
            "locks",
            "outlasted",
        ];
        let mut table = Table::new(&[&["point"][..], &figures].concat()).right(&figures);
        for point in &self.points {
            let [prevented, caused, net, locks, outlasted] =
                HEADLINE.map(|name| point.gain.get(name)?.sharing.as_ref());
            let over_alone = point.gain[NET].difference.as_ref();
            let days = outlasted.map(|it| it.divided(HOURS_PER_DAY));
            let means = [prevented, caused, net, over_alone, locks, days.as_ref()];
            let cells = means.map(|mean| mean.map_or_else(|| "-".to_owned(), cell));
            table.row([point.set.join(" ")].into_iter().chain(cells));
        }
        vec![
            table.to_string(),
            "net: the losses prevented, less those caused; over alone: less the net without sharing".to_owned(),
            "locks: those that wrongful locks caused in turn; outlasted: their median days after the retraction".to_owned(),
            self.highest_nets().join("\n"),
            String::new(),
        ]
    }

    /// The best policy under each set of assumptions, or the best point if all have the same policy.
    fn highest_nets(&self) -> Vec<String> {
        let is_policy = |it: &&Setting| it.key.split('.').next() == Some("policy");
        let policy = |point: &Point| point.settings.iter().filter(is_policy).join(" ");
        let varies_policy = !self.sharing.iter().map(policy).all_equal();
        let assumptions = |point: &Point| {
            let settings = point.settings.iter();
            settings
                .filter(|it| varies_policy && !is_policy(it))
                .join(" ")
        };

        let highest = |assumed: String| {
            let rivals = self.sharing.iter().filter(|it| assumptions(it) == assumed);
            let nets = rivals.filter_map(|it| Some((it, it.mean(NET)?)));
            let (point, _) = nets.rev().max_by(|one, other| one.1.total_cmp(&other.1))?;
            Some(if assumed.is_empty() {
                let settings = point.settings.iter().join(" ");
                format!("The highest mean net is at {settings}.")
            } else {
                format!(
                    "With {assumed}, the highest mean net is at {}.",
                    policy(point)
                )
            })
        };
        let assumed = self.sharing.iter().map(assumptions).unique();
        assumed.filter_map(highest).collect()
    }

    fn table(&self) -> Table {
        let figures = ["contained", "alone", "wrongful", "alone"];
        let titles = [&["point", "runs"][..], &figures, &["best"]].concat();
        let mut table = Table::new(&titles).right(&["runs"]).right(&figures);
        for point in &self.points {
            let mut row = vec![point.set.join(" "), point.runs.to_string()];
            for column in [point.contained_column, point.wrongful_column] {
                let figure = &point.gain[column];
                for mean in [&figure.sharing, &figure.alone] {
                    row.push(mean.as_ref().map_or_else(|| "-".to_owned(), cell));
                }
            }
            row.push(if point.best == Some(true) { "best" } else { "" }.to_owned());
            table.row(row);
        }
        table
    }

    /// Says if a point that is ruled out does less of another kind of harm than all the best ones.
    fn other_costs(&self) -> Option<String> {
        let cost = COSTS.into_iter().find(|cost| {
            let least = |is_best: bool| {
                let all = self.points.iter().zip(&self.sharing);
                let chosen = all.filter(|(report, _)| report.best == Some(is_best));
                chosen
                    .filter_map(|(_, point)| point.mean(cost))
                    .reduce(f64::min)
            };
            least(false)
                .zip(least(true))
                .is_some_and(|(ruled_out, kept)| ruled_out < kept)
        })?;
        Some(format!(
            "A point that is ruled out does less harm by --wrongful {cost}."
        ))
    }
}

#[expect(
    clippy::cast_precision_loss,
    reason = "there are at most a million runs"
)]
fn estimate(values: Option<Summary>, events: Option<Summary>) -> Option<MeanReport> {
    let (values, events) = values.zip(events)?;
    let (low, high) = (values.runs > 1)
        .then_some((values.mean.low, values.mean.high))
        .unzip();
    let few_events = (events.mean.value * events.runs as f64).round() < FEW_EVENTS as f64;
    Some(MeanReport {
        value: values.mean.value,
        low,
        high,
        few_events,
    })
}

fn cell(mean: &MeanReport) -> String {
    let margin = mean
        .high
        .map(|high| high - mean.value)
        .filter(|it| *it > 0.0);
    let margin = margin.map_or_else(String::new, |it| format!(" ±{}", number(it)));
    format!(
        "{}{margin}{}",
        number(mean.value),
        if mean.few_events { " †" } else { "" }
    )
}
