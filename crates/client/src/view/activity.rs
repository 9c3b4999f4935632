//! Applications and loans as lenders have seen them: how many, never where.

use interlock_record::{ActivityKind, Measure, Span, Time};
use interlock_wire::v1;
use prost_types::Duration;
use serde::Serialize;

use super::{Term, time};

/// How it stands with one of the policy's rules.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ActivityView {
    /// Its kind.
    pub kind: Term<ActivityKind>,
    /// The time window.
    pub within: Span,
    /// How many lenders it takes.
    pub lenders: u32,
    /// The measure concerned.
    pub measure: Term<Measure>,
    /// How many lenders were counted.
    pub counted: u32,
    /// Until when it stays met; none: it is not.
    pub until: Option<Time>,
}

/// How many lenders have seen somebody.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct SeenView {
    /// At how many he has applied within that time.
    pub lenders: u32,
    /// The time window.
    pub within: Span,
    /// How many of his loans are running.
    pub loans: u32,
}

fn span(duration: Option<Duration>) -> Span {
    let Duration { seconds, nanos } = duration.unwrap_or_default();
    Span::from_micros(seconds * 1_000_000 + i64::from(nanos) / 1_000).unwrap_or_default()
}

impl From<v1::ActivityAccount> for ActivityView {
    fn from(account: v1::ActivityAccount) -> Self {
        Self {
            kind: Term::from_wire(account.kind),
            within: span(account.within),
            lenders: account.lenders,
            measure: Term::from_wire(account.measure),
            counted: account.counted,
            until: time(account.until),
        }
    }
}

impl From<v1::ActivityCounts> for SeenView {
    fn from(counts: v1::ActivityCounts) -> Self {
        Self {
            lenders: counts.lenders,
            within: span(counts.within),
            loans: counts.loans,
        }
    }
}
