//! Replicas over a virtual network: whatever order, loss, duplication, partition and restart do to
//! records, the replicas come to agree, and their journals are true.
//!
//! A failure names its seed; `PROPTEST_CASES=1` and that seed repeat it.

// Small numbers made up for a test: none comes near the bounds of its type.
#![allow(
    clippy::cast_possible_truncation,
    clippy::cast_possible_wrap,
    clippy::cast_sign_loss
)]

mod decisions;
mod documents;
mod forks;
mod governance;
mod journal;
mod loans;
mod replication;
mod retention;
mod signatures;
mod storage;
mod support;
mod writes;
