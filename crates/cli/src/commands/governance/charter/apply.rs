//! `interlock charter apply`.

use std::fmt;
use std::path::PathBuf;

use anyhow::Result;
use clap::Args;
use interlock_admin::chain::Chain;
use interlock_admin::charter::{
    DraftName, NewerRules, RulesSupport, SignedDraft, changes, check_counter_date, check_date,
    late_option, note_superseding, read_signature, warn_if_cut_off, warn_of_competition,
    warn_of_departures, warn_of_discarded, warn_of_early_pepper, warn_of_policy, why_ignored,
};
use interlock_admin::clock::now;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::manual::LEAVING;
use interlock_admin::times::with_local_times;
use interlock_admin::wording::{quoted, short};
use interlock_client::{Client, Error};
use interlock_record::MemberId;
use interlock_rules::charter::{
    Charter, CharterSignature, Charters, NotASuccessor, SignedCharter, Signers,
};
use interlock_wire::v1;
use serde::Serialize;
use tonic::Code;

use super::exceptions::{LateArgs, OutdatedArgs};
use super::voided::{VoidCheck, VoidReport, Voiding};
use crate::client::NodeArgs;
use crate::consent::Consent;
use crate::exit::say;
use crate::output::Output;
use crate::view::Render as _;

const WOULD_VOID: &str = "it would void acknowledged records";

/// Submit a signed charter version to a node, which forwards it to every member.
///
/// Apply a published draft at the node that published it, which has collected the votes. With
/// signature files, any one node will do. Reports the groups whose signatures are missing. Exits
/// with code 1 if the version is not adopted, because the node rejects it, a conflicting version
/// exists, or it would void records that were acknowledged after it was drafted.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter apply 1190e07a59db
  interlock charter apply v2.toml --signature acme.sig --signature bolt.sig --signature cato.sig")]
pub(crate) struct Apply {
    /// A published draft's hash or its first digits, or a draft's file.
    #[arg(value_name = "HASH|FILE")]
    draft: PathBuf,
    /// A signature written by `charter sign`, in addition to the votes; may be repeated.
    #[arg(long = "signature", value_name = "FILE")]
    signatures: Vec<PathBuf>,
    #[command(flatten)]
    late: LateArgs,
    #[command(flatten)]
    outdated: OutdatedArgs,
    #[command(flatten)]
    voiding: Voiding,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Applied {
    version: u32,
    hash: String,
    /// Whether it holds at the node now.
    holds: bool,
    /// The version that holds there.
    newest: u32,
    /// Why the node refused it.
    refused: Option<String>,
    /// Who signed, of the version before and of this one.
    signed: [Signers; 2],
    /// Signatures that count for nothing, and why.
    idle: Vec<String>,
    /// What follows from newer rules; none: they stay the same.
    newer_rules: Option<NewerRules>,
    /// The acknowledged records that it voids, or would void.
    #[serde(skip_serializing_if = "Option::is_none")]
    voided: Option<VoidReport>,
    /// The version's document.
    #[serde(skip)]
    file: PathBuf,
    /// The member that collects the votes, if the draft is published.
    #[serde(skip)]
    proposer: Option<String>,
    /// Whether it held before.
    #[serde(skip)]
    held_before: bool,
    /// Whom it makes a member.
    #[serde(skip)]
    new_members: Vec<MemberId>,
    /// For those who have yet to sign the file.
    #[serde(skip)]
    late_option: &'static str,
}

impl Apply {
    pub(super) async fn run(self, output: &mut Output) -> Result<Exit> {
        let (
            node,
            chain,
            SignedDraft {
                charter,
                signatures,
                proposer,
            },
        ) = self.load().await?;
        let previous = previous(&chain, &charter)?;
        let idle = signatures
            .iter()
            .filter_map(|it| why_ignored(previous, &charter, it))
            .collect();
        let signed = Signers::of(previous, &charter, &signatures);

        let consortium = Some(chain.charters.consortium());
        let ask = async || RulesSupport::ask(&node).await;
        let newer_rules = NewerRules::of(previous, &charter, consortium, ask).await;
        if chain.version(charter.id()).is_none() {
            self.outdated.check(newer_rules.as_ref())?;
            if previous.counter_is_undone_by(&charter, now()) {
                return Err(Failure::bad_input(NotASuccessor::CounterStarted.to_string()).into());
            }
            if !self.late.late {
                check_counter_date(previous, &charter)?;
            }
        }

        let id = charter.id();
        let held_before = chain.holds(id);
        warn_of_policy(&charter, say);
        let document = SignedCharter {
            document: charter.text.clone(),
            signatures,
        };

        // None if the node knows the version already, or will say why it is invalid.
        let result = chain.charters.with("charter", &document).ok().flatten();
        // A version that conflicts is refused before anybody is asked to confirm it.
        let advance = match result {
            Some(result) if resolves_unreadable(&node, &result, &charter).await => Some(Ok(())),
            result => result.map(|result| chain.charters.may_advance_to(&result)),
        };

        let VoidCheck {
            voided, is_refused, ..
        } = if advance == Some(Ok(())) {
            note_superseding(previous, &charter, say);
            warn_of_departures(previous, &charter, say);
            warn_of_discarded(&chain.charters, &charter, say);
            self.confirm(&node, previous, &charter, &signed).await?
        } else {
            VoidCheck::default()
        };
        let outcome = match advance {
            Some(Err(conflict)) => Err(conflict.to_string()),
            _ if is_refused => Err(WOULD_VOID.to_owned()),
            _ => send(&node, &charter, &document.signatures).await?,
        };

        let after = Chain::fetch(&node).await?;
        // A version that is known and does not hold has a rival. One that is unknown has not arrived.
        if outcome.is_ok() && after.version(id).is_none() {
            let message = format!(
                "version {} was accepted, but this node does not show it yet: check with `interlock charter show`",
                charter.version
            );
            return Err(Failure::new(Exit::Unreachable, message).into());
        }

        let newest = after.charters.newest().version;
        let holds = after.holds(id);
        let is_new = |member: &MemberId| !previous.members.contains_key(member);
        output.result(&Applied {
            version: charter.version,
            hash: id.to_string(),
            holds,
            newest,
            refused: outcome.err(),
            signed,
            idle,
            newer_rules,
            voided: (!voided.records.is_empty()).then_some(voided),
            file: self.draft,
            proposer,
            held_before,
            late_option: late_option(None, &charter),
            new_members: charter.members.keys().copied().filter(is_new).collect(),
        })?;
        Ok(Exit::done_if(holds))
    }

    /// Checks the files before it connects, and then adds what the node has.
    async fn load(&self) -> Result<(Client, Chain, SignedDraft)> {
        let name = DraftName::read(&self.draft)?;
        let from_files = self.signatures.iter().map(|file| read_signature(file));
        let from_files = from_files.collect::<Result<_>>()?;
        let node = self.node.connect().await?;
        let chain = Chain::fetch(&node).await?;
        let draft = SignedDraft::collect(&node, &chain, name, from_files, say).await?;
        if chain.version(draft.charter.id()).is_none() {
            warn_of_early_pepper(
                Some(&chain.charters),
                &draft.charter,
                None,
                &self.node.option(),
                say,
            );
            let previous = previous(&chain, &draft.charter)?;
            if !self.late.late {
                check_date(Some(previous), &draft.charter, say)?;
            }
        }
        Ok((node, chain, draft))
    }

    /// Names the records that the version voids, and asks for consent.
    async fn confirm(
        &self,
        node: &Client,
        previous: &Charter,
        next: &Charter,
        signed: &[Signers; 2],
    ) -> Result<VoidCheck> {
        let report = |check: &VoidCheck| {
            let text = format!(
                "version {} would void {}",
                next.version,
                check.voided.shown()
            );
            text.lines().for_each(say);
        };

        warn_if_cut_off(node, say).await;
        warn_of_competition(node, next, say).await;
        let check = self
            .voiding
            .check(node, previous, next)
            .await?
            .with_effects(node)
            .await;
        if !check.voided.records.is_empty() {
            report(&check);
        }

        if check.is_refused || !self.consent.is_asked() {
            return Ok(check);
        }
        self.consent.ask(preview(previous, next, signed)).await?;

        // More may have been written while the prompt was open.
        let latest = self.voiding.check(node, previous, next).await?;
        if latest.has_same_records(&check) {
            return Ok(check);
        }
        let latest = latest.with_effects(node).await;
        if latest.voided != check.voided {
            report(&latest);
        }
        Ok(latest)
    }
}

/// Whether `next` resolves a conflict with a version that the node cannot read, and so does not list.
async fn resolves_unreadable(node: &Client, result: &Charters, next: &Charter) -> bool {
    result.newest().id() == next.id()
        && next
            .resolves
            .iter()
            .any(|id| result.known().all(|it| it.id() != *id))
        && node.status().await.is_ok_and(|status| {
            status
                .unreadable_charter
                .is_some_and(|it| it.version == next.version)
        })
}

/// What the version changes, and who has signed it.
fn preview(previous: &Charter, next: &Charter, signed: &[Signers; 2]) -> String {
    let mut lines = vec![format!(
        "Version {} will hold for every member:",
        next.version
    )];
    lines.extend(changes(previous, next).iter().map(ToString::to_string));
    lines.extend(signed.iter().map(ToString::to_string));
    lines.join("\n")
}

/// Gives it to the node; what the node has against it.
async fn send(
    node: &Client,
    charter: &Charter,
    signatures: &[CharterSignature],
) -> Result<Result<(), String>> {
    let request = v1::ApplyCharterRequest {
        document: charter.text.clone().into_bytes(),
        signatures: signatures.iter().map(Into::into).collect(),
    };
    match node.call(&request).await {
        Ok(_) => Ok(Ok(())),
        Err(Error::Refused { refusal, .. })
            if matches!(
                refusal.code,
                Code::FailedPrecondition | Code::InvalidArgument
            ) =>
        {
            Ok(Err(with_local_times(&refusal.to_string())))
        }
        Err(error) => Err(error.into()),
    }
}

fn previous<'a>(chain: &'a Chain, charter: &Charter) -> Result<&'a Charter, Failure> {
    let id = charter.previous.ok_or_else(|| {
        Failure::bad_input("the first version is not applied: it is in every node's configuration")
    })?;
    chain.version(id).ok_or_else(|| {
        Failure::bad_input(format!(
            "the version before it, {id}, is not known at that node: apply that one first, or wait until the node has it"
        ))
    })
}

impl fmt::Display for Applied {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for signers in &self.signed {
            writeln!(f, "{signers}")?;
        }
        for idle in &self.idle {
            writeln!(f, "counts for nothing: {idle}")?;
        }
        if let Some(newer) = &self.newer_rules {
            write!(f, "{newer}")?;
        }
        let Self {
            version,
            hash,
            newest,
            ..
        } = self;
        match &self.refused {
            _ if self.holds => {
                write!(f, "version {version} holds, hash {hash}")?;
                self.next(f)
            }
            Some(why) => {
                write!(
                    f,
                    "version {version} is refused: {why}; version {newest} holds"
                )?;
                self.next(f)
            }
            None => write!(
                f,
                "a conflicting version has displaced version {version}, and version {newest} holds. Propose the change again, with --resolves if `interlock node status` shows the conflict"
            ),
        }
    }
}

impl Applied {
    /// What there is to do after that.
    fn next(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.held_before {
            return f.write_str("\nit held before: nothing has changed");
        }
        if self.holds {
            let join =
                |member: &MemberId| format!("\n  {member} runs: interlock join --dir {member}");
            let joining: String = self.new_members.iter().map(join).collect();
            return if joining.is_empty() {
                Ok(())
            } else {
                write!(f, "\n\nnext:{joining}")
            };
        }

        if self.refused.as_deref() == Some(WOULD_VOID) {
            return write!(
                f,
                "\n\nnext, one of:\n  to replace a key without losing records: interlock key rotate\n  to keep the records: stop writing to the feed, and propose the version again\n  to void them: apply it with --void-records\n  to remove a member without locking those who repay it: {LEAVING}",
            );
        }
        if self.signed.iter().all(Signers::suffice) {
            return Ok(());
        }

        if let Some(proposer) = &self.proposer {
            return write!(
                f,
                "\n\nnext:\n  more members vote, each starting with:\n    interlock charter review {} --out v{}.json\n  then {proposer} applies it",
                short(&self.hash),
                self.version
            );
        }

        let file = quoted(&self.file);
        write!(
            f,
            "\n\nnext:\n  more of those who have not signed yet run:\n    interlock charter sign {file} --member ID --key GOVERNANCE.KEY --out ID.sig{}\n  then apply it again, with all signatures",
            self.late_option
        )
    }
}
