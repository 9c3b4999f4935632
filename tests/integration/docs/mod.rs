//! The manual's examples, the demo, the published results and the rules of style.

mod demo;
mod golden;
mod style;
mod tutorial;
