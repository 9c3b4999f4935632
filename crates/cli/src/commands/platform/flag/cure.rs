//! `interlock flag cure`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::Client;
use interlock_record::CureKind;
use interlock_wire::v1;

use crate::client::{BorrowerArgs, ReasonedWriteArgs};
use crate::output::Output;
use crate::term::{term, wire};

/// Report a borrower's repayment or other improvement.
///
/// The consortium's policy determines how much this reduces the flags' points.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock flag cure --id-number 11010519491231002X --kind REPAID --case-ref C-2041")]
pub(crate) struct Cure {
    #[command(flatten)]
    subject: BorrowerArgs,
    /// The kind of improvement.
    #[arg(long, ignore_case = true, value_parser = term::<CureKind>())]
    kind: CureKind,
    /// The case number used in this member's flags. Required if several cases are open.
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "",
        hide_default_value = true
    )]
    case_ref: String,
    /// Apply the cure to all of the borrower's open cases.
    #[arg(long, conflicts_with = "case_ref")]
    all_cases: bool,
    #[command(flatten)]
    write: ReasonedWriteArgs,
}

impl Cure {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (subject, borrower) = self.subject.fields()?;
        let request = |idempotency_key| v1::RaiseCureRequest {
            subject,
            borrower,
            kind: wire(self.kind),
            idempotency_key,
            case_ref: self.case_ref,
            all_cases: self.all_cases,
        };
        self.write
            .publish(output, request, Client::raise_cure)
            .await
    }
}
