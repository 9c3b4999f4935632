//! `interlock charter sign`.

use std::fmt;
use std::path::PathBuf;

use clap::Args;
use interlock_engine::charter::file::SignatureEntry;
use interlock_engine::charter::{Charter, CharterSignature, Role};
use interlock_record::{MemberId, SigningKey};
use serde::Serialize;

use super::late::Late;
use super::schedule::warn_if_distant;
use super::warnings::warn_of_policy;
use crate::exit::{Exit, Failure};
use crate::file::read_text;
use crate::output::{Output, quoted};
use crate::secret::{read_secret, write_public};
use crate::times::LocalTime;

/// Sign a charter version with a member's governance key. Works offline, without a node.
///
/// Review the version first with `charter show` and `charter diff`: the signature covers the file's
/// exact bytes. The output is one line of JSON; send it to whoever applies the version.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter sign v2.toml --member acme --key /media/safe/acme/governance.key --out acme.sig")]
pub(crate) struct Sign {
    /// The charter version to apply.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// The signing member.
    #[arg(long, value_name = "MEMBER")]
    member: MemberId,
    /// The member's governance key.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// Sign with the member's recovery key from the previous version, in place of a governance key
    /// that this version replaces.
    #[arg(long)]
    recovery: bool,
    #[command(flatten)]
    late: Late,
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
    /// The version's document.
    #[serde(skip)]
    document: PathBuf,
}

impl Sign {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let charter = Charter::parse(&self.file.display().to_string(), &read_text(&self.file)?)?;
        let named = charter.members.get(&self.member).ok_or_else(|| {
            Failure::bad_input(format!(
                "{} does not name member {}",
                self.file.display(),
                self.member
            ))
        })?;
        if charter.version == 1 {
            return Err(Failure::bad_input(
                "the first version is signed by nobody: its hash is the consortium's id",
            )
            .into());
        }
        self.late.check(&charter)?;
        warn_if_distant(&charter);
        warn_of_policy(&charter);
        let key = SigningKey::from_seed(*read_secret(&self.key)?);
        let (role, named) = if self.recovery {
            (Role::Recovery, named.recovery_key)
        } else {
            (Role::Governance, named.governance_key)
        };
        let signature = CharterSignature::new(self.member, role, &key, &charter.text);
        let entry = serde_json::to_string(&SignatureEntry::from(&signature))?;
        write_public(&self.out, &format!("{entry}\n"))?;
        output.result(&Signed {
            file: self.out,
            member: self.member,
            role: role.name(),
            version: charter.version,
            hash: charter.id().to_string(),
            effective_from: charter.effective_from.map(LocalTime),
            named: named == Some(key.public()),
            document: self.file,
        })?;
        Ok(Exit::Done)
    }
}

impl fmt::Display for Signed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { file, member, role, version, hash, document, .. } = self;
        write!(f, "{member} signed version {version}, hash {hash}, with its {role} key")?;
        write!(f, "\nthe signature is in {}", file.display())?;
        if !self.named {
            write!(
                f,
                "\nnote: this version does not name that key: it counts only where the version before does"
            )?;
        }
        writeln!(f, "\n\nnext:")?;
        // The quorum also depends on the previous version, which this offline command does not see.
        writeln!(
            f,
            "  collect the signatures that `charter propose` named, and apply them at any node:"
        )?;
        let (document, file) = (quoted(document), quoted(file));
        write!(f, "    interlock charter apply {document} --signature {file} --signature OTHER.sig")
    }
}
