//! What kind of consortium a trial has.

use interlock_record::Span;

use crate::consortium::{self, Consortium};
use crate::dice::Dice;

/// How long every trial is quiet at its end. Records of the last minute are named in `Seen`, a clock
/// that ran ahead is caught up with, and a node that was told of more of its own feed has waited.
pub(super) const QUIET: Span = Span::from_secs(150);

/// What kind of consortium a trial has, and how long it is watched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TrialShape {
    /// How many members there are.
    pub members: u32,
    /// How many of them are offline at a time, in turn, in addition to the faults.
    pub absent: u32,
    /// How much time passes, the quiet part at the end included.
    pub lasts: Span,
    /// How many faults there are.
    pub faults: u32,
    /// How many statements a member makes in an hour, on the average.
    pub statements: u32,
}

impl TrialShape {
    /// Twenty members for an hour.
    pub const USUAL: Self = Self {
        members: 20,
        absent: 0,
        lasts: Span::from_secs(3_600),
        faults: 16,
        statements: 10,
    };

    /// How long things happen, ms.
    pub(super) fn busy_ms(&self) -> u64 {
        let micros = self.lasts.micros().saturating_sub(QUIET.micros());
        u64::try_from(micros / 1_000).unwrap_or(0)
    }
}

/// What differs between consortia of one shape.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ConsortiumKind {
    /// How many groups must have a flag on somebody whom the consortium locks.
    pub witnesses: u32,
    /// How many members there are to a group.
    pub group: u32,
    /// How many groups are hostile: fewer than the witnesses.
    pub hostile: u32,
    /// The version of the policy. From 2 on the members also tell each other of applications.
    pub policy_version: u32,
}

impl ConsortiumKind {
    pub(super) fn draw(dice: &mut Dice) -> Self {
        let witnesses = dice.weighted(&[(2, 2), (3, 1)]);
        let group = dice.weighted(&[(1, 2), (2, 1)]);
        let hostile = u32::try_from(dice.below(u64::from(witnesses))).unwrap_or(0);
        let policy_version = dice.weighted(&[(1, 1), (2, 1), (3, 1)]);
        Self {
            witnesses,
            group,
            hostile,
            policy_version,
        }
    }

    pub(super) fn consortium(self, members: u32) -> Consortium {
        let policy = self.policy();
        let quota = Some((QUOTA, "10m"));
        Consortium::new(&consortium::Shape {
            members,
            feeds: 2,
            group: self.group,
            quota,
            policy: &policy,
        })
    }

    /// A policy in which an hour is long: flags fade or end, disputes lapse.
    fn policy(self) -> String {
        let Self {
            witnesses,
            policy_version,
            ..
        } = self;
        let activity = if policy_version == 1 {
            ""
        } else {
            ACTIVITY_RULES
        };
        format!(
            r#"
[policy]
version = {policy_version}
notice_delay = "2s"
dispute_deadline = "10m"
dispute_rest = "5m"
[policy.reason.OVERDUE]
points = {{ LOW = 10, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }}
max_life = "40m"
ceiling = "LOCK"
decay = [{{ after = "20m", percent = 70 }}, {{ after = "30m", percent = 30 }}]
[policy.reason.FRAUD_SUSPECTED]
points = {{ LOW = 20, MEDIUM = 40, HIGH = 60, CRITICAL = 90 }}
max_life = "35m"
ceiling = "LOCK"
disputed_ceiling = "FREEZE"
[[policy.measure.REVIEW.rule]]
points = 40
[[policy.measure.FREEZE.rule]]
points = 80
[[policy.measure.LOCK.rule]]
points = {points}
issuers = {witnesses}
[policy.cure.REPAID]
reasons = ["OVERDUE"]
scope = "own"
percent = 0
{activity}"#,
            points = 50 * witnesses
        )
    }
}

const ACTIVITY_RULES: &str = r#"[[policy.activity]]
kind = "APPLIED"
within = "5m"
lenders = 3
measure = "REVIEW"
[[policy.activity]]
kind = "GRANTED"
within = "30m"
lenders = 2
measure = "REDUCE_LIMIT"
"#;

/// So many flags of a feed within ten minutes count at once; a record with more is held.
pub(super) const QUOTA: u64 = 12;
