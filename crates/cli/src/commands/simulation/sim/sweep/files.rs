//! The CSV files of a sweep. Each has one row per run, and is resumed where it ends.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read as _};
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use anyhow::{Context as _, Result};
use interlock_admin::exit::Failure;
use interlock_record::saturating_usize;
use interlock_sim::cascade::output::{Row, read_rows, write_header, write_rows};
use interlock_sim::cascade::{Column, Scenario, SweepRows, row_columns, scenario_columns};

use super::super::directory::{ROWS, SHARING, check_unused};
use super::super::manifest::Manifest;

/// The files that have every figure, in the order of the fields of [`SweepRows`].
const COMPARED: [&str; 4] = [
    SHARING,
    "rows-sharing-events.csv",
    "rows-alone.csv",
    "rows-alone-events.csv",
];

/// The open files of a sweep's directory.
pub(super) struct SweepFiles {
    /// The leading columns of `sharing`, as `sim run` writes them.
    pub main: RowFile,
    pub sharing: RowFile,
    pub sharing_events: RowFile,
    pub alone: RowFile,
    pub alone_events: RowFile,
}

/// A file that is open for appending, and the rows in it.
pub(super) struct RowFile {
    file: File,
    column_count: usize,
    pub rows: Vec<Row>,
}

impl SweepFiles {
    /// Starts a sweep, or resumes one with the same inputs. `keys` are those of the settings.
    pub(super) fn open(
        out: &Path,
        manifest: &Manifest,
        scenario: &Scenario,
        keys: &[&str],
    ) -> Result<Self> {
        prepare(out, manifest)?;
        let open = |name: &str, columns: &[&Column]| {
            let path = out.join(name);
            RowFile::open(&path, columns, keys)
                .with_context(|| format!("{}: cannot resume", path.display()))
        };
        let all: Vec<_> = scenario_columns(scenario).collect();
        let [sharing, sharing_events, alone, alone_events] = COMPARED.map(|name| open(name, &all));
        Ok(Self {
            main: open(ROWS, &row_columns(scenario))?,
            sharing: sharing?,
            sharing_events: sharing_events?,
            alone: alone?,
            alone_events: alone_events?,
        })
    }

    /// How many runs are in every file.
    pub(super) fn done(&self) -> usize {
        let others = [
            &self.sharing,
            &self.sharing_events,
            &self.alone,
            &self.alone_events,
        ];
        others
            .iter()
            .map(|it| it.rows.len())
            .fold(self.main.rows.len(), usize::min)
    }

    /// Appends the next run to the files that lack it.
    pub(super) fn add(&mut self, rows: SweepRows) -> Result<()> {
        let index = self.done();
        self.main.add(index, rows.sharing.clone())?;
        self.sharing.add(index, rows.sharing)?;
        self.sharing_events.add(index, rows.sharing_events)?;
        self.alone.add(index, rows.alone)?;
        self.alone_events.add(index, rows.alone_events)
    }
}

impl RowFile {
    fn open(path: &Path, columns: &[&Column], keys: &[&str]) -> Result<Self> {
        let mut file = OpenOptions::new()
            .read(true)
            .append(true)
            .create(true)
            .open(path)?;
        // A row that was being written when the sweep was stopped is written again.
        let end = end_of_last_line(&file)?;
        let rows = if end == 0 {
            Vec::new()
        } else {
            read_rows((&file).take(end))?
        };
        file.set_len(end)?;
        if end == 0 {
            write_header(columns, keys, &mut file)?;
        }
        Ok(Self {
            file,
            column_count: columns.len(),
            rows,
        })
    }

    fn add(&mut self, index: usize, mut row: Row) -> Result<()> {
        if index == self.rows.len() {
            row.columns.truncate(self.column_count);
            row.values.truncate(self.column_count);
            write_rows(std::slice::from_ref(&row), &mut self.file)?;
            self.rows.push(row);
        }
        Ok(())
    }
}

/// The position after a file's last line break, or 0 if it has none.
fn end_of_last_line(file: &File) -> io::Result<u64> {
    let mut end = file.metadata()?.len();
    let mut buffer = [0_u8; 4_096];
    while end > 0 {
        let length = saturating_usize(end).min(buffer.len());
        end -= length as u64;
        file.read_exact_at(&mut buffer[..length], end)?;
        if let Some(last) = buffer[..length].iter().rposition(|byte| *byte == b'\n') {
            return Ok(end + last as u64 + 1);
        }
    }
    Ok(0)
}

/// Writes the manifest, unless the directory has the results of other inputs.
fn prepare(out: &Path, manifest: &Manifest) -> Result<()> {
    let Some(earlier) = Manifest::read(out)? else {
        check_unused(out)?;
        fs::create_dir_all(out).with_context(|| format!("cannot create {}", out.display()))?;
        // A script may reuse the directory after deleting only the manifest and the main file.
        for path in COMPARED.map(|name| out.join(name)) {
            File::create(&path).with_context(|| format!("cannot create {}", path.display()))?;
        }
        return manifest.write(out);
    };
    if manifest.make != earlier.make {
        return Err(Failure::bad_input(format!(
            "{}: expected results of the same scenario, settings, seed and runs, in order to resume; \
             for another policy or other inputs, or results of another release, use a new --out",
            out.display()
        ))
        .into());
    }
    if earlier.trade_off == manifest.trade_off {
        Ok(())
    } else {
        manifest.write(out)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_line_break_is_found_before_a_cut_row_of_any_length() -> io::Result<()> {
        let file = tempfile::NamedTempFile::new()?;
        for lines in ["", "a\nb\n"] {
            for cut in [0, 4_095, 4_096, 10_000] {
                fs::write(&file, [lines, &"7".repeat(cut)].concat())?;
                assert_eq!(end_of_last_line(file.as_file())?, lines.len() as u64);
            }
        }
        Ok(())
    }
}
