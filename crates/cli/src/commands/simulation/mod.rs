//! Policies, events and the protocol, tried without real borrowers.

pub(super) mod replay;

mod events;
pub(super) mod policy;
mod sim;

use clap::Subcommand;

use crate::cli::block_on;
use crate::exit::Exit;
use crate::output::Output;

/// Commands that simulate, in the order of `interlock --help`.
#[derive(Debug, Subcommand)]
pub(crate) enum SimulationCommand {
    /// Check, test, back-test or preview a policy, or print a sample.
    #[command(subcommand)]
    Policy(policy::PolicyCommand),
    /// Generate an event file for `interlock replay`.
    #[command(subcommand, alias = "scenario")]
    Events(events::EventsCommand),
    Replay(replay::Replay),
    /// Simulate whole industries, replay real logs, and test the protocol.
    #[command(subcommand)]
    Sim(sim::SimCommand),
}

impl SimulationCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Policy(command) => command.run(output),
            Self::Events(command) => command.run(output),
            Self::Replay(command) => block_on(command.run(output)),
            Self::Sim(command) => command.run(output),
        }
    }
}
