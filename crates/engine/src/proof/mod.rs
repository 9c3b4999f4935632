//! Proof of a decision to a person without a node, such as an auditor. A *bundle* is exported from
//! a ledger ([`export`]) and checked with only the consortium's id ([`verify`]), by the same engine
//! that decides at a node.
//!
//! `docs/guides/audit.md#prove-a-decision` says what a bundle proves and what it cannot. [`recompute`] checks the rest, for
//! those who have the whole log.

mod assemble;
mod check;
mod countersign;
mod evaluate;
mod feeds;
mod file;
mod moment;
mod recompute;
mod record_status;
mod verdict;

use interlock_types::proof::MAX_BUNDLE_BYTES;

pub use assemble::{DecisionSelector, ExportError, export};
pub use file::{DIGEST_BYTES, MAGIC};
pub use recompute::{Recomputed, Scratch, recompute};
pub use verdict::{
    BundleStatement, CANNOT_SHOW, Countersigned, DecidingEntry, DecisionMoment, Verdict,
    VerifiedDecision, VerifyError, verify,
};

#[cfg(test)]
mod tests;

/// The generated protobuf types. They stay inside this module.
#[allow(missing_docs, unreachable_pub, clippy::pedantic)]
mod proto {
    include!(concat!(env!("OUT_DIR"), "/interlock.proof.v1.rs"));
}

/// The most headers of one feed's window that are included to prove that a record is not held.
pub const MAX_RUN: u64 = 32;
/// The most bytes that such headers may take in one bundle.
pub const MAX_RUN_BYTES: usize = 12 * 1024;
/// The most bytes of `Seen` statements in one bundle, not counting those that resolve a fork.
pub const MAX_SEEN_BYTES: usize = MAX_BUNDLE_BYTES / 4;
/// The longest feed in which a record's position is proven: the tree over all its ids must be
/// computed again.
pub const MAX_PROVEN_FEED: u64 = 1 << 20;
/// How many records of a feed, from its head at an earlier journal entry down, are searched for
/// `Seen` statements of that time, for each minute of the default interval between them.
pub const MAX_SEEN_LOOKBACK: u64 = 256;

/// Limits for the optional content of a bundle.
#[derive(Debug, Clone, Copy)]
struct OptionalContent {
    run: u64,
    run_bytes: usize,
    seen_bytes: usize,
    seen_lookback: u64,
    proven_feed: u64,
    bundle_bytes: usize,
}

impl OptionalContent {
    /// The limits of every exported bundle.
    const LIMITS: Self = Self {
        run: MAX_RUN,
        run_bytes: MAX_RUN_BYTES,
        seen_bytes: MAX_SEEN_BYTES,
        seen_lookback: MAX_SEEN_LOOKBACK,
        proven_feed: MAX_PROVEN_FEED,
        bundle_bytes: MAX_BUNDLE_BYTES,
    };
}
