//! `interlock activity close`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::random_key;
use interlock_record::{ActivityKind, WithdrawCause};
use interlock_rules::evidence::is_mistake;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{BorrowerArgs, NodeArgs, ReasonArgs};
use crate::exit::say;
use crate::output::Output;
use crate::term::{term, wire};

/// Close a repaid loan, or withdraw an application or loan recorded by mistake.
///
/// Exits with code 1 if there was nothing to close or withdraw.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock activity close --id-number 11010519491231002X --case-ref L-2026-0042")]
pub(crate) struct Close {
    #[command(flatten)]
    subject: BorrowerArgs,
    /// This platform's application or loan number.
    #[arg(long, value_name = "NUMBER")]
    case_ref: String,
    /// Close only the application, or only the loan. Default: both.
    #[arg(long, value_name = "KIND", ignore_case = true, value_parser = term::<ActivityKind>())]
    kind: Option<ActivityKind>,
    /// The reason for closing.
    #[arg(long, value_name = "CAUSE", ignore_case = true, default_value = "REPAID",
        value_parser = term::<WithdrawCause>())]
    cause: WithdrawCause,
    #[command(flatten)]
    audit: ReasonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Closed {
    closed: u32,
    /// Whether a mistake was found, if only in the stored checks.
    #[serde(skip)]
    is_removed: bool,
}

impl Close {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (subject, borrower) = self.subject.fields()?;
        let case = v1::ActivityCase {
            subject,
            borrower,
            kind: self.kind.map_or(0, wire),
            case_ref: self.case_ref,
        };
        let request = v1::CloseActivityRequest {
            activities: vec![case],
            cause: wire(self.cause),
            idempotency_key: random_key()?,
        };
        let node = self.audit.attach(&self.node.connect().await?);
        let v1::CloseActivityResponse { closed, unknown } = node.close_activity(request).await?;
        if closed > 0 && self.cause == WithdrawCause::DisputeUpheld {
            say(
                "warning: closing withdraws no flags. If a loan is not this borrower's, also report it as REPORTED_IN_ERROR",
            );
        }
        let is_removed = is_mistake(self.cause) && unknown.is_empty();
        output.result(&Closed { closed, is_removed })?;
        Ok(if closed > 0 || is_removed {
            Exit::Done
        } else {
            Exit::No
        })
    }
}

impl fmt::Display for Closed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.closed {
            0 if self.is_removed => f.write_str("removed as a mistake"),
            0 => f.write_str("nothing with this number is open here"),
            1 => f.write_str("ended"),
            closed => write!(f, "{closed} ended"),
        }
    }
}
