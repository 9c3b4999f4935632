//! The rules on which all members must agree. They are pure functions, without clocks, I/O, floating point
//! or unordered iteration. Read them beside `docs/reference/decision-rules.md`, in this order:
//!
//! 1. [`policy`]: the points, thresholds and periods that members have voted for.
//! 2. [`evidence`]: the statements about one borrower.
//! 3. [`timeline`]: the measures that follow from both, and when each applies.
//! 4. [`charter`]: who the members are, and which version is in force.
//! 5. [`breaker`]: which records are held because their issuer has exceeded its quota.
//! 6. [`finality`]: when a record can no longer be replaced by a fork.
//!
//! # Agreed logic in other crates
//!
//! `interlock-record` verifies records and derives borrowers' tags. Members must also agree on these
//! parts of `interlock-engine`, which need its ledger:
//!
//! | Module | What it determines |
//! | --- | --- |
//! | `replica::replication` | Which records are accepted, which branch of a fork is void, and what an erasure or a recall reaches |
//! | `replica::evidence` | Which stored statements count for a borrower, including the daily limits on disputes |
//! | `replica::decide` | When a borrower's timeline is evaluated again. Its `local` module concerns only one member |
//! | `proof` | Whether a bundle proves a decision |
#![deny(
    clippy::float_arithmetic,
    clippy::disallowed_methods,
    clippy::disallowed_types
)]

pub mod policy;

pub mod evidence;

pub mod timeline;

pub mod charter;

pub mod breaker;

pub mod finality;

pub mod limits;

pub mod text;
