//! One column of a file: its field, and the meaning of each of its values.

mod load;

use std::collections::HashMap;

use interlock_tables::{
    Cause, ColumnUsage, FileColumn, column_id_type, digit_count, folded, is_placeholder,
};

use super::cell::{Label, Title};
use crate::map::{
    BLANK, CellReading, CodeMeaning, Codes, ColumnMap, Field, Qualifier, Unit, ValueGuess,
};
use crate::read::status::is_harmless;
use crate::{Map, Status};

#[derive(Debug)]
pub(crate) struct Column {
    pub place: FileColumn,
    /// Set if it is read, unless it holds identifiers.
    pub label: Option<Label>,
    /// Its own unit, as opposed to that of the whole file.
    pub unit: Option<Unit>,
    /// What the map says about its values.
    pub codes: Codes,
    /// The entries among those whose meanings its field does not have.
    pub(super) misfits: Codes,
    pub(super) is_identifier: bool,
    /// Whether the map marks its identity numbers as Nigerian BVNs.
    pub(crate) has_bvns: bool,
    /// The codes that its cells have had.
    pub seen: Vec<FileCode>,
    /// Whether a row of data has anything in it.
    pub is_filled: bool,
    /// The current row's cell.
    pub value: CurrentCell,
    /// A second field that its qualifiers imply.
    implied: Option<Label>,
    choices: Vec<&'static str>,
    /// Without one, a code that the map lacks is refused.
    guess: Option<ValueGuess>,
    remembered: HashMap<String, (CellReading, Option<usize>)>,
}

/// A code in a file.
#[derive(Debug)]
pub(crate) struct FileCode {
    pub text: String,
    pub rows: u64,
    /// The line of the first of them.
    pub line: u64,
    /// What the map says, or else the guess.
    pub reading: CellReading,
    pub is_in_map: bool,
}

#[derive(Debug, Default)]
pub(crate) struct CurrentCell {
    pub text: String,
    pub reading: CellReading,
    pub(super) damage: Option<Box<Cause>>,
    /// Its index in [`Column::seen`].
    pub(super) code: Option<usize>,
}

impl Column {
    pub(super) fn new(column: ColumnMap, map: &Map) -> Self {
        let field = column.field();
        let ColumnMap {
            place,
            qualifiers,
            unit,
            codes,
            guess,
        } = column;
        let qualifiers = qualifiers.unwrap_or_default();
        let label = |field| Label {
            field,
            qualifiers,
            unit: unit.or(map.amount_unit()),
            notation: map.notation(),
            title: Title(place.title.as_str().into()),
        };
        let is_interest = field == Some(Field::Remaining) && qualifiers.has(Qualifier::Interest);

        let choices = field.map_or_default(Field::codes);
        let (codes, misfits) = map
            .codes_of(field, codes)
            .into_iter()
            .partition(|it| choices.contains(&it.1.code));
        Self {
            label: field.map(label),
            implied: is_interest.then(|| label(Field::Interest)),
            is_identifier: matches!(place.usage, ColumnUsage::Read(name) if column_id_type(name).is_some()),
            has_bvns: qualifiers.has(Qualifier::Bvn),
            misfits,
            place,
            unit,
            codes,
            choices,
            guess,
            seen: Vec::new(),
            is_filled: false,
            value: CurrentCell::default(),
            remembered: HashMap::new(),
        }
    }

    pub(crate) fn field(&self) -> Option<Field> {
        self.label.as_ref().map(|it| it.field)
    }

    /// The name of its field or identifier.
    pub(crate) const fn read_as(&self) -> Option<&'static str> {
        match self.place.usage {
            ColumnUsage::Read(name) => Some(name),
            _ => None,
        }
    }

    /// Whether it is neither read nor ignored, and has a title or a value.
    pub(crate) fn is_unread(&self) -> bool {
        matches!(
            self.place.usage,
            ColumnUsage::Unread | ColumnUsage::Unlisted
        ) && (self.is_filled || !self.place.title.is_empty())
    }

    /// Whether the days overdue may be counted from its dates. A guessed column is only a check.
    pub(crate) fn dates_arrears(&self) -> bool {
        self.field() == Some(Field::OverdueSince)
            && (self.place.named_by.is_some() || self.place.title == Field::OverdueSince.name())
    }

    pub(crate) fn is_sum(&self) -> bool {
        self.label
            .as_ref()
            .is_some_and(|it| it.field.is_sum(it.qualifiers))
    }

    /// The codes in its rows of data. Long numbers may be identifiers, so they count only if there are few, and
    /// the longest only if they recur.
    pub(crate) fn used_codes(&self) -> impl Iterator<Item = &FileCode> {
        const MAX_LONG_CODES: usize = 12;
        const PHONE_DIGITS: usize = 10;
        let is_long = |it: &&FileCode| !it.is_in_map && !is_harmless(&it.text);
        let are_few = self.seen.iter().filter(is_long).count() <= MAX_LONG_CODES;
        let may_be_code =
            move |it: &FileCode| are_few && (it.rows > 1 || digit_count(&it.text) < PHONE_DIGITS);
        self.seen
            .iter()
            .filter(move |it| it.rows > 0 && (!is_long(it) || may_be_code(it)))
    }

    /// What a code means in a file that needs no map: an empty cell says nothing, and a name is the buyer's.
    pub(crate) fn default_meaning(&self, text: &str) -> Option<CodeMeaning> {
        let code = match (self.field()?, text) {
            (Field::Status, BLANK) => Status::Running.name(),
            (Field::Role, BLANK) => "BORROWER",
            (Field::Buyer, _) if !is_placeholder(text) => "YES",
            _ => return None,
        };
        Some(CodeMeaning::of(code))
    }

    pub(crate) fn has_own_title(&self) -> bool {
        self.read_as()
            .is_some_and(|it| folded(it) == folded(&self.place.name))
    }
}
