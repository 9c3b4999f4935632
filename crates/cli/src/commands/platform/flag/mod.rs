//! `interlock flag`: flags of this member.

mod cure;
mod erase;
mod get;
mod list;
mod protect;
mod raise;
mod recall;
mod receipt;
mod withdraw;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::output::Output;

/// What can be done about this member's flags.
#[derive(Debug, Subcommand)]
pub(crate) enum FlagCommand {
    Raise(raise::Raise),
    Cure(cure::Cure),
    Withdraw(withdraw::Withdraw),
    Recall(recall::Recall),
    Erase(erase::Erase),
    List(list::List),
    Get(get::Get),
    Protect(protect::Protect),
    Receipt(receipt::Receipt),
}

impl FlagCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Raise(raise) => raise.run(output).await,
            Self::Withdraw(withdraw) => withdraw.run(output).await,
            Self::Recall(recall) => recall.run(output).await,
            Self::List(list) => list.run(output).await,
            Self::Get(get) => get.run(output).await,
            Self::Cure(cure) => cure.run(output).await,
            Self::Erase(erase) => erase.run(output).await,
            Self::Protect(protect) => protect.run(output).await,
            Self::Receipt(receipt) => receipt.run(output).await,
        }
    }
}
