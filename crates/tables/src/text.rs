//! Splits a text file into rows as it is streamed.
//!
//! The CSV parser gets one line at a time, so that an unclosed quotation mark cannot swallow the rows
//! below it: a cell continues on the next line only if it closes properly and encloses no rows.

use std::collections::VecDeque;
use std::io::{self, BufRead as _, BufReader, Read};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use csv::StringRecord;
use csv_core::{ReadRecordResult, ReaderBuilder};
use encoding_rs_io::{DecodeReaderBytes, DecodeReaderBytesBuilder};

use crate::cause;
use crate::cell::is_blank;
use crate::decode::Guess;
use crate::limits::{MAX_HEAD_ROWS, MAX_ROW_BYTES};
use crate::source::Record;

/// The most lines of one row.
const MAX_LINES_PER_ROW: usize = 1_000;

/// The lines of a text, with look-ahead.
pub(crate) struct Lines {
    /// Invalid bytes become the replacement character.
    text: BufReader<DecodeReaderBytes<Counted, Vec<u8>>>,
    pub guess: Guess,
    /// How many bytes of the file have been read, and how many it has.
    position: Arc<AtomicU64>,
    size: u64,
    /// Lines that have been split off and not consumed. An overlong one is cut just beyond the limit.
    ahead: VecDeque<String>,
    consumed: u64,
    parser: Parser,
}

/// How lines are split into cells.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Dialect {
    /// None in a list of one value per line.
    pub separator: Option<char>,
    /// The line of the header and its number of cells, once they are known.
    pub header: Option<(u64, usize)>,
}

impl Lines {
    pub(crate) fn new(file: Box<dyn Read + Send>, guess: Guess, size: u64) -> Self {
        let position = Arc::new(AtomicU64::new(0));
        let counted = Counted {
            file,
            position: Arc::clone(&position),
        };
        let text = DecodeReaderBytesBuilder::new()
            .encoding(Some(guess.encoding))
            .build(counted);
        Self {
            text: BufReader::new(text),
            guess,
            position,
            size,
            ahead: VecDeque::new(),
            consumed: 0,
            parser: Parser::new(None),
        }
    }

    /// The bytes read so far, and all bytes.
    pub(crate) fn progress(&self) -> (u64, u64) {
        (self.position.load(Ordering::Relaxed), self.size)
    }

    /// The first lines, without consuming them.
    pub(crate) fn beginning(&mut self) -> io::Result<String> {
        self.load(MAX_HEAD_ROWS)?;
        Ok(self
            .ahead
            .iter()
            .flat_map(|line| line.chars().take(1_000).chain(['\n']))
            .collect())
    }

    /// The first rows, without consuming them.
    pub(crate) fn head(&mut self, separator: Option<char>) -> io::Result<Vec<Record>> {
        let dialect = Dialect {
            separator,
            header: None,
        };
        let mut head = Vec::new();
        let mut at = 0;
        while head.len() < MAX_HEAD_ROWS && at < MAX_LINES_PER_ROW && self.load(at)? {
            let mut record = Record::default();
            at += self.split_row(at, dialect, &mut record)?;
            if !record.cells.iter().all(is_blank) || record.fault.is_some() {
                head.push(record);
            }
        }
        Ok(head)
    }

    /// Reads the next non-empty row, and returns whether there is one.
    pub(crate) fn next_row(&mut self, dialect: Dialect, record: &mut Record) -> io::Result<bool> {
        while self.load(0)? {
            let count = self.split_row(0, dialect, record)?;
            self.ahead.drain(..count);
            self.consumed += count as u64;
            if !record.cells.iter().all(is_blank) || record.fault.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Splits the row that begins at a loaded line, and returns its number of lines.
    fn split_row(&mut self, at: usize, dialect: Dialect, record: &mut Record) -> io::Result<usize> {
        record.line = self.consumed + at as u64 + 1;
        record.fault = None;
        self.parser.restart(dialect.separator);

        if self.ahead[at].len() > MAX_ROW_BYTES {
            record.fault = Some(cause!(LineTooLong));
        } else if self.parser.feed(&self.ahead[at], &mut record.cells) {
            if record.cells.iter().any(is_split_quote) {
                record.fault = Some(cause!(SpaceBeforeQuote));
            }
            return Ok(1);
        } else if let Some(count) = self.continue_row(at, dialect, record)? {
            return Ok(count);
        } else {
            record.fault = Some(cause!(UnclosedQuote));
        }
        record.cells.clear();
        let cells = self.ahead[at].split(|letter| Some(letter) == dialect.separator);
        record.cells.extend(cells);
        Ok(1)
    }

    /// Continues a row whose first line ends inside quotation marks. Returns its number of lines if
    /// they are one row.
    fn continue_row(
        &mut self,
        at: usize,
        dialect: Dialect,
        record: &mut Record,
    ) -> io::Result<Option<usize>> {
        let Some(separator) = dialect.separator else {
            return Ok(None);
        };

        let mut count = 1;
        let mut bytes = 0;
        let mut is_complete = false;
        while !is_complete {
            if count == MAX_LINES_PER_ROW || !self.load(at + count)? {
                return Ok(None);
            }
            let line = &self.ahead[at + count];
            bytes += line.len();
            if bytes > MAX_ROW_BYTES || has_stray_quote(line, separator) {
                return Ok(None);
            }
            is_complete = self.parser.feed(line, &mut record.cells);
            count += 1;
        }

        let Some((_, width)) = dialect.header.filter(|(line, _)| *line < record.line) else {
            return Ok(Some(count));
        };
        // Two stray marks in one column enclose the rows between them, and leave a well-formed row.
        let is_row = |text: &str| text.matches(separator).count() + 1 >= width;
        let encloses_row = record
            .cells
            .iter()
            .any(|cell| cell.contains('\n') && is_row(cell));
        let rows = self
            .ahead
            .range(at..at + count)
            .filter(|line| is_row(line))
            .count();
        let is_swallowed = encloses_row && rows > 1;
        Ok((!is_swallowed && record.cells.len() >= width).then_some(count))
    }

    /// Loads lines up to this index, and returns whether the text has that many.
    fn load(&mut self, index: usize) -> io::Result<bool> {
        while self.ahead.len() <= index {
            match self.read_line()? {
                Some(line) => self.ahead.push_back(line),
                None => return Ok(false),
            }
        }
        Ok(true)
    }

    /// Reads a line that ends with LF, CRLF or CR.
    fn read_line(&mut self) -> io::Result<Option<String>> {
        let mut line = Vec::new();
        loop {
            let text = self.text.fill_buf()?;
            if text.is_empty() {
                let (position, size) = self.progress();
                if position != size {
                    return Err(io::Error::other("it changed while it was being read"));
                }
                // DOS programs end a file with Ctrl-Z.
                if line.is_empty() || line == b"\x1a" {
                    return Ok(None);
                }
                break;
            }

            let end = text.iter().position(|byte| matches!(byte, b'\n' | b'\r'));
            let length = end.unwrap_or(text.len());
            if line.len() <= MAX_ROW_BYTES {
                line.extend_from_slice(&text[..length]);
            }
            let Some(&ending) = text.get(length) else {
                self.text.consume(length);
                continue;
            };
            self.text.consume(length + 1);
            if ending == b'\r' && self.text.fill_buf()?.starts_with(b"\n") {
                self.text.consume(1);
            }
            break;
        }

        // Only an overlong line can be cut within a character.
        Ok(Some(String::from_utf8_lossy_owned(line)))
    }
}

/// Counts the bytes that are read, because the decoder gives no access to its reader.
struct Counted {
    file: Box<dyn Read + Send>,
    position: Arc<AtomicU64>,
}

impl Read for Counted {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.file.read(buffer)?;
        self.position.fetch_add(count as u64, Ordering::Relaxed);
        Ok(count)
    }
}

/// The parser of the `csv` crate, and the cells that it has read of the current row.
struct Parser {
    reader: csv_core::Reader,
    separator: Option<char>,
    /// The cells without anything between them, and where each ends.
    text: Vec<u8>,
    ends: Vec<usize>,
}

impl Parser {
    fn new(separator: Option<char>) -> Self {
        /// It does not occur in UTF-8.
        const NO_SEPARATOR: u8 = 0xff;
        let delimiter = separator.and_then(|it| u8::try_from(it).ok());
        Self {
            reader: ReaderBuilder::new()
                .delimiter(delimiter.unwrap_or(NO_SEPARATOR))
                .build(),
            separator,
            text: Vec::new(),
            ends: Vec::new(),
        }
    }

    fn restart(&mut self, separator: Option<char>) {
        if separator != self.separator {
            *self = Self::new(separator);
        }
        self.reader.reset();
        self.text.clear();
        self.ends.clear();
    }

    /// Parses the next line of a row. If that completes the row, sets its cells and returns true.
    fn feed(&mut self, line: &str, cells: &mut StringRecord) -> bool {
        // To the parser, empty input is the end of the file.
        if !line.is_empty() {
            self.parse(line);
        }
        // It passes over an empty line, unless that is within a cell.
        let is_complete = self.parse("\n") == ReadRecordResult::Record || self.text.is_empty();
        if is_complete {
            cells.clear();
            let text = std::str::from_utf8(&self.text).expect("only ASCII was removed from UTF-8");
            let mut start = 0;
            for &end in &self.ends {
                cells.push_field(&text[start..end]);
                start = end;
            }
        }
        is_complete
    }

    fn parse(&mut self, input: &str) -> ReadRecordResult {
        let text_length = self.text.len();
        let cell_count = self.ends.len();
        self.text.resize(text_length + input.len(), 0);
        self.ends.resize(cell_count + input.len(), 0);

        let (result, _, written, ended) = self.reader.read_record(
            input.as_bytes(),
            &mut self.text[text_length..],
            &mut self.ends[cell_count..],
        );
        self.text.truncate(text_length + written);
        self.ends.truncate(cell_count + ended);
        result
    }
}

/// Whether a line that continues a quoted cell closes it in the middle of a text.
fn has_stray_quote(line: &str, separator: char) -> bool {
    let unescaped = line.replace("\"\"", "");
    let (_, rest) = unescaped.split_once('"').unwrap_or_default();
    let (text, _) = rest.split_once(separator).unwrap_or((rest, ""));
    !text.trim().is_empty()
}

/// Whether a cell is only the start of a quoted one, which the parser did not see behind a space.
fn is_split_quote(cell: &str) -> bool {
    cell.starts_with(' ')
        && cell.trim_start().starts_with('"')
        && cell.matches('"').count() % 2 == 1
}
