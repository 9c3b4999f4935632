//! The last release beside today's program: a consortium is upgraded one part at a time, and that release's
//! command line and clients keep working.
//!
//! `tests/released/README.md` says how to get its program.

mod ci;
mod deployment;
mod directory;
mod large_proofs;
mod lending;
mod mixed_consortium;
mod nightly_import;
mod released_callers;
mod released_examples;
