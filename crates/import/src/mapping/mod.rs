//! Turns the rows of a table into typed [`Fields`], by the map and, where that is not confirmed, by
//! the vocabulary. Titles and codes go no further than this module and the draft.

mod captions;
mod cell;
mod column;
mod fields;
mod fit;

use std::collections::BTreeMap;

use interlock_tables::{Place, Row, Table, Usage, clean, match_titles};

use self::captions::Captions;
pub(crate) use self::captions::mask_caption;
use self::cell::Label;
pub(crate) use self::cell::{Cell, Stated, Title, contradiction};
use self::column::Context;
pub(crate) use self::column::{Column, FileCode};
pub(crate) use self::fields::Fields;
pub use self::fit::Guesses;
use crate::code::CellReading;
use crate::field::{Field, Qualifier, Qualifiers};
use crate::notation::{Notation, NotationSamples, Unit};
use crate::refused::ADDED_TITLES;
use crate::vocabulary::{caption, hints, values};
use crate::{Kind, Map, Status};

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
    /// Whether a list or section of guarantors was read, because it identifies the borrower.
    pub reads_list_of_others: bool,
    /// The name and the columns of each sheet that is read.
    sheets: Vec<(Option<String>, Vec<Column>)>,
    /// The index of the current row's sheet, and its section's heading.
    section: Option<(usize, Option<String>)>,
    /// What the names of that sheet and section say about their rows.
    names: Vec<(Label, String, CellReading)>,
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
            captions.add_unit(name);
            for place in places.iter_mut().filter(|it| it.usage == Usage::Unread) {
                place.usage =
                    proposed.get(&place.name).map_or(place.usage, |it| Usage::Read(it.name()));
            }
            (name.map(str::to_owned), columns(&places, kind, map))
        });
        Self {
            sheets: sheets.collect(),
            kind,
            map: map.clone(),
            captions,
            dates: NotationSamples::default(),
            numbers: NotationSamples::default(),
            days_after_repayment: None,
            reads_list_of_others: false,
            section: None,
            names: Vec::new(),
        }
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

    /// The columns of the current row.
    pub(crate) fn current(&self) -> &[Column] {
        self.section.as_ref().map_or(&[], |it| &self.sheets[it.0].1)
    }

    /// Moves on to a row.
    pub(crate) fn load(&mut self, row: &Row<'_>) {
        let Some(sheet) = self.sheets.iter().position(|it| it.0.as_deref() == row.sheet) else {
            self.section = None;
            return;
        };
        if self.section.as_ref().is_none_or(|it| (it.0, it.1.as_deref()) != (sheet, row.heading)) {
            self.section = Some((sheet, row.heading.map(str::to_owned)));
            self.read_names(row);
        }
        let mut cells = row.cells();
        for (index, column) in self.sheets[sheet].1.iter_mut().enumerate() {
            column.load(row, index, cells.next().unwrap_or_default());
        }
    }

    /// Moves on to a row of data, and takes note of its codes and notation.
    pub(crate) fn add(&mut self, row: &Row<'_>) {
        self.load(row);
        // A lone cell is more likely a footer than a code.
        let is_row = row.cells().filter(|it| !it.trim().is_empty()).nth(1).is_some();
        let (Some((sheet, _)), true) = (&self.section, is_row) else { return };
        for (column, raw) in self.sheets[*sheet].1.iter_mut().zip(row.cells()) {
            column.is_filled = column.is_filled || !clean(raw).is_empty();
            if let Some(code) = column.value.code {
                column.seen[code].rows += 1;
            } else if let Some(field) = column.field() {
                if column.is_sum() || matches!(field, Field::Days | Field::OtherDays) {
                    self.numbers.add_number(&column.value.text);
                } else if field.is_date() || field.is_event() {
                    self.dates.add_date(&column.value.text);
                }
            }
        }
        if self.days_after_repayment.is_none() && self.is_repaid() {
            let mut days = self.current().iter().flat_map(Column::cells);
            let late = days
                .find(|it| matches!(it.field(), Field::Days | Field::OtherDays) && it.has_figure());
            drop(days);
            self.days_after_repayment = late.map(|it| it.to_string());
        }
    }

    /// Whether a cell of the current row says that its loan is repaid.
    pub(crate) fn is_repaid(&self) -> bool {
        self.current().iter().any(|it| match it.field() {
            Some(Field::Status) => it.value.reading.status == Some(Status::Settled),
            Some(Field::Settled) => it.value.reading.mark == Some(true),
            Some(Field::ClosedAt) => it.cells().any(|cell| cell.date().is_some()),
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
        cells.extend(self.names.iter().map(|(label, text, reading)| Cell { text, reading, label }));
        let damaged = columns.iter().filter_map(|it| it.field().zip(it.value.damage.as_deref()));
        Fields { cells, damaged: damaged.collect(), columns, row: *row }
    }

    fn read_names(&mut self, row: &Row<'_>) {
        let names_borrower = self.current().iter().any(|it| {
            it.label.as_ref().is_some_and(|it| it.qualifiers.has(Qualifier::OfBorrower))
                || (!self.map.is_confirmed() && caption::is_borrowers(&it.place.title))
        });
        let heading = row.heading.map(|text| ("the heading", text));
        let captions = row.captions.iter().map(|text| ("the caption", text.as_str()));
        let subject = |name: (_, _)| Some((caption::subject(name.1)?, name));
        let names = (heading.map(|it| (Field::Remark, it)).into_iter())
            .chain(heading.and_then(subject).filter(|it| it.0 == Field::OthersList))
            .chain(captions.chain(row.sheet.map(|name| ("the sheet", name))).filter_map(subject));
        self.names.clear();
        for (field, (title, text)) in names.filter(|_| self.kind != Kind::Customers) {
            if field == Field::OthersList && names_borrower {
                self.reads_list_of_others = true;
                continue;
            }
            let label = Label {
                field,
                qualifiers: Qualifiers::default(),
                unit: None,
                rough_multiple: 1,
                notation: Notation::default(),
                title: Title(title.into()),
                phone_beside: Title::default(),
            };
            self.names.push((label, text.to_owned(), values::of_free_text(field, text)));
        }
    }

    /// A caption whose unit the map does not account for.
    pub(crate) fn other_unit(&self) -> Option<&String> {
        self.captions.unit_note.as_ref().filter(|note| match self.map.amount_unit() {
            Some(Unit::Times(1)) => true,
            Some(unit) => hints::multiple(note).is_some_and(|it| Unit::Times(it) != unit),
            None => !self.map.is_confirmed(),
        })
    }

    /// A note in brackets, if the overdue amounts are taken for plain ones.
    pub(crate) fn unexplained_note(&self) -> Option<&String> {
        let is_plain = matches!(self.map.amount_unit(), None | Some(Unit::Times(1)))
            && self
                .columns()
                .any(|it| it.field() == Some(Field::OverdueAmount) && it.unit.is_none());
        self.captions.bracketed.as_ref().filter(|_| is_plain)
    }

    /// A column of overdue amounts that may be in 万元 without saying so.
    pub(crate) fn amount_without_unit(&self) -> Option<&Title> {
        self.bare_amounts().find(|it| hints::may_omit_unit(&it.0))
    }

    fn bare_amounts(&self) -> impl Iterator<Item = &Title> {
        let labels = self.columns().filter_map(|it| it.label.as_ref());
        labels
            .filter(|it| it.field == Field::OverdueAmount && it.unit.is_none())
            .map(|it| &it.title)
    }
}

fn columns(places: &[Place], kind: Kind, map: &Map) -> Vec<Column> {
    let titles: Vec<_> = places.iter().map(|it| it.title.as_str()).collect();
    let (codes, units) = (entries(places, &map.codes), entries(places, &map.units));
    let column = |(index, place): (usize, &Place)| {
        let (codes, unit) = (codes[index], units[index].copied());
        Column::new(place.clone(), &Context { kind, map, titles: &titles, index, codes, unit })
    };
    places.iter().enumerate().map(column).collect()
}

/// Each column's entry in a table of the map.
fn entries<'a, T>(places: &[Place], table: &'a BTreeMap<String, T>) -> Vec<Option<&'a T>> {
    let names: Vec<_> = places.iter().map(|it| it.name.as_str()).collect();
    let keys: Vec<_> = table.keys().map(String::as_str).collect();
    let found = places.iter().zip(match_titles(&names, &keys)).map(|(place, key)| {
        key.map(|it| &table[keys[it]]).or_else(|| table.get(place.named_by.as_ref()?))
    });
    found.collect()
}
