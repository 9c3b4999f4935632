//! Turns the rows of a table into typed [`Fields`], by the map and, where that is not confirmed, by
//! the vocabulary. Titles and codes go no further than this module and the draft.

mod captions;
mod cell;
mod column;
mod fields;
mod fit;
mod labels;
mod terms;

use std::collections::BTreeMap;

use interlock_record::Time;
use interlock_tables::{
    ColumnUsage, FileColumn, Row, Skip, Table, clean, is_rounded_id, match_titles,
};

pub(crate) use self::captions::mask_caption;
use self::captions::{CaptionPosition, Captions};
use self::cell::Label;
pub(crate) use self::cell::{Cell, Stated, Title, contradiction};
use self::column::ColumnContext;
pub(crate) use self::column::{Column, FileCode};
pub(crate) use self::fields::Fields;
pub use self::fit::Guesses;
use self::terms::{CellTerms, SUBJECTS};
use crate::code::{CellReading, Role};
use crate::field::{Field, Qualifiers};
use crate::notation::{Notation, NotationSamples, Unit, has_foreign_month};
use crate::refused::ADDED_TITLES;
use crate::vocabulary::{caption, hints, values};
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
    /// The index of the current row's sheet, and its section's heading.
    section: Option<(usize, Option<String>)>,
    /// What the names of that sheet and section say about their rows.
    names: Vec<(Label, String, CellReading)>,
    /// Whether the file lacks the draft's column of loan numbers.
    has_lost_key: bool,
}

impl Mapping {
    /// `proposed` gives fields to columns that would otherwise not be read, by their names.
    pub(crate) fn new(
        table: &Table<'_>,
        kind: Kind,
        map: &Map,
        proposed: &BTreeMap<String, Field>,
    ) -> Self {
        let mut captions = Captions::default();
        let sheets = table.places().map(|(name, mut places)| {
            if let Some(name) = name {
                captions.add_sheet(name, map);
            }
            for place in places
                .iter_mut()
                .filter(|it| it.usage == ColumnUsage::Unread)
            {
                place.usage = proposed
                    .get(&place.name)
                    .map_or(place.usage, |it| ColumnUsage::Read(it.name()));
            }
            (name.map(str::to_owned), columns(&places, kind, map))
        });

        let mut this = Self {
            sheets: sheets.collect(),
            kind,
            map: map.clone(),
            captions,
            dates: NotationSamples::default(),
            numbers: NotationSamples::default(),
            days_after_repayment: None,
            cell_terms: CellTerms::default(),
            is_read: false,
            has_rounded_ids: false,
            section: None,
            labels: Vec::new(),
            headings: Vec::new(),
            names: Vec::new(),
            has_lost_key: false,
        };
        this.has_lost_key = this.lost_key().is_some();
        this
    }

    /// The columns of all sheets that are read, without those that a file of refused rows adds.
    pub(crate) fn columns(&self) -> impl Iterator<Item = &Column> + Clone {
        self.sheets
            .iter()
            .flat_map(|it| &it.1)
            .filter(|it| !ADDED_TITLES.contains(&&*it.place.title))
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

    /// Whether an assigned role has one unknown value, and no other that could be the borrower's. A list is about
    /// borrowers, so that value is theirs. Beside types of customer, such as 农户, a word is another type, but
    /// an abbreviation may still be a guarantor.
    pub(crate) fn has_one_unknown_role(&self) -> bool {
        const MAX_ABBREVIATION_CHARS: usize = 4;
        let roles = self
            .columns()
            .filter(|it| it.field() == Some(Field::Role) && !it.accepts_any_role);
        let has_types = roles
            .clone()
            .flat_map(Column::used_codes)
            .any(|it| it.reading.role == Some(Role::Unstated));
        let mut codes = roles
            .flat_map(|column| column.used_codes().map(move |it| (column, it)))
            .filter(|it| {
                !matches!(
                    it.1.reading.role,
                    Some(Role::Other | Role::Company | Role::Unstated)
                )
            });
        let Some((column, first)) = codes.next() else {
            return false;
        };
        !self.map.is_confirmed()
            && !self.is_refused_rows()
            && column.codes.is_empty()
            && column.is_unknown(first)
            && (!has_types || first.text.chars().count() > MAX_ABBREVIATION_CHARS)
            && codes.all(|it| it.1.text == first.text)
    }

    pub(crate) fn accept_any_role(&mut self) {
        for column in self.sheets.iter_mut().flat_map(|it| &mut it.1) {
            column.accepts_any_role = true;
        }
    }

    /// The columns of the current row.
    pub(crate) fn current(&self) -> &[Column] {
        self.section.as_ref().map_or(&[], |it| &self.sheets[it.0].1)
    }

    /// Moves on to a row.
    pub(crate) fn load(&mut self, row: &Row<'_>) {
        let Some(sheet) = self
            .sheets
            .iter()
            .position(|it| it.0.as_deref() == row.sheet)
        else {
            self.section = None;
            return;
        };
        if self.section.as_ref().is_some_and(|it| it.0 != sheet) {
            self.headings.clear();
        }
        if self.take_headings(row)
            || self
                .section
                .as_ref()
                .is_none_or(|it| (it.0, it.1.as_deref()) != (sheet, row.heading))
        {
            self.section = Some((sheet, row.heading.map(str::to_owned)));
            self.read_names(row);
        }
        let mut cells = row.cells();
        for (index, column) in self.sheets[sheet].1.iter_mut().enumerate() {
            column.load(row, index, cells.next().unwrap_or_default());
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
        let Some((sheet, _)) = &self.section else {
            return false;
        };

        let mut has_new_code = false;
        for (column, raw) in self.sheets[*sheet].1.iter_mut().zip(row.cells()) {
            column.is_filled = column.is_filled || !clean(raw).is_empty();
            column.has_digits |= self.has_lost_key && raw.contains(char::is_numeric);
            if column.place.usage == ColumnUsage::Read("id_number") {
                self.has_rounded_ids |= is_rounded_id(&clean(raw), row.country);
            }

            if let Some(code) = column.value.code {
                let code = &mut column.seen[code];
                code.rows += 1;
                code.line = code.line.min(row.line);
                has_new_code |= code.rows == 1;
            } else if !column.value.text.is_empty()
                && let Some(label) = &column.label
            {
                let cell = Cell {
                    text: &column.value.text,
                    reading: &column.value.reading,
                    label,
                };
                let place = (column.place.name.as_str(), row.line);
                if cell.is_sum() || label.field.is_days() {
                    self.numbers.add_number(cell.text, place);
                    self.cell_terms.add_number(&cell, row.line);
                } else if label.field.is_date() || label.field.is_event() {
                    self.dates.add_date(cell.text, place);
                    self.cell_terms.add_date(&cell, row.line);
                }
            }
        }

        if self.days_after_repayment.is_none() && self.is_repaid() {
            let mut days = self.current().iter().flat_map(Column::cells);
            let late = days.find(|it| it.field().is_days() && it.has_figure());
            drop(days);
            self.days_after_repayment = late.map(|it| it.to_string());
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
        // A message names a column that is read in preference to one that is not.
        for is_read in [true, false] {
            columns
                .iter()
                .filter(|it| it.label.is_some() == is_read)
                .for_each(|it| cells.extend(it.cells()));
        }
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
            is_confirmed: self.map.is_confirmed(),
        }
    }

    /// Tells the current row whether its identity number is a BVN.
    pub(crate) fn with_bvn_mark<'a>(&self, mut row: Row<'a>) -> Row<'a> {
        row.has_bvn = self.current().iter().any(|it| it.has_bvns);
        row
    }

    fn read_names(&mut self, row: &Row<'_>) {
        let is_confirmed = self.map.is_confirmed();
        let mut names = Vec::new();
        let names_borrower = self
            .current()
            .iter()
            .any(|it| caption::is_borrowers(&it.place.title));
        let stated = |wording: &str| self.map.term(TermKind::Caption, wording);
        let subject = |wording: &str, guess: Option<Field>| {
            if is_confirmed {
                SUBJECTS
                    .iter()
                    .find(|it| Some(it.1) == stated(wording))
                    .map(|it| it.0)
            } else {
                guess.filter(|it| *it != Field::OthersList || !names_borrower)
            }
        };

        let (own_headings, table_heading) = if is_confirmed {
            (self.headings.as_slice(), None)
        } else {
            (&[][..], row.heading)
        };
        for text in own_headings.iter().map(String::as_str).chain(table_heading) {
            let wording = self.map.wording(text);
            let remark = if is_confirmed {
                stated(&wording)
                    .map(CellReading::of_remark)
                    .unwrap_or_default()
            } else {
                values::of_remark(text)
            };
            let others =
                subject(&wording, caption::subject(text)).filter(|it| *it == Field::OthersList);
            names.extend(
                [Field::Remark]
                    .into_iter()
                    .chain(others)
                    .map(|it| (it, "the heading", text, remark)),
            );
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
            names.extend(own.filter_map(|it| {
                Some((
                    subject(&it.wording, it.subject)?,
                    title,
                    &*it.text,
                    CellReading::default(),
                ))
            }));
        }

        self.names.clear();
        if self.kind == Kind::Customers {
            return;
        }
        for (field, title, text, reading) in names {
            let label = Label {
                field,
                qualifiers: Qualifiers::default(),
                unit: None,
                rough_multiple: 1,
                notation: Notation::default(),
                title: Title(title.into()),
                phone_beside: Title::default(),
            };
            self.names.push((label, text.to_owned(), reading));
        }
    }

    /// A caption whose unit the map does not account for.
    pub(crate) fn other_unit(&self) -> Option<&String> {
        let is_stated = |note| {
            hints::multiple(note).is_some_and(|it| self.map.amount_unit() == Some(Unit::Times(it)))
        };
        self.captions
            .unit_note
            .as_ref()
            .filter(|note| !is_stated(note))
    }

    /// The columns of overdue and written-off amounts for which nothing states a unit.
    fn bare_amounts(&self) -> impl Iterator<Item = &Title> {
        let labels = self.columns().filter_map(|it| it.label.as_ref());
        labels
            .filter(|it| matches!(it.field, Field::OverdueAmount | Field::WrittenOff))
            .filter(|it| it.field.is_sum(it.qualifiers) && it.unit.is_none())
            .map(|it| &it.title)
    }

    /// A note in brackets, which may give their unit in words that are not known.
    pub(crate) fn unexplained_note(&self) -> Option<&String> {
        self.bare_amounts()
            .next()
            .and(self.captions.bracketed.as_ref())
    }

    /// One of them that may be in 万元 without saying so.
    pub(crate) fn amount_without_unit(&self) -> Option<&Title> {
        self.bare_amounts().find(|it| hints::may_omit_unit(&it.0))
    }
}

fn columns(places: &[FileColumn], kind: Kind, map: &Map) -> Vec<Column> {
    let titles: Vec<_> = places.iter().map(|it| it.title.as_str()).collect();
    let codes = entries(places, &map.codes);
    let units = entries(places, &map.units);
    let column = |(index, place): (usize, &FileColumn)| {
        let codes = codes[index];
        let unit = units[index].copied();
        Column::new(
            place.clone(),
            &ColumnContext {
                kind,
                map,
                titles: &titles,
                index,
                codes,
                unit,
            },
        )
    };
    places.iter().enumerate().map(column).collect()
}

/// Each column's entry in a table of the map.
fn entries<'a, T>(places: &[FileColumn], table: &'a BTreeMap<String, T>) -> Vec<Option<&'a T>> {
    let names: Vec<_> = places.iter().map(|it| it.name.as_str()).collect();
    let keys: Vec<_> = table.keys().map(String::as_str).collect();
    let found = places
        .iter()
        .zip(match_titles(&names, &keys))
        .map(|(place, key)| {
            key.map(|it| &table[keys[it]]).or_else(|| {
                place
                    .named_by
                    .iter()
                    .chain(&place.anchored)
                    .find_map(|it| table.get(it))
            })
        });
    found.collect()
}
