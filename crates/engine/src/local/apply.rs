//! What a member applies to a subject: the decision, combined with its people's acts.

use std::collections::BTreeSet;

use interlock_record::{Measure, Time};
use interlock_rules::policy::{Confirm, Schedule};
use serde::Serialize;

use crate::ledger::rows::{ActRow, LocalRow, ScopeRow, TransitionRow, measure};

/// The greatest measure of an override. `CLOSE` is only ever confirmed.
pub const MAX_OVERRIDE: Measure = Measure::Lock;

/// The mildest measure that the brake makes wait.
pub const LEAST_BRAKED: Measure = Measure::Freeze;

/// The mildest measure that one person may not impose or lift alone, where four eyes are required.
pub(crate) const LEAST_GUARDED: Measure = Measure::Freeze;

/// Everything that determines what is applied to a subject.
#[derive(Debug, Clone, Copy)]
pub struct ApplyInputs<'a> {
    /// This member's own decision over time.
    pub scope: &'a ScopeRow,
    /// The policies that apply to it.
    pub policies: &'a Schedule,
    /// Its people's acts.
    pub local: &'a LocalRow,
}

/// What is applied, and why it is that.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Applied {
    /// The measure.
    pub measure: Measure,
    /// Why.
    pub because: AppliedReason,
}

stored_names! {
    /// Why a measure is the one that is applied.
    #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
    #[serde(rename_all = "SCREAMING_SNAKE_CASE")]
    pub enum AppliedReason {
        /// It was decided, and needs no confirmation.
        Decided = "DECIDED",
        /// It was decided, and a person confirmed it.
        Confirmed = "CONFIRMED",
        /// A graver measure was decided, and waits for a person.
        Waits = "WAITS",
        /// A graver measure was decided, and a person refused it.
        Refused = "REFUSED",
        /// An exemption limits it.
        Exempted = "EXEMPTED",
        /// An override sets it.
        Overridden = "OVERRIDDEN",
        /// The node is in simulated mode, and applies nothing.
        Simulated = "SIMULATED",
        /// The groups of the customers whose identifier it is allow nothing above it.
        Group = "GROUP",
    }
}

/// A measure that waits for a person.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Proposal {
    /// The measure.
    pub measure: Measure,
    /// Since when it is announced.
    pub since: Time,
}

impl ApplyInputs<'_> {
    /// What is applied at `at`: an override first, then the decision, up to what an exemption and the customers' groups
    /// allow.
    pub fn apply(&self, at: Time) -> Applied {
        self.combine(self.scope.in_force(at), at)
    }

    /// The same without the notice delay: what is announced counts at once.
    pub fn apply_at_once(&self, at: Time) -> Applied {
        self.combine(self.scope.announced(at), at)
    }

    fn combine(&self, in_force: Measure, at: Time) -> Applied {
        self.adjust(self.decided(in_force, at), at)
    }

    fn adjust(&self, decided: Applied, at: Time) -> Applied {
        if let Some(act) = holding(self.local.overriding.as_ref(), decided.measure, at) {
            let measure = act.measure().min(MAX_OVERRIDE);
            return Applied {
                measure,
                because: AppliedReason::Overridden,
            };
        }
        self.limit(decided.measure, at)
            .filter(|limit| limit.measure < decided.measure)
            .unwrap_or(decided)
    }

    /// The greatest measure that an exemption or the customers' groups allow of `decided` at `at`.
    fn limit(&self, decided: Measure, at: Time) -> Option<Applied> {
        let exemption = holding(self.local.exemption.as_ref(), decided, at);
        let exemption = exemption.map(|act| (act.measure(), AppliedReason::Exempted));
        let group = self
            .local
            .group_limit
            .map(|limit| (measure(limit), AppliedReason::Group));
        let limits = exemption.into_iter().chain(group);
        let (measure, because) = limits.min_by_key(|(measure, _)| *measure)?;
        Some(Applied { measure, because })
    }

    /// The measure in force, or the greatest below it that needs no confirmation or has one.
    fn decided(&self, in_force: Measure, at: Time) -> Applied {
        let measure = Measure::ALL
            .iter()
            .copied()
            .rfind(|it| *it <= in_force && !self.needs_person(*it, at));
        let measure = measure.unwrap_or(Measure::None);
        let because = if measure < in_force {
            if self.refusal(in_force, at).is_some() {
                AppliedReason::Refused
            } else {
                AppliedReason::Waits
            }
        } else if self.is_manual(measure, at) {
            AppliedReason::Confirmed
        } else {
            AppliedReason::Decided
        };
        Applied { measure, because }
    }

    /// Whether `measure` needs a confirmation at `at` and has none.
    fn needs_person(&self, measure: Measure, at: Time) -> bool {
        self.is_manual(measure, at) && self.confirmation(measure, at).is_none()
    }

    fn is_braked(&self, measure: Measure) -> bool {
        self.local.braked.is_some() && u32::from(measure.number()) > self.local.while_braked
    }

    fn is_manual(&self, measure: Measure, at: Time) -> bool {
        measure != Measure::None
            && (self.is_braked(measure)
                || self.policies.at(at).confirm_of(measure) == Confirm::Manual)
    }

    /// The confirmation of exactly `measure` that is in force at `at`. It ends when the announced
    /// measure falls below it: then a person must decide again.
    pub fn confirmation(&self, measure: Measure, at: Time) -> Option<&ActRow> {
        let since = self.scope.at_least_since(measure, at)?;
        self.local.confirmations.iter().find(|act| {
            act.measure() == measure
                && act.holds(at)
                && act
                    .announced_since
                    .is_some_and(|seen| since.micros() <= seen)
        })
    }

    /// The refusal of exactly `measure` that is in force at `at`. It ends when another measure is
    /// announced.
    pub fn refusal(&self, measure: Measure, at: Time) -> Option<&ActRow> {
        let latest = self.scope.latest(at)?;
        self.local.refusal.as_ref().filter(|act| {
            act.measure() == measure
                && to(latest) == measure
                && act.holds(at)
                && act.announced_since.is_some_and(|seen| latest.at <= seen)
        })
    }

    /// The announced measure that waits for a person at `at`; none if a person has answered it or
    /// put another measure in force.
    pub fn proposal(&self, at: Time) -> Option<Proposal> {
        let latest = self.scope.latest(at)?;
        let measure = to(latest);
        // The brake may hold a measure that is within the limit.
        let is_braked = |limit: Applied| {
            self.is_braked(limit.measure)
                && limit.measure >= LEAST_BRAKED
                && self.decided(measure, at).measure < limit.measure
        };
        let settled = holding(self.local.overriding.as_ref(), measure, at).is_some()
            || self
                .limit(measure, at)
                .is_some_and(|limit| limit.measure < measure && !is_braked(limit))
            || self.refusal(measure, at).is_some();
        if settled || !self.needs_person(measure, at) {
            return None;
        }
        Time::from_micros(latest.at).map(|since| Proposal { measure, since })
    }

    /// Since when the announced measure is at least `measure`, if the policy requires a person for
    /// `measure`.
    pub fn answerable(&self, measure: Measure, at: Time) -> Option<Time> {
        self.is_manual(measure, at)
            .then(|| self.scope.at_least_since(measure, at))
            .flatten()
    }

    /// When the applied measure next changes after `at`, without further input.
    pub fn until(&self, at: Time) -> Option<Time> {
        let mut later: Vec<Time> = self
            .unordered_instants()
            .filter(|next| *next > at)
            .collect();
        if later.is_empty() {
            return None;
        }
        later.sort_unstable();
        later.dedup();
        let now = self.apply(at).measure;
        later
            .into_iter()
            .find(|next| self.apply(*next).measure != now)
    }

    /// The next instant after `at` at which the result may change.
    pub fn next_change(&self, at: Time) -> Option<Time> {
        let quiet = self.scope.transitions.is_empty() && !self.local.has_acts();
        if quiet {
            return None;
        }
        self.unordered_instants().filter(|next| *next > at).min()
    }

    /// The last instant up to `at` at which the result may have changed.
    pub fn last_change(&self, at: Time) -> Option<Time> {
        self.unordered_instants().filter(|last| *last <= at).max()
    }

    pub(super) fn instants(&self) -> BTreeSet<Time> {
        self.unordered_instants().collect()
    }

    fn unordered_instants(&self) -> impl Iterator<Item = Time> {
        let decision = self.scope.transitions.iter().map(|step| step.at);
        let in_force = self.scope.effective.iter().map(|step| step.at);
        let acts = [&self.local.exemption, &self.local.overriding];
        let acts = acts.into_iter().flatten().filter_map(|act| act.until);
        let times = decision
            .chain(in_force)
            .chain(acts)
            .filter_map(Time::from_micros);
        times.chain(self.policies.switches())
    }
}

fn to(step: &TransitionRow) -> Measure {
    measure(step.to)
}

impl LocalRow {
    /// What the override, the exemption and the group limit make of a measure.
    pub fn adjusted(&self, measure: Measure, policies: &Schedule, at: Time) -> Measure {
        let inputs = ApplyInputs {
            scope: &ScopeRow::default(),
            policies,
            local: self,
        };
        inputs
            .adjust(
                Applied {
                    measure,
                    because: AppliedReason::Decided,
                },
                at,
            )
            .measure
    }
}

/// An exemption or override, if it is in force and does not give way to the decided measure.
fn holding(act: Option<&ActRow>, decided: Measure, at: Time) -> Option<&ActRow> {
    let gives_way =
        |act: &ActRow| act.yields && decided >= LEAST_GUARDED && decided > act.measure();
    act.filter(|act| act.holds(at) && !gives_way(act))
}

#[cfg(test)]
mod tests;
