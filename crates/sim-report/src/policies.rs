//! What the compared policies say, as far as it bears on the scenario.

use std::collections::BTreeSet;

use interlock_i18n::{Message, msg};
use interlock_record::{Measure, Reason};
use interlock_rules::policy::{ActivityRule, Confirm, Policy, Rule};

use crate::Outcome;
use crate::answer::{joined, sentences};
use crate::story::span;

/// Each label with a cell per policy. A label without cells is a heading.
pub(crate) fn rows(outcomes: &[Outcome]) -> Vec<(Message, Vec<Message>)> {
    let scenario = &outcomes[0].scenario;
    // A row that no policy fills is left out.
    let row = |label, cell: &dyn Fn(&Policy) -> Option<Message>| {
        let policies = outcomes
            .iter()
            .map(|it| it.scenario.policies.at(it.scenario.start));
        let cells: Vec<_> = policies.map(cell).collect();
        let is_filled = cells.iter().any(Option::is_some);
        let cells = cells
            .into_iter()
            .map(|it| it.unwrap_or_else(|| msg!(sim_rule_none)));
        is_filled.then(|| (label, cells.collect()))
    };

    let reasons: BTreeSet<Reason> = scenario.causes.iter().map(|it| it.reason).collect();
    let measures = || Measure::ALL[1..].iter().copied();
    let by_reason = |reason| row(msg!(report_reason, reason), &|it| weight(it, reason));
    let by_flags = |measure| row(msg!(measure, measure), &|it| thresholds(it, measure));
    let by_activity = |measure| row(msg!(measure, measure), &|it| activities(it, measure));

    let mut all = Vec::new();
    let mut section = |heading, rows: Vec<_>| {
        if !rows.is_empty() {
            all.push((heading, Vec::new()));
            all.extend(rows);
        }
    };
    if !reasons.is_empty() {
        section(
            msg!(sim_rule_reasons),
            reasons.into_iter().filter_map(by_reason).collect(),
        );
        section(
            msg!(sim_rule_measures),
            measures().filter_map(by_flags).collect(),
        );
    }
    if scenario.has_applications() {
        section(
            msg!(sim_rule_activities),
            measures().filter_map(by_activity).collect(),
        );
    }
    all
}

/// What the table leaves out.
pub(crate) fn note(outcomes: &[Outcome]) -> Message {
    let varies = outcomes.iter().any(|it| {
        it.scenario.later_policies().next().is_some() || !it.scenario.platforms.overlays.is_empty()
    });
    sentences([
        Some(msg!(sim_rule_note)),
        varies.then(|| msg!(sim_rule_note_varies)),
    ])
}

/// What a flag of this reason counts for at other lenders.
fn weight(policy: &Policy, reason: Reason) -> Option<Message> {
    let rule = policy.reasons.get(&reason).filter(|it| it.propagates)?;
    Some(msg!(
        sim_rule_reason,
        points = rule.points.map(|it| it.to_string()).join(" / "),
        life = span(rule.max_life),
        ceiling = msg!(measure, measure = rule.ceiling),
    ))
}

fn thresholds(policy: &Policy, measure: Measure) -> Option<Message> {
    let rule = |rule: &Rule| {
        let lenders = msg!(lenders, count = rule.issuers.max(1));
        let flags = (rule.points > 0 || rule.issuers > 0)
            .then(|| msg!(sim_rule_threshold, points = rule.points, lenders));
        let percent = (rule.peer_permille as f64 / 10.0).to_string();
        let peers = (rule.peer_permille > 0).then(|| msg!(sim_rule_peers, percent));
        joined(flags.into_iter().chain(peers), msg!(separator_comma))
    };
    let rules = Message::list(policy.rules_of(measure).iter().map(rule), msg!(sim_rule_or))?;
    Some(match policy.confirm_of(measure) {
        Confirm::Manual => msg!(sim_rule_manual, rules),
        Confirm::Auto => rules,
    })
}

fn activities(policy: &Policy, measure: Measure) -> Option<Message> {
    let rule = |rule: &ActivityRule| {
        msg!(
            sim_rule_activity,
            kind = msg!(report_activity, kind = rule.kind),
            lenders = msg!(lenders, count = rule.lenders),
            within = span(rule.within),
        )
    };
    let rules = policy.activities.iter().filter(|it| it.measure == measure);
    Message::list(rules.map(rule), msg!(sim_rule_or))
}
