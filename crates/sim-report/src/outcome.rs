//! The runs of a scenario under one policy.

use interlock_i18n::{Message, msg};
use interlock_sim::cascade::scenario::{Assumption, Setting};
use interlock_sim::cascade::{Example, Logged, Run, RunError, Runs, Scenario, scenario_columns};

use crate::samples::{FigureMean, FigureSamples, PairedRuns};

/// The values that a sensitivity analysis tries, one at a time.
const VARIED: [Assumption; 10] = [
    Assumption::ProofStopsPpm(200_000),
    Assumption::ProofStopsPpm(500_000),
    Assumption::ProofStopsPpm(950_000),
    Assumption::NoticePercent(25),
    Assumption::NoticePercent(400),
    Assumption::TogetherPpm(0),
    Assumption::TogetherPpm(500_000),
    Assumption::TogetherPpm(1_000_000),
    Assumption::DependentPpm(0),
    Assumption::DependentPpm(500_000),
];

/// What is simulated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SimulationScope {
    /// The scenario as it is written, and with lenders that act alone.
    Comparison,
    /// Both again under other assumptions.
    Sensitivity,
}

/// What the runs under one policy came to.
#[derive(Debug)]
pub struct Outcome {
    /// The policy's name, or none for the scenario's own.
    pub(crate) policy: Option<String>,
    pub(crate) scenario: Scenario,
    /// The settings by which it differs from its files.
    pub(crate) settings: Vec<String>,
    pub(crate) runs: u32,
    /// The runs under the scenario's own assumptions.
    pub stated: PairedRuns,
    /// The runs under each other assumption, or `None` if the scenario does not model it.
    pub varied: Vec<(Assumption, Option<PairedRuns>)>,
    /// Those of the first run.
    pub(crate) examples: [Option<Example>; 2],
}

impl SimulationScope {
    /// How often the scenario is run with each seed.
    pub fn runs_per_seed(self, scenario: &Scenario) -> u64 {
        match self {
            Self::Comparison => 2,
            Self::Sensitivity => {
                2 + 2 * VARIED
                    .into_iter()
                    .filter_map(|it| scenario.assuming(it))
                    .count() as u64
            }
        }
    }
}

impl Outcome {
    /// An outcome without runs. `policy` names the one that replaces the scenario's own.
    pub fn new(policy: Option<String>, scenario: Scenario, settings: &[Setting]) -> Self {
        let settings = settings.iter().map(Setting::to_string).collect();
        let (stated, varied, examples) = Default::default();
        Self {
            policy,
            scenario,
            settings,
            runs: 0,
            stated,
            varied,
            examples,
        }
    }

    /// Adds the next run of the scenario as it is written.
    pub fn add(&mut self, run: &Run) {
        self.stated
            .sharing
            .add(scenario_columns(&self.scenario), &self.scenario, run);
        if self.runs == 0 {
            self.examples = run.tally.harm.examples;
        }
        self.runs += 1;
    }

    /// Makes the further runs that the scope needs. `runs` describes those that were added.
    ///
    /// # Errors
    /// [`RunError`], if one of them fails.
    pub fn analyse(
        &mut self,
        scope: SimulationScope,
        runs: Runs,
        after_run: &dyn Fn(),
    ) -> Result<(), RunError> {
        let runs = Runs {
            logged: Logged::None,
            ..runs
        };
        let simulate = |scenario: &Scenario| FigureSamples::simulate(scenario, &runs, after_run);
        self.stated.alone = simulate(&self.scenario.alone())?;
        if scope == SimulationScope::Sensitivity {
            for assumption in VARIED {
                let paired = self.scenario.assuming(assumption).map(|it| {
                    Ok::<_, RunError>(PairedRuns {
                        alone: simulate(&it.alone())?,
                        sharing: simulate(&it)?,
                    })
                });
                self.varied.push((assumption, paired.transpose()?));
            }
        }
        Ok(())
    }

    /// A column's mean with sharing, or `None` if it is not modelled or no run has it.
    pub fn mean(&self, column: &str) -> Option<FigureMean> {
        self.stated.sharing.mean(column)
    }

    pub(crate) fn mean_or_zero(&self, column: &str) -> f64 {
        self.mean(column).map_or(0.0, |it| it.value)
    }

    /// Its policy, in a sentence.
    pub(crate) fn name(&self) -> Message {
        self.policy
            .as_ref()
            .map_or_else(|| msg!(sim_own_policy), Message::verbatim)
    }

    /// The title of its column.
    pub(crate) fn title(&self) -> Message {
        self.policy
            .as_ref()
            .map_or_else(|| msg!(sim_own_title), Message::verbatim)
    }
}
