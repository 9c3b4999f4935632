//! Evaluates the statements of a bundle with the code that decides at a node.

use std::collections::BTreeMap;

use interlock_record::{FeedHead, FeedId, Measure, StatementId, Time};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::{PositionedStatement, assemble};
use interlock_rules::timeline::{EvaluationContext, Explanation, explain, timeline};

use super::proto;
use super::verdict::VerifiedDecision;
use crate::ledger::rows::{HeadRow, ScopeRow, StatementRow, TransitionRow, measure};
use crate::ledger::{Draft, MemoryLedger, Result, feed_key};
use crate::replica::{Ineligible, check_eligibility, scope_row};

/// A statement of a bundle, as a ledger would store it.
#[derive(Debug)]
pub(super) struct BundleRow {
    pub stored: StatementRow,
    pub disputes_before: u64,
    pub feed: FeedId,
    pub sequence: u64,
    pub is_dispute: bool,
}

/// The result of evaluating the statements.
#[derive(Debug)]
pub(super) struct Evaluated {
    pub checked: Vec<(PositionedStatement, Option<Ineligible>)>,
    pub scope: ScopeRow,
    pub explanation: Explanation,
}

/// Decides like a node whose ledger has exactly these statements.
pub(super) fn decide(
    charters: &Charters,
    rows: &[BundleRow],
    voids: &[(FeedId, u64)],
    at: Time,
) -> Result<Evaluated> {
    let empty = MemoryLedger::default();
    let mut statements: Vec<StatementRow> = rows.iter().map(|row| row.stored.clone()).collect();
    statements.sort_by_key(|row| row.position);
    statements.dedup_by_key(|row| row.position);

    let mut draft = Draft::new(&empty);
    for (feed, from) in voids {
        let head = FeedHead::empty().to_bytes();
        draft.put(
            feed_key(*feed),
            &HeadRow {
                head,
                void_from: Some(*from),
            },
        );
    }

    let mut checked = check_eligibility(&draft, charters, &statements)?;
    let disputes = rows.iter().filter(|row| row.is_dispute);
    let before: BTreeMap<StatementId, u64> = disputes
        .map(|row| (row.stored.id, row.disputes_before))
        .collect();
    for (placed, ineligible) in &mut checked {
        let most = charters.limits_at(placed.position.time).disputes_a_day;
        let past = before.get(&placed.id).is_some_and(|before| *before >= most);
        if past && ineligible.is_none() {
            *ineligible = Some(Ineligible::TooManyDisputes);
        }
    }

    let eligible = checked
        .iter()
        .filter(|(_, ineligible)| ineligible.is_none());
    let eligible: Vec<PositionedStatement> = eligible.map(|(placed, _)| placed.clone()).collect();
    let (evidence, ids) = assemble(&eligible);
    let setting = EvaluationContext::consortium(charters);
    let scope = scope_row(&timeline(&setting, &evidence), &ids, charters.policies());
    let explanation = explain(&setting, &evidence, at);
    Ok(Evaluated {
        checked,
        scope,
        explanation,
    })
}

/// The claim that a bundle must contain for this decision.
pub(super) fn claim_of(scope: &ScopeRow, at: Time) -> proto::Claim {
    let transitions = scope.transitions.iter().map(|step| proto::Transition {
        at: step.at,
        from: step.from,
        to: step.to,
        because: step
            .because
            .iter()
            .chain(&step.activities)
            .cloned()
            .collect(),
    });
    let effective = scope.effective.iter().map(|step| proto::Effective {
        at: step.at,
        measure: step.measure,
    });
    proto::Claim {
        transitions: transitions.collect(),
        effective: effective.collect(),
        announced_now: scope.announced(at).number().into(),
        effective_now: scope.in_force(at).number().into(),
    }
}

/// The decision in the engine's terms.
pub(super) fn decided_as(scope: &ScopeRow, at: Time) -> VerifiedDecision {
    let ids = |step: &TransitionRow| -> Vec<StatementId> {
        let because = step.because.iter().chain(&step.activities);
        because
            .filter_map(|id| StatementId::from_slice(id))
            .collect()
    };
    let time = |micros| Time::from_micros(micros).unwrap_or(Time::MAX);
    let transitions = scope.transitions.iter().map(|step| {
        (
            time(step.at),
            measure(step.from),
            measure(step.to),
            ids(step),
        )
    });
    let effective: Vec<(Time, Measure)> = scope
        .effective
        .iter()
        .map(|step| (time(step.at), measure(step.measure)))
        .collect();
    VerifiedDecision {
        transitions: transitions.collect(),
        effective,
        announced_now: scope.announced(at),
        effective_now: scope.in_force(at),
    }
}
