//! What the import commands share: options, files, the progress bar and the prompt.

pub(crate) mod confirmation;
pub(crate) mod history;
pub(crate) mod map_file;
mod reading;
mod view;

use std::fmt::Display;
use std::fs::{self, File};
use std::io::{BufWriter, Write};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context as _, Result};
use clap::Args;
use indicatif::ProgressBar;
use interlock_client::view::EffectView;
use interlock_import::{Error, Input, Map, Measures, PendingImport, Progress, Stage};
use serde::Serialize;

pub(crate) use self::reading::Reading;
pub(crate) use self::view::remarks;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::is_gzipped;
use interlock_admin::wording::counted;

use self::view::{Outcome, PlanView};
use crate::client::ReasonArgs;
use crate::consent::{self, Consent};
use crate::exit::say;
use crate::output::Output;
use crate::private_file::PrivateFile;
use crate::progress;
use crate::view::Render as _;

/// The options of every import.
#[derive(Debug, Args)]
pub(crate) struct ImportArgs {
    /// The table: CSV, XLSX or XLS, optionally gzipped; - reads stdin.
    file: PathBuf,
    /// The map: a TOML file that says what the table's columns and codes mean. Only a table with
    /// Interlock's own titles needs none. The first import in a terminal drafts one for you to confirm.
    #[arg(long, value_name = "FILE")]
    map: Option<PathBuf>,
    /// Write the map to this file. Unless you confirm it in this run, it is a draft with its open
    /// questions as comments, and an existing map keeps its entries.
    #[arg(long, value_name = "FILE")]
    write_map: Option<PathBuf>,
    /// Show the map for confirmation even if it is confirmed already. Needs a terminal.
    #[arg(long, conflicts_with = "yes")]
    confirm_map: bool,
    /// Write the refused rows to this CSV file, to correct and import again.
    #[arg(long, value_name = "FILE")]
    refused: Option<PathBuf>,
    /// Show the plan and change nothing.
    #[arg(long)]
    pub(crate) dry_run: bool,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    reason: ReasonArgs,
}

/// A planned or finished import.
pub(crate) struct Summary<'a, C> {
    pub input: &'a Input,
    pub measures: Option<&'a Measures>,
    /// What is particular to the command.
    pub changes: C,
}

impl ImportArgs {
    /// Reads the map, after checking that the output files can be written.
    pub(crate) fn map(&self) -> Result<Map> {
        if self.confirm_map {
            confirmation::require_terminal()?;
        }

        for (option, path) in [
            ("--write-map", &self.write_map),
            ("--refused", &self.refused),
        ] {
            let Some(path) = path else { continue };
            let is_map = option == "--refused"
                && self
                    .map
                    .iter()
                    .chain(&self.write_map)
                    .any(|it| is_same(it, path));
            if is_map || is_same(path, &self.file) {
                return Err(Failure::usage(format!(
                    "{option} would overwrite the table or its map"
                ))
                .into());
            }
            PrivateFile::replacing(path)?;
        }
        if let Some(path) = self.write_map.as_deref() {
            map_file::check_target(path)?;
        }

        let map = self.map.as_deref().map(map_file::read).transpose()?;
        Ok(map.unwrap_or_default())
    }

    /// Whether a person at a terminal is asked before a change.
    pub(crate) fn is_asked(&self) -> bool {
        self.consent.is_asked()
    }

    /// Shows the plan to a person at a terminal, and asks before a change.
    pub(crate) async fn confirm(
        &self,
        plan: &Summary<'_, impl Display>,
        is_empty: bool,
    ) -> Result<(), Failure> {
        if is_empty || !self.consent.is_asked() {
            return Ok(());
        }
        let notes = remarks(plan.input).join("\n");
        let preview = format!("{}\n{notes}", PlanView(plan));
        consent::confirm(&format!("{}\nContinue?", preview.trim_end())).await
    }

    /// Prints a plan or a result, writes the refused rows, and returns the exit code that they require.
    pub(crate) fn finish(
        &self,
        output: &mut Output,
        summary: &Summary<'_, impl Display + Serialize>,
    ) -> Result<Exit> {
        let input = summary.input;
        let counts = summary.input.rows.counts();
        if output.is_json() {
            output.json(&Outcome::of(summary, self.dry_run))?;
        } else if self.dry_run {
            output.line(format_args!(
                "{}\nDry run: nothing was changed.",
                PlanView(summary)
            ))?;
        } else {
            output.line(&summary.changes)?;
            output.line(view::rows(counts))?;
            if let Some(id) = input.import_id() {
                output.line(format_args!("Recorded as import {id}."))?;
            }
        }
        output.flush()?;

        for line in remarks(input) {
            say(&line);
        }
        if input.has_questions() {
            say(&format!(
                "the file leaves questions open: {}",
                Self::map_advice()
            ));
        }

        match &self.refused {
            Some(path) => replace(path, |out| {
                input.write_refused(out, view::wording()).map_err(failure)
            })?,
            None if counts.refused > 0 => {
                say("--refused FILE saves the refused rows for correction");
            }
            None => {}
        }
        Ok(if counts.refused > 0 {
            Exit::Refused
        } else {
            Exit::Done
        })
    }
}

/// Tells an approver that a dry run has read the rows of a pending import.
pub(crate) fn say_pending(import: PendingImport) {
    match import {
        PendingImport::None => {}
        PendingImport::Other => {
            say("no import that waits for approval has these rows with these options");
        }
        PendingImport::Same(id) => {
            say(&format!(
                "these are exactly the rows of import {id}, which waits for approval"
            ));
        }
    }
}

/// The error with the advice and exit code of the command line.
pub(crate) fn failure(error: Error) -> anyhow::Error {
    let advice = match error {
        Error::File(errors) | Error::MapOutdated(errors) => return errors.into(),
        Error::Node(error) => return error.into(),
        Error::Write(error) => return error.into(),
        Error::InvalidDate(why) => return Failure::usage(format!("--as-of: {why}")).into(),
        Error::UnknownImport | Error::MapRequired { .. } => {
            return Failure::new(Exit::Refused, error.to_string()).into();
        }
        Error::ApprovalPending { approval, .. } => return pending(&error.to_string(), approval),
        Error::EffectExceeded {
            approval,
            applied,
            ref measures,
            ..
        } => {
            let effect = match &measures[..] {
                [] => String::new(),
                measures => format!(". New effect: {}", EffectView::from(measures).shown()),
            };
            let applied = counted(applied, "row");
            return pending(
                &format!("{error}{effect}. Applied so far: {applied}"),
                approval,
            );
        }
        Error::KindNeeded(_) => ": add --kind APPLIED or --kind GRANTED".to_owned(),
        Error::MeasureNeeded => {
            ": add --applied-measure MEASURE, or a column applied_measure".to_owned()
        }
        Error::TooManyRemovals { missing, .. } => {
            format!(". If that is right, add --remove-at-most {missing}")
        }
    };
    Failure::bad_input(format!("{error}{advice}")).into()
}

fn pending(state: &str, approval: u64) -> anyhow::Error {
    let text = format!(
        "{state}. After `interlock review approve {approval}`, run this command again [APPROVAL_PENDING]"
    );
    Failure::new(Exit::Pending, text).into()
}

/// A callback that moves a progress bar, and removes it when dropped.
pub(crate) fn progress_bar() -> impl Fn(Progress) + Sync {
    let bar = progress::start(
        ProgressBar::new(1),
        "{msg:8} {wide_bar} {percent:>3}% {eta:>4}",
    );
    move |Progress { stage, done, total }| {
        bar.set_message(match stage {
            Stage::Reading => "reading",
            Stage::Planning => "planning",
            Stage::Applying => "applying",
        });
        bar.set_length(total);
        bar.set_position(done);
    }
}

static IS_SENDING: AtomicBool = AtomicBool::new(false);

/// Awaits the sending of an import, during which [`is_unfinished`] holds.
pub(crate) async fn resumable<T>(sending: impl Future<Output = T>) -> T {
    IS_SENDING.store(true, Ordering::Relaxed);
    let result = sending.await;
    IS_SENDING.store(false, Ordering::Relaxed);
    result
}

/// Whether an exit now would leave an import half done.
pub(crate) fn is_unfinished() -> bool {
    IS_SENDING.load(Ordering::Relaxed)
}

/// A regular file that is not gzipped, and so need not be held in memory.
fn streamable(path: &Path) -> Option<File> {
    if path.as_os_str() == "-" || !path.is_file() {
        return None;
    }
    File::open(path).ok().filter(|file| !is_gzipped(file))
}

fn is_same(one: &Path, other: &Path) -> bool {
    let identity = |path| fs::metadata(path).ok().map(|it| (it.dev(), it.ino()));
    one == other || (identity(one).is_some() && identity(one) == identity(other))
}

fn replace(path: &Path, write: impl FnOnce(&mut dyn Write) -> Result<()>) -> Result<()> {
    let file = PrivateFile::replacing(path)?;
    let mut out = BufWriter::new(file.file());
    write(&mut out)?;
    out.flush().context(file.failure())?;
    drop(out);
    file.finish().map(drop)
}
