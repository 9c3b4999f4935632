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
pub mod unconfirmed;

use std::fs::{DirBuilder, File, OpenOptions};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::Path;

use interlock_files::sync_parent;
use interlock_record::{Digest, hex};

pub use interlock_files::SecretAccess;
pub use signer_monitor::monitor_signer;

/// Makes the directory of a file, for its owner only, if there is none.
///
/// # Errors
/// When it cannot be made.
pub(crate) fn make_parent(path: &Path) -> io::Result<()> {
    let directory = path
        .parent()
        .filter(|parent| !parent.as_os_str().is_empty());
    let Some(directory) = directory.filter(|directory| !directory.exists()) else {
        return Ok(());
    };
    DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(directory)?;
    sync_parent(directory)
}

/// Opens a file for reading and writing, or creates it for its owner only.
fn open_private(path: &Path) -> io::Result<File> {
    OpenOptions::new()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .mode(0o600)
        .open(path)
}

/// The checksum of a file's content. Each kind of file has a domain of its own.
fn checksum(domain: &[u8], content: &[u8]) -> [u8; 32] {
    Digest::of(&[domain, content]).0
}

/// These lines, and a last one with their checksum.
fn with_checksum(domain: &[u8], lines: &str) -> String {
    format!(
        "{lines}check = {}\n",
        hex(&checksum(domain, lines.as_bytes()))
    )
}
