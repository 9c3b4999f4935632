//! The list of figures that rows, sweeps and reports draw on, and how each follows from a run.
#![allow(clippy::float_arithmetic)]

use itertools::Itertools as _;

use super::scenario::{Applicants, Scenario, Topic};
use super::stats::quantile;
use super::tally::{DAY_MICROS, Tally};

mod circle;
mod gain;
mod harm;
mod loans;
mod locks;

pub use circle::NET;

/// One value of a row.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Value {
    /// A whole number.
    Count(u64),
    /// A number.
    Real(f64),
    /// There is none: nothing happened of which it could be told.
    Missing,
}

/// One column.
#[derive(Clone, Copy)]
pub struct Column {
    /// Its name.
    pub name: &'static str,
    /// Its unit.
    pub unit: &'static str,
    /// What it says.
    pub about: &'static str,
    value: fn(&Tally, &Scenario) -> Value,
    /// The events behind a value that is not itself a count of events.
    events: Option<fn(&Tally) -> u64>,
    is_modelled: fn(&Scenario) -> bool,
}

impl PartialEq for Column {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl std::fmt::Debug for Column {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.name)
    }
}

impl Column {
    /// The value of a run.
    pub fn of(&self, tally: &Tally, scenario: &Scenario) -> Value {
        (self.value)(tally, scenario)
    }

    /// How many events of a run its value rests on.
    pub fn events(&self, tally: &Tally, scenario: &Scenario) -> u64 {
        match self.events {
            Some(events) => events(tally),
            None => match self.of(tally, scenario) {
                Value::Count(count) => count,
                Value::Real(_) | Value::Missing => 0,
            },
        }
    }

    /// Whether the scenario has the losses, applicants or settings that this figure measures.
    pub fn is_modelled(&self, scenario: &Scenario) -> bool {
        (self.is_modelled)(scenario)
    }

    const fn new(
        name: &'static str,
        unit: &'static str,
        about: &'static str,
        value: fn(&Tally, &Scenario) -> Value,
    ) -> Self {
        Self {
            name,
            unit,
            about,
            value,
            events: None,
            is_modelled: |_| true,
        }
    }

    const fn resting_on(self, events: fn(&Tally) -> u64) -> Self {
        Self {
            events: Some(events),
            ..self
        }
    }

    /// An amount or a share of losses, which rests on the people with money at risk.
    const fn of_losses(self) -> Self {
        self.resting_on(|tally| tally.gain.bad_people)
            .modelled_if(has_losses)
    }

    /// An amount or a share of loans that are never repaid, which rests on those who apply for them.
    const fn of_ring(self) -> Self {
        self.resting_on(|tally| tally.loans.ring)
            .modelled_if(has_ring)
    }

    const fn modelled_if(self, is_modelled: fn(&Scenario) -> bool) -> Self {
        Self {
            is_modelled,
            ..self
        }
    }
}

impl Value {
    /// The value as a number, if there is one.
    #[allow(clippy::cast_precision_loss)]
    pub fn number(self) -> Option<f64> {
        match self {
            Self::Count(count) => Some(count as f64),
            Self::Real(real) => Some(real),
            Self::Missing => None,
        }
    }
}

const HOUR_MICROS: f64 = 3_600_000_000.0;

// These two are settings, which chance does not affect.
const PLATFORMS: Column = Column::new(
    "platforms",
    "platforms",
    "how many platforms there are",
    |_, scenario| Value::Count(u64::from(scenario.platforms.count)),
)
.resting_on(|_| u64::MAX);
const BORROWERS: Column = Column::new(
    "borrowers",
    "persons",
    "how many borrowers there are",
    |_, scenario| Value::Count(u64::from(scenario.borrowers.count)),
)
.resting_on(|_| u64::MAX);

/// The basic columns, with which every row about this topic begins. Programs rely on their order.
pub const fn columns(topic: Topic) -> &'static [Column] {
    match topic {
        Topic::Locks => locks::COLUMNS,
        Topic::Loans => loans::COLUMNS,
    }
}

/// The figures that every scenario of a topic has, beginning with its basic [`columns`]. Those of locks include those of loans.
pub fn all_columns(topic: Topic) -> impl Iterator<Item = &'static Column> {
    let of_loans = loans::COLUMNS
        .iter()
        .filter(|it| ![PLATFORMS, BORROWERS].contains(*it));
    let further = (topic == Topic::Locks).then(|| harm::COLUMNS.iter().chain(of_loans));
    columns(topic)
        .iter()
        .chain(gain::COLUMNS)
        .chain(further.into_iter().flatten())
}

/// Every figure of a scenario: [`all_columns`] of its topic, those of any regulars, and those of the net.
pub fn scenario_columns(scenario: &Scenario) -> impl Iterator<Item = &'static Column> + use<> {
    all_columns(scenario.topic())
        .chain(regular_columns(scenario))
        .chain(circle::COLUMNS)
}

/// The columns of a scenario's rows. Without `[effects]` or `[cut_off]`, it has only the basic ones and those of any regulars.
pub fn row_columns(scenario: &Scenario) -> Vec<&'static Column> {
    if scenario.effects.is_some() || scenario.cut_off.is_some() {
        scenario_columns(scenario).collect()
    } else {
        let basic = columns(scenario.topic()).iter();
        basic.chain(regular_columns(scenario)).collect()
    }
}

/// The figures that any scenario can have.
pub fn known_columns() -> impl Iterator<Item = &'static Column> {
    all_columns(Topic::Locks)
        .chain(loans::REGULAR_COLUMNS)
        .chain(circle::COLUMNS)
}

/// The column of a name, whatever the scenario is about.
pub fn column(name: &str) -> Option<&'static Column> {
    known_columns().find(|column| column.name == name)
}

fn regular_columns(scenario: &Scenario) -> &'static [Column] {
    if scenario.has_regulars() {
        loans::REGULAR_COLUMNS
    } else {
        &[]
    }
}

fn applicants(scenario: &Scenario) -> impl Iterator<Item = &Applicants> {
    let causes = scenario.causes.iter().filter(|cause| cause.share_ppm > 0);
    let groups = scenario.applicants.iter().filter(|group| group.count > 0);
    groups.chain(causes.filter_map(|cause| cause.applies.as_ref()))
}

fn has_ring(scenario: &Scenario) -> bool {
    applicants(scenario).any(|group| group.repays_after.is_none())
}

fn has_honest_applicants(scenario: &Scenario) -> bool {
    applicants(scenario).any(|group| group.repays_after.is_some())
}

fn has_losses(scenario: &Scenario) -> bool {
    scenario.has_draws() || has_ring(scenario)
}

/// A ratio in parts of `whole`, such as 100 for percent.
fn share(some: u64, all: u64, whole: f64) -> Value {
    ratio(some, all)
        .number()
        .map_or(Value::Missing, |it| Value::Real(it * whole))
}

#[allow(clippy::cast_precision_loss)]
fn days(micros: u128) -> Value {
    Value::Real(micros as f64 / DAY_MICROS as f64)
}

#[allow(clippy::cast_precision_loss)]
fn ratio(some: u64, all: u64) -> Value {
    if all == 0 {
        Value::Missing
    } else {
        Value::Real(some as f64 / all as f64)
    }
}

#[allow(clippy::cast_precision_loss)]
fn mean_permille(ppm: &[u64]) -> Value {
    if ppm.is_empty() {
        return Value::Missing;
    }
    let sum: u64 = ppm.iter().sum();
    Value::Real(sum as f64 / ppm.len() as f64 / 1_000.0)
}

#[allow(clippy::cast_precision_loss)]
fn scaled(values: &[u64], q: f64, unit: f64) -> Value {
    let sorted = values
        .iter()
        .sorted_unstable()
        .map(|value| *value as f64)
        .collect_vec();
    quantile(&sorted, q).map_or(Value::Missing, |value| Value::Real(value / unit))
}
