//! Words for staff why a file or a row is not accepted.
//!
//! The English sentence of a cause names options of the command line, so its class selects a text
//! from the catalogue. An unknown remark of a node is shown as it is, with identifiers masked.

mod node;

use interlock_i18n::{Message, msg};
use interlock_import::{Error, Kind};
use interlock_tables::{Cause, CauseClass, CauseKind, Place, mask_identifiers};

use super::check::shown;
use super::field;

/// A cause without what is particular to one row, so that rows can be grouped by it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Wording {
    /// The text, and the column that it is about.
    Known(Message, Option<Message>),
    /// The titles of two cells that disagree.
    Contradiction(String, String),
    Waiting(Option<Box<Self>>),
    Other(String),
}

/// Why a whole file is not accepted.
pub(super) fn of_file(error: &Error) -> Vec<Message> {
    let Error::File(errors) = error else {
        return vec![msg!(ui_import_problem, problem = "FAILED")];
    };
    errors.listed.iter().map(|it| message(&it.cause)).collect()
}

pub(super) fn message(cause: &Cause) -> Message {
    Wording::of(&cause.class, cause).message()
}

impl Wording {
    pub(super) fn of(class: &CauseClass, sentence: &str) -> Self {
        if class.is_waiting {
            let warning = sentence
                .split_once("; ")
                .map(|(_, rest)| Self::of_part(class, rest));
            return Self::Waiting(warning.map(Box::new));
        }
        Self::of_part(class, sentence)
    }

    fn of_part(class: &CauseClass, sentence: &str) -> Self {
        if let Some(code) = class.node_code
            && let Some(text) = node::wording(class.kind, code, sentence)
        {
            // A node names the field in a label, as in `customer C-1: PHONE: expected 11 digits`.
            return Self::Known(text, sentence.split(": ").find_map(known_field));
        }
        let column = match &class.place {
            Place::Whole | Place::Lines(_) => None,
            Place::Field(name) => known_field(name),
            Place::Column(title) => known_field(title).or(Some(Message::verbatim(shown(title)))),
            Place::Quoted(text) => Some(Message::verbatim(shown(text))),
            Place::Pair(one, other) => return Self::Contradiction(shown(one), shown(other)),
        };
        match class.kind.wording() {
            Some(text) => Self::Known(text, column),
            None => Self::Other(mask_identifiers(sentence)),
        }
    }

    pub(super) fn message(&self) -> Message {
        match self {
            Self::Known(text, None) => text.clone(),
            Self::Known(text, Some(column)) => msg!(ui_import_pair, name = *column, value = *text),
            Self::Contradiction(one, other) => msg!(ui_import_contradiction, one, other),
            Self::Waiting(warning) => {
                let warning = warning.as_ref().map(|it| it.message());
                msg!(ui_import_waiting, warning)
            }
            Self::Other(text) => Message::verbatim(text),
        }
    }
}

/// A note on the whole file and the lines that it is about, unless the counts of rows say the same.
pub(super) fn note(cause: &Cause) -> Option<(Message, Option<Message>)> {
    if cause.kind() == CauseKind::Counted {
        return None;
    }
    let wording = Wording::of(&cause.class, cause);
    // An untranslated sentence names its lines itself.
    let lines = match (&wording, &cause.class.place) {
        (Wording::Known(..), Place::Lines(lines)) => Some(Message::verbatim(&**lines)),
        _ => None,
    };
    Some((wording.message(), lines))
}

fn known_field(name: &str) -> Option<Message> {
    let mut columns = [Kind::Loans, Kind::Customers, Kind::Activity]
        .into_iter()
        .flat_map(Kind::columns);
    columns
        .find(|it| it.name.eq_ignore_ascii_case(name))
        .map(|it| field(it.name))
}

#[cfg(test)]
mod tests;
