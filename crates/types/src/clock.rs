//! The times by which nodes compare their clocks, and what can be wrong with one.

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
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClockProblem {
    /// It differs from those of too few members to tell which is wrong.
    Uncertain(i64),
    /// It differs from those of most other groups.
    Apart(i64),
    /// It is behind the records of most other groups.
    BehindRecords(i64),
    /// It has jumped, and no other member confirms it yet.
    Unconfirmed(i64),
    /// The clock awaits confirmation after a jump or downtime.
    Jumped(i64),
}
