//! The effect of a recall.

use interlock_record::Measure;
use interlock_wire::v1;
use serde::Serialize;

use super::Term;
use super::effect::measures;

/// What a recall would withdraw.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct RecallView {
    /// The number of flags.
    pub flags: u64,
    /// The number of subjects.
    pub subjects: u64,
    /// How announced measures would change.
    pub changes: Vec<ChangeView>,
    /// Earlier flags that the recalled ones had replaced.
    pub replaced: u64,
    /// Whether the recall would wait for a second person.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub needs_approval: bool,
}

/// The subjects that would move from one measure to another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ChangeView {
    /// The measure now.
    pub from: Term<Measure>,
    /// The measure after the recall.
    pub to: Term<Measure>,
    /// The number of subjects.
    pub subjects: u64,
}

impl From<v1::RecallSummary> for RecallView {
    fn from(summary: v1::RecallSummary) -> Self {
        Self {
            flags: summary.flags,
            subjects: summary.subjects,
            changes: measures(&summary.changes),
            replaced: summary.replaced,
            needs_approval: summary.needs_approval,
        }
    }
}
