//! `interlock customers import`.

use std::collections::BTreeSet;
use std::fmt;
use std::path::PathBuf;

use clap::Args;
use interlock_client::Client;
use interlock_client::view::DiagnosticView;
use interlock_record::has_id_number;
use interlock_wire::v1;
use serde::Serialize;

use super::file::{CustomerFile, read};
use crate::client::{NodeArgs, refused_cell};
use crate::exit::{Exit, Failure, say};
use crate::file::read_bytes;
use crate::manual;
use crate::output::{Output, counted};

/// The most customers of one call.
const AT_ONCE: usize = 1_000;
/// How many refused customers are named.
const MAX_NAMED: usize = 20;

/// Import this platform's customer list.
///
/// The file is a table (CSV or XLSX). Each row has this platform's customer reference, at least one
/// identity number, phone, bank card, device, passport or permit, and optionally the customer's
/// group. The node converts the identifiers to tags and discards them. Existing customers' entries
/// are replaced.
///
/// `interlock watch --customers` and the client libraries then identify customers by these
/// references.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock customers import customers.csv --remove-others")]
pub(crate) struct Import {
    /// The file, optionally gzipped; - reads stdin.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Treat the file as complete: remove all customers who are not in it.
    #[arg(long)]
    remove_others: bool,
    /// Abort without changes if more than this many customers would be removed. Default: a tenth of
    /// the known customers, plus ten.
    #[arg(long, value_name = "COUNT", requires = "remove_others")]
    remove_at_most: Option<usize>,
    #[command(flatten)]
    node: NodeArgs,
}

/// What an import came to.
#[derive(Debug, Default, Serialize)]
struct Imported {
    added: u32,
    changed: u32,
    unchanged: u32,
    removed: u32,
    refused: usize,
    /// Groups of the file for which the node's configuration has no limit.
    groups_without_limit: BTreeSet<String>,
    /// Columns of the file that were not read.
    columns_unread: Vec<String>,
}

impl Import {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let name = self.file.display().to_string();
        let found = read(&name, read_bytes(&self.file)?)?;
        let node = self.node.connect().await?;
        let others =
            if self.remove_others { self.others(&node, &found).await? } else { Vec::new() };
        let mut imported = add(&node, &name, found).await?;
        imported.removed = remove(&node, &others).await?;
        for column in &imported.columns_unread {
            say(&format!(
                "column {column:?} is not read: for the names of columns see {}",
                manual::CUSTOMERS
            ));
        }
        for group in &imported.groups_without_limit {
            say(&format!(
                "group {group:?} has no limit: [local.groups] in node.toml does not name it"
            ));
        }
        output.result(&imported)?;
        Ok(if imported.refused > 0 { Exit::Refused } else { Exit::Done })
    }

    /// The references of customers who are not in the file.
    async fn others(&self, node: &Client, found: &CustomerFile) -> anyhow::Result<Vec<String>> {
        let known = node.customer_references().await?;
        let refused = found.refused.iter().filter_map(|(_, reference, _)| reference.as_ref());
        let named: BTreeSet<&String> = found.customers.keys().chain(refused).collect();
        let others = known.iter().filter(|reference| !named.contains(reference));
        let others: Vec<String> = others.cloned().collect();
        let most = self.remove_at_most.unwrap_or_else(|| known.len() / 10 + 10);
        if others.len() > most {
            let message = format!(
                "{} of {} customers are not in the file, and what applies to them would be opened: nothing was done. If that is right, add --remove-at-most {}",
                others.len(),
                known.len(),
                others.len()
            );
            return Err(Failure::bad_input(message).into());
        }
        Ok(others)
    }
}

async fn add(node: &Client, file: &str, found: CustomerFile) -> anyhow::Result<Imported> {
    let CustomerFile { customers: found, mut refused, unread: columns_unread } = found;
    let mut imported = Imported { columns_unread, ..Imported::default() };
    let (lines, found): (Vec<u64>, Vec<v1::Customer>) = found.into_values().unzip();
    for (lines, batch) in lines.chunks(AT_ONCE).zip(found.chunks(AT_ONCE)) {
        let request = v1::AddCustomersRequest { customers: batch.to_vec(), partial: true };
        let answer = node.call(&request).await?;
        imported.added += answer.added;
        imported.changed += answer.changed;
        imported.unchanged += answer.unchanged;
        imported.groups_without_limit.extend(answer.groups_without_limit);
        for v1::RefusedCustomer { index, why, why_diagnostic } in answer.refused {
            let index = usize::try_from(index).unwrap_or(usize::MAX);
            let customer = batch.get(index);
            let diagnostic = DiagnosticView::from_wire(why_diagnostic);
            let why = refused_cell(&why, diagnostic.as_ref(), |column| match column {
                "group" => customer.map(|customer| customer.group.clone()),
                _ => None,
            });
            let is_sensitive =
                diagnostic.is_some_and(|it| it.code == v1::DiagnosticCode::ContainsIdentifier);
            let reference =
                customer.filter(|_| !is_sensitive).map(|customer| customer.reference.clone());
            refused.push((lines.get(index).copied().unwrap_or_default(), reference, why));
        }
    }
    refused.sort();
    imported.refused = refused.len();
    for (line, reference, why) in refused.iter().take(MAX_NAMED) {
        let reference = reference.as_ref().filter(|it| !has_id_number(it));
        let reference = reference.map(|it| format!("customer {it}: ")).unwrap_or_default();
        say(&format!("{file}:{line}: {reference}{why}"));
    }
    if refused.len() > MAX_NAMED {
        say(&format!("and {} more", refused.len() - MAX_NAMED));
    }
    Ok(imported)
}

/// Removes customers, and says how many there were.
pub(super) async fn remove(node: &Client, references: &[String]) -> anyhow::Result<u32> {
    let mut removed = 0;
    for batch in references.chunks(AT_ONCE) {
        let request = v1::RemoveCustomersRequest { references: batch.to_vec() };
        let answer = node.call(&request).await?;
        removed += answer.removed;
    }
    Ok(removed)
}

impl fmt::Display for Imported {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { added, changed, unchanged, removed, refused, .. } = self;
        let added = counted(*added, "customer");
        write!(f, "{added} added, {changed} changed, {unchanged} as before")?;
        if *removed > 0 {
            write!(f, ", {removed} removed")?;
        }
        if *refused > 0 {
            write!(f, ", {refused} refused")?;
        }
        Ok(())
    }
}
