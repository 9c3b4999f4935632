//! `interlock customers remove`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::wording::counted;
use interlock_import::customers::remove;
use serde_json::json;

use crate::client::{NodeArgs, ReasonArgs};
use crate::output::Output;

/// Remove customers from the node's customer list.
///
/// Only their references are removed; the node still makes decisions about them.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock customers remove C-2041")]
pub(crate) struct Remove {
    /// This platform's customer references.
    #[arg(value_name = "REFERENCE", required = true)]
    references: Vec<String>,
    #[command(flatten)]
    audit: ReasonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

impl Remove {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.audit.attach(&self.node.connect().await?);
        let removed = remove(&node, &self.references).await?;
        let text = format!("{} removed", counted(removed, "customer"));
        output.finish_as(&json!({ "removed": removed }), text)
    }
}
