//! How a file is to be read, and how it was read.

use std::fmt;

use encoding_rs::UTF_8;
use interlock_record::Country;
use interlock_rules::text::FileError;

use crate::limits::Limits;
use crate::mistakes::FileErrors;
use crate::{Cause, TableError, cause};

/// The user's choices where a file does not speak for itself.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// The sheets to read. One without a header continues the one before it. If this is empty, the
    /// one visible sheet that has the table is read.
    pub sheets: Vec<String>,
    /// Pairs of a title in the file and the [`Column::name`](crate::Column::name) that it is read as.
    /// "column C" names a column by its position. Here and in the other lists, a name that the file
    /// lacks stands for the one that differs from it only in a date.
    pub titles: Vec<(String, String)>,
    /// Titles of columns that are not read and raise no concern.
    pub ignored: Vec<String>,
    /// Whether these two lists are complete. No other title is then recognised, and it is for the
    /// caller to compare the lists with [`Table::places`](crate::Table::places).
    pub lists_all_titles: bool,
    /// Whether a workbook's numbers are given with a decimal comma, like the file's text.
    pub has_decimal_comma: bool,
    /// Whether hidden rows count.
    pub hidden_rows: HiddenRows,
    /// The country of identity numbers and phones that name none. It is also the hint for the encoding.
    pub country: Country,
    /// How large the file may be.
    pub limits: Limits,
    /// The columns that the caller compares with the others.
    pub checks: Option<Checks>,
}

/// Columns whose titles vary too much to be listed, and of which a table may have several. They play
/// no part in finding the header, or in telling data from totals.
#[derive(Debug, Clone, Copy)]
pub struct Checks {
    /// Their names, which [`Options::titles`] can also assign.
    pub names: &'static [&'static str],
    /// The name that a [folded](crate::folded) title stands for.
    pub recognise: fn(&str) -> Option<&'static str>,
}

/// What happens to the hidden and filtered rows of a workbook.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum HiddenRows {
    /// They are skipped, and the file counts as not completely read.
    #[default]
    Skip,
    /// They are read like other rows.
    Read,
}

/// How a file was read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Layout {
    /// The file's format, by its content.
    pub format: Format,
    /// The encoding of a text file.
    pub encoding: Option<&'static str>,
    /// The separator of a text file.
    pub separator: Option<char>,
    /// Every non-empty sheet. A text file has one.
    pub sheets: Vec<SheetLayout>,
}

impl Layout {
    /// What to add to a refusal of the file's titles, which may be garbled.
    pub fn encoding_note(&self) -> Option<Cause> {
        self.encoding.and_then(encoding_note)
    }
}

pub(crate) fn encoding_note(encoding: &'static str) -> Option<Cause> {
    (encoding != UTF_8.name()).then(|| cause!(Encoding, encoding))
}

/// A format that can be read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// Text with separators, gzipped or not.
    Csv,
    /// A workbook of Excel 2007 or later.
    Xlsx,
    /// A workbook of Excel 97 to 2003.
    Xls,
    /// A zip archive with one CSV file.
    ZippedCsv,
}

impl fmt::Display for Format {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Csv => "CSV",
            Self::Xlsx => "XLSX",
            Self::Xls => "XLS",
            Self::ZippedCsv => "zipped CSV",
        })
    }
}

/// How a sheet was read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SheetLayout {
    /// Its name; a text file has none.
    pub name: Option<String>,
    /// Whether its rows are read as data.
    pub is_read: bool,
    /// Whether it is visible and has a header of the table, but was not chosen.
    pub is_passed_over: bool,
    /// The last line of its header, if it is read and has one of its own.
    pub header_line: Option<u64>,
    /// Pairs of a title in the file and the name of the column that it is read as.
    pub columns: Vec<(String, &'static str)>,
    /// The other titles, including ignored ones.
    pub unread: Vec<String>,
}

/// Why a file cannot be read as the table that was asked for.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{error}")]
pub struct OpenError {
    /// The file, the line and the cause.
    pub error: TableError,
    /// Which of the [`Options`] could help. Only the caller knows how its user sets them.
    pub remedy: Option<Remedy>,
    /// What a caller can ask its user about.
    pub obstacle: Option<OpenObstacle>,
}

/// What keeps a table from being opened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OpenObstacle {
    /// Each of these sheets has the table.
    RivalSheets(Vec<String>),
    /// Several titles stand for the column with this name.
    RivalTitles(&'static str),
    /// One of [`Options::titles`] is not in the header.
    AbsentTitle,
    /// This title is almost the name of a column.
    MisspeltTitle(String),
}

/// A choice that would let a file be read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Remedy {
    /// [`Options::sheets`].
    ChooseSheet,
    /// [`Options::titles`] or [`Options::ignored`].
    MapColumn,
}

impl OpenError {
    pub(crate) fn new(file: &str, line: u64, cause: Cause) -> Self {
        Self {
            error: TableError::new(file, line, cause),
            remedy: None,
            obstacle: None,
        }
    }

    pub(crate) fn with(self, remedy: Remedy) -> Self {
        Self {
            remedy: Some(remedy),
            ..self
        }
    }
}

impl From<OpenError> for FileError {
    fn from(error: OpenError) -> Self {
        error.error.into()
    }
}

impl From<OpenError> for FileErrors {
    fn from(error: OpenError) -> Self {
        error.error.into()
    }
}
