//! Whether a charter's policy protects lenders and borrowers, given its members. No decision depends on this.

use std::collections::BTreeSet;

use interlock_record::{ActivityKind, IdType, Measure};

use super::Charter;
use crate::policy::warnings::reach;
use crate::policy::{ActivityRule, Rule};

/// A protection that members probably expect, and that their charter does not give.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ProtectionGap {
    /// No activity rule asks for proof, however many lenders there are.
    #[error("no activity rule reaches REVIEW, so a loan stacker is not questioned")]
    NoStackingRule,
    /// A person can borrow once from every lender without being asked for proof.
    #[error(
        "too few lenders for any activity rule to reach REVIEW before a loan stacker has borrowed from all of them: that takes {needed} independent lenders, and the charter has {lenders}"
    )]
    TooFewLenders {
        /// The number of active groups whose activity counts.
        lenders: u64,
        /// The smallest number at which a rule questions a new applicant.
        needed: u64,
    },
    /// One group's flags are enough for this measure, which stops all new credit.
    #[error("one lender alone can trigger {0} at every member: set issuers = 2 in its rules")]
    OneLenderCanFreeze(Measure),
}

impl Charter {
    /// What founders and voters should know, besides [`Self::policy_warnings`].
    pub fn protection_gaps(&self) -> Vec<ProtectionGap> {
        let mut gaps = Vec::from_iter(self.stacking_gap());
        // The policy's own warnings cover LOCK and CLOSE.
        for measure in [Measure::ZeroLimit, Measure::Freeze] {
            let needs_one_group = |rule: &Rule| {
                rule.peer_permille == 0 && reach(&self.policy, measure, rule) == Ok(1)
            };
            if self.policy.rules_of(measure).iter().any(needs_one_group) {
                gaps.push(ProtectionGap::OneLenderCanFreeze(measure));
            }
        }
        gaps
    }

    /// Why a person who borrows once from each lender is never asked for proof, if that is so.
    pub fn stacking_gap(&self) -> Option<ProtectionGap> {
        let policy = &self.policy;
        let asks_for_proof = |rule: &&ActivityRule| {
            rule.measure >= Measure::Review
                && rule.within.micros() > 0
                && IdType::ALL
                    .iter()
                    .any(|id_type| rule.covers(*id_type, policy))
        };
        let rules = policy.activities.iter().filter(asks_for_proof);
        let Some(needed) = rules.map(lenders_needed).min() else {
            return Some(ProtectionGap::NoStackingRule);
        };
        let trusted = self.active().filter(|(id, _)| policy.trust_in(*id) > 0);
        let groups: BTreeSet<_> = trusted.map(|(_, member)| &member.group).collect();
        let lenders = groups.len() as u64;
        (lenders < needed).then_some(ProtectionGap::TooFewLenders { lenders, needed })
    }
}

/// A check counts its own application, but not the loan that is being applied for.
const fn lenders_needed(rule: &ActivityRule) -> u64 {
    match rule.kind {
        ActivityKind::Applied => rule.lenders,
        ActivityKind::Granted => rule.lenders.saturating_add(1),
    }
}
