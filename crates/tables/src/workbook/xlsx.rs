//! XLSX workbooks (ECMA-376, part 1, section 18).

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufReader, Cursor};

use calamine::{Dimensions, Reader as _, SheetType, Xlsx};
use quick_xml::events::{BytesStart, Event};
use zip::ZipArchive;

use super::{Fallible, Grid, Position, Sheet};
use crate::Cause;
use crate::cell::NOT_CALCULATED;
use crate::limits::Limits;

type Archive<'a> = ZipArchive<Cursor<&'a [u8]>>;

/// Reads all worksheets.
///
/// # Errors
/// When the workbook is damaged or too large.
pub(crate) fn read(bytes: &[u8], limits: Limits) -> Result<Vec<Sheet>, Cause> {
    sheets(bytes, limits).map_err(|error| super::unreadable("XLSX", &*error))
}

fn sheets(bytes: &[u8], limits: Limits) -> Fallible<Vec<Sheet>> {
    let mut zip = ZipArchive::new(Cursor::new(bytes))?;
    let index = Index::read(&mut zip)?;
    let mut workbook = Xlsx::new(Cursor::new(bytes))?;
    let mut grid = Grid {
        limits,
        has_1904_dates: workbook.has_1904_epoch(),
        ..Grid::default()
    };

    let mut sheets = Vec::new();
    for sheet in workbook.sheets_metadata().to_vec() {
        if sheet.typ != SheetType::WorkSheet {
            continue;
        }

        let mut cells = workbook.worksheet_cells_reader(&sheet.name)?;
        while let Some((cell, style)) = cells.next_cell_with_style_id()? {
            let format = cells
                .styles()
                .get(style)
                .and_then(|style| style.number_format.as_ref());
            let format = format.map(|format| format.format_code.as_str());
            grid.set_value(cell.get_position(), cell.get_value().clone().into(), format)?;
        }

        let path = index.paths.get(&sheet.name).ok_or("a sheet is missing")?;
        let mut view = View::read(&mut zip, path)?;
        if index.is_calculated_on_load {
            view.empty_formulas.extend(view.zero_formulas);
        }
        for position in view.empty_formulas {
            grid.set(position, NOT_CALCULATED.to_owned())?;
        }
        view.merged
            .into_iter()
            .try_for_each(|range| grid.merge(range))?;
        sheets.push(grid.take_sheet(&sheet, &view.hidden_rows));
    }
    Ok(sheets)
}

/// What the workbook's main part says.
#[derive(Default)]
struct Index {
    /// The part of each sheet, by its name.
    paths: BTreeMap<String, String>,
    /// Libraries that cannot calculate ask for this, and store 0 or nothing as the value of each formula.
    is_calculated_on_load: bool,
}

impl Index {
    fn read(zip: &mut Archive<'_>) -> Fallible<Self> {
        let parts = targets(zip, "", "")?;
        let main = parts
            .into_iter()
            .find(|(_, kind, _)| kind.ends_with("/officeDocument"));
        let (_, _, main) = main.ok_or("its main part is missing")?;
        let (folder, name) = main.split_at(main.rfind('/').map_or(0, |slash| slash + 1));
        let parts = targets(zip, folder, name)?;
        let mut index = Self::default();
        walk(zip, &main, |event| {
            let Event::Start(element) = event else { return };
            if element.local_name().as_ref() == "calcPr" {
                index.is_calculated_on_load = is_set(element, "fullCalcOnLoad");
            } else if element.local_name().as_ref() == "sheet" {
                let id = attribute(element, "id");
                let part = parts.iter().find(|(it, ..)| Some(it) == id.as_ref());
                let path = part.map(|(.., path)| path.clone());
                index.paths.extend(attribute(element, "name").zip(path));
            }
        })?;
        Ok(index)
    }
}

/// The id, type and path of each part that a part refers to.
fn targets(
    zip: &mut Archive<'_>,
    folder: &str,
    name: &str,
) -> Fallible<Vec<(String, String, String)>> {
    let mut targets = Vec::new();
    walk(zip, &format!("{folder}_rels/{name}.rels"), |event| {
        if let Event::Start(element) = event
            && let [Some(id), Some(kind), Some(target)] =
                ["Id", "Type", "Target"].map(|name| attribute(element, name))
        {
            let absolute = target.strip_prefix('/').map(str::to_owned);
            targets.push((
                id,
                kind,
                absolute.unwrap_or_else(|| format!("{folder}{target}")),
            ));
        }
    })?;
    Ok(targets)
}

/// What a sheet shows besides its values.
#[derive(Default)]
struct View {
    hidden_rows: BTreeSet<u32>,
    merged: Vec<Dimensions>,
    /// Formulas without a value.
    empty_formulas: Vec<Position>,
    /// Formulas whose value is 0 or the empty text.
    zero_formulas: Vec<Position>,
}

/// The cell that is being read.
#[derive(Default)]
struct Cell {
    has_formula: bool,
    /// The empty text is a value only if the cell says that its formula gave a text.
    is_text: bool,
    /// A formula's value, once its element has begun.
    value: Option<String>,
}

impl Cell {
    fn push(&mut self, text: &str) {
        if let Some(value) = &mut self.value {
            value.push_str(text.trim_ascii());
        }
    }
}

impl View {
    fn read(zip: &mut Archive<'_>, path: &str) -> Fallible<Self> {
        let mut view = Self::default();
        let mut cell = Cell::default();
        // Rows and cells without a reference follow the one before.
        let mut row = 0_u32;
        let mut column = 0_u32;

        walk(zip, path, |event| match event {
            Event::Start(element) => match element.local_name().as_ref() {
                "row" => {
                    let number = attribute(element, "r").and_then(|it| it.parse::<u32>().ok());
                    row = number.map_or(row, |number| number.saturating_sub(1));
                    column = 0;

                    let height = attribute(element, "ht").and_then(|it| it.parse::<f64>().ok());
                    let is_flat = height.is_some_and(|height| height < 1.0);
                    if is_set(element, "hidden") || (is_flat && is_set(element, "customHeight")) {
                        view.hidden_rows.insert(row);
                    }
                }
                "c" => {
                    let given = attribute(element, "r").and_then(|it| position(&it));
                    (row, column) = given.unwrap_or((row, column));
                    let is_text = attribute(element, "t").is_some_and(|kind| kind == "str");
                    cell = Cell {
                        is_text,
                        ..Cell::default()
                    };
                }
                "f" => cell.has_formula = true,
                "v" | "is" if cell.has_formula => cell.value = Some(String::new()),
                "mergeCell" => {
                    view.merged
                        .extend(attribute(element, "ref").and_then(|it| range(&it)));
                }
                _ => {}
            },
            Event::Text(text) => cell.push(text),
            Event::CData(text) => cell.push(text),
            Event::End(element) => match element.local_name().as_ref() {
                "row" => row = row.saturating_add(1),
                "c" => {
                    match std::mem::take(&mut cell) {
                        Cell {
                            has_formula: false, ..
                        } => {}
                        Cell {
                            value: Some(value),
                            is_text,
                            ..
                        } if is_text || !value.is_empty() => {
                            let is_zero = value == "0" || value.is_empty();
                            view.zero_formulas.extend(is_zero.then_some((row, column)));
                        }
                        _ => view.empty_formulas.push((row, column)),
                    }
                    column = column.saturating_add(1);
                }
                _ => {}
            },
            _ => {}
        })?;
        Ok(view)
    }
}

/// Visits the XML of a part. Some programs write its name in another case, or with backslashes.
fn walk(zip: &mut Archive<'_>, path: &str, mut visit: impl FnMut(&Event<'_>)) -> Fallible<()> {
    let index = zip
        .file_names()
        .position(|name| name.is_ok_and(|name| name.replace('\\', "/").eq_ignore_ascii_case(path)));
    let index = index.ok_or_else(|| format!("its part {path:?} is missing"))?;
    let mut reader = quick_xml::Reader::from_reader(BufReader::new(zip.by_index(index)?));
    reader.config_mut().expand_empty_elements = true;
    let mut buffer = Vec::new();
    loop {
        match reader.read_event_into(&mut buffer)? {
            Event::Eof => return Ok(()),
            event => visit(&event),
        }
        buffer.clear();
    }
}

fn attribute(element: &BytesStart<'_>, name: &str) -> Option<String> {
    let mut attributes = element.attributes();
    attributes.with_checks(false);
    let found = attributes
        .flatten()
        .find(|it| it.key.local_name().as_ref() == name)?;
    quick_xml::escape::unescape(&found.value)
        .ok()
        .map(Into::into)
}

fn is_set(element: &BytesStart<'_>, name: &str) -> bool {
    attribute(element, name).is_some_and(|value| value == "1" || value == "true")
}

/// A range like `A1:B2`.
fn range(text: &str) -> Option<Dimensions> {
    let (start, end) = text.split_once(':')?;
    Some(Dimensions {
        start: position(start)?,
        end: position(end)?,
    })
}

/// A cell like `AB12`.
fn position(text: &str) -> Option<Position> {
    let (letters, row) = text.split_at(text.bytes().take_while(u8::is_ascii_alphabetic).count());
    let column = letters.bytes().try_fold(0_u32, |column, letter| {
        column
            .checked_mul(26)?
            .checked_add(u32::from(letter.to_ascii_uppercase() - b'A') + 1)
    })?;
    Some((
        row.parse::<u32>().ok()?.checked_sub(1)?,
        column.checked_sub(1)?,
    ))
}
