//! `interlock node peers`.

use clap::Args;
use interlock_admin::exit::Exit;

use crate::client::NodeArgs;
use crate::output::Output;
use crate::view::Render;

/// Show which peers are reachable, which are ahead, and what the node rejected.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock node peers --node unix:/run/interlock.sock")]
pub(crate) struct Peers {
    #[command(flatten)]
    node: NodeArgs,
}

impl Peers {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        output.finish(&node.peers().await?.shown())
    }
}
