//! All that is wrong in a file, not only the first thing.

use std::fmt;

use interlock_record::saturating_u32;
use interlock_rules::text::FileError;
use itertools::Itertools as _;

use crate::{Cause, cause};

/// The most mistakes that are listed.
const MAX_LISTED: usize = 20;

/// Mistakes in a file that a person wrote; at least one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileErrors {
    /// The first ones, by line.
    pub listed: Vec<TableError>,
    /// How many there are beyond these.
    pub more: u64,
}

impl std::error::Error for FileErrors {}

impl fmt::Display for FileErrors {
    /// One line each.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.listed.iter().join("\n"))?;
        match self.more {
            0 => Ok(()),
            more => write!(f, "\n{more} more lines of this file are wrong"),
        }
    }
}

impl From<FileError> for FileErrors {
    fn from(error: FileError) -> Self {
        let cause = cause!(Other, text = error.message);
        TableError::new(&error.file, error.line.into(), cause).into()
    }
}

impl From<TableError> for FileErrors {
    fn from(error: TableError) -> Self {
        Self {
            listed: vec![error],
            more: 0,
        }
    }
}

/// Collects a file's mistakes while it is read on.
#[derive(Debug)]
pub struct Mistakes {
    file: String,
    found: FileErrors,
}

impl Mistakes {
    /// None so far, in this file.
    pub fn new(file: &str) -> Self {
        Self {
            file: file.to_owned(),
            found: FileErrors {
                listed: Vec::new(),
                more: 0,
            },
        }
    }

    /// Adds one that is only ever shown in English.
    pub fn add(&mut self, line: u64, message: impl Into<String>) {
        let text: String = message.into();
        self.push(line, cause!(Other, text));
    }

    /// Adds one with its type.
    pub fn push(&mut self, line: u64, cause: Cause) {
        if self.found.listed.len() < MAX_LISTED {
            self.found
                .listed
                .push(TableError::new(&self.file, line, cause));
        } else {
            self.found.more += 1;
        }
    }

    /// The value if nothing was wrong.
    ///
    /// # Errors
    /// All mistakes.
    pub fn or<T>(mut self, value: T) -> Result<T, FileErrors> {
        if self.found.listed.is_empty() {
            return Ok(value);
        }
        self.found.listed.sort_by_key(|error| error.line);
        Err(self.found)
    }
}

/// A mistake on one line of a table.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{file}:{line}: {cause}")]
pub struct TableError {
    /// The file's name as the caller gave it.
    pub file: String,
    /// The line, from 1.
    pub line: u32,
    /// What is wrong.
    pub cause: Cause,
}

impl TableError {
    /// Locates a cause.
    pub fn new(file: &str, line: u64, cause: Cause) -> Self {
        let line = saturating_u32(line);
        Self {
            file: file.to_owned(),
            line,
            cause,
        }
    }
}

impl From<TableError> for FileError {
    fn from(error: TableError) -> Self {
        Self::new(&error.file, error.line, error.cause.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_mistakes_are_listed_and_the_rest_counted() {
        assert_eq!(Mistakes::new("a").or(1), Ok(1));
        let mut mistakes = Mistakes::new("a.csv");
        mistakes.add(9, "late");
        (2..30).for_each(|line| mistakes.add(line, "bad"));
        let text = mistakes.or(1).expect_err("29 mistakes").to_string();
        assert!(text.starts_with("a.csv:2: bad\na.csv:3: bad\n"), "{text}");
        assert!(
            text.ends_with("a.csv:20: bad\n9 more lines of this file are wrong"),
            "{text}"
        );
    }
}
