//! One column of a file: its field, and the meaning of each of its values.

mod load;

use std::collections::HashMap;

use interlock_tables::{Cause, ColumnUsage, FileColumn, column_id_type, folded, is_placeholder};

use super::cell::{Label, Title};
use crate::code::{BLANK, CellReading, CodeMeaning, Codes};
use crate::field::{Field, Qualifier, Qualifiers};
use crate::notation::Unit;
use crate::status::is_harmless;
use crate::vocabulary::hints::{self, Hints};
use crate::{Kind, Map, Status};

#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts")]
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
    pub hints: Hints,
    /// Whether a row of data has anything in it.
    pub is_filled: bool,
    /// The current row's cell.
    pub value: CurrentCell,
    /// A second field that its qualifiers imply.
    implied: Option<Label>,
    /// Whether it is not read, and a draft looks for a check that its values could serve.
    may_be_check: bool,
    choices: Vec<&'static str>,
    is_confirmed: bool,
    remembered: HashMap<String, (CellReading, Option<usize>)>,
}

/// A code in a file.
#[derive(Debug)]
pub(crate) struct FileCode {
    pub text: String,
    pub rows: u64,
    /// The line of the first of them.
    pub line: u64,
    /// What the map says, or else the vocabulary.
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

/// A column's surroundings, and the parts of the map that are about it.
pub(super) struct ColumnContext<'a> {
    pub kind: Kind,
    pub map: &'a Map,
    pub titles: &'a [&'a str],
    pub index: usize,
    pub codes: Option<&'a Codes>,
    pub unit: Option<Unit>,
}

impl Column {
    pub(super) fn new(place: FileColumn, context: &ColumnContext<'_>) -> Self {
        let ColumnContext {
            kind,
            map,
            titles,
            index,
            ..
        } = *context;
        let is_confirmed = map.is_confirmed();
        let hints = Hints::new(titles, index);

        // With a confirmed map, the vocabulary gets no title.
        let title = if is_confirmed { "" } else { titles[index] };
        let unit = context.unit.or_else(|| hints::unit(title));
        let entry = place.named_by.as_ref().and_then(|it| map.columns.get(it));
        let stated: Option<Qualifiers> = entry
            .filter(|it| is_confirmed || it.contains(','))
            .and_then(|it| it.parse().ok());
        let label = |field| Label {
            field,
            qualifiers: stated.unwrap_or_else(|| hints::qualifiers(field, title, titles)),
            unit: unit.or(map.amount_unit()),
            rough_multiple: hints::multiple(title).unwrap_or(1),
            notation: map.notation(),
            title: Title(place.title.as_str().into()),
        };

        let field = if let ColumnUsage::Read(name) = place.usage {
            Field::named(name)
        } else {
            None
        };
        let field = field.map(|it| hints::in_context(it, title, titles));

        let is_interest = field == Some(Field::Remaining)
            && label(Field::Remaining).qualifiers.has(Qualifier::Interest);
        let implied = is_interest.then(|| label(Field::Interest));

        let choices = field.map(Field::codes).unwrap_or_default();
        let (codes, misfits) = map
            .codes_of(field, context.codes)
            .into_iter()
            .partition(|it| choices.contains(&it.1.code));
        Self {
            label: field.map(label),
            is_identifier: matches!(place.usage, ColumnUsage::Read(name) if column_id_type(name).is_some()),
            has_bvns: stated.is_some_and(|it| it.has(Qualifier::Bvn)),
            may_be_check: place.usage == ColumnUsage::Unread && kind != Kind::Customers,
            misfits,
            place,
            unit,
            codes,
            hints,
            implied,
            choices,
            is_confirmed,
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
    pub(crate) fn read_as(&self) -> Option<&'static str> {
        let ColumnUsage::Read(name) = self.place.usage else {
            return None;
        };
        Some(self.field().map_or(name, Field::name))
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
        let may_be_code = move |it: &FileCode| {
            are_few
                && (it.rows > 1
                    || it.text.bytes().filter(u8::is_ascii_digit).count() < PHONE_DIGITS)
        };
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
