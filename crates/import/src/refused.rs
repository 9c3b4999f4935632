//! Writes the refused rows as a file that can be corrected in a spreadsheet and imported again.

use std::borrow::Cow;
use std::collections::HashMap;
use std::io::{self, Write};

use csv::{Terminator, WriterBuilder};
use interlock_tables::{Cause, Outcome, Skip, cause, is_digits, starts_formula};

use crate::read::ADDED_TITLES;
use crate::{Error, Input, RowOutcome};

/// Without it, Excel reads the file in the system's legacy encoding.
const BYTE_ORDER_MARK: &str = "\u{feff}";
/// Spreadsheets show longer numbers with an exponent.
const MAX_PLAIN_DIGITS: usize = 10;
/// How many causes keep their text for later rows. Each row may have a cause of its own.
const MAX_KEPT_TEXTS: usize = 10_000;

impl Input {
    /// Writes the refused rows as CSV, each with its line and with its cause as `word` gives it. The
    /// result contains raw identifiers.
    ///
    /// # Errors
    /// [`Error::Write`], or [`Error::File`] if the source has changed since it was read.
    pub fn write_refused(
        &self,
        mut out: impl Write,
        word: impl Fn(&Cause) -> String,
    ) -> Result<(), Error> {
        out.write_all(BYTE_ORDER_MARK.as_bytes())?;
        let mut csv = WriterBuilder::new()
            .flexible(true)
            .terminator(Terminator::CRLF)
            .from_writer(out);
        let mut write = |cells: &[&str]| {
            csv.write_record(cells.iter().map(|cell| as_text(cell).into_owned()))
                .map_err(io::Error::from)
        };

        // Sheets may order their columns differently.
        let mut titles = Vec::new();
        let places: Vec<_> = self
            .headers
            .iter()
            .map(|it| places(it, &mut titles))
            .collect();
        // A header of two rows stays one, since its groups say whose the columns are.
        let split = titles
            .iter()
            .chain(&ADDED_TITLES)
            .map(|&title| match self.groups.get(title) {
                Some(group) => (group.as_str(), title.strip_prefix(group).unwrap_or(title)),
                None => (title, title),
            });
        let (upper, lower): (Vec<_>, Vec<_>) = split.unzip();
        if let Some(note) = &self.mapping.captions.unit_note {
            write(&[note.as_str()])?;
        }
        if !self.groups.is_empty() {
            write(&upper)?;
        }
        write(&lower)?;

        // The rows' cells are not kept in memory, so the file is read again.
        let mut left = self.rows.counts().refused;
        let columns = self.mapping.kind.columns();
        let mut table = self
            .source
            .open(&columns, self.mapping.kind.checks(), self.map())?;
        let mut texts = HashMap::new();
        let mut id = 0;
        while left > 0 {
            let changed = || Error::at(self.name(), 1, cause!(FileChanged));
            let entry = table.next_entry()?.ok_or_else(changed)?;
            if entry.outcome == Outcome::Skipped(Skip::Header) {
                continue;
            }
            let row = entry.row;
            if self.rows.line(id) != Some(row.line) {
                return Err(changed());
            }

            if self.rows.fate(id) == RowOutcome::Refused {
                let header = self.headers.iter().position(|it| it == row.titles());
                // A sheet without a header most likely continues the first one.
                let places = match &places[header.ok_or_else(changed)?] {
                    own if own.is_empty() => places.iter().find(|it| !it.is_empty()).unwrap_or(own),
                    own => own,
                };

                let line = row.sheet.map_or_default(|it| format!("{it}!")) + &row.line.to_string();
                let mut cells = vec![""; titles.len()];
                if texts.len() == MAX_KEPT_TEXTS {
                    texts.clear();
                }
                let text = texts
                    .entry(self.rows.cause(id))
                    .or_insert_with_key(|cause| cause.map_or_default(&word));
                cells.extend([line.as_str(), text.as_str()]);
                for (index, cell) in row.cells().enumerate() {
                    match places.get(index) {
                        Some(Some(place)) => cells[*place] = cell,
                        // Surplus cells stay surplus, so that the row is refused until it is corrected.
                        None if !cell.is_empty() => cells.push(cell),
                        _ => {}
                    }
                }
                write(&cells)?;
                left -= 1;
            }
            id += 1;
        }
        Ok(csv.flush()?)
    }
}

/// Where each column of a header goes among `titles`, which grow as needed.
fn places<'a>(header: &'a [String], titles: &mut Vec<&'a str>) -> Vec<Option<usize>> {
    let mut places = Vec::new();
    for title in header {
        let is_free = |place: &usize| titles[*place] == title && !places.contains(&Some(*place));
        let found = (0..titles.len()).find(is_free);
        places.push((!ADDED_TITLES.contains(&title.as_str())).then(|| {
            found.unwrap_or_else(|| {
                titles.push(title);
                titles.len() - 1
            })
        }));
    }
    places
}

/// Keeps a spreadsheet from taking a cell for a formula, or from rounding it. Reading removes the marks.
fn as_text(cell: &str) -> Cow<'_, str> {
    let cell = cell.trim();
    let is_plain_number = cell.len() <= MAX_PLAIN_DIGITS
        && is_digits(cell)
        && (cell == "0" || !cell.starts_with('0'));
    if starts_formula(cell) {
        format!("'{cell}").into()
    } else if cell.starts_with(|it: char| it.is_ascii_digit()) && !is_plain_number {
        format!("{cell}\t").into()
    } else {
        cell.into()
    }
}
