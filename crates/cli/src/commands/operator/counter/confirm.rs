//! `interlock counter confirm`.

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_record::MemberId;
use serde_json::json;

use super::CounterArgs;
use crate::output::Output;

/// Confirm a member's entries after a loss, if its node cannot.
///
/// Checks say that their counts are partial while `interlock counter doctor` names a member. Run this
/// once that member has imported its applications and loans again, or the consortium accepts the loss.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock counter confirm acme")]
pub(crate) struct Confirm {
    /// The member's id in the charter.
    member: MemberId,
    #[command(flatten)]
    counter: CounterArgs,
}

impl Confirm {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (_, options) = self.counter.open()?;
        let member = self.member;
        if !options.confirm_member(member).await? {
            let why =
                format!("the counter is not waiting for {member}: see `interlock counter doctor`");
            return Err(Failure::bad_input(why).into());
        }
        output.finish_as(
            &json!({ "member": member }),
            format!("confirmed the entries of {member}"),
        )
    }
}
