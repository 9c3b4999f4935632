//! The files of the log: one for each day (UTC), to which batches are appended.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fs::{DirBuilder, File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use interlock_record::{Measure, Span, SubjectTag, Time, hex};
use rustix::fs::{FlockOperation, flock};
use serde::{Deserialize, Serialize};

use super::LookupHeader;
use super::members::{pack, whole_bytes};

/// What follows the day in a file's name.
const SUFFIX: &str = ".jsonl.gz";
/// The longest end of a file that a crash can have left: more than a batch.
const MAX_TORN_BYTES: u64 = 64 * 1024 * 1024;
const DAY: Span = Span::from_days(1);

/// A line of the log: a subject that was looked up.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogLine<'a> {
    /// When the look-up was made.
    pub at: Cow<'a, str>,
    /// The name of the caller's token.
    #[serde(default, skip_serializing_if = "str::is_empty")]
    pub caller: Cow<'a, str>,
    /// The purpose that the caller gave.
    #[serde(default, skip_serializing_if = "str::is_empty")]
    pub purpose: Cow<'a, str>,
    /// The caller's reference to the borrower's consent.
    #[serde(default, skip_serializing_if = "str::is_empty")]
    pub consent: Cow<'a, str>,
    /// The subject's tag.
    pub subject: Cow<'a, str>,
    /// The measure to apply.
    pub apply: Cow<'a, str>,
}

/// Lines of one day that are written together.
#[derive(Debug)]
pub(super) struct DayBatch {
    lines: String,
    first: Time,
    last: Time,
}

/// Batches by their day.
pub(super) type Batches = BTreeMap<String, DayBatch>;

/// Adds a line for each subject to the batch of its day. What the lines share is formatted once.
pub(super) fn add(
    batches: &mut Batches,
    LookupHeader {
        at,
        caller,
        purpose,
        consent,
    }: &LookupHeader,
    answers: impl Iterator<Item = (SubjectTag, Measure)>,
) {
    let mut answers = answers.peekable();
    if answers.peek().is_none() {
        return;
    }

    let blank = LogLine {
        at: at.to_string().into(),
        caller: caller.into(),
        purpose: purpose.into(),
        consent: consent.into(),
        subject: "".into(),
        apply: "".into(),
    };
    let text = serde_json::to_string(&blank).expect("it has only text");
    let start = text
        .strip_suffix(r#"","apply":""}"#)
        .expect("these are the last fields");

    let empty = || DayBatch {
        lines: String::new(),
        first: *at,
        last: *at,
    };
    let batch = batches
        .entry(blank.at[..10].to_owned())
        .or_insert_with(empty);
    batch.first = batch.first.min(*at);
    batch.last = batch.last.max(*at);

    for (subject, apply) in answers {
        batch.lines.extend([
            start,
            &hex(&subject.0),
            r#"","apply":""#,
            apply.name(),
            "\"}\n",
        ]);
    }
}

/// The directory of the log, which no other process writes.
#[derive(Debug)]
pub(super) struct LogFiles {
    directory: PathBuf,
    keep: Option<Span>,
    /// Its lock ends with this.
    _locked: File,
    /// A day whose file may end with a part of a batch.
    torn: Option<String>,
}

impl LogFiles {
    /// Opens the directory, or makes it, and cuts off what a crash has left of a batch.
    ///
    /// # Errors
    /// When it cannot be used, or another process does.
    pub(super) fn open(directory: &Path, keep: Option<Span>) -> anyhow::Result<Self> {
        let what = || format!("lookups.log: {}", directory.display());
        DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(directory)
            .with_context(what)?;
        let locked = File::open(directory).with_context(what)?;
        if let Err(error) = flock(&locked, FlockOperation::NonBlockingLockExclusive) {
            ensure!(
                error != rustix::io::Errno::WOULDBLOCK,
                "{}: another node writes there",
                what()
            );
        }
        let mut files = Self {
            directory: directory.to_owned(),
            keep,
            _locked: locked,
            torn: None,
        };
        if let Some(newest) = days(directory).with_context(what)?.pop() {
            files.mend(&newest).with_context(what)?;
        }
        Ok(files)
    }

    /// Appends batches, each of which is taken out once it is on disk.
    pub(super) fn append(&mut self, batches: &mut Batches) -> io::Result<()> {
        while let Some(entry) = batches.first_entry() {
            let day = entry.key().clone();
            if self.torn.take_if(|torn| *torn == day).is_some() {
                self.mend(&day)?;
            }
            let DayBatch { lines, first, last } = entry.get();
            let member = pack(lines.as_bytes(), *first, *last)?;
            self.torn = Some(day.clone());
            let path = path(&self.directory, &day);
            let is_new = !path.exists();
            let mut file = OpenOptions::new()
                .append(true)
                .create(true)
                .mode(0o600)
                .open(path)?;
            file.write_all(&member)?;
            file.sync_data()?;
            if is_new {
                File::open(&self.directory)?.sync_all()?;
            }
            self.torn = None;
            entry.remove();
        }
        Ok(())
    }

    /// Cuts off what is left of a batch at the end of a day's file.
    fn mend(&mut self, day: &str) -> io::Result<()> {
        let path = path(&self.directory, day);
        let file = match OpenOptions::new().read(true).write(true).open(&path) {
            Ok(file) => file,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            Err(error) => return Err(error),
        };
        let whole = whole_bytes(file.try_clone()?)?;
        let torn = file.metadata()?.len() - whole;
        if torn > MAX_TORN_BYTES {
            let why = format!(
                "{}: {torn} bytes from {whole} on are damaged, more than a crash can have left: move the file away",
                path.display()
            );
            return Err(io::Error::new(io::ErrorKind::InvalidData, why));
        }
        if torn > 0 {
            tracing::warn!(file = %path.display(), torn, "truncating an incomplete end of the look-up log after a crash");
            file.set_len(whole)?;
            file.sync_all()?;
        }
        Ok(())
    }

    /// Removes the files whose last look-up is older than is kept.
    pub(super) fn remove_old(&self, now: Time) -> io::Result<()> {
        let Some(keep) = self.keep else { return Ok(()) };
        let oldest = now.minus(keep);
        for day in days(&self.directory)? {
            if end_of(&day).is_some_and(|end| end <= oldest) {
                std::fs::remove_file(path(&self.directory, &day))?;
                tracing::info!(
                    day,
                    "removed the look-ups of a day that need not be kept any longer"
                );
            }
        }
        Ok(())
    }
}

/// The file of a day.
pub(super) fn path(directory: &Path, day: &str) -> PathBuf {
    directory.join(format!("{day}{SUFFIX}"))
}

/// When a day begins.
pub(super) fn begin_of(day: &str) -> Option<Time> {
    format!("{day}T00:00:00Z").parse().ok()
}

/// When it ends.
pub(super) fn end_of(day: &str) -> Option<Time> {
    begin_of(day).map(|begin| begin.plus(DAY))
}

/// The days of which there are files, in order.
pub(super) fn days(directory: &Path) -> io::Result<Vec<String>> {
    let mut days = Vec::new();
    for entry in std::fs::read_dir(directory)? {
        let name = entry?.file_name();
        let day = name.to_str().and_then(|name| name.strip_suffix(SUFFIX));
        days.extend(
            day.filter(|day| begin_of(day).is_some())
                .map(ToOwned::to_owned),
        );
    }
    days.sort_unstable();
    Ok(days)
}
