//! Years of steady load in accelerated time, on the engine, the store and the destroyer of one node.
//! Shows which costs level off once retention has set in, and what still grows on disk.

mod load;
mod node;

use std::path::PathBuf;

use anyhow::bail;
use clap::Args;
use interlock_engine::ledger::Column;

use crate::harness::samples::{Row, print_table};
use crate::plots::years::{Series, over_years};
use load::Load;
use node::{Node, Sample};

const DAYS_PER_SAMPLE: u16 = 73;
const SAMPLES_PER_YEAR: usize = 5;
/// Before each sample, the store is purged after each of this many days, as a node does every day.
const DAILY_PURGES: u16 = 4;
/// At other times it is purged at this interval, which keeps the run short.
const PURGE_EVERY_DAYS: u16 = 14;
/// A cost is flat if its mean in the last year is at most this many times that of its base year.
const FLAT: f64 = 1.3;
/// Columns that grow by less than this share of the total are not listed.
const LEAST_GROWTH: f64 = 0.005;
const MB: f64 = 1e6;

/// Years of steady load with one year of retention.
#[derive(Debug, Args)]
pub(crate) struct Years {
    /// How many years to simulate.
    #[arg(long = "years", default_value_t = 5, value_parser = clap::value_parser!(u16).range(5..=50))]
    length: u16,
    /// Flags per member and day. Loans and withdrawals are in proportion.
    #[arg(long, default_value_t = 6, value_parser = clap::value_parser!(u64).range(2..=100))]
    flags: u64,
    /// Draw the results into this file, as SVG.
    #[arg(long, value_name = "FILE")]
    plot: Option<PathBuf>,
    /// A directory for the store: on a disk, not in memory.
    #[arg(long, value_name = "DIR")]
    directory: PathBuf,
}

/// One of the measured quantities.
struct Measure {
    name: &'static str,
    unit: &'static str,
    must_be_flat: bool,
    /// The first year in which everything that it depends on is destroyed as fast as it arrives.
    base_year: usize,
    of: fn(&Sample) -> f64,
}

const MEASURES: [Measure; 6] = [
    Measure {
        name: "Disk",
        unit: "MB",
        must_be_flat: false,
        base_year: 3,
        of: |it| it.disk() as f64 / MB,
    },
    Measure {
        name: "Memory",
        unit: "MB",
        must_be_flat: true,
        base_year: 3,
        of: |it| it.memory as f64 / MB,
    },
    Measure {
        name: "Start",
        unit: "CPU ms",
        must_be_flat: true,
        base_year: 3,
        of: |it| it.start * 1e3,
    },
    Measure {
        name: "Look-up",
        unit: "CPU us",
        must_be_flat: true,
        base_year: 3,
        of: |it| it.lookup * 1e6,
    },
    Measure {
        name: "Writer",
        unit: "CPU ms/day",
        must_be_flat: true,
        base_year: 3,
        of: |it| it.writer * 1e3,
    },
    Measure {
        name: "Store rewritten by purges",
        unit: "MB/day",
        must_be_flat: true,
        // Loans are kept for 1,130 days, so their records are first purged in the fourth year.
        base_year: 4,
        of: |it| it.rewritten / MB,
    },
];

impl Years {
    pub(crate) fn run(self) -> anyhow::Result<Vec<Row>> {
        let consortium = load::consortium();
        let mut load = Load::new(&consortium, self.flags);
        let mut node = Node::open(&consortium, &self.directory)?;
        let mut samples = Vec::new();
        for day in 1..=self.length * 365 {
            load.run_day(day, &mut node)?;
            let until_sample = day.next_multiple_of(DAYS_PER_SAMPLE) - day;
            if until_sample == DAILY_PURGES {
                node.purge()?;
                node.back_up()?;
                node.forget_purges();
            } else if until_sample < DAILY_PURGES || day.is_multiple_of(PURGE_EVERY_DAYS) {
                node.purge()?;
            }
            if until_sample == 0 {
                let sample;
                (node, sample) = node.sample(DAYS_PER_SAMPLE, &load.borrowers(day))?;
                let values = MEASURES.map(|it| format!("{:.1} {}", (it.of)(&sample), it.unit));
                eprintln!("day {day}: {}", values.join(", "));
                samples.push(sample);
            }
        }

        if let Some(file) = &self.plot {
            std::fs::write(file, over_years(&MEASURES.map(|it| it.series(&samples)))?)?;
        }

        let mut rows = Vec::new();
        let mut growing = Vec::new();
        for Measure {
            name,
            unit,
            must_be_flat,
            base_year,
            of,
        } in MEASURES
        {
            let mean = |year: &[Sample]| year.iter().map(of).sum::<f64>() / year.len() as f64;
            let years: Vec<f64> = samples.chunks(SAMPLES_PER_YEAR).map(mean).collect();
            let base = years[base_year - 1];
            let last = years[years.len() - 1];
            let label = format!("{name}: year {} over year {base_year}", years.len());
            let row = Row::of(label, last, unit).over(base);
            rows.push(if must_be_flat { row.aim("1.3") } else { row });
            if must_be_flat && last > base * FLAT {
                growing.push(name);
            }
        }
        rows.extend(growth(&samples));
        if !growing.is_empty() {
            print_table(&rows);
            bail!("not flat: {}", growing.join(", "));
        }
        Ok(rows)
    }
}

impl Measure {
    fn series(&self, samples: &[Sample]) -> Series {
        let years = (1..).map(|number| f64::from(number) / SAMPLES_PER_YEAR as f64);
        Series {
            name: self.name,
            unit: self.unit,
            points: years.zip(samples.iter().map(self.of)).collect(),
        }
    }
}

/// How much each column has grown in the last year, per statement of that year.
fn growth(samples: &[Sample]) -> Vec<Row> {
    let first = &samples[samples.len() - 1 - SAMPLES_PER_YEAR];
    let last = &samples[samples.len() - 1];
    let statements = (last.statements - first.statements) as f64;
    let each = |before: u64, after: u64| (after as f64 - before as f64) / statements;
    let total = each(first.disk(), last.disk());
    let columns = Column::ALL
        .iter()
        .zip(first.columns.iter().zip(&last.columns));
    let mut parts: Vec<_> = columns
        .map(|(column, (before, after))| (column.name(), each(*before, *after)))
        .collect();
    parts.push(("content keys", each(first.content_keys, last.content_keys)));
    parts.retain(|(_, bytes)| *bytes >= total * LEAST_GROWTH);
    parts.sort_by(|one, other| other.1.total_cmp(&one.1));
    let parts = [("all", total)].into_iter().chain(parts);
    let parts =
        parts.map(|(name, bytes)| Row::of(format!("growth on disk: {name}"), bytes, "B/statement"));
    let load = [
        Row::of(
            "content keys, rewritten by each purge",
            last.content_keys as f64 / MB,
            "MB",
        ),
        Row::of(
            "load in the last year",
            statements / 365.0,
            "statements/day",
        ),
        Row::of(
            "load in the last year",
            (last.records - first.records) as f64 / 365.0,
            "records/day",
        ),
    ];
    load.into_iter().chain(parts).collect()
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values.get(values.len() / 2).copied().unwrap_or_default()
}
