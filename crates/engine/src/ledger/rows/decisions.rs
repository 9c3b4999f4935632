//! Decisions on a subject as rows, and their measures at an instant.

pub(super) mod compact;

use interlock_record::{Measure, Time};
use prost::Message;

/// The decision on a subject. Subjects on which nothing was ever decided have no row.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct DecisionRow {
    /// The consortium's decision.
    #[prost(message, optional, tag = "1")]
    pub consortium: Option<ScopeRow>,
    /// This member's own, where it differs.
    #[prost(message, optional, tag = "2")]
    pub own: Option<ScopeRow>,
    /// When to decide again, µs, if ever.
    #[prost(sint64, optional, tag = "3")]
    pub due: Option<i64>,
    /// The measure that this member applies, as journaled last.
    #[prost(uint32, tag = "20")]
    pub applied: u32,
    /// Since when it applies that measure, µs; none: it never applied any other.
    #[prost(sint64, optional, tag = "21")]
    pub applied_since: Option<i64>,
    /// The times at which protection by victim markers alternately begins and ends, µs.
    #[prost(sint64, repeated, tag = "60")]
    pub protection: Vec<i64>,
    /// The last measures that this member applied before `applied`, the oldest first.
    #[prost(message, repeated, tag = "61")]
    pub applied_before: Vec<EffectiveRow>,
}

impl DecisionRow {
    /// The most entries of `applied_before`.
    const MAX_APPLIED_BEFORE: usize = 8;

    /// The recorded changes of the applied measure, the oldest first.
    pub fn applied_changes(&self) -> impl DoubleEndedIterator<Item = EffectiveRow> {
        let current = self.applied_since.map(|at| EffectiveRow {
            at,
            measure: self.applied,
        });
        self.applied_before.iter().copied().chain(current)
    }

    /// The measure recorded for `at`; NONE before the first recorded change.
    pub fn applied_at(&self, at: Time) -> Measure {
        let change = self
            .applied_changes()
            .rfind(|change| change.at <= at.micros());
        change.map_or(Measure::None, |change| measure(change.measure))
    }

    /// The `applied_before` of the row that replaces this one and applies `next`.
    pub(crate) fn history_before(&self, next: Measure) -> Vec<EffectiveRow> {
        if next == measure(self.applied) {
            return self.applied_before.clone();
        }
        let is_full = self.applied_before.len() >= Self::MAX_APPLIED_BEFORE;
        self.applied_changes().skip(is_full.into()).collect()
    }

    /// Whether a victim marker counts at `at`.
    pub fn is_protected(&self, at: Time) -> bool {
        self.protection
            .partition_point(|change| *change <= at.micros())
            % 2
            == 1
    }

    /// Whether the row can be omitted: nothing was decided or applied, and nothing will be.
    pub(crate) fn is_blank(&self) -> bool {
        let nothing = |scope: &ScopeRow| scope.is_empty() && scope.journaled_measure == 0;
        self.consortium.as_ref().is_none_or(nothing)
            && self.own.is_none()
            && self.due.is_none()
            && self.protection.is_empty()
            && (self.applied, self.applied_since) == (0, None)
    }
}

/// One decision over time.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ScopeRow {
    /// All changes of the announced measure, past and planned.
    #[prost(message, repeated, tag = "1")]
    pub transitions: Vec<TransitionRow>,
    /// All changes of the measure in force, past and planned.
    #[prost(message, repeated, tag = "2")]
    pub effective: Vec<EffectiveRow>,
    /// The effective measure that was journaled last.
    #[prost(uint32, tag = "3")]
    pub journaled_measure: u32,
    /// Up to when all changes are journaled, µs.
    #[prost(sint64, tag = "4")]
    pub journaled_through: i64,
    /// What came before these changes, if it is in rows of its own.
    #[prost(message, optional, tag = "5")]
    pub earlier: Option<EarlierRow>,
}

/// The changes before those in a [`ScopeRow`]. [`decision_of`](crate::ledger::decision_of) reads them.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct EarlierRow {
    /// The numbers of their rows, in order of time.
    #[prost(uint32, repeated, tag = "1")]
    pub rows: Vec<u32>,
    /// For each measure that had been announced without a break, or a graver one: since when.
    #[prost(message, repeated, tag = "2")]
    pub at_least: Vec<EffectiveRow>,
}

/// A change of the announced measure.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct TransitionRow {
    /// When, µs.
    #[prost(sint64, tag = "1")]
    pub at: i64,
    /// The measure before.
    #[prost(uint32, tag = "2")]
    pub from: u32,
    /// The measure from then on.
    #[prost(uint32, tag = "3")]
    pub to: u32,
    /// The flags that caused it.
    #[prost(bytes = "vec", repeated, tag = "4")]
    pub because: Vec<Vec<u8>>,
    /// The number of its journal entry; 0: none yet.
    #[prost(uint64, tag = "5")]
    pub number: u64,
    /// The applications and loans that caused it. Answers count them and do not name them.
    #[prost(bytes = "vec", repeated, tag = "6")]
    pub activities: Vec<Vec<u8>>,
}

/// A change of the measure in force.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct EffectiveRow {
    /// When, µs.
    #[prost(sint64, tag = "1")]
    pub at: i64,
    /// The measure from then on.
    #[prost(uint32, tag = "2")]
    pub measure: u32,
}

impl ScopeRow {
    /// Whether nothing was ever decided, and nothing will be.
    pub(crate) const fn is_empty(&self) -> bool {
        self.transitions.is_empty() && self.effective.is_empty()
    }

    /// The measure announced at `at`.
    pub fn announced(&self, at: Time) -> Measure {
        self.latest(at)
            .map_or(Measure::None, |step| measure(step.to))
    }

    /// Since when the announced measure has been `least` or graver without a break, if it is at `at`.
    pub fn at_least_since(&self, least: Measure, at: Time) -> Option<Time> {
        let mut since = self.earlier.as_ref().and_then(|earlier| {
            let earlier = earlier
                .at_least
                .iter()
                .find(|row| measure(row.measure) == least);
            earlier.map(|row| row.at)
        });
        for step in self
            .transitions
            .iter()
            .take_while(|step| step.at <= at.micros())
        {
            since = (measure(step.to) >= least).then(|| since.unwrap_or(step.at));
        }
        since.and_then(Time::from_micros)
    }

    /// The last change of the announced measure up to `at`.
    pub fn latest(&self, at: Time) -> Option<&TransitionRow> {
        self.transitions.iter().rfind(|step| step.at <= at.micros())
    }

    /// The measure in force at `at`.
    pub fn in_force(&self, at: Time) -> Measure {
        let step = self.effective.iter().rfind(|step| step.at <= at.micros());
        step.map_or(Measure::None, |step| measure(step.measure))
    }

    /// When the announced measure next changes after `at`.
    pub fn until(&self, at: Time) -> Option<Time> {
        let step = self.transitions.iter().find(|step| step.at > at.micros());
        step.and_then(|step| Time::from_micros(step.at))
    }

    /// When the measure in force next changes after `at`.
    pub fn effective_until(&self, at: Time) -> Option<Time> {
        let step = self.effective.iter().find(|step| step.at > at.micros());
        step.and_then(|step| Time::from_micros(step.at))
    }
}

/// The measure with this number in a row. Rows never have an unknown number.
pub fn measure(number: u32) -> Measure {
    Measure::from_number(number).unwrap_or(Measure::None)
}
