//! One column of a file: its field, and the meaning of each of its values.

use std::collections::HashMap;

use interlock_tables::{Place, Row, Usage, UtcOffset, clean, is_no_date, is_placeholder, moment};

use super::cell::{Cell, Label, Title};
use crate::code::{CellReading, Codes, Meaning, REFUSE, look_up};
use crate::field::{Field, Qualifier, Qualifiers};
use crate::notation::{DateOrder, Unit};
use crate::status::is_harmless;
use crate::vocabulary::hints::{self, Hints};
use crate::vocabulary::values;
use crate::{Kind, Map, Status};

/// How many codes of a column are listed, besides those that the map has.
const MAX_NEW_CODES: usize = 100;
/// How many other values of a column are remembered with their meaning.
const MAX_REMEMBERED: usize = 1_000;
/// The fields that single values can have in a column that is not read.
const OF_VALUES: [Field; 9] = [
    Field::Role,
    Field::Classification,
    Field::PaidByOther,
    Field::NotGranted,
    Field::Extended,
    Field::Arrears,
    Field::Owed,
    Field::Interest,
    Field::Currency,
];

#[derive(Debug)]
pub(crate) struct Column {
    pub place: Place,
    /// Set if it is read, unless it holds identifiers.
    pub label: Option<Label>,
    /// Its own unit, as opposed to that of the whole file.
    pub unit: Option<Unit>,
    /// What the map says about its values.
    pub codes: Codes,
    /// The codes that its cells have had.
    pub seen: Vec<FileCode>,
    pub hints: Hints,
    /// Whether a row of data has anything in it.
    pub is_filled: bool,
    /// The current row's cell.
    pub value: Value,
    /// The checks that its title implies, and those that its values may.
    implied: Vec<Label>,
    possible: Vec<Label>,
    choices: Vec<&'static str>,
    is_confirmed: bool,
    remembered: HashMap<String, (CellReading, Option<usize>)>,
}

/// A code in a file.
#[derive(Debug)]
pub(crate) struct FileCode {
    pub text: String,
    pub rows: u64,
    /// What the map says, or else the vocabulary.
    pub reading: CellReading,
    pub is_in_map: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Value {
    pub text: String,
    pub reading: CellReading,
    pub(super) damage: Option<String>,
    /// Its index in [`Column::seen`].
    pub(super) code: Option<usize>,
}

/// A column's surroundings, and the parts of the map that are about it.
pub(super) struct Context<'a> {
    pub kind: Kind,
    pub map: &'a Map,
    pub titles: &'a [&'a str],
    pub index: usize,
    pub codes: Option<&'a Codes>,
    pub unit: Option<Unit>,
}

impl Column {
    pub(super) fn new(place: Place, context: &Context<'_>) -> Self {
        let Context { kind, map, titles, index, .. } = *context;
        let (is_confirmed, hints) = (map.is_confirmed(), Hints::new(titles, index));
        // With a confirmed map, the vocabulary gets no title.
        let title = if is_confirmed { "" } else { titles[index] };
        let unit = context.unit.or_else(|| hints::unit(title));
        let entry = place.named_by.as_ref().and_then(|it| map.columns.get(it));
        let stated = entry.and_then(|it| it.parse().ok()).filter(|it| *it != Qualifiers::default());
        let label = |field| Label {
            field,
            qualifiers: stated.unwrap_or_else(|| hints::qualifiers(field, title, titles)),
            unit: unit.or(map.amount_unit()),
            rough_multiple: hints::multiple(title).unwrap_or(1),
            notation: map.notation(),
            title: Title(place.title.as_str().into()),
            phone_beside: Title(hints.phone.as_deref().unwrap_or_default().into()),
        };
        let field = if let Usage::Read(name) = place.usage { Field::named(name) } else { None };
        let field = field.map(|it| hints::in_context(it, title, titles));
        let (mut implied, mut possible) = (Vec::new(), Vec::new());
        if place.usage == Usage::Unread && kind != Kind::Customers {
            implied.extend(hints.fields.iter().copied().map(label));
            possible.extend(OF_VALUES.map(label));
        }
        if field == Some(Field::Remaining)
            && label(Field::Remaining).qualifiers.has(Qualifier::Interest)
        {
            implied.push(label(Field::Interest));
        }
        if kind == Kind::Loans && hints::is_loan_size(title) {
            implied.push(Label {
                unit: hints::multiple(title).map(Unit::Times),
                ..label(Field::LoanSize)
            });
        }
        let choices = field.map(Field::codes).unwrap_or_default();
        let mut codes = map.codes_of(field, context.codes);
        codes.retain(|_, it| choices.contains(&it.code));
        Self {
            label: field.map(label),
            place,
            unit,
            codes,
            hints,
            implied,
            possible,
            choices,
            is_confirmed,
            seen: Vec::new(),
            is_filled: false,
            value: Value::default(),
            remembered: HashMap::new(),
        }
    }

    pub(crate) fn field(&self) -> Option<Field> {
        self.label.as_ref().map(|it| it.field)
    }

    /// The name of its field or identifier.
    pub(crate) fn read_as(&self) -> Option<&'static str> {
        let Usage::Read(name) = self.place.usage else { return None };
        Some(self.field().map_or(name, Field::name))
    }

    /// Whether it is neither read nor ignored, and has a title or a value.
    pub(crate) fn is_unread(&self) -> bool {
        matches!(self.place.usage, Usage::Unread | Usage::Unlisted)
            && (self.is_filled || !self.place.title.is_empty())
    }

    pub(crate) fn is_sum(&self) -> bool {
        self.label.as_ref().is_some_and(|it| it.field.is_sum(it.qualifiers))
    }

    /// The codes in its rows of data.
    pub(crate) fn used_codes(&self) -> impl Iterator<Item = &FileCode> {
        self.seen.iter().filter(|it| it.rows > 0)
    }

    /// Whether a status or a role has no meaning, so that its rows are refused.
    pub(crate) fn is_unknown(&self, code: &FileCode) -> bool {
        matches!(self.field(), Some(Field::Status | Field::Role))
            && !code.is_in_map
            && !is_placeholder(&code.text)
            && code.reading.status.is_none()
            && code.reading.role.is_none()
    }

    /// Moves on to a row, whose cell at `index` is `raw`.
    pub(super) fn load(&mut self, row: &Row<'_>, index: usize, raw: &str) {
        let text = match self.field() {
            None if self.implied.is_empty() && self.possible.is_empty() => return,
            // Remarks may be long, and have several lines.
            None | Some(Field::Remark) => Ok(clean(raw).into_owned()),
            Some(_) => row.text_at(index).map(Option::unwrap_or_default),
        };
        self.value = match text {
            Ok(text) if self.is_empty(&text) => Value::default(),
            Ok(text) => {
                let (reading, code) = self.resolve(&text);
                // Until a map says otherwise, a status or role such as `-` is none.
                let is_blank = matches!(self.field(), Some(Field::Status | Field::Role))
                    && reading.meaning.is_none()
                    && is_placeholder(&text);
                Value {
                    text: if is_blank { String::new() } else { text },
                    reading,
                    damage: None,
                    code,
                }
            }
            Err(cause) => Value { damage: Some(cause), ..Value::default() },
        };
    }

    /// The current cell, once for each field that it has.
    pub(crate) fn cells(&self) -> impl Iterator<Item = Cell<'_>> {
        let Value { text, reading, .. } = &self.value;
        let of_value =
            reading.field.and_then(|field| self.possible.iter().find(|it| it.field == field));
        let labels = self.label.iter().chain(&self.implied).chain(of_value);
        labels
            .filter(|it| {
                !text.is_empty() || matches!(it.field, Field::Unexplained | Field::Instalment)
            })
            .map(|label| Cell { text, reading, label })
    }

    fn is_empty(&self, text: &str) -> bool {
        let Some(field) = self.field().filter(|_| !text.is_empty() && is_placeholder(text)) else {
            return text.is_empty();
        };
        // A word such as `none` can be a measure, or the name of a group.
        let is_word = match field {
            Field::Group => {
                !text.eq_ignore_ascii_case("null")
                    && text.bytes().all(|it| it.is_ascii_alphanumeric())
            }
            Field::Status | Field::Role => {
                !["null", "\\n"].iter().any(|it| text.eq_ignore_ascii_case(it))
            }
            Field::Measure => values::of_recognised(field, &self.hints, text).measure.is_some(),
            _ => false,
        };
        !is_word && look_up(&self.codes, text).is_none()
    }

    /// The meaning of a value, and its index among the codes. Each distinct value is looked up once.
    fn resolve(&mut self, text: &str) -> (CellReading, Option<usize>) {
        let is_figure = || {
            text.len() > 1
                && text.starts_with(|it: char| it.is_ascii_digit())
                && text.bytes().all(|it| it.is_ascii_digit() || b",.".contains(&it))
        };
        let text = match self.field() {
            // Any number says the same as any other here.
            None if is_figure() && !self.hints.tells_numbers_apart() => "10",
            None | Some(Field::Remark | Field::Buyer) => text,
            Some(_) if self.choices.is_empty() => return Default::default(),
            Some(_)
                if self.is_sum() && self.codes.is_empty() && is_figure() && !self.is_code(text) =>
            {
                return Default::default();
            }
            Some(_) => text,
        };
        if let Some(known) = self.remembered.get(text) {
            return *known;
        }
        let resolved = match self.field() {
            Some(field) => self.look_up(field, text),
            None => (values::of_unread(&self.hints, text), None),
        };
        if resolved.1.is_some() || self.remembered.len() < MAX_REMEMBERED {
            self.remembered.insert(text.to_owned(), resolved);
        }
        resolved
    }

    fn look_up(&mut self, field: Field, text: &str) -> (CellReading, Option<usize>) {
        let stated = look_up(&self.codes, text);
        if stated.is_none() && !self.is_code(text) {
            let reading = if self.is_confirmed {
                values::of_free_text(field, text)
            } else {
                self.guess(field, text)
            };
            return (reading, None);
        }
        let guess = self.guess(field, text);
        // A draft's entry only records the guess.
        let answer = stated.filter(|_| self.is_confirmed || stated != guess.in_map(field));
        let (reading, is_in_map) = (answer.map_or(guess, CellReading::of), stated.is_some());
        let has_room = self.seen.len() < self.codes.len() + MAX_NEW_CODES;
        let index = (has_room && (is_in_map || is_harmless(text))).then(|| {
            self.seen.push(FileCode { text: text.to_owned(), rows: 0, reading, is_in_map });
            self.seen.len() - 1
        });
        (
            if self.is_confirmed && !is_in_map {
                CellReading::of(Meaning::of(REFUSE))
            } else {
                reading
            },
            index,
        )
    }

    fn guess(&self, field: Field, text: &str) -> CellReading {
        let reading = match self.place.named_by {
            Some(_) => values::of_assigned(field, &self.hints, text),
            None => values::of_recognised(field, &self.hints, text),
        };
        // Under our own title, our own codes need no map. To a collector, SKIP is a debtor who has vanished.
        let is_own =
            self.place.title == field.name() && ![REFUSE, Status::Skip.name()].contains(&text);
        match self.choices.iter().find(|it| is_own && **it == text) {
            Some(own) if reading.in_map(field).is_none() => CellReading::of(Meaning::of(own)),
            _ => reading,
        }
    }

    /// Whether a value needs a meaning. Some fields take numbers or dates as well as codes.
    fn is_code(&self, text: &str) -> bool {
        let Some(Label { field, qualifiers, .. }) = self.label else { return false };
        let has_digit = text.contains(|it: char| it.is_ascii_digit());
        let is_mark = qualifiers.has(Qualifier::Mark) || qualifiers.has(Qualifier::Overdue);
        let is_date = || {
            moment(text, UtcOffset::default()).is_ok()
                || (text.len() > "0.00".len() && is_no_date(text))
                || DateOrder::ALL.iter().any(|it| it.rewrite(text).is_some())
        };
        match field {
            _ if self.choices.is_empty() => false,
            Field::ClosedAt => !has_digit,
            // A band that begins at zero may or may not mean arrears.
            Field::Arrears if !is_mark => {
                !has_digit || ["0-", "0~", "<"].iter().any(|it| text.starts_with(it))
            }
            _ if qualifiers.has(Qualifier::Amount) || qualifiers.has(Qualifier::Count) => {
                !has_digit
            }
            _ if field.is_event() => !is_date(),
            _ => true,
        }
    }
}
