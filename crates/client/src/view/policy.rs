//! The effect of a proposed policy.

use std::cmp::Ordering;

use interlock_record::{Measure, Time};
use interlock_wire::v1;
use serde::Serialize;

use super::{ReadinessView, ReviewCaveatView, Term, time, views};

/// How the consortium's measures would change under a proposed policy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PolicyPreviewView {
    /// When the policy was assumed to take effect.
    pub at: Option<Time>,
    /// The subjects that were evaluated.
    pub subjects: u64,
    /// The moves of all borrowers, by tag. NONE to NONE is omitted.
    pub borrowers: Vec<MoveView>,
    /// The moves of this member's customers.
    pub customers: Vec<MoveView>,
    /// Whether the node's evidence can be relied on.
    pub readiness: ReadinessView,
}

/// A preview, with those who keep a measure only through `exit_percent`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct PolicyEffectView {
    /// The changes of measures.
    #[serde(flatten)]
    pub preview: PolicyPreviewView,
    /// The tags that the proposal leaves at `from` only through `exit_percent`, instead of `to`.
    pub borrowers_kept: Vec<MoveView>,
    /// The same for this member's customers.
    pub customers_kept: Vec<MoveView>,
    /// What the figures do not cover.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub caveats: Vec<ReviewCaveatView>,
}

/// Those who go from one measure to another, or keep theirs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct MoveView {
    /// The measure under the current policy.
    pub from: Term<Measure>,
    /// The measure under the proposed one.
    pub to: Term<Measure>,
    /// How many they are.
    pub count: u64,
    /// A few tags or customer references.
    pub examples: Vec<String>,
}

/// How many get a more severe measure, a milder one, or keep theirs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MoveTotals {
    /// Those whose measure becomes more severe.
    pub rise: u64,
    /// Those whose measure becomes milder.
    pub fall: u64,
    /// Those who keep a measure other than NONE.
    pub stay: u64,
}

impl MoveTotals {
    /// Adds up `moves`.
    pub fn of(moves: &[MoveView]) -> Self {
        let count = |order| {
            moves
                .iter()
                .filter(|it| it.to.cmp(&it.from) == order)
                .map(|it| it.count)
                .sum()
        };
        Self {
            rise: count(Ordering::Greater),
            fall: count(Ordering::Less),
            stay: count(Ordering::Equal),
        }
    }
}

impl From<v1::PolicyMove> for MoveView {
    fn from(it: v1::PolicyMove) -> Self {
        Self {
            from: Term::from_wire(it.from),
            to: Term::from_wire(it.to),
            count: it.count,
            examples: it.examples,
        }
    }
}

impl From<v1::PreviewPolicyResponse> for PolicyEffectView {
    fn from(last: v1::PreviewPolicyResponse) -> Self {
        Self {
            preview: PolicyPreviewView {
                at: time(last.at),
                subjects: last.subjects,
                borrowers: views(last.borrowers),
                customers: views(last.customers),
                readiness: last.readiness.unwrap_or_default().into(),
            },
            borrowers_kept: views(last.borrowers_kept),
            customers_kept: views(last.customers_kept),
            caveats: views(last.caveats),
        }
    }
}
