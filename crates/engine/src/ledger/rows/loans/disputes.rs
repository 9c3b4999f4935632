//! The disputes that a loan has lost. Times are in µs.

use prost::Message;

/// A dispute that was upheld or has lapsed, and keeps the loan's arrears from being flagged.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct LostDispute {
    /// The time of its answer, or its deadline.
    #[prost(sint64, tag = "1")]
    pub closed_at: i64,
    /// When the disputed flag was observed. Unset if the loan had none.
    #[prost(sint64, optional, tag = "2")]
    pub disputed_at: Option<i64>,
    /// Whether it was never answered.
    #[prost(bool, tag = "3")]
    pub is_lapse: bool,
    /// Whether its ground is `NOT_MINE` or unknown, so that new arrears do not end the block.
    #[prost(bool, tag = "4")]
    pub is_denial: bool,
}

/// A dispute that keeps a loan from counting as running, in the feeds or at the counter.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct LostActivity {
    /// When it opened.
    #[prost(sint64, tag = "1")]
    pub opened_at: i64,
    /// The time of its answer, or its deadline.
    #[prost(sint64, tag = "2")]
    pub closed_at: i64,
    /// Whether it was upheld, which also blocks the loan's flags.
    #[prost(bool, tag = "3")]
    pub is_upheld: bool,
    /// Whether its ground is `NOT_MINE` or unknown.
    #[prost(bool, tag = "4")]
    pub is_denial: bool,
    /// Whether no reinstatement can restore the count.
    #[prost(bool, tag = "5")]
    pub is_permanent: bool,
}

impl LostActivity {
    /// Of a loan's lost activities, the one that is hardest to reinstate.
    pub fn deciding(all: impl IntoIterator<Item = Self>) -> Option<Self> {
        all.into_iter()
            .max_by_key(|it| (it.is_permanent, it.closed_at))
    }
}
