//! The tests that need the released program.

mod mixed_versions;
mod rolling;
mod voting;
