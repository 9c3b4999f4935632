//! Running a node: its start, health, clock and keys.

mod absent_members;
mod alerts;
mod clock_jumps;
mod clocks;
pub(crate) mod containers;
mod custody;
mod doctor;
pub(crate) mod health;
mod operators;
mod production;
mod readiness;
pub(crate) mod service_manager;
mod start;
mod start_check;
mod stepped_clock;
mod support_bundle;
