//! `interlock store`.

mod acknowledge;
mod check;
mod repair;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use super::{backup, restore};
use crate::cli::block_on;
use crate::output::Output;

/// What can be done with a node's store.
#[derive(Debug, Subcommand)]
pub(crate) enum StoreCommand {
    Backup(backup::Backup),
    Restore(restore::Restore),
    Check(check::Check),
    Repair(repair::Repair),
    Acknowledge(acknowledge::Acknowledge),
}

impl StoreCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Backup(command) => block_on(command.run(output)),
            Self::Restore(command) => command.run(output),
            Self::Check(command) => command.run(output),
            Self::Repair(command) => command.run(output),
            Self::Acknowledge(command) => block_on(command.run(output)),
        }
    }
}
