//! A whole consortium on this machine, with real nodes and synthetic borrowers.
//!
//! [`dev`] is the sandbox for a lender's developers, and [`demo`] shows a collective lock. [`play`] runs
//! a scenario on node processes, and [`replay`] sends an event file through nodes. The consortium
//! is founded through `interlock_admin`. Arguments and standard output belong to the caller.

mod console;
mod counter;
mod drafts;
mod founding;
mod nodes;
mod runtime;

pub mod demo;
pub mod dev;
pub mod play;
pub mod replay;
