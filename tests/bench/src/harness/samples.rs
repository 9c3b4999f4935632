//! The rows of a benchmark's result, and how they are printed.

use std::time::Duration;

use serde_json::{Value, json};

/// One line of a benchmark's table.
#[derive(Debug)]
pub(crate) struct Row {
    name: String,
    /// One per round.
    values: Vec<f64>,
    unit: &'static str,
    /// The 99th percentile and the maximum, if the values are median latencies.
    tail: Option<(f64, f64)>,
    samples: u64,
    /// What it is compared with, in the same unit: one value, or one per round.
    floors: Vec<f64>,
    /// Microseconds per operation.
    server_cpu: Option<Spread>,
    client_cpu: Option<Spread>,
    aim: &'static str,
}

/// The latencies of one round, in milliseconds.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Latency {
    pub median: f64,
    pub p99: f64,
    max: f64,
    samples: u64,
}

#[derive(Debug, Clone, Copy)]
struct Spread {
    min: f64,
    median: f64,
    max: f64,
}

impl Latency {
    pub(crate) fn of(mut samples: Vec<Duration>) -> Self {
        samples.sort_unstable();
        let at = |permille: usize| {
            let index = samples.len().saturating_sub(1) * permille / 1_000;
            samples
                .get(index)
                .map_or(0.0, |span| span.as_secs_f64() * 1_000.0)
        };
        Self {
            median: at(500),
            p99: at(990),
            max: at(1_000),
            samples: samples.len() as u64,
        }
    }
}

impl Spread {
    fn of(mut values: Vec<f64>) -> Option<Self> {
        values.sort_by(f64::total_cmp);
        let min = *values.first()?;
        let max = *values.last()?;
        let median = f64::midpoint(values[(values.len() - 1) / 2], values[values.len() / 2]);
        Some(Self { min, median, max })
    }
}

impl Row {
    /// One value per round.
    pub(crate) fn rounds(name: impl Into<String>, values: Vec<f64>, unit: &'static str) -> Self {
        Self {
            name: name.into(),
            samples: values.len() as u64,
            values,
            unit,
            tail: None,
            floors: Vec::new(),
            server_cpu: None,
            client_cpu: None,
            aim: "",
        }
    }

    /// A single value.
    pub(crate) fn of(name: impl Into<String>, value: f64, unit: &'static str) -> Self {
        Self::rounds(name, vec![value], unit)
    }

    /// The median latency of each round.
    pub(crate) fn latencies(name: impl Into<String>, rounds: &[Latency]) -> Self {
        let all = |part: fn(&Latency) -> f64| rounds.iter().map(part).collect();
        let tail = Spread::of(all(|it| it.p99)).zip(Spread::of(all(|it| it.max)));
        Self {
            tail: tail.map(|(p99, max)| (p99.median, max.max)),
            samples: rounds.iter().map(|it| it.samples).sum(),
            ..Self::rounds(name, all(|it| it.median), "ms")
        }
    }

    /// The median of durations that were not measured in rounds.
    pub(crate) fn spans(name: impl Into<String>, samples: Vec<Duration>) -> Self {
        Self::latencies(name, &[Latency::of(samples)])
    }

    /// A rate that was not measured in rounds.
    pub(crate) fn rate(
        name: impl Into<String>,
        count: usize,
        took: Duration,
        unit: &'static str,
    ) -> Self {
        let rate = count as f64 / took.as_secs_f64().max(f64::EPSILON);
        Self::of(name, rate, unit).sampled(count as u64)
    }

    /// Sets the number of operations behind the values.
    pub(crate) fn sampled(self, samples: u64) -> Self {
        Self { samples, ..self }
    }

    /// Sets the CPU time per operation from that of each round, in microseconds.
    pub(crate) fn with_cpu(self, server: Vec<f64>, client: Vec<f64>) -> Self {
        Self {
            server_cpu: Spread::of(server),
            client_cpu: Spread::of(client),
            ..self
        }
    }

    /// Compares the row with one value in the same unit.
    pub(crate) fn over(self, floor: f64) -> Self {
        Self {
            floors: vec![floor],
            ..self
        }
    }

    /// Compares the row with another round by round, or with its median if their rounds differ.
    pub(crate) fn beside(self, floor: &Self) -> Self {
        if self.values.len() != floor.values.len() {
            return self.over(floor.value());
        }
        Self {
            floors: floor.values.clone(),
            ..self
        }
    }

    /// The sum of two rows from the same rounds, for a floor that has two parts.
    pub(crate) fn plus(&self, other: &Self) -> Self {
        let sums = self.values.iter().zip(&other.values).map(|(a, b)| a + b);
        Self::rounds("", sums.collect(), self.unit)
    }

    /// Sets the target.
    pub(crate) const fn aim(mut self, aim: &'static str) -> Self {
        self.aim = aim;
        self
    }

    /// The median of the rounds.
    pub(crate) fn value(&self) -> f64 {
        Spread::of(self.values.clone()).map_or(0.0, |it| it.median)
    }

    /// The mean of the rounds, for a load in which some rounds have more work than others.
    pub(crate) fn mean(&self) -> f64 {
        self.values.iter().sum::<f64>() / self.values.len() as f64
    }

    fn ratio(&self) -> Option<Spread> {
        let pairs = self.values.iter().zip(self.floors.iter().cycle());
        Spread::of(
            pairs
                .filter(|(_, floor)| **floor > 0.0)
                .map(|(a, b)| a / b)
                .collect(),
        )
    }

    fn floor(&self) -> Option<f64> {
        Spread::of(self.floors.clone()).map(|it| it.median)
    }

    /// The lowest and the highest round, if there are several.
    fn range(&self, spread: Option<Spread>) -> Option<[f64; 2]> {
        if self.values.len() <= 1 {
            return None;
        }
        spread.map(|it| [it.min, it.max])
    }

    pub(crate) fn to_json(&self) -> Value {
        json!({
            "name": self.name.trim_start(), "value": self.value(), "unit": self.unit,
            "spread": self.range(Spread::of(self.values.clone())), "rounds": self.values,
            "p99": self.tail.map(|(p99, _)| p99), "max": self.tail.map(|(_, max)| max),
            "samples": self.samples, "floor": self.floor(), "aim": self.aim,
            "ratio": self.ratio().map(|it| it.median), "ratio_spread": self.range(self.ratio()),
            "server_cpu_us": self.server_cpu.map(|it| it.median),
            "client_cpu_us": self.client_cpu.map(|it| it.median),
        })
    }

    fn cells(&self) -> [String; HEADINGS.len()] {
        let number = |value: Option<f64>| value.map_or_default(shown);
        let range = |spread| {
            let range = self.range(spread);
            range.map_or_default(|[min, max]| format!("{}..{}", shown(min), shown(max)))
        };
        [
            self.name.clone(),
            shown(self.value()),
            self.unit.to_owned(),
            range(Spread::of(self.values.clone())),
            number(self.tail.map(|(p99, _)| p99)),
            number(self.server_cpu.map(|it| it.median)),
            number(self.client_cpu.map(|it| it.median)),
            number(self.floor()),
            number(self.ratio().map(|it| it.median)),
            range(self.ratio()),
            self.aim.to_owned(),
        ]
    }
}

#[derive(Debug, Clone, Copy)]
enum Align {
    Left,
    Right,
}

const HEADINGS: [(&str, Align); 11] = [
    ("", Align::Left),
    ("MEDIAN", Align::Right),
    ("UNIT", Align::Left),
    ("SPREAD", Align::Right),
    ("P99", Align::Right),
    ("SERVER µs", Align::Right),
    ("CLIENT µs", Align::Right),
    ("FLOOR", Align::Right),
    ("RATIO", Align::Right),
    ("SPREAD", Align::Right),
    ("TARGET", Align::Left),
];

/// As many digits as a reader needs.
fn shown(value: f64) -> String {
    match value.abs() {
        big if big >= 100.0 => format!("{value:.0}"),
        some if some >= 10.0 => format!("{value:.1}"),
        few if few >= 1.0 => format!("{value:.2}"),
        _ => format!("{value:.3}"),
    }
}

/// Prints a table without its empty columns.
#[allow(clippy::print_stdout)]
pub(crate) fn print_table(rows: &[Row]) {
    let rows: Vec<_> = rows.iter().map(Row::cells).collect();
    let mut lines = vec![String::new(); rows.len() + 1];
    for (column, (heading, align)) in HEADINGS.into_iter().enumerate() {
        let cells = rows.iter().map(|cells| cells[column].as_str());
        if cells.clone().all(str::is_empty) {
            continue;
        }
        let cells = std::iter::once(heading).chain(cells);
        let width = cells
            .clone()
            .map(|cell| cell.chars().count())
            .max()
            .unwrap_or(0);
        for (line, cell) in lines.iter_mut().zip(cells) {
            let padded = match align {
                Align::Left => format!("{cell:<width$}  "),
                Align::Right => format!("{cell:>width$}  "),
            };
            line.push_str(&padded);
        }
    }
    for line in lines {
        println!("{}", line.trim_end());
    }
}

/// Prints one document per row. `scripts/bench` names the measured commit in `BENCH_COMMIT`.
#[allow(clippy::print_stdout)]
pub(crate) fn print_json(bench: &str, rows: &[Row]) {
    let cores = std::thread::available_parallelism().map_or(0, usize::from);
    for row in rows {
        let mut document = row.to_json();
        document["bench"] = json!(bench);
        document["machine"] = json!({"cores": cores, "arch": std::env::consts::ARCH});
        document["commit"] = json!(std::env::var("BENCH_COMMIT").ok());
        println!("{document}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_single_value_is_compared_with_the_median_of_its_floor() {
        let floor = Row::rounds("floor", vec![12.0, 3.0, 2.0], "ms");
        assert_eq!(
            Row::of("write", 9.0, "ms").beside(&floor).to_json()["ratio"],
            json!(3.0)
        );
    }
}
