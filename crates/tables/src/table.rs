//! A table from a file, row by row.

use std::io::{Cursor, Read, Seek};

use interlock_rules::text::FileError;

use crate::cell::is_blank;
use crate::classify::{Outcome, Skip, classify, is_other_header};
use crate::header::{Column, FileColumn, Header};
use crate::layout::{HiddenRows, Layout, OpenError, Options, SheetLayout};
use crate::matcher::Matcher;
use crate::open::{Opener, Part, Role, Rows, Shape};
use crate::row::Row;
use crate::source::{self, Content, Record};
use crate::survey::{Summary, Survey};
use crate::{Cause, TableError, cause, msg};

/// A table whose header has been found.
pub struct Table<'a> {
    file: String,
    matcher: Matcher<'a>,
    layout: Layout,
    parts: Vec<(Part, Survey)>,
    /// The index of the part that is being read, and its current row.
    current: usize,
    record: Record,
    /// The line of a different header below the current part's own.
    other_header: Option<u64>,
    /// Only the numbers of rows are filled in.
    counts: Summary,
    /// How many of the skipped rows are hidden.
    hidden_rows: u64,
}

/// A non-empty row, and what it is.
#[derive(Debug, Clone)]
pub struct Entry<'a> {
    /// The row. Unless it is data, its cells may not be in their columns.
    pub row: Row<'a>,
    /// What it is.
    pub outcome: Outcome,
}

impl<'a> Table<'a> {
    /// Opens a file and finds its header; `file` is its name, for messages. Text is streamed, and a
    /// workbook is held in memory.
    ///
    /// # Errors
    /// When the file is in another format, is damaged or too large, or has no header with the
    /// required columns, or when it is not clear which sheet or column is meant.
    pub fn open(
        file: &str,
        source: impl Read + Seek + Send + 'static,
        columns: &'a [Column],
        options: &Options,
    ) -> Result<Self, OpenError> {
        let content = source::open(file, source, options)?;
        Self::open_as(file, content, columns, options, Shape::Table)
    }

    pub(crate) fn open_as(
        file: &str,
        content: Content,
        columns: &'a [Column],
        options: &Options,
        shape: Shape,
    ) -> Result<Self, OpenError> {
        let checks = options
            .checks
            .iter()
            .flat_map(|checks| checks.names.iter().copied());
        let names: Vec<&str> = columns
            .iter()
            .map(|column| column.name)
            .chain(checks)
            .collect();
        if let Some((title, name)) = options.titles.iter().find(|it| !names.contains(&&*it.1)) {
            let message = cause!(
                UnknownField,
                title = format!("{title:?}"),
                name = format!("{name:?}"),
                names = names.join(", ")
            );
            return Err(OpenError::new(file, 1, message));
        }

        let opener = Opener {
            file,
            matcher: Matcher::new(columns, options),
            shape,
        };
        let (format, parts) = match content {
            Content::Text(format, lines) => (format, vec![opener.text(lines)?]),
            Content::Workbook(format, sheets) => (format, opener.workbook(sheets)?),
        };

        let (encoding, separator) = match parts.first().map(|part| &part.rows) {
            Some(Rows::Text(lines, dialect)) => {
                (Some(lines.guess.encoding.name()), dialect.separator)
            }
            _ => (None, None),
        };
        let sheets = parts
            .iter()
            .map(|part| sheet_layout(part, columns))
            .collect();
        let surveyed = |part: Part| {
            let survey = Survey::new(&part.header, &options.ignored);
            (part, survey)
        };
        Ok(Self {
            file: file.to_owned(),
            matcher: opener.matcher,
            layout: Layout {
                format,
                encoding,
                separator,
                sheets,
            },
            parts: parts.into_iter().map(surveyed).collect(),
            current: 0,
            record: Record::default(),
            other_header: None,
            counts: Summary::default(),
            hidden_rows: 0,
        })
    }

    /// Opens a file for a command that has no options and does not show the layout, to be read with
    /// [`Self::next_row`].
    ///
    /// # Errors
    /// As [`Self::open`], and when two titles name the same column.
    pub fn read(file: &str, bytes: Vec<u8>, columns: &'a [Column]) -> Result<Self, FileError> {
        let table = Self::open(file, Cursor::new(bytes), columns, &Options::default())?;
        for header in table.headers() {
            for (column, places) in columns.iter().zip(&header.places) {
                // A column's own name leaves no doubt.
                let rival = header.outranked.iter().find(|(_, read)| {
                    places.contains(read) && !header.is_named(**read, column.name)
                });
                if let Some((other, read)) = rival {
                    let titles = [read, other].map(|place| &header.titles[*place]);
                    let message = column.duplicated(&titles, None);
                    return Err(TableError::new(file, header.lines.1, message).into());
                }
            }
        }
        Ok(table)
    }

    /// How the file is read.
    pub const fn layout(&self) -> &Layout {
        &self.layout
    }

    /// The name and the columns of each sheet that is read.
    pub fn places(&self) -> impl Iterator<Item = (Option<&str>, Vec<FileColumn>)> {
        let Matcher {
            columns, options, ..
        } = &self.matcher;
        let read = self
            .parts
            .iter()
            .filter(|(part, _)| part.role == Role::Read);
        read.map(|(it, _)| {
            (
                it.name.as_deref(),
                it.header.describe(columns, &options.ignored),
            )
        })
    }

    /// The titles of the columns that are not read, with their places.
    pub fn other_titles(&self) -> impl Iterator<Item = (usize, &str)> {
        self.headers().take(1).flat_map(|header| {
            unread_places(header).map(|place| (place, header.titles[place].as_str()))
        })
    }

    /// The next non-empty row of any sheet.
    ///
    /// # Errors
    /// When the file cannot be read on, or has too many rows. No entry follows.
    pub fn next_entry(&mut self) -> Result<Option<Entry<'_>>, TableError> {
        Ok(self.advance()?.map(|outcome| Entry {
            row: self.row(),
            outcome,
        }))
    }

    /// The next row of data. Titles, totals, notes and unrelated sheets are passed over.
    ///
    /// # Errors
    /// For a refused or hidden row, after which the table can be read on, and as for
    /// [`Self::next_entry`].
    pub fn next_row(&mut self) -> Result<Option<Row<'_>>, FileError> {
        loop {
            let message = match self.advance()? {
                None => return Ok(None),
                Some(Outcome::Data) => return Ok(Some(self.row())),
                Some(Outcome::Refused(message)) => message,
                Some(Outcome::Skipped(Skip::Hidden)) => cause!(Hidden),
                Some(Outcome::Skipped(_)) => continue,
            };
            return Err(TableError::new(&self.file, self.record.line, message).into());
        }
    }

    /// How much has been read, and how much there is: bytes of a text, or rows of a workbook.
    pub fn progress(&self) -> (u64, u64) {
        let done = self.rows_read();
        let mut left = 0;
        for (part, _) in &self.parts {
            match &part.rows {
                Rows::Text(lines, _) => return lines.progress(),
                Rows::Sheet(rows) => left += rows.len() as u64,
            }
        }
        (done, done + left)
    }

    /// What the rows so far have shown. It covers the file once the last entry has been read.
    pub fn summary(&self) -> Summary {
        let mut summary = self.counts.clone();
        if summary.refused > 0 {
            summary
                .gaps
                .push(cause!(RefusedRows, count = summary.refused));
        }
        if self.hidden_rows > 0 {
            summary
                .gaps
                .push(cause!(HiddenRows, count = self.hidden_rows));
        }

        for (part, survey) in &self.parts {
            if let (Role::Missed | Role::Refused, Some(name)) = (part.role, &part.name) {
                summary
                    .gaps
                    .push(cause!(MissedSheet, name = format!("{name:?}")));
            }
            for unread in survey.unread(&part.header) {
                match summary
                    .unread
                    .iter_mut()
                    .find(|it| it.title == unread.title)
                {
                    Some(same) => {
                        if same.concern.is_none() || (same.is_routine && unread.concern.is_some()) {
                            same.concern = unread.concern;
                            same.is_routine = unread.is_routine;
                        }
                        same.has_zero_arrears |= unread.has_zero_arrears;
                    }
                    None => summary.unread.push(unread),
                }
            }

            let rounded = survey.rounded(&part.header);
            summary
                .rounded
                .extend(rounded.map(|(line, message)| TableError::new(&self.file, line, message)));
        }
        summary
    }

    /// The headers of the sheets that are read.
    pub(crate) fn headers(&self) -> impl Iterator<Item = &Header> {
        self.parts
            .iter()
            .filter(|(part, _)| part.role == Role::Read)
            .map(|(part, _)| &part.header)
    }

    const fn rows_read(&self) -> u64 {
        self.counts.data + self.counts.skipped + self.counts.refused
    }

    fn row(&self) -> Row<'_> {
        let (part, _) = &self.parts[self.current];
        Row {
            line: self.record.line,
            sheet: part.name.as_deref(),
            country: self.matcher.options.country,
            document_type: None,
            has_bvn: false,
            guess: match &part.rows {
                Rows::Text(lines, _) => Some(lines.guess),
                Rows::Sheet(_) => None,
            },
            record: &self.record,
            header: &part.header,
            columns: self.matcher.columns,
        }
    }

    /// Moves to the next non-empty row, and accounts for it.
    fn advance(&mut self) -> Result<Option<Outcome>, TableError> {
        match self.next_record() {
            Ok(true) => {}
            Ok(false) => return Ok(None),
            Err(message) => {
                self.current = self.parts.len();
                self.counts.refused += 1;
                return Err(TableError::new(&self.file, self.record.line, message));
            }
        }
        let outcome = self.outcome();
        match outcome {
            Outcome::Data => {
                self.counts.data += 1;
                self.parts[self.current]
                    .1
                    .add(&self.record, self.matcher.options.country);
            }
            Outcome::Skipped(skip) => {
                self.counts.skipped += 1;
                self.hidden_rows += u64::from(skip == Skip::Hidden);
            }
            Outcome::Refused(_) => self.counts.refused += 1,
        }
        Ok(Some(outcome))
    }

    fn next_record(&mut self) -> Result<bool, Cause> {
        while let Some((part, _)) = self.parts.get_mut(self.current) {
            let has_row = match &mut part.rows {
                Rows::Text(lines, dialect) => lines.next_row(*dialect, &mut self.record)?,
                Rows::Sheet(rows) => rows.next().map(|record| self.record = record).is_some(),
            };
            let most = self.matcher.options.limits.rows;
            if has_row && self.rows_read() == most {
                return Err(cause!(TooManyRows, count = most));
            }
            if has_row {
                return Ok(true);
            }
            self.current += 1;
            self.other_header = None;
        }
        Ok(false)
    }

    fn outcome(&mut self) -> Outcome {
        let (part, _) = &self.parts[self.current];
        let outcome = match part.role {
            Role::Read => classify(&self.record, &part.header, &self.matcher),
            Role::Skipped | Role::PassedOver | Role::Missed => Outcome::Skipped(Skip::OtherSheet),
            Role::Refused => Outcome::Refused(cause!(
                OtherSheet,
                name = format!("{:?}", part.name.as_deref().unwrap_or_default())
            )),
        };
        if outcome == Outcome::Data && is_other_header(&self.record, &self.matcher) {
            self.other_header.get_or_insert(self.record.line);
        }

        let is_left_out =
            self.record.is_hidden && self.matcher.options.hidden_rows == HiddenRows::Skip;
        let cells = &self.record.cells;
        let width = part.header.titles.len();
        let is_ragged = matches!(part.rows, Rows::Text(..))
            && (cells.len() < width || !cells.iter().skip(width).all(is_blank));
        match outcome {
            Outcome::Data | Outcome::Refused(_) if is_left_out => Outcome::Skipped(Skip::Hidden),
            Outcome::Data if self.other_header.is_some() => Outcome::Refused(cause!(
                OtherTable,
                line = self.other_header.unwrap_or_default()
            )),
            Outcome::Data if is_ragged => {
                let mut cause = cause!(Fields, expected = width, count = cells.len());
                if cells.len() > width {
                    cause = cause.advise(msg!(advice_quote_separator));
                }
                Outcome::Refused(cause)
            }
            outcome => outcome,
        }
    }
}

/// The places that have a title and are not read.
fn unread_places(header: &Header) -> impl Iterator<Item = usize> {
    header
        .unread_places()
        .filter(|place| !header.titles[*place].is_empty())
}

fn sheet_layout(
    Part {
        name, role, header, ..
    }: &Part,
    columns: &[Column],
) -> SheetLayout {
    let read = header.read_as(columns);
    SheetLayout {
        name: name.clone(),
        is_read: *role == Role::Read,
        is_passed_over: *role == Role::PassedOver,
        header_line: Some(header.lines.1).filter(|line| *line > 0),
        columns: read
            .into_iter()
            .map(|(place, name)| (header.name(place), name))
            .collect(),
        unread: unread_places(header)
            .map(|place| header.name(place))
            .collect(),
    }
}
