//! Replaces a file so that, after a crash or a power cut, it has either its old or its new contents. The new contents
//! are written to a draft beside it. Two writers must not replace the same file at once.
//!
//! [`SecretAccess`] decides which modes a secret file may have, and [`read_stream`] refuses oversized files.

mod permissions;
mod read;

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

pub use permissions::SecretAccess;
pub use read::{MAX_DOCUMENT_BYTES, read, read_stream, read_to_string, read_to_string_within};

/// Creates or replaces a file with what `write` writes, and returns it, still open. `mode` is subject to the umask.
///
/// # Errors
/// As [`replace_with`].
pub fn replace(
    path: &Path,
    mode: u32,
    write: impl FnOnce(&mut File) -> io::Result<()>,
) -> io::Result<File> {
    replace_with(path, |draft| {
        let mut file = File::options()
            .write(true)
            .create_new(true)
            .mode(mode)
            .open(draft)?;
        write(&mut file).map(|()| file)
    })
}

/// As [`replace`], where `create` creates the draft itself, at the path that it is given.
///
/// # Errors
/// When `create` or the disk fails. The file is unchanged, unless only the final sync of its directory failed.
pub fn replace_with<T, E: From<io::Error>>(
    path: &Path,
    create: impl FnOnce(&Path) -> Result<T, E>,
) -> Result<T, E> {
    let draft = draft_of(path);
    match fs::remove_file(&draft) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => {}
        removed => removed?,
    }
    let created = create(&draft)?;
    File::open(&draft)?.sync_all()?;
    fs::rename(&draft, path)?;
    sync_parent(path)?;
    Ok(created)
}

/// The path of a file's draft. A failed replacement may leave one behind, which the next one removes.
pub fn draft_of(path: &Path) -> PathBuf {
    let mut draft = path.as_os_str().to_owned();
    draft.push(".new");
    draft.into()
}

/// Makes the name of a new or renamed file survive a power cut.
///
/// # Errors
/// When its directory cannot be opened or synced.
pub fn sync_parent(path: &Path) -> io::Result<()> {
    File::open(directory_of(path))?.sync_all()
}

/// The directory that a file is in.
pub fn directory_of(path: &Path) -> &Path {
    path.parent()
        .filter(|parent| !parent.as_os_str().is_empty())
        .unwrap_or(Path::new("."))
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;
    use std::os::unix::fs::MetadataExt as _;

    use super::*;

    #[test]
    fn a_failed_write_changes_nothing_and_does_not_affect_the_next() -> io::Result<()> {
        let directory = tempfile::tempdir()?;
        let path = directory.path().join("state");
        fs::write(&path, "old")?;
        let fail = |file: &mut File| {
            file.write_all(b"partial")
                .and(Err(io::Error::other("full")))
        };
        assert!(replace(&path, 0o644, fail).is_err());
        assert_eq!(fs::read_to_string(&path)?, "old");

        replace(&path, 0o600, |file| file.write_all(b"new"))?.write_all(b"er")?;
        assert_eq!(fs::read_to_string(&path)?, "newer");
        assert_eq!(path.metadata()?.mode() & 0o777, 0o600);
        assert!(!draft_of(&path).exists());
        Ok(())
    }
}
