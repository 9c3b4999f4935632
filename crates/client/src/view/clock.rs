//! How a node's clock compares with those of the other members.

use interlock_wire::v1;
use serde::Serialize;

use super::{ClockState, some};

/// What a node says of its clock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ClockView {
    /// Whether the node can rely on it.
    pub state: ClockState,
    /// How far it is ahead of the others, µs; negative: behind; none: not known.
    pub ahead_micros: Option<i64>,
    /// What speaks against it.
    pub problem: Option<String>,
}

impl From<v1::ClockStatus> for ClockView {
    fn from(clock: v1::ClockStatus) -> Self {
        Self {
            state: clock.state().into(),
            ahead_micros: clock.ahead_micros,
            problem: some(clock.problem),
        }
    }
}
