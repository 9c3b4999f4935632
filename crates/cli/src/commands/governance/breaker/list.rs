//! `interlock breaker list`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::view::HeldPage;
use interlock_record::MemberId;
use interlock_wire::v1;

use crate::client::NodeArgs;
use crate::output::Output;
use crate::table::Table;
use crate::view::Render;

/// List held records: their feed exceeded its quota, so their flags do not count.
///
/// A record stays in the list after it is accepted (`interlock breaker accept`). Its flags count
/// once the number of groups shown under GROUPS NEEDED have accepted it.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock breaker list --member acme -o json | jq '.records[].sequence'")]
pub(crate) struct List {
    /// Only this member's records.
    #[arg(long)]
    member: Option<MemberId>,
    /// Maximum number of records, newest first within each feed.
    #[arg(long, value_name = "COUNT", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    limit: u32,
    /// Continue from the page token printed at the end of the previous page.
    #[arg(long, value_name = "TOKEN")]
    page: Option<String>,
    #[command(flatten)]
    node: NodeArgs,
}

impl List {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let member = self.member.map_or_default(|member| member.to_string());
        let request = v1::ListHeldRequest {
            describe_sequence: 0,
            member,
            limit: self.limit,
            page_token: self.page.unwrap_or_default(),
        };
        let node = self.node.connect().await?;
        output.finish(&node.list_held(request).await?.shown())
    }
}

impl Render for HeldPage {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.records.is_empty() {
            return write!(f, "the breaker holds nothing");
        }
        let titles = ["FEED", "SEQUENCE", "FLAGS", "GROUPS NEEDED", "ACCEPTED BY"];
        let mut table = Table::new(&titles).right(&["SEQUENCE", "FLAGS", "GROUPS NEEDED"]);
        for row in &self.records {
            let released = row.released_by.join(", ");
            table.add(&[
                &row.feed,
                &row.sequence,
                &row.flags,
                &row.needed,
                &if released.is_empty() {
                    "-".to_owned()
                } else {
                    released
                },
            ]);
        }
        write!(f, "{table}")?;
        if self.more {
            write!(f, "\nand more: --page {}", self.next_page)?;
        }
        Ok(())
    }
}
