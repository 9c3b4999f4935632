//! `interlock flag recall`.

use std::fmt;

use anyhow::Context as _;
use clap::{ArgGroup, Args};
use interlock_client::view::{ChangeView, EffectView, RecallView};
use interlock_client::{Client, RestoreCounts};
use interlock_record::{Reason, WithdrawCause};
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{OptionalPersonArgs, WriteArgs, show_written, write_failure};
use crate::consent::Consent;
use crate::exit::{Exit, say};
use crate::output::{Output, counted};
use crate::screen::worded;
use crate::table::Table;
use crate::term::{term, wire};
use crate::times::{self, Moment};
use crate::view::{Render, timestamp};

/// Withdraw all of this member's earlier flags that match every given filter, in one record.
#[derive(Debug, Args)]
#[command(
    group(ArgGroup::new("selector").args(["from", "to", "rule_version", "reason"]).multiple(true).required(true)),
    after_help = "\
Example:
  interlock flag recall --rule-version fraud-7 --since 7d --cause SYSTEM_FAULT --dry-run"
)]
pub(crate) struct Recall {
    /// Flags at or after this time, such as 7d (ago), 2026-12-24 or "2026-12-24 18:30".
    #[arg(long = "since", alias = "from", value_name = "TIME", value_parser = times::since)]
    from: Option<Moment>,
    /// Flags before this time; a date includes that whole day.
    #[arg(long = "until", alias = "to", value_name = "TIME", value_parser = times::before)]
    to: Option<Moment>,
    /// Flags with this rule version.
    #[arg(long, value_name = "TEXT")]
    rule_version: Option<String>,
    /// Flags with this reason. Victim markers are recalled only if it is theirs.
    #[arg(long, ignore_case = true, value_parser = term::<Reason>())]
    reason: Option<Reason>,
    /// Why the flags are recalled.
    #[arg(long, ignore_case = true, value_parser = term::<WithdrawCause>())]
    cause: WithdrawCause,
    /// Only show the effect: how many flags would be recalled, and how many borrowers would move
    /// between measures.
    #[arg(long)]
    dry_run: bool,
    /// Afterwards, raise again the flags that the recalled flags had replaced. If the recall
    /// needs approval, one request covers both steps, for up to 1,000 restored flags.
    #[arg(long)]
    restore: bool,
    #[command(flatten)]
    person: OptionalPersonArgs,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    write: WriteArgs,
}

#[derive(Serialize)]
struct Planned<'a> {
    #[serde(flatten)]
    summary: &'a RecallView,
    #[serde(skip_serializing_if = "Option::is_none")]
    effect: Option<EffectView>,
}

impl fmt::Display for Planned<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.summary.shown())
    }
}

impl Recall {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (by, why) = self.person.into_fields();
        let key = self.write.key()?;
        let mut request = v1::RecallRequest {
            from: self.from.map(|from| timestamp(from.told("--since"))),
            to: self.to.map(|to| timestamp(to.told("--until"))),
            rule_version: self.rule_version.unwrap_or_default(),
            reason: self.reason.map_or(0, wire),
            cause: wire(self.cause),
            idempotency_key: key.clone(),
            restore: false,
            by,
            why,
        };
        if !self.dry_run && !self.restore && !self.consent.is_asked() {
            // A preview of very many flags takes its time, and a recall may be urgent.
            return self.write.publish_as(output, request, Client::recall).await;
        }
        let node = self.write.connect().await?;
        let preview = if self.restore {
            node.prepare_restore(&mut request).await?
        } else {
            node.preview_recall(&request).await?
        };
        let summary = &preview.summary;
        let (flags, borrowers) =
            (counted(summary.flags, "flag"), counted(summary.subjects, "borrower"));
        if self.dry_run || self.consent.is_asked() {
            let recall = Some(v1::RecallRequest { restore: self.restore, ..request.clone() });
            let effect =
                node.effect_of(&v1::PreviewActionRequest { recall, ..Default::default() }).await;
            let label = if self.restore { "effect with the restore" } else { "effect" };
            let line = effect.as_ref().map(|it| format!("{label}: {}", it.shown()));
            if self.dry_run {
                output.result(&Planned { summary, effect })?;
                if let Some(line) = line.filter(|_| !output.is_json()) {
                    output.flush()?;
                    say(&line);
                }
                return Ok(Exit::Done);
            }
            let shown = format!("{}\n{}", summary.shown(), line.unwrap_or_default());
            self.consent.ask(shown.trim_end()).await?;
        }
        let restores_separately = self.restore && !request.restore;
        if request.restore {
            say(&format!(
                "the request also restores {}",
                counted(preview.summary.replaced, "earlier flag")
            ));
        }
        // After an approval only the restore is left, and another recall might have to wait again.
        let is_recalled = restores_separately
            && summary.needs_approval
            && summary.flags == 0
            && summary.replaced > 0;
        let mut exit = Exit::Done;
        if is_recalled {
            say("no matching flag counts any more, so no recall is sent");
        } else {
            let recalled = self.write.publish_as(output, request, Client::recall).await;
            if !restores_separately {
                return recalled;
            }
            exit = recalled.context("nothing is restored until you repeat the command")?;
            say(&format!("{flags} on {borrowers} {}", worded("recalled", "taken back")));
        }
        let mut restore = node.restore(&preview, &key);
        let later = "what had stood before is not raised again: repeat the command to do it";
        while let Some(written) = restore.next().await.map_err(write_failure).context(later)? {
            show_written(output, &written).context(later)?;
        }
        let restored = restore.counts();
        say(&restored.shown().to_string());
        Ok(if restored.refused > 0 { Exit::Refused } else { exit })
    }
}

impl Render for RestoreCounts {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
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

impl Render for RecallView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { flags, subjects, changes, replaced, .. } = self;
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
