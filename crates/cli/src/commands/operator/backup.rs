//! `interlock store backup`.

use std::fs::{File, OpenOptions};
use std::io::{self, ErrorKind, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use clap::Args;
use indicatif::HumanBytes;
use interlock_admin::exit::{Exit, Failure};
use interlock_client::Error;
use interlock_record::hex;
use interlock_wire::v1::make_backup_response::Kind;
use interlock_wire::v1::{self, BackupSummary};
use rustix::fs::{CWD, RenameFlags, renameat_with};
use serde::Serialize;
use sha2::{Digest as _, Sha256};

use crate::client::NodeArgs;
use crate::output::Output;
use crate::progress;

/// What the file is called while it is not complete, behind the name that it will have.
const UNFINISHED: &str = ".part";
/// Who may read a backup: its owner.
const MODE: u32 = 0o600;

/// Back up a running node to one file.
///
/// The backup does not include the content keys. Without the node's content key directory, every
/// statement is restored as erased: keep that directory safe, and never store it with the backups.
/// FILE is never overwritten, and appears only when it is complete.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock store backup --out /backup/acme-2026-01-31.interlock")]
pub(crate) struct Backup {
    /// Output file.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Made {
    file: PathBuf,
    sha256: String,
    bytes: u64,
    records: u64,
    statements: u64,
    erased: u64,
    rows: u64,
}

impl Backup {
    pub(crate) async fn run(self, output: &mut Output) -> Result<Exit> {
        let taken = || {
            let name = self.out.display();
            Failure::bad_input(format!(
                "{name} is there already and is not overwritten: move it away, or choose another name"
            ))
        };
        if self.out.exists() {
            return Err(taken().into());
        }
        let mut file = Unfinished::begin(&self.out)?;
        let summary = self.fetch(&mut file).await?;
        if !file.take_name(&self.out)? {
            return Err(taken().into());
        }
        let BackupSummary {
            bytes,
            records,
            statements,
            erased,
            rows,
            ..
        } = summary;
        let sha256 = hex(&summary.sha256);
        let text = format!(
            "file        {}\n\
                 sha256      {sha256}\n\
                 bytes       {bytes}\n\
                 records     {records}\n\
                 statements  {statements}, and {erased} without content (erased ones, applications and loans)\n\
                 other rows  {rows}",
            self.out.display()
        );
        output.finish_as(
            &Made {
                file: self.out,
                sha256,
                bytes,
                records,
                statements,
                erased,
                rows,
            },
            text,
        )
    }

    /// Takes the file from the node; what the node says of it.
    async fn fetch(&self, file: &mut Unfinished) -> Result<BackupSummary> {
        let node = self.node.connect().await?;
        let failure = |error| match error {
            Error::TimedOut { timeout, .. } => {
                Failure::new(Exit::Unreachable, format!("no answer within {timeout:?}"))
            }
            error => error.into(),
        };
        let spinner = progress::spinner("backing up");
        let mut pieces = node
            .stream(&v1::MakeBackupRequest {})
            .await
            .map_err(failure)?;

        let mut hash = Sha256::new();
        let mut bytes = 0;
        loop {
            match pieces
                .next()
                .await
                .map_err(failure)?
                .and_then(|message| message.kind)
            {
                Some(Kind::Piece(piece)) => {
                    hash.update(&piece);
                    bytes += piece.len() as u64;
                    file.write(&piece)?;
                    spinner.set_message(HumanBytes(bytes).to_string());
                }
                Some(Kind::Summary(summary)) => {
                    let came: [u8; 32] = hash.finalize().into();
                    if summary.sha256 != came || summary.bytes != bytes {
                        let message = "the received backup differs from the one that the node sent: try again";
                        return Err(Failure::new(Exit::Failed, message).into());
                    }
                    // Wait for the end of the stream, or the node would count the backup as cancelled.
                    let _ = pieces.next().await;
                    return Ok(summary);
                }
                None => {
                    let message = "the backup was interrupted: the node's log says why";
                    return Err(Failure::new(Exit::Failed, message).into());
                }
            }
        }
    }
}

/// A file that goes away unless it gets its name.
struct Unfinished {
    path: PathBuf,
    file: File,
}

impl Unfinished {
    fn begin(out: &Path) -> Result<Self> {
        let mut name = out.file_name().unwrap_or_default().to_owned();
        name.push(UNFINISHED);
        let path = out.with_file_name(name);
        let file = create_new(&path);
        let hint = match &file {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {
                " (left by a backup that was killed? then remove it)"
            }
            _ => "",
        };
        let file = file.with_context(|| format!("cannot write {}{hint}", path.display()))?;
        Ok(Self { path, file })
    }

    fn write(&mut self, piece: &[u8]) -> Result<()> {
        let written = self.file.write_all(piece);
        written.with_context(|| format!("cannot write {}", self.path.display()))
    }

    /// Gives the file its name once it is on disk; says whether nobody else had that name.
    fn take_name(self, out: &Path) -> Result<bool> {
        let failed = || format!("cannot write {}", out.display());
        self.file.sync_all().with_context(failed)?;
        if !rename_to_free(&self.path, out, &RENAMES).with_context(failed)? {
            return Ok(false);
        }
        match interlock_files::sync_parent(out) {
            // Some network disks cannot flush a directory.
            Err(error)
                if matches!(
                    error.kind(),
                    ErrorKind::InvalidInput | ErrorKind::Unsupported
                ) => {}
            synced => synced.with_context(failed)?,
        }
        Ok(true)
    }
}

/// A way to give a file another name without ever replacing a file that has that name. What is left
/// under the old name is deleted later.
type Rename = fn(&Path, &Path) -> io::Result<()>;

/// No file system knows all of them, and exFAT and many network disks do not know hard links.
const RENAMES: [Rename; 3] = [
    rename_exclusively,
    |from, to| std::fs::hard_link(from, to),
    take_and_replace,
];

fn create_new(path: &Path) -> io::Result<File> {
    OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(MODE)
        .open(path)
}

fn rename_exclusively(from: &Path, to: &Path) -> io::Result<()> {
    Ok(renameat_with(CWD, from, CWD, to, RenameFlags::NOREPLACE)?)
}

/// Takes the name with an empty file first, and replaces that.
fn take_and_replace(from: &Path, to: &Path) -> io::Result<()> {
    create_new(to)?;
    std::fs::rename(from, to).inspect_err(|_| {
        let _ = std::fs::remove_file(to);
    })
}

/// Renames a file in the first way that works; says whether the name was free.
fn rename_to_free(from: &Path, to: &Path, ways: &[Rename]) -> io::Result<bool> {
    let mut failed = Ok(false);
    for rename in ways {
        match rename(from, to) {
            Ok(()) => return Ok(true),
            Err(error) if error.kind() == ErrorKind::AlreadyExists => return Ok(false),
            Err(error) => failed = Err(error),
        }
    }
    failed
}

impl Drop for Unfinished {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.path);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_gets_its_name_also_where_there_are_no_hard_links() {
        let no_link: Rename = |_, _| Err(ErrorKind::PermissionDenied.into());
        let no_flags: Rename = |_, _| Err(ErrorKind::InvalidInput.into());
        let ways: [&[Rename]; 4] = [
            &RENAMES,
            &[no_flags, RENAMES[1], RENAMES[2]],
            &[RENAMES[0], no_link, RENAMES[2]],
            &[no_flags, no_link, RENAMES[2]],
        ];
        for ways in ways {
            let dir = tempfile::tempdir().expect("a directory of our own");
            let (from, to) = (dir.path().join("a.part"), dir.path().join("a"));
            std::fs::write(&from, "new").expect("ours");
            std::fs::write(&to, "old").expect("ours");
            assert!(
                !rename_to_free(&from, &to, ways).expect("it is ours"),
                "it is taken"
            );
            assert_eq!(std::fs::read(&to).expect("ours"), b"old");
            assert_eq!(std::fs::read(&from).expect("ours"), b"new");
            std::fs::remove_file(&to).expect("ours");
            assert!(rename_to_free(&from, &to, ways).expect("it is ours"));
            assert_eq!(std::fs::read(&to).expect("ours"), b"new");
        }
        let dir = tempfile::tempdir().expect("a directory of our own");
        let (from, to) = (dir.path().join("a.part"), dir.path().join("a"));
        assert!(
            rename_to_free(&from, &to, &RENAMES).is_err(),
            "there is no such file"
        );
        assert!(!to.exists(), "nothing half done");
    }
}
