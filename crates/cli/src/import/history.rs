//! `interlock imports list` and `undo`.

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::read_bytes;
use interlock_admin::times::LocalTime;
use interlock_admin::wording::{counted, printable};
use interlock_client::Client;
use interlock_client::view::{
    ChangeView, EffectView, EffectWarningView, ImportKind, ImportState, ImportView, UndoPreviewView,
};
use interlock_import::file_digest;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{NodeArgs, PageArgs, ReasonArgs};
use crate::consent::Consent;
use crate::exit::say;
use crate::output::Output;
use crate::progress;
use crate::table::Table;
use crate::view::{Render, time_or_dash, write_next_page};

const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// After this many polls, the command says why it is still waiting.
const QUIET_POLLS: u32 = 50;

#[derive(Debug, Subcommand)]
pub(crate) enum ImportsCommand {
    List(List),
    Undo(Undo),
}

/// List this member's imports, newest first.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock imports list
  interlock imports list --file overdue.xlsx")]
pub(crate) struct List {
    /// Only the imports of a file with exactly this content.
    #[arg(long)]
    file: Option<PathBuf>,
    #[command(flatten)]
    page: PageArgs,
    #[command(flatten)]
    node: NodeArgs,
}

/// Remove the loan states and the activity that an import added.
///
/// Later reports stay, and a loan without any returns to its earlier state. The command waits until
/// the node has finished. An import of customers has no undo.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock imports undo 17 --dry-run
  interlock imports undo 17 --why 'the list of another branch'")]
pub(crate) struct Undo {
    /// The import, as listed by `interlock imports list`.
    #[arg(value_parser = clap::value_parser!(u64).range(1..))]
    id: u64,
    /// Show the effect and change nothing.
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    reason: ReasonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Serialize)]
struct Listed {
    imports: Vec<ImportView>,
    next_page: String,
}

#[derive(Serialize)]
struct Undone {
    import: ImportView,
    effect: UndoPreviewView,
    warnings: Vec<EffectWarningView>,
    dry_run: bool,
}

impl ImportsCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::List(command) => output.result(&command.run().await?)?,
            Self::Undo(command) => output.result(&command.run().await?)?,
        }
        Ok(Exit::Done)
    }
}

impl List {
    async fn run(self) -> anyhow::Result<Listed> {
        let file_digest = match &self.file {
            Some(path) => file_digest(&read_bytes(path)?[..])?,
            None => Vec::new(),
        };
        let PageArgs { limit, page } = self.page;
        let mut pages = self.node.connect().await?.pages(v1::ListImportsRequest {
            limit,
            page,
            file_digest,
            ..Default::default()
        });
        let mut found = v1::ListImportsResponse::default();
        while found.imports.is_empty()
            && let Some(page) = pages.next().await?
        {
            found = page;
        }
        Ok(Listed {
            imports: found.imports.into_iter().map(Into::into).collect(),
            next_page: found.next_page,
        })
    }
}

impl Undo {
    async fn run(self) -> anyhow::Result<Undone> {
        let node = self.reason.attach(&self.node.connect().await?);
        let id = self.id;
        let request = v1::PreviewUndoRequest { id };
        let mut preview = progress::during("planning", node.call(&request)).await?;
        let warnings = EffectView::from(preview.effect.take().unwrap_or_default()).warnings;
        let planned = Undone {
            import: find(&node, id).await?,
            effect: preview.into(),
            warnings,
            dry_run: self.dry_run,
        };
        if self.dry_run {
            return Ok(planned);
        }
        self.consent.ask(&planned).await?;
        Ok(Undone {
            import: undo(&node, id).await?,
            ..planned
        })
    }
}

/// Undoes an import, and waits until the node has finished.
pub(crate) async fn undo(node: &Client, id: u64) -> Result<ImportView, Failure> {
    let _spinner = progress::spinner("undoing");
    let mut import = ImportView::from(node.call(&v1::UndoImportRequest { id }).await?);
    let mut polls = 0;
    while import.state == ImportState::Undoing {
        polls += 1;
        if polls == QUIET_POLLS {
            say(
                "the import is large, or restored flags wait for the quota; the node continues if you interrupt this command",
            );
        }
        tokio::time::sleep(POLL_INTERVAL).await;
        import = find(node, id).await?;
    }
    Ok(import)
}

async fn find(node: &Client, id: u64) -> Result<ImportView, Failure> {
    let import = node
        .call(&v1::ListImportsRequest {
            id,
            ..Default::default()
        })
        .await?
        .imports
        .pop();
    import
        .map(Into::into)
        .ok_or_else(|| Failure::new(Exit::Refused, format!("import {id} does not exist")))
}

impl fmt::Display for Listed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.imports.is_empty() {
            return write!(f, "no imports");
        }

        let mut table = Table::new(&[
            "ID", "STARTED", "KIND", "FILE", "STATE", "APPLIED", "BY", "WHY",
        ])
        .right(&["ID", "APPLIED"]);
        for ImportView {
            id,
            started,
            file,
            state,
            applied,
            ..
        } in &self.imports
        {
            table.add(&[
                id,
                &time_or_dash(started.at),
                &file.kind,
                &file.name,
                state,
                applied,
                &started.by,
                &started.why,
            ]);
        }

        write!(f, "{table}")?;
        write_next_page(f, &self.next_page)
    }
}

impl fmt::Display for Undone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            import:
                ImportView {
                    id,
                    file,
                    state,
                    irreversible,
                    ..
                },
            effect,
            warnings,
            dry_run,
        } = self;

        let verb = if *state == ImportState::Undone {
            "is undone: removed"
        } else {
            "would be undone by removing"
        };
        let item = if file.kind == ImportKind::Loans {
            "loan state"
        } else {
            "activity record"
        };
        let at_least = if effect.partial { "at least " } else { "" };
        write!(
            f,
            "import {id} ({}) {verb} {at_least}{}",
            printable(&file.name),
            counted(effect.items, item)
        )?;

        // Once the undo has finished, no flag waits for the quota.
        let over_quota = if *state == ImportState::Undone {
            0
        } else {
            effect.over_quota
        };
        UndoPreviewView {
            over_quota,
            ..effect.clone()
        }
        .render(f)?;

        warnings
            .iter()
            .try_for_each(|it| write!(f, "\nWarning: {}", it.shown()))?;
        if *irreversible > 0 {
            write!(
                f,
                "\nNot restored: what {} corrected, closed or moved to another borrower. Import the right rows for these.",
                counted(*irreversible, "row")
            )?;
        }
        if *dry_run {
            write!(f, "\nDry run: nothing was changed.")
        } else {
            Ok(())
        }
    }
}

/// Continues a sentence that says what the undo removes.
impl Render for UndoPreviewView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.restored_flags > 0 {
            write!(
                f,
                ", with {} raised again",
                counted(self.restored_flags, "earlier flag")
            )?;
        }
        write_measures(f, self.measures.as_deref().unwrap_or_default())?;
        if self.over_quota > 0 {
            write!(
                f,
                "\nThe quota has no room yet for {}. Until it has, these loans are not flagged at all.",
                counted(self.over_quota, "earlier flag")
            )?;
        }
        if self.kept > 0 {
            write!(
                f,
                "\nNot undone: {} that replaced something or had a further report since. Their flags and activity stay until you correct them.",
                counted(self.kept, "row")
            )?;
        }
        Ok(())
    }
}

impl Render for ImportView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { id, file, .. } = self;
        write!(
            f,
            "import {id} ({}, {}), as planned by its importer: ",
            printable(&file.name),
            file.kind
        )?;
        file.as_of
            .iter()
            .try_for_each(|at| write!(f, "as of {}, ", LocalTime(*at)))?;
        file.applied_measure
            .iter()
            .try_for_each(|it| write!(f, "measure {it}, "))?;
        file.list
            .iter()
            .try_for_each(|it| write!(f, "complete list {}, ", printable(it)))?;
        f.write_str(if file.correction { "correction, " } else { "" })?;
        f.write_str(if file.backfill { "back-fill, " } else { "" })?;
        write!(
            f,
            "{} accepted, {} to change, {} refused",
            file.items, file.changes, file.refused
        )?;
        if self.applied > 0 {
            write!(f, ", {} already applied", self.applied)?;
        }
        write_measures(f, &file.measures)
    }
}

fn write_measures(f: &mut fmt::Formatter<'_>, changes: &[ChangeView]) -> fmt::Result {
    changes
        .iter()
        .try_for_each(|ChangeView { from, to, subjects }| {
            write!(f, "\n  {from} -> {to}: {subjects}")
        })
}

#[cfg(test)]
mod tests {
    use super::{Undone, v1};

    #[test]
    fn a_finished_undo_does_not_warn_of_the_quota() {
        for (state, warns) in [
            (v1::ImportState::Undoing, true),
            (v1::ImportState::Undone, false),
        ] {
            let undone = Undone {
                import: v1::Import {
                    state: state.into(),
                    ..Default::default()
                }
                .into(),
                effect: v1::PreviewUndoResponse {
                    over_quota: 1,
                    ..Default::default()
                }
                .into(),
                warnings: Vec::new(),
                dry_run: false,
            };
            assert_eq!(undone.to_string().contains("quota"), warns, "{undone}");
        }
    }
}
