//! Starts servers on loopback for tests, the torture runs and benchmarks, and checks the manual's generated parts. It
//! depends on none of our other crates, so that all of them can use it.

pub mod manual;
pub mod ports;
pub mod process;
mod skipping;
pub mod wait;

pub mod haproxy;
pub mod nginx;
pub mod postgres;
pub mod program;
pub mod relay;

pub use skipping::skip;
