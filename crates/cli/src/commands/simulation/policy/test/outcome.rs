//! What policies make of a case, and why where that is not what was expected.

use interlock_admin::wording::counted;
use interlock_record::{Measure, MemberId, Time};
use interlock_rules::evidence::jsonl::SubjectEvidence;
use interlock_rules::policy::Schedule;
use interlock_rules::timeline::{
    ActivityAccount, EvaluationContext, Explanation, Factors, FlagScore, FlagStatus, MeasureScore,
    Perspective, RuleEvaluation, explain, timeline,
};
use serde::Serialize;

use super::file::{Case, Expectation, Stage};

/// The most flags whose points are listed.
const MAX_FLAGS: usize = 12;

/// What came of a case. The order of fields is that of the JSON.
#[derive(Debug, Serialize)]
pub(super) struct CaseOutcome<'a> {
    pub file: &'a str,
    pub line: u32,
    pub case: &'a str,
    pub why: &'a str,
    pub passed: bool,
    pub expect: Vec<Finding<'a>>,
}

/// What came of one expectation.
#[derive(Debug, Serialize)]
pub(super) struct Finding<'a> {
    pub at: Time,
    pub subject: &'a str,
    #[serde(rename = "as")]
    pub view: Option<MemberId>,
    pub effective: bool,
    pub at_least: Measure,
    pub at_most: Measure,
    pub passed: bool,
    /// The measure that came out.
    pub measure: Measure,
    /// Since when it is announced, where it ever changed.
    pub since: Option<Time>,
    /// The flags and activities that brought it about.
    pub because: Vec<&'a str>,
    /// The arithmetic, a line each; empty where the measure is as expected.
    pub explanation: Vec<String>,
}

/// Evaluates a case.
pub(super) fn outcome<'a>(file: &'a str, case: &'a Case, policies: &Schedule) -> CaseOutcome<'a> {
    let expect: Vec<Finding<'_>> = case
        .expectations
        .iter()
        .map(|expected| finding(case, expected, policies))
        .collect();
    let passed = expect.iter().all(|finding| finding.passed);
    CaseOutcome {
        file,
        line: case.line,
        case: &case.name,
        why: &case.why,
        passed,
        expect,
    }
}

fn finding<'a>(case: &'a Case, expected: &'a Expectation, policies: &Schedule) -> Finding<'a> {
    let Expectation {
        at,
        view,
        stage,
        least,
        most,
        ..
    } = *expected;
    let known = &case.subjects[&expected.subject];
    let setting = EvaluationContext {
        policies,
        members: &case.members,
        view,
    };
    let timeline = timeline(&setting, &known.evidence);
    let announced = timeline.announced(at);
    let measure = match stage {
        Stage::Announced => announced,
        Stage::Effective => timeline.effective(policies, at),
    };
    let last = timeline.transitions.iter().rev().find(|step| step.at <= at);
    let because = last.map_or_default(|step| step.named(&known.evidence, &known.ids));
    let passed = (least..=most).contains(&measure);
    let mut explanation = Vec::new();
    if !passed {
        let account = explain(&setting, &known.evidence, at);
        if measure != announced {
            explanation.push(format!("{announced} is announced, and not yet in force"));
        }
        explanation.extend(rules(&account, measure, least));
        explanation.extend(flags(&account, known));
    }
    Finding {
        at,
        subject: &expected.subject,
        view: match view {
            Perspective::Consortium => None,
            Perspective::Member(member) => Some(member),
        },
        effective: stage == Stage::Effective,
        at_least: least,
        at_most: most,
        passed,
        measure,
        since: last.map(|step| step.at),
        because: because.into_iter().map(String::as_str).collect(),
        explanation,
    }
}

/// What it takes to bring about the measure that came out or, where that is too mild, the least that was expected.
fn rules(account: &Explanation, measure: Measure, least: Measure) -> Vec<String> {
    let is_too_mild = measure < least;
    // The mildest that would do has the rules that are closest to being met.
    let wanted = account.measures.iter().rev().map(|account| account.measure);
    let activities = account
        .activities
        .iter()
        .map(|account| account.rule.measure);
    let wanted = wanted
        .chain(activities)
        .filter(|wanted| *wanted >= least)
        .min();
    let wanted = if is_too_mild { wanted } else { Some(measure) };
    let Some(wanted) = wanted else {
        return vec![format!(
            "no rule of the policy brings {least} or more about"
        )];
    };
    let by_flags = account
        .measures
        .iter()
        .filter(|account| account.measure == wanted);
    let by_activities = account
        .activities
        .iter()
        .filter(|account| account.rule.measure == wanted);
    by_flags
        .flat_map(flag_rules)
        .chain(by_activities.map(activity_rule))
        .collect()
}

fn flag_rules(account: &MeasureScore) -> Vec<String> {
    let MeasureScore {
        measure,
        points,
        issuers,
        peer_permille,
        ..
    } = *account;
    let rule = |account: &RuleEvaluation| {
        let rule = account.rule;
        let mut takes = Vec::new();
        let mut has = Vec::new();
        if rule.points > 0 {
            takes.push(counted(rule.points, "point"));
            has.push(counted(points, "point"));
        }
        if rule.issuers > 0 {
            takes.push(witnesses(rule.issuers));
            has.push(witnesses(issuers));
        }
        if rule.peer_permille > 0 {
            takes.push(format!("{} of 1000 peers", rule.peer_permille));
            has.push(peer_permille.to_string());
        }
        let kept = if account.kept && !account.entered {
            format!(
                ", enough to keep it (from {} on)",
                counted(account.exit_points, "point")
            )
        } else {
            String::new()
        };
        format!(
            "{measure} takes {}: there are {}{kept}",
            takes.join(", "),
            has.join(", ")
        )
    };
    account.rules.iter().map(rule).collect()
}

fn witnesses(count: u64) -> String {
    if count == 1 {
        "1 witness".to_owned()
    } else {
        format!("{count} witnesses")
    }
}

fn activity_rule(account: &ActivityAccount) -> String {
    let rule = account.rule;
    format!(
        "{} takes {} with {} within {}: there are {}",
        rule.measure,
        counted(rule.lenders, "lender"),
        rule.kind,
        rule.within,
        account.lenders
    )
}

/// What each flag weighs, or why it does not count. Those that a later one has replaced are left out.
fn flags(account: &Explanation, known: &SubjectEvidence) -> Vec<String> {
    let flags = known
        .evidence
        .flags
        .iter()
        .zip(&known.ids.flags)
        .zip(&account.flags);
    let told = flags.filter_map(|((flag, id), account)| {
        let weight = weight(account)?;
        let (reason, severity) = (flag.reason, flag.severity);
        Some(format!(
            "{id}: {reason} {severity} of {}: {weight}",
            flag.position.member
        ))
    });
    let mut told: Vec<String> = told.collect();
    if told.len() > MAX_FLAGS {
        let more = told.len() - MAX_FLAGS;
        told.truncate(MAX_FLAGS);
        told.push(format!("and {} more", counted(more, "flag")));
    }
    told
}

fn weight(account: &FlagScore) -> Option<String> {
    let without = match account.standing {
        FlagStatus::Counts => return Some(points(account)),
        FlagStatus::NotYet | FlagStatus::Replaced => return None,
        FlagStatus::Expired => "too old",
        FlagStatus::TakenBack => "retracted",
        FlagStatus::Settled => "settled by a dispute",
        FlagStatus::Echo => "derived from other flags",
        FlagStatus::Held => "held by the breaker",
        FlagStatus::ReasonUnnamed => "the policy does not name its reason",
        FlagStatus::NotPropagated => "its reason does not propagate",
    };
    Some(format!("no points, {without}"))
}

/// The points of a flag that counts, what they are made of, and what they are good for.
fn points(account: &FlagScore) -> String {
    let Factors {
        base,
        confidence,
        trust,
        decay,
        cured,
    } = account.factors;
    let factors = [
        (confidence, "confidence"),
        (trust, "trust"),
        (decay, "age"),
        (cured, "a cure"),
    ];
    let factors = factors.iter().filter(|(percent, _)| *percent != 100);
    let factors = factors.map(|(percent, what)| format!("{percent} % for {what}"));
    let factors: Vec<String> = std::iter::once(base.to_string()).chain(factors).collect();
    let is_base = factors.len() == 1;
    let made_of = if is_base {
        String::new()
    } else {
        format!(" ({})", factors.join(" x "))
    };
    let supports = match account.supports {
        Measure::None => String::new(),
        measure => format!(", for measures up to {measure}"),
    };
    format!("{}{made_of}{supports}", counted(account.points, "point"))
}
