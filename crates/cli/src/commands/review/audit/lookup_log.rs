//! `interlock audit lookup-log`: who looked whom up, when and what for.

use std::collections::BTreeSet;
use std::fmt;

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::{printable, short};
use interlock_client::Borrower;
use interlock_report::person::Lookup;
use interlock_wire::{timestamp, v1};

use crate::client::{BorrowerArgs, NodeArgs};
use crate::exit::say;
use crate::output::Output;
use crate::screen;
use crate::times::{self, TypedTime};
use crate::view::{Render, time_or_dash};

/// Export the look-up log: who was looked up, when, by whom and why.
///
/// Look-ups are printed in the order they were logged, one per line. Exits with code 4 after
/// printing if the log of a cluster's node is missing.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock audit lookup-log --since 2026-12-01 --until 2026-12-31 -o json > december.jsonl
  interlock audit lookup-log --id-number 11010519491231002X

JSON: {\"at\",\"caller\",\"purpose\",\"consent\",\"subject\",\"apply\"}")]
pub(crate) struct LookupLog {
    /// Start time, such as 2h (ago), 2026-12-24 or "2026-12-24 18:30". Default: the oldest retained
    /// entry.
    #[arg(long = "since", value_name = "TIME", value_parser = times::since)]
    from: Option<TypedTime>,
    /// End time (exclusive); a date includes that whole day. Default: now.
    #[arg(long = "until", value_name = "TIME", value_parser = times::before)]
    to: Option<TypedTime>,
    #[command(flatten)]
    subject: BorrowerArgs,
    #[command(flatten)]
    node: NodeArgs,
}

impl LookupLog {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let borrower = self.subject.optional()?;
        let from = times::at(self.from, &self.node)
            .await?
            .map(|from| from.come("--since"))
            .transpose()?
            .map(timestamp);
        let node = self.node.connect().await?;
        let to = times::at(self.to, &node)
            .await?
            .map(|to| timestamp(to.time()));

        let (subject, borrower) =
            borrower.map_or_default(|it| Borrower::from(it).into_tag_fields());
        let request = v1::ListLookupsRequest {
            from,
            to,
            subject,
            borrower,
            filter: None,
        };
        let mut parts = node.list_lookups(request).await?;

        let mut is_empty = true;
        let mut missing = BTreeSet::new();
        while let Some(part) = parts.next().await? {
            missing.extend(part.missing_nodes);
            is_empty &= part.lookups.is_empty();
            for lookup in part.lookups {
                output.result(&Lookup::from(lookup).shown())?;
            }
        }

        if !missing.is_empty() {
            output.flush()?;
            let nodes = Vec::from_iter(missing).join(", ");
            let why =
                format!("the list is incomplete: cannot read the look-up log of node {nodes}");
            return Err(Failure::new(Exit::Unreachable, why).into());
        }
        if is_empty && screen::is_for_people() {
            say("no such look-up is in the log");
        }
        Ok(Exit::Done)
    }
}

impl Render for Lookup {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            at,
            caller,
            purpose,
            consent,
            subject,
            apply,
        } = self;
        let shown = |text: &str| {
            if text.is_empty() {
                "-".to_owned()
            } else {
                printable(text)
            }
        };
        write!(
            f,
            "{}  {}  {apply:<12}  {}  {}  {}",
            time_or_dash(*at),
            short(subject),
            shown(caller),
            shown(purpose),
            shown(consent)
        )
    }
}
