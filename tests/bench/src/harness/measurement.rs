//! How throughput and latency are measured.
//!
//! The cases that are compared take turns. The first round is a warm-up, and each later one gives
//! one value per case, so that a slow moment of the machine affects both sides of a ratio.

use std::pin::Pin;
use std::time::{Duration, Instant};

use anyhow::{anyhow, ensure};
use clap::Args;

use crate::harness::cpu::Processes;
use crate::harness::samples::{Latency, Row};

/// How long and how often each case runs.
#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct Schedule {
    /// The length of a turn.
    #[arg(long, global = true, default_value = "1", value_parser = seconds)]
    seconds: Duration,
    /// The number of measured rounds, after one that warms up.
    #[arg(long, global = true, default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    /// End each turn after this many operations instead.
    #[arg(long, global = true, value_parser = clap::value_parser!(u64).range(1..))]
    operations: Option<u64>,
}

/// When a turn ends.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Budget {
    Time(Duration),
    Operations(u64),
}

/// What a case did in one turn.
#[derive(Debug, Default)]
pub(crate) struct Turn {
    pub operations: u64,
    pub took: Duration,
    /// One per call.
    pub latencies: Vec<Duration>,
    /// The CPU time, if the case has no server and measures its own.
    pub cpu: Option<Duration>,
}

/// One of the things that are compared.
pub(crate) struct Case<'a> {
    turns: Box<dyn Turns + 'a>,
    server: Option<Processes>,
    deferral: Duration,
}

/// The measured rounds of a case.
#[derive(Debug, Default)]
pub(crate) struct Measured(Vec<Round>);

#[derive(Debug)]
struct Round {
    operations: u64,
    rate: f64,
    latency: Latency,
    /// Microseconds per operation.
    server_cpu: Option<f64>,
    client_cpu: Option<f64>,
}

impl Schedule {
    /// The same schedule with this many measured rounds.
    pub(crate) const fn with_rounds(self, rounds: u32) -> Self {
        Self { rounds, ..self }
    }

    /// Runs the cases in turns.
    pub(crate) async fn compare<const N: usize>(
        self,
        cases: [Case<'_>; N],
    ) -> anyhow::Result<[Measured; N]> {
        let measured = self.compare_all(cases.into()).await?;
        Ok(measured.try_into().expect("there is one result per case"))
    }

    /// As [`Self::compare`], for any number of cases.
    pub(crate) async fn compare_all(
        self,
        mut cases: Vec<Case<'_>>,
    ) -> anyhow::Result<Vec<Measured>> {
        let budget = self
            .operations
            .map_or(Budget::Time(self.seconds), Budget::Operations);
        let mut measured: Vec<_> = cases.iter().map(|_| Measured::default()).collect();
        for round in 0..=self.rounds {
            for (case, measured) in cases.iter_mut().zip(&mut measured) {
                let result = case.take_turn(budget).await?;
                measured.0.extend((round > 0).then_some(result));
            }
        }
        Ok(measured)
    }
}

impl Budget {
    /// Whether a turn that has got this far is over.
    pub(crate) fn is_spent(self, elapsed: Duration, operations: u64) -> bool {
        match self {
            Self::Time(time) => elapsed >= time,
            Self::Operations(most) => operations >= most,
        }
    }

    /// The budget of each of several callers.
    pub(crate) fn shared_by(self, callers: usize) -> Self {
        match self {
            Self::Time(_) => self,
            Self::Operations(most) => Self::Operations(most.div_ceil(callers as u64)),
        }
    }

    /// About how many operations fit, at a given rate per second.
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
    pub(crate) fn operations_at(self, rate: f64) -> u64 {
        match self {
            Self::Time(time) => (time.as_secs_f64() * rate).ceil() as u64,
            Self::Operations(most) => most,
        }
    }

    /// Repeats an operation that returns its own latency.
    pub(crate) async fn repeat(
        self,
        mut operation: impl AsyncFnMut() -> anyhow::Result<Duration>,
    ) -> anyhow::Result<Turn> {
        let begun = Instant::now();
        let mut turn = Turn::default();
        while !self.is_spent(turn.took, turn.operations) {
            turn.latencies.push(operation().await?);
            turn.operations += 1;
            turn.took = begun.elapsed();
        }
        Ok(turn)
    }
}

impl Turn {
    /// A turn whose operations have no latencies of their own.
    pub(crate) fn of(operations: u64, took: Duration) -> Self {
        Self {
            operations,
            took,
            ..Self::default()
        }
    }

    /// Operations per second.
    pub(crate) fn rate(&self) -> f64 {
        self.operations as f64 / self.took.as_secs_f64()
    }
}

impl<'a> Case<'a> {
    pub(crate) fn new(turn: impl AsyncFnMut(Budget) -> anyhow::Result<Turn> + 'a) -> Self {
        Self {
            turns: Box::new(turn),
            server: None,
            deferral: Duration::ZERO,
        }
    }

    /// A case of one operation after the other, each of which returns its own latency.
    pub(crate) fn repeating(
        mut operation: impl AsyncFnMut() -> anyhow::Result<Duration> + 'a,
    ) -> Self {
        Self::new(async move |budget: Budget| budget.repeat(&mut operation).await)
    }

    /// Also measures the server's CPU time. The next turn starts when the server is idle.
    pub(crate) fn served_by(self, server: Processes) -> Self {
        Self {
            server: Some(server),
            ..self
        }
    }

    /// For operations that cause more work after a delay, as a flag does when its measure takes
    /// effect. The load starts that much earlier, so that the turn measures the steady state, and
    /// the next turn starts that much later.
    pub(crate) fn deferring(self, deferral: Duration) -> Self {
        Self { deferral, ..self }
    }

    async fn take_turn(&mut self, budget: Budget) -> anyhow::Result<Round> {
        let server_time = || self.server.as_ref().map(Processes::cpu_time).transpose();
        let server_before = server_time()?;
        let client_before = Processes::own().cpu_time()?;
        let mut lead_in = 0;
        if !self.deferral.is_zero() {
            lead_in = self
                .turns
                .take(Budget::Time(self.deferral))
                .await?
                .operations;
        }
        let turn = self.turns.take(budget).await?;
        ensure!(turn.operations > 0, "a turn ended without an operation");
        let client = Processes::own().cpu_time()?.saturating_sub(client_before);
        tokio::time::sleep(self.deferral).await;
        if let Some(server) = &self.server {
            server.idle().await?;
        }
        let server = server_time()?
            .zip(server_before)
            .map(|(now, then)| now.saturating_sub(then));
        let each = |time: Duration| time.as_secs_f64() * 1e6 / (lead_in + turn.operations) as f64;
        Ok(Round {
            operations: turn.operations,
            rate: turn.rate(),
            server_cpu: server.or(turn.cpu).map(each),
            client_cpu: server.map(|_| each(client)),
            latency: Latency::of(turn.latencies),
        })
    }
}

impl Measured {
    /// Operations per second.
    pub(crate) fn rate(&self, name: impl Into<String>, unit: &'static str) -> Row {
        self.with_cpu(self.row(name, unit, |round| round.rate))
    }

    /// Operations per second of the server's CPU time.
    pub(crate) fn rate_by_cpu(&self, name: impl Into<String>, unit: &'static str) -> Row {
        self.with_cpu(self.row(name, unit, |round| {
            1e6 / round.server_cpu.unwrap_or(f64::NAN)
        }))
    }

    /// The server's CPU time per operation.
    pub(crate) fn cpu(&self, name: impl Into<String>) -> Row {
        self.row(name, "µs", |round| round.server_cpu.unwrap_or(f64::NAN))
    }

    /// The server's CPU time for a whole turn.
    pub(crate) fn cpu_per_turn(&self, name: impl Into<String>) -> Row {
        self.row(name, "CPU ms", |round| {
            round.server_cpu.unwrap_or(f64::NAN) * round.operations as f64 / 1e3
        })
    }

    /// Microseconds per operation, from the rate.
    pub(crate) fn micros(&self, name: impl Into<String>, unit: &'static str) -> Row {
        self.row(name, unit, |round| 1e6 / round.rate)
    }

    /// Milliseconds per operation, from the rate.
    pub(crate) fn millis(&self, name: impl Into<String>, unit: &'static str) -> Row {
        self.row(name, unit, |round| 1e3 / round.rate)
    }

    /// The median latency.
    pub(crate) fn latency(&self, name: impl Into<String>) -> Row {
        let latencies: Vec<_> = self.0.iter().map(|round| round.latency).collect();
        self.with_cpu(Row::latencies(name, &latencies))
    }

    /// The 99th percentile of latency.
    pub(crate) fn p99(&self, name: impl Into<String>) -> Row {
        self.row(name, "ms", |round| round.latency.p99)
    }

    fn with_cpu(&self, row: Row) -> Row {
        let all = |cpu: fn(&Round) -> Option<f64>| self.0.iter().filter_map(cpu).collect();
        row.with_cpu(all(|round| round.server_cpu), all(|round| round.client_cpu))
    }

    fn row(&self, name: impl Into<String>, unit: &'static str, value: fn(&Round) -> f64) -> Row {
        let operations = self.0.iter().map(|round| round.operations).sum();
        Row::rounds(name, self.0.iter().map(value).collect(), unit).sampled(operations)
    }
}

/// An async closure that can be boxed.
trait Turns {
    fn take(&mut self, budget: Budget) -> Pin<Box<dyn Future<Output = anyhow::Result<Turn>> + '_>>;
}

impl<F: AsyncFnMut(Budget) -> anyhow::Result<Turn>> Turns for F {
    fn take(&mut self, budget: Budget) -> Pin<Box<dyn Future<Output = anyhow::Result<Turn>> + '_>> {
        Box::pin(self(budget))
    }
}

fn seconds(text: &str) -> anyhow::Result<Duration> {
    let length = Duration::try_from_secs_f64(text.parse()?)
        .ok()
        .filter(|it| !it.is_zero());
    length.ok_or_else(|| anyhow!("expected a positive number of seconds"))
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;

    #[tokio::test]
    async fn cases_take_turns_and_the_warm_up_does_not_count() -> anyhow::Result<()> {
        let order = RefCell::new(String::new());
        let case = |name: char, rates: [u64; 4]| {
            let (order, mut rates) = (&order, rates.into_iter());
            Case::new(async move |_| {
                order.borrow_mut().push(name);
                let operations = rates.next().expect("there are four rounds");
                Ok(Turn::of(operations, Duration::from_secs(1)))
            })
        };
        let schedule = Schedule {
            seconds: Duration::from_secs(1),
            rounds: 3,
            operations: None,
        };
        let cases = [case('a', [1, 10, 40, 90]), case('b', [1_000, 100, 50, 100])];
        let [a, b] = schedule.compare(cases).await?;
        assert_eq!(*order.borrow(), "abababab");
        let row = a.rate("a", "/s").beside(&b.rate("b", "/s")).to_json();
        assert_eq!(row["value"], 40.0);
        assert_eq!(row["spread"], serde_json::json!([10.0, 90.0]));
        // The median of the rounds' ratios, where the ratio of the medians would be 0.4.
        assert_eq!(row["ratio"], 0.8);
        assert_eq!(row["ratio_spread"], serde_json::json!([0.1, 0.9]));
        Ok(())
    }
}
