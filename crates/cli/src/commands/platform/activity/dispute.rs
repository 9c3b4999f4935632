//! `interlock activity dispute`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::times::{LocalTime, time};
use interlock_admin::wording::counted;
use interlock_client::random_key;
use interlock_record::{ActivityKind, DisputeGround};
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{BorrowerArgs, NodeArgs, OptionalPersonArgs};
use crate::exit::say;
use crate::output::Output;
use crate::term::{term, wire};

/// Dispute applications and loans that a borrower says are not theirs.
///
/// Disputes all counted applications and loans at once. Each lender investigates its own, and any
/// that go unanswered lapse. The lenders are not named. Exits with code 1 if there is nothing to
/// dispute.
///
/// With a counter, --shared disputes the latest 128 uses of a phone, card or device instead, by anyone. How many
/// there are, and how the lenders answer, is not disclosed.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock activity dispute --id-number 11010519491231002X --by li --why 'stolen identity card'
  interlock activity dispute --shared --id-number 11010519491231002X --device dev-7")]
pub(crate) struct Dispute {
    #[command(flatten)]
    subject: BorrowerArgs,
    /// Only applications, or only loans. Default: both.
    #[arg(long, ignore_case = true, value_parser = term::<ActivityKind>())]
    kind: Option<ActivityKind>,
    /// Dispute the uses of the given phones, cards and devices. Also give the borrower's document.
    #[arg(long, conflicts_with = "kind")]
    shared: bool,
    /// What the borrower says is wrong. Requires a charter with rules = 3 or later.
    #[arg(long, ignore_case = true, value_parser = term::<DisputeGround>())]
    ground: Option<DisputeGround>,
    #[command(flatten)]
    person: OptionalPersonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Summary {
    disputed: u32,
    over_limit: u32,
    deadline: Option<LocalTime>,
    /// Whether the numbers count phones, cards and devices.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    shared: bool,
}

impl Dispute {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let ((subject, borrower), identifiers_of) = if self.shared {
            ((None, None), Some(self.subject.required()?))
        } else {
            (self.subject.fields()?, None)
        };
        let (by, why) = self.person.fields(&self.node).await?;
        let request = v1::DisputeActivityRequest {
            identifiers_of,
            subject,
            borrower,
            kind: self.kind.map_or(0, wire),
            idempotency_key: random_key()?,
            by,
            why,
            ground: self.ground.map_or(0, wire),
        };
        let node = self.node.connect().await?;

        let v1::DisputeActivityResponse {
            disputed,
            deadline,
            over_limit,
            ..
        } = node.dispute_activity(request).await?;
        output.result(&Summary {
            disputed,
            over_limit,
            deadline: time(deadline),
            shared: self.shared,
        })?;
        if over_limit > 0 {
            say(&format!(
                "{over_limit} of {disputed} not opened: this member's daily limit of disputes is used up; dispute again after midnight UTC"
            ));
        }
        Ok(Exit::done_if(disputed > 0))
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let deadline = if self.disputed > 0 {
            self.deadline
        } else {
            None
        };
        let Some(deadline) = deadline else {
            return f.write_str("no application or running loan is left to dispute. For the arrears of a loan that has ended, dispute its flag");
        };
        if self.over_limit == self.disputed {
            return f.write_str("no dispute was opened");
        }
        if self.shared {
            return write!(
                f,
                "{} disputed: after {deadline}, the latest 128 uses count only if their lenders have confirmed them",
                counted(self.disputed - self.over_limit, "identifier")
            );
        }
        let disputes = counted(self.disputed - self.over_limit, "dispute");
        write!(
            f,
            "{disputes} opened: an entry stops counting unless its lender answers by {deadline}"
        )
    }
}
