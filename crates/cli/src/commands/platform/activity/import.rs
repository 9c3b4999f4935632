//! `interlock activity import`.

use std::fmt;

use clap::Args;
use interlock_admin::clock::now;
use interlock_admin::exit::Exit;
use interlock_client::Client;
use interlock_import::activity::{Book, Changes, Plan};
use interlock_import::{Kind, Map};
use interlock_record::ActivityKind;
use interlock_tables::Zone;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::import::{ImportArgs, Reading, Summary, failure, history, progress_bar, resumable};
use crate::output::Output;
use crate::term::term;
use crate::times::{self, Told as _, TypedTime};

/// Record a whole loan book, or a list of applications.
///
/// Each row has this platform's loan number, a borrower identifier, the date granted and, if
/// applicable, a status or the date repaid. Existing entries are left unchanged, so the same book
/// can be imported again. Repaid and sold loans are closed. Without a counter, only that is
/// possible, and the other rows are refused.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock activity import loans.csv
  interlock activity import loans.csv --undo")]
pub(crate) struct Import {
    #[command(flatten)]
    table: ImportArgs,
    /// The kind for rows that do not specify one. Default: GRANTED, unless the titles suggest
    /// applications.
    #[arg(long, ignore_case = true, value_parser = term::<ActivityKind>())]
    kind: Option<ActivityKind>,
    /// The time zone of the table's times that have no offset, such as +07:00 or Asia/Jakarta. Default:
    /// the map's, else the node's.
    #[arg(long, value_name = "ZONE", allow_hyphen_values = true)]
    utc_offset: Option<Zone>,
    /// Undo the latest import of this file: withdraw what it added as a mistake. The file must be
    /// unchanged since then; otherwise use `interlock imports undo ID`.
    #[arg(long)]
    undo: bool,
    /// With --undo, withdraw all of the file's rows that were recorded at or after this time.
    #[arg(long, value_name = "TIME", value_parser = times::since, requires = "undo")]
    since: Option<TypedTime>,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Imported {
    #[serde(flatten)]
    changes: Changes,
    #[serde(skip)]
    refused: u64,
}

impl Import {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let mut map = self.table.map()?;
        map.time_zone = self.utc_offset.clone().or(map.time_zone);

        let reading = Reading {
            kind: Kind::Activity,
            as_of: None,
            read: |source, map: &Map| Book::read(source, map, self.kind, now(), &progress_bar()),
            input: |book: &Book| &book.input,
            applied_measure: None,
            sharing: None,
            is_undo: self.undo,
        };
        let preview = async |book: Book, node: &Client| {
            if self.undo {
                return Ok(Vec::new());
            }
            let plan = book.plan(node, &progress_bar()).await;
            Ok(plan.map_err(failure)?.examples())
        };
        let (book, node) = self.table.read(&self.node, map, reading, preview).await?;

        let plan = if self.undo {
            let since = times::at(self.since, &node)
                .await?
                .map(|it| it.told("--since"));
            book.plan_undo(&node, since, &progress_bar()).await
        } else {
            book.plan(&node, &progress_bar()).await
        };
        let mut plan = plan.map_err(failure)?;

        if !self.table.dry_run {
            self.table.confirm(&summary(&plan), plan.is_empty()).await?;
            match plan.undoes {
                Some(id) => _ = history::undo(&node, id).await?,
                None => resumable(plan.apply(&node, &progress_bar()))
                    .await
                    .map_err(failure)?,
            }
        }
        self.table.finish(output, &summary(&plan))
    }
}

fn summary(plan: &Plan) -> Summary<'_, Imported> {
    Summary {
        input: &plan.input,
        measures: plan.measures.as_ref(),
        changes: Imported {
            changes: plan.changes,
            refused: plan.input.rows.counts().refused,
        },
    }
}

impl fmt::Display for Imported {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            changes:
                Changes {
                    recorded,
                    known,
                    too_old,
                    closed,
                },
            refused,
        } = self;
        write!(
            f,
            "{recorded} recorded, {known} known before, {closed} ended, {refused} refused"
        )?;
        if *too_old > 0 {
            write!(f, ", {too_old} too old to count")?;
        }
        Ok(())
    }
}
