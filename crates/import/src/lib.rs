//! Imports a lender's tables into its node, in three steps.
//!
//! 1. **Read** a [`Source`] with a [`Map`]. This needs no node, and gives an [`Input`] that accounts
//!    for every row and column.
//! 2. **Plan**: ask the node what would change. Nothing is written.
//! 3. **Apply** the plan. After an error, importing the same file again is safe.
//!
//! An [`Inspection`] shows beforehand how a file would be read, so that a person can correct the map.
//! [`Questions`] lists what the map still has to say.
//!
//! [`customers`], [`activity`] and [`loans`] each have these steps. Reading blocks the thread. The
//! crate prints nothing and reads neither the environment nor a clock.

mod borrower;
mod checks;
mod columns;
mod error;
mod input;
mod inspect;
mod items;
mod map;
mod measures;
mod node;
mod pipeline;
mod progress;
mod questions;
mod refused;
mod rows;
mod session;
mod status;

pub mod activity;
pub mod customers;
pub mod loans;

pub use error::Error;
pub use input::{Input, Source};
pub use inspect::{InspectedColumn, Inspection, Kind};
pub use map::{Map, SavedMap};
pub use measures::Measures;
pub use progress::{OnProgress, Progress, Stage};
pub use questions::{Answer, Entry, Question, Questions};
pub use rows::{Counts, Remark, RowOutcome, Rows};
pub use session::PendingImport;
pub use status::Status;

#[cfg(test)]
mod tests;
