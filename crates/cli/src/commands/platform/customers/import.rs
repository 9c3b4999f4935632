//! `interlock customers import`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::wording::counted;
use interlock_client::Client;
use interlock_import::customers::{Changes, CustomerList, Others, Plan};
use interlock_import::{Kind, Map};
use serde::Serialize;

use crate::client::NodeArgs;
use crate::exit::say;
use crate::import::{ImportArgs, Reading, Summary, failure, progress_bar, resumable, say_pending};
use crate::output::Output;

/// Import this platform's customer list.
///
/// Each row has this platform's customer reference, at least one identity number, phone, bank card,
/// device, passport or permit, and optionally the customer's group. The node converts the
/// identifiers to tags and discards them. Existing customers' entries are replaced.
///
/// `interlock watch --customers` and the client libraries then identify customers by these
/// references.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock customers import customers.csv --remove-others --dry-run
  interlock customers import customers.csv --remove-others")]
pub(crate) struct Import {
    #[command(flatten)]
    table: ImportArgs,
    /// Remove all customers who are not in the file, provided that every row was read and accepted.
    #[arg(long)]
    remove_others: bool,
    /// Abort without changes if more than this many customers would be removed. Default: a tenth of
    /// the known customers, plus ten.
    #[arg(long, value_name = "COUNT", requires = "remove_others")]
    remove_at_most: Option<usize>,
    /// State that identifiers which the file omits were never these customers', so that their
    /// overrides and exemptions stop applying to those identifiers. Needs the role review.
    #[arg(long)]
    correction: bool,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Imported<'a> {
    #[serde(flatten)]
    changes: &'a Changes,
    #[serde(skip)]
    refused: u64,
}

impl Import {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let map = self.table.map()?;

        let reading = Reading {
            kind: Kind::Customers,
            as_of: None,
            read: |source, map: &Map| CustomerList::read(source, map, &progress_bar()),
            input: |list: &CustomerList| &list.input,
            applied_measure: None,
            sharing: None,
            is_undo: false,
        };
        let preview = async |mut list: CustomerList, node: &Client| {
            list.is_correction = self.correction;
            let plan = list.plan(node, Others::Keep, &progress_bar()).await;
            Ok(plan.map_err(failure)?.examples())
        };
        let (mut list, node) = self.table.read(&self.node, map, reading, preview).await?;

        list.is_correction = self.correction;
        let others = if self.remove_others {
            Others::Remove {
                at_most: self.remove_at_most,
            }
        } else {
            Others::Keep
        };
        let mut plan = list
            .plan(&node, others, &progress_bar())
            .await
            .map_err(failure)?;

        if self.table.dry_run {
            say_pending(plan.find_pending(&node).await.map_err(failure)?);
        } else {
            self.table.confirm(&summary(&plan), plan.is_empty()).await?;
            resumable(plan.apply(&node, &progress_bar()))
                .await
                .map_err(failure)?;
        }
        for group in &plan.changes.groups_without_limit {
            say(&format!(
                "group {group:?} has no limit: [local.groups] in node.toml does not name it"
            ));
        }
        let exit = self.table.finish(output, &summary(&plan))?;
        Ok(if plan.changes.not_removed > 0 {
            Exit::Refused
        } else {
            exit
        })
    }
}

fn summary(plan: &Plan) -> Summary<'_, Imported<'_>> {
    Summary {
        input: &plan.input,
        measures: Some(&plan.measures),
        changes: Imported {
            changes: &plan.changes,
            refused: plan.input.rows.counts().refused,
        },
    }
}

impl fmt::Display for Imported<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Changes {
            added,
            changed,
            unchanged,
            removed,
            ..
        } = self.changes;
        let added = counted(*added, "customer");
        write!(f, "{added} added, {changed} changed, {unchanged} as before")?;
        if *removed > 0 {
            write!(f, ", {removed} removed")?;
        }
        if self.refused > 0 {
            write!(f, ", {} refused", self.refused)?;
        }
        Ok(())
    }
}
