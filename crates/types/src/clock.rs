//! The times by which nodes compare their clocks, and what can be wrong with one.

use std::fmt;

use interlock_record::Time;

/// The times in a frame between two nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FrameTimes {
    /// When it was sent, by the sender's clock.
    pub sent: Time,
    /// The last frame that the sender has had from the receiver, if any.
    pub last: Option<LastFrame>,
}

/// The last frame from a peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LastFrame {
    /// When the peer sent it, by the peer's clock.
    pub sent: Time,
    /// When it arrived, by the clock of the node that got it.
    pub arrived: Time,
}

/// Why the clock is unreliable, and how far it is ahead in µs (negative: behind).
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ClockProblem {
    /// It differs from those of too few members to tell which is wrong.
    #[error(
        "this node's clock is {} those of the reachable members, which are too few to tell which clock is wrong",
        Offset(*.0)
    )]
    Uncertain(i64),
    /// It differs from those of most other groups.
    #[error(
        "this node's clock is {} those of more than half of the other groups: correct it",
        Offset(*.0)
    )]
    Apart(i64),
    /// It is behind the records of most other groups.
    #[error(
        "this node's clock is at least {} records of more than half of the other groups: correct it",
        Offset(*.0)
    )]
    BehindRecords(i64),
    /// It has jumped, and no other member confirms it yet.
    #[error(
        "this node's clock is {} the time that it was using before, and no other member's clock confirms it yet",
        Offset(*.0)
    )]
    Unconfirmed(i64),
    /// The clock awaits confirmation after a jump or downtime.
    #[error(
        "this node's clock is {} its last trusted time, and no other group confirms it: correct it, or run `interlock node clock confirm`",
        Offset(*.0)
    )]
    Jumped(i64),
}

/// An offset in words: `3600.000 s ahead of`.
struct Offset(i64);

impl fmt::Display for Offset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ms = self.0.unsigned_abs() / 1_000;
        let side = if self.0 < 0 { "behind" } else { "ahead of" };
        write!(f, "{}.{:03} s {side}", ms / 1_000, ms % 1_000)
    }
}
