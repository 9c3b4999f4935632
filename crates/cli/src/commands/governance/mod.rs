//! What the members of a consortium decide together.

pub(super) mod charter;

mod breaker;
mod issuers;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::cli::block_on;
use crate::output::Output;

/// Commands of the consortium's governance, in the order of `interlock --help`.
#[derive(Debug, Subcommand)]
pub(crate) enum GovernanceCommand {
    /// Create, change, sign and apply the consortium's charter.
    #[command(subcommand)]
    Charter(charter::CharterCommand),
    Issuers(issuers::Issuers),
    /// List records held by the circuit breaker, or accept their flags.
    #[command(subcommand)]
    Breaker(breaker::BreakerCommand),
}

impl GovernanceCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Charter(command) => block_on(command.run(output)),
            Self::Issuers(command) => block_on(command.run(output)),
            Self::Breaker(command) => block_on(command.run(output)),
        }
    }
}
