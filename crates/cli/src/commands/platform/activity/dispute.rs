//! `interlock activity dispute`.

use std::fmt;

use clap::Args;
use interlock_client::random_key;
use interlock_record::ActivityKind;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{BorrowerArgs, NodeArgs, OptionalPersonArgs};
use crate::exit::Exit;
use crate::output::Output;
use crate::term::{term, wire};
use crate::times::LocalTime;
use crate::view::time;

/// Dispute applications and loans that a borrower says are not theirs.
///
/// Disputes all counted applications and loans at once. Each lender investigates its own, and any
/// that go unanswered lapse. The lenders are not named.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock activity dispute --id-number 11010519491231002X --by li --why 'stolen identity card'")]
pub(crate) struct Dispute {
    #[command(flatten)]
    subject: BorrowerArgs,
    /// Only applications, or only loans. Default: both.
    #[arg(long, value_name = "KIND", ignore_case = true, value_parser = term::<ActivityKind>())]
    kind: Option<ActivityKind>,
    #[command(flatten)]
    person: OptionalPersonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Disputed {
    disputed: u32,
    deadline: Option<LocalTime>,
}

impl Dispute {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (subject, borrower) = self.subject.fields()?;
        let (by, why) = self.person.into_fields();
        let request = v1::DisputeActivityRequest {
            subject,
            borrower,
            kind: self.kind.map_or(0, wire),
            idempotency_key: random_key()?,
            by,
            why,
        };
        let node = self.node.connect().await?;

        let v1::DisputeActivityResponse { disputed, deadline } =
            node.dispute_activity(request).await?;
        output.result(&Disputed { disputed, deadline: time(deadline) })?;
        Ok(if disputed == 0 { Exit::No } else { Exit::Done })
    }
}

impl fmt::Display for Disputed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(deadline) = self.deadline.filter(|_| self.disputed > 0) else {
            return f.write_str("nothing is counted that was not objected to before");
        };
        write!(
            f,
            "{} objected to: what is not answered by {deadline} counts no more after that",
            self.disputed
        )
    }
}
