//! `interlock activity`: applications and loans, which all members count together.

mod check;
mod close;
mod dispute;
mod import;
mod record;
mod switch;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::output::Output;

/// What can be done about applications and loans.
#[derive(Debug, Subcommand)]
pub(crate) enum ActivityCommand {
    Check(check::Check),
    Record(record::Record),
    Close(close::Close),
    Import(import::Import),
    Dispute(dispute::Dispute),
    Switch(switch::Switch),
}

impl ActivityCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Check(command) => command.run(output).await,
            Self::Record(command) => command.run(output).await,
            Self::Close(command) => command.run(output).await,
            Self::Import(command) => command.run(output).await,
            Self::Dispute(command) => command.run(output).await,
            Self::Switch(command) => command.run(output).await,
        }
    }
}
