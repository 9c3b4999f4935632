//! `interlock charter export`.

use std::fmt;
use std::path::PathBuf;

use clap::Args;
use interlock_admin::chain::{Chain, write_charters};
use interlock_admin::exit::Exit;
use interlock_admin::wording::counted;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::output::Output;

/// Export all of a node's charter versions, with their signatures, to one file.
///
/// A member that joins later uses this file as the charter in its node's configuration. The whole
/// file can be verified from the hash of version 1, which is the consortium's id.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter export --out chain.json")]
pub(crate) struct Export {
    /// Output file; must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Exported {
    file: PathBuf,
    consortium: String,
    versions: usize,
    newest: u32,
}

impl Export {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let chain = Chain::fetch(&self.node.connect().await?).await?;
        write_charters(&self.out, &chain.signed)?;
        output.result(&Exported {
            file: self.out,
            consortium: chain.charters.consortium().to_string(),
            versions: chain.signed.len(),
            newest: chain.charters.newest().version,
        })?;
        Ok(Exit::Done)
    }
}

impl fmt::Display for Exported {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            file,
            consortium,
            versions,
            newest,
        } = self;
        let versions = counted(*versions, "version");
        let file = file.display();
        write!(
            f,
            "{versions} of consortium {consortium}, version {newest} holds: in {file}"
        )
    }
}
