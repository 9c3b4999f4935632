//! The beginning of each sheet, for a person who checks how a file is read.

use std::io::{Read, Seek};

use itertools::Itertools as _;

use crate::cell::{clean, is_blank};
use crate::header::{Column, Header, anchored};
use crate::layout::{OpenError, Options};
use crate::limits::MAX_COLUMNS;
use crate::mask::mask_identifiers;
use crate::matcher::{Matcher, is_titles, score};
use crate::open::{SEPARATORS, Shape};
use crate::source::{self, Content, Record};
use crate::table::Table;
use crate::title::Title;

/// How many different values of a column are kept.
const MAX_SAMPLES: usize = 3;

/// A file's sheets, even if no table was found in them.
pub struct Outline<'a> {
    /// Every non-empty sheet. A text file has one.
    pub sheets: Vec<SheetOutline>,
    /// The encoding of a text file.
    pub encoding: Option<&'static str>,
    /// The table, or why the options do not suffice to read it.
    pub table: Result<Table<'a>, OpenError>,
}

/// The beginning of a sheet.
pub struct SheetOutline {
    /// Its name; a text file has none.
    pub name: Option<String>,
    /// The columns below its most likely header; none if no row could be one.
    pub columns: Vec<ColumnOutline>,
}

/// The beginning of a column.
pub struct ColumnOutline {
    /// Its name in [`Options::titles`] and [`Options::ignored`].
    pub title: String,
    /// See [`FileColumn::anchored`](crate::FileColumn::anchored).
    pub anchored: Option<String>,
    /// The [`Column::name`] that it is read as, or would be.
    pub read_as: Option<&'static str>,
    /// Its first values. They may be identifiers.
    pub samples: Vec<String>,
}

impl<'a> Outline<'a> {
    /// Opens a file like [`Table::open`].
    ///
    /// # Errors
    /// When the file is in another format, damaged or too large.
    pub fn open(
        file: &str,
        source: impl Read + Seek + Send + 'static,
        columns: &'a [Column],
        options: &Options,
    ) -> Result<Self, OpenError> {
        let mut content = source::open(file, source, options)?;
        let matcher = Matcher::new(columns, options);
        let sheets = match &mut content {
            Content::Text(_, lines) => {
                // Opening the table reports an unreadable or overly wide file.
                let heads = SEPARATORS
                    .iter()
                    .rev()
                    .filter_map(|it| lines.head(Some(*it)).ok());
                let best = heads
                    .filter(|head| head.iter().all(|row| row.cells.len() <= MAX_COLUMNS))
                    .max_by_key(|head| {
                        (score(&matcher.find(head)), widest(head).map(Record::width))
                    });
                vec![sheet(None, &best.unwrap_or_default(), &matcher)]
            }
            Content::Workbook(_, sheets) => {
                let filled = sheets.iter().filter(|it| !it.rows.is_empty());
                let outline = filled.map(|it| sheet(Some(it.name.clone()), it.head(), &matcher));
                outline.collect()
            }
        };
        let encoding = match &content {
            Content::Text(_, lines) => Some(lines.guess.encoding.name()),
            Content::Workbook(..) => None,
        };
        Ok(Self {
            sheets,
            encoding,
            table: Table::open_as(file, content, columns, options, Shape::Table),
        })
    }
}

fn sheet(name: Option<String>, head: &[Record], matcher: &Matcher<'_>) -> SheetOutline {
    let header = matcher.find(head).unwrap_or_else(|failed| {
        let named = head
            .iter()
            .find(|row| failed.known > 0 && row.line == failed.line);
        named
            .or_else(|| widest(head))
            .map_or_default(|row| draft(row, matcher))
    });
    let read = header.read_as(matcher.columns);
    let column = |place| {
        let rows = head.iter().filter(|row| row.line > header.lines.1);
        let values = rows.map(|row| clean(row.cell(place)).into_owned());
        let samples: Vec<_> = values
            .filter(|it| !it.is_empty())
            .unique()
            .take(MAX_SAMPLES)
            .collect();
        let read_as = read.iter().find(|it| it.0 == place).map(|it| it.1);
        let is_empty = header.titles[place].is_empty() && samples.is_empty();
        (!is_empty).then(|| ColumnOutline {
            title: header.name(place),
            anchored: anchored(&header.titles, place),
            read_as,
            samples,
        })
    };
    SheetOutline {
        name,
        columns: (0..header.titles.len()).filter_map(column).collect(),
    }
}

/// A row as a header, although columns are missing or ambiguous.
fn draft(row: &Record, matcher: &Matcher<'_>) -> Header {
    let titles: Vec<Title> = row.cells.iter().map(Title::new).collect();
    let places = matcher.candidates(&titles).into_iter().map(|candidates| {
        let best = candidates.first().map(|(rank, _)| *rank);
        candidates
            .into_iter()
            .filter(|(rank, _)| Some(*rank) == best)
            .map(|it| it.1)
            .collect()
    });
    Header {
        places: places.collect(),
        ..Header::new((row.line, row.line), &titles)
    }
}

/// The first of the widest rows that could be titles.
fn widest(head: &[Record]) -> Option<&Record> {
    // A title may have a date in it, but is never only a number.
    let is_word = |cell: &str| {
        is_blank(cell) || (cell.contains(char::is_alphabetic) && mask_identifiers(cell) == cell)
    };
    head.iter()
        .rev()
        .filter(|row| is_titles(row) || row.cells.iter().all(is_word))
        .max_by_key(|row| row.width())
}
