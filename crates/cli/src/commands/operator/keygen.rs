//! `interlock key generate`: a feed's key, a governance key, or a consortium's pepper.

use std::path::{Path, PathBuf};

use anyhow::Context as _;
use clap::{ArgGroup, Args};
use interlock_admin::exit::Exit;
use interlock_admin::secret::{
    access_from_environment, encrypt, new_secret, write_encrypted, write_public, write_secret,
};
use interlock_admin::wording::quoted;
use interlock_record::{Digest, Pepper, PublicKey, SigningKey};
use serde::Serialize;

use crate::output::Output;

/// The name of a feed key's files in their directory.
const FEED: &str = "feed";
/// The name of a governance key's files in their directory.
const GOVERNANCE: &str = "governance";

/// Generate a feed key, a governance key, or a consortium's pepper.
///
/// --out DIR writes feed.key (the secret seed, 64 hexadecimal digits, readable only by its owner)
/// and feed.pub, and prints the public key for the charter. With --passphrase-file or
/// --ask-passphrase the feed key is encrypted; the node then needs the passphrase at every start.
///
/// --governance DIR writes governance.key and governance.pub, for signing charter versions. Run it
/// on a machine that is not a node, and again with another directory for the recovery key.
///
/// --pepper FILE writes 32 random bytes in the same format and prints their hash for the charter.
/// The other members fetch the first pepper with `interlock join`, and later ones with
/// `interlock key fetch-pepper`.
///
/// Existing files are never overwritten: a lost feed key cannot be regenerated.
#[derive(Debug, Args)]
#[command(
    group(ArgGroup::new("what").args(["out", "governance", "pepper"]).required(true)),
    after_help = "\
Example:
  interlock key generate --out /etc/interlock
  interlock key generate --out /etc/interlock --ask-passphrase
  interlock key generate --governance /media/safe/acme
  interlock key generate --pepper pepper.1"
)]
pub(crate) struct Keygen {
    /// Directory for a new feed key; created if missing.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Directory for a new governance key; created if missing.
    #[arg(long, value_name = "DIR")]
    governance: Option<PathBuf>,
    /// Output file for a new pepper.
    #[arg(long, value_name = "FILE")]
    pepper: Option<PathBuf>,
    /// Encrypt the feed key with the passphrase in this file, which must be readable only by its
    /// owner.
    #[arg(
        long,
        value_name = "FILE",
        requires = "out",
        conflicts_with = "ask_passphrase"
    )]
    passphrase_file: Option<PathBuf>,
    /// Prompt for a passphrase and encrypt the feed key with it.
    #[arg(long, requires = "out")]
    ask_passphrase: bool,
}

/// How a new key is protected.
enum Protection {
    /// By the file's mode only.
    Mode,
    /// With a passphrase, from a file or asked for.
    Passphrase(Option<PathBuf>),
}

#[derive(Debug, Serialize)]
struct NewKey {
    key_file: PathBuf,
    public_key_file: PathBuf,
    public_key: PublicKey,
}

#[derive(Debug, Serialize)]
struct NewPepper<'a> {
    pepper_file: &'a Path,
    pepper_check: Digest,
}

impl Keygen {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        if let Some(directory) = &self.out {
            let protection = if self.ask_passphrase || self.passphrase_file.is_some() {
                Protection::Passphrase(self.passphrase_file)
            } else {
                Protection::Mode
            };
            make_key(directory, FEED, protection, output)?;
        }
        if let Some(directory) = &self.governance {
            make_key(directory, GOVERNANCE, Protection::Mode, output)?;
            output.hint(&format!(
                "keep governance.key offline. For a new node, pass {} to `interlock init` or `join`, as --governance-key or --recovery-key",
                quoted(&directory.join("governance.pub"))
            ))?;
        }
        if let Some(pepper_file) = &self.pepper {
            let pepper = new_secret()?;
            write_secret(pepper_file, &pepper)?;
            let pepper_check = Pepper::from_bytes(*pepper).check();
            output.result_as(
                &NewPepper {
                    pepper_file,
                    pepper_check,
                },
                pepper_check,
            )?;
            output.hint(&format!(
                "for a new consortium, run: interlock counter key --out {}",
                quoted(&pepper_file.with_file_name("counter.key"))
            ))?;
        }
        Ok(Exit::Done)
    }
}

/// Makes a key in a directory, with its public half beside it, which is printed.
fn make_key(
    directory: &Path,
    name: &str,
    protection: Protection,
    output: &mut Output,
) -> anyhow::Result<()> {
    std::fs::create_dir_all(directory)
        .with_context(|| format!("cannot make the directory {}", directory.display()))?;
    let key_file = directory.join(format!("{name}.key"));
    let public_key_file = directory.join(format!("{name}.pub"));
    let seed = new_secret()?;
    let public_key = SigningKey::from_seed(*seed).public();
    match protection {
        Protection::Mode => write_secret(&key_file, &seed)?,
        Protection::Passphrase(file) => {
            write_encrypted(&key_file, &encrypt(&seed, file, access_from_environment())?)?;
        }
    }
    write_public(&public_key_file, &format!("{public_key}\n"))?;
    output.result_as(
        &NewKey {
            key_file,
            public_key_file,
            public_key,
        },
        public_key,
    )
}
