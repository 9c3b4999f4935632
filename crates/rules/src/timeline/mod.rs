//! The engine: `timeline(setting, evidence)`, a pure function that says which measure is announced
//! when, for the whole past and, if nothing more comes, the whole future.
//!
//! `reach` sees at a glance where nothing can come of the flags; `fate` finds out when each flag begins,
//! ends and is disputed; `weigh` what it weighs at an instant; `tally` adds up and asks the rules; `walk` goes
//! from instant to instant; `activities` counts lenders; `combine` puts the two together.
//! `attributes` summarises the same evidence for scorecards.

mod activities;
mod attributes;
mod combine;
mod disputes;
mod explain;
mod fate;
mod periods;
mod reach;
mod tally;
mod walk;
mod weigh;

use std::collections::BTreeSet;

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{Measure, MemberId, Time};

pub use activities::{
    ActivityAccount, ActivityCounts, ActivityDispute, activity_accounts, activity_counts,
    disproved_at, dispute_of, may_dispute_activity,
};
pub use attributes::{
    Attributes, Coverage, LenderWindow, OverdueWindow, attributes, moot_dispute, scored_arrears,
};
pub use disputes::{
    ClosedDispute, DisputeScope, DisputeState, Disputes, FlagDispute, closed_disputes,
    dispute_state,
};
pub use explain::{Explanation, FlagScore, MeasureScore, RuleEvaluation, explain};
pub use periods::{Period, periods, protection};
pub use tally::{MeasureTotals, entered, peer_permille};
pub use weigh::{Factors, FlagStatus, cured_at};

use crate::charter::Charters;
use crate::evidence::{Evidence, Ids};
use crate::policy::Schedule;
use activities::Activities;
use fate::{Fates, is_over};
use walk::Start;

/// What an evaluation rests on beside the evidence.
#[derive(Debug, Clone)]
pub struct EvaluationContext<'a> {
    /// The policies over time.
    pub policies: &'a Schedule,
    /// The members of the consortium.
    pub members: &'a BTreeSet<MemberId>,
    /// Who asks.
    pub view: Perspective,
}

impl<'a> EvaluationContext<'a> {
    /// The consortium's view of evidence under these charters.
    pub const fn consortium(charters: &'a Charters) -> Self {
        let policies = charters.policies();
        let members = charters.member_ids();
        Self {
            policies,
            members,
            view: Perspective::Consortium,
        }
    }

    /// One member's view, under policies that may include its own settings.
    pub const fn member(member: MemberId, policies: &'a Schedule, charters: &'a Charters) -> Self {
        Self {
            policies,
            members: charters.member_ids(),
            view: Perspective::Member(member),
        }
    }
}

/// Who asks for a decision.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Perspective {
    /// The consortium: the answer is the same at every member.
    Consortium,
    /// One member: flags of its own that do not propagate count too, and it is not its own peer.
    Member(MemberId),
}

/// A change of the announced measure.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Transition {
    /// When.
    pub at: Time,
    /// The measure before.
    pub from: Measure,
    /// The measure from then on.
    pub to: Measure,
    /// The flags that brought it about, as indices into [`Evidence::flags`], ascending.
    pub because: Vec<usize>,
    /// The activities that brought it about, as indices into [`Evidence::activities`], ascending.
    pub activities: Vec<usize>,
}

impl Transition {
    /// The ids of everything that brought it about, in the order of statements.
    pub fn named<'a, T>(&self, evidence: &Evidence, ids: &'a Ids<T>) -> Vec<&'a T> {
        let flags = self.because.iter();
        let flags = flags.map(|index| (evidence.flags[*index].position, &ids.flags[*index]));
        let activities = self.activities.iter().map(|index| {
            (
                evidence.activities[*index].position,
                &ids.activities[*index],
            )
        });
        let mut named: Vec<_> = flags.chain(activities).collect();
        named.sort_by_key(|(position, _)| *position);
        named.into_iter().map(|(_, id)| id).collect()
    }
}

/// All changes of the announced measure of one subject, past and planned, in order of time.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Timeline {
    /// The changes.
    pub transitions: Vec<Transition>,
}

/// The timeline of one subject: the same for the same evidence, however it came.
pub fn timeline(setting: &EvaluationContext<'_>, evidence: &Evidence) -> Timeline {
    let flags = if reach::can_announce(setting.policies, evidence) {
        walk::transitions(setting, evidence, Start::Beginning)
    } else {
        Vec::new()
    };
    Timeline {
        transitions: combine::combine(setting, evidence, (None, Measure::None), flags),
    }
}

/// What [`timeline`] says of the time after `at`, where the flags had brought about `flags` by then. Flags and
/// activities for which [`over_at`] is true may be missing in the evidence, or end at `at` there.
pub fn timeline_after(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    (at, flags): (Time, Measure),
) -> Timeline {
    let later = walk::transitions(setting, evidence, Start::After(at, flags));
    Timeline {
        transitions: combine::combine(setting, evidence, (Some(at), flags), later),
    }
}

/// The measure that the flags alone have brought about at `at`; `known` says the same of an earlier time, from which
/// it goes on as [`timeline_after`] does.
pub fn flags_at(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    known: Option<(Time, Measure)>,
    at: Time,
) -> Measure {
    let start = known.map_or(Start::Beginning, |(at, flags)| Start::After(at, flags));
    let transitions = walk::transitions(setting, evidence, start);
    let last = transitions
        .iter()
        .rev()
        .find(|step| step.at <= at)
        .map(|step| step.to);
    last.or(known.map(|(_, flags)| flags))
        .unwrap_or(Measure::None)
}

/// For each flag, whether it is live neither at `at` nor later, whatever is said after `at`; then the same for each
/// activity.
pub fn over_at(setting: &EvaluationContext<'_>, evidence: &Evidence, at: Time) -> Ids<bool> {
    let fates = Fates::of(setting, evidence);
    let flags = evidence.flags.iter().zip(&fates.flags);
    let flags = flags
        .map(|(flag, fate)| is_over(setting.policies, flag, fate, at))
        .collect();
    Ids {
        flags,
        activities: Activities::new(setting, evidence).over_at(at),
    }
}

/// When a flag that is live at `at` ends if nothing more is said; none: never.
pub fn planned_end(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    index: usize,
    at: Time,
) -> Option<Time> {
    let flag = &evidence.flags[index];
    let outlived = setting
        .policies
        .periods()
        .filter_map(|(policy, from, until)| {
            let end = flag
                .observed_at
                .plus(policy.reasons.get(&flag.reason)?.max_life)
                .max(from);
            until.is_none_or(|until| end.max(at) < until).then_some(end)
        });
    outlived
        .chain(Fates::of(setting, evidence).flags[index].end)
        .min()
}

impl Timeline {
    /// The measure announced at `at`.
    pub fn announced(&self, at: Time) -> Measure {
        let next = self
            .transitions
            .partition_point(|transition| transition.at <= at);
        if next == 0 {
            Measure::None
        } else {
            self.transitions[next - 1].to
        }
    }

    /// The measure in force at `at`: the least announced within the notice delay before it.
    pub fn effective(&self, policies: &Schedule, at: Time) -> Measure {
        in_force(&self.steps(), policies, at)
    }

    /// When the announced measure next changes after `at`.
    pub fn until(&self, at: Time) -> Option<Time> {
        let next = self
            .transitions
            .partition_point(|transition| transition.at <= at);
        self.transitions.get(next).map(|transition| transition.at)
    }

    /// Every change of the measure in force, in order of time: when, and to what.
    pub fn effective_changes(&self, policies: &Schedule) -> Vec<(Time, Measure)> {
        effective_changes(&self.steps(), policies, None)
    }

    fn steps(&self) -> Vec<(Time, Measure)> {
        self.transitions
            .iter()
            .map(|step| (step.at, step.to))
            .collect()
    }
}

/// The changes of the measure in force that follow from `steps`, the changes of the announced measure;
/// with `after`, only those later than that. Then steps that are older than it by the longest notice
/// delay may be missing, but for the last of them.
pub fn effective_changes(
    steps: &[(Time, Measure)],
    policies: &Schedule,
    after: Option<Time>,
) -> Vec<(Time, Measure)> {
    if steps.is_empty() {
        return Vec::new();
    }
    let mut instants: BTreeSet<Time> = policies.switches().collect();
    for (at, _) in steps {
        instants.insert(*at);
        instants.extend(policies.all().map(|policy| at.plus(policy.notice_delay)));
    }
    let mut last = after.map_or(Measure::None, |after| in_force(steps, policies, after));
    let mut changes = Vec::new();
    for at in instants
        .into_iter()
        .filter(|at| after.is_none_or(|after| *at > after))
    {
        let measure = in_force(steps, policies, at);
        if measure != last {
            changes.push((at, measure));
            last = measure;
        }
    }
    changes
}

/// The measure in force at `at`: the least announced within the notice delay before it.
fn in_force(steps: &[(Time, Measure)], policies: &Schedule, at: Time) -> Measure {
    let until = |at: Time| steps.partition_point(|(step, _)| *step <= at);
    let announced = |next: usize| {
        if next == 0 {
            Measure::None
        } else {
            steps[next - 1].1
        }
    };
    if mutated(Mutant::NoticeSkipped) {
        return announced(until(at));
    }
    let start = until(at.minus(policies.at(at).notice_delay));
    let within = steps[start..until(at)].iter().map(|(_, to)| *to);
    within.fold(announced(start), Measure::min)
}

#[cfg(test)]
mod tests;
