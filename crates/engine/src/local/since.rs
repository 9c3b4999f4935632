//! Since when a person's measure has applied, under whichever of their tags.
//!
//! Ended manual actions and earlier group limits are not kept, so the past comes from the recorded
//! measures. It is recomputed only where those are not the person's.

use std::borrow::Cow;
use std::collections::BTreeSet;

use interlock_record::{Measure, Time};
use interlock_rules::policy::Schedule;

use super::{ActKind, ApplyInputs, LocalSettings, Mode, Profile, TagRows};
use crate::ledger::rows::{DecisionRow, LocalRow, measure};

impl Profile {
    /// The start of the uninterrupted period in which the measure at `at` has applied; `None` if no
    /// other measure ever did.
    pub fn since(&self, settings: &LocalSettings, policies: &Schedule, at: Time) -> Option<Time> {
        let tags = self.histories(settings, policies, at);
        let applied = |at| tags.iter().map(|tag| tag.applied(at)).max();
        let current = applied(at)?;
        if let Some(since) = self.customer_since(current, at) {
            return Some(since);
        }

        let changes: BTreeSet<_> = tags.iter().flat_map(TagHistory::changes).collect();
        let start = changes
            .range(..=at)
            .rfind(|it| applied(it.just_before()) != Some(current));
        // A stored row may have the end of the last measure, but not the measure.
        let recorded = tags
            .iter()
            .filter_map(|tag| Time::from_micros(tag.recorded?.applied_since?));
        start
            .copied()
            .or_else(|| recorded.filter(|it| *it <= at).max())
    }

    /// The measure that applied at the earlier time `then`, as far as is known at `at`.
    pub fn applied_at(
        &self,
        settings: &LocalSettings,
        policies: &Schedule,
        then: Time,
        at: Time,
    ) -> Measure {
        let tags = self.histories(settings, policies, at);
        let applied = tags.iter().map(|tag| tag.applied(then));
        applied.max().unwrap_or(Measure::None)
    }

    /// The most severe measure that has applied from the earlier time `then` until `at`.
    pub(crate) fn most_severe_since(
        &self,
        settings: &LocalSettings,
        policies: &Schedule,
        then: Time,
        at: Time,
    ) -> Measure {
        let mut most_severe = Measure::None;
        for tag in self.histories(settings, policies, at) {
            let changes = tag
                .changes()
                .into_iter()
                .filter(|it| (then..at).contains(it));
            for instant in changes.chain([then.min(at), at]) {
                most_severe = most_severe.max(tag.applied(instant));
            }
        }
        most_severe
    }

    fn histories<'a>(
        &'a self,
        settings: &LocalSettings,
        policies: &'a Schedule,
        at: Time,
    ) -> Vec<TagHistory<'a>> {
        let history = |rows| {
            let local = self.local(rows, settings);
            let mut tag = TagHistory {
                rows,
                local,
                policies,
                mode: settings.mode,
                recorded: None,
            };
            tag.recorded = tag.rows.decision.as_deref().filter(|row| {
                let due = row.due.and_then(Time::from_micros);
                let last = due.map_or(at, |due| due.just_before().min(at));
                // An action from before a pepper rotation is not stored under the new tag.
                let has_actions = [ActKind::Exemption, ActKind::Override]
                    .into_iter()
                    .all(|kind| {
                        tag.local.slot(kind).0.is_none_or(|act| {
                            act.ended
                                || rows.local.as_ref().and_then(|it| it.slot(kind).0) == Some(act)
                        })
                    });
                has_actions && !self.is_shared(rows) && row.applied_at(last) == tag.applied(last)
            });
            tag
        };

        self.tags.iter().map(history).collect()
    }

    /// Whether the measure recorded under a tag reflects another customer's actions and group limit.
    pub(crate) fn is_shared(&self, rows: &TagRows) -> bool {
        self.documents().next().is_some()
            && rows.references().any(|it| !self.customers.contains_key(it))
    }

    /// The start recorded for an account that has all of the person's decided tags.
    fn customer_since(&self, current: Measure, at: Time) -> Option<Time> {
        let decided = || self.tags.iter().filter(|rows| rows.decision.is_some());
        let accounts = self
            .customers
            .values()
            .filter(|it| decided().all(|rows| it.has(rows.tag)));
        let changes = accounts.filter_map(|it| it.last_change.as_ref());
        let valid = changes.filter(|it| measure(it.measure) == current && it.at <= at.micros());
        valid.filter_map(|it| Time::from_micros(it.at)).min()
    }
}

/// What applied to the person over time because of one tag.
struct TagHistory<'a> {
    rows: &'a TagRows,
    local: Cow<'a, LocalRow>,
    policies: &'a Schedule,
    mode: Mode,
    /// The decision, if its recorded measures are the person's.
    recorded: Option<&'a DecisionRow>,
}

impl TagHistory<'_> {
    fn ground(&self) -> ApplyInputs<'_> {
        ApplyInputs {
            scope: self.rows.scope(),
            policies: self.policies,
            local: &self.local,
        }
    }

    fn applied(&self, at: Time) -> Measure {
        match (self.recorded, self.mode) {
            (Some(row), _) if row.due.is_none_or(|due| at.micros() < due) => row.applied_at(at),
            (_, Mode::Real) => self.ground().apply(at).measure,
            (_, Mode::Simulated) => Measure::None,
        }
    }

    /// The instants at which the measure may change.
    fn changes(&self) -> BTreeSet<Time> {
        let LocalRow {
            exemption,
            overriding,
            confirmations,
            ..
        } = &*self.local;
        let acts = exemption
            .iter()
            .chain(overriding)
            .chain(confirmations)
            .map(|act| act.at);
        let recorded = self
            .recorded
            .into_iter()
            .flat_map(DecisionRow::applied_changes);
        let mut changes = self.ground().instants();
        changes.extend(
            acts.chain(recorded.map(|it| it.at))
                .filter_map(Time::from_micros),
        );
        changes
    }
}
