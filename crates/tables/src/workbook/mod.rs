//! Workbooks as people see them: the cells of each sheet as text.
//!
//! Calamine reads the values. It does not report hidden rows, uncalculated formulas or the number
//! formats of XLS files, so `xlsx` and `xls` read those from the file themselves.

mod compound;
mod display;
mod xls;
mod xlsx;

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;

use calamine::{Data, Dimensions};

pub use self::display::Formatted;
pub(crate) use self::xls::read as read_xls;
pub(crate) use self::xlsx::read as read_xlsx;
use crate::cell::{column_letters, is_blank};
use crate::limits::{Limits, MAX_COLUMNS, MAX_HEAD_ROWS, size};
use crate::source::Record;
use crate::{Cause, cause};

/// A worksheet.
pub(crate) struct Sheet {
    pub name: String,
    pub is_hidden: bool,
    /// The rows that are not empty.
    pub rows: Vec<Record>,
    /// The line and name of the first cell beyond the last column that is read.
    pub stray: Option<(u64, String)>,
    /// The cells that are numbers with a decimal point, as opposed to text.
    fractions: Vec<Position>,
}

impl Sheet {
    /// The rows that are searched for the header.
    pub(crate) fn head(&self) -> &[Record] {
        &self.rows[..self.rows.len().min(MAX_HEAD_ROWS)]
    }

    pub(crate) fn use_decimal_commas(&mut self) {
        self.fractions.sort_unstable();
        for cells in self.fractions.chunk_by(|one, other| one.0 == other.0) {
            let row = cells[0].0;
            let Ok(index) = self
                .rows
                .binary_search_by_key(&(u64::from(row) + 1), |it| it.line)
            else {
                continue;
            };
            let texts = (0..).zip(&self.rows[index].cells).map(|(column, text)| {
                if cells.contains(&(row, column)) {
                    text.replace('.', ",")
                } else {
                    text.to_owned()
                }
            });
            self.rows[index].cells = texts.collect();
        }
    }
}

type Fallible<T> = Result<T, Box<dyn Error>>;

/// A row and a column, from 0.
type Position = (u32, u32);

/// Collects the cells of a workbook, one sheet after the other.
#[derive(Default)]
struct Grid {
    rows: BTreeMap<u32, Vec<String>>,
    stray: Option<(u64, String)>,
    fractions: Vec<Position>,
    /// By row, with their columns.
    formatted: BTreeMap<u32, Vec<(usize, Formatted)>>,
    has_1904_dates: bool,
    /// The cells of all sheets so far.
    cells: usize,
    /// Shared strings and merged cells repeat text, so a small file can hold a great deal.
    bytes: u64,
    limits: Limits,
}

fn too_large(limits: Limits) -> Cause {
    cause!(
        TooLargeWorkbook,
        cells = limits.workbook_cells,
        size = size(limits.unpacked_bytes)
    )
}

/// The cause for a workbook that cannot be read. An error of a library means that it is damaged.
fn unreadable(format: &str, error: &(dyn Error + 'static)) -> Cause {
    let own = error.downcast_ref::<Cause>().cloned();
    own.unwrap_or_else(|| cause!(DamagedWorkbook, format, error))
}

impl Grid {
    fn set_value(&mut self, at: Position, value: Data, format: Option<&str>) -> Result<(), Cause> {
        if matches!(value, Data::Float(number) if number.fract() != 0.0) {
            self.fractions.push(at);
        }
        let (text, formatted) = display::text(value, format);
        if let Some(formatted) = formatted {
            let row = self.formatted.entry(at.0).or_default();
            row.push((at.1 as usize, formatted));
        }
        self.set(at, text)
    }

    fn set(&mut self, (row, column): Position, text: String) -> Result<(), Cause> {
        if is_blank(&text) {
            return Ok(());
        }
        let line = u64::from(row) + 1;
        let column = column as usize;
        if column >= MAX_COLUMNS {
            self.stray
                .get_or_insert_with(|| (line, format!("{}{line}", column_letters(column))));
            return Ok(());
        }
        let cells = self.rows.entry(row).or_default();
        self.cells += (column + 1).saturating_sub(cells.len());
        self.bytes += text.len() as u64;
        if self.cells > self.limits.workbook_cells || self.bytes > self.limits.unpacked_bytes {
            return Err(too_large(self.limits));
        }
        cells.resize(cells.len().max(column + 1), String::new());
        cells[column] = text;
        Ok(())
    }

    /// Gives each non-empty row of a merged range the value that it shows.
    fn merge(
        &mut self,
        Dimensions {
            start: (top, column),
            end: (bottom, _),
        }: Dimensions,
    ) -> Result<(), Cause> {
        if top >= bottom {
            return Ok(());
        }
        let first = self
            .rows
            .get(&top)
            .and_then(|cells| cells.get(column as usize));
        let Some(text) = first.cloned() else {
            return Ok(());
        };

        let below: Vec<u32> = self
            .rows
            .range(top + 1..=bottom)
            .map(|(row, _)| *row)
            .collect();
        below
            .into_iter()
            .try_for_each(|row| self.set((row, column), text.clone()))
    }

    /// Ends the current sheet.
    fn take_sheet(&mut self, sheet: &calamine::Sheet, hidden_rows: &BTreeSet<u32>) -> Sheet {
        let mut formatted = std::mem::take(&mut self.formatted);
        let has_1904_dates = self.has_1904_dates;
        let rows = std::mem::take(&mut self.rows)
            .into_iter()
            .map(|(row, cells)| Record {
                line: u64::from(row) + 1,
                cells: cells.into(),
                is_hidden: hidden_rows.contains(&row),
                fault: None,
                formatted: formatted.remove(&row).unwrap_or_default(),
                has_1904_dates,
            });
        Sheet {
            name: sheet.name.clone(),
            is_hidden: sheet.visible != calamine::SheetVisible::Visible,
            rows: rows.collect(),
            stray: self.stray.take(),
            fractions: std::mem::take(&mut self.fractions),
        }
    }
}
