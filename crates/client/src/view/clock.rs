//! How a node's clock compares with those of the other members.

use interlock_wire::v1;
use serde::Serialize;

use super::some;

/// What a node says of its clock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ClockView {
    /// Whether the node can rely on it: `GOOD`, `UNCERTAIN` or `WRONG`.
    pub state: String,
    /// How far it is ahead of the others, µs; negative: behind; none: not known.
    pub ahead_micros: Option<i64>,
    /// What speaks against it.
    pub problem: Option<String>,
}

impl From<v1::ClockStatus> for ClockView {
    fn from(clock: v1::ClockStatus) -> Self {
        let name = clock.state().as_str_name();
        Self {
            state: name.strip_prefix("CLOCK_STATE_").unwrap_or(name).to_owned(),
            ahead_micros: clock.ahead_micros,
            problem: some(clock.problem),
        }
    }
}
