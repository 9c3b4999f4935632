//! The announced measure: the more severe of those that the flags and the activities trigger.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Measure, Time};

use super::activities::Activities;
use super::walk::FlagTransition;
use super::{EvaluationContext, Transition};
use crate::evidence::Evidence;

/// The changes after `after`, or all. The flags had triggered `by_flags` by then, and `flags` are their later changes.
pub(super) fn combine(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    (after, mut by_flags): (Option<Time>, Measure),
    flags: Vec<FlagTransition>,
) -> Vec<Transition> {
    let activities = Activities::new(setting, evidence);
    let steps = if evidence.activities.is_empty() {
        Vec::new()
    } else {
        activities.steps()
    };
    if steps.is_empty() {
        let of_flags = |FlagTransition {
                            at,
                            from,
                            to,
                            because,
                        }| Transition {
            at,
            from,
            to,
            because,
            activities: Vec::new(),
        };
        return flags.into_iter().map(of_flags).collect();
    }

    let done = steps.partition_point(|(at, _)| after.is_some_and(|after| *at <= after));
    let mut by_activities = done
        .checked_sub(1)
        .map_or(Measure::None, |last| steps[last].1);
    let steps: BTreeMap<Time, Measure> = steps[done..].iter().copied().collect();
    let mut flags: BTreeMap<Time, FlagTransition> =
        flags.into_iter().map(|step| (step.at, step)).collect();
    let instants: BTreeSet<Time> = steps.keys().chain(flags.keys()).copied().collect();

    let mut transitions = Vec::new();
    for at in instants {
        let flags_before = by_flags;
        let activities_before = by_activities;
        let step = flags.remove(&at);
        by_flags = step.as_ref().map_or(by_flags, |step| step.to);
        by_activities = steps.get(&at).copied().unwrap_or(by_activities);

        let from = flags_before.max(activities_before);
        let to = by_flags.max(by_activities);
        // Flags and activities each explain a change only if they reach its more severe measure: the new
        // one at `at` for a rise, the old one just before `at` for a fall.
        let (reached, counted) = if to > from {
            (by_flags == to, (by_activities == to).then_some(at))
        } else {
            let before = Time::from_micros(at.micros() - 1);
            let counted = if activities_before == from {
                before
            } else {
                None
            };
            (flags_before == from, counted)
        };

        if to != from {
            let because = match step {
                Some(step) if reached => step.because,
                _ => Vec::new(),
            };
            let counted = counted.map(|at| activities.counted(at, to.max(from)));
            let activities = counted.unwrap_or_default().into_iter().collect();
            transitions.push(Transition {
                at,
                from,
                to,
                because,
                activities,
            });
        }
    }
    transitions
}
