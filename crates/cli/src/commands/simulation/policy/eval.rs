//! `interlock policy eval`: the timeline of every subject of an evidence file.

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};

use clap::Args;
use interlock_admin::clock;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::{read_evidence_text, read_policy_text};
use interlock_admin::times::Moment;
use interlock_admin::wording::printable;
use interlock_record::{Measure, MemberId, Time};
use interlock_rules::evidence::jsonl::{EvidenceFile, InertLine, SubjectEvidence};
use interlock_rules::policy::{Policy, Schedule};
use interlock_rules::timeline::{EvaluationContext, Perspective, timeline};
use serde::Serialize;

use crate::exit::say;
use crate::output::Output;
use crate::table::Table;
use crate::times::Told as _;
use crate::times::{self, TypedTime};

/// Evaluate policies on an evidence file: which measure is announced when, and why.
///
/// Shows the consortium's decision, which is the same at every member. With --as it shows that
/// member's own decision: its non-propagating flags also count, and it does not count as its own
/// peer.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock policy eval --policy v1.toml --policy v2.toml@2026-07-01T00:00:00Z \\
      --evidence case.jsonl --at 2026-08-01T00:00:00Z -o json

JSON: one line per subject, in byte order:
  {\"subject\",\"transitions\":[{\"at\",\"from\",\"to\",\"because\":[ids]}],
  \"announced\",\"effective\",\"until\"}")]
pub(crate) struct Eval {
    /// A policy file. Each one after the first needs the time at which it takes effect, in
    /// ascending order.
    #[arg(long = "policy", value_name = "FILE[@TIME]", required = true)]
    policies: Vec<String>,
    /// The evidence, one JSON object per line; - reads stdin.
    #[arg(long, value_name = "FILE.jsonl")]
    evidence: PathBuf,
    /// The members; evidence from other issuers is ignored. Default: every issuer in the evidence.
    #[arg(long, value_name = "ID,ID,...", value_delimiter = ',')]
    members: Option<Vec<MemberId>>,
    /// Show this member's own decision instead of the consortium's.
    #[arg(long = "as", value_name = "MEMBER")]
    view: Option<MemberId>,
    /// The time at which to report `announced`, `effective` and `until`, such as 2026-12-24 (start
    /// of day). Default: now.
    #[arg(long, value_name = "TIME", value_parser = times::since)]
    at: Option<TypedTime>,
}

/// What one subject comes to. The order of fields is that of the JSON.
#[derive(Debug, Serialize)]
struct Row<'a> {
    subject: &'a str,
    transitions: Vec<Step<'a>>,
    announced: Measure,
    effective: Measure,
    until: Option<Time>,
}

#[derive(Debug, Serialize)]
struct Step<'a> {
    at: Time,
    from: Measure,
    to: Measure,
    because: Vec<&'a str>,
}

impl Eval {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let policies = schedule(&self.policies)?;
        let file = EvidenceFile::parse(
            &self.evidence.display().to_string(),
            &read_evidence_text(&self.evidence)?,
        )?;
        let members = self.members(&file)?;
        for InertLine { number, why } in file.inert_lines(&members) {
            say(&format!(
                "{}:{number}: this line has no effect: {why}",
                self.evidence.display()
            ));
        }
        let view = self
            .view
            .map_or(Perspective::Consortium, Perspective::Member);
        let setting = EvaluationContext {
            policies: &policies,
            members: &members,
            view,
        };
        let at = self.at.map(TypedTime::without_node).transpose()?;
        let at = at.map_or_else(clock::now, |at| at.told("--at"));
        for (subject, evidence) in &file.subjects(&members) {
            output.result(&row(&setting, subject, evidence, at))?;
        }
        Ok(Exit::Done)
    }

    fn members(&self, file: &EvidenceFile) -> Result<BTreeSet<MemberId>, Failure> {
        let Some(listed) = &self.members else {
            return Ok(file.issuers());
        };
        let members = distinct(listed)?;
        match self.view {
            Some(view) if !members.contains(&view) => Err(Failure::usage(format!(
                "--as: expected one of --members, got {view}"
            ))),
            _ => Ok(members),
        }
    }
}

/// The members that `--members` lists.
pub(super) fn distinct(listed: &[MemberId]) -> Result<BTreeSet<MemberId>, Failure> {
    let mut members = BTreeSet::new();
    match listed.iter().find(|member| !members.insert(**member)) {
        None => Ok(members),
        Some(twice) => Err(Failure::usage(format!(
            "--members: expected each member once, {twice} is there twice"
        ))),
    }
}

fn row<'a>(
    setting: &EvaluationContext<'_>,
    subject: &'a str,
    evidence: &'a SubjectEvidence,
    at: Time,
) -> Row<'a> {
    let timeline = timeline(setting, &evidence.evidence);
    let SubjectEvidence { evidence, ids } = evidence;
    let steps = timeline.transitions.iter().map(|step| Step {
        at: step.at,
        from: step.from,
        to: step.to,
        because: step
            .named(evidence, ids)
            .into_iter()
            .map(String::as_str)
            .collect(),
    });
    Row {
        subject,
        transitions: steps.collect(),
        announced: timeline.announced(at),
        effective: timeline.effective(setting.policies, at),
        until: timeline.until(at),
    }
}

/// Reads the policies, given as `FILE` or `FILE@TIME`, and puts them in order of time.
///
/// # Errors
/// For a file that is not understood, and for times that do not follow one another.
pub(crate) fn schedule(arguments: &[String]) -> anyhow::Result<Schedule> {
    let mut schedule: Option<Schedule> = None;
    for argument in arguments {
        let (path, from) = split_policy(argument)?;
        let policy = read_policy(&path)?;
        let next = match (schedule, from) {
            (None, None) => Ok(Schedule::constant(policy)),
            (None, Some(from)) => Err(format!(
                "the first policy holds from the beginning, expected no time, got {from}"
            )),
            (Some(_), None) => Err(format!(
                "expected the time from which it holds, as in {argument}@2026-01-01T00:00:00Z"
            )),
            (Some(before), Some(from)) => before.then(from, policy).map_err(|it| it.to_string()),
        };
        schedule = Some(next.map_err(|why| Failure::usage(format!("--policy {argument}: {why}")))?);
    }
    // clap asks for at least one.
    schedule.ok_or_else(|| Failure::usage("--policy: expected a policy file").into())
}

/// Reads one policy file.
pub(super) fn read_policy(path: &Path) -> anyhow::Result<Policy> {
    Ok(Policy::from_toml(
        &path.display().to_string(),
        &read_policy_text(path)?,
    )?)
}

/// `FILE` or `FILE@TIME`; the name of a file may contain `@` too.
fn split_policy(argument: &str) -> Result<(PathBuf, Option<Time>), Failure> {
    let Some((file, after)) = argument.rsplit_once('@') else {
        return Ok((argument.into(), None));
    };
    match times::from_then(after) {
        Ok(TypedTime::Anywhere(Moment::Exact(from))) => Ok((file.into(), Some(from))),
        _ if Path::new(argument).exists() => Ok((argument.into(), None)),
        Ok(from) => Ok((file.into(), Some(from.without_node()?.time()))),
        Err(error) if looks_like_a_time(after) => Err(Failure::usage(format!(
            "--policy {argument}: after the @ {error}; nor is there a file of that name"
        ))),
        Err(_) => Ok((argument.into(), None)),
    }
}

/// Whether somebody who wrote this most likely meant a time.
fn looks_like_a_time(text: &str) -> bool {
    text.is_empty()
        || text == "now"
        || (text.starts_with(|c: char| c.is_ascii_digit())
            && text
                .chars()
                .all(|c| c.is_ascii_digit() || "-:.+ TtZz".contains(c)))
}

impl fmt::Display for Row<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            announced,
            effective,
            ..
        } = self;
        write!(
            f,
            "subject {}: announced {announced}, effective {effective}",
            printable(self.subject)
        )?;
        match self.until {
            Some(until) => writeln!(f, ", announced changes at {until}")?,
            None => writeln!(f, ", no change to come")?,
        }
        let mut table = Table::new(&["AT", "FROM", "TO", "BECAUSE OF"]).indented(2);
        for step in &self.transitions {
            let because = step.because.join(" ");
            table.row([
                step.at.to_string(),
                step.from.to_string(),
                step.to.to_string(),
                because,
            ]);
        }
        if table.is_empty() {
            writeln!(f, "  nothing ever happened")
        } else {
            writeln!(f, "{table}")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_policy_argument_is_split_at_a_time_only() {
        let from = "2026-01-01T00:00:00Z".parse().ok();
        for (argument, expected) in [
            ("a.toml", ("a.toml", None)),
            ("a.toml@2026-01-01T00:00:00Z", ("a.toml", from)),
            ("a.toml@2026-01-01T08:00+08", ("a.toml", from)),
            ("a@b.toml", ("a@b.toml", None)),
            ("a@b.toml@2026-01-01T00:00:00Z", ("a@b.toml", from)),
            ("a@2x.toml", ("a@2x.toml", None)),
        ] {
            let split = split_policy(argument).expect(argument);
            assert_eq!(split, (expected.0.into(), expected.1), "{argument}");
        }
    }

    #[test]
    fn what_looks_like_a_time_and_is_none_is_refused() {
        for argument in [
            "a.toml@2026-13-01",
            "a.toml@2026-01-01T24:00:00",
            "a.toml@",
            "a.toml@now",
        ] {
            let error = split_policy(argument).expect_err(argument).to_string();
            assert!(error.contains("expected a time"), "{error}");
        }
    }
}
