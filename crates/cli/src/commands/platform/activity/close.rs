//! `interlock activity close`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::random_key;
use interlock_record::{ActivityKind, WithdrawCause};
use interlock_rules::evidence::is_mistake;
use interlock_wire::v1;
use serde_json::json;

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
    #[arg(long, ignore_case = true, value_parser = term::<ActivityKind>())]
    kind: Option<ActivityKind>,
    /// The reason for closing.
    #[arg(long, ignore_case = true, default_value = "REPAID",
        value_parser = term::<WithdrawCause>())]
    cause: WithdrawCause,
    #[command(flatten)]
    audit: ReasonArgs,
    #[command(flatten)]
    node: NodeArgs,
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
        // A mistake may have been found only in the stored checks.
        let is_removed = is_mistake(self.cause) && unknown.is_empty();
        let text = match closed {
            0 if is_removed => "removed as a mistake",
            0 => "nothing with this number is open here",
            1 => "ended",
            _ => &format!("{closed} ended"),
        };
        output.result_as(&json!({ "closed": closed }), text)?;
        Ok(Exit::done_if(closed > 0 || is_removed))
    }
}
