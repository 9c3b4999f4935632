//! `interlock audit`: who did what and why.

mod lookup_log;
mod recompute;

use std::fmt;

use clap::{Args, Subcommand};
use interlock_admin::exit::Exit;
use interlock_admin::times::with_local_times;
use interlock_admin::wording::{counted, or_dash, printable, short};
use interlock_client::view::{AuditVerdict, AuditView, EffectView};
use interlock_record::hex;
use interlock_wire::v1;
use itertools::Itertools as _;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::output::Output;
use crate::progress;
use crate::screen;
use crate::table::Table;
use crate::view::{Render, time_or_dash};

/// Show or verify the audit log, export the look-up log, or recompute all decisions.
///
/// Without a command, shows the audit log of manual actions. Each entry records who did what, when and why. With --verify, the hash chain is recomputed from
/// the entries' bytes. If an entry was altered, the command reports the first such entry and exits
/// with code 1.
#[derive(Debug, Args)]
#[command(
    args_conflicts_with_subcommands = true,
    after_help = "\
Example:
  interlock audit --first-entry 100 --limit 20
  interlock audit --verify"
)]
pub(crate) struct Audit {
    #[command(subcommand)]
    command: Option<AuditCommand>,
    /// Start at this entry.
    #[arg(long = "first-entry", value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u64).range(1..))]
    from: u64,
    /// Maximum number of results.
    #[arg(long, value_name = "1..1000", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1000))]
    limit: u32,
    /// Verify the whole hash chain instead of listing entries.
    #[arg(long, conflicts_with_all = ["from", "limit"])]
    verify: bool,
    #[command(flatten)]
    node: NodeArgs,
}

/// What else can be audited.
#[derive(Debug, Subcommand)]
enum AuditCommand {
    LookupLog(Box<lookup_log::LookupLog>),
    Recompute(recompute::AuditReplay),
}

#[derive(Serialize)]
struct Listed {
    entries: Vec<Entry>,
    head_number: u64,
    head_hash: String,
}

#[derive(Serialize)]
struct Entry {
    #[serde(flatten)]
    view: AuditView,
    #[serde(skip_serializing_if = "Option::is_none")]
    approved_by: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    effect: Option<EffectView>,
}

impl Audit {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self.command {
            Some(AuditCommand::LookupLog(command)) => return command.run(output).await,
            Some(AuditCommand::Recompute(command)) => return command.run(output).await,
            None => {}
        }
        let node = self.node.connect().await?;
        if self.verify {
            let verdict = progress::during("verifying", node.verify_audit()).await?;
            output.result(&verdict.shown())?;
            return Ok(Exit::done_if(verdict.verified));
        }
        let request = v1::ListAuditRequest {
            from: self.from,
            limit: self.limit,
        };
        let listed = node.call(&request).await?;
        output.finish(&Listed {
            entries: listed.entries.into_iter().map(Entry::new).collect(),
            head_number: listed.head_number,
            head_hash: hex(&listed.head_hash),
        })
    }
}

impl Entry {
    fn new(mut entry: v1::AuditEntry) -> Self {
        Self {
            approved_by: Some(std::mem::take(&mut entry.approved_by)).filter(|it| !it.is_empty()),
            effect: entry.effect.take().map(Into::into),
            view: entry.into(),
        }
    }

    /// The request, approver, import and effect, for which the table has no room.
    fn footnote(&self) -> Option<String> {
        let parts = [
            self.view.approval.map(|id| format!("request {id}")),
            self.approved_by
                .as_ref()
                .map(|name| format!("approved by {}", printable(name))),
            self.view.import.map(|id| format!("import {id}")),
            self.effect
                .as_ref()
                .map(|effect| format!("effect: {}", effect.shown())),
        ];
        let parts = parts.iter().flatten().join("; ");
        (!parts.is_empty()).then(|| format!("{}: {parts}", self.view.number))
    }
}

/// The stored detail of an entry. A terminal shows its times in the reader's time zone, and its ids
/// as short as in the column of subjects.
fn shown_detail(text: &str) -> String {
    let is_id = |word: &str| word.len() == 64 && word.bytes().all(|byte| byte.is_ascii_hexdigit());
    let word = |word: &str| {
        if is_id(word) {
            short(word)
        } else {
            with_local_times(word)
        }
    };
    if screen::is_for_people() {
        text.split(' ').map(word).join(" ")
    } else {
        text.to_owned()
    }
}

impl fmt::Display for Listed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let titles = ["#", "AT", "BY", "UID", "ACT", "SUBJECT", "WHAT", "WHY"];
        let mut table = Table::new(&titles).right(&["#", "UID"]);
        for Entry { view: entry, .. } in &self.entries {
            table.add(&[
                &entry.number,
                &time_or_dash(entry.at),
                &entry.by,
                &or_dash(entry.uid),
                &entry.act,
                &or_dash(entry.subject.as_deref().map(short)),
                &shown_detail(&entry.detail),
                &entry.why,
            ]);
        }

        if table.is_empty() {
            write!(f, "no entries")?;
        } else {
            write!(f, "{table}")?;
        }

        if screen::is_for_people() {
            self.entries
                .iter()
                .filter_map(Entry::footnote)
                .try_for_each(|it| write!(f, "\n{it}"))?;
        }
        let has_subjects = self
            .entries
            .iter()
            .any(|entry| entry.view.subject.is_some());
        if screen::is_for_people() && has_subjects {
            write!(f, "\n(ids are shortened: -o json shows them in full)")?;
        }

        write!(
            f,
            "\nthe log ends at entry {}, hash {}",
            self.head_number, self.head_hash
        )
    }
}

impl Render for AuditVerdict {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.broken {
            None => {
                let entries = counted(self.entries, "entry");
                write!(f, "{entries}, the chain is intact; head {}", self.head_hash)
            }
            Some(broken) => write!(f, "broken: {broken}"),
        }
    }
}
