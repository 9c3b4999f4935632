//! Rewords why a file or a row is not accepted.
//!
//! The libraries and the node give English sentences, which name options of the command line. The
//! common ones are recognised here by a phrase; any other is shown as it is, with identifiers masked.

mod phrases;

use interlock_i18n::{Message, msg};
use interlock_import::{Error, Kind};
use interlock_tables::mask_identifiers;

use self::phrases::{NOT_DATA, OF_CELLS, OF_TITLES, PHRASES, WAITING};
use super::check::shown;
use super::field;

/// A cause without what is particular to one row, so that rows can be grouped by it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Cause {
    Known(&'static str, Place),
    /// The titles of two cells that disagree.
    Contradiction(String, String),
    Waiting(Option<Box<Self>>),
    Other(String),
}

/// The column that a cause is about.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Place {
    Row,
    Field(&'static str),
    Title(String),
}

/// Why a whole file is not accepted.
pub(super) fn of_file(error: &Error) -> Vec<Message> {
    let Error::File(errors) = error else {
        return vec![msg!(ui_import_problem, problem = "FAILED")];
    };
    errors.listed.iter().map(|it| Cause::of(&it.message).message()).collect()
}

impl Cause {
    pub(super) fn of(text: &str) -> Self {
        if let Some(rest) = text.strip_prefix(WAITING) {
            return Self::Waiting(rest.strip_prefix("; ").map(|it| Box::new(Self::of(it))));
        }
        if NOT_DATA.contains(&text) {
            return Self::Known("NOT_DATA", Place::Row);
        }
        if let Some((one, other)) = text.split_once("\" contradicts ") {
            return Self::Contradiction(title_of(one), title_of(other));
        }
        // The summary of an empty file also lists its gaps.
        let text = text.split_inclusive("got none").next().unwrap_or(text);
        let found = PHRASES.iter().find_map(|(code, phrases)| {
            phrases.iter().find_map(|phrase| Some((*code, text.find(phrase)?)))
        });
        match found {
            Some((code, _)) if OF_CELLS.contains(&code) => {
                // A warning for many rows names only the title.
                let named = text.split(": this is ").next().unwrap_or(text);
                Self::Known(code, Place::Title(title_of(named)))
            }
            Some(("LENGTH", at)) if text.contains(" for China") => {
                Self::Known("CHINESE_LENGTH", Place::of("LENGTH", &text[..at]))
            }
            // The date is what the person needs to see.
            Some((code @ ("LIST_DATE" | "CAPTION_DATE"), at)) => {
                Self::Known(code, Place::Title(shown(text[..at].trim())))
            }
            Some((code, at)) => Self::Known(code, Place::of(code, &text[..at])),
            None => Self::Other(mask_identifiers(text)),
        }
    }

    /// Whether a note on the whole file says something that its rows and figures do not.
    pub(super) fn is_news(&self) -> bool {
        !matches!(self, Self::Known("", _))
    }

    pub(super) const fn is_waiting(&self) -> bool {
        matches!(self, Self::Waiting(_))
    }

    pub(super) fn message(&self) -> Message {
        match self {
            Self::Known(cause, place) => {
                let value = msg!(ui_import_cause, cause);
                match place {
                    Place::Row => value,
                    Place::Field(name) => msg!(ui_import_pair, name = field(name), value),
                    Place::Title(name) => msg!(ui_import_pair, name, value),
                }
            }
            Self::Contradiction(one, other) => msg!(ui_import_contradiction, one, other),
            Self::Waiting(warning) => {
                let warning = warning.as_ref().map(|it| it.message());
                msg!(ui_import_waiting, warning)
            }
            Self::Other(text) => Message::verbatim(text),
        }
    }
}

/// The title in a text that begins like `逾期天数 "0"`, after any customer's reference.
fn title_of(text: &str) -> String {
    let before = text.split(" \"").next().unwrap_or_default();
    shown(before.rsplit(": ").next().unwrap_or_default())
}

impl Place {
    /// `before` is what precedes the phrase, such as `customer C-1: PHONE: expected 11 digits, `.
    fn of(code: &str, before: &str) -> Self {
        let Some((labels, _)) = before.rsplit_once(": ") else { return Self::Row };
        let mut columns =
            [Kind::Loans, Kind::Customers, Kind::Activity].into_iter().flat_map(Kind::columns);
        match columns.find(|it| labels.split(": ").any(|label| label.eq_ignore_ascii_case(it.name)))
        {
            Some(column) => Self::Field(column.name),
            None if OF_TITLES.contains(&code) => {
                let title = labels.split(": ").find(|it| !it.starts_with("customer "));
                title.map_or(Self::Row, |title| Self::Title(shown(title)))
            }
            None => Self::Row,
        }
    }
}

#[cfg(test)]
mod tests;
