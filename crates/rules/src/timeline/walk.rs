//! From instant to instant: which measure stands after all that changes at each.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Measure, MemberId, Time};

use super::EvaluationContext;
use super::tally::{Peers, Tally, Threshold};
use super::weigh::{Scales, Weight};
use crate::evidence::Evidence;
use crate::policy::Policy;

/// A change of the measure that the flags trigger.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct FlagTransition {
    pub at: Time,
    pub from: Measure,
    pub to: Measure,
    /// As indices into the evidence's flags, ascending.
    pub because: Vec<usize>,
}

/// What must be looked at again at an instant.
#[derive(Debug, Default)]
pub(super) struct Touched {
    pub flags: Vec<usize>,
    pub everything: bool,
}

/// Where a walk begins: at the beginning of time, or later with the measure that the flags had triggered by then.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Start {
    Beginning,
    After(Time, Measure),
}

/// The transitions after the start.
pub(super) fn transitions(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    start: Start,
) -> Vec<FlagTransition> {
    let scales = Scales::new(setting, evidence);
    let mut walk = Walk {
        scales: &scales,
        groups: Vec::new(),
        weights: vec![Weight::NOTHING; evidence.flags.len()],
        weighty: BTreeSet::new(),
        tally: Tally::default(),
        current: Measure::None,
        transitions: Vec::new(),
    };

    let mut points = breakpoints(&scales);
    match start {
        Start::Beginning => walk.regroup(setting.policies.at(Time::MIN)),
        Start::After(at, announced) => {
            // Nothing changes between breakpoints, so the weights are those after the last one.
            let everything = Touched {
                everything: true,
                ..Touched::default()
            };
            walk.reweigh(setting.policies.at(at), at, &everything);
            walk.current = announced;
            points = points.split_off(&at);
            points.remove(&at);
        }
    }

    for (at, touched) in points {
        walk.step(at, &touched);
    }
    walk.transitions
}

/// Every instant at which anything may change, and what.
pub(super) fn breakpoints(scales: &Scales<'_>) -> BTreeMap<Time, Touched> {
    let Scales {
        setting,
        evidence,
        fates,
    } = scales;
    let mut points: BTreeMap<Time, Touched> = BTreeMap::new();
    for at in setting.policies.switches() {
        points.entry(at).or_default().everything = true;
    }

    for (index, (flag, fate)) in evidence.flags.iter().zip(&fates.flags).enumerate() {
        let mut touch = |at: Option<Time>| {
            // A flag has no weight before its own time. Earlier events are taken into account at that time.
            if let Some(at) = at.filter(|at| *at >= flag.position.time) {
                points.entry(at).or_default().flags.push(index);
            }
        };

        touch(Some(flag.position.time));
        touch(fate.counts_from);
        touch(fate.end);
        // Any of the policies may be in force by the time that the flag reaches these ages.
        for reason in setting
            .policies
            .all()
            .filter_map(|policy| policy.reasons.get(&flag.reason))
        {
            touch(after(flag.observed_at, reason.max_life));
            for step in &reason.decay {
                touch(after(flag.observed_at, step.after));
            }
        }

        for dispute in fates.disputes.covering(flag) {
            touch(Some(dispute.since()));
            touch(Some(dispute.closes_at()));
        }
        for cure in &evidence.cures {
            if cure.position > flag.position {
                touch(Some(cure.position.time));
                touch(cure.withdrawn_at);
            }
        }
    }

    // A receipt changes no flag's weight, but can change whether a rule about peers is met.
    for receipt in &evidence.receipts {
        points.entry(receipt.position.time).or_default();
    }
    points
}

/// The instant `span` after `at`. `None` if it is out of range, and so is never reached.
fn after(at: Time, span: interlock_record::Span) -> Option<Time> {
    Time::from_micros(at.micros() + span.micros())
}

struct Walk<'a> {
    scales: &'a Scales<'a>,
    /// The group of each flag's issuer under the policy of the moment.
    groups: Vec<MemberId>,
    weights: Vec<Weight>,
    /// The flags that have points.
    weighty: BTreeSet<usize>,
    tally: Tally,
    current: Measure,
    transitions: Vec<FlagTransition>,
}

impl Walk<'_> {
    fn step(&mut self, at: Time, touched: &Touched) {
        let policy = self.scales.setting.policies.at(at);
        let before = self.reweigh(policy, at, touched);
        let peers = Peers::at(self.scales, policy, at);

        let entered =
            |measure: &Measure| self.tally.meets(policy, *measure, &peers, Threshold::Enter);
        let up = above(Measure::None)
            .rev()
            .find(entered)
            .unwrap_or(Measure::None);

        let next = if up >= self.current {
            up
        } else {
            let lost: Vec<(Measure, Measure)> = before
                .iter()
                .filter_map(|(index, weight)| self.scales.lost(*index, weight, at))
                .collect();
            let stands = |measure: &Measure| {
                !lost
                    .iter()
                    .any(|(above, top)| above < measure && measure <= top)
                    && self.tally.meets(policy, *measure, &peers, Threshold::Keep)
            };
            above(up)
                .rev()
                .skip_while(|measure| *measure > self.current)
                .find(stands)
                .unwrap_or(up)
        };

        if next != self.current {
            let because = self.because(&before, next);
            self.transitions.push(FlagTransition {
                at,
                from: self.current,
                to: next,
                because,
            });
            self.current = next;
        }
    }

    /// Weighs what was touched again; returns what it weighed before.
    fn reweigh(&mut self, policy: &Policy, at: Time, touched: &Touched) -> Vec<(usize, Weight)> {
        let mut indices = touched.flags.clone();
        if touched.everything {
            indices = (0..self.weights.len()).collect();
            self.regroup(policy);
        }
        // Ascending, since breakpoints visits flags in order; a flag may be touched twice.
        indices.dedup();
        let mut before = Vec::with_capacity(indices.len());
        for index in indices {
            let weight = self.scales.weigh(index, at);
            let old = std::mem::replace(&mut self.weights[index], weight);
            if weight.points > 0 {
                self.weighty.insert(index);
            } else {
                self.weighty.remove(&index);
            }
            if (old.top, old.points) != (weight.top, weight.points) {
                let flag = &self.scales.evidence.flags[index];
                self.tally.remove(self.groups[index], flag, &old);
                self.tally.add(self.groups[index], flag, &weight);
            }
            before.push((index, old));
        }
        before
    }

    /// Forms the groups of `policy` and adds everything up anew.
    fn regroup(&mut self, policy: &Policy) {
        let flags = &self.scales.evidence.flags;
        self.groups = flags
            .iter()
            .map(|flag| policy.group_of(flag.position.member))
            .collect();
        self.tally = Tally::default();
        for ((group, flag), weight) in self.groups.iter().zip(flags).zip(&self.weights) {
            self.tally.add(*group, flag, weight);
        }
    }

    fn because(&self, before: &[(usize, Weight)], next: Measure) -> Vec<usize> {
        if next > self.current {
            let supports = |index: &usize| self.weights[*index].for_measure(next) > 0;
            self.weighty.iter().copied().filter(supports).collect()
        } else {
            let from = self.current;
            let faded = before.iter().filter(|(index, old)| {
                old.for_measure(from) > self.weights[*index].for_measure(from)
            });
            faded.map(|(index, _)| *index).collect()
        }
    }
}

/// The measures above `measure`, ascending.
fn above(measure: Measure) -> impl DoubleEndedIterator<Item = Measure> {
    Measure::ALL
        .iter()
        .copied()
        .filter(move |other| *other > measure)
}
