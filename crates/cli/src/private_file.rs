//! Output files with personal data: readable by their owner only, and visible only once complete.

use std::fs::File;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use interlock_admin::exit::Failure;
use interlock_files::directory_of;
use tempfile::NamedTempFile;

const PREFIX: &str = ".interlock-";
const SUFFIX: &str = ".partial";

/// A file under a temporary name, with mode 600. Dropping it removes it. If the program is killed, the next
/// one that writes to the directory does.
#[derive(Debug)]
pub(crate) struct PrivateFile {
    path: PathBuf,
    partial: NamedTempFile,
    may_replace: bool,
}

impl PrivateFile {
    /// # Errors
    /// When `path` exists, or its directory cannot be written.
    pub(crate) fn create(path: &Path) -> Result<Self> {
        match path.symlink_metadata() {
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => return Err(error).with_context(|| cannot_write(path)),
            Ok(_) => bail!("{}: it already exists", cannot_write(path)),
        }
        Ok(Self {
            may_replace: false,
            ..Self::replacing(path)?
        })
    }

    /// As [`Self::create`], for a file that may exist.
    ///
    /// # Errors
    /// When `path` is not a regular file, or its directory cannot be written.
    pub(crate) fn replacing(path: &Path) -> Result<Self> {
        if path.exists() && !path.is_file() {
            return Err(Failure::usage(format!("{} is not a regular file", path.display())).into());
        }
        remove_abandoned(directory_of(path));
        let partial = tempfile::Builder::new()
            .prefix(PREFIX)
            .suffix(SUFFIX)
            .tempfile_in(directory_of(path))
            .with_context(|| cannot_write(path))?;
        // On a file system without locks, nothing counts as abandoned either.
        let _ = partial.as_file().lock();
        Ok(Self {
            path: path.to_owned(),
            partial,
            may_replace: true,
        })
    }

    pub(crate) fn file(&self) -> &File {
        self.partial.as_file()
    }

    /// The context for an error in writing.
    pub(crate) fn failure(&self) -> String {
        cannot_write(&self.path)
    }

    /// Syncs the file and gives it its name, which is returned.
    ///
    /// # Errors
    /// When the disk fails, or the name has been taken meanwhile.
    pub(crate) fn finish(self) -> Result<PathBuf> {
        let failure = self.failure();
        self.file().sync_all().context(failure.clone())?;
        let persist = if self.may_replace {
            NamedTempFile::persist
        } else {
            NamedTempFile::persist_noclobber
        };
        persist(self.partial, &self.path)
            .map_err(|it| it.error)
            .context(failure)?;
        Ok(self.path)
    }
}

/// Removes the temporary files that nobody has locked. An empty one may be about to be locked.
fn remove_abandoned(directory: &Path) {
    for entry in std::fs::read_dir(directory).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.starts_with(PREFIX)
            && name.ends_with(SUFFIX)
            && entry
                .metadata()
                .is_ok_and(|it| it.is_file() && it.len() > 0)
            && let Ok(file) = File::options().write(true).open(entry.path())
            && file.try_lock().is_ok()
        {
            // It may be another user's.
            let _ = std::fs::remove_file(entry.path());
        }
    }
}

fn cannot_write(path: &Path) -> String {
    format!("cannot write {}", path.display())
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use super::*;

    #[test]
    fn the_next_file_removes_what_a_killed_program_left_but_not_what_is_being_written() {
        let directory = tempfile::tempdir().expect("a directory");
        let abandoned = directory.path().join(".interlock-x1Yz3A.partial");
        std::fs::write(&abandoned, "rows").expect("it is written");
        let first = PrivateFile::create(&directory.path().join("a.csv")).expect("it is new");
        first.file().write_all(b"rows").expect("it is written");

        PrivateFile::create(&directory.path().join("b.csv")).expect("it is new");

        assert!(!abandoned.exists());
        first.finish().expect("its file is still there");
    }
}
