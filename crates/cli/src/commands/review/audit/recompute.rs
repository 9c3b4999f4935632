//! `interlock audit recompute`: every decision made anew from the whole log.

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::Context as _;
use clap::Args;
use interlock_admin::exit::{Exit, bad_input};
use interlock_admin::file::read_text;
use interlock_admin::wording::counted;
use interlock_client::view::DiagnosticView;
use interlock_engine::proof::Recomputed;
use interlock_node::storage::audit::{self, ReplayError};
use interlock_record::hex;
use interlock_rules::charter::file as charter_file;
use interlock_types::proof::Difference;
use interlock_wire::{Diagnose as _, v1};
use serde::Serialize;
use tokio_util::sync::CancellationToken;

use crate::client::NodeArgs;
use crate::output::Output;
use crate::progress;
use crate::view::remark;

/// The node answers only when it has finished, which takes minutes for a large store.
const MIN_TIMEOUT: Duration = Duration::from_hours(24);

/// Verify every record in the log, recompute all decisions, and compare them with the node's. Exits
/// with code 1 on any difference. For a stopped node, pass --data and --charter. Needs disk space
/// for a temporary copy of the store. Waits a day for a running node, unless --timeout is longer.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock audit recompute --data /var/lib/interlock --charter charter.toml
  interlock audit recompute --node unix:/run/interlock.sock")]
pub(crate) struct AuditReplay {
    /// The data directory of a stopped node.
    #[arg(long, value_name = "DIR", requires = "charter")]
    data: Option<PathBuf>,
    /// The consortium's first charter, or the chain that begins with it.
    #[arg(long, value_name = "FILE", requires = "data")]
    charter: Option<PathBuf>,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct ReplayView {
    records: u64,
    subjects: u64,
    differ: u64,
    differences: Vec<DifferenceView>,
}

#[derive(Debug, Serialize)]
struct DifferenceView {
    subject: Option<String>,
    detail: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    detail_diagnostic: Option<DiagnosticView>,
}

impl AuditReplay {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let spinner = progress::spinner("recomputing");
        let view = if let (Some(data), Some(charter)) = (&self.data, &self.charter) {
            let name = charter.display().to_string();
            let (first, _) = charter_file::read(&name, &read_text(charter)?)?;
            let data = data.clone();
            // Dropped on Ctrl-C, which stops the replay and so removes its temporary files.
            let cancel = CancellationToken::new();
            let _waiting = cancel.clone().drop_guard();
            let replayed =
                tokio::task::spawn_blocking(move || audit::replay(&data, first, &cancel));
            let replayed = replayed.await.context("the replay was interrupted")?;
            let replayed = replayed.map_err(|error| match error.downcast_ref() {
                Some(ReplayError::DiskFull(_) | ReplayError::Scratch(_)) => error,
                _ => bad_input(error),
            })?;
            ReplayView::from(replayed)
        } else {
            let node = self.node.connect().await?;
            let node = node.with_timeout(node.timeout().max(MIN_TIMEOUT));
            ReplayView::from(node.call(&v1::ReplayLogRequest {}).await?)
        };
        drop(spinner);
        output.result(&view)?;
        Ok(Exit::done_if(view.differ == 0))
    }
}

impl From<Recomputed> for ReplayView {
    fn from(again: Recomputed) -> Self {
        let view = |difference: &Difference| {
            let diagnostic = difference.diagnostic();
            DifferenceView {
                subject: difference.subject().map(|subject| subject.to_string()),
                detail: remark(diagnostic.code().name(), Some(&diagnostic)),
                detail_diagnostic: Some(diagnostic.into()),
            }
        };
        Self {
            records: again.records,
            subjects: again.subjects,
            differ: again.differ,
            differences: again.differences.iter().map(view).collect(),
        }
    }
}

impl From<v1::ReplayLogResponse> for ReplayView {
    fn from(again: v1::ReplayLogResponse) -> Self {
        let view = |difference: v1::Difference| DifferenceView {
            subject: (!difference.subject.is_empty()).then(|| hex(&difference.subject)),
            detail: difference.detail,
            detail_diagnostic: DiagnosticView::from_wire(difference.detail_diagnostic),
        };
        Self {
            records: again.records,
            subjects: again.subjects,
            differ: again.differ,
            differences: again.differences.into_iter().map(view).collect(),
        }
    }
}

impl fmt::Display for ReplayView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for difference in &self.differences {
            let diagnostic = difference.detail_diagnostic.as_ref();
            writeln!(f, "{}", remark(&difference.detail, diagnostic))?;
        }
        write!(f, "{} and ", counted(self.records, "record"))?;
        write!(f, "{} checked: ", counted(self.subjects, "subject"))?;
        if self.differ == 0 {
            f.write_str("every stored decision follows from the log")
        } else {
            write!(f, "{}", counted(self.differ, "difference"))
        }
    }
}
