//! Random choices that a seed decides.

use crate::instant::{Span, Time};

/// The `SplitMix64` generator.
pub(super) struct Random(u64);

impl Random {
    pub(super) fn new(seed: u64) -> Self {
        Self(seed)
    }

    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    /// From `least` to `most`, both included.
    pub(super) fn between(&mut self, least: usize, most: usize) -> usize {
        let choices = (most - least + 1) as u64;
        least + usize::try_from(self.next() % choices).expect("it is below a usize")
    }

    pub(super) fn one_in(&mut self, chances: usize) -> bool {
        self.between(1, chances) == 1
    }

    pub(super) fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.between(0, choices.len() - 1)]
    }

    /// Some of `choices`, in their order.
    pub(super) fn some<T: Copy>(&mut self, choices: &[T]) -> Vec<T> {
        choices.iter().copied().filter(|_| self.one_in(2)).collect()
    }

    /// One of a few instants that lie ten days apart, like the spans of the policies.
    pub(super) fn instant(&mut self) -> Time {
        let first = Time(1_767_225_600_000_000);
        let days = i64::try_from(self.between(0, 7)).expect("it is small") * 10;
        self.nudged(first + Span::days(days))
    }

    /// A few days after `time` or, rarely, before it.
    pub(super) fn after(&mut self, time: Time) -> Time {
        let days = self.pick(&[0, 0, 10, 10, 20, 30, 40, 60, 100, -10]);
        self.nudged(time + Span::days(days))
    }

    /// Now and then the instant just before or after.
    fn nudged(&mut self, time: Time) -> Time {
        match self.between(0, 19) {
            0 => time + Span(1),
            1 => time - Span(1),
            _ => time,
        }
    }
}
