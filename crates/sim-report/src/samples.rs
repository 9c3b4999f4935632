//! The values of figures in each run, and their means.

use std::collections::BTreeMap;

use interlock_report::gain::Figure;
use interlock_sim::cascade::{
    Column, GENERATIONS, NET, Run, RunError, Runs, Scenario, Summary, column,
};

/// The figures that are compared between acting alone and sharing.
pub const COMPARED: [Figure; 6] = [
    Figure::LossPrevented,
    Figure::BadWarned,
    Figure::GoodTroubled,
    Figure::GoodQuestioned,
    Figure::WrongfulMeasures,
    Figure::InducedDefaults,
];

const AMOUNT_PREVENTED: &str = "amount_prevented";
/// The columns with which every result begins: the losses prevented, the losses caused and the net, then
/// the locks that wrongful ones caused in turn, and how long they outlasted the mistake.
pub const HEADLINE: [&str; 5] = [
    AMOUNT_PREVENTED,
    "induced_amount",
    NET,
    "circle_locks",
    "circle_outlasted_p50",
];
pub(crate) const FELL_BEHIND: &str = "induced_arrears";
pub(crate) const BY_GENERATION: [&str; GENERATIONS] =
    ["circle_locks_0", "circle_locks_1", "circle_locks_2"];
/// The column that shows mistakes spreading, which they do most when lenders err together.
pub(crate) const LOCKED_ELSEWHERE: &str = "persons_locked_elsewhere";

/// A figure's mean over the runs that have it.
#[derive(Debug, Clone, Copy)]
pub struct FigureMean {
    pub(crate) column: &'static Column,
    /// The mean.
    pub value: f64,
    /// Its 95% confidence interval, or `None` for a single run.
    pub interval: Option<(f64, f64)>,
    /// The events behind it, in all runs together.
    pub events: u64,
}

/// Runs with the same seeds, in which lenders act alone and share.
#[derive(Debug, Default)]
pub struct PairedRuns {
    pub(crate) alone: FigureSamples,
    pub(crate) sharing: FigureSamples,
}

/// The series of each column, by name.
#[derive(Debug, Default)]
pub(crate) struct FigureSamples(BTreeMap<&'static str, RunValues>);

#[derive(Debug, Default)]
struct RunValues {
    values: Vec<Option<f64>>,
    events: u64,
}

impl PairedRuns {
    /// A figure alone, with sharing, and as their difference run by run. It is `None` if the figure is
    /// not modelled or no run has it.
    pub fn compare(&self, name: &str) -> Option<[FigureMean; 3]> {
        let alone = self.alone.mean(name)?;
        let sharing = self.sharing.mean(name)?;
        let pairs = self.alone.values(name).zip(self.sharing.values(name));
        let differences = pairs.map(|(alone, sharing)| Some(sharing? - alone?));
        // Losses rest on everybody with money at risk, and other differences on the cases that differ.
        let events = if sharing.is_percent() || [AMOUNT_PREVENTED, NET].contains(&name) {
            sharing.events
        } else {
            sharing.events.abs_diff(alone.events)
        };
        Some([alone, sharing, FigureMean::of(name, differences, events)?])
    }
}

impl FigureSamples {
    /// Runs a scenario, and keeps the figures that are shown for acting alone.
    pub(crate) fn simulate(
        scenario: &Scenario,
        runs: &Runs,
        after_run: &dyn Fn(),
    ) -> Result<Self, RunError> {
        let mut samples = Self::default();
        runs.run(scenario, |run| {
            let names = COMPARED
                .into_iter()
                .map(Figure::name)
                .chain(HEADLINE)
                .chain(BY_GENERATION)
                .chain([FELL_BEHIND, LOCKED_ELSEWHERE]);
            samples.add(names.map(named), scenario, &run);
            after_run();
            Ok::<_, RunError>(())
        })?;
        Ok(samples)
    }

    /// Adds a run's values of those columns that the scenario models.
    pub(crate) fn add(
        &mut self,
        columns: impl IntoIterator<Item = &'static Column>,
        scenario: &Scenario,
        run: &Run,
    ) {
        for column in columns.into_iter().filter(|it| it.is_modelled(scenario)) {
            let series = self.0.entry(column.name).or_default();
            series.values.push(column.of(&run.tally, scenario).number());
            series.events = series
                .events
                .saturating_add(column.events(&run.tally, scenario));
        }
    }

    /// A column's value in each run.
    pub(crate) fn values(&self, name: &str) -> impl Iterator<Item = Option<f64>> {
        self.series(name)
            .into_iter()
            .flat_map(|it| &it.values)
            .copied()
    }

    pub(crate) fn mean(&self, name: &str) -> Option<FigureMean> {
        FigureMean::of(name, self.values(name), self.series(name)?.events)
    }

    pub(crate) fn is_modelled(&self, name: &str) -> bool {
        self.series(name).is_some()
    }

    fn series(&self, name: &str) -> Option<&RunValues> {
        self.0.get(named(name).name)
    }
}

impl FigureMean {
    fn of(name: &str, values: impl Iterator<Item = Option<f64>>, events: u64) -> Option<Self> {
        let Summary { runs, mean, .. } = Summary::of(&values.flatten().collect::<Vec<_>>())?;
        let interval = (runs > 1).then_some((mean.low, mean.high));
        Some(Self {
            column: named(name),
            value: mean.value,
            interval,
            events,
        })
    }
}

fn named(name: &str) -> &'static Column {
    column(name).expect("reports name only columns of the simulator's list")
}
