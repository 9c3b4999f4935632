//! The policy file: every key, its range and its default.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::str::FromStr;

use interlock_record::{ActivityKind, CureKind, IdType, Measure, MemberId, Reason, Severity, Span};
use interlock_text::{FileError, Item, Table};

use super::{
    ActivityRule, Confirm, CurePolicy, CureScope, DecayStep, MeasurePolicy, PeerReceipts, Policy,
    ReasonPolicy, Rule,
};
use crate::limits::{
    MAX_BASE_POINTS, MAX_CRITERION_BYTES, MAX_DECAY_STEPS, MAX_MEMBERS, MAX_RULES, MAX_THRESHOLD,
    MAX_TRUST_PERCENT,
};

/// The newest version of policies.
const NEWEST: u64 = 3;
const DEFAULT_OVERDUE_DAYS: [u32; 4] = [1, 30, 60, 90];
const DEFAULT_NOTICE_DELAY: Span = Span::from_secs(2);
const DEFAULT_ISSUER_CAP: u64 = 100;
const DEFAULT_WITNESS_POINTS: u64 = 20;
const DEFAULT_EXIT_PERCENT: u64 = 80;
const DEFAULT_TRUST_PERCENT: u64 = 100;
const DEFAULT_DISPUTE_DEADLINE: Span = Span::from_days(20);
const DEFAULT_DISPUTE_REST: Span = Span::from_days(90);

/// How long ago an activity may have been observed: of one that is older, nodes have destroyed the content.
const fn longest_within(kind: ActivityKind) -> Span {
    match kind {
        ActivityKind::Applied => Span::from_days(60),
        ActivityKind::Granted => Span::from_days(1_100),
    }
}

type Read<T> = Result<T, FileError>;

pub(super) fn policy(table: &mut Table<'_>) -> Read<Policy> {
    let version = table.require("version")?.whole(1..=NEWEST)?;
    let (default_trust, trust) =
        table.optional("trust", trust)?.unwrap_or((DEFAULT_TRUST_PERCENT, BTreeMap::new()));
    let mut overdue_days = DEFAULT_OVERDUE_DAYS;
    Ok(Policy {
        version,
        notice_delay: parsed(table, "notice_delay")?.unwrap_or(DEFAULT_NOTICE_DELAY),
        issuer_cap: whole(table, "issuer_cap", 0..=MAX_THRESHOLD)?.unwrap_or(DEFAULT_ISSUER_CAP),
        witness_points: whole(table, "witness_points", 1..=MAX_THRESHOLD)?
            .unwrap_or(DEFAULT_WITNESS_POINTS),
        exit_percent: whole(table, "exit_percent", 1..=100)?.unwrap_or(DEFAULT_EXIT_PERCENT),
        skin_in_game: table.optional("skin_in_game", Item::boolean)?.unwrap_or(true),
        peer_receipts: table
            .choice(
                "peer_receipts",
                &[("ignore", PeerReceipts::Ignore), ("count", PeerReceipts::Count)],
            )?
            .unwrap_or(PeerReceipts::Ignore),
        peers: table.optional("peers", members)?.unwrap_or_default(),
        groups: table.optional("groups", groups)?.unwrap_or_default(),
        dispute_deadline: parsed(table, "dispute_deadline")?.unwrap_or(DEFAULT_DISPUTE_DEADLINE),
        dispute_rest: parsed(table, "dispute_rest")?.unwrap_or(DEFAULT_DISPUTE_REST),
        default_trust,
        trust,
        id_type_ceilings: named::<IdType, _>(table, "id_type", |_, table| {
            table.require("ceiling")?.parse()
        })?,
        reasons: named(table, "reason", |name, table| {
            if name == Reason::Overdue
                && let Some(item) = table.take("days")
            {
                require_version(3, version).map_err(|error| item.key_error(error))?;
                overdue_days = item.table(days)?;
            }
            reason(name, table, version)
        })?,
        overdue_days,
        measures: measures(table)?,
        cures: named::<CureKind, _>(table, "cure", |_, table| cure(table, version))?,
        activities: activities(table, version)?,
        release_k: 1,
    })
}

fn parsed<T: FromStr<Err: Display>>(table: &mut Table<'_>, key: &'static str) -> Read<Option<T>> {
    table.optional(key, Item::parse)
}

fn whole(
    table: &mut Table<'_>,
    key: &'static str,
    range: std::ops::RangeInclusive<u64>,
) -> Read<Option<u64>> {
    table.optional(key, |item| item.whole(range))
}

/// A table whose keys are the terms of a vocabulary.
fn named<K, V>(
    table: &mut Table<'_>,
    key: &'static str,
    mut read: impl FnMut(K, &mut Table<'_>) -> Read<V>,
) -> Read<BTreeMap<K, V>>
where
    K: FromStr<Err: Display> + Ord + Copy,
{
    let rows = table.optional(key, |item| {
        item.table(|table| {
            table
                .take_rest()
                .into_iter()
                .map(|(name, item)| {
                    let term = name.parse::<K>().map_err(|error| item.key_error(error))?;
                    Ok((term, item.table(|table| read(term, table))?))
                })
                .collect()
        })
    })?;
    Ok(rows.unwrap_or_default())
}

/// Members, each once.
pub fn members(item: &Item<'_>) -> Read<BTreeSet<MemberId>> {
    let mut members = BTreeSet::new();
    for entry in item.list(MAX_MEMBERS)? {
        if !members.insert(entry.parse()?) {
            return Err(entry.error("expected each member once"));
        }
    }
    Ok(members)
}

fn groups(item: &Item<'_>) -> Read<Vec<BTreeSet<MemberId>>> {
    let mut seen = BTreeSet::new();
    let mut groups = Vec::new();
    for entry in item.list(MAX_MEMBERS)? {
        let group = members(&entry)?;
        if group.is_empty() {
            return Err(entry.error("expected at least one member"));
        }
        if let Some(member) = group.iter().find(|member| !seen.insert(**member)) {
            return Err(
                entry.error(format!("expected each member in one group, {member} is in two"))
            );
        }
        groups.push(group);
    }
    Ok(groups)
}

fn trust(item: &Item<'_>) -> Read<(u64, BTreeMap<MemberId, u64>)> {
    item.table(|table| {
        let default = whole(table, "default", 0..=MAX_TRUST_PERCENT)?;
        let trust = table
            .take_rest()
            .into_iter()
            .map(|(name, item)| {
                let member = name.parse().map_err(|error| item.key_error(error))?;
                Ok((member, item.whole(0..=MAX_TRUST_PERCENT)?))
            })
            .collect::<Read<_>>()?;
        Ok((default.unwrap_or(DEFAULT_TRUST_PERCENT), trust))
    })
}

fn require_version(required: u32, version: u64) -> Result<(), String> {
    if version < u64::from(required) {
        return Err(format!("expected version = {required} with it, got version = {version}"));
    }
    Ok(())
}

fn reason(name: Reason, table: &mut Table<'_>, version: u64) -> Read<ReasonPolicy> {
    require_version(name.since_rules(), version).map_err(|error| table.error(error))?;
    let points = table.require("points")?.table(|table| {
        let mut points = [0; 4];
        for (slot, severity) in points.iter_mut().zip(Severity::ALL) {
            *slot = table.require(severity.name())?.whole(0..=MAX_BASE_POINTS)?;
        }
        Ok(points)
    })?;
    // A dispute neither clears a fraudster nor leaves an innocent person locked.
    let disputed = if name == Reason::FraudSuspected { Measure::Freeze } else { Measure::Review };
    Ok(ReasonPolicy {
        points,
        max_life: table.require("max_life")?.parse()?,
        ceiling: ceiling(name, &table.require("ceiling")?)?,
        propagates: table.optional("propagates", Item::boolean)?.unwrap_or(true),
        decay: table.optional("decay", decay)?.unwrap_or_default(),
        criteria: table.optional("criteria", criteria)?.unwrap_or_default(),
        disputed_ceiling: parsed(table, "disputed_ceiling")?.unwrap_or(disputed),
    })
}

fn ceiling(reason: Reason, item: &Item<'_>) -> Read<Measure> {
    let ceiling = item.parse()?;
    if reason == Reason::IdentityTheftVictim && ceiling > Measure::Review {
        return Err(item.error(format!("expected at most REVIEW for a victim, got {ceiling}")));
    }
    Ok(ceiling)
}

fn days(table: &mut Table<'_>) -> Read<[u32; 4]> {
    let mut days = [0; 4];
    let mut previous = 0;
    for (slot, severity) in days.iter_mut().zip(Severity::ALL) {
        let item = table.require(severity.name())?;
        *slot =
            u32::try_from(item.whole(1..=u32::MAX.into())?).expect("the range ends at u32::MAX");
        if *slot <= previous {
            return Err(item.error(format!(
                "expected more than the previous severity's {previous} days, got {slot}"
            )));
        }
        previous = *slot;
    }
    Ok(days)
}

fn decay(item: &Item<'_>) -> Read<Vec<DecayStep>> {
    let mut steps: Vec<DecayStep> = Vec::new();
    for entry in item.list(MAX_DECAY_STEPS)? {
        let step = entry.table(|table| {
            Ok(DecayStep {
                after: table.require("after")?.parse()?,
                percent: table.require("percent")?.whole(0..=100)?,
            })
        })?;
        if steps.last().is_some_and(|last| last.after >= step.after) {
            return Err(entry.error("expected `after` to rise from step to step"));
        }
        if steps.last().is_some_and(|last| last.percent <= step.percent) {
            return Err(entry.error("expected `percent` to fall from step to step"));
        }
        steps.push(step);
    }
    Ok(steps)
}

fn criteria(item: &Item<'_>) -> Read<BTreeMap<Severity, String>> {
    item.table(|table| {
        table
            .take_rest()
            .into_iter()
            .map(|(name, item)| {
                let severity = name.parse().map_err(|error| item.key_error(error))?;
                let text = item.text()?;
                if text.len() > MAX_CRITERION_BYTES {
                    return Err(item.error(format!("expected at most {MAX_CRITERION_BYTES} bytes")));
                }
                Ok((severity, text.to_owned()))
            })
            .collect()
    })
}

fn measures(table: &mut Table<'_>) -> Read<BTreeMap<Measure, MeasurePolicy>> {
    named::<Measure, _>(table, "measure", |_, table| {
        let policy = MeasurePolicy {
            confirm: table
                .choice("confirm", &[("auto", Confirm::Auto), ("manual", Confirm::Manual)])?
                .unwrap_or(Confirm::Auto),
            rules: table.optional("rule", rules)?.unwrap_or_default(),
        };
        Ok(policy)
    })
    .and_then(|measures| {
        if measures.contains_key(&Measure::None) {
            return Err(table.error("measure.NONE: expected a measure above NONE"));
        }
        Ok(measures)
    })
}

/// The rules of one measure.
pub fn rules(item: &Item<'_>) -> Read<Vec<Rule>> {
    item.list(MAX_RULES)?.iter().map(rule).collect()
}

fn rule(item: &Item<'_>) -> Read<Rule> {
    item.table(|table| {
        let rule = Rule {
            points: whole(table, "points", 0..=MAX_THRESHOLD)?.unwrap_or(0),
            issuers: whole(table, "issuers", 0..=MAX_THRESHOLD)?.unwrap_or(0),
            peer_permille: whole(table, "peer_permille", 0..=1_000)?.unwrap_or(0),
        };
        if rule.points == 0 && rule.issuers == 0 && rule.peer_permille == 0 {
            return Err(table.error(
                "expected points, issuers or peer_permille above 0: a rule that asks for nothing is always met",
            ));
        }
        Ok(rule)
    })
}

fn activities(table: &mut Table<'_>, version: u64) -> Read<Vec<ActivityRule>> {
    let Some(item) = table.take("activity") else { return Ok(Vec::new()) };
    require_version(2, version).map_err(|error| item.key_error(error))?;
    item.list(MAX_RULES)?.iter().map(activity).collect()
}

fn activity(item: &Item<'_>) -> Read<ActivityRule> {
    item.table(|table| {
        let kind = table.require("kind")?.parse()?;
        let within_item = table.require("within")?;
        let within: Span = within_item.parse()?;
        let longest = longest_within(kind);
        if within > longest {
            return Err(within_item.error(format!("expected at most {longest} for {kind}")));
        }
        let lenders = table.require("lenders")?.whole(2..=MAX_THRESHOLD)?;
        let measure_item = table.require("measure")?;
        let measure = measure_item.parse()?;
        if !(Measure::Observe..=Measure::ReduceLimit).contains(&measure) {
            return Err(measure_item
                .error("expected OBSERVE, REVIEW or REDUCE_LIMIT: activity alone locks nobody"));
        }
        Ok(ActivityRule { kind, within, lenders, measure })
    })
}

fn cure(table: &mut Table<'_>, version: u64) -> Read<CurePolicy> {
    let mut reasons = BTreeSet::new();
    for entry in table.require("reasons")?.list(Reason::ALL.len())? {
        let reason: Reason = entry.parse()?;
        require_version(reason.since_rules(), version).map_err(|error| entry.error(error))?;
        if !reasons.insert(reason) {
            return Err(entry.error("expected each reason once"));
        }
    }
    let scope = table.require("scope")?;
    let scope = match scope.text()? {
        "own" => CureScope::Own,
        "any" => CureScope::Any,
        other => {
            return Err(scope.error(format!("expected \"own\" or \"any\", got {other:?}")));
        }
    };
    Ok(CurePolicy { reasons, scope, percent: table.require("percent")?.whole(0..=100)? })
}
