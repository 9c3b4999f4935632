//! The write-ahead log of what a receiver was sent, in JSON lines (docs/guides/following.md#the-forwarder).
//!
//! A `pending` line is on disk before its event is sent. Other lines need no fsync: losing one only causes a
//! duplicate.

use std::collections::HashMap;
use std::fs::{DirBuilder, File};
use std::io::{self, BufRead as _, BufReader, BufWriter, Write};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail, ensure};
use interlock_client::Measure;
use rustix::fs::{FlockOperation, flock};
use serde::{Deserialize, Serialize};
use tracing::warn;

use crate::config::Misconfigured;
use crate::destination::Stored;
use crate::event::Change;
use crate::mirror::{Entry, Status};

const VERSION: u32 = 1;
const FILE: &str = "state.jsonl";
/// The file is rewritten when it has this many lines more than twice its customers.
const MAX_EXTRA_LINES: usize = 10_000;

/// The open log. It keeps its directory locked.
pub(super) struct StateFile {
    directory: PathBuf,
    _lock: File,
    /// `None` after a failed write, which may have left part of a line.
    file: Option<File>,
    lines: usize,
    contents: Contents,
}

#[derive(Default)]
struct Contents {
    receiver: String,
    customers: HashMap<String, Entry>,
    cursor: Option<String>,
    sequence: u64,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Line {
    Version(u32),
    Receiver(String),
    Sequence(u64),
    Cursor(String),
    Pending { reference: String, measure: Measure },
    Delivered(Change),
}

impl StateFile {
    pub(super) fn open(directory: &Path, receiver: &str) -> Result<(Self, Stored)> {
        let lock = lock(directory)?;
        let path = directory.join(FILE);
        let mut contents = match File::open(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Contents::default(),
            opened => opened
                .map_err(anyhow::Error::from)
                .and_then(Contents::read)
                .with_context(|| format!("cannot read {}", path.display()))?,
        };

        if contents.receiver != receiver {
            receiver.clone_into(&mut contents.receiver);
            contents.cursor = None;
        }
        // The reset event will lift every customer who is not sent again.
        if contents.cursor.is_none() {
            contents
                .customers
                .values_mut()
                .for_each(|entry| entry.status = Status::Uncertain);
        }

        let stored = Stored {
            customers: contents.customers.clone(),
            cursor: contents.cursor.clone(),
            sequence: contents.sequence,
        };
        let mut state = Self {
            directory: directory.to_owned(),
            _lock: lock,
            file: None,
            lines: 0,
            contents,
        };
        state.compact()?;
        Ok((state, stored))
    }

    pub(super) const fn has_cursor(&self) -> bool {
        self.contents.cursor.is_some()
    }

    pub(super) fn record_pending(&mut self, changes: &[Change], sequence: u64) -> Result<()> {
        let pending = |it: &Change| Line::Pending {
            reference: it.reference.clone(),
            measure: it.measure,
        };
        let lines = changes
            .iter()
            .map(pending)
            .chain([Line::Sequence(sequence)])
            .collect();
        let synced = self.append(lines)?.sync_data();
        synced.with_context(|| self.cannot_write())?;
        self.compact_if_long()
    }

    pub(super) fn record_delivered(&mut self, change: &Change) -> Result<()> {
        self.append(vec![Line::Delivered(change.clone())]).map(drop)
    }

    pub(super) fn save_cursor(&mut self, cursor: &str) -> Result<()> {
        if self.contents.cursor.as_deref() == Some(cursor) {
            return Ok(());
        }
        self.append(vec![Line::Cursor(cursor.to_owned())])?;
        self.compact_if_long()
    }

    fn append(&mut self, lines: Vec<Line>) -> Result<&File> {
        if self.file.is_none() {
            self.compact()?;
        }
        let mut bytes = Vec::new();
        for line in lines {
            line.write(&mut bytes)?;
            self.contents.apply(line);
            self.lines += 1;
        }
        let mut file = self.file.take().expect("compacting opens the file");
        file.write_all(&bytes)
            .with_context(|| self.cannot_write())?;
        Ok(self.file.insert(file))
    }

    fn compact_if_long(&mut self) -> Result<()> {
        if self.lines > 2 * self.contents.customers.len() + MAX_EXTRA_LINES {
            self.compact()?;
        }
        Ok(())
    }

    /// Atomically replaces the file with one line per customer.
    fn compact(&mut self) -> Result<()> {
        self.file = None;
        let replaced = interlock_files::replace(&self.directory.join(FILE), 0o666, |file| {
            let mut writer = BufWriter::new(file);
            self.contents
                .lines()
                .try_for_each(|line| line.write(&mut writer))?;
            writer.flush()
        });
        self.file = Some(replaced.with_context(|| self.cannot_write())?);
        self.lines = self.contents.customers.len();
        Ok(())
    }

    fn cannot_write(&self) -> String {
        format!("cannot write {}", self.directory.join(FILE).display())
    }
}

impl Contents {
    fn read(file: File) -> Result<Self> {
        let mut contents = Self::default();
        let mut is_damaged = false;
        let mut reader = BufReader::new(file);
        let mut bytes = Vec::new();
        // A last line without a line break was torn by a crash, and nothing was sent because of it.
        while reader.read_until(b'\n', &mut bytes)? > 0 && bytes.ends_with(b"\n") {
            match serde_json::from_slice(&bytes) {
                Ok(Line::Version(version)) => ensure!(
                    version == VERSION,
                    Misconfigured(format!("its version is {version}: upgrade the forwarder"))
                ),
                Ok(line) => contents.apply(line),
                Err(_) => is_damaged = true,
            }
            bytes.clear();
        }
        if is_damaged {
            warn!("{FILE} is damaged, so its cursor is discarded");
            contents.cursor = None;
        }
        Ok(contents)
    }

    fn apply(&mut self, line: Line) {
        match line {
            Line::Version(_) => {}
            Line::Receiver(receiver) => self.receiver = receiver,
            Line::Sequence(sequence) => self.sequence = sequence,
            Line::Cursor(cursor) => self.cursor = Some(cursor),
            Line::Pending { reference, measure } => {
                let before = self
                    .customers
                    .get(&reference)
                    .map_or(measure, |entry| entry.measure);
                let measure = measure.max(before);
                let status = Status::Uncertain;
                self.customers.insert(
                    reference,
                    Entry {
                        group: String::new(),
                        measure,
                        status,
                    },
                );
            }
            Line::Delivered(change) if change.removed => {
                self.customers.remove(&change.reference);
            }
            Line::Delivered(change) => {
                let entry = Entry::new(&change, Status::Stored);
                self.customers.insert(change.reference, entry);
            }
        }
    }

    fn lines(&self) -> impl Iterator<Item = Line> {
        let customers = self.customers.iter().map(|(reference, entry)| {
            let reference = reference.clone();
            let measure = entry.measure;
            if entry.status == Status::Uncertain {
                Line::Pending { reference, measure }
            } else {
                Line::Delivered(Change::new(reference, entry.group.clone(), measure))
            }
        });
        // The cursor comes last, so that a truncated copy has none.
        [
            Line::Version(VERSION),
            Line::Receiver(self.receiver.clone()),
            Line::Sequence(self.sequence),
        ]
        .into_iter()
        .chain(customers)
        .chain(self.cursor.clone().map(Line::Cursor))
    }
}

impl Line {
    fn write(&self, out: &mut impl Write) -> io::Result<()> {
        serde_json::to_writer(&mut *out, self)?;
        out.write_all(b"\n")
    }
}

/// Creates and locks the directory.
fn lock(directory: &Path) -> Result<File> {
    let name = directory.display();
    let created = DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(directory);
    let handle = created
        .and_then(|()| File::open(directory))
        .map_err(|error| {
            Misconfigured(format!(
                "webhook.state_directory: cannot open {name}: {error}"
            ))
        })?;
    match flock(&handle, FlockOperation::NonBlockingLockExclusive) {
        Ok(()) => Ok(handle),
        Err(rustix::io::Errno::WOULDBLOCK) => bail!("another forwarder is using {name}"),
        Err(error) => Err(error).with_context(|| format!("cannot lock {name}")),
    }
}

#[cfg(test)]
mod tests;
