//! Output files with personal data: readable by their owner only, and visible only once complete.

use std::fs::File;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};
use interlock_admin::exit::Failure;
use interlock_files::directory_of;
use tempfile::NamedTempFile;

/// A file under a temporary name, with mode 600. Dropping it removes it.
#[derive(Debug)]
pub(crate) struct PrivateFile {
    path: PathBuf,
    partial: NamedTempFile,
    may_replace: bool,
}

impl PrivateFile {
    /// # Errors
    /// When `path` exists, or its directory cannot be written.
    pub(crate) fn create(path: &Path) -> anyhow::Result<Self> {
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
    pub(crate) fn replacing(path: &Path) -> anyhow::Result<Self> {
        if path.exists() && !path.is_file() {
            return Err(Failure::usage(format!("{} is not a regular file", path.display())).into());
        }
        let partial = tempfile::Builder::new()
            .prefix(".interlock-")
            .suffix(".partial")
            .tempfile_in(directory_of(path))
            .with_context(|| cannot_write(path))?;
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
    pub(crate) fn finish(self) -> anyhow::Result<PathBuf> {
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

fn cannot_write(path: &Path) -> String {
    format!("cannot write {}", path.display())
}
