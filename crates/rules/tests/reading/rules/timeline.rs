//! All changes of the announced measure, and what follows from them.

use std::collections::{BTreeMap, BTreeSet};

use super::Subject;
use crate::instant::Time;
use crate::policy::Measure;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Transition {
    pub(crate) at: Time,
    pub(crate) from: Measure,
    pub(crate) to: Measure,
    pub(crate) because: Vec<String>,
}

pub(crate) struct Timeline<'a> {
    subject: Subject<'a>,
    pub(crate) transitions: Vec<Transition>,
}

impl<'a> Subject<'a> {
    pub(crate) fn timeline(self) -> Timeline<'a> {
        let mut transitions = Vec::new();
        let (mut flagged, mut announced) = (Measure::None, Measure::None);
        for at in self.breakpoints() {
            let next = self.next(flagged, at);
            let to = next.max(self.measure_of_activity(at));
            if to > announced {
                let because = self.because_up(next, to, at);
                transitions.push(Transition {
                    at,
                    from: announced,
                    to,
                    because,
                });
            } else if to < announced {
                let because = self.because_down(flagged, announced, at);
                transitions.push(Transition {
                    at,
                    from: announced,
                    to,
                    because,
                });
            }
            (flagged, announced) = (next, to);
        }
        Timeline {
            subject: self,
            transitions,
        }
    }

    /// Every instant at which something changes or may change.
    pub(crate) fn breakpoints(&self) -> BTreeSet<Time> {
        let mut all: BTreeSet<Time> = self.policies[1..].iter().map(|(from, _)| *from).collect();
        let policies = || self.policies.iter().map(|(_, policy)| policy);
        for flag in self.flags() {
            all.insert(flag.time);
            all.extend(flag.expires_at);
            all.extend(self.taken_back(flag));
            for objection in self.objections(flag) {
                all.extend([objection.opened.time, objection.closed]);
            }
            for reason in policies().filter_map(|policy| policy.reason.get(&flag.reason)) {
                all.insert(flag.observed_at() + reason.max_life);
                all.extend(
                    reason
                        .decay
                        .iter()
                        .map(|step| flag.observed_at() + step.after),
                );
            }
        }
        for activity in self.activities() {
            all.insert(activity.time);
            all.extend(self.ends(activity));
            let entries = policies().flat_map(|policy| &policy.activity);
            all.extend(entries.map(|entry| activity.observed_at() + entry.within));
        }
        all.extend(self.evidence.releases.iter().map(|release| release.time));
        all.extend(
            self.evidence
                .withdrawals
                .iter()
                .map(|withdrawal| withdrawal.time),
        );
        all.extend(self.evidence.cures.iter().map(|cure| cure.time));
        all.extend(self.evidence.receipts.iter().map(|receipt| receipt.time));
        all
    }

    /// Why the measure rises to `to`, where the flags alone give `flagged`.
    fn because_up(&self, flagged: Measure, to: Measure, t: Time) -> Vec<String> {
        let mut because = BTreeMap::new();
        if flagged >= to {
            let flags = self.flags().filter(|flag| self.supports(flag, to, t));
            because.extend(flags.map(|flag| (flag.order, flag.id.clone())));
        }
        let activities = self.counted_for(to, t).into_iter();
        because.extend(activities.map(|activity| (activity.order, activity.id.clone())));
        because.into_values().collect()
    }

    /// Why the measure falls from `from`, where the flags alone gave `flagged` just before.
    fn because_down(&self, flagged: Measure, from: Measure, t: Time) -> Vec<String> {
        let before = t.just_before();
        let mut because = BTreeMap::new();
        if flagged >= from {
            let flags = self.flags().filter(|flag| {
                self.supports(flag, from, before)
                    && (!self.supports(flag, from, t)
                        || self.points(flag, t) < self.points(flag, before))
            });
            because.extend(flags.map(|flag| (flag.order, flag.id.clone())));
        }
        let activities = self.counted_for(from, before).into_iter();
        because.extend(activities.map(|activity| (activity.order, activity.id.clone())));
        because.into_values().collect()
    }
}

impl Timeline<'_> {
    pub(crate) fn announced(&self, t: Time) -> Measure {
        let last = self
            .transitions
            .iter()
            .rfind(|transition| transition.at <= t);
        last.map_or(Measure::None, |transition| transition.to)
    }

    /// The least measure announced from the notice delay before `t` to `t`.
    pub(crate) fn effective(&self, t: Time) -> Measure {
        let from = t - self.subject.policy(t).notice_delay;
        let within = self
            .transitions
            .iter()
            .filter(|it| from < it.at && it.at <= t);
        within
            .map(|transition| transition.to)
            .fold(self.announced(from), Measure::min)
    }

    /// When the announced measure next changes.
    pub(crate) fn until(&self, t: Time) -> Option<Time> {
        self.transitions
            .iter()
            .find(|transition| transition.at > t)
            .map(|next| next.at)
    }
}
