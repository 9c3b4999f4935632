//! `interlock review`: measures that wait for a person, and what people did.

mod actions;
mod approvals;
mod brake;
mod list;
mod local;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::output::Output;

/// What can be done about measures that wait for a person.
#[derive(Debug, Subcommand)]
pub(crate) enum ReviewCommand {
    List(list::List),
    /// Confirm a measure that is awaiting approval. It applies once it is in force, for as long as the
    /// announced measure is at least as severe. You can confirm a less severe pending measure instead
    /// of the announced one.
    #[command(after_help = "\
Example:
  interlock review confirm --tag 9f2c...01 --measure LOCK --by li.na --why 'case C-2041, two overdue loans seen'")]
    Confirm(actions::Answer),
    /// Refuse a measure that is awaiting approval. The refusal lasts until another measure is
    /// announced.
    #[command(after_help = "\
Example:
  interlock review refuse --tag 9f2c...01 --measure LOCK --by li.na --why 'case C-2041, not the same person'")]
    Refuse(actions::Answer),
    Brake(brake::Brake),
    Exempt(actions::Exempt),
    Override(actions::Override),
    Lift(actions::Lift),
    Local(local::Local),
    Approvals(approvals::Approvals),
    Approve(approvals::Approve),
    Reject(approvals::Reject),
}

impl ReviewCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::List(list) => list.run(output).await,
            Self::Confirm(answer) => answer.confirm(output).await,
            Self::Refuse(answer) => answer.refuse(output).await,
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
