//! Policies, events and the protocol, tried without real borrowers.

mod evaluate;
mod events;
mod policy;
mod replay;
mod sim;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::output::Output;

/// Commands that simulate, in the order of `interlock --help`.
#[derive(Debug, Subcommand)]
pub(crate) enum SimulationCommand {
    /// Check, test, back-test or preview a policy, or print a sample.
    #[command(subcommand)]
    Policy(policy::PolicyCommand),
    /// Generate an event file, evaluate it without nodes, or replay it through running ones.
    #[command(subcommand)]
    Events(events::EventsCommand),
    /// Simulate collective locks under different policies, and test the protocol.
    #[command(subcommand)]
    Sim(sim::SimCommand),
}

impl SimulationCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Policy(command) => command.run(output),
            Self::Events(command) => command.run(output),
            Self::Sim(command) => command.run(output),
        }
    }
}
