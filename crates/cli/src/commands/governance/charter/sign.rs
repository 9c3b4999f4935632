//! `interlock charter sign`.

use std::fmt;
use std::path::PathBuf;

use clap::Args;
use interlock_admin::chain::Chain;
use interlock_admin::charter::schedule::warn_if_distant;
use interlock_admin::charter::{
    Change, changes, check_date, check_received_draft, late_option, warn_of_early_pepper,
    warn_of_policy, why_ignored,
};
use interlock_admin::draft_file::DraftFile;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::secret::{read_secret, write_public};
use interlock_admin::times::LocalTime;
use interlock_admin::wording::quoted;
use interlock_record::{MemberId, SigningKey};
use interlock_rules::charter::{Charter, CharterSignature, Role};
use serde::Serialize;

use super::exceptions::LateArgs;
use crate::exit::say;
use crate::output::Output;

/// Sign a charter version with a member's governance key. Works offline, without a node.
///
/// Given a file from `charter review --out`, it verifies the earlier versions in that file, and
/// prints what the draft changes from its predecessor. Check a plain TOML draft with
/// `charter diff` first. The signature covers the draft's exact bytes. Pass it to `charter vote`,
/// or send it to whoever applies the version.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter sign v2.json --member acme --key /media/safe/acme/governance.key --out acme.sig")]
pub(crate) struct Sign {
    /// The draft to sign.
    file: PathBuf,
    /// The signing member.
    #[arg(long)]
    member: MemberId,
    /// The member's governance key.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// Sign with the member's recovery key from the previous version, in place of a governance key
    /// that this version replaces.
    #[arg(long)]
    recovery: bool,
    #[command(flatten)]
    late: LateArgs,
    /// Output file for the signature; must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Serialize)]
struct Signed {
    file: PathBuf,
    member: MemberId,
    role: &'static str,
    version: u32,
    hash: String,
    effective_from: Option<LocalTime>,
    /// Whether the version itself names the key in this role.
    named: bool,
    #[serde(flatten)]
    verified: Option<VerifiedChanges>,
    /// The version's document.
    #[serde(skip)]
    document: PathBuf,
    #[serde(skip)]
    late_option: &'static str,
}

/// What a draft changes, according to the chain that was saved with it.
#[derive(Debug, Serialize)]
struct VerifiedChanges {
    consortium: String,
    changes: Vec<Change>,
}

impl Sign {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let DraftFile {
            draft: charter,
            chain,
        } = DraftFile::read(&self.file)?;
        let named = charter.members.get(&self.member).ok_or_else(|| {
            Failure::bad_input(format!(
                "{} does not name member {}",
                self.file.display(),
                self.member
            ))
        })?;
        if charter.version == 1 {
            return Err(Failure::bad_input(
                "the first version needs no signatures: its hash is the consortium's id",
            )
            .into());
        }

        warn_of_early_pepper(
            chain.as_ref().map(|it| &it.charters),
            &charter,
            None,
            "",
            say,
        );
        let previous = chain.as_ref().and_then(|it| it.version(charter.previous?));
        if !self.late.late {
            check_date(previous, &charter, say)?;
        }
        let late_option = late_option(previous, &charter);
        warn_if_distant(&charter, say);
        warn_of_policy(&charter, say);

        let key = SigningKey::from_seed(*read_secret(&self.key)?);
        let (role, named) = if self.recovery {
            (Role::Recovery, named.recovery_key)
        } else {
            (Role::Governance, named.governance_key)
        };
        let signature = CharterSignature::new(self.member, role, &key, &charter.text);
        let verified = chain
            .map(|chain| verify(&chain, &charter, &signature))
            .transpose()?;

        let entry = serde_json::to_string(&signature)?;
        write_public(&self.out, &format!("{entry}\n"))?;
        output.finish(&Signed {
            file: self.out,
            member: self.member,
            role: role.name(),
            version: charter.version,
            hash: charter.id().to_string(),
            effective_from: charter.effective_from.map(LocalTime),
            named: named == Some(key.public()),
            verified,
            document: self.file,
            late_option,
        })
    }
}

/// The draft names its predecessor's hash, so the changes are genuine. A chain can still omit later
/// versions, which only the signer can know of.
fn verify(
    chain: &Chain,
    draft: &Charter,
    signature: &CharterSignature,
) -> Result<VerifiedChanges, Failure> {
    check_received_draft(chain, draft, say)?;
    let previous = chain.charters.newest().as_ref();
    let member = signature.member;
    if let Some(why) = why_ignored(previous, draft, signature) {
        return Err(Failure::bad_input(format!(
            "--key: the signature would not count: {why}"
        )));
    }
    let key = |charter: &Charter| {
        charter
            .members
            .get(&member)
            .and_then(|it| it.governance_key)
    };
    if key(previous)
        .zip(key(draft))
        .is_some_and(|(old, new)| old != new)
    {
        say(&format!(
            "note: this version replaces the governance key of {member}. To count in both quorums, sign and vote twice: with the new key, and with the old key or --recovery"
        ));
    }
    let consortium = chain.charters.consortium().to_string();
    Ok(VerifiedChanges {
        consortium,
        changes: changes(previous, draft),
    })
}

impl fmt::Display for Signed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            file,
            member,
            role,
            version,
            hash,
            document,
            late_option,
            ..
        } = self;

        if let Some(VerifiedChanges {
            consortium,
            changes,
        }) = &self.verified
        {
            writeln!(
                f,
                "verified the earlier versions of consortium {consortium}"
            )?;
            writeln!(
                f,
                "the draft follows version {}. This machine cannot tell whether that is the newest",
                version - 1
            )?;
            changes
                .iter()
                .try_for_each(|change| writeln!(f, "{change}"))?;
        }

        write!(
            f,
            "{member} signed version {version}, hash {hash}, with its {role} key"
        )?;
        write!(f, "\nthe signature is in {}", file.display())?;
        if !self.named && self.verified.is_none() {
            write!(
                f,
                "\nnote: this version does not name that key: it counts only where the version before does"
            )?;
        }

        writeln!(f, "\n\nnext:")?;
        let document = quoted(document);
        let file = quoted(file);
        if self.verified.is_some() {
            writeln!(
                f,
                "  if you did not expect these changes, delete the signature"
            )?;
        }
        writeln!(f, "  to vote for a published draft, run this at your node:")?;
        writeln!(f, "    interlock charter vote {file}")?;
        writeln!(
            f,
            "  for a draft that came as a file, send the signature to whoever runs:"
        )?;
        write!(
            f,
            "    interlock charter apply {document} --signature {file} --signature OTHER.sig{late_option}"
        )
    }
}
