//! Finds the callers most of whose recent calls have failed.

use std::collections::{BTreeMap, VecDeque};

use interlock_record::{Span, Time};

/// A call is recent if it is one of its caller's last so many, and not older than [`MAX_AGE`].
const MAX_CALLS: usize = 50;
const MAX_AGE: Span = Span::from_secs(10 * 60);
/// Fewer failures may be someone's experiments.
const MIN_FAILURES: usize = 5;

/// The recent calls of each caller, by name.
#[derive(Debug, Default)]
pub(super) struct RecentCalls(BTreeMap<String, CallerHistory>);

#[derive(Debug, Default)]
struct CallerHistory {
    /// When each call was made and whether it failed, in the order in which they ended.
    calls: VecDeque<(Time, bool)>,
    /// When the failures became the majority.
    failing_since: Option<Time>,
}

impl RecentCalls {
    pub(super) fn add(&mut self, caller: &str, at: Time, has_failed: bool) {
        let history = match self.0.get_mut(caller) {
            Some(history) => history,
            None => self.0.entry(caller.to_owned()).or_default(),
        };
        if history.calls.len() == MAX_CALLS {
            history.calls.pop_front();
        }
        history.calls.push_back((at, has_failed));

        // A healthy caller's successful call costs no more than this.
        if has_failed || history.failing_since.is_some() {
            history.update(at);
        }
    }

    /// The failing callers, each with the time since when it has been failing.
    pub(super) fn failing(&mut self, now: Time) -> Vec<(String, Time)> {
        let failing = self.0.iter_mut().filter_map(|(name, history)| {
            history.update(now);
            Some((name.clone(), history.failing_since?))
        });
        failing.collect()
    }
}

impl CallerHistory {
    fn update(&mut self, now: Time) {
        self.calls.retain(|(at, _)| at.plus(MAX_AGE) > now);
        let failures = || self.calls.iter().filter(|(_, has_failed)| *has_failed);
        let count = failures().count();

        self.failing_since = if count >= MIN_FAILURES && count * 2 > self.calls.len() {
            self.failing_since.or(failures().map(|(at, _)| *at).min())
        } else {
            None
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u32) -> Time {
        Time::from_micros(0)
            .expect("a time")
            .plus(Span::from_secs(seconds))
    }

    #[test]
    fn a_caller_fails_from_five_failures_until_they_are_outnumbered_or_old() {
        let mut recent = RecentCalls::default();
        for second in 0..1_000 {
            recent.add("healthy", at(second), second % 2 == 1);
        }
        for second in 1_000..1_004 {
            recent.add("loans", at(second), true);
        }
        assert_eq!(recent.failing(at(1_004)), []);

        for second in 1_004..1_100 {
            recent.add("loans", at(second), true);
            recent.add("retired", at(second), true);
        }
        let both = [("loans", 1_000), ("retired", 1_004)].map(|it| (it.0.to_owned(), at(it.1)));
        assert_eq!(recent.failing(at(1_100)), both);

        for _ in 0..25 {
            recent.add("loans", at(1_100), false);
        }
        assert_eq!(recent.failing(at(1_100)), both[1..]);
        assert_eq!(recent.failing(at(1_700)), []);
    }
}
