//! Tells a file's format from its content, and unpacks it.

use std::io::{self, BufReader, Cursor, Read, Seek};

use csv::StringRecord;
use flate2::read::MultiGzDecoder;
use interlock_record::saturating_u64;
use zip::ZipArchive;

use crate::cell::{clean, identifier_type, is_blank};
use crate::decode::Guess;
use crate::layout::{Format, OpenError, Options};
use crate::limits::{Limits, MAX_HEAD_ROWS, size};
use crate::text::Lines;
use crate::workbook::{self, Formatted, Sheet};
use crate::{Cause, cause, msg};

const MAGIC_BYTES: u64 = 16;
const GZIP_MAGIC: &[u8] = b"\x1f\x8b";
const ZIP_MAGIC: &[u8] = b"PK\x03\x04";
/// An XLS file begins with this, and so does an XLSX file with a password.
const COMPOUND_MAGIC: &[u8] = b"\xd0\xcf\x11\xe0";
/// Formats that are not read, by their first bytes.
const OTHER_MAGICS: [(&[u8], &str); 7] = [
    (b"%PDF-", "a PDF file"),
    (b"Rar!\x1a", "a RAR archive"),
    (b"7z\xbc\xaf", "a 7z archive"),
    (b"PAR1\x15", "a Parquet file"),
    (b"SQLite format 3", "an SQLite database"),
    (b"\x89PNG", "a picture"),
    (b"\xff\xd8\xff", "a picture"),
];
/// Formats that are zip archives and are not read, by a file in them.
const OTHER_ARCHIVES: [(&str, &str); 4] = [
    ("xl/workbook.bin", "an XLSB workbook"),
    ("META-INF/manifest.xml", "an OpenDocument (ODS) file"),
    ("word/document.xml", "a Word document"),
    ("Index/Document.iwa", "a Numbers file"),
];

/// A non-empty row of a file.
#[derive(Debug, Clone, Default)]
pub(crate) struct Record {
    /// The line it begins on, or its row in the sheet, from 1.
    pub line: u64,
    pub cells: StringRecord,
    pub is_hidden: bool,
    /// Why its cells could not be told apart.
    pub fault: Option<Cause>,
    /// The numbers of a workbook that their formats show differently, with their places.
    pub formatted: Vec<(usize, Formatted)>,
    /// Whether its workbook counts days from 1904.
    pub has_1904_dates: bool,
}

impl Record {
    /// The cell at a place, which is empty if the row is shorter.
    pub(crate) fn cell(&self, place: usize) -> &str {
        self.cells.get(place).unwrap_or_default()
    }

    /// How many cells are not blank.
    pub(crate) fn width(&self) -> usize {
        self.cells.iter().filter(|cell| !is_blank(cell)).count()
    }

    /// Whether a whole cell is an identifier, as in a row of data.
    pub(crate) fn has_identifier(&self) -> bool {
        self.cells
            .iter()
            .any(|cell| identifier_type(&clean(cell)).is_some())
    }
}

/// What a file holds.
pub(crate) enum Content {
    Text(Format, Box<Lines>),
    Workbook(Format, Vec<Sheet>),
}

trait Source: Read + Seek + Send {}

impl<T: Read + Seek + Send> Source for T {}

/// A source from its beginning, decompressed if it is gzipped.
fn restart<'a>(mut source: impl Source + 'a) -> io::Result<Box<dyn Read + Send + 'a>> {
    source.rewind()?;
    let is_gzip = first(&mut source, MAGIC_BYTES)?.starts_with(GZIP_MAGIC);
    source.rewind()?;

    Ok(if is_gzip {
        Box::new(MultiGzDecoder::new(source))
    } else {
        Box::new(source)
    })
}

fn first(source: impl Read, bytes: u64) -> io::Result<Vec<u8>> {
    let mut first = Vec::new();
    source.take(bytes).read_to_end(&mut first)?;
    Ok(first)
}

/// The size of a source, counted no further than just beyond `limit`.
fn measure(source: impl Read, limit: u64) -> io::Result<u64> {
    io::copy(&mut source.take(limit + 1), &mut io::sink())
}

/// Counts the rows of a text roughly, so that far too many are refused before any is read.
#[derive(Default)]
struct RowCount {
    rows: u64,
    is_quoted: bool,
    is_filled: bool,
}

impl io::Write for RowCount {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        for byte in bytes {
            match byte {
                b'"' => self.is_quoted = !self.is_quoted,
                b'\n' if !self.is_quoted => {
                    self.rows += u64::from(std::mem::take(&mut self.is_filled));
                }
                _ => self.is_filled |= byte.is_ascii_digit(),
            }
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Opens a file; `file` is its name, for messages.
///
/// # Errors
/// When it is in another format, damaged or too large.
pub(crate) fn open(
    file: &str,
    source: impl Read + Seek + Send + 'static,
    options: &Options,
) -> Result<Content, OpenError> {
    content(Box::new(source), Format::Csv, options).map_err(|cause| OpenError::new(file, 1, cause))
}

/// `as_text` is the format if the source is text, and so tells whether it came out of an archive.
fn content(
    mut source: Box<dyn Source>,
    as_text: Format,
    options: &Options,
) -> Result<Content, Cause> {
    let limits = options.limits;
    let limit = size(limits.bytes);
    if source.seek(io::SeekFrom::End(0))? > limits.bytes {
        return Err(cause!(TooLarge, size = limit));
    }

    let magic = first(restart(&mut source)?, MAGIC_BYTES)?;
    if let Some((_, name)) = OTHER_MAGICS
        .iter()
        .find(|(other, _)| magic.starts_with(other))
    {
        return Err(other_format(name));
    }

    if magic.starts_with(ZIP_MAGIC) || magic.starts_with(COMPOUND_MAGIC) {
        let size = measure(restart(&mut source)?, limits.unpacked_bytes)?;
        check_unpacked(size, limits)?;
        let bytes = first(restart(&mut source)?, size)?;
        if magic.starts_with(ZIP_MAGIC) {
            return archive(&bytes, as_text, options);
        }
        let sheets = workbook::read_xls(&bytes, limits)?;
        return Ok(Content::Workbook(Format::Xls, sheets));
    }

    let mut counted = RowCount::default();
    let size = io::copy(
        &mut restart(&mut source)?.take(limits.bytes + 1),
        &mut counted,
    )?;
    if size > limits.bytes {
        return Err(cause!(TooLargeUnpacked, size = limit));
    }
    let guess = Guess::read(BufReader::new(restart(&mut source)?), options.country)?;
    if counted.rows > limits.rows + MAX_HEAD_ROWS as u64 && guess.encoding.is_ascii_compatible() {
        return Err(cause!(TooManyRows, count = limits.rows));
    }
    let mut lines = Lines::new(restart(source)?, guess, size);
    let beginning = lines.beginning()?;
    // UTF-16 without a byte-order mark has a zero beside the end of its first line.
    let (first, rest) = beginning.split_once('\n').unwrap_or_default();
    if first.ends_with('\0') || rest.starts_with('\0') {
        let encoding = guess.encoding.name();
        return Err(cause!(NotText, encoding));
    }
    match markup(&beginning) {
        Some(name) => Err(other_format(name)),
        None => Ok(Content::Text(as_text, Box::new(lines))),
    }
}

/// An XLSX workbook, or the one file of a zip archive.
fn archive(bytes: &[u8], as_text: Format, options: &Options) -> Result<Content, Cause> {
    let limits = options.limits;
    let mut zip = ZipArchive::new(Cursor::new(bytes))?;
    if let Some((_, name)) = OTHER_ARCHIVES
        .iter()
        .find(|it| zip.index_for_name(it.0).is_some())
    {
        return Err(other_format(name));
    }

    let declared = zip.decompressed_size().unwrap_or_default();
    check_unpacked(saturating_u64(declared), limits)?;
    // The declared sizes may be wrong, so the content is measured before anything is held.
    let mut size = 0;
    let mut files = Vec::new();
    let mut is_workbook = false;
    for index in 0..zip.len() {
        let entry = zip.by_index(index)?;
        let name = entry.name()?.into_owned();
        is_workbook |= name.eq_ignore_ascii_case("[Content_Types].xml");
        if !entry.is_dir() && !name.starts_with("__MACOSX/") && !name.ends_with(".DS_Store") {
            files.push(index);
        }
        size += measure(entry, limits.unpacked_bytes - size)?;
        check_unpacked(size, limits)?;
    }

    if is_workbook {
        let sheets = workbook::read_xlsx(bytes, limits)?;
        return Ok(Content::Workbook(Format::Xlsx, sheets));
    }
    match files[..] {
        [index] if as_text != Format::ZippedCsv => {
            let mut inner = Vec::new();
            zip.by_index(index)?.read_to_end(&mut inner)?;
            content(Box::new(Cursor::new(inner)), Format::ZippedCsv, options)
        }
        _ => Err(cause!(OtherArchive)),
    }
}

fn check_unpacked(bytes: u64, limits: Limits) -> Result<(), Cause> {
    if bytes > limits.unpacked_bytes {
        return Err(cause!(TooLargeUnpacked, size = size(limits.unpacked_bytes)));
    }
    Ok(())
}

/// The name of a text format that is not a table, from the beginning of the text.
fn markup(beginning: &str) -> Option<&'static str> {
    let text = beginning.trim_start().to_lowercase();
    let has = |marks: &[&str]| marks.iter().any(|mark| text.contains(mark));
    let compact: String = text
        .chars()
        .filter(|letter| !letter.is_whitespace())
        .take(3)
        .collect();
    if text.starts_with('<') && has(&["<html", "<table", "<!doctype", "<meta", "<style", "<div"]) {
        Some("an HTML page")
    } else if text.starts_with("mime-version:") {
        Some("an HTML page (MHTML)")
    } else if text.starts_with('<') && has(&["<?xml", "</"]) {
        Some("an XML file")
    } else if ["{\"", "[{\"", "[\""]
        .iter()
        .any(|start| compact.starts_with(start))
    {
        Some("JSON")
    } else {
        None
    }
}

fn other_format(name: &str) -> Cause {
    cause!(OtherFormat)
        .got(name)
        .advise(msg!(advice_other_format))
}
