//! Finds the callers most of whose recent calls have failed.

use std::collections::{BTreeMap, VecDeque};

use interlock_record::{Span, Time};

/// A call is recent if it is one of its caller's last so many, and not older than [`MAX_AGE`].
const MAX_CALLS: usize = 50;
const MAX_AGE: Span = Span::from_secs(10 * 60);
/// Fewer failures may be someone's experiments.
const MIN_FAILURES: usize = 5;
/// A program may make only a few calls an hour, so its last [`MIN_FAILURES`] calls can stay recent this long.
const MAX_LASTING_AGE: Span = Span::from_days(1);

/// How a call has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    Success,
    /// A failure whose cause may have gone without the caller's next call showing it.
    Failure,
    /// A failure that a token's holder will repeat until somebody corrects its requests.
    LastingFailure,
}

/// The recent calls of each caller, by name.
#[derive(Debug, Default)]
pub(super) struct RecentCalls(BTreeMap<String, CallerHistory>);

#[derive(Debug, Default)]
struct CallerHistory {
    /// When each call was made and how it ended, in the order in which they ended.
    calls: VecDeque<(Time, Outcome)>,
    /// When the failures became the majority.
    failing_since: Option<Time>,
}

impl RecentCalls {
    pub(super) fn add(&mut self, caller: &str, at: Time, outcome: Outcome) {
        let history = match self.0.get_mut(caller) {
            Some(history) => history,
            None => self.0.entry(caller.to_owned()).or_default(),
        };
        if history.calls.len() == MAX_CALLS {
            history.calls.pop_front();
        }
        history.calls.push_back((at, outcome));

        // A healthy caller's successful call costs no more than this.
        if outcome != Outcome::Success || history.failing_since.is_some() {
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
        let mut later_calls = self.calls.len();
        self.calls.retain(|(at, outcome)| {
            later_calls -= 1;
            let lasts = later_calls < MIN_FAILURES && *outcome != Outcome::Failure;
            at.plus(if lasts { MAX_LASTING_AGE } else { MAX_AGE }) > now
        });

        let failures = || {
            self.calls
                .iter()
                .filter(|(_, outcome)| *outcome != Outcome::Success)
        };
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
            recent.add(
                "healthy",
                at(second),
                [Outcome::Success, Outcome::Failure][second as usize % 2],
            );
        }
        for second in 1_000..1_004 {
            recent.add("loans", at(second), Outcome::Failure);
        }
        assert_eq!(recent.failing(at(1_004)), []);

        for second in 1_004..1_100 {
            recent.add("loans", at(second), Outcome::Failure);
            recent.add("retired", at(second), Outcome::Failure);
        }
        let both = [("loans", 1_000), ("retired", 1_004)].map(|it| (it.0.to_owned(), at(it.1)));
        assert_eq!(recent.failing(at(1_100)), both);

        for _ in 0..25 {
            recent.add("loans", at(1_100), Outcome::Success);
        }
        assert_eq!(recent.failing(at(1_100)), both[1..]);
        assert_eq!(recent.failing(at(1_700)), []);
    }

    #[test]
    fn a_caller_with_a_call_an_hour_fails_until_its_next_success() {
        let hour = |number: u32| at(number * 3_600);
        let mut recent = RecentCalls::default();
        for number in 0..5 {
            assert_eq!(recent.failing(hour(number)), []);
            recent.add("loans", hour(number), Outcome::LastingFailure);
            recent.add("retired", hour(number), Outcome::LastingFailure);
            recent.add("during an outage", hour(number), Outcome::Failure);
        }
        assert_eq!(recent.failing(hour(12)).len(), 2);

        recent.add("loans", hour(13), Outcome::Success);
        assert_eq!(recent.failing(hour(13)), [("retired".to_owned(), hour(0))]);
        assert_eq!(recent.failing(hour(24)), []);
    }
}
