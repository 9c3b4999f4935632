//! The open drafts of charter versions as text.

use std::fmt;

use interlock_admin::charter::OpenDrafts;
use interlock_admin::wording::{or_dash, short};

use super::Render;
use crate::table::Table;

impl Render for OpenDrafts {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.drafts.is_empty() {
            f.write_str("no open drafts")?;
        } else {
            write!(f, "{}", table(self))?;
        }
        for draft in &self.overtaken_drafts {
            write!(f, "\n{}", draft.overtaken_notice())?;
        }
        write!(f, "{}", self.problems)
    }
}

fn table(open: &OpenDrafts) -> Table {
    let mut table = Table::new(&[
        "DRAFT",
        "VERSION",
        "PROPOSER",
        "SIGNED BY",
        "STATE",
        "EXPIRES",
    ]);
    for draft in &open.drafts {
        table.add(&[
            &short(&draft.hash),
            &draft.version,
            &draft.proposer,
            &draft.signed_by(),
            &draft.state(),
            &or_dash(draft.expires_at),
        ]);
    }
    table
}
