//! `interlock charter diff`: what changes between two versions, key by key.

use std::fmt;
use std::ops::Deref;
use std::path::PathBuf;

use clap::Args;
use interlock_admin::chain::CharterFile;
use interlock_admin::exit::Exit;
use interlock_admin::wording::printable;
use interlock_rules::charter::{Charter, KeyChange};
use serde::Serialize;

use super::warnings::{note_superseding, warn_of_discarded, warn_of_policy};
use crate::output::Output;
use crate::screen;
use crate::times::LocalTime;

/// Show the changes between two versions, including the policy, one key per line.
///
/// Members are matched by id and feeds by number, so order does not matter. For a chain, the newest
/// version is used.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter diff charter.toml v2.toml")]
pub(crate) struct Diff {
    /// The old version.
    #[arg(value_name = "OLD")]
    old: PathBuf,
    /// The new version.
    #[arg(value_name = "NEW")]
    new: PathBuf,
}

/// A changed key that prints as a line of a difference.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub(super) struct Change(pub KeyChange);

impl Deref for Change {
    type Target = KeyChange;

    fn deref(&self) -> &KeyChange {
        &self.0
    }
}

#[derive(Debug, Serialize)]
struct Difference {
    from: u32,
    to: u32,
    changes: Vec<Change>,
}

impl Diff {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let old = CharterFile::read(&self.old)?;
        let new = CharterFile::read(&self.new)?;
        if let CharterFile::Chain(chain) = &old {
            warn_of_discarded(&chain.charters, new.newest());
        }
        let old = old.newest();
        let new = new.newest();
        warn_of_policy(new);
        note_superseding(old, new);
        let changes = changes(old, new);
        output.result(&Difference {
            from: old.version,
            to: new.version,
            changes,
        })?;
        Ok(Exit::Done)
    }
}

/// What changes, in order of key.
pub(super) fn changes(old: &Charter, new: &Charter) -> Vec<Change> {
    old.changes_to(new).into_iter().map(Change).collect()
}

/// A value for whoever reads it: a terminal shows times in its own time zone.
fn readable(value: &str) -> String {
    match value.parse() {
        Ok(time) if screen::time_zone().is_some() => LocalTime(time).to_string(),
        _ => printable(value),
    }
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

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "version {} -> {}", self.from, self.to)?;
        self.changes
            .iter()
            .try_for_each(|change| write!(f, "\n{change}"))
    }
}
