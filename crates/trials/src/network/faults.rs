//! What is wrong with a network.

use interlock_record::Span;

use crate::dice::Dice;

/// What is wrong with a network, and how slow it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Faults {
    /// The shortest time that a frame is under way, ms.
    pub least_delay_ms: u32,
    /// The longest that it usually is, ms.
    pub most_delay_ms: u32,
    /// How many in a thousand frames take up to [`Faults::stalled_ms`] instead.
    pub stalled_permille: u64,
    /// The longest that any frame is under way, ms.
    pub stalled_ms: u32,
    /// How many in a thousand pushed frames are lost.
    pub lost_permille: u64,
    /// How many in a thousand pushed frames arrive twice.
    pub twice_permille: u64,
    /// How many in a thousand pushed frames may overtake those before them.
    pub overtaking_permille: u64,
    /// How many in a thousand pulls break off half way.
    pub broken_pulls_permille: u64,
    /// How far a member's clock goes ahead or behind at most, ms.
    pub skew_ms: u32,
}

impl Faults {
    /// Nothing is wrong, and every frame takes 1 to 20 ms.
    pub const NONE: Self = Self {
        least_delay_ms: 1,
        most_delay_ms: 20,
        stalled_permille: 0,
        stalled_ms: 0,
        lost_permille: 0,
        twice_permille: 0,
        overtaking_permille: 0,
        broken_pulls_permille: 0,
        skew_ms: 0,
    };

    /// Much is wrong.
    pub const ROUGH: Self = Self {
        most_delay_ms: 900,
        lost_permille: 200,
        twice_permille: 200,
        broken_pulls_permille: 300,
        skew_ms: 240,
        ..Self::NONE
    };

    /// The same clocks, and nothing else wrong.
    #[must_use]
    pub const fn calm(self) -> Self {
        Self {
            skew_ms: self.skew_ms,
            ..Self::NONE
        }
    }

    /// All that is wrong with either; the clocks are those of this one.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        Self {
            least_delay_ms: self.least_delay_ms.max(other.least_delay_ms),
            most_delay_ms: self.most_delay_ms.max(other.most_delay_ms),
            stalled_permille: self.stalled_permille.max(other.stalled_permille),
            stalled_ms: self.stalled_ms.max(other.stalled_ms),
            lost_permille: self.lost_permille.max(other.lost_permille),
            twice_permille: self.twice_permille.max(other.twice_permille),
            overtaking_permille: self.overtaking_permille.max(other.overtaking_permille),
            broken_pulls_permille: self.broken_pulls_permille.max(other.broken_pulls_permille),
            skew_ms: self.skew_ms,
        }
    }

    /// How long a frame is under way, ms.
    pub(super) fn delay(&self, dice: &mut Dice) -> u64 {
        let stalled = self.stalled_permille > 0 && dice.permille(self.stalled_permille);
        let most = if stalled {
            self.stalled_ms
        } else {
            self.most_delay_ms
        };
        let more = u64::from(most.saturating_sub(self.least_delay_ms));
        u64::from(self.least_delay_ms) + dice.below(more + 1)
    }

    /// How far a clock is ahead, µs; negative where it is behind.
    pub(super) fn skew(&self, dice: &mut Dice) -> i64 {
        let most = i64::from(self.skew_ms) * 1_000;
        let span = u64::try_from(2 * most + 1).unwrap_or(1);
        i64::try_from(dice.below(span)).unwrap_or(0) - most
    }
}

/// How long a disk takes for a commit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Disk {
    /// No time at all.
    Prompt,
    /// So long.
    Slow(Span),
}
