//! What the import commands share: options, files, the progress bar and the prompt.

pub(super) mod history;
mod questions;
mod view;

use std::fmt::Display;
use std::fs::{self, File};
use std::io::{self, BufWriter, IsTerminal as _, Write};
use std::os::unix::fs::{FileExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context as _;
use clap::Args;
use indicatif::{ProgressBar, ProgressStyle};
use interlock_client::view::EffectView;
use interlock_import::{
    Error, Input, Kind, Map, Measures, PendingImport, Progress, Questions, Source, Stage,
};
use serde::Serialize;

pub(in crate::commands) use self::view::remarks;
use self::view::{Outcome, PlanView};
use crate::client::ReasonArgs;
use crate::consent::Consent;
use crate::exit::{Exit, Failure, say};
use crate::file::{GZIP_MAGIC, read_bytes, read_text};
use crate::manual;
use crate::output::{Output, counted};
use crate::private_file::PrivateFile;
use crate::screen;
use crate::view::Render as _;

const MAP_ADVICE: &str =
    "run the command in a terminal to be asked, or draft a map with --write-map FILE";

/// The options of every import.
#[derive(Debug, Args)]
pub(super) struct ImportArgs {
    /// The table: CSV, XLSX or XLS, optionally gzipped; - reads stdin.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// A TOML file that states columns, ignored columns, status values, sheets and the time zone.
    #[arg(long, value_name = "FILE")]
    map: Option<PathBuf>,
    /// Write the map, with its open questions as comments, to this file. An existing map keeps its
    /// entries.
    #[arg(long, value_name = "FILE")]
    write_map: Option<PathBuf>,
    /// Write the refused rows to this CSV file, to correct and import again.
    #[arg(long, value_name = "FILE")]
    refused: Option<PathBuf>,
    /// Show the plan and change nothing.
    #[arg(long)]
    pub(super) dry_run: bool,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    pub(super) reason: ReasonArgs,
}

/// A planned or finished import.
pub(super) struct Summary<'a, C> {
    pub input: &'a Input,
    pub measures: Option<&'a Measures>,
    /// What is particular to the command.
    pub changes: C,
}

/// How one command reads a table.
pub(super) struct Reading<R, T, C> {
    pub kind: Kind,
    pub read: R,
    pub input: fn(&T) -> &Input,
    /// Whether the command line gives no applied measure, although loans may need one.
    pub lacks_measure: bool,
    /// The command's part of the JSON if a missing column refuses every row.
    pub no_changes: C,
}

/// A progress bar on stderr, drawn only on a terminal.
pub(super) struct Bar(ProgressBar);

impl ImportArgs {
    /// Opens the table and reads the map, after checking that the output files can be written.
    pub(super) fn open(&self) -> anyhow::Result<(Source, Map)> {
        for (option, path) in [("--write-map", &self.write_map), ("--refused", &self.refused)] {
            let Some(path) = path else { continue };
            let is_map = option == "--refused"
                && self.map.iter().chain(&self.write_map).any(|it| is_same(it, path));
            if is_map || is_same(path, &self.file) {
                return Err(Failure::usage(format!(
                    "{option} would overwrite the table or its map"
                ))
                .into());
            }
            PrivateFile::replacing(path)?;
        }
        self.write_map.as_deref().map(questions::check_target).transpose()?;
        let map = match &self.map {
            Some(path) => {
                Map::parse(&path.display().to_string(), &read_text(path)?).map_err(failure)?
            }
            None => Map::default(),
        };
        let name = self.file.display().to_string();
        let source = match streamable(&self.file) {
            Some(file) => Source::file(name, file),
            None => Source::bytes(name, read_bytes(&self.file)?),
        };
        Ok((source, map))
    }

    /// Reads the table. What it leaves open is asked at a terminal, and otherwise listed all at once.
    pub(super) async fn read<T>(
        &self,
        output: &mut Output,
        source: Source,
        mut map: Map,
        reading: Reading<impl Fn(Source, &Map) -> Result<T, Error>, T, impl Serialize>,
    ) -> anyhow::Result<T> {
        let attempt = |map: &Map| {
            let result = (reading.read)(source.clone(), map);
            let is_clear = result.as_ref().is_ok_and(|it| !(reading.input)(it).has_questions());
            // If no map can help, reading has failed for the same cause.
            let found = (!is_clear).then(|| Questions::find(&source, reading.kind, map).ok());
            (result, found.flatten().unwrap_or_default())
        };
        let (mut result, mut open) = attempt(&map);
        let mut path = self.write_map.clone();
        if self.consent.is_asked() && !open.list.is_empty() {
            let before = map.clone();
            let asking = questions::ask(&source, reading.kind, &mut map, open.list.clone());
            asking.await.map_err(failure)?;
            if map != before {
                path = match path.or_else(|| self.map.clone()) {
                    None => questions::ask_for_path(reading.kind).await,
                    path => path,
                };
                (result, open) = attempt(&map);
            }
        }
        if let Some(path) = &path {
            questions::save(path, &map, &open.list)?;
        }
        if !open.list.iter().any(|question| question.is_required) {
            if result.is_err() {
                open.list.iter().for_each(|question| say(&questions::listed(question)));
            }
            return result.map_err(failure);
        }
        let mut lines: Vec<String> = open.list.iter().map(questions::listed).collect();
        // Scripts know this as the case in which every row is refused.
        let exit = match result.as_ref().map(reading.input) {
            Ok(input) if input.only_lacks_columns() => {
                self.refuse_all(output, input, &reading.no_changes)?
            }
            _ => Exit::BadInput,
        };
        match result {
            // The questions say the same.
            Err(error) if error.to_string().contains("; a map file ") => {}
            Err(Error::MeasureNeeded) | Ok(_) => {}
            Err(error) => lines.push(failure(error).to_string()),
        }
        if reading.lacks_measure && !open.has_measures {
            lines.push(
                "Which measure did you apply to overdue loans? Add --applied-measure MEASURE."
                    .to_owned(),
            );
        }
        for line in &lines {
            say(&format!("{}: {line}", self.file.display()));
        }
        let advice = match path {
            Some(path) => format!("answer the questions in {0}, and add --map {0}", path.display()),
            None => MAP_ADVICE.to_owned(),
        };
        Err(Failure::new(exit, format!("nothing was imported: {advice}")).into())
    }

    /// Writes the JSON and the refused rows of a table that lacks a column. The node is not asked.
    fn refuse_all(
        &self,
        output: &mut Output,
        input: &Input,
        changes: impl Serialize,
    ) -> anyhow::Result<Exit> {
        if output.is_json() {
            let summary = Summary { input, measures: Some(&Measures::default()), changes };
            output.json(&Outcome::of(&summary, self.dry_run))?;
            output.flush()?;
        }
        if let Some(path) = &self.refused {
            replace(path, |out| input.write_refused(out).map_err(failure))?;
        }
        Ok(Exit::Refused)
    }

    /// Shows the plan to a person at a terminal, and asks before a change.
    pub(super) async fn confirm(
        &self,
        plan: &Summary<'_, impl Display>,
        is_empty: bool,
    ) -> Result<(), Failure> {
        if is_empty || !self.consent.is_asked() {
            return Ok(());
        }
        let notes = remarks(plan.input).join("\n");
        self.consent.ask(format!("{}\n{notes}", PlanView(plan)).trim_end()).await
    }

    /// Prints a plan or a result, writes the refused rows, and returns the exit code that they call for.
    pub(super) fn finish(
        &self,
        output: &mut Output,
        summary: &Summary<'_, impl Display + Serialize>,
    ) -> anyhow::Result<Exit> {
        let (input, counts) = (summary.input, summary.input.rows.counts());
        if output.is_json() {
            output.json(&Outcome::of(summary, self.dry_run))?;
        } else if self.dry_run {
            output.line(format_args!("{}\nDry run: nothing was changed.", PlanView(summary)))?;
        } else {
            output.line(&summary.changes)?;
            // The released commands wrote one line to a pipe.
            if screen::is_for_people() {
                output.line(view::rows(counts))?;
                input
                    .import_id()
                    .map(|id| output.line(format_args!("Recorded as import {id}.")))
                    .transpose()?;
            } else if counts.skipped + counts.refused > 0 {
                say(&view::rows(counts));
            }
        }
        output.flush()?;
        for line in remarks(input) {
            say(&line);
        }
        let unread: Vec<_> = input.unread_columns().map(|title| format!("{title:?}")).collect();
        // A plan shows the columns itself.
        let is_shown = self.dry_run || self.consent.is_asked();
        if !unread.is_empty() && !is_shown {
            say(&format!(
                "columns that are not read: {}; see {}",
                unread.join(", "),
                manual::IMPORT_COLUMNS
            ));
        }
        if input.has_questions() {
            say(&format!("the file leaves questions open: {MAP_ADVICE}"));
        }
        match &self.refused {
            Some(path) => replace(path, |out| input.write_refused(out).map_err(failure))?,
            None if counts.refused > 0 => {
                say("--refused FILE saves the refused rows for correction");
            }
            None => {}
        }
        Ok(if counts.refused > 0 { Exit::Refused } else { Exit::Done })
    }
}

/// Tells an approver that a dry run has read the rows of a pending import.
pub(super) fn say_pending(import: PendingImport) {
    match import {
        PendingImport::None => {}
        PendingImport::Other => {
            say("no import that waits for approval has these rows with these options");
        }
        PendingImport::Same(id) => {
            say(&format!("these are exactly the rows of import {id}, which waits for approval"));
        }
    }
}

/// The error with the advice and exit code of the command line.
pub(in crate::commands) fn failure(error: Error) -> anyhow::Error {
    let advice = match error {
        Error::File(errors) => return errors.into(),
        Error::Node(error) => return error.into(),
        Error::Write(error) => return error.into(),
        Error::InvalidDate(why) => return Failure::usage(format!("--as-of: {why}")).into(),
        Error::BackfillUnsupported => return Failure::new(Exit::Refused, error.to_string()).into(),
        Error::ApprovalPending { approval, .. } => return pending(&error.to_string(), approval),
        Error::EffectExceeded { approval, applied, ref measures, .. } => {
            let effect = match &measures[..] {
                [] => String::new(),
                measures => format!(". New effect: {}", EffectView::from(measures).shown()),
            };
            let applied = counted(applied, "row");
            return pending(&format!("{error}{effect}. Applied so far: {applied}"), approval);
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

impl Bar {
    pub(super) fn new() -> Self {
        if !io::stderr().is_terminal() {
            return Self(ProgressBar::hidden());
        }
        let style = ProgressStyle::with_template("{msg:8} {wide_bar} {percent:>3}% {eta:>4}");
        let bar = ProgressBar::new(1).with_style(style.expect("the template is valid"));
        bar.enable_steady_tick(Duration::from_millis(200));
        Self(bar)
    }

    /// A callback that moves the bar, and removes it when dropped.
    pub(super) fn callback(self) -> impl Fn(Progress) + Sync {
        move |progress| self.show(progress)
    }

    fn show(&self, Progress { stage, done, total }: Progress) {
        self.0.set_message(match stage {
            Stage::Reading => "reading",
            Stage::Planning => "planning",
            Stage::Applying => "applying",
        });
        self.0.set_length(total);
        self.0.set_position(done);
    }
}

impl Drop for Bar {
    fn drop(&mut self) {
        self.0.finish_and_clear();
    }
}

/// A regular file that is not gzipped, and so need not be held in memory.
fn streamable(path: &Path) -> Option<File> {
    if path.as_os_str() == "-" || !path.is_file() {
        return None;
    }
    let (file, mut start) = (File::open(path).ok()?, [0; 2]);
    file.read_exact_at(&mut start, 0).ok()?;
    (start != GZIP_MAGIC).then_some(file)
}

fn is_same(one: &Path, other: &Path) -> bool {
    let identity = |path| fs::metadata(path).ok().map(|it| (it.dev(), it.ino()));
    one == other || (identity(one).is_some() && identity(one) == identity(other))
}

fn replace(
    path: &Path,
    write: impl FnOnce(&mut dyn Write) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let file = PrivateFile::replacing(path)?;
    let mut out = BufWriter::new(file.file());
    write(&mut out)?;
    out.flush().context(file.failure())?;
    drop(out);
    file.finish().map(drop)
}
