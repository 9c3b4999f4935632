//! Counts the flags that nobody can withdraw: those of former members without a trustee.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_engine::ledger::rows::EvidenceRow;
use interlock_engine::ledger::{LedgerError, Row};
use interlock_engine::replica::subject_evidence;
use interlock_record::{MemberId, SubjectTag};
use interlock_rules::charter::Charters;
use interlock_rules::timeline::{EvaluationContext, explain};

use super::ReadContext;

/// The totals of a scan so far. Unlike arrears, they exist under every policy.
pub(super) struct FlagsWithoutTrustee {
    context: ReadContext,
    charters: Arc<Charters>,
    members: BTreeSet<MemberId>,
    pub counts: BTreeMap<String, u64>,
}

impl FlagsWithoutTrustee {
    /// `None` if every member has a feed of its own or a trustee.
    pub(super) fn new(context: &ReadContext) -> Option<Self> {
        let charters = context.charters.now();
        let mut members = charters.newest().member_ids();
        members.retain(|member| !charters.newest().has_active_feed(*member));
        if members.is_empty() {
            return None;
        }
        Some(Self {
            context: context.clone(),
            charters,
            members,
            counts: BTreeMap::new(),
        })
    }

    /// Adds the subject of an evidence row. Blocks.
    pub(super) fn add(&mut self, (key, value): &Row) -> Result<(), LedgerError> {
        let Some(subject) = SubjectTag::from_slice(key) else {
            return Ok(());
        };
        // Evidence that is divided into several rows does not decode here.
        if let Ok(row) = EvidenceRow::from_bytes(subject, value)
            && !row
                .statements
                .iter()
                .any(|it| self.members.contains(&it.position.member))
        {
            return Ok(());
        }
        let known = subject_evidence(&self.context.store, &self.charters, subject)?;
        let setting = EvaluationContext::consortium(&self.charters);
        let scores = explain(&setting, &known.evidence, self.context.now()).flags;
        for (flag, score) in known.evidence.flags.iter().zip(scores) {
            if score.points > 0 && self.members.contains(&flag.position.member) {
                *self
                    .counts
                    .entry(flag.position.member.to_string())
                    .or_default() += 1;
            }
        }
        Ok(())
    }
}
