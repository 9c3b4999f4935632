//! `interlock loan import`.

use std::collections::BTreeMap;
use std::fmt;

use clap::Args;
use interlock_admin::clock::now;
use interlock_admin::exit::Exit;
use interlock_admin::times::LocalTime;
use interlock_admin::wording::{counted, printable};
use interlock_client::Client;
use interlock_client::view::{AbsentLoanView, ListView};
use interlock_import::loans::{Changes, LoanList, Options, Plan, Quota, Remaining, Sharing};
use interlock_import::{Error, Kind, Map, Setting, Source};
use interlock_record::{Measure, Span, Time};
use interlock_tables::{Zone, moment};
use itertools::Itertools as _;
use serde::Serialize;

use crate::client::{NodeArgs, duration};
use crate::exit::say;
use crate::import::{ImportArgs, Reading, Summary, failure, progress_bar, resumable, say_pending};
use crate::output::Output;
use crate::term::term;

/// How many missing loans are named in text. JSON has all.
const MAX_NAMED: usize = 20;
/// The shortest and longest pause between attempts. Room can appear earlier than estimated.
const PAUSES: (Span, Span) = (Span::from_millis(200), Span::from_secs(60));

/// Report a list of loans, such as the monthly overdue list.
///
/// Each row has this platform's loan number, a borrower identifier, and the days overdue, a status
/// or both. A row whose other cells contradict these is refused. Repayments and withdrawals are sent first, then
/// changes by severity, then renewals, and a fifth of the quota stays free. Flagged loans that are
/// missing from the list are shown. If it is a complete list, a loan that it still lacks after seven days ends.
///
/// Exits with code 1 if loans still wait for the quota, if a flag or cure does not count, or if a complete
/// list is unfinished or needs a confirmation. To continue, run the same command again. Loans that a
/// dispute blocks are counted, and are no failure.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock loan import overdue.xlsx --as-of 2026-11-30 --applied-measure FREEZE --dry-run
  interlock loan import overdue.xlsx --as-of 2026-11-30 --map loans-map.toml
  interlock loan import 2025-01.xlsx --as-of 2025-01-31 --applied-measure FREEZE --backfill --wait")]
#[expect(clippy::struct_excessive_bools, reason = "command-line switches")]
pub(crate) struct Import {
    #[command(flatten)]
    table: ImportArgs,
    /// The date of the list, such as 2026-11-30, optionally with a time. Like the dates in the file,
    /// it is in the map's time zone, else in the node's.
    #[arg(long, value_name = "DATE")]
    as_of: String,
    /// What this member does because of an overdue loan alone, for the rows that give no measure. Default:
    /// the map's `applied_measure`.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    applied_measure: Option<Measure>,
    /// Let other members count the running loans; needs their loan dates. Default: the map's
    /// `running_loans`.
    #[arg(long)]
    record_activity: bool,
    /// Do not let other members count the running loans. With a counter, a new current loan needs
    /// this, --record-activity, or the map's answer.
    #[arg(long, conflicts_with = "record_activity")]
    keep_private: bool,
    /// The name of the list, if it has every outstanding loan of its kind; `no` if this file has only some.
    /// Default: the map's `complete_list`.
    #[arg(long, value_name = "NAME", value_parser = list_name, conflicts_with_all = ["correction", "backfill"])]
    complete_list: Option<String>,
    /// Replace different reports with the same --as-of.
    #[arg(long)]
    correction: bool,
    /// Load a past list: it counts for attributes, changes no measure, and uses half of the quota.
    #[arg(long, conflicts_with = "record_activity")]
    backfill: bool,
    /// Use --as-of even if a caption or a column of the list gives another date.
    #[arg(long)]
    trust_as_of: bool,
    /// A label for the flags, by which they can be recalled.
    #[arg(long, value_name = "TEXT")]
    rule_version: Option<String>,
    /// Keep running until the quota has had room for the whole list.
    #[arg(long)]
    wait: bool,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Imported<'a> {
    as_of: Time,
    backfill: bool,
    /// The whole list in a plan, and what was sent in a result.
    #[serde(flatten)]
    changes: Changes,
    not_in_effect: u64,
    withheld: u64,
    missing: &'a [String],
    #[serde(skip_serializing_if = "Option::is_none")]
    list: Option<&'a ListView>,
    quota: Option<Quota>,
    remaining: Option<Remaining>,
    /// The command that proposes a sufficient quota.
    propose: Option<String>,
}

impl Import {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let map = self.table.map()?;
        let date = |zone: &Zone| match moment(&self.as_of, zone) {
            Ok(moment) => Ok(moment.at),
            Err(error) => Err(Error::InvalidDate(error.to_string())),
        };
        // A mistyped date is a usage error, whether or not the node answers.
        date(&Zone::UTC).map_err(failure)?;

        let shared = self.record_activity.then_some(Sharing::Shared);
        let sharing = shared.or(self.keep_private.then_some(Sharing::Private));
        let reading = Reading {
            kind: Kind::Loans,
            as_of: Some(self.as_of.clone()),
            read: |source: Source, map: &Map| {
                let options = Options {
                    // The map's time zone can change when a person confirms it.
                    as_of: date(source.zone(map))?,
                    applied_measure: self.applied_measure,
                    sharing,
                    complete_list: self.complete_list.clone(),
                    is_unattended: !self.table.dry_run && !self.table.is_asked(),
                    correction: self.correction,
                    backfill: self.backfill,
                    trust_as_of: self.trust_as_of,
                    rule_version: self.rule_version.clone().unwrap_or_default(),
                };
                LoanList::read(source, map, options, &progress_bar())
            },
            input: |list: &LoanList| &list.input,
            applied_measure: self.applied_measure,
            sharing,
            is_undo: false,
        };

        let preview = async |list: LoanList, node: &Client| {
            let plan = list.plan(node, now(), &progress_bar()).await;
            Ok(plan.map_err(failure)?.examples())
        };
        let (list, node) = self.table.read(&self.node, map, reading, preview).await?;

        let mut plan = list
            .plan(&node, now(), &progress_bar())
            .await
            .map_err(failure)?;

        if self.table.dry_run {
            say_pending(plan.find_pending(&node).await.map_err(failure)?);
            let exit = self.table.finish(output, &summary(&plan, plan.planned))?;
            warn_of_withheld(&plan);
            return Ok(exit);
        }

        self.table
            .confirm(&summary(&plan, plan.planned), plan.is_empty())
            .await?;
        resumable(plan.apply(&node, now(), &progress_bar()))
            .await
            .map_err(failure)?;
        if self.wait {
            resumable(wait(&mut plan, &node)).await?;
        }

        let exit = self.table.finish(output, &summary(&plan, plan.sent))?;
        warn_of_withheld(&plan);
        let is_incomplete =
            plan.remaining.is_some() || plan.not_in_effect > 0 || plan.list_needs_attention();
        Ok(if exit == Exit::Done && is_incomplete {
            Exit::No
        } else {
            exit
        })
    }
}

fn list_name(text: &str) -> Result<String, String> {
    Setting::CompleteList.check(text).map(|()| text.to_owned())
}

fn warn_of_withheld(plan: &Plan) {
    if plan.withheld() > 0 {
        say(&format!(
            "warning: the arrears of {} are withheld, because this list dates from before the node lost data. \
             The next list flags them. To flag them now, check that they are true, and import this list again with --correction",
            counted(plan.withheld(), "loan")
        ));
    }
}

/// Applies the plan whenever there may be room, also across restarts of the node.
async fn wait(plan: &mut Plan, node: &Client) -> anyhow::Result<()> {
    let mut told = None;
    while let Some(Remaining {
        loans,
        next_at,
        done_at,
    }) = plan.remaining
    {
        if told.replace(loans) != Some(loans) {
            say(&format!(
                "waiting for room for {}, until about {}",
                counted(loans, "loan"),
                LocalTime(done_at)
            ));
        }
        let pause = duration(next_at.since(now())) / 10;
        tokio::time::sleep(pause.clamp(duration(PAUSES.0), duration(PAUSES.1))).await;
        match plan.apply(node, now(), &|_| ()).await {
            Err(Error::Node(error)) if error.is_unavailable() => {
                say(&format!("warning: {error}; trying again"));
                tokio::time::sleep(duration(PAUSES.1) / 10).await;
            }
            result => result.map_err(failure)?,
        }
    }
    Ok(())
}

fn summary(plan: &Plan, changes: Changes) -> Summary<'_, Imported<'_>> {
    let feed = &plan.feed;
    let propose =
        |flags| format!("interlock charter propose --quota {feed}={flags}/1h --out next.toml");
    let changes = Imported {
        as_of: plan.as_of(),
        backfill: plan.is_backfill(),
        changes,
        not_in_effect: plan.not_in_effect,
        withheld: plan.withheld(),
        missing: &plan.missing,
        list: plan.list.as_ref(),
        quota: plan.quota,
        remaining: plan.remaining,
        propose: plan.quota_to_propose().map(propose),
    };
    Summary {
        input: &plan.input,
        measures: plan.measures.as_ref(),
        changes,
    }
}

fn write_list(f: &mut fmt::Formatter<'_>, list: &ListView) -> fmt::Result {
    write!(f, "\nComplete list {}", printable(&list.name))?;
    let is_plan = list.finished && list.received == 0 && list.unconfirmed == 0;
    if is_plan {
        write!(
            f,
            ": a plan shows only its flagged loans, and not whether a person must confirm it"
        )?;
    } else if list.finished {
        let absent = counted(list.absent, "loan");
        write!(f, ": {absent} absent, {} ended", list.ended)?;
    }

    let mut by_fate: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for AbsentLoanView { loan, absence, .. } in &list.loans {
        let fate = match absence.deadline {
            _ if absence.ended && is_plan => "ending with this list".to_owned(),
            _ if absence.ended => "ended with this list".to_owned(),
            Some(at) if !absence.unconfirmed => {
                format!("ending from {} unless you report them", LocalTime(at))
            }
            _ => "waiting for a confirmation".to_owned(),
        };
        by_fate.entry(fate).or_default().push(loan);
    }
    for (fate, loans) in by_fate {
        write!(
            f,
            "\n  Overdue and absent, {fate}: {}",
            named(loans.into_iter())
        )?;
    }
    list.why.iter().try_for_each(|why| write!(f, "\n  {why}"))
}

fn named<'a>(loans: impl ExactSizeIterator<Item = &'a String>) -> String {
    let more = if loans.len() > MAX_NAMED {
        ", ... (-o json lists all)"
    } else {
        ""
    };
    loans.take(MAX_NAMED).map(|it| printable(it)).join(", ") + more
}

impl fmt::Display for Imported<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Changes {
            repayments,
            exempt,
            sold,
            others,
            changes,
            renewals,
            still_flagged,
            blocked,
        } = self.changes;

        if self.backfill {
            let arrears = counted(changes, "loan");
            let others = counted(repayments + others + still_flagged, "report");
            write!(f, "{arrears} flagged as history and {others}")?;
        } else {
            write!(
                f,
                "{}, {}, {} and {}",
                counted(repayments, "repayment"),
                counted(changes, "new or changed flag"),
                counted(renewals, "renewal"),
                counted(others, "report"),
            )?;
        }
        write!(f, " without a flag, as of {}", LocalTime(self.as_of))?;

        if still_flagged > 0 && !self.backfill {
            write!(f, "; {still_flagged} still flagged as before")?;
        }
        if blocked > 0 {
            write!(f, "; {} blocked by a dispute", counted(blocked, "loan"))?;
        }
        if exempt > 0 {
            write!(f, "; {exempt} below the minimum amount")?;
        }
        if sold > 0 {
            write!(f, "; {sold} sold to a member")?;
        }
        if self.not_in_effect > 0 {
            write!(f, "; {} not in effect", self.not_in_effect)?;
        }

        if let Some(list) = self.list {
            write_list(f, list)?;
        }
        if !self.missing.is_empty() {
            let count = counted(self.missing.len(), "flagged loan");
            write!(
                f,
                "\nMissing from the list, and not treated as repaid: {count}: {}\n\
                 Their flags count for now, but decay and expire unless you list them again with their current status",
                named(self.missing.iter())
            )?;
        }

        if let Some(
            quota @ Quota {
                flags,
                window,
                used,
                ..
            },
        ) = self.quota
        {
            write!(
                f,
                "\nQuota: {used} of {flags} flags per {window} are used; {} stop at {}",
                if self.backfill {
                    "back-fills"
                } else {
                    "imports"
                },
                quota.share()
            )?;
        }

        if let Some(Remaining {
            loans,
            next_at,
            done_at,
        }) = self.remaining
        {
            write!(
                f,
                "\nRemaining: {}. More will fit by {}, and all by {}: run this command again, or add --wait",
                counted(loans, "loan"),
                LocalTime(next_at),
                LocalTime(done_at)
            )?;
        }

        match &self.propose {
            Some(command) => {
                write!(
                    f,
                    "\nThis list takes more than a day. To raise the quota: {command}"
                )
            }
            None => Ok(()),
        }
    }
}
