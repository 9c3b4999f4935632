//! Turns a cause into messages, for the command line and for pages.

use std::fmt;

use interlock_i18n::{CauseKind, Language, Message, diagnostic, msg};
use jiff::tz::TimeZone;

use super::{Cause, Clause, Content, Detail, Place};
use crate::mask_identifiers;

/// What causes have in common that differ only in values such as times, lines and cells.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct CauseClass(Vec<(Place, Message)>);

impl Cause {
    /// The text for the command line, with details and advice. Times are in `zone`.
    pub fn text(&self, language: Language, zone: &TimeZone) -> String {
        self.message(zone).text_with_advice(language)
    }

    /// The message behind [`Self::text`].
    pub fn message(&self, zone: &TimeZone) -> Message {
        // A node's remarks are joined as in its own sentence.
        let runs = self
            .clauses()
            .chunk_by(|one, other| one.kind == CauseKind::Node && other.kind == CauseKind::Node);
        let runs = runs.filter_map(|run| {
            let clauses = run.iter().filter_map(|it| it.labelled(zone));
            Message::list(clauses, msg!(separator_remarks))
        });
        let Some(text) = Message::list(runs, msg!(separator_semicolon)) else {
            return Message::verbatim("");
        };
        self.details.iter().fold(text, |text, detail| match detail {
            Detail::Cell(label) => msg!(labelled, label, text),
            Detail::Cells(one, other) => msg!(detail_cells, one, other, text),
            Detail::Customer(reference) => msg!(detail_customer, reference, text),
            Detail::Sheet(name) => msg!(detail_sheet, name, text),
            Detail::Value(value) => msg!(detail_value, text, value),
            Detail::Advice(remedy) => msg!(with_remedy, text, remedy = **remedy),
        })
    }

    /// What a page shows: each statement with its place, without details, and with identifiers masked.
    pub fn statements(&self, zone: &TimeZone) -> Vec<(&Place, Message)> {
        let statements = self.clauses().iter().filter_map(|clause| {
            let mut message = clause.message(zone)?;
            // Titles, captions and the names of sheets come from the file.
            if matches!(clause.content, Content::Entry(_)) {
                message = message.map_verbatim(&mask_identifiers);
            }
            Some((&clause.place, message))
        });
        statements.collect()
    }

    /// Its kinds or codes, their places, and the arguments that select a wording.
    pub fn class(&self) -> CauseClass {
        let statements = self.clauses().iter().filter_map(|clause| {
            let message = match (clause.kind, &clause.content) {
                // A sentence from elsewhere has nothing else by which it could be told from another.
                (CauseKind::Node | CauseKind::Other, Content::Entry(sentence)) => sentence.clone(),
                _ => clause.message(&TimeZone::UTC)?.map_verbatim(&only_api_name),
            };
            Some((clause.place.clone(), message))
        });
        CauseClass(statements.collect())
    }
}

impl Clause {
    fn message(&self, zone: &TimeZone) -> Option<Message> {
        match &self.content {
            Content::Entry(entry) => Some(entry.clone()),
            // A time at the end of the calendar cannot be moved to another zone.
            Content::Diagnostic(code, args) => {
                diagnostic(*code, args, zone).or_else(|| diagnostic(*code, args, &TimeZone::UTC))
            }
        }
    }

    fn labelled(&self, zone: &TimeZone) -> Option<Message> {
        let text = self.message(zone)?;
        Some(match &self.place {
            Place::Column(label) => msg!(labelled, label, text),
            Place::Lines(lines) => msg!(labelled, label = **lines, text),
            Place::Whole | Place::Identifier(_) | Place::Cell(_) | Place::Pair(..) => text,
        })
    }
}

/// An argument such as `SAME_TIME` as it is, and nothing of any other.
fn only_api_name(argument: &str) -> String {
    let is_name = argument
        .bytes()
        .all(|it| it.is_ascii_uppercase() || it == b'_');
    if is_name {
        argument.to_owned()
    } else {
        String::new()
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Language::English, &TimeZone::UTC))
    }
}

impl std::error::Error for Cause {}

impl From<Cause> for String {
    fn from(cause: Cause) -> Self {
        cause.to_string()
    }
}
