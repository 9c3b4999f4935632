//! The policy file: every key, its range and its default.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::str::FromStr;

use crate::text::{FileError, Item, SettingFault, Table};
use interlock_record::{ActivityKind, CureKind, IdType, Measure, MemberId, Reason, Severity, Span};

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
    let (default_trust, trust) = table
        .optional("trust", trust)?
        .unwrap_or((DEFAULT_TRUST_PERCENT, BTreeMap::new()));
    let mut overdue_days = DEFAULT_OVERDUE_DAYS;
    Ok(Policy {
        version,
        notice_delay: table
            .optional("notice_delay", duration)?
            .unwrap_or(DEFAULT_NOTICE_DELAY),
        issuer_cap: whole(table, "issuer_cap", 0..=MAX_THRESHOLD)?.unwrap_or(DEFAULT_ISSUER_CAP),
        witness_points: whole(table, "witness_points", 1..=MAX_THRESHOLD)?
            .unwrap_or(DEFAULT_WITNESS_POINTS),
        exit_percent: whole(table, "exit_percent", 1..=100)?.unwrap_or(DEFAULT_EXIT_PERCENT),
        skin_in_game: table
            .optional("skin_in_game", Item::boolean)?
            .unwrap_or(true),
        peer_receipts: table
            .choice(
                "peer_receipts",
                &[
                    ("ignore", PeerReceipts::Ignore),
                    ("count", PeerReceipts::Count),
                ],
            )?
            .unwrap_or(PeerReceipts::Ignore),
        peers: table.optional("peers", members)?.unwrap_or_default(),
        groups: table.optional("groups", groups)?.unwrap_or_default(),
        dispute_deadline: table
            .optional("dispute_deadline", duration)?
            .unwrap_or(DEFAULT_DISPUTE_DEADLINE),
        dispute_rest: table
            .optional("dispute_rest", duration)?
            .unwrap_or(DEFAULT_DISPUTE_REST),
        default_trust,
        trust,
        id_type_ceilings: named::<IdType, _>(table, "id_type", |_, table| {
            table.require("ceiling")?.parse()
        })?,
        reasons: named(table, "reason", |name, table| {
            if name == Reason::Overdue
                && let Some(item) = table.take("days")
            {
                require_version(3, version, |error| item.key_error(error))?;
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

fn duration(item: &Item<'_>) -> Read<Span> {
    item.text()?
        .parse()
        .map_err(|error| item.error(error).with(SettingFault::NotDuration))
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
///
/// # Errors
/// If the item is not a list of different member ids.
pub fn members(item: &Item<'_>) -> Read<BTreeSet<MemberId>> {
    let mut members = BTreeSet::new();
    for entry in item.list(MAX_MEMBERS)? {
        if !members.insert(entry.parse()?) {
            let message = "expected each member once";
            return Err(entry.error(message).with(SettingFault::RepeatedEntry));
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
            let message = format!("expected each member in one group, {member} is in two");
            return Err(entry.error(message).with(SettingFault::RepeatedEntry));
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

fn require_version(required: u32, version: u64, locate: impl Fn(String) -> FileError) -> Read<()> {
    if version < u64::from(required) {
        let error = locate(format!(
            "expected version = {required} with it, got version = {version}"
        ));
        return Err(error.with(SettingFault::NeedsNewerVersion));
    }
    Ok(())
}

fn reason(name: Reason, table: &mut Table<'_>, version: u64) -> Read<ReasonPolicy> {
    require_version(name.since_rules(), version, |error| table.error(error))?;
    let points = table.require("points")?.table(|table| {
        let mut points = [0; 4];
        for (slot, severity) in points.iter_mut().zip(Severity::ALL) {
            *slot = table.require(severity.name())?.whole(0..=MAX_BASE_POINTS)?;
        }
        Ok(points)
    })?;
    // A dispute neither clears a fraudster nor leaves an innocent person locked.
    let disputed = if name == Reason::FraudSuspected {
        Measure::Freeze
    } else {
        Measure::Review
    };
    Ok(ReasonPolicy {
        points,
        max_life: duration(&table.require("max_life")?)?,
        ceiling: ceiling(name, &table.require("ceiling")?)?,
        propagates: table.optional("propagates", Item::boolean)?.unwrap_or(true),
        decay: table.optional("decay", decay)?.unwrap_or_default(),
        criteria: table.optional("criteria", criteria)?.unwrap_or_default(),
        disputed_ceiling: table
            .optional("disputed_ceiling", Item::parse)?
            .unwrap_or(disputed),
    })
}

fn ceiling(reason: Reason, item: &Item<'_>) -> Read<Measure> {
    let ceiling = item.parse()?;
    if reason == Reason::IdentityTheftVictim && ceiling > Measure::Review {
        let message = format!("expected at most REVIEW for a victim, got {ceiling}");
        return Err(item.error(message).with(SettingFault::OverLimit));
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
            let message =
                format!("expected more than the previous severity's {previous} days, got {slot}");
            return Err(item.error(message).with(SettingFault::DaysNotRising));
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
                after: duration(&table.require("after")?)?,
                percent: table.require("percent")?.whole(0..=100)?,
            })
        })?;
        if steps.last().is_some_and(|last| last.after >= step.after) {
            let message = "expected `after` to rise from step to step";
            return Err(entry.error(message).with(SettingFault::StepsOutOfOrder));
        }
        if steps
            .last()
            .is_some_and(|last| last.percent <= step.percent)
        {
            let message = "expected `percent` to fall from step to step";
            return Err(entry.error(message).with(SettingFault::StepsOutOfOrder));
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
                    let message = format!("expected at most {MAX_CRITERION_BYTES} bytes");
                    return Err(item.error(message).with(SettingFault::OverLimit));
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
                .choice(
                    "confirm",
                    &[("auto", Confirm::Auto), ("manual", Confirm::Manual)],
                )?
                .unwrap_or(Confirm::Auto),
            rules: table.optional("rule", rules)?.unwrap_or_default(),
        };
        Ok(policy)
    })
    .and_then(|measures| {
        if measures.contains_key(&Measure::None) {
            let error = table.error("measure.NONE: expected a measure above NONE");
            return Err(FileError {
                setting: "measure.NONE".into(),
                ..error
            });
        }
        Ok(measures)
    })
}

/// The rules of one measure.
///
/// # Errors
/// The first mistake in the list.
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
            let message = "expected points, issuers or peer_permille above 0: a rule that asks for nothing is always met";
            return Err(table.error(message).with(SettingFault::EmptyRule));
        }
        Ok(rule)
    })
}

fn activities(table: &mut Table<'_>, version: u64) -> Read<Vec<ActivityRule>> {
    let Some(item) = table.take("activity") else {
        return Ok(Vec::new());
    };
    require_version(2, version, |error| item.key_error(error))?;
    item.list(MAX_RULES)?.iter().map(activity).collect()
}

fn activity(item: &Item<'_>) -> Read<ActivityRule> {
    item.table(|table| {
        let kind = table.require("kind")?.parse()?;
        let within_item = table.require("within")?;
        let within = duration(&within_item)?;
        let longest = longest_within(kind);
        if within > longest {
            let message = format!("expected at most {longest} for {kind}");
            return Err(within_item.error(message).with(SettingFault::OverLimit));
        }
        let lenders = table.require("lenders")?.whole(2..=MAX_THRESHOLD)?;
        let measure_item = table.require("measure")?;
        let measure = measure_item.parse()?;
        if !(Measure::Observe..=Measure::ReduceLimit).contains(&measure) {
            let message = "expected OBSERVE, REVIEW or REDUCE_LIMIT: activity alone locks nobody";
            return Err(measure_item.error(message).with(SettingFault::OverLimit));
        }
        Ok(ActivityRule {
            kind,
            within,
            lenders,
            measure,
        })
    })
}

fn cure(table: &mut Table<'_>, version: u64) -> Read<CurePolicy> {
    let mut reasons = BTreeSet::new();
    for entry in table.require("reasons")?.list(Reason::ALL.len())? {
        let reason: Reason = entry.parse()?;
        require_version(reason.since_rules(), version, |error| entry.error(error))?;
        if !reasons.insert(reason) {
            let message = "expected each reason once";
            return Err(entry.error(message).with(SettingFault::RepeatedEntry));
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
    Ok(CurePolicy {
        reasons,
        scope,
        percent: table.require("percent")?.whole(0..=100)?,
    })
}
