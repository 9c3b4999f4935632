//! `interlock charter withdraw`.

use clap::Args;
use interlock_admin::charter::{HashPrefix, OpenDrafts};
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::short;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::output::Output;

/// Withdraw a draft that this node has published.
///
/// Its signatures stay valid until another version is applied, and its votes count again if you
/// publish the same document again. For the same reason, a vote cannot be withdrawn.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter withdraw 1190e07a59db")]
pub(crate) struct Withdraw {
    /// The draft's hash, or its first digits.
    #[arg(value_name = "HASH")]
    draft: HashPrefix,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Withdrawn<'a> {
    version: u32,
    hash: &'a str,
    /// The members that had signed it.
    signers: &'a [String],
}

impl Withdraw {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        let mut open = OpenDrafts::fetch(&node).await?;
        open.drafts.append(&mut open.overtaken_drafts);
        let draft = open.find(&self.draft)?;
        if !draft.own {
            return Err(Failure::bad_input(format!(
                "only {}, which published this draft, can withdraw it. A vote cannot be withdrawn, because its signature stays valid until another version is applied",
                draft.proposer
            ))
            .into());
        }
        node.call(&v1::WithdrawDraftRequest {
            hash: draft.hash_bytes.clone(),
        })
        .await?;
        let copies = if draft.signers.is_empty() {
            ""
        } else {
            "copies of its signatures stay valid until another version is applied\n"
        };
        let next = "to replace it, run `interlock charter propose --publish` with your changes";
        let text = format!(
            "draft {} of version {} is withdrawn\n{copies}\nnext:\n  {next}",
            short(&draft.hash),
            draft.version
        );
        output.finish_as(
            &Withdrawn {
                version: draft.version,
                hash: &draft.hash,
                signers: &draft.signers,
            },
            text,
        )
    }
}
