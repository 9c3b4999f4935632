//! `interlock customers list`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::view::{CustomerPage, CustomerView};
use interlock_wire::v1;

use crate::client::{NodeArgs, PageArgs};
use crate::output::Output;
use crate::table::Table;
use crate::view::{Render, write_next_page};

/// List registered customers by reference.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock customers list C-2041 C-2042")]
pub(crate) struct List {
    /// Only customers with these references.
    #[arg(value_name = "REFERENCE")]
    references: Vec<String>,
    #[command(flatten)]
    page: PageArgs,
    #[command(flatten)]
    node: NodeArgs,
}

impl List {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let request = v1::ListCustomersRequest {
            page_size: self.page.limit,
            page_token: self.page.page,
            references: self.references,
        };
        let node = self.node.connect().await?;
        output.finish(&node.list_customers(request).await?.shown())
    }
}

impl Render for CustomerPage {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.customers.is_empty() {
            return write!(f, "no customers");
        }
        let mut table = Table::new(&["REFERENCE", "GROUP", "TAGS"]).right(&["TAGS"]);
        for CustomerView {
            reference,
            group,
            tags,
        } in &self.customers
        {
            table.add(&[reference, group, &tags.len()]);
        }
        write!(f, "{table}")?;
        write_next_page(f, &self.next_page)
    }
}
