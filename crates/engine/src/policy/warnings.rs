//! What is allowed in a policy and yet most likely not meant.

use interlock_record::{ActivityKind, IdType, Measure, Span};

use super::{ActivityRule, Confirm, PeerReceipts, Policy, ReasonPolicy, Rule};
use crate::limits::MAX_MEMBERS;

/// A charter's least notice delay at the default clock skew: `max_clock_skew` + 1 s.
const LEAST_NOTICE_DELAY: Span = Span::from_millis(1_500);
/// From this measure on nobody should be able to bring it about alone.
const NEEDS_CORROBORATION: Measure = Measure::Lock;

/// Everything about the policy that a person should look at again.
pub fn warnings(policy: &Policy) -> Vec<String> {
    let mut found = Vec::new();
    whole(policy, &mut found);
    for (reason, weights) in &policy.reasons {
        for warning in of_reason(policy, weights) {
            found.push(format!("reason.{reason}: {warning}"));
        }
    }
    for measure in Measure::ALL.iter().copied() {
        for warning in of_measure(policy, measure) {
            found.push(format!("measure.{measure}: {warning}"));
        }
    }
    for (number, rule) in (1u32..).zip(&policy.activities) {
        for warning in of_activity(policy, rule) {
            found.push(format!("activity: rule {number} {warning}"));
        }
    }
    for (kind, cure) in &policy.cures {
        let named = cure.reasons.iter().any(|reason| policy.reasons.contains_key(reason));
        if !named {
            found.push(format!(
                "cure.{kind}: none of its reasons has points here, so it does nothing"
            ));
        } else if cure.percent == 100 {
            found.push(format!("cure.{kind}: percent = 100 leaves all points, so it does nothing"));
        }
    }
    found
}

fn whole(policy: &Policy, found: &mut Vec<String>) {
    if policy.notice_delay < LEAST_NOTICE_DELAY {
        found.push(format!(
            "notice_delay: {} is less than a charter accepts ({LEAST_NOTICE_DELAY} at the default clock skew)",
            policy.notice_delay
        ));
    }
    if policy.issuer_cap == 0 {
        found.push("issuer_cap: 0 takes all points away, so no flag ever counts".to_owned());
    }
    if policy.witness_points > policy.issuer_cap {
        found.push(format!(
            "witness_points: {} is above issuer_cap ({}), so no group is ever a witness",
            policy.witness_points, policy.issuer_cap
        ));
    }
    if policy.reasons.is_empty() {
        found.push("reason: none is named, so no flag has points".to_owned());
    }
    if Measure::ALL.iter().all(|measure| policy.rules_of(*measure).is_empty()) {
        found.push("measure: there is no rule, so no measure is ever entered".to_owned());
    }
    if policy.peer_receipts == PeerReceipts::Ignore && !policy.peers.is_empty() {
        found.push("peers: they are named, but peer_receipts is \"ignore\"".to_owned());
    }
}

fn of_reason(policy: &Policy, reason: &ReasonPolicy) -> Vec<String> {
    let mut found = Vec::new();
    let has_points = reason.points.iter().any(|points| *points > 0);
    if !has_points && reason.ceiling == Measure::None {
        // So somebody writes who wants it to have no effect.
        return found;
    }
    if !has_points {
        found.push("all its points are 0".to_owned());
    }
    if !reason.points.is_sorted() {
        found.push("its points fall with rising severity".to_owned());
    }
    if reason.max_life == Span::ZERO {
        found.push("max_life is 0, so a flag is never live".to_owned());
    }
    if reason.ceiling == Measure::None {
        found.push("its ceiling is NONE, so a flag supports nothing".to_owned());
    }
    let ruled_up_to = Measure::ALL
        .iter()
        .copied()
        .filter(|measure| *measure <= reason.ceiling && !policy.rules_of(*measure).is_empty())
        .max();
    if ruled_up_to.is_some_and(|measure| measure <= reason.disputed_ceiling) {
        found.push(format!(
            "disputed_ceiling {} is not below what its flags can bring about, so a dispute changes nothing",
            reason.disputed_ceiling
        ));
    }
    if let Some(step) = reason.decay.iter().find(|step| step.after >= reason.max_life) {
        found.push(format!("decay: a flag does not live to the step after {}", step.after));
    }
    found
}

fn of_measure(policy: &Policy, measure: Measure) -> Vec<String> {
    let mut found = Vec::new();
    let Some(written) = policy.measures.get(&measure) else { return found };
    if written.rules.is_empty() && !waits_with_graver(policy, measure) {
        found.push("it has no rule, so it is never entered".to_owned());
    }
    if measure == Measure::Freeze
        && written.confirm == Confirm::Manual
        && waits_with_graver(policy, Measure::ZeroLimit)
        && policy.confirm_of(Measure::ZeroLimit) == Confirm::Auto
    {
        found.push(
            "while it waits for a person, ZERO_LIMIT applies, which is the same to a borrower: does [measure.ZERO_LIMIT] lack confirm = \"manual\"?"
                .to_owned(),
        );
    }
    if measure == Measure::Close && written.confirm == Confirm::Auto && !written.rules.is_empty() {
        found.push(
            "confirm = \"manual\" is not written, yet CLOSE always waits for a person".to_owned(),
        );
    }
    for (number, rule) in (1u32..).zip(&written.rules) {
        match reach(policy, measure, rule) {
            Err(why) => found.push(format!("rule {number} is never met: {why}")),
            Ok(1) if measure >= NEEDS_CORROBORATION && rule.peer_permille == 0 => {
                found.push(format!("rule {number} is met by the flags of one group alone"));
            }
            Ok(_) => {}
        }
        let easier = |other: &Rule| {
            other != rule
                && other.points <= rule.points
                && other.issuers <= rule.issuers
                && other.peer_permille <= rule.peer_permille
        };
        if written.rules.iter().any(easier) {
            found.push(format!("rule {number} adds nothing: another rule asks for less"));
        }
        if let Some((milder, points)) = harder_to_reach(policy, measure, rule) {
            found.push(format!(
                "rule {number} asks for {} points, and a rule of {milder}, which is milder, for {points}: is a digit missing?",
                rule.points
            ));
        }
    }
    found
}

fn of_activity(policy: &Policy, rule: &ActivityRule) -> Vec<String> {
    let mut found = Vec::new();
    let ActivityRule { kind, within, lenders, measure } = *rule;
    if within == Span::ZERO {
        found.push("is never met: within is 0".to_owned());
    }
    if lenders > MAX_MEMBERS as u64 {
        found.push(format!(
            "is never met: it takes {lenders} lenders, more than there can be members"
        ));
    }
    if IdType::ALL.iter().all(|id_type| ceiling_of(policy, *id_type) < measure) {
        found.push(format!("is never met: no id_type has a ceiling of {measure} or more"));
    }
    if kind == ActivityKind::Applied && lenders == 2 {
        found.push("is met by everybody who compares two offers".to_owned());
    }
    let as_grave = policy.activities.iter().filter(|other| {
        *other != rule && other.kind == kind && other.measure >= measure && other.within >= within
    });
    if let Some(easier) =
        as_grave.min_by_key(|other| other.lenders).filter(|other| other.lenders <= lenders)
    {
        found.push(format!(
            "adds nothing: it asks for {lenders} lender{} with {kind}, and a rule of {} for {}",
            if lenders == 1 { "" } else { "s" },
            easier.measure,
            easier.lenders
        ));
    }
    found
}

/// Whether a graver measure than this one can be entered and waits for a person. Meanwhile the gravest milder one
/// applies that does not wait, with or without a rule.
fn waits_with_graver(policy: &Policy, measure: Measure) -> bool {
    let graver = Measure::ALL.iter().filter(|graver| **graver > measure);
    graver
        .filter(|graver| policy.confirm_of(**graver) == Confirm::Manual)
        .any(|graver| !policy.rules_of(*graver).is_empty())
}

/// A milder measure that is harder to reach than this rule, and the points that it asks for.
fn harder_to_reach(policy: &Policy, measure: Measure, rule: &Rule) -> Option<(Measure, u64)> {
    let harder = |other: &&Rule| {
        other.points > rule.points
            && other.issuers >= rule.issuers
            && other.peer_permille >= rule.peer_permille
    };
    let mut milder = Measure::ALL.iter().copied().filter(|milder| *milder < measure).rev();
    milder.find_map(|milder| Some((milder, policy.rules_of(milder).iter().find(harder)?.points)))
}

/// How many groups of issuers it takes at least to meet a rule.
///
/// # Errors
/// When nothing can meet the rule.
pub fn reach(policy: &Policy, measure: Measure, rule: &Rule) -> Result<u64, String> {
    let group = most_of_one_group(policy, measure);
    if rule.peer_permille > 0 && policy.peer_receipts == PeerReceipts::Ignore {
        return Err("it asks for peers, but peer_receipts is \"ignore\"".to_owned());
    }
    if (rule.points > 0 || rule.issuers > 0) && group == 0 {
        return Err("no flag with points supports this measure (look at the ceilings)".to_owned());
    }
    if rule.issuers > 0 && group < policy.witness_points {
        return Err(format!(
            "a group brings at most {group} points, fewer than witness_points ({})",
            policy.witness_points
        ));
    }
    let groups = if rule.points == 0 { 0 } else { rule.points.div_ceil(group) }.max(rule.issuers);
    if groups > MAX_MEMBERS as u64 {
        return Err(format!("it takes {groups} groups, more than there can be members"));
    }
    Ok(groups)
}

/// The greatest measure for subjects of this kind.
fn ceiling_of(policy: &Policy, id_type: IdType) -> Measure {
    policy.id_type_ceilings.get(&id_type).copied().unwrap_or(Measure::Close)
}

/// The most points that the flags of one group bring together for a measure.
fn most_of_one_group(policy: &Policy, measure: Measure) -> u64 {
    if IdType::ALL.iter().all(|id_type| ceiling_of(policy, *id_type) < measure) {
        return 0;
    }
    let trust = policy.trust.values().copied().chain([policy.default_trust]).max().unwrap_or(0);
    let members = policy.groups.iter().map(|group| group.len() as u64).max().unwrap_or(1);
    let supporting =
        policy.reasons.values().filter(|reason| reason.propagates && reason.ceiling >= measure);
    let of_member: u64 = supporting
        .map(|reason| reason.points.iter().max().copied().unwrap_or(0) * trust / 100)
        .sum();
    (of_member * members).min(policy.issuer_cap)
}

#[cfg(test)]
mod tests;
