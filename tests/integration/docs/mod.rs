//! The manual's examples, the demo and the published results.

mod demo;
mod golden;
mod tutorial;
