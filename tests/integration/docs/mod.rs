//! The manual's examples, the demo, the published results and the rules of style.

mod demo;
mod gains;
mod generated;
mod golden;
mod links;
mod style;
mod tutorial;
