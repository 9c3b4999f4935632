//! `interlock counter confirm`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_record::MemberId;
use serde::Serialize;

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

#[derive(Serialize)]
struct ConfirmedMember {
    member: MemberId,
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
        output.result(&ConfirmedMember { member })?;
        Ok(Exit::Done)
    }
}

impl fmt::Display for ConfirmedMember {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "confirmed the entries of {}", self.member)
    }
}
