//! A whole consortium on this machine, with real nodes and synthetic borrowers.
//!
//! [`dev`] is the sandbox for a lender's developers, and [`demo`] shows a collective lock. The consortium
//! is founded through `interlock_admin`. Arguments and standard output belong to the caller.

mod console;
mod counter;
pub mod founding;
mod nodes;
mod runtime;

pub mod demo;
pub mod dev;
