//! The cells of one row.

use interlock_record::{Country, IdType, find_identifier};

use crate::Zone;
use crate::cell::{clean, damage, is_placeholder};
use crate::decode::Guess;
use crate::header::{Column, Header};
use crate::limits::MAX_CELL_BYTES;
use crate::moment::{Moment, SERIALS, is_no_date, moment};
use crate::source::Record;
use crate::workbook::Formatted;
use crate::{Cause, cause};

/// One row. A `column` is an index into the columns that the table was opened with.
#[derive(Debug, Clone, Copy)]
pub struct Row<'a> {
    /// The line it begins on, or the sheet's row, from 1.
    pub line: u64,
    /// Its sheet; a text file has none.
    pub sheet: Option<&'a str>,
    /// As [`Options::country`](crate::Options::country).
    pub country: Country,
    /// What its document type stands for, if the caller knows the file's codes.
    pub document_type: Option<IdType>,
    /// Whether the caller knows that its identity number is a Nigerian Bank Verification Number.
    pub has_bvn: bool,
    /// The encoding of a text file.
    pub(crate) guess: Option<Guess>,
    pub(crate) record: &'a Record,
    pub(crate) header: &'a Header,
    pub(crate) columns: &'a [Column],
}

impl<'a> Row<'a> {
    /// What a cell says, cleaned; nothing where it is empty or the column is missing.
    ///
    /// # Errors
    /// When it is too long, has a line break, or was damaged by a spreadsheet.
    pub fn text(&self, column: usize) -> Result<Option<String>, Cause> {
        self.header
            .place(column)
            .map_or(Ok(None), |place| self.text_at(place))
    }

    /// The cells that no known column reads, including ignored ones.
    pub fn spare_cells(&self) -> impl Iterator<Item = &str> {
        self.header
            .unread_places()
            .filter_map(|place| self.record.cells.get(place))
    }

    /// As [`Self::text`], by the column's place.
    ///
    /// # Errors
    /// As [`Self::text`].
    pub fn text_at(&self, place: usize) -> Result<Option<String>, Cause> {
        let text = clean(self.cell(place));
        let refused = |cause: Cause| Err(cause.under(self.header.name(place)));
        if text.len() > MAX_CELL_BYTES {
            return refused(cause!(TooLong, most = MAX_CELL_BYTES, length = text.len()));
        }
        if text.contains(['\n', '\r']) {
            return refused(cause!(Quote));
        }
        if let Some(guess) = self.guess
            && text.contains(char::REPLACEMENT_CHARACTER)
        {
            let encoding = guess.encoding.name();
            return refused(cause!(BrokenText).and(&cause!(Encoding, encoding)));
        }
        damage(&text).map_or_else(|| Ok((!text.is_empty()).then(|| text.to_string())), refused)
    }

    /// How a workbook's number format shows the number at this place differently, if it does.
    pub fn formatted_at(&self, place: usize) -> Option<&'a Formatted> {
        let found = self.record.formatted.iter().find(|it| it.0 == place);
        found.map(|it| &it.1)
    }

    /// A date's text, with a bare number of days counted from 1900 as in most workbooks.
    pub fn in_usual_calendar(&self, text: String) -> String {
        const DAYS_TO_1904: f64 = 1_462.0;
        match text.parse::<f64>() {
            Ok(days) if self.record.has_1904_dates && SERIALS.contains(&days) => {
                (days + DAYS_TO_1904).to_string()
            }
            _ => text,
        }
    }

    /// As [`Self::text_at`], for a loan number or another key, which must be the same in every list.
    ///
    /// # Errors
    /// Also when another guess of the file's encoding would give another key.
    pub fn key_at(&self, place: usize) -> Result<Option<String>, Cause> {
        let text = self.text_at(place)?;
        let cell = self.cell(place);
        if let (Some(key), Some(guess)) = (&text, self.guess)
            && !(key.is_ascii() || is_placeholder(key) || guess.is_sure_of(cell))
        {
            return Err(self.guessed_encoding(guess, place));
        }
        Ok(text)
    }

    /// A cell whose words are read, such as a remark. It may be long, and have several lines.
    ///
    /// # Errors
    /// When a wrong guess of the file's encoding may have garbled its words.
    pub fn prose_at(&self, place: usize) -> Result<String, Cause> {
        let text = clean(self.cell(place));
        match self.guess {
            Some(guess) if guess.is_doubtful() && !text.is_ascii() => {
                Err(self.guessed_encoding(guess, place))
            }
            _ => Ok(text.into_owned()),
        }
    }

    fn guessed_encoding(&self, guess: Guess, place: usize) -> Cause {
        cause!(GuessedEncoding, encoding = guess.encoding.name()).under(self.header.name(place))
    }

    /// As [`Self::value`], for a key.
    ///
    /// # Errors
    /// As [`Self::key_at`].
    pub fn key(&self, column: usize) -> Result<Option<String>, Cause> {
        let Some(place) = self.header.place(column) else {
            return Ok(None);
        };
        Ok(self.key_at(place)?.filter(|key| !is_placeholder(key)))
    }

    /// As [`Self::text`], but a placeholder such as `NULL`, `\N`, `-` or 无 is nothing.
    ///
    /// # Errors
    /// As [`Self::text`].
    pub fn value(&self, column: usize) -> Result<Option<String>, Cause> {
        Ok(self.text(column)?.filter(|text| !is_placeholder(text)))
    }

    pub(crate) fn value_at(&self, place: usize) -> Result<Option<String>, Cause> {
        Ok(self.text_at(place)?.filter(|text| !is_placeholder(text)))
    }

    /// What a cell says that may not be empty.
    ///
    /// # Errors
    /// Also when it is empty.
    pub fn required(&self, column: usize) -> Result<String, Cause> {
        let name = self.columns[column].name;
        let missing = || cause!(Empty).under(name);
        self.text(column)?.ok_or_else(missing)
    }

    /// The instant in a cell. A placeholder is nothing, and so is what databases store for "no date",
    /// such as 0000-00-00, 1900-01-01, 1970-01-01 and 9999-12-31.
    ///
    /// # Errors
    /// When it is no date, and as for [`Self::text`].
    pub fn moment(&self, column: usize, zone: &Zone) -> Result<Option<Moment>, Cause> {
        let Some(text) = self.value(column)?.filter(|text| !is_no_date(text)) else {
            return Ok(None);
        };
        let text = self.in_usual_calendar(text);
        let name = self.columns[column].name;
        // The usual message repeats the value.
        moment(&text, zone)
            .map(Some)
            .map_err(|error| match find_identifier(&text) {
                Some(_) => cause!(HasIdentifier).under(name),
                None => Cause::from(&error).under(name),
            })
    }

    /// The cell at a place as it is in the file.
    pub fn cell(&self, place: usize) -> &'a str {
        self.record.cell(place)
    }

    /// All cells as they are in the file.
    pub fn cells(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        self.record.cells.iter()
    }

    /// The titles of [`Self::cells`]; none on a sheet that is not read.
    pub fn titles(&self) -> &'a [String] {
        &self.header.titles
    }

    /// The titles that are below a group heading, each with that heading, which it begins with.
    pub fn groups(&self) -> impl Iterator<Item = (&'a String, &'a String)> + use<'a> {
        self.header
            .titles
            .iter()
            .zip(&self.header.groups)
            .filter(|(_, group)| !group.is_empty())
    }
}
