//! `interlock key`: keys, and feed keys under a passphrase.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use interlock_admin::exit::{Exit, bad_input};
use interlock_admin::secret::{access_from_environment, encrypt, write_encrypted, write_secret};
use interlock_node::custody::key_file::{EncryptedKey, KeyFile};
use interlock_record::SigningKey;
use serde::Serialize;

use crate::cli::block_on;
use crate::output::Output;
use crate::passphrase::{PassphraseArgs, read_seed};

/// What can be done with a key file.
#[derive(Debug, Subcommand)]
pub(crate) enum KeyCommand {
    Generate(super::keygen::Keygen),
    Show(Show),
    Encrypt(Encrypt),
    Decrypt(Decrypt),
    Rotate(Box<super::rotate::Rotate>),
    FetchPepper(super::fetch::FetchPepper),
    FetchCounterKey(super::fetch::FetchCounterKey),
    Signer(super::signer::Signer),
}

/// Show a key file's public key and how the file is protected. Needs no passphrase.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock key show feed.key")]
pub(crate) struct Show {
    /// The key file.
    file: PathBuf,
}

/// A key that is written anew.
#[derive(Debug, Args)]
struct Rewriting {
    /// The existing key file.
    file: PathBuf,
    #[command(flatten)]
    passphrase: PassphraseArgs,
    /// The new file.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

/// Write an encrypted copy of a key, or a copy with a new passphrase. Keeps the old file.
///
/// Prompts for the new passphrase unless it is given in a file.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock key encrypt feed.key --out feed.key.encrypted
  interlock key encrypt feed.key --out feed.key.encrypted --new-passphrase-file passphrase")]
pub(crate) struct Encrypt {
    #[command(flatten)]
    files: Rewriting,
    /// A file containing the new passphrase; must be readable only by its owner.
    #[arg(long, value_name = "FILE")]
    new_passphrase_file: Option<PathBuf>,
}

/// Write a decrypted copy of an encrypted key. Keeps the old file.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock key decrypt feed.key --out feed.key.plain")]
pub(crate) struct Decrypt {
    #[command(flatten)]
    files: Rewriting,
}

/// A key file, for people and programs.
#[derive(Debug, Serialize)]
struct Shown {
    public_key: String,
    encrypted: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    cost: Option<String>,
}

fn shown(key: &EncryptedKey) -> Shown {
    let cost = key.cost();
    let cost = format!(
        "Argon2id, {} KiB, {} passes, {} lanes",
        cost.memory_kib, cost.passes, cost.lanes
    );
    Shown {
        public_key: key.public().to_string(),
        encrypted: true,
        cost: Some(cost),
    }
}

impl KeyCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let made = match self {
            Self::Rotate(command) => return block_on(command.run(output)),
            Self::Generate(command) => return command.run(output),
            Self::FetchPepper(command) => return command.run(output),
            Self::FetchCounterKey(command) => return command.run(output),
            Self::Signer(command) => return command.run(output),
            Self::Show(Show { file }) => {
                let read = KeyFile::read(&file, access_from_environment());
                match read.map_err(bad_input)? {
                    KeyFile::Plain(seed) => plain(&seed),
                    KeyFile::Encrypted(key) => shown(&key),
                }
            }
            Self::Encrypt(Encrypt {
                files,
                new_passphrase_file,
            }) => {
                let seed = read_seed(&files.file, &files.passphrase)?;
                let key = encrypt(&seed, new_passphrase_file, files.passphrase.access())?;
                write_encrypted(&files.out, &key)?;
                shown(&key)
            }
            Self::Decrypt(Decrypt { files }) => {
                let seed = read_seed(&files.file, &files.passphrase)?;
                write_secret(&files.out, &seed)?;
                plain(&seed)
            }
        };
        let protection = match &made.cost {
            Some(cost) => &format!("a passphrase ({cost})"),
            None => "none but the file's mode",
        };
        let text = format!("public key  {}\nprotection  {protection}", made.public_key);
        output.finish_as(&made, text)
    }
}

fn plain(seed: &interlock_admin::secret::Secret) -> Shown {
    let public_key = SigningKey::from_seed(**seed).public().to_string();
    Shown {
        public_key,
        encrypted: false,
        cost: None,
    }
}
