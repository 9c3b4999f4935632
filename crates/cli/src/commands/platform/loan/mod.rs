//! `interlock loan`: reporting the state of this member's loans.

mod check;
mod confirm_absent;
mod import;
mod records;
mod reinstate;
mod report;
mod show;
mod standing;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::output::Output;

/// The subcommands of `interlock loan`.
#[derive(Debug, Subcommand)]
pub(crate) enum LoanCommand {
    Report(Box<report::Report>),
    Import(import::Import),
    Show(show::Show),
    Records(records::Records),
    Check(Box<check::Check>),
    Reinstate(reinstate::Reinstate),
    ConfirmAbsent(confirm_absent::ConfirmAbsent),
}

impl LoanCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Report(command) => command.run(output).await,
            Self::Import(command) => command.run(output).await,
            Self::Show(command) => command.run(output).await,
            Self::Records(command) => command.run(output).await,
            Self::Check(command) => command.run(output).await,
            Self::Reinstate(command) => command.run(output).await,
            Self::ConfirmAbsent(command) => command.run(output).await,
        }
    }
}
