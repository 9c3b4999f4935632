//! Serves metrics for Prometheus, and probes, over HTTP. The caller decides which there are.

mod builder;
mod probes;
mod serve;

pub use builder::{Labels, MetricsBuilder, durations};
pub use probes::{Probe, answer_probe};
pub use serve::{Endpoint, MAX_SCRAPES, serve};
