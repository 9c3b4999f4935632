//! What makes the program itself easier to use: completions for shells, and its manual pages.

mod completions;
mod man;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::output::Output;

/// Commands about the program.
#[derive(Debug, Subcommand)]
pub(crate) enum ProgramCommand {
    Completions(completions::Completions),
    #[command(hide = true)]
    Man(man::Man),
}

impl ProgramCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Completions(command) => command.run(output),
            Self::Man(command) => command.run(),
        }
    }
}
