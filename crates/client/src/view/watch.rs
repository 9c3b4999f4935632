//! Messages of followed streams.

use interlock_wire::v1;
use interlock_wire::v1::watch_decisions_response::Kind;
use serde::Serialize;

use super::{EventView, LossView, ReadinessView, SubjectView};

/// A message of the decision stream.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Update {
    /// A subject's decision when the stream began.
    State(SubjectView),
    /// The stream has caught up. The node repeats this to advance the cursor.
    CaughtUp {
        /// The number of subjects in the initial state.
        subjects: u64,
        /// The readiness verdict. A node always sets it.
        #[serde(skip_serializing_if = "Option::is_none")]
        readiness: Option<ReadinessView>,
        /// Commits that the node has lost, until an operator acknowledges that.
        #[serde(skip_serializing_if = "Option::is_none")]
        loss: Option<LossView>,
    },
    /// A decision changed.
    Event(EventView),
}

impl From<Kind> for Update {
    fn from(kind: Kind) -> Self {
        match kind {
            Kind::State(decision) => Self::State(decision.into()),
            Kind::CaughtUp(end) => Self::CaughtUp {
                subjects: end.subjects,
                readiness: end.readiness.map(Into::into),
                loss: end.loss.map(Into::into),
            },
            Kind::Event(event) => Self::Event(event.into()),
        }
    }
}

/// Whether a journal entry only records that a statement arrived, as most entries do.
pub fn is_statement_entry(entry: &v1::WatchJournalResponse) -> bool {
    entry.kind.ends_with("_ACCEPTED") || entry.kind == "STATEMENT_INERT"
}
