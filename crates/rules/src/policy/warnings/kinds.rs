//! The kinds of policy warnings, and their messages.

use interlock_record::{CureKind, Measure, Reason, Span};

use super::LEAST_NOTICE_DELAY;
use crate::policy::ActivityRule;

/// A policy setting that is valid but probably unintended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Warning {
    /// A warning about a reason.
    #[error("reason.{0}: {1}")]
    Reason(Reason, ReasonWarning),
    /// A warning about a measure.
    #[error("measure.{0}: {1}")]
    Measure(Measure, MeasureWarning),
    /// A warning about the activity rule with this number, from 1.
    #[error("activity: rule {0} {1}")]
    Activity(u32, ActivityWarning),
    /// The policy defines none of the cure's reasons.
    #[error("cure.{0}: none of its reasons has points here, so it does nothing")]
    CureWithoutReasons(CureKind),
    /// The cure removes no points.
    #[error("cure.{0}: percent = 100 leaves all points, so it does nothing")]
    CureKeepsAllPoints(CureKind),
    /// A charter with the default clock skew would reject this notice delay.
    #[error("notice_delay: {0} is less than a charter accepts ({least} at the default clock skew)", least = LEAST_NOTICE_DELAY)]
    ShortNoticeDelay(Span),
    /// `issuer_cap` is 0.
    #[error("issuer_cap: 0 takes all points away, so no flag ever counts")]
    ZeroIssuerCap,
    /// No group can be a witness.
    #[error(
        "witness_points: {witness_points} is above issuer_cap ({issuer_cap}), so no group is ever a witness"
    )]
    WitnessPointsAboveCap {
        /// The points needed to be a witness.
        witness_points: u64,
        /// The maximum points per group.
        issuer_cap: u64,
    },
    /// The policy defines no reason.
    #[error("reason: none is named, so no flag has points")]
    NoReasons,
    /// No measure has a rule.
    #[error("measure: there is no rule, so no measure is ever entered")]
    NoRules,
    /// Peers are listed, but their receipts are ignored.
    #[error("peers: they are named, but peer_receipts is \"ignore\"")]
    PeersIgnored,
}

/// A warning about a `[reason]` table.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ReasonWarning {
    /// Every severity has 0 points.
    #[error("all its points are 0")]
    NoPoints,
    /// A higher severity has fewer points than a lower one.
    #[error("its points fall with rising severity")]
    PointsDecrease,
    /// Flags expire immediately.
    #[error("max_life is 0, so a flag is never live")]
    ZeroMaxLife,
    /// Flags have points but support no measure.
    #[error("its ceiling is NONE, so a flag supports nothing")]
    CeilingNone,
    /// This `disputed_ceiling` allows every measure that the flags can trigger.
    #[error(
        "disputed_ceiling {0} is not below what its flags can bring about, so a dispute changes nothing"
    )]
    DisputeHasNoEffect(Measure),
    /// Flags expire before the decay step at this age.
    #[error("decay: a flag does not live to the step after {0}")]
    DecayAfterExpiry(Span),
}

/// A warning about a `[measure]` table.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum MeasureWarning {
    /// The measure has no rule.
    #[error("it has no rule, so it is never entered")]
    NoRules,
    /// `FREEZE` needs approval, but `ZERO_LIMIT` applies automatically in the meantime.
    #[error(
        "while it waits for a person, ZERO_LIMIT applies, which is the same to a borrower: does [measure.ZERO_LIMIT] lack confirm = \"manual\"?"
    )]
    ZeroLimitBypassesApproval,
    /// `CLOSE` needs approval although the policy does not say so.
    #[error("confirm = \"manual\" is not written, yet CLOSE always waits for a person")]
    CloseIsAlwaysManual,
    /// A rule can never be met.
    #[error("rule {rule} is never met: {why}")]
    Unreachable {
        /// The rule's number, from 1.
        rule: u32,
        /// The cause.
        why: Unreachable,
    },
    /// One group alone can trigger `LOCK` or `CLOSE`.
    #[error("rule {rule} is met by the flags of one group alone")]
    SingleGroup {
        /// The rule's number, from 1.
        rule: u32,
    },
    /// Another rule of the measure is easier to meet.
    #[error("rule {rule} adds nothing: another rule asks for less")]
    Redundant {
        /// The rule's number, from 1.
        rule: u32,
    },
    /// A rule is easier to meet than one for a less severe measure.
    #[error(
        "rule {rule} asks for {points} points, and a rule of {milder}, which is milder, for {milder_points}: is a digit missing?"
    )]
    EasierThanMilder {
        /// The rule's number, from 1.
        rule: u32,
        /// The points that it requires.
        points: u64,
        /// The less severe measure.
        milder: Measure,
        /// The points that its rule requires.
        milder_points: u64,
    },
}

/// A warning about an `[[activity]]` rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ActivityWarning {
    /// `within` is 0.
    #[error("is never met: within is 0")]
    ZeroWindow,
    /// The rule requires this many lenders, more than a consortium can have.
    #[error("is never met: it takes {0} lenders, more than there can be members")]
    TooManyLenders(u64),
    /// No identifier type allows this measure.
    #[error("is never met: no id_type has a ceiling of {0} or more")]
    AboveCeilings(Measure),
    /// Comparing two offers is enough to meet the rule.
    #[error("is met by everybody who compares two offers")]
    TwoApplications,
    /// Another rule is at least as severe and no harder to meet.
    #[error(
        "adds nothing: it asks for {} lender{} with {}, and a rule of {} for {}",
        .rule.lenders, plural(.rule.lenders), .rule.kind, .easier.measure, .easier.lenders
    )]
    Redundant {
        /// The redundant rule.
        rule: ActivityRule,
        /// The rule that is met first.
        easier: ActivityRule,
    },
}

/// Why a measure's rule can never be met.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Unreachable {
    /// The rule requires receipts, which the policy ignores.
    #[error("it asks for peers, but peer_receipts is \"ignore\"")]
    PeersIgnored,
    /// No flag with points supports the measure.
    #[error("no flag with points supports this measure (look at the ceilings)")]
    NoSupportingFlags,
    /// No group can contribute enough points to be a witness.
    #[error(
        "a group brings at most {group_points} points, fewer than witness_points ({witness_points})"
    )]
    NoWitnesses {
        /// The most points that one group can contribute.
        group_points: u64,
        /// The points needed to be a witness.
        witness_points: u64,
    },
    /// The rule requires this many groups, more than a consortium can have.
    #[error("it takes {0} groups, more than there can be members")]
    TooManyGroups(u64),
}

const fn plural(count: u64) -> &'static str {
    if count == 1 { "" } else { "s" }
}
