//! `interlock review local`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::Borrower;
use interlock_client::view::{LocalPage, LocalView};
use interlock_wire::v1;

use crate::client::{BorrowerArgs, NodeArgs, PageArgs};
use crate::output::Output;
use crate::view::{Render, write_next_page};

/// List this node's manual actions: exemptions, overrides, confirmations and refusals.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review local")]
pub(crate) struct Local {
    #[command(flatten)]
    borrower: BorrowerArgs,
    #[command(flatten)]
    part: PageArgs,
    #[command(flatten)]
    node: NodeArgs,
}

impl Local {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let PageArgs { limit, page } = self.part;
        let borrower = self.borrower.optional()?;
        let node = self.node.connect().await?;
        let (subject, borrower) =
            borrower.map_or_default(|it| Borrower::from(it).into_tag_fields());
        let request = v1::ListLocalRequest {
            subject,
            limit,
            page,
            borrower,
        };
        let listed = node.list_local(request).await?;
        output.finish(&listed.shown())
    }
}

impl Render for LocalPage {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.subjects.is_empty() {
            write!(f, "no manual action is in force")?;
        }
        for (place, LocalView { subject, acts }) in self.subjects.iter().enumerate() {
            let gap = if place == 0 { "" } else { "\n" };
            write!(f, "{gap}{subject}")?;
            for act in acts {
                write!(f, "\n  {}", act.shown())?;
            }
        }
        write_next_page(f, &self.next_page)
    }
}
