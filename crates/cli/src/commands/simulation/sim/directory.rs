//! The directory of results: which files it has, and how they are written.

use std::fs::{self, File};
use std::io::{self, BufWriter, Write as _};
use std::path::{Path, PathBuf};

#[cfg(not(feature = "parquet"))]
use crate::exit::say_as_program;
use anyhow::{Context as _, Result};
use interlock_admin::exit::Failure;
#[cfg(feature = "parquet")]
use interlock_sim::cascade::output::write_parquet;
use interlock_sim::cascade::output::{
    DAILY_HEADER, GENERATIONS_HEADER, LAGS_HEADER, LENT_HEADER, Row, write_daily,
    write_generations, write_header, write_lags, write_lent, write_rows,
};
use interlock_sim::cascade::{Run, Scenario, Topic, row_columns};

/// One tidy row a run.
pub(super) const ROWS: &str = "rows.csv";
/// The same as Parquet.
pub(super) const PARQUET: &str = "rows.parquet";
/// Every figure of each run of a sweep, when lenders share.
pub(super) const SHARING: &str = "rows-sharing.csv";
/// Locks in force at the end of each day of each run.
pub(super) const DAILY: &str = "daily.csv";
/// Every lag of every run.
pub(super) const LAGS: &str = "lags.csv";
/// How many locks brought each other about, generation by generation.
pub(super) const GENERATIONS: &str = "generations.csv";
/// What people who never pay back have got, over time.
pub(super) const LENT: &str = "lent.csv";
/// What happened in the first run.
pub(super) const EVENTS: &str = "events.jsonl";
/// What the results were made of.
pub(super) const MANIFEST: &str = "manifest.json";

/// The files of runs of one scenario.
#[derive(Debug)]
pub(super) struct Directory {
    path: PathBuf,
    rows: BufWriter<File>,
    /// The files beside the rows, which depend on what the scenario is about.
    details: Vec<(BufWriter<File>, WriteRun)>,
}

/// Appends a run to one of the files beside the rows.
type WriteRun = fn(&Scenario, &Run, &mut BufWriter<File>) -> io::Result<()>;

impl Directory {
    /// Begins the files in a directory, which is created where it is not there. `keys` are those of
    /// the rows' settings.
    ///
    /// # Errors
    /// Where it has results already.
    pub(super) fn create(path: &Path, scenario: &Scenario, keys: &[&str]) -> Result<Self> {
        check_unused(path)?;
        fs::create_dir_all(path).with_context(|| format!("cannot create {}", path.display()))?;
        let mut rows = open(path, ROWS)?;
        write_header(&row_columns(scenario), keys, &mut rows)?;
        let begin = |name: &str, header: &str, write: WriteRun| {
            let mut file = open(path, name)?;
            writeln!(file, "{header}")?;
            anyhow::Ok((file, write))
        };
        let details = match scenario.topic() {
            Topic::Locks => vec![
                begin(DAILY, DAILY_HEADER, |scenario, run, to| {
                    write_daily(scenario, run, to)
                })?,
                begin(LAGS, LAGS_HEADER, |_, run, to| write_lags(run, to))?,
                begin(GENERATIONS, GENERATIONS_HEADER, |_, run, to| {
                    write_generations(run, to)
                })?,
            ],
            Topic::Loans => vec![begin(LENT, LENT_HEADER, |_, run, to| write_lent(run, to))?],
        };
        Ok(Self {
            path: path.to_owned(),
            rows,
            details,
        })
    }

    /// Writes a run.
    pub(super) fn take(&mut self, scenario: &Scenario, run: &Run, row: &Row) -> Result<()> {
        write_rows(std::slice::from_ref(row), &mut self.rows)?;
        for (file, write) in &mut self.details {
            write(scenario, run, file)?;
        }
        if let Some(log) = &run.log {
            let path = self.path.join(EVENTS);
            fs::write(&path, &log.text)
                .with_context(|| format!("cannot write {}", path.display()))?;
        }
        Ok(())
    }

    /// Ends the files.
    pub(super) fn finish(mut self, keys: &[&str], rows: &[Row]) -> Result<()> {
        self.rows.flush()?;
        for (file, _) in &mut self.details {
            file.flush()?;
        }
        parquet(&self.path, keys, rows)
    }
}

/// Refuses a directory that has results already.
pub(super) fn check_unused(path: &Path) -> Result<(), Failure> {
    if path.join(MANIFEST).exists() || path.join(ROWS).exists() {
        let message = format!("{}: expected a directory without results", path.display());
        return Err(Failure::bad_input(message));
    }
    Ok(())
}

/// Writes the rows as Parquet.
#[cfg(feature = "parquet")]
pub(super) fn parquet(directory: &Path, keys: &[&str], rows: &[Row]) -> Result<()> {
    let mut file = open(directory, PARQUET)?;
    write_parquet(keys, rows, &mut file)?;
    file.flush()?;
    Ok(())
}

/// Says that this build leaves the file out; the same rows are in the CSV file.
#[cfg(not(feature = "parquet"))]
#[expect(clippy::unnecessary_wraps, reason = "with the feature it can fail")]
pub(super) fn parquet(_: &Path, _: &[&str], _: &[Row]) -> Result<()> {
    say_as_program(&format!(
        "{PARQUET} is left out, {ROWS} has the same rows; to have it, build with \
         `cargo build --release -p interlock-cli --features parquet`"
    ));
    Ok(())
}

fn open(directory: &Path, name: &str) -> Result<BufWriter<File>> {
    let path = directory.join(name);
    let file = File::create(&path).with_context(|| format!("cannot create {}", path.display()))?;
    Ok(BufWriter::new(file))
}
