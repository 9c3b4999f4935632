//! `interlock flag recall`.

use std::fmt;

use anyhow::Context as _;
use clap::{ArgGroup, Args};
use interlock_client::view::{ChangeView, EffectView, RecallView};
use interlock_client::{Client, RestoreCounts, RestoreOrder};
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
use crate::view::{Render, previewed, timestamp};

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
    /// Afterwards, raise again the flags that the recalled flags had replaced. If either step
    /// needs approval, one request covers both, for up to 1,000 restored flags.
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
    /// Set with `--restore`.
    #[serde(skip_serializing_if = "Option::is_none")]
    effect_includes_restore: Option<bool>,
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
        let (preview, plan) = if self.restore {
            node.prepare_restore(&mut request).await.map(|(preview, plan)| (preview, Some(plan)))?
        } else {
            (node.preview_recall(&request).await?, None)
        };
        let summary = &preview.summary;
        let (flags, borrowers) =
            (counted(summary.flags, "flag"), counted(summary.subjects, "borrower"));
        if self.dry_run || self.consent.is_asked() {
            let effect_includes_restore = plan.map(|it| it.fits);
            let (restore, label) = match effect_includes_restore {
                None => (false, "effect"),
                Some(true) => (true, "effect with the restore"),
                Some(false) => (false, "effect before the restore"),
            };
            let recall = Some(v1::RecallRequest { restore, ..request.clone() });
            let effect =
                node.effect_of(&v1::PreviewActionRequest { recall, ..Default::default() }).await;
            let line = format!("{label}: {}", previewed(&effect));
            if self.dry_run {
                let effect = effect.ok().flatten();
                let is_printed = output.is_json() && effect.is_some();
                let needs_approval = plan.map_or(summary.needs_approval, |it| it.needs_approval);
                let summary = &RecallView { needs_approval, ..summary.clone() };
                output.result(&Planned { summary, effect, effect_includes_restore })?;
                if !is_printed {
                    output.flush()?;
                    say(&line);
                }
                return Ok(Exit::Done);
            }
            self.consent.ask(format!("{}\n{line}", summary.shown())).await?;
        }
        let restores_separately = self.restore && !request.restore;
        if request.restore {
            say(&format!(
                "the request also restores {}",
                counted(preview.summary.replaced, "earlier flag")
            ));
        }
        let mut exit = Exit::Done;
        // Scripts expect the recall's result, so it is repeated unless that would have to wait again.
        if plan.is_some_and(|it| it.order == RestoreOrder::WithoutRecall) && summary.needs_approval
        {
            say("the flags have already been recalled, so only the restore is sent");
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
