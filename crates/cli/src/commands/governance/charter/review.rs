//! `interlock charter review`.

use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;

use anyhow::Result;
use clap::Args;
use interlock_admin::chain::Chain;
use interlock_admin::charter::schedule::warn_if_distant;
use interlock_admin::charter::{
    Change, DeliveryProblems, DraftName, MemberLine, NewerRules, OpenDraft, OpenDrafts,
    RulesSupport, changes, check_received_draft, late_option, warn_if_late, warn_of_early_pepper,
    warn_of_signed_rivals, with_swapped_line_endings,
};
use interlock_admin::draft_file::DraftFile;
use interlock_admin::exit::Exit;
use interlock_admin::membership::JoinRequest;
use interlock_admin::secret::write_public;
use interlock_admin::times::LocalTime;
use interlock_admin::wording::{quoted, short};
use interlock_client::view::CharterReviewView;
use interlock_record::MemberId;
use interlock_rules::charter::{Charter, Signers};
use serde::Serialize;

use super::draft_effect;
use crate::client::NodeArgs;
use crate::exit::say;
use crate::output::Output;
use crate::view::Render as _;

/// List the open drafts, or show what one would do to your customers and who has signed it.
///
/// Your own node computes the review, and sends none of it to other members. With --out, the
/// command also saves the draft for `charter sign`.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter review
  interlock charter review 1190e07a59db --out v2.json
  interlock charter review v2.toml")]
pub(crate) struct Review {
    /// A published draft's hash or its first digits, or a draft's file. Default: list all.
    #[arg(value_name = "HASH|FILE")]
    draft: Option<PathBuf>,
    /// Save the draft with all earlier versions, so that `charter sign` can check it offline.
    #[arg(long, value_name = "FILE", requires = "draft")]
    out: Option<PathBuf>,
    /// Save only the draft's TOML, without the earlier versions.
    #[arg(long, requires = "out")]
    plain: bool,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct ReviewedDraft<'a> {
    version: u32,
    hash: String,
    effective_from: Option<LocalTime>,
    changes: Vec<Change>,
    review: CharterReviewView,
    /// The fingerprint of each new member's entry; none if no request to join can produce it.
    joining: BTreeMap<MemberId, Option<String>>,
    newer_rules: Option<NewerRules>,
    signed: Vec<Signers>,
    published: Option<&'a OpenDraft>,
    #[serde(flatten)]
    problems: &'a DeliveryProblems,
    /// Where the draft was saved.
    file: Option<&'a PathBuf>,
    #[serde(skip)]
    next_step: String,
}

impl Review {
    pub(super) async fn run(self, output: &mut Output) -> Result<Exit> {
        let Some(argument) = &self.draft else {
            return self.list(output).await;
        };

        let name = DraftName::read(argument)?;
        let node = self.node.connect().await?;
        let open = OpenDrafts::fetch(&node).await?;
        let draft = match name {
            DraftName::Hash(prefix) => open.find(&prefix)?.charter()?,
            DraftName::File(draft) => *draft,
        };

        let chain = Chain::fetch(&node).await?;
        check_received_draft(&chain, &draft, say)?;
        warn_if_distant(&draft, say);
        warn_if_late(chain.charters.newest(), &draft, say);
        warn_of_early_pepper(Some(&chain.charters), &draft, None, "", say);

        // Saved first, so that a slow or failed evaluation cannot hold up an urgent change.
        self.save(&draft, &chain)?;
        warn_of_other_drafts(&open, &draft);
        let review = draft_effect::fetch(&node, &draft).await?;

        let previous = chain.charters.newest();
        let published = open.with_document(&draft.text);
        let ask = async || RulesSupport::ask(&node).await;
        let consortium = Some(chain.charters.consortium());
        let newer_rules = NewerRules::of(previous, &draft, consortium, ask).await;

        let option = self.node.option();
        let late = self.late_option_for_signer(previous, &draft);
        output.finish(&ReviewedDraft {
            version: draft.version,
            hash: draft.id().to_string(),
            effective_from: draft.effective_from.map(LocalTime),
            changes: changes(previous, &draft),
            review,
            joining: fingerprints(&chain, &draft)?,
            newer_rules,
            signed: published.map_or_else(
                || Signers::of(previous, &draft, &[]).to_vec(),
                |it| it.signed.clone(),
            ),
            published,
            problems: &open.problems,
            file: self.out.as_ref(),
            next_step: match published {
                Some(published) => self.voting_step(published, &open.member, late, &option),
                None => unpublished_step(
                    &quoted(self.out.as_ref().unwrap_or(argument)),
                    late,
                    &option,
                ),
            },
        })
    }

    async fn list(&self, output: &mut Output) -> Result<Exit> {
        let node = self.node.connect().await?;
        let open = OpenDrafts::fetch(&node).await?;
        output.result(&open.shown())?;
        let option = self.node.option();
        match &open.drafts[..] {
            _ if output.is_json() => {}
            [] => {}
            [only] => output.line(format!("\nnext:\n{}", only.next_step(&option)))?,
            _ => output.line(format!(
                "\nnext:\n  only one of them can be applied. To see what each does:\n    interlock charter review HASH{option}"
            ))?,
        }
        Ok(Exit::Done)
    }

    /// An identical file is left as it is, so that the command can be repeated.
    fn save(&self, draft: &Charter, chain: &Chain) -> Result<()> {
        let Some(file) = &self.out else { return Ok(()) };
        let text = if self.plain {
            draft.text.clone()
        } else {
            DraftFile::encode(draft, chain)?
        };
        if file.is_file() && interlock_files::read_to_string(file).is_ok_and(|saved| saved == text)
        {
            return Ok(());
        }
        write_public(file, &text)
    }

    fn late_option_for_signer(&self, previous: &Charter, draft: &Charter) -> &'static str {
        let signer_has_chain = self.out.is_some() && !self.plain;
        late_option(signer_has_chain.then_some(previous), draft)
    }

    fn voting_step(&self, draft: &OpenDraft, member: &str, late: &str, node: &str) -> String {
        let Some(file) = &self.out else {
            return draft.next_step(node);
        };
        let (who, member) = if self.plain {
            (
                "send the file to each member that needs it, which runs",
                "ID",
            )
        } else {
            (
                "if you agree, sign it on the machine with your governance key",
                member,
            )
        };
        let signature = format!("{member}.v{}.sig", draft.version);
        format!(
            "  {who}:\n    interlock charter sign {} --member {member} --key GOVERNANCE.KEY --out {signature}{late}\n  then bring the signature here:\n    interlock charter vote {signature}{node}",
            quoted(file)
        )
    }
}

fn unpublished_step(file: &str, late: &str, node: &str) -> String {
    format!(
        "  if it is your draft, send it to the members:\n    interlock charter publish {file}{node}\n  if you received it as a file and agree, sign it, and return the signature:\n    interlock charter sign {file} --member ID --key GOVERNANCE.KEY --out ID.sig{late}"
    )
}

fn warn_of_other_drafts(open: &OpenDrafts, draft: &Charter) {
    if let Some(published) = open.with_document(&draft.text) {
        warn_of_signed_rivals(&open.member, &published.signed_rivals, say);
    } else if let Some(original) = open.with_document(&with_swapped_line_endings(&draft.text)) {
        say(&format!(
            "warning: this is draft {} with different line endings, so its signature would not count. Review the draft by that hash",
            short(&original.hash)
        ));
    }
}

/// Rebuilds each new member's request from the draft, so that voters need not trust the proposer's check.
fn fingerprints(chain: &Chain, draft: &Charter) -> Result<BTreeMap<MemberId, Option<String>>> {
    let document: toml::Table = draft.text.parse()?;
    let entries = document
        .get("member")
        .and_then(toml::Value::as_array)
        .into_iter()
        .flatten();
    let consortium = chain.charters.consortium();
    let new_members = draft
        .members
        .keys()
        .filter(|id| !chain.charters.member_ids().contains(*id));
    let mut fingerprints: BTreeMap<MemberId, Option<String>> =
        new_members.map(|id| (*id, None)).collect();
    for entry in entries {
        if let Ok(member) = toml::Value::try_into::<MemberLine>(entry.clone())
            && let Some(fingerprint) = fingerprints.get_mut(&member.id)
        {
            *fingerprint = Some(JoinRequest { consortium, member }.fingerprint()?);
        }
    }
    Ok(fingerprints)
}

impl fmt::Display for ReviewedDraft<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "draft of version {}, ", self.version)?;
        match self.published {
            Some(draft) => writeln!(f, "published by {}", draft.proposer)?,
            None => writeln!(f, "from a file")?,
        }
        writeln!(f, "hash {}\n", self.hash)?;

        writeln!(f, "{}", self.review.shown())?;
        if let Some(newer) = &self.newer_rules {
            write!(f, "{newer}")?;
        }

        for (member, fingerprint) in &self.joining {
            match fingerprint {
                Some(fingerprint) => writeln!(
                    f,
                    "ask {member} whether the fingerprint of its request is {fingerprint}. If not, its entry was changed: compare the keys with {member}"
                )?,
                None => writeln!(
                    f,
                    "warning: {member}'s entry differs from any request to join: compare the keys with {member}"
                )?,
            }
        }

        match self.published {
            Some(draft) if draft.own => write!(f, "\nsignatures:")?,
            Some(draft) => write!(f, "\nsignatures, as {} reports them:", draft.proposer)?,
            None => write!(f, "\nsignatures, not counting any in files:")?,
        }
        self.signed
            .iter()
            .try_for_each(|signers| write!(f, "\n  {signers}"))?;
        if let Some(draft) = self.published.filter(|it| it.vote_undelivered) {
            write!(f, "\n  {} has not confirmed your vote yet", draft.proposer)?;
        }
        writeln!(f, "{}", self.problems)?;

        if let Some(file) = self.file {
            writeln!(f, "the draft is saved in {}", file.display())?;
        }
        write!(f, "\nnext:\n{}", self.next_step)
    }
}
