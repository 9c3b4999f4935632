//! A member's own settings: its overlay of the policy, and what it only simulates.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_record::{Digest, Measure, Reason, Span, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_rules::policy::{Policy, Schedule};
use jiff::tz::TimeZone;
use sha2::{Digest as _, Sha256};

use super::Overlay;
use crate::ledger::rows::{MembershipRow, RefusalKey};

/// A member's own settings.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LocalSettings {
    /// Its own view of the policy.
    pub overlay: Option<Overlay>,
    /// Whether decisions are applied.
    pub mode: Mode,
    /// Flags for these reasons are only simulated.
    pub simulated_reasons: BTreeSet<Reason>,
    /// The greatest measure for the customers of a group.
    pub groups: BTreeMap<String, Measure>,
    /// When measures that come to many customers at once wait for a person; none: never.
    pub brake: Option<BrakeSettings>,
    /// Whether a person's write that can impose, lift or prevent FREEZE or more waits for a second person.
    pub four_eyes: bool,
    /// How long the journal and idempotency keys are kept.
    pub retention: RetentionSettings,
    /// Whether activity goes to a counter instead of the feed. A replica updates this at each step,
    /// from `counter_use` and the charter. Setting it beforehand means [`CounterUse::Permanent`].
    pub uses_counter: bool,
    /// When the member switches to its configured counter.
    pub counter_use: CounterUse,
    /// How loan reports are applied.
    pub loans: LoanSettings,
    /// The tags of the listed placeholders. Stored rows may have them from before they were listed.
    pub placeholders: Arc<BTreeSet<SubjectTag>>,
}

/// When a member switches to its configured counter.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum CounterUse {
    /// It has none. It publishes no activity while the charter forbids that, but commits to nothing.
    #[default]
    Unconfigured,
    /// At the charter's starting time.
    AwaitsCharter,
    /// At once, or it has switched already. No charter changes that.
    Permanent,
}

impl CounterUse {
    /// Whether the member has switched by `now`.
    pub fn has_switched(self, charters: &Charters, now: Time) -> bool {
        match self {
            Self::Unconfigured => false,
            Self::AwaitsCharter => charters.counter_at(now).is_some(),
            Self::Permanent => true,
        }
    }
}

/// How loan reports are applied.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LoanSettings {
    /// For how long a flag covers later reports of the same arrears.
    pub renew_every: Span,
    /// The zone in which a correction is matched by its date.
    pub time_zone: TimeZone,
    /// Hashes the numbers of refused loans.
    pub refusal_key: RefusalKey,
}

impl Default for LoanSettings {
    fn default() -> Self {
        Self {
            renew_every: Self::DEFAULT_RENEWAL,
            time_zone: TimeZone::UTC,
            refusal_key: RefusalKey::default(),
        }
    }
}

impl LoanSettings {
    /// `renew_every`, unless the member sets it.
    pub const DEFAULT_RENEWAL: Span = Span::from_days(14);

    /// The cap on `renew_every`: a third of the age at which an OVERDUE flag first loses points.
    pub fn max_renewal(policy: &Policy) -> Span {
        let overdue = policy.reasons.get(&Reason::Overdue);
        overdue
            .and_then(|it| Span::from_micros(it.first_decay().micros() / 3))
            .unwrap_or(Span::ZERO)
    }

    /// `renew_every` within its cap.
    pub fn renewal(&self, policy: &Policy) -> Span {
        self.renew_every.min(Self::max_renewal(policy))
    }
}

/// How long this member keeps its own history; none: permanently.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RetentionSettings {
    /// Journal entries. With it, whatever else names an erased borrower is removed too.
    pub journal: Option<Span>,
    /// Idempotency keys.
    pub idempotency_keys: Option<Span>,
}

/// How many customers may come to FREEZE or more at once.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BrakeSettings {
    /// So many within the window; further ones wait for a person.
    pub customers: u32,
    /// The window.
    pub within: Span,
}

/// Whether decisions are applied.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Mode {
    /// They are.
    #[default]
    Real,
    /// They are only journaled, marked as simulated; no flag leaves the node.
    Simulated,
}

impl LocalSettings {
    /// The charter's policies with this member's overlay.
    pub fn policies(&self, charter: &Schedule) -> Schedule {
        match &self.overlay {
            Some(overlay) => charter.map(|policy| overlay.over(policy)),
            None => charter.clone(),
        }
    }

    /// Whether flags for `reason` stay at the node.
    pub fn simulates(&self, reason: Reason) -> bool {
        self.mode == Mode::Simulated || self.simulated_reasons.contains(&reason)
    }

    /// Whether the identifier with these tags is a listed placeholder.
    pub fn is_placeholder(&self, mut tags: impl Iterator<Item = SubjectTag>) -> bool {
        tags.any(|it| self.placeholders.contains(&it))
    }

    /// The greatest measure that the groups of these customers allow: that of the gravest of them; none: any, which also
    /// holds where one is in no group with a limit.
    pub fn group_limit(&self, customers: &[MembershipRow]) -> Option<Measure> {
        self.limit_of_groups(customers.iter().map(|customer| &customer.group))
    }

    pub(super) fn limit_of_groups<'a>(
        &self,
        groups: impl Iterator<Item = &'a String>,
    ) -> Option<Measure> {
        let limits = groups.map(|group| self.groups.get(group).copied());
        limits.collect::<Option<Vec<_>>>()?.into_iter().max()
    }

    /// A digest of the settings: if it changes, all subjects must be re-evaluated.
    pub fn digest(&self) -> Digest {
        let mut hash = Sha256::new();
        hash.update(b"interlock/local-settings/v1\0");
        hash.update([u8::from(self.mode == Mode::Simulated)]);
        hash.update((self.simulated_reasons.len() as u64).to_be_bytes());
        for reason in &self.simulated_reasons {
            hash.update([reason.number()]);
        }
        if let Some(overlay) = &self.overlay {
            hash.update(overlay.text());
        }
        for (group, measure) in &self.groups {
            hash.update([0, measure.number()]);
            hash.update(group);
        }
        Digest(hash.finalize().into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_decay_step_that_keeps_all_points_does_not_shorten_renewals() {
        let text = r#"version = 3
[reason.OVERDUE]
points = { LOW = 1, MEDIUM = 1, HIGH = 1, CRITICAL = 1 }
max_life = "1d"
ceiling = "LOCK"
decay = [{ after = "3h", percent = 100 }, { after = "6h", percent = 50 }]"#;
        let policy = Policy::from_toml("p", text).expect("valid");
        assert_eq!(
            LoanSettings::max_renewal(&policy),
            Span::from_secs(2 * 3_600)
        );
    }
}
