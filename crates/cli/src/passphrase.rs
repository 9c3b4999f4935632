//! The options that say where the passphrase of an encrypted key is.

use std::path::{Path, PathBuf};

use clap::Args;
use interlock_admin::secret::{self, Secret, access_from_environment};
use interlock_node::custody::SecretAccess;
use interlock_node::custody::passphrase::PassphraseConfig;

/// Where the passphrase of an encrypted key is. Without either it is asked for at the terminal.
#[derive(Debug, Args)]
pub(crate) struct PassphraseArgs {
    /// A file containing the key's passphrase; must be readable only by its owner.
    #[arg(long, value_name = "FILE", conflicts_with = "passphrase_env")]
    passphrase_file: Option<PathBuf>,
    /// The environment variable containing the key's passphrase.
    #[arg(long, value_name = "NAME")]
    passphrase_env: Option<String>,
    /// Accept key and passphrase files that their group can use, such as mode 0440 or 0660.
    #[arg(long)]
    allow_group_secrets: bool,
}

impl PassphraseArgs {
    /// Who may use the key and passphrase files.
    pub(crate) fn access(&self) -> SecretAccess {
        if self.allow_group_secrets {
            SecretAccess::Group
        } else {
            access_from_environment()
        }
    }
}

/// The seed of a key file, encrypted or not.
///
/// # Errors
/// When the file or the passphrase is not what it should be.
pub(crate) fn read_seed(path: &Path, passphrase: &PassphraseArgs) -> anyhow::Result<Secret> {
    let config = PassphraseConfig {
        file: passphrase.passphrase_file.clone(),
        env: passphrase.passphrase_env.clone(),
    };
    secret::read_seed(path, config, passphrase.access())
}
