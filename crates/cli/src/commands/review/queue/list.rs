//! `interlock review list`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::view::QueuePage;
use interlock_record::Measure;
use interlock_wire::v1;
use itertools::Itertools as _;

use crate::client::NodeArgs;
use crate::exit::say;
use crate::output::Output;
use crate::table::Table;
use crate::term::{term, wire};
use crate::view::{Render, time_or_dash, write_next_page};

/// List announced measures that are awaiting approval, oldest first.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review list --limit 20")]
pub(crate) struct List {
    /// Only this measure.
    #[arg(long, ignore_case = true, value_parser = term::<Measure>())]
    measure: Option<Measure>,
    /// Only measures on this member's registered customers.
    #[arg(long)]
    customers: bool,
    /// Maximum number of results.
    #[arg(long, value_name = "1..100", default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..=100))]
    limit: u32,
    /// Continue from this page token.
    #[arg(long, default_value = "")]
    page: String,
    #[command(flatten)]
    node: NodeArgs,
}

impl List {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let request = v1::ListQueueRequest {
            measure: self.measure.map(wire),
            customers_only: self.customers,
            answered_only: false,
            limit: self.limit,
            page: self.page,
        };
        let page = self.node.connect().await?.list_queue(request).await?;
        if (self.measure.is_some() || self.customers) && page.items.is_empty() && !output.is_json()
        {
            say("no queued measure matches");
        } else {
            output.result(&page.shown())?;
        }
        Ok(Exit::Done)
    }
}

impl Render for QueuePage {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.items.is_empty() {
            return f.write_str("no measure is awaiting approval");
        }

        let mut table = Table::new(&[
            "SUBJECT",
            "CUSTOMER",
            "WAITS",
            "SINCE",
            "APPLIES NOW",
            "FLAGS",
            "BECAUSE OF",
        ])
        .right(&["FLAGS"]);
        for item in &self.items {
            let because = item
                .flags
                .iter()
                .map(|flag| format!("{} of {} ({})", flag.reason, flag.issuer, flag.points))
                .join(", ");
            table.add(&[
                &item.subject,
                &if item.customers.is_empty() {
                    "-".to_owned()
                } else {
                    item.customers.join(", ")
                },
                &item.measure,
                &time_or_dash(item.since),
                &item.apply,
                &item.flag_count,
                &because,
            ]);
        }

        write!(f, "{table}")?;
        write_next_page(f, &self.next_page)
    }
}
