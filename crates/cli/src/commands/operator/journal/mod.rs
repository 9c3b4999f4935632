//! `interlock node journal`: what happened at a node.

mod line;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::follow::next_message;
use interlock_admin::times::LocalTime;
use interlock_client::view::is_statement_entry;
use interlock_engine::replica::JournalEvent;
use interlock_wire::v1;
use line::Line;

use crate::client::NodeArgs;
use crate::exit::{say, say_as_program};
use crate::output::Output;
use crate::screen;
use crate::times::{self, TypedTime};
use crate::view::timestamp;

/// Show a node's journal: decisions, disputes and manual actions.
///
/// Accepted statements, from any member, are omitted unless --all or --kind selects them. With
/// --follow the command runs until interrupted, even across node restarts. Lines ending in … are
/// truncated; --details shows them in full.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock node journal --since 2h
  interlock node journal --kind decision-effective --kind backup-made --since 30d -o json
  interlock node journal --follow")]
pub(crate) struct Journal {
    /// Start time, such as 2h (ago), 2026-12-24 or "2026-12-24 18:30".
    #[arg(long, value_name = "TIME", default_value = "1h", value_parser = times::since)]
    since: TypedTime,
    /// Only entries of this kind, such as `decision-effective`; may be repeated. docs/guides/monitoring.md lists them.
    #[arg(long = "kind", value_name = "KIND", value_parser = kind)]
    kinds: Vec<String>,
    /// Include accepted statements.
    #[arg(long, conflicts_with = "kinds")]
    all: bool,
    /// Show all details of each entry, with full ids.
    #[arg(long)]
    details: bool,
    /// Keep printing new entries as they are written.
    #[arg(long, short)]
    follow: bool,
    #[command(flatten)]
    node: NodeArgs,
}

/// The name of a kind, however it is written.
fn kind(text: &str) -> Result<String, String> {
    let name = text.trim().to_ascii_uppercase().replace(['-', ' '], "_");
    let known: Vec<String> = JournalEvent::names().collect();
    if known.contains(&name) {
        return Ok(name);
    }
    let words: Vec<&str> = name.split('_').filter(|word| word.len() > 2).collect();
    let is_near = |known: &&String| words.iter().any(|word| known.contains(word));
    let near: Vec<String> = known.iter().filter(is_near).cloned().collect();
    let named = if near.is_empty() { known } else { near };
    Err(format!(
        "expected a kind of entry, such as {}",
        named.join(", ")
    ))
}

impl Journal {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let since = self.since.at(&self.node).await?.come("--since")?;
        let request = v1::WatchJournalRequest {
            since: Some(timestamp(since)),
            kinds: self.kinds.clone(),
            until_now: !self.follow,
            ..Default::default()
        };
        let node = self.node.connect().await?;
        if self.follow {
            let mut follower = node.follow(request).await?;
            loop {
                self.show(next_message(&mut follower, say_as_program).await?, output)?;
                output.flush()?;
            }
        }
        let mut entries = node.stream(&request).await?;
        let mut has_shown = false;
        while let Some(entry) = entries.next().await? {
            has_shown |= self.show(entry, output)?;
        }
        if !has_shown && screen::is_for_people() {
            let what = match (self.all, self.kinds.is_empty()) {
                (false, true) => "nothing but accepted statements, if any (--all shows them)",
                (true, _) => "nothing",
                (_, false) => "nothing of that kind",
            };
            output.flush()?;
            say(&format!("{what} since {}", LocalTime(since)));
        }
        Ok(Exit::Done)
    }

    /// Shows an entry, unless nobody asked for it.
    fn show(&self, entry: v1::WatchJournalResponse, output: &mut Output) -> anyhow::Result<bool> {
        if is_statement_entry(&entry) && !self.all && self.kinds.is_empty() {
            return Ok(false);
        }
        let line = Line::from(entry);
        if output.is_json() {
            output.json(&line)?;
        } else if self.details {
            output.line(line.with_details(screen::columns()))?;
        } else {
            output.line(line.text(screen::columns()))?;
        }
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manual_has_every_kind() {
        const MANUAL: &str = include_str!("../../../../../../docs/guides/monitoring.md");
        // Of accepted statements it has some.
        for name in JournalEvent::names().filter(|name| !name.ends_with("_ACCEPTED")) {
            assert!(
                MANUAL.contains(&format!("`{name}`")),
                "docs/guides/monitoring.md does not have {name}"
            );
        }
    }

    #[test]
    fn a_kind_is_one_that_there_is() {
        assert_eq!(
            kind("decision-effective").as_deref(),
            Ok("DECISION_EFFECTIVE")
        );
        assert_eq!(kind("FLAG_ACCEPTED").as_deref(), Ok("FLAG_ACCEPTED"));
        for text in ["decision", "decisions-effective"] {
            let error = kind(text).expect_err(text);
            assert!(
                error.contains("DECISION_EFFECTIVE") && !error.contains("BACKUP"),
                "{error}"
            );
        }
        for text in ["", "zzz", "-"] {
            assert!(
                kind(text).expect_err(text).contains("BACKUP_MADE"),
                "{text}"
            );
        }
    }
}
