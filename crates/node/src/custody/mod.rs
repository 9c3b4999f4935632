//! Custody of the feed's key: key files, external signers, and the memory of the record that was
//! signed last. The engine decides when a record may be signed.

pub mod external;
pub mod file_lock;
pub mod guard;
pub mod key_file;
pub mod last_commit;
pub mod last_signed;
pub mod passphrase;
pub mod pending_request;
pub mod peppers;
pub mod salts;
pub mod serve;
mod signer_health;
mod signer_monitor;
mod transport_keys;
pub mod unconfirmed;

use std::fs::DirBuilder;
use std::io;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::Path;

use anyhow::bail;
use interlock_files::sync_parent;

pub(crate) use signer_monitor::monitor_signer;
pub use transport_keys::TransportKeys;

/// Makes the directory of a file, for its owner only, if there is none.
///
/// # Errors
/// When it cannot be made.
pub(crate) fn make_parent(path: &Path) -> io::Result<()> {
    let directory = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    let Some(directory) = directory.filter(|directory| !directory.exists()) else { return Ok(()) };
    DirBuilder::new().recursive(true).mode(0o700).create(directory)?;
    sync_parent(directory)
}

/// Who besides its owner may use a secret file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SecretAccess {
    /// Nobody.
    Owner,
    /// Its group may read it.
    GroupRead,
    /// Its group may also write it.
    GroupWrite,
}

impl SecretAccess {
    /// Refuses a file whose mode allows more.
    ///
    /// # Errors
    /// When it does, or the file is missing.
    pub fn check(self, path: &Path) -> anyhow::Result<()> {
        use std::os::unix::fs::PermissionsExt as _;
        let mode = std::fs::metadata(path)?.permissions().mode() & 0o777;
        let (forbidden, expected, fix) = match self {
            Self::Owner if mode & 0o077 == 0o040 => {
                (0o077, "only its owner may read", "600, or set allow_group_secrets")
            }
            Self::Owner => (0o077, "only its owner may read", "600"),
            Self::GroupRead => (0o037, "others cannot use and its group can only read", "440"),
            Self::GroupWrite => (0o007, "only its owner and its group may use", "o="),
        };
        if mode & forbidden != 0 {
            bail!("expected a file that {expected}, its mode is {mode:03o}: run chmod {fix}");
        }
        Ok(())
    }
}
