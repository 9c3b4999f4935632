//! `interlock customers`: who this platform's own customers are, so that decisions come with its own references.

mod import;
mod list;
mod remove;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::output::Output;

/// What can be done about customers.
#[derive(Debug, Subcommand)]
pub(crate) enum CustomersCommand {
    Import(import::Import),
    List(list::List),
    Remove(remove::Remove),
}

impl CustomersCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Import(import) => import.run(output).await,
            Self::List(list) => list.run(output).await,
            Self::Remove(remove) => remove.run(output).await,
        }
    }
}
