//! `interlock charter`: the document that says who the members are and by which policy all decide,
//! and how its next version comes about.

mod apply;
mod changes;
mod counter;
mod diff;
mod draft_effect;
mod exceptions;
mod export;
mod init;
mod propose;
mod proposed;
mod publish;
mod review;
mod show;
mod sign;
mod voided;
mod vote;
mod withdraw;

use clap::Subcommand;

use interlock_admin::exit::Exit;

use crate::output::Output;

/// What can be done with a charter.
#[derive(Debug, Subcommand)]
pub(crate) enum CharterCommand {
    Init(init::Init),
    Propose(Box<propose::Propose>),
    Publish(publish::Publish),
    Review(review::Review),
    Sign(sign::Sign),
    Vote(vote::Vote),
    Apply(apply::Apply),
    Withdraw(withdraw::Withdraw),
    Show(show::Show),
    Diff(diff::Diff),
    Export(export::Export),
    Voided(voided::Voided),
}

impl CharterCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Init(command) => command.run(output),
            Self::Propose(command) => command.run(output).await,
            Self::Publish(command) => command.run(output).await,
            Self::Review(command) => command.run(output).await,
            Self::Sign(command) => command.run(output),
            Self::Vote(command) => command.run(output).await,
            Self::Apply(command) => command.run(output).await,
            Self::Withdraw(command) => command.run(output).await,
            Self::Show(command) => command.run(output).await,
            Self::Voided(command) => command.run(output).await,
            Self::Diff(command) => command.run(output),
            Self::Export(command) => command.run(output).await,
        }
    }
}
