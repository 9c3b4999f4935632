//! Turns the rows of a table into typed [`Fields`], by its map. The readers of rows see no title
//! and no code.

mod borrower;
mod captions;
mod cell;
mod checks;
mod column;
mod fields;
mod fit;
mod items;
mod labels;
pub(crate) mod prose;
mod reader;
mod rows;
mod source;
mod status;
mod terms;
mod unread;

use interlock_record::Time;
use interlock_tables::{Cause, ColumnUsage, Formatted, Row, Skip, cause, clean, is_rounded_id};

pub(crate) use self::borrower::IdentifierUse;
use self::captions::{CaptionPosition, Captions};
pub(crate) use self::captions::{ImportDate, mask_caption};
use self::cell::Label;
pub(crate) use self::cell::{Cell, Stated, Title, contradiction, due_instalment};
pub(crate) use self::column::{Column, FileCode};
pub(crate) use self::fields::Fields;
pub use self::fit::Guesses;
pub(crate) use self::items::{Identifier, ItemId, Items, Text, hash, sort_by_preference, subjects};
pub(crate) use self::reader::{Reader, Unusable, Usable};
pub(crate) use self::rows::RowId;
pub use self::rows::{Counts, Remark, RowOutcome, Rows};
pub(crate) use self::source::ADDED_TITLES;
pub use self::source::Source;
pub(crate) use self::status::{DAY, LONGEST_DAY, agreed_status, quoted};
use self::terms::{CellTerms, SUBJECTS};
pub(crate) use self::unread::UnreadLoans;
use crate::map::{
    CellReading, Field, NotationSamples, Qualifiers, SheetMap, Unit, has_foreign_month,
};
use crate::read::prose::caption::multiple;
use crate::{Kind, Map, Status, TermKind};

/// A map applied to one file, and what the rows so far have shown.
#[derive(Debug)]
pub(crate) struct Mapping {
    pub kind: Kind,
    pub map: Map,
    pub captions: Captions,
    pub dates: NotationSamples,
    pub numbers: NotationSamples,
    /// The days overdue of a repaid loan, if one has any.
    pub days_after_repayment: Option<String>,
    /// The overdue amount of a loan that is 0 days overdue, if one has any.
    pub due_instalment: Option<String>,
    /// The first amount that both its number format and its unit would scale: its line, and the cause.
    pub(super) scaled_twice: Option<(u64, Cause)>,
    /// The day that a caption gives the current row's sheet.
    caption_day: Option<Time>,
    pub cell_terms: CellTerms,
    /// Whether all rows have been read.
    pub is_read: bool,
    /// Whether a spreadsheet has rounded an identity number, so that others may be rounded too.
    pub has_rounded_ids: bool,
    /// The name and the columns of each sheet that is read.
    sheets: Vec<(Option<String>, Vec<Column>)>,
    /// The sheet, the line, the text and the kind of each label since the last row of data.
    labels: Vec<(Option<String>, u64, String, Skip)>,
    /// Those that head the current section.
    headings: Vec<String>,
    /// The index of the current row's sheet.
    sheet: Option<usize>,
    /// What the names of that sheet and its section say about their rows.
    names: Vec<(Label, String, CellReading)>,
}

impl Mapping {
    pub(crate) fn new(kind: Kind, map: &Map, sheets: Vec<SheetMap>) -> Self {
        let mut captions = Captions::default();
        let sheets = sheets.into_iter().map(|SheetMap { name, columns }| {
            if let Some(name) = &name {
                captions.add_sheet(name, map);
            }
            let columns = columns.into_iter().map(|it| Column::new(it, map));
            (name, columns.collect())
        });

        Self {
            sheets: sheets.collect(),
            kind,
            map: map.clone(),
            captions,
            dates: NotationSamples::default(),
            numbers: NotationSamples::default(),
            days_after_repayment: None,
            due_instalment: None,
            scaled_twice: None,
            caption_day: None,
            cell_terms: CellTerms::default(),
            is_read: false,
            has_rounded_ids: false,
            sheet: None,
            labels: Vec::new(),
            headings: Vec::new(),
            names: Vec::new(),
        }
    }

    /// The columns of each sheet that is read, without those that a file of refused rows adds.
    pub(crate) fn sheets(
        &self,
    ) -> impl Iterator<Item = impl Iterator<Item = &Column> + Clone> + Clone {
        let is_own = |it: &&Column| !ADDED_TITLES.contains(&&*it.place.title);
        self.sheets.iter().map(move |it| it.1.iter().filter(is_own))
    }

    pub(crate) fn columns(&self) -> impl Iterator<Item = &Column> + Clone {
        self.sheets().flatten()
    }

    pub(crate) fn has(&self, field: Field) -> bool {
        self.columns().any(|it| it.field() == Some(field))
    }

    pub(crate) fn is_refused_rows(&self) -> bool {
        self.sheets
            .iter()
            .flat_map(|it| &it.1)
            .any(|it| it.place.title == ADDED_TITLES[1])
    }

    /// The columns of the current row.
    pub(crate) fn current(&self) -> &[Column] {
        self.sheet.map_or(&[], |it| &self.sheets[it].1)
    }

    /// The cells of the current row.
    fn cells(&self) -> impl Iterator<Item = Cell<'_>> {
        self.current().iter().flat_map(Column::cells)
    }

    /// Moves on to a row.
    pub(crate) fn load(&mut self, row: &Row<'_>) {
        let Some(sheet) = self
            .sheets
            .iter()
            .position(|it| it.0.as_deref() == row.sheet)
        else {
            self.sheet = None;
            return;
        };
        if self.sheet.is_some_and(|it| it != sheet) {
            self.headings.clear();
        }
        if self.take_headings(row) || self.sheet != Some(sheet) {
            self.sheet = Some(sheet);
            self.read_names(row);
        }
        for (index, column) in self.sheets[sheet].1.iter_mut().enumerate() {
            column.load(row, index);
        }

        // Unless another cell shows the sale, the buyer's decides it, and an unknown word may mean no.
        if self.is_sold() {
            self.sheets[sheet]
                .1
                .iter_mut()
                .for_each(Column::accept_buyer);
        }
    }

    /// Whether a cell of the current row, other than the buyer's, says that its loan is sold.
    fn is_sold(&self) -> bool {
        self.current().iter().any(|it| match it.field() {
            Some(Field::Status) => it.value.reading.status == Some(Status::Sold),
            Some(Field::Sold) => it
                .cells()
                .any(|cell| cell.has_happened(Time::MAX) == Some(true)),
            _ => false,
        })
    }

    /// Moves on to a row of data, and takes note of its codes and notation. Returns whether it is the
    /// first row with one of its codes.
    pub(crate) fn add(&mut self, row: &Row<'_>) -> bool {
        self.load(row);
        // A lone cell is more likely a footer than a code.
        let is_row = row
            .cells()
            .filter(|it| !it.trim().is_empty())
            .nth(1)
            .is_some();
        if !is_row {
            return false;
        }
        let Some(sheet) = self.sheet else {
            return false;
        };

        let mut has_new_code = false;
        let columns = self.sheets[sheet].1.iter_mut();
        for (index, (column, raw)) in columns.zip(row.cells()).enumerate() {
            column.is_filled = column.is_filled || !clean(raw).is_empty();
            if column.place.usage == ColumnUsage::Read("id_number") {
                self.has_rounded_ids |= is_rounded_id(&clean(raw), row.country);
            }

            if let Some(code) = column.value.code {
                let code = &mut column.seen[code];
                code.rows += 1;
                code.line = code.line.min(row.line);
                has_new_code |= code.rows == 1;
            } else if !column.value.text.is_empty()
                && let Some(cell) = column.cells().next()
            {
                let field = cell.field();
                let place = (column.place.name.as_str(), row.line);
                if let Some(Formatted::Scaled(format)) = row.formatted_at(index)
                    && cell.is_sum()
                    && cell.multiple() > 1
                {
                    let cause = || cause!(ScaledTwice, format).under(cell.title());
                    self.scaled_twice.get_or_insert_with(|| (row.line, cause()));
                }
                if cell.is_sum() || field.is_days() {
                    self.numbers.add_number(cell.text, place);
                    self.cell_terms.add_number(&cell, row.line);
                } else if field.is_date() || field.is_event() {
                    self.dates.add_date(cell.text, place);
                    if field.is_date() && field != Field::ListMonth {
                        self.dates.add_compact_date(cell.text, place);
                    }
                    self.cell_terms.add_date(&cell, row.line);
                }
            }
        }

        if self.days_after_repayment.is_none() && self.is_repaid() {
            let is_late = |it: &Cell<'_>| it.field().is_days() && it.has_figure();
            let late = self.cells().find(is_late).map(|it| it.to_string());
            self.days_after_repayment = late;
        }
        if self.due_instalment.is_none() && !self.is_repaid() {
            self.due_instalment = due_instalment(self.cells()).map(|it| it.to_string());
        }
        has_new_code
    }

    /// Whether a cell of the current row says that its loan is repaid.
    pub(crate) fn is_repaid(&self) -> bool {
        self.current().iter().any(|it| match it.field() {
            Some(Field::Status) => it.value.reading.status == Some(Status::Settled),
            Some(Field::Settled) => it.value.reading.mark == Some(true),
            Some(Field::ClosedAt) => it.cells().any(|cell| {
                cell.date().is_some() || (!self.map.is_confirmed() && has_foreign_month(cell.text))
            }),
            _ => false,
        })
    }

    /// The current row.
    pub(crate) fn fields<'a>(&'a self, row: &Row<'a>) -> Fields<'a> {
        let columns = self.current();
        let mut cells = Vec::with_capacity(2 * columns.len());
        cells.extend(self.cells());
        cells.extend(self.names.iter().map(|(label, text, reading)| Cell {
            text,
            reading,
            label,
        }));
        let damaged = columns
            .iter()
            .filter_map(|it| it.field().zip(it.value.damage.as_deref()));
        Fields {
            cells,
            damaged: damaged.collect(),
            columns,
            row: self.with_bvn_mark(*row),
            has_rounded_ids: self.has_rounded_ids,
            caption_day: self.caption_day,
        }
    }

    /// Tells the current row whether its identity number is a BVN.
    pub(crate) fn with_bvn_mark<'a>(&self, mut row: Row<'a>) -> Row<'a> {
        row.has_bvn = self.current().iter().any(|it| it.has_bvns);
        row
    }

    fn read_names(&mut self, row: &Row<'_>) {
        self.caption_day = self.captions.day_of(row.sheet, &self.map);
        self.names.clear();
        if self.kind == Kind::Customers {
            return;
        }

        let mut add = |field, title: &str, text: &str, reading| {
            let label = Label {
                field,
                qualifiers: Qualifiers::default(),
                unit: None,
                notation: self.map.notation(),
                title: Title(title.into()),
            };
            self.names.push((label, text.to_owned(), reading));
        };
        let stated = |wording: &str| self.map.term(TermKind::Caption, wording);
        let subject = |wording: &str| {
            let found = SUBJECTS.iter().find(|it| Some(it.1) == stated(wording));
            found.map(|it| it.0)
        };

        for text in &self.headings {
            let wording = self.map.wording(text);
            let remark = stated(&wording).map_or_default(CellReading::of_remark);
            add(Field::Remark, "the heading", text, remark);
            if subject(&wording) == Some(Field::OthersList) {
                add(Field::OthersList, "the heading", text, remark);
            }
        }

        for (position, title) in [
            (CaptionPosition::AboveHeader, "the caption"),
            (CaptionPosition::SheetName, "the sheet"),
        ] {
            let own = self
                .captions
                .all
                .iter()
                .filter(|it| (it.position, it.sheet.as_deref()) == (position, row.sheet));
            for caption in own {
                if let Some(field) = subject(&caption.wording) {
                    add(field, title, &caption.text, CellReading::default());
                }
            }
        }
    }

    /// A caption whose unit the map does not account for.
    pub(crate) fn other_unit(&self) -> Option<&String> {
        let is_stated =
            |note| multiple(note).is_some_and(|it| self.map.amount_unit() == Some(Unit::Times(it)));
        self.captions
            .unit_note
            .as_ref()
            .filter(|note| !is_stated(note))
    }
}
