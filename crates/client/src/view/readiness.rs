//! A node's readiness verdict, and how its clock compares with those of the other members.

use std::fmt;

use interlock_i18n::{Language, Message, msg};
use interlock_record::Time;
use interlock_wire::v1;
use serde::Serialize;

use super::{ClockState, DegradedReason, DiagnosticView, some, time};

/// Whether a node's answers can be relied on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ReadinessView {
    /// If false, an answer may miss a measure or report one that has ended.
    pub ready: bool,
    /// Why the node is degraded.
    pub reasons: Vec<DegradedReason>,
}

impl ReadinessView {
    /// A sentence that says why the node is degraded; `None` if it is ready.
    pub fn warning(&self) -> Option<Message> {
        Some(msg!(degraded, reasons = self.causes()?))
    }

    /// The reasons as a list; `None` if there are none.
    pub(crate) fn causes(&self) -> Option<Message> {
        let reasons = self
            .reasons
            .iter()
            .map(|reason| msg!(degraded_reason, reason));
        Message::list(reasons, msg!(separator_items))
    }
}

impl From<v1::Readiness> for ReadinessView {
    fn from(v1::Readiness { ready, reasons }: v1::Readiness) -> Self {
        let reason = |number| {
            v1::DegradedReason::try_from(number)
                .unwrap_or_default()
                .into()
        };
        Self {
            ready,
            reasons: reasons.into_iter().map(reason).collect(),
        }
    }
}

impl fmt::Display for ReadinessView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.warning() {
            Some(warning) => f.write_str(&warning.text(Language::English)),
            None => f.write_str("ready"),
        }
    }
}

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
