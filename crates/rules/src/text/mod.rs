//! Reading files that people write: errors that say where and what was expected.

mod toml_limits;
mod toml_walk;

use std::fmt;

pub use toml_limits::check_toml_limits;
pub use toml_walk::{Item, Table, parse_toml};

/// A mistake in a file that a person wrote.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub struct FileError {
    /// The file's name as the caller gave it.
    pub file: String,
    /// The line, from 1.
    pub line: u32,
    /// What is wrong, and what was expected.
    pub message: String,
    /// The TOML setting that it is about, such as `trust.default`; empty if there is none.
    pub setting: Box<str>,
    /// The type of mistake, for callers that word it themselves.
    pub fault: SettingFault,
}

/// What is wrong with a setting in a TOML file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names are the descriptions")]
pub enum SettingFault {
    Syntax,
    Missing,
    UnknownKey,
    NotInRange { min: u64, max: u64 },
    NotBoolean,
    NotText,
    NotList,
    NotDuration,
    OverLimit,
    RepeatedEntry,
    NeedsNewerVersion,
    DaysNotRising,
    StepsOutOfOrder,
    EmptyRule,
    Other,
}

impl FileError {
    /// A mistake that is about no particular setting.
    pub fn new(file: &str, line: u32, message: String) -> Self {
        let file = file.to_owned();
        Self {
            file,
            line,
            message,
            setting: Box::default(),
            fault: SettingFault::Other,
        }
    }

    /// Sets the type of mistake.
    #[must_use]
    pub fn with(self, fault: SettingFault) -> Self {
        Self { fault, ..self }
    }
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.message)
    }
}

/// At most this many characters of what was found are repeated in an error.
const MAX_QUOTED_CHARS: usize = 60;

/// `text` in quotes, cut where it is long.
pub fn quoted(text: &str) -> String {
    if text.chars().count() <= MAX_QUOTED_CHARS {
        return format!("{text:?}");
    }
    let cut: String = text.chars().take(MAX_QUOTED_CHARS).collect();
    format!("{cut:?}...")
}
