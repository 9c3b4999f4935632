//! `interlock key rotate`.

use std::path::PathBuf;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::public_key;
use interlock_admin::rotate::{Files, Rotation};
use interlock_record::PublicKey;

use crate::client::NodeArgs;
use crate::exit::say;
use crate::output::Output;
use crate::times::{self, TypedTime};
use crate::view::remarks;

/// Replace a running node's feed key without losing a record.
///
/// Run it on the node's machine, do what it prints, and repeat until it reports completion. It
/// drafts a charter version that adds a feed, switches the configuration to that feed, and after
/// the restart drafts the version that retires the old one. Its progress is kept in
/// key-rotation.toml beside the configuration. In a cluster, always run it on the same node: it
/// retires the old feed only once every node uses the new one. For a stolen key, use `charter propose --retire`.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock key rotate --config /etc/interlock/node.toml")]
pub(crate) struct Rotate {
    /// The node's configuration file.
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// The new public key, if a signer or secret store holds the key. You then edit the
    /// configuration yourself. Default: generate a key file, protected like the old one.
    #[arg(long, value_name = "KEY", value_parser = public_key::parse)]
    public_key: Option<PublicKey>,
    /// The `effective_from` of a new draft. Signing or applying it later requires --late.
    #[arg(long, value_name = "TIME", default_value = "+1h", value_parser = times::from_then)]
    effective_from: TypedTime,
    #[command(flatten)]
    node: NodeArgs,
}

impl Rotate {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let files = Files::load(self.config)?;
        let node = if self.node.is_named() {
            self.node.connect().await?
        } else {
            files.node().await?
        };
        let effective_from = self.effective_from.at(&node).await?;
        let rotation = Rotation::open(files, node, effective_from).await?;
        output.finish(&rotation.advance(self.public_key, say, remarks).await?)
    }
}
