//! Comparing this node's clock with a peer's, as NTP does (RFC 5905, section 8). Each frame names
//! the sender's time, and the times of the last frame that the sender has had from the receiver:
//! four times give the offset of the two clocks, and how long both ways took together.

use std::collections::{BTreeMap, VecDeque};

use interlock_record::{MemberId, Span, Time};
use interlock_types::clock::{FrameTimes, LastFrame};

/// A comparison that took longer says too little.
pub const MAX_ROUND_TRIP: Span = Span::from_secs(10);
/// How many comparisons with a peer are kept; the one with the shortest round trip counts.
const SAMPLES_A_PEER: usize = 8;
/// How long a comparison counts. Peers announce their heads every two seconds.
const SAMPLE_VALID: Span = Span::from_secs(60);
/// How far two clocks drift apart at most while a comparison counts, µs. NTP adjusts a clock by at
/// most 500 µs a second.
const MAX_DRIFT: i64 = 2 * 500 * 60;

/// A comparison of this node's clock with a peer's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClockSample {
    /// How far this node's clock is ahead of the peer's, µs; negative: behind.
    pub ahead: i64,
    /// How long the frames took both ways: the offset is known to half of it.
    pub round_trip: Span,
}

impl ClockSample {
    /// Compares the clocks by a frame that arrived at `arrived`; none if its times do not allow it:
    /// one of the clocks may have been set in between.
    pub fn of(times: FrameTimes, arrived: Time) -> Option<Self> {
        let last = times.last?;
        // All times are within 10,000 years of the epoch: sums of four fit.
        let there = last.arrived.micros() - last.sent.micros();
        let back = arrived.micros() - times.sent.micros();
        let round_trip = Span::from_micros(there + back)?;
        (round_trip <= MAX_ROUND_TRIP).then_some(Self {
            ahead: (there - back) / -2,
            round_trip,
        })
    }

    /// By how much the offset may be wrong, µs.
    pub(super) const fn error(&self) -> i64 {
        self.round_trip.micros() / 2
    }

    /// Whether both can be true of the same two clocks, if neither was set in between.
    const fn agrees_with(&self, other: &Self) -> bool {
        (self.ahead - other.ahead).abs() <= self.error() + other.error() + MAX_DRIFT
    }
}

/// The last frame from each peer, for the times in frames to them.
#[derive(Debug, Default)]
pub struct LastFrames(BTreeMap<MemberId, LastFrame>);

impl LastFrames {
    /// The times for a frame that is sent to a peer at `now`.
    pub fn times(&self, to: MemberId, now: Time) -> FrameTimes {
        // In a longer time the clocks may have drifted apart.
        let is_recent = |last: &LastFrame| now.since(last.arrived) <= SAMPLE_VALID;
        FrameTimes {
            sent: now,
            last: self.0.get(&to).copied().filter(is_recent),
        }
    }

    /// Notes the times in a frame that has arrived from a peer at `now`, and compares the clocks by
    /// them.
    pub fn note(&mut self, from: MemberId, times: FrameTimes, now: Time) -> Option<ClockSample> {
        self.0.insert(
            from,
            LastFrame {
                sent: times.sent,
                arrived: now,
            },
        );
        ClockSample::of(times, now)
    }
}

/// The latest comparisons with one peer, and what this node's clock showed at each.
#[derive(Debug, Default)]
pub(crate) struct PeerSamples(VecDeque<(Time, ClockSample)>);

impl PeerSamples {
    /// Adds a comparison, and drops those that it contradicts: a clock has been set since.
    pub(super) fn add(&mut self, at: Time, sample: ClockSample) {
        self.0.retain(|(_, older)| older.agrees_with(&sample));
        if self.0.len() == SAMPLES_A_PEER {
            self.0.pop_front();
        }
        self.0.push_back((at, sample));
    }

    /// The most exact comparison that counts when this node's clock shows `clock`.
    pub(crate) fn best(&self, clock: Time) -> Option<ClockSample> {
        let counts = |at: Time| at <= clock && clock.since(at) <= SAMPLE_VALID;
        let valid = self
            .0
            .iter()
            .filter(|(at, _)| counts(*at))
            .map(|(_, sample)| *sample);
        valid.min_by_key(|sample| sample.round_trip)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(ms: i64) -> Time {
        Time::from_micros(1_767_225_600_000_000 + ms * 1_000).expect("in range")
    }

    fn peer() -> MemberId {
        "acme".parse().expect("a member")
    }

    /// Exchanges two frames with a peer whose clock is `behind` ms behind; each way takes so long.
    fn exchange(behind: i64, [there, back]: [i64; 2]) -> Option<ClockSample> {
        let (mut own, mut peers) = (LastFrames::default(), LastFrames::default());
        let asked = own.times(peer(), at(0));
        assert_eq!(
            peers.note(peer(), asked, at(there - behind)),
            None,
            "one frame says nothing"
        );
        let answered = peers.times(peer(), at(there + 1_500 - behind));
        own.note(peer(), answered, at(there + 1_500 + back))
    }

    #[test]
    fn two_frames_give_the_offset_within_half_of_the_round_trip() {
        for behind in [-3_600_000, -700, 0, 1, 3_600_000] {
            let even = exchange(behind, [20, 20]).expect("it can be compared");
            assert_eq!(
                (even.ahead, even.round_trip),
                (behind * 1_000, Span::from_millis(40))
            );
            let uneven = exchange(behind, [0, 900]).expect("it can be compared");
            assert!(
                (uneven.ahead - behind * 1_000).abs() <= uneven.error(),
                "{uneven:?}"
            );
        }
        assert_eq!(exchange(0, [9_000, 2_000]), None, "too slow");
        assert_eq!(
            exchange(0, [20, -60]),
            None,
            "the clock was set back in between"
        );
    }

    #[test]
    fn the_most_exact_comparison_counts_until_a_clock_is_set() {
        let sample = |ahead, ms| ClockSample {
            ahead,
            round_trip: Span::from_millis(ms),
        };
        let mut samples = PeerSamples::default();
        assert_eq!(samples.best(at(0)), None);
        samples.add(at(0), sample(5_000, 900));
        samples.add(at(2_000), sample(1_000, 10));
        samples.add(at(4_000), sample(9_000, 300));
        assert_eq!(samples.best(at(5_000)), Some(sample(1_000, 10)));
        assert_eq!(samples.best(at(65_000)), None, "that is too long ago");
        samples.add(at(6_000), sample(7_000_000, 800));
        assert_eq!(samples.best(at(7_000)), Some(sample(7_000_000, 800)));
    }
}
