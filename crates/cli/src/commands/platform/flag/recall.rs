//! `interlock flag recall`.

use std::fmt;

use anyhow::Context as _;
use clap::{ArgGroup, Args};
use interlock_client::view::{PublishView, StatementEffect, Term};
use interlock_record::{Measure, Reason, WithdrawCause};
use interlock_wire::v1;
use serde::Serialize;
use tonic::{Request, Response, Status, Streaming};

use crate::client::{Channel, MAX_SUBJECTS, OptionalPersonArgs, WriteArgs, platform};
use crate::consent::Consent;
use crate::exit::{Exit, Failure, say};
use crate::output::{Output, counted};
use crate::table::Table;
use crate::term::{term, wire};
use crate::times::{self, Moment};
use crate::view::timestamp;

/// Withdraw all of this member's earlier flags that match every given filter, in one statement.
#[derive(Debug, Args)]
#[command(
    group(ArgGroup::new("selector").args(["from", "to", "rule_version", "reason"]).multiple(true).required(true)),
    after_help = "\
Example:
  interlock flag recall --rule-version fraud-7 --from 7d --cause SYSTEM_FAULT --dry-run"
)]
pub(crate) struct Recall {
    /// Flags at or after this time, such as 7d (ago), 2026-12-24 or "2026-12-24 18:30".
    #[arg(long, value_name = "TIME", value_parser = times::since)]
    from: Option<Moment>,
    /// Flags before this time; a date includes that whole day.
    #[arg(long, value_name = "TIME", value_parser = times::before)]
    to: Option<Moment>,
    /// Flags with this rule version.
    #[arg(long, value_name = "TEXT")]
    rule_version: Option<String>,
    /// Flags with this reason.
    #[arg(long, ignore_case = true, value_parser = term::<Reason>())]
    reason: Option<Reason>,
    /// The reason for closing.
    #[arg(long, ignore_case = true, value_parser = term::<WithdrawCause>())]
    cause: WithdrawCause,
    /// Only show the effect: how many flags would be recalled, and how many borrowers would move
    /// between measures.
    #[arg(long)]
    dry_run: bool,
    /// Afterwards, raise again the flags that the recalled flags had replaced.
    #[arg(long, conflicts_with = "dry_run")]
    restore: bool,
    #[command(flatten)]
    person: OptionalPersonArgs,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    write: WriteArgs,
}

impl Recall {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (by, why) = self.person.into_fields();
        let key = self.write.key()?;
        let request = |idempotency_key: String| v1::RecallRequest {
            from: self.from.map(|from| timestamp(from.told("--from"))),
            to: self.to.map(|to| timestamp(to.told("--to"))),
            rule_version: self.rule_version.unwrap_or_default(),
            reason: self.reason.map_or(0, wire),
            cause: wire(self.cause),
            idempotency_key,
            by,
            why,
        };
        let request = request(key.clone());
        if !self.dry_run && !self.restore && !self.consent.is_asked() {
            // A preview of very many flags takes its time, and a recall may be urgent.
            return self.write.publish_as(output, request, &key, recall).await;
        }
        let (summary, replaced) = preview(&self.write, &request).await?;
        let (flags, borrowers) =
            (counted(summary.flags, "flag"), counted(summary.subjects, "borrower"));
        let summary = SummaryView::from(summary);
        if self.dry_run {
            output.result(&summary)?;
            return Ok(Exit::Done);
        }
        self.consent.ask(summary).await?;
        let exit = self.write.publish_as(output, request, &key, recall).await?;
        if !self.restore {
            return Ok(exit);
        }
        say(&format!("{flags} on {borrowers} taken back"));
        let mut restored = RestoreCounts::default();
        for (number, flags) in replaced.chunks(MAX_SUBJECTS).enumerate() {
            let key = format!("{key}-{number}");
            let idempotency_key = key.clone();
            let flags = flags.to_vec();
            let again = v1::RaiseFlagsRequest {
                flags,
                idempotency_key,
                // Held flags would count for nothing, and could not be restored later.
                over_quota: v1::OverQuota::Refuse.into(),
                ..Default::default()
            };
            let raise =
                |channel, request| async move { platform(channel).raise_flags(request).await };
            let written = self.write.written(output, again, &key, raise).await;
            let later = "what had stood before is not raised again: repeat the command to do it";
            restored.add(&written.context(later)?);
        }
        say(&restored.to_string());
        Ok(if restored.refused > 0 { Exit::Refused } else { exit })
    }
}

async fn recall(
    channel: Channel,
    request: Request<v1::RecallRequest>,
) -> Result<Response<v1::PublishResponse>, Status> {
    platform(channel).recall(request).await
}

/// What became of the flags that had stood before.
#[derive(Debug, Default)]
struct RestoreCounts {
    raised: usize,
    settled: usize,
    refused: usize,
}

impl RestoreCounts {
    fn add(&mut self, written: &PublishView) {
        self.refused += written.count(StatementEffect::Refused);
        self.settled +=
            written.count(StatementEffect::NoEffect) + written.count(StatementEffect::Inert);
        self.raised +=
            written.count(StatementEffect::InEffect) + written.count(StatementEffect::Held);
    }
}

impl fmt::Display for RestoreCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} that had stood before raised again", counted(self.raised, "flag"))?;
        if self.settled > 0 {
            write!(f, "; {} would count no more", self.settled)?;
        }
        if self.refused > 0 {
            write!(
                f,
                "; {} still to be raised, for which the quota has no room now: repeat the command then",
                self.refused
            )?;
        }
        Ok(())
    }
}

/// What the recall would come to, and the flags that had stood before those that it takes back.
async fn preview(
    write: &WriteArgs,
    request: &v1::RecallRequest,
) -> anyhow::Result<(v1::RecallSummary, Vec<v1::FlagDraft>)> {
    let node = write.connect().await?;
    let mut stream: Streaming<v1::PreviewRecallResponse> =
        node.call(request, |channel, request| async move {
            platform(channel).preview_recall(request).await
        })
        .await?;
    let mut replaced = Vec::new();
    let broken = |status: Status| {
        Failure::new(Exit::Unreachable, format!("the preview broke off: {status}"))
    };
    while let Some(part) = stream.message().await.map_err(broken)? {
        replaced.extend(part.replaced);
        if let Some(summary) = part.summary {
            return Ok((summary, replaced));
        }
    }
    Err(Failure::new(Exit::Unreachable, "the preview broke off").into())
}

/// What a recall would come to.
#[derive(Debug, Serialize)]
struct SummaryView {
    flags: u64,
    subjects: u64,
    changes: Vec<ChangeView>,
    /// Flags that had stood before: --restore raises them again.
    replaced: u64,
}

#[derive(Debug, Serialize)]
struct ChangeView {
    from: Term<Measure>,
    to: Term<Measure>,
    subjects: u64,
}

impl From<v1::RecallSummary> for SummaryView {
    fn from(summary: v1::RecallSummary) -> Self {
        let change = |change: v1::MeasureChange| ChangeView {
            from: Term::<Measure>::from_wire(change.from),
            to: Term::<Measure>::from_wire(change.to),
            subjects: change.subjects,
        };
        Self {
            flags: summary.flags,
            subjects: summary.subjects,
            changes: summary.changes.into_iter().map(change).collect(),
            replaced: summary.replaced,
        }
    }
}

impl fmt::Display for SummaryView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { flags, subjects, changes, replaced } = self;
        writeln!(
            f,
            "would take back {} on {}; announced now and then:",
            counted(*flags, "flag"),
            counted(*subjects, "borrower")
        )?;
        let mut table = Table::new(&["NOW", "THEN", "BORROWERS"]).right(&["BORROWERS"]).indented(2);
        for ChangeView { from, to, subjects } in changes {
            table.row([from.to_string(), to.to_string(), subjects.to_string()]);
        }
        write!(f, "{table}")?;
        if *replaced > 0 {
            let flags = counted(*replaced, "flag");
            write!(
                f,
                "\n{flags} had stood before: --restore raises what still holds of them again"
            )?;
        }
        Ok(())
    }
}
