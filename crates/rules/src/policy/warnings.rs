//! What is allowed in a policy and yet most likely not meant.

mod kinds;

use interlock_record::{ActivityKind, IdType, Measure, Reason, Span};

pub use kinds::{ActivityWarning, MeasureWarning, ReasonWarning, Unreachable, Warning};

use super::{ActivityRule, Confirm, PeerReceipts, Policy, ReasonPolicy, Rule};
use crate::limits::MAX_MEMBERS;

/// A charter's least notice delay at the default clock skew: `max_clock_skew` + 1 s.
const LEAST_NOTICE_DELAY: Span = Span::from_millis(1_500);
/// From this measure on nobody should be able to bring it about alone.
const NEEDS_CORROBORATION: Measure = Measure::Lock;

/// Everything about the policy that a person should look at again.
pub fn warnings(policy: &Policy) -> Vec<Warning> {
    let mut found = Vec::new();
    whole(policy, &mut found);

    for (reason, weights) in &policy.reasons {
        for warning in of_reason(policy, *reason, weights) {
            found.push(Warning::Reason(*reason, warning));
        }
    }
    for measure in Measure::ALL.iter().copied() {
        for warning in of_measure(policy, measure) {
            found.push(Warning::Measure(measure, warning));
        }
    }
    for (number, rule) in (1u32..).zip(&policy.activities) {
        for warning in of_activity(policy, rule) {
            found.push(Warning::Activity(number, warning));
        }
    }

    for (kind, cure) in &policy.cures {
        let named = cure
            .reasons
            .iter()
            .any(|reason| policy.reasons.contains_key(reason));
        if !named {
            found.push(Warning::CureWithoutReasons(*kind));
        } else if cure.percent == 100 {
            found.push(Warning::CureKeepsAllPoints(*kind));
        }
    }
    found
}

fn whole(policy: &Policy, found: &mut Vec<Warning>) {
    if policy.notice_delay < LEAST_NOTICE_DELAY {
        found.push(Warning::ShortNoticeDelay(policy.notice_delay));
    }
    if policy.issuer_cap == 0 {
        found.push(Warning::ZeroIssuerCap);
    }
    if policy.witness_points > policy.issuer_cap {
        found.push(Warning::WitnessPointsAboveCap {
            witness_points: policy.witness_points,
            issuer_cap: policy.issuer_cap,
        });
    }
    if policy.reasons.is_empty() {
        found.push(Warning::NoReasons);
    }
    if Measure::ALL
        .iter()
        .all(|measure| policy.rules_of(*measure).is_empty())
    {
        found.push(Warning::NoRules);
    }
    if policy.peer_receipts == PeerReceipts::Ignore && !policy.peers.is_empty() {
        found.push(Warning::PeersIgnored);
    }
}

fn of_reason(policy: &Policy, name: Reason, reason: &ReasonPolicy) -> Vec<ReasonWarning> {
    let mut found = Vec::new();
    let has_points = reason.points.iter().any(|points| *points > 0);
    if !has_points && reason.ceiling == Measure::None {
        // This is how a policy says that the reason has no effect.
        return found;
    }

    if !has_points {
        found.push(ReasonWarning::NoPoints);
    }
    if !reason.points.is_sorted() {
        found.push(ReasonWarning::PointsDecrease);
    }
    if reason.max_life == Span::ZERO {
        found.push(ReasonWarning::ZeroMaxLife);
    }
    if reason.ceiling == Measure::None {
        found.push(ReasonWarning::CeilingNone);
    }

    let ruled_up_to = Measure::ALL
        .iter()
        .copied()
        .filter(|measure| *measure <= reason.ceiling && !policy.rules_of(*measure).is_empty())
        .max();
    // An impostor must not be able to suspend a victim's protection by disputing it.
    if name != Reason::IdentityTheftVictim
        && ruled_up_to.is_some_and(|measure| measure <= reason.disputed_ceiling)
    {
        found.push(ReasonWarning::DisputeHasNoEffect(reason.disputed_ceiling));
    }

    if let Some(step) = reason
        .decay
        .iter()
        .find(|step| step.after >= reason.max_life)
    {
        found.push(ReasonWarning::DecayAfterExpiry(step.after));
    }
    found
}

fn of_measure(policy: &Policy, measure: Measure) -> Vec<MeasureWarning> {
    let mut found = Vec::new();
    let Some(written) = policy.measures.get(&measure) else {
        return found;
    };

    if written.rules.is_empty() && !waits_with_graver(policy, measure) {
        found.push(MeasureWarning::NoRules);
    }
    if measure == Measure::Freeze
        && written.confirm == Confirm::Manual
        && waits_with_graver(policy, Measure::ZeroLimit)
        && policy.confirm_of(Measure::ZeroLimit) == Confirm::Auto
    {
        found.push(MeasureWarning::ZeroLimitBypassesApproval);
    }
    if measure == Measure::Close && written.confirm == Confirm::Auto && !written.rules.is_empty() {
        found.push(MeasureWarning::CloseIsAlwaysManual);
    }

    for (number, rule) in (1u32..).zip(&written.rules) {
        match reach(policy, measure, rule) {
            Err(why) => found.push(MeasureWarning::Unreachable { rule: number, why }),
            Ok(1) if measure >= NEEDS_CORROBORATION && rule.peer_permille == 0 => {
                found.push(MeasureWarning::SingleGroup { rule: number });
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
            found.push(MeasureWarning::Redundant { rule: number });
        }

        if let Some((milder, points)) = harder_to_reach(policy, measure, rule) {
            found.push(MeasureWarning::EasierThanMilder {
                rule: number,
                points: rule.points,
                milder,
                milder_points: points,
            });
        }
    }
    found
}

fn of_activity(policy: &Policy, rule: &ActivityRule) -> Vec<ActivityWarning> {
    let mut found = Vec::new();
    let ActivityRule {
        kind,
        within,
        lenders,
        measure,
    } = *rule;

    if within == Span::ZERO {
        found.push(ActivityWarning::ZeroWindow);
    }
    if lenders > MAX_MEMBERS as u64 {
        found.push(ActivityWarning::TooManyLenders(lenders));
    }
    if IdType::ALL
        .iter()
        .all(|id_type| ceiling_of(policy, *id_type) < measure)
    {
        found.push(ActivityWarning::AboveCeilings(measure));
    }
    if kind == ActivityKind::Applied && lenders == 2 {
        found.push(ActivityWarning::TwoApplications);
    }

    let as_grave = policy.activities.iter().filter(|other| {
        *other != rule && other.kind == kind && other.measure >= measure && other.within >= within
    });
    if let Some(easier) = as_grave
        .min_by_key(|other| other.lenders)
        .filter(|other| other.lenders <= lenders)
    {
        found.push(ActivityWarning::Redundant {
            rule: *rule,
            easier: *easier,
        });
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
    let mut milder = Measure::ALL
        .iter()
        .copied()
        .filter(|milder| *milder < measure)
        .rev();
    milder.find_map(|milder| Some((milder, policy.rules_of(milder).iter().find(harder)?.points)))
}

/// How many groups of issuers it takes at least to meet a rule.
///
/// # Errors
/// When nothing can meet the rule.
pub fn reach(policy: &Policy, measure: Measure, rule: &Rule) -> Result<u64, Unreachable> {
    let group = most_of_one_group(policy, measure);
    if rule.peer_permille > 0 && policy.peer_receipts == PeerReceipts::Ignore {
        return Err(Unreachable::PeersIgnored);
    }
    if (rule.points > 0 || rule.issuers > 0) && group == 0 {
        return Err(Unreachable::NoSupportingFlags);
    }
    if rule.issuers > 0 && group < policy.witness_points {
        return Err(Unreachable::NoWitnesses {
            group_points: group,
            witness_points: policy.witness_points,
        });
    }
    let groups = if rule.points == 0 {
        0
    } else {
        rule.points.div_ceil(group)
    }
    .max(rule.issuers);
    if groups > MAX_MEMBERS as u64 {
        return Err(Unreachable::TooManyGroups(groups));
    }
    Ok(groups)
}

/// The greatest measure for subjects of this kind.
fn ceiling_of(policy: &Policy, id_type: IdType) -> Measure {
    policy
        .id_type_ceilings
        .get(&id_type)
        .copied()
        .unwrap_or(Measure::Close)
}

/// The most points that the flags of one group bring together for a measure.
fn most_of_one_group(policy: &Policy, measure: Measure) -> u64 {
    if IdType::ALL
        .iter()
        .all(|id_type| ceiling_of(policy, *id_type) < measure)
    {
        return 0;
    }
    let trust = policy
        .trust
        .values()
        .copied()
        .chain([policy.default_trust])
        .max()
        .unwrap_or(0);
    let members = policy
        .groups
        .iter()
        .map(|group| group.len() as u64)
        .max()
        .unwrap_or(1);
    let supporting = policy
        .reasons
        .values()
        .filter(|reason| reason.propagates && reason.ceiling >= measure);
    let of_member: u64 = supporting
        .map(|reason| reason.points.iter().max().copied().unwrap_or(0) * trust / 100)
        .sum();
    (of_member * members).min(policy.issuer_cap)
}

#[cfg(test)]
mod tests;
