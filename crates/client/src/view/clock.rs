//! How a node's clock compares with those of the other members.

use interlock_record::Time;
use interlock_wire::v1;
use serde::Serialize;

use super::{ClockState, DiagnosticView, some, time};

/// What a node says of its clock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ClockView {
    /// Whether the node can rely on it.
    pub state: ClockState,
    /// How far it is ahead of the others, µs; negative: behind; none: not known.
    pub ahead_micros: Option<i64>,
    /// What speaks against it.
    pub problem: Option<String>,
    /// The code and arguments of `problem`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub problem_diagnostic: Option<DiagnosticView>,
    /// The last trusted time, while the clock awaits confirmation after a jump or downtime.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unconfirmed_since: Option<Time>,
}

impl From<v1::ClockStatus> for ClockView {
    fn from(clock: v1::ClockStatus) -> Self {
        Self {
            state: clock.state().into(),
            ahead_micros: clock.ahead_micros,
            problem: some(clock.problem),
            problem_diagnostic: DiagnosticView::from_wire(clock.problem_diagnostic),
            unconfirmed_since: time(clock.unconfirmed_since),
        }
    }
}
