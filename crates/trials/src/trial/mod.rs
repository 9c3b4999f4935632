//! Random trials: a consortium under load, with faults and hostile members, and what must hold in the end.
//!
//! A trial follows from its [`TrialShape`] and its seed alone. The seed gives a [`Plan`], which is a list of
//! faults and can be shown and made shorter, and what the members' backends say meanwhile. The last
//! part of every trial is quiet, so that what must be so in the end can be looked at.

mod attackers;
mod backends;
mod end_state;
mod follow;
mod history;
mod locks;
mod many;
mod plan;
mod run;
mod shape;
mod shrink;
mod tally;
mod workload;

use interlock_record::Digest;

use crate::network::Trace;

pub use follow::Follower;
pub use many::Trials;
pub use plan::{Attack, Fault, FaultKind, Plan};
pub use shape::TrialShape;
pub use tally::{State, Tally};

use run::Run;

/// One trial.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Trial {
    /// What consortium it is, and how long it is watched.
    pub shape: TrialShape,
    /// From which everything else follows.
    pub seed: u64,
}

/// The result of a trial.
#[derive(Debug, Clone)]
pub struct Outcome {
    /// What did not hold, if anything.
    pub wrong: Option<String>,
    /// What happened, and how often.
    pub tally: Tally,
    /// Every step.
    pub trace: Trace,
    /// A digest of all records that an honest member had in the end.
    pub records: Digest,
}

impl Trial {
    /// What goes wrong in this trial.
    pub fn plan(&self) -> Plan {
        Plan::draw(&self.shape, self.seed)
    }

    /// Runs it.
    pub fn run(&self) -> Outcome {
        self.run_with(&self.plan(), Trace::default())
    }

    /// Runs it with other faults than its own: with some left out, say.
    pub fn run_with(&self, plan: &Plan, trace: Trace) -> Outcome {
        Run::new(self, trace).run(plan)
    }
}
