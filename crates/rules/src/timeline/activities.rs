//! Borrowing from many lenders at once: which measure a subject's activities trigger, and when.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{ActivityKind, Measure, MemberId, Outcome, Span, Time};

use super::EvaluationContext;
use crate::evidence::{Activity, Evidence};
use crate::policy::{ActivityRule, Policy, Schedule};

/// Who counts as one lender.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Lender<'a> {
    /// A group of members.
    Group(MemberId),
    /// Whoever was reached at once, through a marketplace.
    Journey(&'a str),
}

/// The lenders behind a changing set of activities.
#[derive(Default)]
struct LenderCount<'a> {
    /// The number of activities per lender, where a journey is one lender.
    lenders: BTreeMap<Lender<'a>, u64>,
    /// The number of activities per group of issuers.
    groups: BTreeMap<MemberId, u64>,
}

impl<'a> LenderCount<'a> {
    fn add(&mut self, activity: &'a Activity, policy: &Policy) {
        *self.lenders.entry(lender(activity, policy)).or_default() += 1;
        *self
            .groups
            .entry(policy.group_of(activity.position.member))
            .or_default() += 1;
    }

    fn remove(&mut self, activity: &'a Activity, policy: &Policy) {
        decrement(&mut self.lenders, &lender(activity, policy));
        decrement(&mut self.groups, &policy.group_of(activity.position.member));
    }

    fn get(&self, policy: &Policy) -> u64 {
        let lenders = self.lenders.len() as u64;
        let groups = self.groups.len() as u64;
        if policy.counts_lender_once() {
            lenders.min(groups)
        } else {
            lenders
        }
    }
}

fn decrement<K: Ord>(counts: &mut BTreeMap<K, u64>, key: &K) {
    match counts.get_mut(key) {
        Some(count) if *count > 1 => *count -= 1,
        _ => _ = counts.remove(key),
    }
}

/// The activities of a subject, and when each ends.
#[derive(Debug)]
pub(super) struct Activities<'a> {
    setting: &'a EvaluationContext<'a>,
    known: &'a [Activity],
    ends: Vec<Option<Time>>,
}

/// The state of one rule at an instant.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ActivityAccount {
    /// The rule.
    pub rule: ActivityRule,
    /// How many lenders were counted.
    pub lenders: u64,
    /// Until when the rule stays met if nothing more comes; none: it is not met.
    pub until: Option<Time>,
}

/// How many lenders have seen a subject.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ActivityCounts {
    /// At how many it has applied within that time.
    pub lenders: u64,
    /// Within which time.
    pub within: Span,
    /// How many of its loans are running.
    pub loans: u64,
}

/// Within which time applications are told, where the policy has no rule about them.
const TOLD_WITHIN: Span = Span::from_days(7);

impl<'a> Activities<'a> {
    pub(super) fn new(setting: &'a EvaluationContext<'a>, evidence: &'a Evidence) -> Self {
        let known = &evidence.activities;
        let ends = known
            .iter()
            .map(|activity| end(setting.policies, activity))
            .collect();
        Self {
            setting,
            known,
            ends,
        }
    }

    /// Every change of the measure that the activities trigger, in order of time.
    pub(super) fn steps(&self) -> Vec<(Time, Measure)> {
        let mut changes: BTreeMap<Time, Vec<(usize, bool)>> = BTreeMap::new();
        let mut measures = Vec::new();
        for (policy, from, until) in self.setting.policies.periods() {
            // Most borrowers have fewer activities than any rule needs lenders.
            let rules = policy.activities.iter();
            for rule in rules.filter(|rule| rule.lenders <= self.known.len() as u64) {
                let number = measures.len();
                measures.push(rule.measure);
                for (at, met) in self.met(rule, policy, (from, until)) {
                    changes.entry(at).or_default().push((number, met));
                }
            }
        }

        let mut met: BTreeSet<(Measure, usize)> = BTreeSet::new();
        let mut steps: Vec<(Time, Measure)> = Vec::new();
        for (at, changes) in changes {
            for (number, is_met) in changes {
                let rule = (measures[number], number);
                _ = if is_met {
                    met.insert(rule)
                } else {
                    met.remove(&rule)
                };
            }

            let measure = met.last().map_or(Measure::None, |(measure, _)| *measure);
            if steps.last().map_or(Measure::None, |(_, last)| *last) != measure {
                steps.push((at, measure));
            }
        }
        steps
    }

    /// When a rule is met, and when no longer, within the time of its policy.
    fn met(
        &self,
        rule: &ActivityRule,
        policy: &Policy,
        (from, until): (Time, Option<Time>),
    ) -> Vec<(Time, bool)> {
        let mut changes: BTreeMap<Time, Vec<(&Activity, bool)>> = BTreeMap::new();
        for (index, activity) in self.known.iter().enumerate() {
            if !suits(activity, rule, policy) {
                continue;
            }
            let begin = activity.position.time.max(from);
            let end = self
                .counts_until(index, rule)
                .into_iter()
                .chain(until)
                .min();
            if end.is_none_or(|end| begin < end) {
                changes.entry(begin).or_default().push((activity, true));
                if let Some(end) = end {
                    changes.entry(end).or_default().push((activity, false));
                }
            }
        }

        let mut lenders = LenderCount::default();
        let mut is_met = false;
        let mut found = Vec::new();
        for (at, changes) in changes {
            for (activity, begins) in changes {
                if begins {
                    lenders.add(activity, policy);
                } else {
                    lenders.remove(activity, policy);
                }
            }

            if is_met != (lenders.get(policy) >= rule.lenders) {
                is_met = !is_met;
                found.push((at, is_met));
            }
        }
        found
    }

    /// Until when an activity counts for a rule, whatever the policy is then; none: for ever.
    fn counts_until(&self, index: usize, rule: &ActivityRule) -> Option<Time> {
        let observed_at = self.known[index].observed_at.micros();
        let old = Time::from_micros(observed_at + rule.within.micros());
        old.into_iter().chain(self.ends[index]).min()
    }

    /// The activities that rules of at least `measure` count at `at`, where they are met.
    pub(super) fn counted(&self, at: Time, measure: Measure) -> BTreeSet<usize> {
        let policy = self.setting.policies.at(at);
        let rules = policy
            .activities
            .iter()
            .filter(|rule| rule.measure >= measure);
        let counted = rules.map(|rule| self.counted_by(rule, policy, at));
        let met = counted.filter(|(lenders, rule, _)| *lenders >= rule.lenders);
        met.flat_map(|(.., counted)| counted).collect()
    }

    /// How many lenders a rule counts at `at`, and by which activities.
    fn counted_by(
        &self,
        rule: &ActivityRule,
        policy: &Policy,
        at: Time,
    ) -> (u64, ActivityRule, Vec<usize>) {
        let counts = |index: &usize| {
            let activity = &self.known[*index];
            suits(activity, rule, policy)
                && activity.position.time <= at
                && self.counts_until(*index, rule).is_none_or(|end| at < end)
        };
        let counted: Vec<usize> = (0..self.known.len()).filter(counts).collect();
        let mut lenders = LenderCount::default();
        for index in &counted {
            lenders.add(&self.known[*index], policy);
        }
        (lenders.get(policy), *rule, counted)
    }

    /// The state of every rule of the policy at `at`.
    pub(super) fn accounts(&self, at: Time) -> Vec<ActivityAccount> {
        let policy = self.setting.policies.at(at);
        let accounts = policy.activities.iter().map(|rule| {
            let (lenders, _, mut counted) = self.counted_by(rule, policy, at);
            // The rule stays met as long as the longest-lived activities suffice.
            let end = |index: usize| self.counts_until(index, rule).unwrap_or(Time::MAX);
            counted.sort_by_key(|index| end(*index));
            let mut remaining = LenderCount::default();
            let last_needed = counted.into_iter().rfind(|index| {
                remaining.add(&self.known[*index], policy);
                remaining.get(policy) >= rule.lenders
            });
            ActivityAccount {
                rule: *rule,
                lenders,
                until: last_needed.map(end),
            }
        });
        accounts.collect()
    }

    /// How many lenders have seen the subject.
    pub(super) fn counts(&self, at: Time) -> ActivityCounts {
        let policy = self.setting.policies.at(at);
        let applied = policy
            .activities
            .iter()
            .filter(|rule| rule.kind == ActivityKind::Applied);
        let within = applied.map(|rule| rule.within).max().unwrap_or(TOLD_WITHIN);
        let counted = |kind, within| {
            // Any measure will do.
            let rule = ActivityRule {
                kind,
                within,
                lenders: 0,
                measure: Measure::None,
            };
            let (lenders, _, counted) = self.counted_by(&rule, policy, at);
            (lenders, counted.len() as u64)
        };
        let (lenders, _) = counted(ActivityKind::Applied, within);
        let (_, loans) = counted(ActivityKind::Granted, Span::MAX);
        ActivityCounts {
            lenders,
            within,
            loans,
        }
    }

    /// The lenders with an activity observed `within` this time, including ones that have ended since.
    pub(super) fn lenders_within(&self, kind: ActivityKind, within: Span, at: Time) -> u64 {
        let policies = self.setting.policies;
        let policy = policies.at(at);
        let mut lenders = LenderCount::default();
        for activity in self.known.iter().filter(|it| it.kind == kind) {
            let untrue_from = [disproved_at(policies, activity), activity.retracted_at];
            if activity.position.time <= at
                && at.since(activity.observed_at) < within
                && policy.trust_in(activity.position.member) > 0
                && untrue_from.into_iter().flatten().all(|from| at < from)
            {
                lenders.add(activity, policy);
            }
        }
        lenders.lenders.len().min(lenders.groups.len()) as u64
    }

    /// For each activity, whether it counts neither at `at` nor later, whatever is said after `at`.
    pub(super) fn over_at(&self, at: Time) -> Vec<bool> {
        let is_over = |(activity, end): (&Activity, &Option<Time>)| {
            let age = at.since(activity.observed_at);
            let longest = self
                .setting
                .policies
                .from(at)
                .flat_map(|policy| &policy.activities);
            let longest = longest
                .filter(|rule| rule.kind == activity.kind)
                .map(|rule| rule.within);
            end.is_some_and(|end| end <= at) || age >= longest.max().unwrap_or(Span::ZERO)
        };
        self.known.iter().zip(&self.ends).map(is_over).collect()
    }
}

/// Whether a rule counts an activity of this kind and origin.
fn suits(activity: &Activity, rule: &ActivityRule, policy: &Policy) -> bool {
    activity.kind == rule.kind
        && policy.trust_in(activity.position.member) > 0
        && rule.covers(activity.id_type, policy)
}

fn lender<'a>(activity: &'a Activity, policy: &Policy) -> Lender<'a> {
    match &activity.journey {
        Some(journey) => Lender::Journey(journey),
        None => Lender::Group(policy.group_of(activity.position.member)),
    }
}

/// When an activity ends: withdrawn, or settled by a dispute.
fn end(policies: &Schedule, activity: &Activity) -> Option<Time> {
    disproved_at(policies, activity)
        .into_iter()
        .chain(activity.withdrawn_at)
        .min()
}

/// When a dispute ends an activity, or will unless it is answered.
pub fn disproved_at(policies: &Schedule, activity: &Activity) -> Option<Time> {
    match dispute_of(policies, activity)? {
        ActivityDispute {
            answer: Some((at, Outcome::Upheld | Outcome::Corrected)),
            ..
        } => Some(at),
        ActivityDispute {
            answer: None,
            deadline,
            ..
        } => Some(deadline),
        ActivityDispute { .. } => None,
    }
}

/// How many lenders have seen a subject at `at`.
pub fn activity_counts(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    at: Time,
) -> ActivityCounts {
    Activities::new(setting, evidence).counts(at)
}

/// The state of each activity rule at `at`.
pub fn activity_accounts(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    at: Time,
) -> Vec<ActivityAccount> {
    Activities::new(setting, evidence).accounts(at)
}

/// The dispute that settles an activity permanently.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ActivityDispute {
    /// Since when it is open.
    pub since: Time,
    /// When the activity ends unless it is answered before.
    pub deadline: Time,
    /// The answer, if it came in time.
    pub answer: Option<(Time, Outcome)>,
}

/// The dispute of an activity, if there is one that counts: the first.
pub fn dispute_of(policies: &Schedule, activity: &Activity) -> Option<ActivityDispute> {
    let may = |by: MemberId, at: Time| policies.at(at).may_dispute(by, activity.position.member);
    let first = activity
        .disputes
        .iter()
        .filter(|at| may(at.member, at.time))
        .min()?;
    let deadline = first.time.plus(policies.at(first.time).dispute_deadline);
    let answers = activity
        .answers
        .iter()
        .filter(|(at, _)| at > first && at.time < deadline);
    let answer = answers
        .min_by_key(|(at, _)| at)
        .map(|(at, outcome)| (at.time, *outcome));
    Some(ActivityDispute {
        since: first.time,
        deadline,
        answer,
    })
}

/// Whether a dispute of the activity by `member` would open at `at`.
pub fn may_dispute_activity(
    policies: &Schedule,
    member: MemberId,
    activity: &Activity,
    at: Time,
) -> bool {
    activity.withdrawn_at.is_none_or(|end| at < end)
        && policies
            .at(at)
            .may_dispute(member, activity.position.member)
        && dispute_of(policies, activity).is_none()
}
