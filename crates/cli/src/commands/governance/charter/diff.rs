//! `interlock charter diff`: what changes between two versions, key by key.

use std::fmt;
use std::path::PathBuf;

use clap::Args;
use interlock_admin::chain::CharterFile;
use interlock_admin::charter::{
    Change, changes, note_superseding, warn_of_discarded, warn_of_policy,
};
use interlock_admin::exit::Exit;
use serde::Serialize;

use crate::exit::say;
use crate::output::Output;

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
    old: PathBuf,
    /// The new version.
    new: PathBuf,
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
        if let Some(charters) = old.charters() {
            warn_of_discarded(charters, new.newest(), say);
        }
        let old = old.newest();
        let new = new.newest();
        warn_of_policy(new, say);
        note_superseding(old, new, say);
        let changes = changes(old, new);
        output.finish(&Difference {
            from: old.version,
            to: new.version,
            changes,
        })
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
