//! What a person can say about a file.

use crate::{CodeMeaning, Setting, TermKind};

/// An answer, for [`Map::answer`](crate::Map::answer).
#[derive(Debug, Clone)]
pub enum Answer {
    /// The sheets to read.
    Sheets(Vec<String>),
    /// Titles, each with the name of its column or `ignore`.
    Columns(Vec<(String, &'static str)>),
    /// What a month, a caption or a symbol means.
    Term {
        /// Which of them it is.
        kind: TermKind,
        /// Its key.
        text: String,
        /// One of the kind's choices.
        meaning: &'static str,
    },
    /// What a value of any coded column means.
    Code {
        /// The column's title.
        title: String,
        /// The value.
        value: String,
        /// Its meaning.
        meaning: CodeMeaning,
    },
    /// The value of a setting.
    Setting(Setting, String),
    /// The unit of one column's amounts.
    Unit {
        /// The column's title.
        title: String,
        /// A whole number, or `unknown`.
        unit: String,
    },
}
