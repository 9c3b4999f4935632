//! `interlock sim`: the engine in virtual time, and held against real nodes.

mod chaos;
mod columns;
mod directory;
mod list;
mod manifest;
mod play;
mod plot;
mod policy;
mod run;
mod source;
mod summary;
mod sweep;
mod trials;
mod validate;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::cli::block_on;
use crate::output::Output;

/// What can be simulated.
#[derive(Debug, Subcommand)]
pub(crate) enum SimCommand {
    List(list::List),
    Run(run::SimRun),
    Sweep(sweep::Sweep),
    Play(play::SimPlay),
    Plot(plot::Plot),
    Validate(validate::Validate),
    Chaos(chaos::Chaos),
}

impl SimCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::List(command) => command.run(output),
            Self::Run(command) => command.run(output),
            Self::Sweep(command) => command.run(output),
            Self::Play(command) => block_on(command.run(output)),
            Self::Plot(command) => command.run(output),
            Self::Validate(command) => command.run(output),
            Self::Chaos(command) => command.run(output),
        }
    }
}
