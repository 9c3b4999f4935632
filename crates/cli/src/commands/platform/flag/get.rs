//! `interlock flag get`.

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_client::Borrower;
use interlock_client::view::FlagView;
use interlock_wire::v1;
use serde::Serialize;

use super::list::table;
use crate::client::{BorrowerArgs, NodeArgs, RecordRef, id_bytes};
use crate::output::Output;

/// Find this member's flags by id, case number or borrower.
///
/// Searches all of the member's feeds, and includes flags that no longer count.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock flag get --case-ref C-2041")]
pub(crate) struct Get {
    /// Flag ids, or at least the first 8 digits of each.
    #[arg(value_name = "FLAG", conflicts_with = "case_ref")]
    statements: Vec<RecordRef>,
    /// The case number the flags were raised with.
    #[arg(long, value_name = "TEXT")]
    case_ref: Option<String>,
    #[command(flatten)]
    subject: BorrowerArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct FoundFlags {
    flags: Vec<FlagView>,
}

impl Get {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let named = self.subject.optional()?;
        if self.statements.is_empty() && self.case_ref.is_none() && named.is_none() {
            let expected = "expected flags, --case-ref, or a subject such as --id-number";
            return Err(Failure::usage(expected).into());
        }
        let (subject, borrower) = named.map_or_default(|it| Borrower::from(it).into_fields());
        let request = v1::GetFlagsRequest {
            statements: id_bytes(&self.statements, &self.node).await?,
            case_ref: self.case_ref.unwrap_or_default(),
            subject,
            borrower,
            page_size: 1_000,
            ..Default::default()
        };
        let node = self.node.connect().await?;
        let flags = node.find_flags(request).await?;
        let text = if flags.is_empty() {
            "this member has raised no such flag".to_owned()
        } else {
            table(&flags).to_string()
        };
        output.finish_as(&FoundFlags { flags }, text)
    }
}
