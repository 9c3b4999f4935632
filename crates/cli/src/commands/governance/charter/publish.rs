//! `interlock charter publish`.

use std::path::PathBuf;

use clap::Args;
use interlock_admin::chain::{Chain, CharterFile};
use interlock_admin::charter::schedule::{check_pepper, warn_if_distant};
use interlock_admin::charter::{
    DeliveryProblems, NewerRules, OpenDrafts, RulesSupport, check_draft, check_next_policy,
    must_sign_beside, warn_if_late, warn_of_early_pepper, warn_of_policy,
};
use interlock_admin::draft_file::DraftFile;
use interlock_admin::exit::Exit;
use interlock_admin::wording::short;
use interlock_client::Client;
use interlock_rules::charter::Charter;
use interlock_wire::v1;
use serde::Serialize;

use super::exceptions::OutdatedArgs;
use super::proposed::Proposed;
use crate::client::NodeArgs;
use crate::exit::say;
use crate::output::Output;

/// Send a draft from a file to all members, and collect their signatures at this node.
///
/// Use it for a draft that you have edited, or one from `key rotate`. `charter propose --publish`
/// drafts and publishes in one step. A draft has no effect until it is signed and applied.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter publish v2.toml")]
pub(crate) struct Publish {
    /// The draft.
    file: PathBuf,
    #[command(flatten)]
    outdated: OutdatedArgs,
    #[command(flatten)]
    node: NodeArgs,
}

/// The result of publishing a draft.
#[derive(Debug, Serialize)]
pub(super) struct Publication {
    /// False if this node had already published it.
    pub changed: bool,
    #[serde(flatten)]
    pub problems: DeliveryProblems,
    #[serde(skip)]
    pub node_option: String,
}

impl Publish {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let draft = DraftFile::read(&self.file)?.draft;
        let node = self.node.connect().await?;
        let chain = Chain::fetch(&node).await?;
        check_draft(&chain, &draft, say)?;
        warn_of_early_pepper(
            Some(&chain.charters),
            &draft,
            None,
            &self.node.option(),
            say,
        );
        let known = CharterFile::Chain(chain);
        check_pepper(&known, &draft, say)?;
        check_next_policy(&known, &draft)?;
        let previous = known.newest();
        let ask = async || RulesSupport::ask(&node).await;
        let newer_rules = NewerRules::of(previous, &draft, known.consortium(), ask).await;
        self.outdated.check(newer_rules.as_ref())?;
        warn_of_policy(&draft, say);
        warn_if_distant(&draft, say);
        let published = Some(publish(&node, &self.node, previous, &draft).await?);
        let proposed = Proposed::new(previous, &draft, newer_rules);
        output.finish(&Proposed {
            file: Some(self.file),
            published,
            ..proposed
        })
    }
}

/// Publishes a draft, and warns of what may hold up its vote.
pub(super) async fn publish(
    node: &Client,
    arguments: &NodeArgs,
    previous: &Charter,
    draft: &Charter,
) -> anyhow::Result<Publication> {
    let open = OpenDrafts::fetch(node).await?;
    let request = v1::PublishDraftRequest {
        document: draft.text.clone().into_bytes(),
    };
    let changed = node.call(&request).await?.changed;
    warn_if_late(previous, draft, say);
    for rival in open.drafts.iter().filter(|it| it.document != draft.text) {
        say(&format!(
            "note: draft {} from {} competes with this one. Only one of them can be applied",
            short(&rival.hash),
            rival.proposer
        ));
    }
    for (member, _) in draft.active() {
        if !previous.has_active_feed(member) && must_sign_beside(draft, member).is_some() {
            say(&format!(
                "note: {member} must sign too, but its node cannot connect yet. Send it the file from `charter review --out`, and pass its signature to `charter vote`"
            ));
        }
    }
    Ok(Publication {
        changed,
        problems: open.problems,
        node_option: arguments.option(),
    })
}
