//! `interlock review approvals`, `approve` and `reject`.

use std::fmt;

use clap::Args;
use interlock_client::view::ApprovalPage;
use interlock_wire::v1;

use crate::client::{NodeArgs, PersonArgs};
use crate::exit::Exit;
use crate::output::Output;
use crate::table::Table;
use crate::view::{Render, time_or_dash};

/// List overrides and exemptions that wait for a second person, oldest first.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review approvals")]
pub(crate) struct Approvals {
    /// Maximum number of results.
    #[arg(long, value_name = "1..1000", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    limit: u32,
    /// Continue from this page token.
    #[arg(long, value_name = "PAGE", default_value = "")]
    page: String,
    #[command(flatten)]
    node: NodeArgs,
}

/// Approve another person's override or exemption, which puts it in force.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review approve 17 --by wang.fang --why 'C-2041: checked the police report'")]
pub(crate) struct Approve {
    #[command(flatten)]
    answer: ApprovalAnswer,
}

/// Reject a requested override or exemption, or withdraw your own request.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review reject 17 --by wang.fang --why 'C-2041: no evidence'")]
pub(crate) struct Reject {
    #[command(flatten)]
    answer: ApprovalAnswer,
}

#[derive(Debug, Args)]
struct ApprovalAnswer {
    /// The request, as listed by `interlock review approvals`.
    id: u64,
    #[command(flatten)]
    person: PersonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

impl Approvals {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let request =
            v1::ListApprovalsRequest { limit: self.limit, page: self.page, ..Default::default() };
        let node = self.node.connect().await?;
        output.result(&node.list_approvals(request).await?.shown())?;
        Ok(Exit::Done)
    }
}

impl Approve {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let ApprovalAnswer { id, person: PersonArgs { by, why }, node } = self.answer;
        let request = v1::ApproveRequest { id, by, why, ..Default::default() };
        output.result(&node.connect().await?.approve(request).await?.shown())?;
        Ok(Exit::Done)
    }
}

impl Reject {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let ApprovalAnswer { id, person: PersonArgs { by, why }, node } = self.answer;
        let request = v1::RejectRequest { id, by, why, ..Default::default() };
        output.result(&node.connect().await?.reject(request).await?.shown())?;
        Ok(Exit::Done)
    }
}

impl Render for ApprovalPage {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.approvals.is_empty() {
            return write!(f, "no requests are pending");
        }
        let mut table = Table::new(&["ID", "ACTION", "UNTIL", "BORROWER", "BY", "EXPIRES", "WHY"])
            .right(&["ID"])
            .prose(&["WHY"]);
        for it in &self.approvals {
            let borrower = match &it.customers[..] {
                [] => it.subjects.first().cloned().unwrap_or_default(),
                customers => customers.join(", "),
            };
            table.row([
                it.id.to_string(),
                format!("{}{} {}", if it.lift { "lift " } else { "" }, it.kind, it.measure),
                time_or_dash(it.until),
                borrower,
                it.requested_by.clone(),
                time_or_dash(it.expires_at),
                it.why.clone(),
            ]);
        }
        write!(f, "{table}")?;
        if self.next_page.is_empty() {
            Ok(())
        } else {
            write!(f, "\nand more: --page {}", self.next_page)
        }
    }
}
