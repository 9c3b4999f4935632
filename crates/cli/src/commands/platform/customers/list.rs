//! `interlock customers list`.

use std::collections::BTreeSet;
use std::fmt;

use clap::Args;
use interlock_record::hex;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{Node, NodeArgs, PageArgs, customers};
use crate::exit::Exit;
use crate::output::Output;
use crate::table::Table;

/// How many customers are asked for at once.
const PAGE: u32 = 10_000;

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

#[derive(Debug, Serialize)]
struct Listed {
    customers: Vec<CustomerView>,
    next_page: String,
}

#[derive(Debug, Serialize)]
struct CustomerView {
    reference: String,
    group: String,
    tags: Vec<String>,
}

impl List {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let request = v1::ListCustomersRequest {
            page_size: self.page.limit,
            page_token: self.page.page,
            references: self.references,
        };
        let node = self.node.connect().await?;
        let listed = call(&node, &request).await?;
        let view = |customer: v1::KnownCustomer| CustomerView {
            reference: customer.reference,
            group: customer.group,
            tags: customer.tags.iter().map(|tag| hex(tag)).collect(),
        };
        output.result(&Listed {
            customers: listed.customers.into_iter().map(view).collect(),
            next_page: listed.next_page_token,
        })?;
        Ok(Exit::Done)
    }
}

async fn call(
    node: &Node,
    request: &v1::ListCustomersRequest,
) -> anyhow::Result<v1::ListCustomersResponse> {
    let listed = node.call(request, |channel, request| async move {
        customers(channel).list_customers(request).await
    });
    Ok(listed.await?)
}

/// The references of all customers that the node knows.
pub(super) async fn all_references(node: &Node) -> anyhow::Result<BTreeSet<String>> {
    let mut references = BTreeSet::new();
    let mut request = v1::ListCustomersRequest { page_size: PAGE, ..Default::default() };
    loop {
        let listed = call(node, &request).await?;
        references.extend(listed.customers.into_iter().map(|customer| customer.reference));
        if listed.next_page_token.is_empty() {
            return Ok(references);
        }
        request.page_token = listed.next_page_token;
    }
}

impl fmt::Display for Listed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.customers.is_empty() {
            return write!(f, "no customers");
        }
        let mut table = Table::new(&["REFERENCE", "GROUP", "TAGS"]).right(&["TAGS"]);
        for CustomerView { reference, group, tags } in &self.customers {
            table.row([reference.clone(), group.clone(), tags.len().to_string()]);
        }
        write!(f, "{table}")?;
        if self.next_page.is_empty() {
            Ok(())
        } else {
            write!(f, "\nand more: --page {}", self.next_page)
        }
    }
}
