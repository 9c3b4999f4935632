//! `interlock flag list`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::short;
use interlock_client::view::{FlagPage, FlagView};
use interlock_wire::v1;

use crate::client::{NodeArgs, SubjectArgs};
use crate::exit::say;
use crate::output::Output;
use crate::table::Table;
use crate::view::{Render, standing_name, time_or_dash};

/// List this member's flags, newest first.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock flag list --live --limit 20")]
pub(crate) struct List {
    #[command(flatten)]
    subject: SubjectArgs,
    /// Only live flags.
    #[arg(long)]
    live: bool,
    /// Include flags from this member's other feeds, including retired ones. They count until the
    /// member withdraws them in its new feed.
    #[arg(long)]
    all_feeds: bool,
    /// Maximum number of results.
    #[arg(long, value_name = "1..1000", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1000))]
    limit: u32,
    /// Continue from the page token printed at the end of the previous page.
    #[arg(long, value_name = "TOKEN")]
    page: Option<String>,
    #[command(flatten)]
    node: NodeArgs,
}

impl List {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let mut subjects = self.subject.any()?;
        if subjects.len() > 1 {
            return Err(Failure::usage("expected at most one subject, got several").into());
        }
        let request = v1::ListFlagsRequest {
            subject: subjects.pop().map(|named| named.subject),
            live_only: self.live,
            limit: self.limit,
            all_feeds: self.all_feeds,
            page_token: self.page.unwrap_or_default(),
        };
        let node = self.node.connect().await?;
        let page = node.list_flags(request).await?;
        if page.feeds_omitted && !page.feed_ended {
            say("warning: flags in this member's other feeds are not listed; add --all-feeds");
        }
        output.finish(&page.shown())
    }
}

/// Flags, one a line.
pub(super) fn table(flags: &[FlagView]) -> Table {
    let mut titles = vec![
        "FLAG", "SUBJECT", "REASON", "SEVERITY", "TIME", "STANDING", "POINTS", "SUPPORTS", "CASE",
    ];
    let has_types = flags.iter().any(|flag| flag.id_type != flags[0].id_type);
    titles.extend(has_types.then_some("IDENTIFIER"));
    let mut table = Table::new(&titles).right(&["POINTS"]);
    for flag in flags {
        let cells = [
            flag.statement.clone(),
            short(&flag.subject),
            flag.reason.to_string(),
            flag.severity.to_string(),
            time_or_dash(flag.time),
            standing_name(flag).to_owned(),
            flag.points.to_string(),
            flag.supports.to_string(),
            flag.case_ref.clone(),
        ];
        table.row(
            cells
                .into_iter()
                .chain(has_types.then(|| flag.id_type.to_string())),
        );
    }
    table
}

impl Render for FlagPage {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let table = table(&self.flags);
        match (table.is_empty(), self.more) {
            (true, _) if self.feed_ended => {
                write!(
                    f,
                    "no flags: the charter has ended this node's feed (see --all-feeds)"
                )
            }
            (true, _) => write!(f, "no flags"),
            (false, false) => write!(f, "{table}"),
            (false, true) => write!(f, "{table}\nand more: --page {}", self.next_page),
        }
    }
}
