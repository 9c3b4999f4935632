//! Running a node: its start, health, clock and keys.

mod absent_members;
mod alerts;
mod clock_jumps;
mod clocks;
pub(crate) mod containers;
pub(crate) mod custody;
pub(crate) mod doctor;
pub(crate) mod health;
mod operators;
mod production;
mod readiness;
pub(crate) mod service_manager;
mod start;
pub(crate) mod stepped_clock;
mod support_bundle;
