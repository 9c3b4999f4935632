//! `interlock activity import`.

use std::fmt;
use std::path::PathBuf;

use clap::Args;
use interlock_client::view::DiagnosticView;
use interlock_client::{Client, Error};
use interlock_engine::replica::activity_kept;
use interlock_record::{ActivityKind, WithdrawCause};
use interlock_tables::UtcOffset;
use interlock_wire::v1;
use serde::Serialize;
use tonic::Code;

use super::file::{ActivityFile, ActivityLine, Reading, read};
use crate::client::{NodeArgs, refused_cell};
use crate::clock::now;
use crate::exit::{Exit, say};
use crate::file::read_bytes;
use crate::manual;
use crate::output::Output;
use crate::term::{term, wire};

/// The most of one call.
const AT_ONCE: usize = 1_000;
/// How many refused lines are named.
const MAX_NAMED: usize = 20;
const NO_DAY: &str = "expected the day of the loan or application (observed_at, 放款日期)";

/// Record a whole loan book, or a list of applications.
///
/// The file is a table (CSV or XLSX). Each row has this platform's loan number, a borrower
/// identifier, the date granted and, if applicable, the date repaid. Existing entries are left
/// unchanged, so the same book can be imported again. Loans with a repayment date are closed.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock activity import loans.csv
  interlock activity import loans.csv --undo")]
pub(crate) struct Import {
    /// The file, optionally gzipped; - reads stdin.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// The kind for rows that do not specify one.
    #[arg(long, value_name = "KIND", ignore_case = true, default_value = "GRANTED",
        value_parser = term::<ActivityKind>())]
    kind: ActivityKind,
    /// UTC offset for times that have none, such as +08:00.
    #[arg(long, value_name = "OFFSET", default_value = "+08:00", allow_hyphen_values = true)]
    utc_offset: UtcOffset,
    /// Undo an import of this file: withdraw what it recorded as a mistake.
    #[arg(long)]
    undo: bool,
    #[command(flatten)]
    node: NodeArgs,
}

/// What an import came to.
#[derive(Debug, Default, Serialize)]
struct Imported {
    recorded: u64,
    /// Recorded before.
    known: u64,
    /// So old that they count for nothing, and are not recorded.
    too_old: usize,
    /// Ended: repaid, or taken back.
    closed: u64,
    refused: usize,
    /// Columns of the file that were not read.
    columns_unread: Vec<String>,
}

impl Import {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let name = self.file.display().to_string();
        let reading = Reading { kind: self.kind, offset: self.utc_offset, now: now() };
        let found = read(&name, read_bytes(&self.file)?, reading)?;
        let ActivityFile { mut lines, mut refused, unread } = found;
        let node = self.node.connect().await?;
        name_all_documents(&node, &mut lines).await?;
        let mut imported = Imported { columns_unread: unread, ..Imported::default() };
        let (over, open): (Vec<_>, Vec<_>) =
            lines.into_iter().partition(|line| self.undo || line.is_closed);
        let (open, undated): (Vec<_>, Vec<_>) =
            open.into_iter().partition(|line| line.observed_at.is_some());
        let counts = |line: &ActivityLine| {
            let kind = line.draft.kind().try_into().unwrap_or(self.kind);
            line.observed_at.is_some_and(|at| reading.now < at.plus(activity_kept(kind)))
        };
        let (open, old): (Vec<_>, Vec<_>) = open.into_iter().partition(counts);
        imported.too_old = old.len();
        // Counted from today, an old loan would speak against its borrower.
        let undated = undated.iter().map(|line| (line.line, NO_DAY.to_owned()));
        refused.extend(undated);
        for batch in open.chunks(AT_ONCE) {
            record(&node, batch, &mut imported, &mut refused).await?;
        }
        let cause = if self.undo { WithdrawCause::Error } else { WithdrawCause::Repaid };
        for batch in over.chunks(AT_ONCE) {
            imported.closed += close(&node, batch, cause, &mut refused).await?;
        }
        for column in &imported.columns_unread {
            say(&format!(
                "column {column:?} is not read: for the names of columns see {}",
                manual::RECORD_LOANS
            ));
        }
        refused.sort();
        imported.refused = refused.len();
        for (line, why) in refused.iter().take(MAX_NAMED) {
            say(&format!("{name}:{line}: {why}"));
        }
        if refused.len() > MAX_NAMED {
            say(&format!("and {} more", refused.len() - MAX_NAMED));
        }
        output.result(&imported)?;
        Ok(if imported.refused > 0 { Exit::Refused } else { Exit::Done })
    }
}

/// Names each borrower by all documents. An older node gets the preferred one only.
async fn name_all_documents(node: &Client, lines: &mut [ActivityLine]) -> Result<(), Error> {
    if lines.iter().all(|line| line.documents.is_none()) {
        return Ok(());
    }
    // Every node refuses this empty request, and the refusal shows whether it knows borrowers.
    let case = v1::ActivityCase { borrower: Some(v1::Borrower::default()), ..Default::default() };
    match node
        .call(&v1::CloseActivityRequest { activities: vec![case], ..Default::default() })
        .await
    {
        Err(error @ Error::Unsupported { .. }) => say(&format!(
            "warning: only the preferred document of each line is used, because {error}"
        )),
        Err(error) if error.code() != Some(Code::InvalidArgument) => return Err(error),
        _ => {
            for line in lines.iter_mut().filter(|line| line.documents.is_some()) {
                (line.draft.subject, line.draft.borrower) = (None, line.documents.take());
            }
        }
    }
    Ok(())
}

async fn record(
    node: &Client,
    batch: &[ActivityLine],
    imported: &mut Imported,
    refused: &mut Vec<(u64, String)>,
) -> anyhow::Result<()> {
    let mut batches = vec![batch];
    while let Some(batch) = batches.pop() {
        let drafts = batch.iter().map(|line| line.draft.clone()).collect();
        let request =
            v1::RecordActivityRequest { activities: drafts, partial: true, ..Default::default() };
        let answer = node.call(&request);
        let Some(answer) = accepted(answer.await, batch, &mut batches, refused)? else {
            continue;
        };
        for (line, outcome) in batch.iter().zip(answer.outcomes) {
            match outcome.effect() {
                v1::StatementEffect::NoEffect => imported.known += 1,
                v1::StatementEffect::Refused => {
                    let diagnostic = DiagnosticView::from_wire(outcome.why_diagnostic);
                    refused.push((line.line, line.refused(&outcome.why, diagnostic.as_ref())));
                }
                _ => imported.recorded += 1,
            }
        }
    }
    Ok(())
}

async fn close(
    node: &Client,
    batch: &[ActivityLine],
    cause: WithdrawCause,
    refused: &mut Vec<(u64, String)>,
) -> anyhow::Result<u64> {
    let mut closed = 0;
    let mut batches = vec![batch];
    while let Some(batch) = batches.pop() {
        let cases = batch.iter().map(|ActivityLine { draft, .. }| v1::ActivityCase {
            subject: draft.subject.clone(),
            kind: draft.kind,
            case_ref: draft.case_ref.clone(),
            borrower: draft.borrower.clone(),
        });
        let request = v1::CloseActivityRequest {
            activities: cases.collect(),
            cause: wire(cause),
            ..Default::default()
        };
        let answer = node.call(&request);
        let answer = accepted(answer.await, batch, &mut batches, refused)?;
        closed += answer.map_or(0, |answer| u64::from(answer.closed));
    }
    Ok(closed)
}

/// The answer to a batch. One that is refused for a wrong line is divided until the line is alone.
fn accepted<'a, A>(
    answer: Result<A, Error>,
    batch: &'a [ActivityLine],
    batches: &mut Vec<&'a [ActivityLine]>,
    refused: &mut Vec<(u64, String)>,
) -> anyhow::Result<Option<A>> {
    match answer {
        Ok(answer) => return Ok(Some(answer)),
        Err(Error::Refused { refusal, .. }) if refusal.code == Code::InvalidArgument => {
            if let [line] = batch {
                let why = line.refused(&refusal.message, refusal.diagnostic.as_ref());
                refused.push((line.line, why));
            } else {
                let (first, second) = batch.split_at(batch.len() / 2);
                batches.extend([second, first]);
            }
        }
        Err(error) => return Err(error.into()),
    }
    Ok(None)
}

impl ActivityLine {
    /// Why the node refused it, with the column.
    fn refused(&self, why: &str, diagnostic: Option<&DiagnosticView>) -> String {
        refused_cell(why, diagnostic, |column| match column {
            "case_ref" => Some(self.draft.case_ref.clone()),
            "observed_at" => self.observed_at.map(|at| at.to_string()),
            _ => None,
        })
    }
}

impl fmt::Display for Imported {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { recorded, known, too_old, closed, refused, .. } = self;
        write!(f, "{recorded} recorded, {known} known before, {closed} ended, {refused} refused")?;
        if *too_old > 0 {
            write!(f, ", {too_old} too old to count")?;
        }
        Ok(())
    }
}
