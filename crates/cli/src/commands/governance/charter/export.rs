//! `interlock charter export`.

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
        let consortium = chain.charters.consortium().to_string();
        let versions = chain.signed.len();
        let newest = chain.charters.newest().version;
        let text = format!(
            "{} of consortium {consortium}, version {newest} holds: in {}",
            counted(versions, "version"),
            self.out.display()
        );
        output.finish_as(
            &Exported {
                file: self.out,
                consortium,
                versions,
                newest,
            },
            text,
        )
    }
}
