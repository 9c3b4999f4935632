//! The directory of trials: a row for each seed, so that trials that were stopped go on.

use std::fs::{self, File, OpenOptions};
use std::io::Write as _;
use std::path::Path;

use anyhow::{Context as _, Result};
use interlock_admin::exit::Failure;
use interlock_trials::trial::{Outcome, State, Tally, Trial, TrialShape};
use itertools::Itertools as _;
use serde::{Deserialize, Serialize};

use super::directory::{MANIFEST, ROWS};
use crate::version::COMMIT;

/// The columns before those of the states.
const COLUMNS: [&str; 6] = [
    "seed",
    "commit",
    "digest",
    "steps",
    "acknowledged",
    "deliveries",
];

/// What trials were made of.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Make {
    members: u32,
    #[serde(default)]
    absent: u32,
    lasts: String,
    faults: u32,
    statements: u32,
    from: u64,
}

/// The rows of trials that ended well.
#[derive(Debug)]
pub(super) struct Rows {
    file: File,
    /// How many there are.
    pub done: u64,
    /// What was met in them.
    pub tally: Tally,
}

impl Rows {
    /// Begins the rows of trials in a directory, or goes on with them.
    ///
    /// # Errors
    /// Where it has other trials, or cannot be written.
    pub(super) fn open(out: &Path, shape: TrialShape, from: u64) -> Result<Self> {
        let TrialShape {
            members,
            absent,
            lasts,
            faults,
            statements,
        } = shape;
        let make = Make {
            members,
            absent,
            lasts: lasts.to_string(),
            faults,
            statements,
            from,
        };

        fs::create_dir_all(out).with_context(|| format!("cannot create {}", out.display()))?;
        let manifest = out.join(MANIFEST);
        let path = out.join(ROWS);
        let names = State::ALL
            .iter()
            .map(|it| it.name().replace(' ', "_"))
            .join(",");
        let header = format!("{},{names}\n", COLUMNS.join(","));

        if manifest.exists() {
            let text = interlock_files::read_to_string(&manifest)?;
            let other = || {
                let expected =
                    "expected trials of the same shape and first seed, in order to resume";
                Failure::bad_input(format!("{}: {expected}", out.display()))
            };
            let earlier: Make = serde_json::from_str(&text).map_err(|_| other())?;
            let rows = interlock_files::read_to_string_within(&path, interlock_tables::MAX_BYTES)
                .unwrap_or_default();
            if earlier != make || !rows.starts_with(&header) {
                return Err(other().into());
            }
            return Self::go_on(&path, &rows);
        }

        fs::write(&path, &header).with_context(|| format!("cannot write {}", path.display()))?;
        fs::write(&manifest, serde_json::to_string_pretty(&make)? + "\n")?;
        Self::go_on(&path, &header)
    }

    fn go_on(path: &Path, rows: &str) -> Result<Self> {
        // A row that was being written when the trials were stopped is written again.
        let whole = rows.rfind('\n').map_or(0, |end| end + 1);
        let mut tally = Tally::default();
        let mut done = 0;
        for row in rows[..whole].lines().skip(1) {
            let counts = row.split(',').skip(COLUMNS.len() - 2).map(str::parse);
            let counts: Result<Vec<u64>, _> = counts.collect();
            let counts = counts.ok().and_then(|counts| Tally::of_counts(&counts));
            let expected = || format!("{}: expected a row of trials: {row}", path.display());
            tally.merge(&counts.with_context(expected)?);
            done += 1;
        }
        let file = OpenOptions::new().append(true).open(path)?;
        file.set_len(whole as u64)?;
        Ok(Self { file, done, tally })
    }

    /// Adds a trial.
    ///
    /// # Errors
    /// Where it cannot be written.
    pub(super) fn write(&mut self, trial: &Trial, outcome: &Outcome) -> Result<()> {
        let trace = &outcome.trace;

        let row = format!(
            "{},{},{:032x},{},{}\n",
            trial.seed,
            COMMIT,
            trace.digest(),
            trace.steps(),
            outcome.tally.counts().join(",")
        );
        self.file
            .write_all(row.as_bytes())
            .context("cannot write a row")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_file_of_rows_is_resumed() -> Result<()> {
        let directory = tempfile::tempdir()?;
        let open = || {
            let lasts = interlock_record::Span::from_secs(600);
            Rows::open(
                directory.path(),
                TrialShape {
                    members: 5,
                    absent: 0,
                    lasts,
                    faults: 1,
                    statements: 1,
                },
                1,
            )
        };
        let counts = ",0".repeat(Tally::default().counts().count());
        writeln!(open()?.file, "1,{},0,0{counts}", "c".repeat(1 << 20))?;
        assert_eq!(open()?.done, 1);
        Ok(())
    }
}
