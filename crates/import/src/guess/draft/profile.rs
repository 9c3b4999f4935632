//! The shape of each column's values, whatever its title and language.

use std::collections::{HashMap, HashSet};

use interlock_tables::{
    ColumnUsage, Row, clean, has_digit, is_digits_or, is_no_date, is_placeholder, looks_like_date,
    month,
};

use crate::guess::vocabulary::hints::Hints;
use crate::guess::vocabulary::qualifiers::{qualifier, titled_qualifier};
use crate::guess::vocabulary::values::{of_unread, yes_or_no};
use crate::map::{CellReading, Field, Grade, is_figure, is_foreign_date};
use crate::read::{Cell, Column, Mapping, hash};
use crate::{Kind, Status};

/// How many different values of a column are shown.
const MAX_SAMPLES: usize = 3;
/// How many values of a column decide its shape.
const MAX_SHAPED: usize = 1_000;
/// How many values of an unread column are remembered with their meaning.
const MAX_REMEMBERED: usize = 1_000;
/// The most characters of a mark in an unknown language.
pub(super) const MAX_MARK_CHARS: usize = 3;
/// The most currencies or kinds of document in one list.
const MAX_KINDS: usize = 16;
/// Larger numbers are those of accounts and cards.
const MAX_AMOUNT: u64 = 1_000_000_000_000;

/// The profile of each column, by its name.
pub(super) struct Profiles(HashMap<String, Profile>);

/// What a column's first values are.
#[derive(Debug, Clone, Copy, Default)]
pub(super) enum ValueType {
    Dates,
    Months,
    /// Amounts or counts. An empty column has this type too.
    #[default]
    Numbers,
    Codes,
}

#[derive(Default)]
pub(super) struct Profile {
    /// Its first values. They may be identifiers.
    pub samples: Vec<String>,
    pub current: RowGroup,
    pub repaid: RowGroup,
    /// The rows whose status has no meaning yet.
    pub unknown: RowGroup,
    /// Whether any row has something other than nothing, zero or no.
    pub is_ever_set: bool,
    /// Whether some row has no value.
    pub has_gaps: bool,
    /// The most characters of a value.
    pub longest: usize,
    /// Its largest amount, in hundredths.
    pub largest: u64,
    /// If it is not read: a field that one of its values has under any title.
    pub field: Option<Field>,
    pub hints: Hints,
    /// If it is not read: what its values seem to say.
    remembered: HashMap<String, CellReading>,
    /// These counts are of the first values only.
    filled: usize,
    distinct: HashSet<u64>,
    numbers: usize,
    words: usize,
    marks: usize,
    serials: usize,
    dates: usize,
    currencies: usize,
    documents: usize,
    /// Whether a whole number is above zero, and one below.
    signs: [bool; 2],
}

/// Some rows, and how many of them have something other than nothing, zero or no.
#[derive(Default, Clone, Copy)]
pub(super) struct RowGroup {
    pub rows: u64,
    pub set: u64,
}

impl Profiles {
    pub(super) fn new(mapping: &Mapping) -> Self {
        let names = mapping.columns().map(|it| it.place.name.clone());
        let profiles = Hints::of_columns(mapping).into_iter().map(|hints| Profile {
            hints,
            ..Profile::default()
        });
        Self(names.zip(profiles).collect())
    }

    pub(super) fn of(&self, column: &Column) -> &Profile {
        &self.0[&column.place.name]
    }

    pub(super) fn add(&mut self, row: &Row<'_>, mapping: &Mapping) {
        let fields = mapping.fields(row);
        let is_repaid = mapping.is_repaid();
        let status = fields.stated_status().map(|it| it.map(|it| it.0));
        let days = fields
            .all(Field::Days)
            .chain(fields.all(Field::OtherDays))
            .filter_map(Cell::days)
            .max();

        for (place, column) in mapping.current().iter().enumerate() {
            let Some(profile) = self.0.get_mut(&column.place.name) else {
                continue;
            };
            let text = clean(row.cell(place));
            profile.add(column, &text);
            let reading = match column.place.usage {
                ColumnUsage::Unread if mapping.kind != Kind::Customers => profile.add_unread(&text),
                _ => column.value.reading,
            };
            profile.is_ever_set = profile.is_ever_set || is_set(&reading, &text);

            let group = match (&status, days) {
                (Ok(None | Some(Status::Settled | Status::Current)), _) if is_repaid => {
                    &mut profile.repaid
                }
                (Ok(Some(Status::Current)), _) | (Ok(None | Some(Status::Running)), Some(0)) => {
                    &mut profile.current
                }
                (Err(_), None | Some(0)) => &mut profile.unknown,
                _ => continue,
            };
            group.rows += 1;
            group.set += u64::from(is_set(&reading, &text));
        }
    }
}

impl Profile {
    fn add(&mut self, column: &Column, text: &str) {
        if self.samples.len() < MAX_SAMPLES
            && !text.is_empty()
            && self.samples.iter().all(|it| it != text)
        {
            self.samples.push(text.to_owned());
        }

        if let Ok(number @ (..=-1 | 1..)) = text.parse::<i32>() {
            self.signs[usize::from(number < 0)] = true;
        }

        self.has_gaps = self.has_gaps || is_placeholder(text);
        if self.filled == MAX_SHAPED || is_placeholder(text) {
            return;
        }

        let has_digit = has_digit(text);
        let is_date = is_date(text);
        // A currency may precede or follow it.
        let figure = text.trim_matches(|it: char| !it.is_ascii_digit());
        let is_number = is_digits_or(figure, ",. ")
            && !text.trim_start_matches('-').contains('-')
            && !figure.starts_with("00")
            && text.parse::<u64>().ok().is_none_or(|it| it < MAX_AMOUNT);
        let is_short = text.len() <= MAX_MARK_CHARS
            && text.starts_with(|it: char| it.is_ascii())
            && !has_digit;

        self.filled += 1;
        self.dates += usize::from(is_date);
        if column.is_unread() && self.distinct.len() <= MAX_KINDS {
            let qualifier = qualifier(text);
            self.currencies += usize::from(qualifier == Some(Field::Currency));
            self.documents += usize::from(qualifier == Some(Field::DocumentType));
        }
        self.distinct.insert(hash(text));
        self.longest = self.longest.max(text.chars().count());
        self.largest = column
            .cells()
            .take(1)
            .filter_map(|it| it.amount())
            .fold(self.largest, u64::max);
        self.numbers += usize::from(has_digit && is_number && !is_date);
        self.words += usize::from(!has_digit && text.len() > 1 && yes_or_no("", text).is_none());
        self.marks += usize::from(is_short || yes_or_no(&column.place.title, text).is_some());
        self.serials += usize::from(has_digit && !is_date && !text.contains(['.', ',', ' ']));
    }

    /// What a value of an unread column seems to say. Takes note of a check that it could serve.
    fn add_unread(&mut self, text: &str) -> CellReading {
        let text = match text {
            "" => return CellReading::default(),
            // Any number says the same as any other here.
            _ if is_figure(text) && !self.hints.tells_numbers_apart() => "10",
            _ => text,
        };
        if let Some(known) = self.remembered.get(text) {
            return *known;
        }

        let (reading, field) = of_unread(&self.hints, text);
        self.field = self.field.or(field);
        if self.remembered.len() < MAX_REMEMBERED {
            self.remembered.insert(text.to_owned(), reading);
        }
        reading
    }

    const fn all(&self, count: usize) -> bool {
        count > 0 && count == self.filled
    }

    pub(super) const fn has_numbers(&self) -> bool {
        self.all(self.numbers)
    }

    pub(super) const fn has_sums(&self) -> bool {
        self.has_numbers() && self.longest > MAX_MARK_CHARS
    }

    pub(super) const fn has_both_signs(&self) -> bool {
        self.signs[0] && self.signs[1]
    }

    /// Whether its values could be statuses: a few words or short codes, but not full names.
    pub(super) fn may_be_status(&self) -> bool {
        const MAX_STATUSES: usize = 16;
        let has_full_names =
            self.has_names() && self.is_unique() && self.samples.iter().all(|it| it.contains(' '));
        let has_shape = self.words > 0
            || self.longest <= MAX_MARK_CHARS
            || (self.has_codes() && self.dates == 0 && !self.has_sums());
        self.distinct.len() <= MAX_STATUSES && has_shape && !has_full_names
    }

    /// The field that it may have if it is not read: most of its few values name a currency or a kind of
    /// document, or its folded title says that they are codes for one.
    pub(super) fn qualifier(&self, title: &str) -> Option<Field> {
        let counts = [
            (Field::Currency, self.currencies),
            (Field::DocumentType, self.documents),
        ];
        let by_values = counts.iter().find(|it| it.1 * 2 >= self.filled.max(1));
        let by_title = || titled_qualifier(title).filter(|_| self.filled > 0 && !self.has_sums());
        let found = by_values.map(|it| it.0).or_else(by_title);
        found.filter(|_| self.distinct.len() <= MAX_KINDS)
    }

    /// Whether its values could be the names of people.
    pub(super) fn has_names(&self) -> bool {
        self.all(self.words) && self.distinct.len() * 2 > self.filled
    }

    /// Whether a few values recur, as grades do.
    pub(super) fn has_codes(&self) -> bool {
        const MAX_CODES: usize = 8;
        self.distinct.len() <= MAX_CODES && !self.is_unique()
    }

    /// Whether its words group the rows, as a role does, or it may show a debt on current or repaid loans.
    pub(super) fn is_telling(&self) -> bool {
        let has_marks = self.marks > 0 && self.samples.len() <= 2;
        let is_coded = has_marks || (self.has_codes() && self.distinct.len() > 1);
        let has_short_codes = self.has_codes() && self.longest == 1;
        let may_be_debt = !has_short_codes && (self.has_numbers() || self.may_be_status());
        let tells_apart = |group: &RowGroup| match (group.set, group.rows) {
            (0, _) => false,
            (1, 1) => may_be_debt || self.all(self.marks),
            (set, rows) => set < rows || is_coded,
        };
        [self.current, self.repaid, self.unknown]
            .iter()
            .any(tells_apart)
            || (is_coded && self.distinct.len() > 1 && self.numbers + self.dates == 0)
            || (self.has_sums() && self.repaid.set + self.unknown.set > 0)
    }

    pub(super) fn is_unique(&self) -> bool {
        self.all(self.distinct.len())
    }

    /// Whether its values could be the numbers of loans or documents.
    pub(super) fn has_serials(&self) -> bool {
        self.all(self.serials) && self.is_unique()
    }
}

impl ValueType {
    pub(super) fn of(samples: &[String]) -> Self {
        let filled = || samples.iter().filter(|it| !is_placeholder(it));
        let is_grade = |text: &String| text != "0" && (text.len() == 1 || !has_digit(text));
        // A large amount can pass for a timestamp.
        let is_amount = |text: &str| text.parse::<f64>().is_ok() && text.len() != "20260131".len();
        if filled().any(|it| (is_date(it) || is_foreign_date(it)) && !is_amount(it)) {
            Self::Dates
        } else if filled().next().is_some() && filled().all(|it| month(it).is_some()) {
            Self::Months
        } else if filled().next().is_some() && filled().all(is_grade) {
            Self::Codes
        } else {
            Self::Numbers
        }
    }
}

fn is_date(text: &str) -> bool {
    looks_like_date(text) || (text.parse::<u64>().is_err() && is_foreign_date(text))
}

fn is_set(reading: &CellReading, text: &str) -> bool {
    let is_zero = text.contains('0') && !text.contains(|it| ('1'..='9').contains(&it));
    let stated = reading.mark.or(reading.grade.map(Grade::is_bad));
    !(is_zero || is_placeholder(text) || (text.contains(['-', '/']) && is_no_date(text)))
        && stated.or_else(|| yes_or_no("", text)) != Some(false)
}
