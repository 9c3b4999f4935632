//! Files and directories that are made together: all of them, or none.

use std::fs;
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use super::owner::Owner;

/// The mode of a directory that only its owner can read.
const OWNER_ONLY: u32 = 0o700;

/// What was made so far. It is removed again unless it is kept.
#[derive(Debug)]
pub(super) struct NewFiles {
    made: Vec<PathBuf>,
    /// Directories that were there, and were root's.
    taken_over: Vec<PathBuf>,
    /// Who gets them; none: whoever runs this program.
    owner: Option<Owner>,
}

impl NewFiles {
    pub(super) const fn of(owner: Option<Owner>) -> Self {
        Self {
            made: Vec::new(),
            taken_over: Vec::new(),
            owner,
        }
    }

    /// Makes a directory, unless it is there, that only its owner can read.
    pub(super) fn directory(&mut self, path: &Path) -> Result<()> {
        if let Ok(metadata) = path.metadata()
            && metadata.is_dir()
        {
            if self.owner.is_some() && metadata.uid() == 0 {
                self.taken_over.push(path.to_owned());
            }
            return Ok(());
        }
        let parent = path
            .parent()
            .filter(|parent| !parent.as_os_str().is_empty());
        if let Some(parent) = parent
            && !parent.exists()
        {
            self.directory(parent)?;
        }
        fs::DirBuilder::new()
            .mode(OWNER_ONLY)
            .create(path)
            .with_context(|| format!("cannot make the directory {}", path.display()))?;
        self.made.push(path.to_owned());
        Ok(())
    }

    /// Makes a file. `write` fails where there is one already, and leaves none where it fails.
    pub(super) fn file(
        &mut self,
        path: &Path,
        write: impl FnOnce(&Path) -> Result<()>,
    ) -> Result<()> {
        write(path)?;
        self.made.push(path.to_owned());
        Ok(())
    }

    /// Keeps all of it, and gives it to its owner.
    pub(super) fn keep(mut self) -> Result<()> {
        if let Some(owner) = self.owner {
            self.made
                .iter()
                .chain(&self.taken_over)
                .try_for_each(|path| owner.take(path))?;
        }
        self.made.clear();
        Ok(())
    }
}

impl Drop for NewFiles {
    fn drop(&mut self) {
        for path in self.made.iter().rev() {
            // Nobody can be told; a directory in which somebody has put something stays.
            let _ = if path.is_dir() {
                fs::remove_dir(path)
            } else {
                fs::remove_file(path)
            };
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::secret::write_public;

    use super::*;

    #[test]
    fn of_files_that_are_not_kept_nothing_is_left() {
        let directory = tempfile::tempdir().expect("a directory of our own");
        let (there, new) = (directory.path().join("there"), directory.path().join("a/b"));
        fs::write(&there, "theirs").expect("it can be written");
        let make = |new_files: &mut NewFiles| {
            new_files.directory(&new)?;
            new_files.file(&new.join("key"), |path| write_public(path, "ours"))?;
            new_files.file(&there, |path| write_public(path, "ours"))
        };
        let mut new_files = NewFiles::of(None);
        let error = make(&mut new_files).expect_err("one is there");
        assert!(error.to_string().contains("is there already"), "{error}");
        drop(new_files);
        assert!(!directory.path().join("a").exists());
        assert_eq!(fs::read_to_string(&there).expect("it is there"), "theirs");

        fs::remove_file(&there).expect("it is ours");
        let mut new_files = NewFiles::of(None);
        make(&mut new_files).expect("nothing is in the way");
        new_files.keep().expect("it has no other owner");
        assert!(new.join("key").exists() && there.exists());
    }
}
