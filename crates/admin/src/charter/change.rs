//! What changes between two versions, key by key.

use std::fmt;
use std::ops::Deref;

use interlock_rules::charter::{Charter, KeyChange};
use serde::Serialize;

use crate::times::stored_time;
use crate::wording::printable;

/// A changed key that prints as a line of a difference.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct Change(pub KeyChange);

impl Deref for Change {
    type Target = KeyChange;

    fn deref(&self) -> &KeyChange {
        &self.0
    }
}

/// What changes, in order of key.
pub fn changes(old: &Charter, new: &Charter) -> Vec<Change> {
    old.changes_to(new).into_iter().map(Change).collect()
}

/// A value for whoever reads it: a terminal shows times in its own time zone.
fn readable(value: &str) -> String {
    stored_time(value).unwrap_or_else(|| printable(value))
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key = printable(&self.key);
        match (&self.before, &self.after) {
            (Some(before), Some(after)) => {
                write!(f, "~ {key}: {} -> {}", readable(before), readable(after))
            }
            (None, Some(after)) => write!(f, "+ {key}: {}", readable(after)),
            (Some(before), None) => write!(f, "- {key}: {}", readable(before)),
            (None, None) => Ok(()),
        }
    }
}
