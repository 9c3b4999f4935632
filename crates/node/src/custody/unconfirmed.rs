//! The file `last-signed.unconfirmed`. It exists while `last-signed` holds only what the store or
//! peers have supplied, which may not be the last record that the key signed.
//!
//! It is a separate file because the format of `last-signed` has no room for it, and the
//! store may be replaced while the node is waiting.

use std::fs::OpenOptions;
use std::io;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use super::last_signed::{LastSigned, LastSignedError};
use super::sync_parent;

/// An existing marker file.
#[derive(Debug)]
pub struct UnconfirmedMarker(PathBuf);

impl UnconfirmedMarker {
    /// Finds the marker beside `last_signed`, or creates it if that file is empty.
    ///
    /// # Errors
    /// If the marker cannot be read or created.
    pub fn open(last_signed: &LastSigned) -> Result<Option<Self>, LastSignedError> {
        let path = path_beside(last_signed);
        let exists = if last_signed.head().is_none() {
            create(&path).map(|()| true)
        } else {
            path.try_exists()
        };
        let exists = exists.map_err(LastSignedError::io(&path))?;
        Ok(exists.then_some(Self(path)))
    }

    /// Creates the marker, because another holder of the key may have signed later records.
    ///
    /// # Errors
    /// If the marker cannot be created.
    pub fn set(last_signed: &LastSigned) -> Result<(), LastSignedError> {
        let path = path_beside(last_signed);
        create(&path).map_err(LastSignedError::io(&path))
    }

    /// Removes the marker, if there is one.
    pub fn clear(last_signed: &LastSigned) {
        let path = path_beside(last_signed);
        if path.exists() {
            Self(path).remove();
        }
    }

    /// Removes the file. A failure is only logged, because a leftover marker is safe.
    pub fn remove(self) {
        if let Err(error) = std::fs::remove_file(&self.0).and_then(|()| sync_parent(&self.0)) {
            tracing::warn!(
                file = %self.0.display(),
                %error,
                "cannot remove this file: while it exists, each start waits for every member"
            );
        }
    }
}

fn path_beside(last_signed: &LastSigned) -> PathBuf {
    last_signed.path().with_added_extension("unconfirmed")
}

fn create(path: &Path) -> io::Result<()> {
    OpenOptions::new()
        .append(true)
        .create(true)
        .mode(0o600)
        .open(path)?
        .sync_all()?;
    sync_parent(path)
}
