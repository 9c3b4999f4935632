//! What other members' flags say about a borrower, without naming those members.

use std::collections::BTreeSet;

use interlock_record::{MemberId, Reason, Severity, SubjectTag, Time};
use interlock_rules::policy::Policy;
use interlock_rules::timeline::{EvaluationContext, explain, moot_dispute};
use interlock_wire::{timestamp, v1};

use crate::borrower::PersonEvidence;

/// A summary of the other members' flags that have points.
#[derive(Default)]
pub(super) struct Elsewhere {
    /// The tags that have such a flag.
    pub tags: BTreeSet<SubjectTag>,
    groups: BTreeSet<MemberId>,
    reasons: BTreeSet<Reason>,
    worst_arrears: Option<Arrears>,
    /// The tags with an open dispute, also of this member's own flag.
    pub disputed: BTreeSet<SubjectTag>,
}

/// The fields are ordered so that the worst arrears are the greatest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Arrears {
    is_unpaid: bool,
    severity: Severity,
    observed_at: Time,
}

impl Elsewhere {
    pub(super) fn read(
        setting: &EvaluationContext<'_>,
        me: MemberId,
        documents: &PersonEvidence,
        at: Time,
    ) -> Self {
        let policy = setting.policies.at(at);
        let mut found = Self::default();
        for (tag, known) in documents {
            let evidence = &known.evidence;
            let scores = explain(setting, evidence, at).flags;
            for (index, (flag, score)) in evidence.flags.iter().zip(scores).enumerate() {
                if score.dispute.is_some()
                    && !found.disputed.contains(tag)
                    && moot_dispute(setting, evidence, index, at).is_none()
                {
                    found.disputed.insert(*tag);
                }
                if score.points == 0 || flag.position.member == me {
                    continue;
                }

                found.tags.insert(*tag);
                found.groups.insert(policy.group_of(flag.position.member));
                found.reasons.insert(flag.reason);
                if flag.reason == Reason::Overdue {
                    found.worst_arrears = found.worst_arrears.max(Some(Arrears {
                        is_unpaid: evidence.repayment(flag, at).is_none(),
                        severity: flag.severity,
                        observed_at: flag.observed_at,
                    }));
                }
            }
        }
        found
    }

    pub(super) fn is_empty(&self) -> bool {
        self.tags.is_empty()
    }

    /// The severity of the worst arrears that are not repaid.
    pub(super) fn unpaid_arrears(&self) -> Option<Severity> {
        let unpaid = self.worst_arrears.filter(|it| it.is_unpaid);
        unpaid.map(|it| it.severity)
    }

    /// A row with only the fields about other lenders.
    pub(super) fn describe(&self, policy: &Policy) -> v1::ExposedLoan {
        let reasons = self.reasons.iter().map(|it| v1::Reason::from(*it).into());
        v1::ExposedLoan {
            reasons: reasons.collect(),
            other_lenders: self.groups.len().try_into().unwrap_or(u32::MAX),
            worst_arrears: self.worst_arrears.map(|it| v1::ArrearsElsewhere {
                severity: v1::Severity::from(it.severity).into(),
                min_days: policy.overdue_range(it.severity).0,
                observed_at: Some(timestamp(it.observed_at)),
                repaid: !it.is_unpaid,
            }),
            disputed: !self.disputed.is_empty(),
            ..Default::default()
        }
    }
}
