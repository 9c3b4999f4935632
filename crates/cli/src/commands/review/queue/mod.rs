//! `interlock review`: measures that wait for a person, and what people did.

mod answer;
mod approvals;
mod brake;
mod list;
mod local;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use super::{exempt, lift, r#override};
use crate::output::Output;

/// What can be done about measures that wait for a person.
#[derive(Debug, Subcommand)]
pub(crate) enum ReviewCommand {
    List(list::List),
    Confirm(answer::Confirm),
    Refuse(answer::Refuse),
    Brake(brake::Brake),
    Exempt(exempt::Exempt),
    Override(r#override::Override),
    Lift(lift::Lift),
    Local(local::Local),
    Approvals(approvals::Approvals),
    Approve(approvals::Approve),
    Reject(approvals::Reject),
}

impl ReviewCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::List(list) => list.run(output).await,
            Self::Confirm(confirm) => confirm.run(output).await,
            Self::Refuse(refuse) => refuse.run(output).await,
            Self::Brake(brake) => brake.run(output).await,
            Self::Exempt(command) => command.run(output).await,
            Self::Override(command) => command.run(output).await,
            Self::Lift(command) => command.run(output).await,
            Self::Local(local) => local.run(output).await,
            Self::Approvals(list) => list.run(output).await,
            Self::Approve(approve) => approve.run(output).await,
            Self::Reject(reject) => reject.run(output).await,
        }
    }
}
