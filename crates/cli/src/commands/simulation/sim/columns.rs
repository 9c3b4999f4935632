//! Which figures a sweep or a plot weighs: those that were named, or the scenario's defaults.

use interlock_admin::exit::Failure;
use interlock_sim::cascade::{Column, NET, Scenario, Topic, column, known_columns};
use itertools::Itertools as _;
use serde::{Deserialize, Serialize};

/// The names of a benefit and of the cost that it is weighed against.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct TradeOff {
    pub contained: String,
    pub wrongful: String,
}

impl TradeOff {
    /// The default among a topic's basic columns.
    pub(super) fn basic(topic: Topic) -> Self {
        match topic {
            Topic::Locks => Self::new("contained", "wrongful_lock_days"),
            // Not `honest_asked`, which falls when a policy refuses people instead of asking them.
            Topic::Loans => Self::new("ring_prevented", "honest_refused"),
        }
    }

    /// The default for a sweep of this scenario, whose points model these columns.
    pub(super) fn of(scenario: &Scenario, modelled: &[&Column]) -> Self {
        // Lock days do not show what a policy does to applicants.
        let refusals = includes(modelled, "honest_refused").then_some("honest_refused");
        let without_net = match (scenario.effects, scenario.topic(), refusals) {
            // Not `wrongful_measures`, which counts a lock like a reduced limit.
            (Some(_), Topic::Locks, None) => Self::new("loss_prevented", "wrongful_days_elsewhere"),
            (Some(_), _, _) => Self::new("loss_prevented", "honest_refused"),
            (None, Topic::Locks, Some(cost)) => Self::new("contained", cost),
            (None, topic, _) => Self::basic(topic),
        };
        without_net.overridden(includes(modelled, NET).then_some(NET), None)
    }

    /// Replaces the defaults by the values of `--contained` and `--wrongful`.
    pub(super) fn overridden(&self, contained: Option<&str>, wrongful: Option<&str>) -> Self {
        Self::new(
            contained.unwrap_or(&self.contained),
            wrongful.unwrap_or(&self.wrongful),
        )
    }

    /// Fails unless both figures are among the columns.
    pub(super) fn check(&self, columns: &[&Column]) -> Result<(), Failure> {
        require(columns, &self.contained)?;
        require(columns, &self.wrongful)
    }

    fn new(contained: &str, wrongful: &str) -> Self {
        Self {
            contained: contained.to_owned(),
            wrongful: wrongful.to_owned(),
        }
    }
}

/// A column's name, for the options that take one.
pub(super) fn column_name(name: &str) -> Result<String, String> {
    column(name)
        .map(|_| name.to_owned())
        .ok_or_else(|| expected(known_columns()))
}

pub(super) fn includes(columns: &[&Column], name: &str) -> bool {
    columns.iter().any(|column| column.name == name)
}

/// Fails unless results with these columns have the named one.
pub(super) fn require(columns: &[&Column], name: &str) -> Result<(), Failure> {
    if includes(columns, name) {
        return Ok(());
    }
    let expected = expected(columns.iter().copied());
    Err(Failure::usage(format!(
        "{name}: these results have no such column; {expected}"
    )))
}

fn expected<'a>(columns: impl Iterator<Item = &'a Column>) -> String {
    format!("expected one of {}", columns.map(|it| it.name).join(", "))
}
