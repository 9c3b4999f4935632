//! Keeps the feeds of all members in step with those of other nodes, and accepts their records.

pub(super) mod accept;
pub(super) mod content;
pub(super) mod daily_limit;
pub(super) mod erasure;
pub(super) mod forks;
pub(super) mod gossip;
pub(super) mod loss;
pub(super) mod recalls;
pub(super) mod revisit;
