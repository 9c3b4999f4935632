//! `interlock flag recall`.

use std::fmt;

use anyhow::{Context as _, Result};
use clap::{ArgGroup, Args};
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::refusal::write_failure;
use interlock_admin::wording::counted;
use interlock_client::view::{ChangeView, EffectView, RecallView};
use interlock_client::{Client, RestoreCounts, RestoreOrder};
use interlock_record::{Reason, WithdrawCause};
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{OptionalPersonArgs, WriteArgs, show_written};
use crate::consent::{Consent, is_interactive};
use crate::exit::say;
use crate::output::Output;
use crate::progress;
use crate::table::Table;
use crate::term::{term, wire};
use crate::times::{self, Told as _, TypedTime};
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
    #[arg(long = "since", value_name = "TIME", value_parser = times::since)]
    from: Option<TypedTime>,
    /// Flags before this time; a date includes that whole day.
    #[arg(long = "until", value_name = "TIME", value_parser = times::before)]
    to: Option<TypedTime>,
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
    /// Also raise again the flags that the recalled flags had replaced. Up to 1,000 of them are
    /// part of the same write, and of the same request for approval.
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
struct Planned {
    #[serde(flatten)]
    summary: RecallView,
    #[serde(skip_serializing_if = "Option::is_none")]
    effect: Option<EffectView>,
    /// Set with `--restore`.
    #[serde(skip_serializing_if = "Option::is_none")]
    effect_includes_restore: Option<bool>,
    #[serde(skip)]
    effect_line: String,
}

impl Planned {
    async fn read(
        node: &Client,
        mut request: v1::RecallRequest,
        restores: bool,
    ) -> Result<Self, Failure> {
        let _spinner = progress::spinner("planning");
        let (summary, effect_includes_restore) = if restores {
            let (preview, plan) = node.prepare_restore(&mut request).await?;
            (
                RecallView {
                    needs_approval: plan.needs_approval,
                    ..preview.summary
                },
                Some(plan.fits),
            )
        } else {
            (node.preview_recall(&request).await?.summary, None)
        };

        let (restore, label) = match effect_includes_restore {
            None => (false, "effect"),
            Some(true) => (true, "effect with the restore"),
            Some(false) => (
                false,
                "effect before the restore, which has to follow separately",
            ),
        };
        let recall = Some(v1::RecallRequest { restore, ..request });
        let effect = node
            .effect_of(&v1::PreviewActionRequest {
                recall,
                ..Default::default()
            })
            .await;

        let approval = if summary.needs_approval {
            "; a second person must approve it"
        } else {
            ""
        };
        let effect_line = format!("{label}: {}{approval}", previewed(&effect));
        Ok(Self {
            summary,
            effect: effect.ok(),
            effect_includes_restore,
            effect_line,
        })
    }
}

impl Recall {
    pub(super) async fn run(self, output: &mut Output) -> Result<Exit> {
        let (by, why) = self.person.fields(&self.write.node).await?;
        let from = times::at(self.from, &self.write.node).await?;
        let to = times::at(self.to, &self.write.node).await?;
        let request = v1::RecallRequest {
            from: from.map(|from| timestamp(from.told("--since"))),
            to: to.map(|to| timestamp(to.told("--until"))),
            rule_version: self.rule_version.unwrap_or_default(),
            reason: self.reason.map_or(0, wire),
            cause: wire(self.cause),
            idempotency_key: self.write.key()?,
            restore: false,
            by,
            why,
        };
        let node = self.write.connect().await?;
        // A preview of very many flags takes its time, so an urgent recall with --yes has none.
        let plan = || Planned::read(&node, request.clone(), self.restore);
        if self.dry_run {
            let planned = plan().await?;
            output.result_as(&planned, planned.summary.shown())?;
            if !output.is_json() || planned.effect.is_none() {
                output.flush()?;
                say(&planned.effect_line);
            }
            return Ok(Exit::Done);
        }
        self.consent
            .ask_about(async || {
                plan()
                    .await
                    .map(|it| format!("{}\n{}", it.summary.shown(), it.effect_line))
            })
            .await?;
        if self.restore {
            return recall_and_restore(&node, request, output).await;
        }
        send(&node, request, output).await?;
        Ok(Exit::Done)
    }
}

/// Sends a recall and prints its result. Returns what the same write has restored.
async fn send(
    node: &Client,
    request: v1::RecallRequest,
    output: &mut Output,
) -> Result<RestoreCounts> {
    let done = node.send_recall(request).await.map_err(write_failure)?;
    for written in [done.recall].iter().chain(&done.restored) {
        show_written(output, written)?;
    }
    if let Some(effect) = done.effect
        && is_interactive()
    {
        output.note(&format!("effect: {}", effect.shown()))?;
    }
    Ok(done.counts)
}

async fn recall_and_restore(
    node: &Client,
    mut request: v1::RecallRequest,
    output: &mut Output,
) -> Result<Exit> {
    let (preview, plan) = node.prepare_restore(&mut request).await?;
    let summary = &preview.summary;
    let key = request.idempotency_key.clone();
    let is_one_write = request.restore;
    if is_one_write && plan.needs_approval {
        say(&format!(
            "the request also restores {}",
            counted(summary.replaced, "earlier flag")
        ));
    }

    let mut restored = RestoreCounts::default();
    // Scripts expect the recall's result, so it is repeated unless that would have to wait again.
    if plan.order == RestoreOrder::WithoutRecall && summary.needs_approval {
        say("the flags have already been recalled, so only the restore is sent");
    } else {
        let sent = send(node, request, output).await;
        restored = if is_one_write {
            sent?
        } else {
            sent.context("nothing is restored until you repeat the command")?
        };
        let flags = counted(summary.flags, "flag");
        let borrowers = counted(summary.subjects, "borrower");
        let counts = format!("{flags} on {borrowers}");
        say(&recalled(plan.order, &counts));
    }

    if !is_one_write {
        let mut restore = node.restore(&preview, &key);
        let later = "what had stood before is not raised again: repeat the command to do it";
        while let Some(written) = restore.next().await.map_err(write_failure).context(later)? {
            show_written(output, &written).context(later)?;
        }
        restored = restore.counts();
    }

    say(&restored.shown().to_string());
    Ok(if restored.refused > 0 {
        Exit::Refused
    } else {
        Exit::Done
    })
}

/// What a recall did. When it is repeated, the node counts only the borrowers of the restore.
fn recalled(order: RestoreOrder, counts: &str) -> String {
    if order == RestoreOrder::WithoutRecall {
        "the flags have already been recalled".to_owned()
    } else {
        format!("{counts} recalled")
    }
}

impl Render for RestoreCounts {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} that had stood before raised again",
            counted(self.raised, "flag")
        )?;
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
        let Self {
            flags,
            subjects,
            changes,
            replaced,
            ..
        } = self;
        writeln!(
            f,
            "would take back {} on {}; announced now and then:",
            counted(*flags, "flag"),
            counted(*subjects, "borrower")
        )?;
        let mut table = Table::new(&["NOW", "THEN", "BORROWERS"])
            .right(&["BORROWERS"])
            .indented(2);
        for ChangeView { from, to, subjects } in changes {
            table.add(&[from, to, subjects]);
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_recall_shows_no_counts() {
        let first = recalled(RestoreOrder::AfterRecall, "2 flags on 2 borrowers");
        assert_eq!(first, "2 flags on 2 borrowers recalled");
        let second = recalled(RestoreOrder::WithoutRecall, "0 flags on 2 borrowers");
        assert_eq!(second, "the flags have already been recalled");
    }
}
