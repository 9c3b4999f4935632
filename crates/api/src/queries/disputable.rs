//! What is on file against a borrower, and which of it this member can dispute for them.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::local::{Profile, Reports};
use interlock_engine::replica::SubjectEvidence;
use interlock_record::{Measure, StatementId, Time};
use interlock_rules::evidence::{Activity, Evidence};
use interlock_rules::timeline::{EvaluationContext, may_dispute_activity, scored_arrears};

use crate::ReadContext;
use crate::borrower::PersonEvidence;

/// The index of the latest flag of each case that is live, or counts as history.
pub(crate) fn flags_on_file(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    at: Time,
    is_live: impl Fn(usize) -> bool,
) -> Vec<usize> {
    let history: BTreeSet<_> = scored_arrears(setting, evidence, at)
        .iter()
        .map(|flag| flag.position)
        .collect();
    let mut latest = BTreeMap::new();
    for (index, flag) in evidence.flags.iter().enumerate() {
        if is_live(index) || history.contains(&flag.position) {
            let rank = (is_live(index), flag.observed_at, index);
            let best = latest
                .entry((flag.position.member, flag.reason, &flag.case))
                .or_insert(rank);
            *best = rank.max(*best);
        }
    }
    latest.into_values().map(|(.., index)| index).collect()
}

impl ReadContext {
    /// The applications and loans that `DisputeActivity` covers, however old they are.
    pub(crate) fn disputable_activities<'a>(
        &self,
        known: &'a SubjectEvidence,
        at: Time,
    ) -> Vec<(StatementId, &'a Activity)> {
        let charters = self.charters.now();
        let all = known
            .ids
            .activities
            .iter()
            .copied()
            .zip(&known.evidence.activities);
        all.filter(|(_, it)| may_dispute_activity(charters.policies(), self.me, it, at))
            .collect()
    }
}

/// The ids of the flags on file whose dispute would open.
pub(crate) fn disputable_flags(
    context: &ReadContext,
    profile: &Profile,
    all: &PersonEvidence,
    at: Time,
) -> Vec<Vec<u8>> {
    let charters = context.charters.now();
    let setting = context.evidence_reader(&charters).setting();
    let mut reports = Reports::new(&setting, context.me, at);
    for rows in &profile.tags {
        reports.add(rows.identifier, &all[&rows.tag].evidence, Measure::None);
    }
    let mut ids = Vec::new();
    for (rows, tag) in profile.tags.iter().zip(&reports.tags) {
        let is_live = |index: usize| !tag.explanation.flags[index].standing.has_ended();
        for index in flags_on_file(&setting, tag.evidence, at, is_live) {
            if reports.is_disputable(tag, &tag.evidence.flags[index]) {
                ids.push(all[&rows.tag].ids.flags[index].0.to_vec());
            }
        }
    }
    ids
}
