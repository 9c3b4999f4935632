//! The tests that need the released program.

mod mixed_versions;
mod plain_init;
mod rolling;
mod voting;
