//! XLS workbooks. Records are named as in Microsoft's specification, MS-XLS.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Cursor, Write as _};

use calamine::{Reader as _, SheetType, Xls, XlsError, XlsOptions};

use super::compound::Compound;
use super::{Fallible, Grid, Position, Sheet, too_large};
use crate::cell::NOT_CALCULATED;
use crate::limits::Limits;
use crate::{Cause, cause};

const FORMULA: u16 = 0x0006;
const EOF: u16 = 0x000a;
const FILE_PASS: u16 = 0x002f;
const BOUND_SHEET: u16 = 0x0085;
const MUL_RK: u16 = 0x00bd;
const XF: u16 = 0x00e0;
const RECALC_ID: u16 = 0x01c1;
const NUMBER: u16 = 0x0203;
const ROW: u16 = 0x0208;
const RK: u16 = 0x027e;
const FORMAT: u16 = 0x041e;
const BOF: u16 = 0x0809;

/// The version in the BOF record of Excel 97 to 2003.
const BIFF8: u16 = 0x0600;
const UTF_16_CODE_PAGE: u16 = 1_200;

const DAMAGED: &str = "it is damaged";

/// Reads all worksheets.
///
/// # Errors
/// When the workbook is damaged, encrypted, too old or too large.
pub(crate) fn read(bytes: &[u8], limits: Limits) -> Result<Vec<Sheet>, Cause> {
    // Calamine may panic on a malformed record.
    let sheets =
        std::panic::catch_unwind(|| sheets(bytes, limits)).unwrap_or_else(|_| Err(DAMAGED.into()));
    sheets.map_err(|error| super::unreadable("XLS", &*error))
}

fn sheets(bytes: &[u8], limits: Limits) -> Fallible<Vec<Sheet>> {
    let stream = stream(bytes)?;
    let globals = Globals::read(&stream)?;
    let views = globals
        .offsets
        .iter()
        .map(|offset| View::read(stream.get(*offset..)?));
    let views: Vec<View> = views.collect::<Option<_>>().ok_or(DAMAGED)?;

    // Strings are Unicode since Excel 97, whatever code page the workbook names.
    let mut options = XlsOptions::default();
    options.force_codepage = Some(UTF_16_CODE_PAGE);
    // Calamine holds each sheet as two rectangles, of values and of formulas.
    options.max_cells = 2 * limits.workbook_cells;
    let mut workbook = match Xls::new_with_options(repacked(&stream)?, options) {
        Err(XlsError::CellLimitExceeded { .. }) => return Err(too_large(limits).into()),
        opened => opened?,
    };
    let mut grid = Grid {
        limits,
        has_1904_dates: workbook.has_1904_epoch(),
        ..Grid::default()
    };

    let mut sheets = Vec::new();
    for (sheet, view) in workbook.sheets_metadata().to_vec().into_iter().zip(views) {
        if sheet.typ != SheetType::WorkSheet {
            continue;
        }

        let range = workbook.worksheet_range(&sheet.name)?;
        let (top, left) = range.start().unwrap_or_default();
        for (row, column, value) in range.used_cells() {
            let position = (top + u32::try_from(row)?, left + u32::try_from(column)?);
            let format = view
                .styles
                .get(&position)
                .and_then(|style| globals.format(*style));
            grid.set_value(position, value.clone(), format)?;
        }

        if !globals.is_calculated {
            for position in view.empty_formulas {
                grid.set(position, NOT_CALCULATED.to_owned())?;
            }
        }

        for merged in workbook.merge_cells_by_sheet_name(&sheet.name)? {
            grid.merge(merged)?;
        }
        sheets.push(grid.take_sheet(&sheet, &view.hidden_rows));
    }
    Ok(sheets)
}

/// The workbook's records, out of the compound file.
fn stream(bytes: &[u8]) -> Fallible<Vec<u8>> {
    let file = Compound::open(bytes).ok_or(DAMAGED)?;
    if file.has("EncryptedPackage") {
        return Err(cause!(Password).into());
    }
    if !file.has("Workbook") {
        return Err("it is not from Excel 97 or later: save it as XLSX".into());
    }
    Ok(file.stream("Workbook").ok_or(DAMAGED)?)
}

/// The records in a new compound file, because calamine refuses one whose directory is not sorted.
fn repacked(stream: &[u8]) -> io::Result<Cursor<Vec<u8>>> {
    let mut file = cfb::CompoundFile::create(Cursor::new(Vec::new()))?;
    let mut records = file.create_stream("Workbook")?;
    records.write_all(stream)?;
    records.flush()?;
    drop(records);
    Ok(file.into_inner())
}

/// The settings of the whole workbook.
#[derive(Default)]
struct Globals {
    /// Where each sheet begins in the stream.
    offsets: Vec<usize>,
    /// The id of each style's number format.
    styles: Vec<u16>,
    formats: BTreeMap<u16, String>,
    /// Whether a spreadsheet saved it. Libraries that cannot calculate store 0 or the empty
    /// text as the value of each formula.
    is_calculated: bool,
}

impl Globals {
    fn read(stream: &[u8]) -> Fallible<Self> {
        let mut globals = Self::default();
        for (kind, data) in records(stream).ok_or(DAMAGED)? {
            let word = |at| word(data, at).ok_or(DAMAGED);
            match kind {
                BOF if word(0)? != BIFF8 => {
                    return Err("it is older than Excel 97: save it as XLSX".into());
                }
                FILE_PASS => return Err(cause!(Password).into()),
                BOUND_SHEET => {
                    globals
                        .offsets
                        .push(usize::from(word(2)?) << 16 | usize::from(word(0)?));
                }
                XF => globals.styles.push(word(2)?),
                FORMAT => globals
                    .formats
                    .extend(Some(word(0)?).zip(format_code(data))),
                RECALC_ID => globals.is_calculated = true,
                _ => {}
            }
        }
        Ok(globals)
    }

    fn format(&self, style: u16) -> Option<&str> {
        self.formats
            .get(self.styles.get(usize::from(style))?)
            .map(String::as_str)
    }
}

/// The text of a Format record, in Latin-1 or UTF-16.
fn format_code(data: &[u8]) -> Option<String> {
    let is_wide = data.get(4)? & 1 == 1;
    let text = data.get(5..)?;
    Some(if is_wide {
        encoding_rs::UTF_16LE
            .decode_without_bom_handling(text)
            .0
            .into_owned()
    } else {
        text.iter().copied().map(char::from).collect()
    })
}

/// What a sheet shows besides its values.
#[derive(Default)]
struct View {
    hidden_rows: BTreeSet<u32>,
    /// The style of each number.
    styles: BTreeMap<Position, u16>,
    /// Formulas whose value is 0 or the empty text.
    empty_formulas: Vec<Position>,
}

impl View {
    /// Gives nothing if the sheet is damaged.
    fn read(stream: &[u8]) -> Option<Self> {
        const HIDDEN: u16 = 0x20;
        const EMPTY_TEXT: u8 = 3;
        let mut view = Self::default();
        for (kind, data) in records(stream)? {
            let word = |at| word(data, at);
            let position = || Some((word(0)?.into(), word(2)?.into()));
            match kind {
                ROW if word(12)? & HIDDEN != 0 => _ = view.hidden_rows.insert(word(0)?.into()),
                NUMBER | RK | FORMULA => {
                    view.styles.insert(position()?, word(4)?);
                    let is_empty = || word(12) == Some(u16::MAX) && data[6] == EMPTY_TEXT;
                    if kind == FORMULA && (data.get(6..14)? == [0; 8] || is_empty()) {
                        view.empty_formulas.push(position()?);
                    }
                }
                MUL_RK => {
                    let (row, first): Position = position()?;
                    for (column, cell) in (first..).zip(data[4..].as_chunks::<6>().0) {
                        view.styles.insert((row, column), self::word(cell, 0)?);
                    }
                }
                _ => {}
            }
        }
        Some(view)
    }
}

/// The type and data of each record up to the end of a sheet, without those of its charts.
fn records(mut stream: &[u8]) -> Option<Vec<(u16, &[u8])>> {
    let mut records = Vec::new();
    let mut depth = 0_u32;
    loop {
        let kind = word(stream, 0)?;
        let length = word(stream, 2)?;
        let (data, rest) = stream[4..].split_at_checked(length.into())?;
        stream = rest;
        depth += u32::from(kind == BOF);
        if depth == 1 {
            records.push((kind, data));
        }
        if kind == EOF {
            depth = depth.checked_sub(1)?;
            if depth == 0 {
                return Some(records);
            }
        }
    }
}

fn word(data: &[u8], at: usize) -> Option<u16> {
    data.get(at..)?
        .first_chunk()
        .copied()
        .map(u16::from_le_bytes)
}
