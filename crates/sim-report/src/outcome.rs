//! The runs of a scenario under one policy.

use std::collections::BTreeMap;

use interlock_i18n::Message;
use interlock_sim::cascade::scenario::Setting;
use interlock_sim::cascade::{Example, Run, Scenario, Summary};

use crate::figure::Figure;

/// What the runs under one policy came to.
#[derive(Debug)]
pub struct Outcome {
    /// The policy's name, or none for the scenario's own.
    pub(crate) policy: Option<String>,
    pub(crate) scenario: Scenario,
    /// The settings by which it differs from its files.
    pub(crate) settings: Vec<String>,
    pub(crate) runs: u32,
    /// Each figure in the runs that have it.
    values: BTreeMap<Figure, Vec<f64>>,
    /// Each figure with the loss prevented, in the runs that have both.
    pub(crate) trade_offs: BTreeMap<Figure, Vec<(f64, f64)>>,
    /// Those of the first run.
    pub(crate) examples: [Option<Example>; 2],
}

impl Outcome {
    /// An outcome without runs. `policy` names the one that replaces the scenario's own.
    pub fn new(policy: Option<String>, scenario: Scenario, settings: &[Setting]) -> Self {
        let settings = settings.iter().map(Setting::to_string).collect();
        let (values, trade_offs, examples) = Default::default();
        Self { policy, scenario, settings, runs: 0, values, trade_offs, examples }
    }

    /// Adds the next run.
    pub fn add(&mut self, run: &Run) {
        let value = |figure: Figure| figure.of(&run.tally, &self.scenario);
        let prevented = value(Figure::LossPrevented);
        for figure in Figure::all() {
            let value = value(figure);
            self.values.entry(figure).or_default().extend(value);
            self.trade_offs.entry(figure).or_default().extend(value.zip(prevented));
        }
        if self.runs == 0 {
            self.examples = run.tally.harm.examples;
        }
        self.runs += 1;
    }

    pub(crate) fn summary(&self, figure: Figure) -> Option<Summary> {
        Summary::of(self.values.get(&figure)?)
    }

    pub(crate) fn mean(&self, figure: Figure) -> f64 {
        self.summary(figure).map_or(0.0, |it| it.mean.value)
    }

    /// The title of its column.
    pub(crate) fn title(&self) -> Message {
        self.policy.as_ref().map_or_else(|| interlock_i18n::msg!(sim_own_title), Message::verbatim)
    }
}
