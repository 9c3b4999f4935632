//! The periods in which single flags have points, whatever measure they add up to.

use interlock_record::{Reason, Time};

use super::EvaluationContext;
use super::walk::breakpoints;
use super::weigh::Scales;
use crate::evidence::Evidence;

/// An uninterrupted period in which a flag has points.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Period {
    /// The flag, as an index into [`Evidence::flags`].
    pub flag: usize,
    /// Its start.
    pub from: Time,
    /// Its end, exclusive; [`Time::MAX`] if it has none.
    pub until: Time,
}

/// The past and planned periods of all flags for `reason`, ordered by their start.
pub fn periods(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    reason: Reason,
) -> Vec<Period> {
    let has_reason = |flag: &usize| evidence.flags[*flag].reason == reason;
    let all: Vec<usize> = (0..evidence.flags.len()).filter(has_reason).collect();
    let mut periods: Vec<Period> = Vec::new();
    if all.is_empty() {
        return periods;
    }

    let scales = Scales::new(setting, evidence);
    // For each flag, the index of its unfinished period.
    let mut unfinished: Vec<Option<usize>> = vec![None; evidence.flags.len()];
    for (at, touched) in breakpoints(&scales) {
        let touched = if touched.everything {
            &all
        } else {
            &touched.flags
        };
        for flag in touched.iter().copied().filter(has_reason) {
            if scales.weigh(flag, at).points == 0 {
                if let Some(period) = unfinished[flag].take() {
                    periods[period].until = at;
                }
            } else if unfinished[flag].is_none() {
                unfinished[flag] = Some(periods.len());
                periods.push(Period {
                    flag,
                    from: at,
                    until: Time::MAX,
                });
            }
        }
    }
    periods
}

/// The times at which protection by victim markers alternately begins and ends.
pub fn protection(setting: &EvaluationContext<'_>, evidence: &Evidence) -> Vec<Time> {
    let mut changes: Vec<Time> = Vec::new();
    for Period { from, until, .. } in periods(setting, evidence, Reason::IdentityTheftVictim) {
        match changes.last_mut() {
            Some(end) if from <= *end => *end = until.max(*end),
            _ => changes.extend([from, until]),
        }
    }
    changes
}
