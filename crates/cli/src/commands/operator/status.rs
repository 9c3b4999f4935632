//! `interlock node status`.

use clap::Args;

use crate::client::NodeArgs;
use crate::exit::Exit;
use crate::output::Output;
use crate::view::Render;

/// Show a node's status.
///
/// Shows what the node has stored, whether it is signing, and the number of borrowers at each
/// measure.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock node status -o json | jq .records")]
pub(crate) struct Status {
    #[command(flatten)]
    node: NodeArgs,
}

impl Status {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        output.result(&node.status().await?.shown())?;
        Ok(Exit::Done)
    }
}
