//! The verdict on this node's clock: a pure function of what speaks for and against it. A clock is
//! wrong if more than half of the other groups, and at least two, say so: with their clocks or with
//! their records. Members of one group are one voice.

use interlock_record::{Span, Time};
use interlock_types::clock::ClockProblem;

use super::compare::ClockSample;
use crate::ledger::rows::JumpRow;

/// How far beyond the charter's `max_clock_skew` a clock must be off to be taken for wrong. That is
/// less than the second by which every notice delay exceeds the skew: what this member signs still
/// arrives before it takes effect.
pub const CLOCK_MARGIN: Span = Span::from_millis(500);
/// How many other groups it takes at least: of two clocks alone, nobody can say which is wrong.
pub const MIN_GROUPS_AGAINST: usize = 2;

/// What the check has found.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum ClockState {
    /// Nothing speaks against the clock.
    #[default]
    Good,
    /// It differs from most of the clocks with which it was compared, but these are too few to say
    /// which is wrong.
    Uncertain,
    /// It is wrong by the clocks of more than half of the other groups.
    Apart,
    /// It is behind records of more than half of the other groups.
    BehindRecords,
    /// It does not go on from the time by which this node went before, and no other clock confirms
    /// it.
    Unconfirmed,
    /// It has probably jumped and is unconfirmed, but the node has no better time and uses it.
    Jumped,
}

impl ClockState {
    /// Whether the node cannot rely on the clock.
    pub const fn is_wrong(self) -> bool {
        matches!(
            self,
            Self::Apart | Self::BehindRecords | Self::Unconfirmed | Self::Jumped
        )
    }
}

/// The verdict on this node's clock, and by which time the node goes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ClockStatus {
    /// What the check has found.
    pub state: ClockState,
    /// How far the clock is ahead, µs; negative: behind. By the median of the other groups if it was
    /// compared with any, else by what shows that it is wrong; none: not known.
    pub ahead: Option<i64>,
    /// How far the clock is ahead of the time by which the node goes, µs.
    pub correction: i64,
    /// The jump or downtime that awaits confirmation.
    pub jump: Option<JumpRow>,
}

impl ClockStatus {
    /// The time by which the node goes when its clock shows `clock`.
    pub fn time(&self, clock: Time) -> Time {
        Time::from_micros(clock.micros().saturating_sub(self.correction)).unwrap_or(clock)
    }

    /// What speaks against the clock; none while it is good.
    pub fn problem(&self) -> Option<ClockProblem> {
        let ahead = self.ahead.unwrap_or(self.correction);
        match self.state {
            ClockState::Good => None,
            ClockState::Uncertain => Some(ClockProblem::Uncertain(ahead)),
            ClockState::Apart => Some(ClockProblem::Apart(ahead)),
            ClockState::BehindRecords => Some(ClockProblem::BehindRecords(ahead)),
            ClockState::Unconfirmed => Some(ClockProblem::Unconfirmed(ahead)),
            ClockState::Jumped => self.jump.map(|jump| ClockProblem::Jumped(jump.size())),
        }
    }
}

/// What is known of this node's clock.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClockEvidence {
    /// What it shows.
    pub clock: Time,
    /// How far it must be off to be wrong.
    pub limit: Span,
    /// How many other groups take part.
    pub other_groups: usize,
    /// The comparison with each other group with which there is one.
    pub compared: Vec<ClockSample>,
    /// The latest time that records of more than half of the other groups have reached.
    pub records: Option<Time>,
    /// How far it is ahead of the time by which this node went before, µs.
    pub ahead_of_before: i64,
}

impl ClockEvidence {
    /// How many other groups must say that the clock is wrong.
    pub(crate) fn needed(other_groups: usize) -> usize {
        MIN_GROUPS_AGAINST.max(other_groups / 2 + 1)
    }

    /// The verdict.
    pub fn verdict(&self) -> ClockStatus {
        let limit = self.limit.micros();
        // Only what is certain speaks against the clock, however slow the network is.
        let ahead = self
            .compared
            .iter()
            .filter(|it| it.ahead - it.error() > limit)
            .count();
        let behind = self
            .compared
            .iter()
            .filter(|it| it.ahead + it.error() < -limit)
            .count();
        let same = self.compared.len() - ahead - behind;
        let median = self.median();
        let good = ClockStatus {
            ahead: median,
            ..ClockStatus::default()
        };

        if let Some(offset) = median
            && ahead.max(behind) >= Self::needed(self.other_groups)
        {
            return ClockStatus {
                state: ClockState::Apart,
                correction: offset,
                ..good
            };
        }
        // If other clocks confirm this one, that outweighs the records and the earlier time below.
        if same > 0 && same >= ahead.max(behind) {
            return good;
        }

        let before = self.ahead_of_before;
        let records = self
            .records
            .map_or(0, |latest| self.clock.micros() - latest.micros());
        if records < -limit && behind >= ahead {
            let correction = records.min(before);
            let ahead = median.or(Some(correction));
            return ClockStatus {
                state: ClockState::BehindRecords,
                ahead,
                correction,
                ..good
            };
        }

        // Without another group, nobody could ever confirm the clock.
        if before.abs() > limit && self.other_groups > 0 {
            let ahead = median.or(Some(before));
            return ClockStatus {
                state: ClockState::Unconfirmed,
                ahead,
                correction: before,
                ..good
            };
        }

        if ahead + behind > 0 {
            ClockStatus {
                state: ClockState::Uncertain,
                ..good
            }
        } else {
            good
        }
    }

    /// Whether any other group's clock agrees with the time by which this node went before, not with
    /// its clock.
    pub fn confirms_time_before(&self) -> bool {
        let before = self.ahead_of_before;
        let agrees = |ahead: i64, sample: &ClockSample| {
            (sample.ahead - ahead).abs() <= self.limit.micros() + sample.error()
        };
        self.compared
            .iter()
            .any(|sample| agrees(before, sample) && !agrees(0, sample))
    }

    /// The median of the offsets; of an even number the middle one that is nearer to zero.
    fn median(&self) -> Option<i64> {
        let mut offsets: Vec<i64> = self.compared.iter().map(|sample| sample.ahead).collect();
        offsets.sort_unstable();
        let upper = offsets.get(offsets.len() / 2).copied()?;
        let lower = offsets[(offsets.len() - 1) / 2];
        Some(if lower.abs() < upper.abs() {
            lower
        } else {
            upper
        })
    }
}

#[cfg(test)]
mod tests;
