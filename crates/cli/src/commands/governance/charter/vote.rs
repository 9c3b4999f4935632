//! `interlock charter vote`.

use std::fmt;
use std::path::PathBuf;

use anyhow::Context as _;
use clap::Args;
use interlock_admin::chain::Chain;
use interlock_admin::charter::{
    DIFFERENT_LINE_ENDINGS, OpenDraft, OpenDrafts, read_signature, warn_of_early_pepper,
    warn_of_signed_rivals, with_swapped_line_endings,
};
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::short;
use interlock_client::Client;
use interlock_record::MemberId;
use interlock_rules::charter::CharterSignature;
use interlock_wire::v1;
use itertools::Itertools as _;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::consent::Consent;
use crate::exit::say;
use crate::output::Output;

/// Send a signature to the member that published the draft. A vote cannot be withdrawn.
///
/// The node finds the open draft that the signature is for, and delivers the signature as soon as it
/// can reach the proposer. If the signer's group has signed a competing draft, or the node cannot
/// tell, the command warns, and on a terminal asks for confirmation.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter vote acme.sig")]
pub(crate) struct Vote {
    /// A signature written by `charter sign`.
    signature: PathBuf,
    /// The member that receives it. Required if several have published the same draft.
    #[arg(long, value_name = "MEMBER")]
    proposer: Option<MemberId>,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct CastVote<'a> {
    member: MemberId,
    version: u32,
    hash: &'a str,
    proposer: &'a str,
    /// False if the node already had the vote.
    changed: bool,
    /// The competing drafts that the signer's group has signed.
    signed_rivals: Vec<String>,
    /// The members whose drafts could not be checked for that.
    unchecked_members: Vec<String>,
    /// Whether the vote waits for the proposer to become reachable.
    queued: bool,
    #[serde(skip)]
    next_step: String,
}

impl Vote {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let signature = read_signature(&self.signature)?;
        let node = self.node.connect().await?;
        let open = OpenDrafts::fetch(&node).await?;
        let draft = self
            .signed_draft(&open, &signature)
            .with_context(|| self.signature.display().to_string())?;

        let signed_rivals = signed_rivals(&node, &open, draft, signature.member).await?;
        warn_of_signed_rivals(signature.member.as_str(), &signed_rivals, say);
        if let Ok(charter) = draft.charter() {
            warn_of_early_pepper(None, &charter, None, "", say);
        }
        let unchecked_members = open.problems.warn_of_unseen_drafts(say);
        if !signed_rivals.is_empty() || !unchecked_members.is_empty() {
            self.consent
                .ask(format!("{} will receive the signature.", draft.proposer))
                .await?;
        }

        let request = v1::VoteForDraftRequest {
            hash: draft.hash_bytes.clone(),
            proposer: draft.proposer.clone(),
            signature: Some((&signature).into()),
        };
        let changed = node.call(&request).await?.changed;

        let after = OpenDrafts::fetch(&node)
            .await
            .context("the vote is stored")?;
        let is_same = |it: &&OpenDraft| it.hash == draft.hash && it.proposer == draft.proposer;
        let latest = after.drafts.iter().find(is_same);
        let option = self.node.option();
        let next_step = match latest {
            Some(draft) if lacks_new_key(draft, &signature) => format!(
                "  unless it has done so, {} also signs with its new governance key, and votes again",
                signature.member
            ),
            Some(draft) => draft.next_step(&option),
            None => format!("  the draft has just closed: interlock charter show{option}"),
        };

        output.finish(&CastVote {
            member: signature.member,
            version: draft.version,
            hash: &draft.hash,
            proposer: &draft.proposer,
            changed,
            signed_rivals,
            unchecked_members,
            queued: latest.is_some_and(|it| it.vote_undelivered)
                && after.problems.unreachable_members.contains(&draft.proposer),
            next_step,
        })
    }

    /// A signature file does not name its draft, so the signature is tried against each open one.
    fn signed_draft<'a>(
        &self,
        open: &'a OpenDrafts,
        signature: &CharterSignature,
    ) -> Result<&'a OpenDraft, Failure> {
        let signed: Vec<&OpenDraft> = open
            .drafts
            .iter()
            .filter(|it| signature.is_valid(&it.document))
            .collect();
        if signed.is_empty() {
            let mut copies = open
                .drafts
                .iter()
                .map(|it| with_swapped_line_endings(&it.document));
            return Err(Failure::bad_input(
                if copies.any(|copy| signature.is_valid(&copy)) {
                    DIFFERENT_LINE_ENDINGS.to_owned()
                } else {
                    format!(
                        "the signed document is not an open draft. {}",
                        open.why_absent()
                    )
                },
            ));
        }

        let chosen = match self.proposer {
            Some(proposer) => signed.iter().find(|it| it.proposer == proposer.as_str()),
            None if signed.len() == 1 => signed.first(),
            None => None,
        };
        chosen.copied().ok_or_else(|| {
            let mut proposers = signed.iter().map(|it| &it.proposer);
            Failure::bad_input(format!(
                "use --proposer to name a member that has published this draft: {}",
                proposers.join(", ")
            ))
        })
    }
}

/// Whether the draft replaces the key that signed, and its own quorum still needs the new one.
fn lacks_new_key(draft: &OpenDraft, signature: &CharterSignature) -> bool {
    let Ok(charter) = draft.charter() else {
        return false;
    };
    let Some(quorum) = draft.signed.last() else {
        return false;
    };

    !quorum.suffice()
        && charter
            .members
            .get(&signature.member)
            .is_some_and(|member| {
                member
                    .governance_key
                    .is_some_and(|key| key != signature.key)
                    && quorum.missing.contains(member.group.as_str())
            })
}

/// The competing drafts that the signer's group has signed. The node reports only its own group's.
async fn signed_rivals(
    node: &Client,
    open: &OpenDrafts,
    draft: &OpenDraft,
    signer: MemberId,
) -> anyhow::Result<Vec<String>> {
    if open.member == signer.as_str() {
        return Ok(draft.signed_rivals.clone());
    }
    let chain = Chain::fetch(node).await?;
    let charter = chain.charters.newest();
    let in_group = |member: &String| {
        member
            .parse()
            .is_ok_and(|member| charter.group_of(member) == charter.group_of(signer))
    };
    let is_signed_rival =
        |it: &&OpenDraft| it.hash != draft.hash && it.signers.iter().any(in_group);
    let rivals = open.drafts.iter().filter(is_signed_rival);
    Ok(rivals.map(|it| it.hash.clone()).sorted().dedup().collect())
}

impl fmt::Display for CastVote<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            member,
            version,
            proposer,
            next_step,
            ..
        } = self;
        let voted = if self.changed {
            "voted"
        } else {
            "has already voted"
        };
        let hash = short(self.hash);
        writeln!(
            f,
            "{member} {voted} for draft {hash} of version {version}, published by {proposer}"
        )?;
        if self.queued {
            writeln!(
                f,
                "{proposer} is unreachable, so this node will deliver the vote later"
            )?;
        }
        write!(f, "\nnext:\n{next_step}")
    }
}
