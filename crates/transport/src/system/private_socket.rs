//! Unix sockets that only their owner may use: the node's API, and a signer.

use std::io::ErrorKind;
use std::os::unix::fs::{FileTypeExt as _, MetadataExt as _, PermissionsExt as _};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};

/// Binds a socket that only its owner may use. A socket that a dead process left there is replaced;
/// anything else stays as it is.
///
/// # Errors
/// When it cannot be bound, for example because another process listens there, or because the path
/// is that of a file.
pub fn bind(path: &Path) -> anyhow::Result<UnixListener> {
    let failed = || format!("cannot listen at the socket {}", path.display());
    if is_socket(path).with_context(failed)? && is_abandoned(path) {
        std::fs::remove_file(path).with_context(failed)?;
    }
    let listener = UnixListener::bind(path).with_context(failed)?;
    let owner_only = std::fs::Permissions::from_mode(0o600);
    std::fs::set_permissions(path, owner_only).with_context(failed)?;
    Ok(listener)
}

/// Whether there is a socket at `path`, and not nothing.
///
/// # Errors
/// When something else is there, such as a file that was named by mistake.
pub fn is_socket(path: &Path) -> anyhow::Result<bool> {
    let found = match std::fs::symlink_metadata(path) {
        Ok(found) => found.file_type(),
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(false),
        Err(error) => return Err(error.into()),
    };
    let kind = match found {
        kind if kind.is_dir() => "a directory",
        kind if kind.is_symlink() => "a symbolic link",
        _ => "a file",
    };
    ensure!(
        found.is_socket(),
        "expected a socket or nothing at {}, found {kind}: it is left as it is",
        path.display()
    );
    Ok(true)
}

/// Whether nobody listens at a socket any more. Any other error than a refusal may come from a
/// process that does.
fn is_abandoned(path: &Path) -> bool {
    UnixStream::connect(path).is_err_and(|error| error.kind() == ErrorKind::ConnectionRefused)
}

/// Removes a socket's file when dropped, unless another process has replaced it.
pub struct SocketFile {
    path: PathBuf,
    /// Device and inode.
    identity: Option<(u64, u64)>,
}

impl SocketFile {
    /// For the socket that was just bound at `path`.
    pub fn new(path: &Path) -> Self {
        Self {
            path: path.to_owned(),
            identity: identity(path),
        }
    }
}

impl Drop for SocketFile {
    fn drop(&mut self) {
        if self.identity.is_some() && identity(&self.path) == self.identity {
            let _ = std::fs::remove_file(&self.path);
        }
    }
}

fn identity(path: &Path) -> Option<(u64, u64)> {
    let found = std::fs::symlink_metadata(path).ok()?;
    Some((found.dev(), found.ino()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_socket_that_nobody_answers_at_is_replaced() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("api.sock");
        let listens = bind(&path).expect("nothing is there");
        assert!(bind(&path).is_err(), "somebody listens");
        drop(listens);
        drop(bind(&path).expect("nobody listens any more"));

        let file = dir.path().join("feed.key");
        std::fs::write(&file, "5ec2e7").expect("it is ours");
        let link = dir.path().join("link");
        std::os::unix::fs::symlink(&file, &link).expect("it is ours");
        for (wrong, kind) in [
            (&file, "a file"),
            (&link, "a symbolic link"),
            (&dir.path().to_owned(), "a directory"),
        ] {
            let error = format!("{:#}", bind(wrong).expect_err("it is no socket"));
            assert!(error.contains(kind), "{error}");
        }
        assert_eq!(
            std::fs::read_to_string(&link).expect("it is still there"),
            "5ec2e7"
        );
    }

    #[test]
    fn a_socket_that_is_no_longer_ours_is_not_removed() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("api.sock");
        let first = bind(&path).expect("nothing is there");
        let file = SocketFile::new(&path);
        drop(first);
        // Kept open, so that the file system cannot give the same inode again.
        let _kept = std::fs::hard_link(&path, dir.path().join("kept"));
        let second = bind(&path).expect("nobody listens any more");
        drop(file);
        assert!(path.exists());
        drop((SocketFile::new(&path), second));
        assert!(!path.exists());
    }
}
