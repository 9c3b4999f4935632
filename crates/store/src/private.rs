//! Directories that only their owner may look into, with all files in them.

use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _};
use std::path::Path;

use interlock_files::SecretAccess;
use rustix::fs::{Mode, RawMode};

use crate::StoreError;

const UMASK: RawMode = 0o077;
const DIRECTORY: u32 = 0o700;
const FILE: u32 = 0o600;

/// Makes a directory of mode 700, if there is none. Its name is on disk afterwards: a power cut would
/// otherwise take the directory away, with all that was synced in it.
pub(crate) fn make(path: &Path) -> Result<(), StoreError> {
    let missing = path
        .ancestors()
        .skip(1)
        .take_while(|above| !above.exists())
        .count();
    let made = std::fs::DirBuilder::new()
        .mode(DIRECTORY)
        .recursive(true)
        .create(path);
    made.map_err(StoreError::listing(path))?;
    // Also one that was there: the process that made it may have been killed before it got here.
    for made in path.ancestors().take(missing + 1) {
        // Some file systems do not let a directory be synced.
        let _ = interlock_files::sync_parent(made);
    }
    Ok(())
}

/// Refuses a directory whose mode allows more than `access`.
pub(crate) fn check(path: &Path, access: SecretAccess) -> Result<(), StoreError> {
    let found = std::fs::metadata(path).map_err(StoreError::listing(path))?;
    let mode = found.permissions().mode() & 0o777;
    if !access.allows(mode) {
        return Err(StoreError::NotPrivate {
            path: path.to_owned(),
            mode,
        });
    }
    Ok(())
}

/// Sets the mode of a store's directory to 700, and that of the files in it to 600.
///
/// # Errors
/// [`StoreError::NotPrivate`] where the system does not allow that, for example because the
/// directory belongs to another user. The store can be used all the same.
pub fn protect(path: &Path) -> Result<(), StoreError> {
    restrict(path, SecretAccess::Owner)
}

/// As [`protect`], but a directory or file whose mode cannot be changed need only satisfy `access`.
pub(crate) fn restrict(path: &Path, access: SecretAccess) -> Result<(), StoreError> {
    // A failure shows in the check.
    let _ = std::fs::set_permissions(path, std::fs::Permissions::from_mode(DIRECTORY));
    check(path, access)?;
    let failed = StoreError::listing(path);
    for entry in std::fs::read_dir(path).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        // RocksDB may delete a file meanwhile.
        let Ok(found) = entry.metadata() else {
            continue;
        };
        if found.is_file() && !SecretAccess::Owner.allows(found.permissions().mode()) {
            let mode = std::fs::Permissions::from_mode(FILE);
            match std::fs::set_permissions(entry.path(), mode) {
                Err(_) if access.allows(found.permissions().mode()) => {}
                Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
                    return Err(failed(error));
                }
                _ => {}
            }
        }
    }
    Ok(())
}

/// From now on this process makes files that only its owner may use. RocksDB has no setting for the
/// mode of its files, and makes new ones for as long as a store is open.
pub(crate) fn make_private_files() {
    rustix::process::umask(Mode::from_raw_mode(UMASK));
}
