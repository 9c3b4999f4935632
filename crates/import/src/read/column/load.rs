//! Reads a column's cell in each row, and looks up what it means.

use interlock_record::{Measure, find_identifier};
use interlock_tables::{Formatted, Row, has_digit, is_moment, is_no_date, is_placeholder, term};

use super::{Column, CurrentCell, FileCode};
use crate::map::{
    BLANK, CellReading, CodeMeaning, Field, Qualifier, REFUSE, is_figure, is_foreign_date, look_up,
    look_up_phrases,
};
use crate::read::cell::{Cell, Label};
use crate::read::prose::remarks;
use crate::read::status::MAX_CODE_CHARS;

/// How many codes of a column are listed, besides those that the map has.
const MAX_NEW_CODES: usize = 100;
/// How many other values of a column are remembered with their meaning.
const MAX_REMEMBERED: usize = 1_000;

impl Column {
    /// Moves on to a row, in which its place is `index`.
    pub(in crate::read) fn load(&mut self, row: &Row<'_>, index: usize) {
        let Some(label) = &self.label else { return };
        let field = label.field;
        let is_number = self.is_sum() || field.is_days();
        let text = if field == Field::Remark {
            row.prose_at(index)
        } else if is_number && let Some(Formatted::Code(digits)) = row.formatted_at(index) {
            Ok(digits.clone())
        } else if is_number && let Some(plain) = label.notation.without_exponent(row.cell(index)) {
            Ok(plain)
        } else if field.is_date() {
            let text = row.text_at(index);
            text.map(|it| row.in_usual_calendar(it.unwrap_or_default()))
        } else if field.is_key() {
            row.key_at(index).map(Option::unwrap_or_default)
        } else {
            row.text_at(index).map(Option::unwrap_or_default)
        };
        self.value = match text {
            Ok(text) if !self.is_empty(field, &text) => self.value_of(field, text),
            Ok(_) if matches!(field, Field::Status | Field::Role) => {
                self.value_of(field, BLANK.to_owned())
            }
            Ok(_) => CurrentCell::default(),
            Err(cause) => CurrentCell {
                damage: Some(Box::new(cause)),
                ..CurrentCell::default()
            },
        };
    }

    fn value_of(&mut self, field: Field, text: String) -> CurrentCell {
        let (reading, code) = self.resolve(field, &text);
        // Until a map says otherwise, a code such as `-` is an empty cell.
        let says_nothing = !self.choices.is_empty()
            && reading.measure.is_none()
            && is_placeholder(&text)
            && (!code.is_some_and(|it| self.seen[it].is_in_map)
                || reading.meaning == self.default_meaning(&text));
        if says_nothing {
            CurrentCell {
                code,
                ..CurrentCell::default()
            }
        } else {
            CurrentCell {
                text,
                reading,
                damage: None,
                code,
            }
        }
    }

    /// Takes a buyer's cell for a name, which needs no code, unless it already has a meaning.
    pub(in crate::read) fn accept_buyer(&mut self) {
        let CurrentCell { text, reading, .. } = &self.value;
        let is_name = self.field() == Some(Field::Buyer)
            && reading.mark.is_none()
            && !is_placeholder(text)
            && look_up(&self.codes, text).is_none();
        if is_name {
            self.value.reading = CellReading::default();
            self.value.code = None;
        }
    }

    /// The current cell, once for each field that it has.
    pub(crate) fn cells(&self) -> impl Iterator<Item = Cell<'_>> {
        let CurrentCell { text, reading, .. } = &self.value;
        let labels = self.label.iter().chain(&self.implied);
        labels
            .filter(|it| !text.is_empty() || it.field == Field::Instalment)
            .map(|label| Cell {
                text,
                reading,
                label,
            })
    }

    fn is_empty(&self, field: Field, text: &str) -> bool {
        if text.is_empty() {
            return true;
        }
        if !is_placeholder(text) {
            return false;
        }

        // A word such as `none` can be a measure, or the name of a group.
        let is_word = match field {
            Field::Group => {
                !text.eq_ignore_ascii_case("null")
                    && text.bytes().all(|it| it.is_ascii_alphanumeric())
            }
            Field::Status | Field::Role => !["null", "\\n"]
                .iter()
                .any(|it| text.eq_ignore_ascii_case(it)),
            Field::Measure => term::<Measure>(text).is_ok(),
            _ if field.is_key() => false,
            // A question mark does not mean no, or zero.
            _ => text.contains('?'),
        };
        !is_word && look_up(&self.codes, text).is_none()
    }

    /// The meaning of a value, and its index among the codes. Each distinct value is looked up once.
    fn resolve(&mut self, field: Field, text: &str) -> (CellReading, Option<usize>) {
        let is_plain_sum =
            || self.is_sum() && self.codes.is_empty() && is_figure(text) && !self.is_code(text);
        if self.choices.is_empty() || is_plain_sum() {
            return Default::default();
        }

        if let Some(known) = self.remembered.get(text) {
            return *known;
        }
        let resolved = match field {
            Field::Remark => (self.remark(text), None),
            _ => self.look_up(field, text),
        };
        if resolved.1.is_some() || self.remembered.len() < MAX_REMEMBERED {
            self.remembered.insert(text.to_owned(), resolved);
        }
        resolved
    }

    fn remark(&self, text: &str) -> CellReading {
        let has_words = self
            .label
            .as_ref()
            .is_some_and(|it| it.qualifiers.has(Qualifier::UsualWords));
        match look_up_phrases(&self.codes, text) {
            Some(reading) => reading,
            None if has_words => remarks::reading(text),
            None => CellReading::default(),
        }
    }

    fn look_up(&mut self, field: Field, text: &str) -> (CellReading, Option<usize>) {
        let stated = look_up(&self.codes, text);
        let guess = self.guess.map(|guess| guess(&self.place, field, text));
        if stated.is_none() && !self.is_code(text) {
            return (guess.unwrap_or_default(), None);
        }

        // A draft's entry only records the guess.
        let answer = stated.filter(|it| Some(*it) != guess.and_then(|it| it.in_map(field)));
        let mut reading = answer.map(CellReading::of).or(guess).unwrap_or_default();
        let is_in_map = stated.is_some();
        // A buyer's cell that means yes is a name, not a mark.
        reading
            .mark
            .take_if(|it| *it && field == Field::Buyer && answer.is_some());

        let may_be_code =
            || text.chars().count() <= MAX_CODE_CHARS && find_identifier(text).is_none();
        let has_room = self.seen.len() < self.codes.len() + MAX_NEW_CODES;
        let index = (has_room && (is_in_map || may_be_code())).then(|| {
            self.seen.push(FileCode {
                text: text.to_owned(),
                rows: 0,
                line: u64::MAX,
                reading,
                is_in_map,
            });
            self.seen.len() - 1
        });

        // A value that no draft can list must not be guessed either.
        let is_unlisted = index.is_none() && self.default_meaning(text).is_none();
        if !is_in_map && (guess.is_none() || is_unlisted) {
            return (CellReading::of(CodeMeaning::of(REFUSE)), index);
        }
        (reading, index)
    }

    /// Whether a value needs a meaning. Some fields take numbers or dates as well as codes.
    fn is_code(&self, text: &str) -> bool {
        let Some(Label {
            field, qualifiers, ..
        }) = self.label
        else {
            return false;
        };

        let is_mark = qualifiers.has(Qualifier::Mark) || qualifiers.has(Qualifier::Overdue);
        let is_date = || {
            is_moment(text)
                || (text.len() > "0.00".len() && is_no_date(text))
                || is_foreign_date(text)
        };

        match field {
            _ if self.choices.is_empty() => false,
            Field::ClosedAt => !has_digit(text),
            // The names of customers must not reach a map.
            Field::Buyer if qualifiers.has(Qualifier::OrCustomer) => {
                text.bytes().all(|it| it.is_ascii_graphic())
            }
            // A band that begins at zero may or may not mean arrears.
            Field::Arrears if !is_mark => {
                !has_digit(text) || ["0-", "0~", "<"].iter().any(|it| text.starts_with(it))
            }
            _ if qualifiers.has(Qualifier::Amount) || qualifiers.has(Qualifier::Count) => {
                !has_digit(text)
            }
            _ if field.is_event() => !is_date(),
            _ => true,
        }
    }
}
