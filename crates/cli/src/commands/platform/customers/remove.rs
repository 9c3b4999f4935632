//! `interlock customers remove`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::wording::counted;
use interlock_import::customers::remove;
use serde::Serialize;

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

#[derive(Debug, Serialize)]
struct Removed {
    removed: u32,
}

impl Remove {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.audit.attach(&self.node.connect().await?);
        output.result(&Removed {
            removed: remove(&node, &self.references).await?,
        })?;
        Ok(Exit::Done)
    }
}

impl fmt::Display for Removed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} removed", counted(self.removed, "customer"))
    }
}
