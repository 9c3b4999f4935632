//! Imports a lender's tables into its node, in three steps.
//!
//! 1. **Read** a [`Source`] with a [`Map`]. This needs no node, and gives an [`Input`] that accounts
//!    for every row and column.
//! 2. **Plan**: ask the node what would change. Nothing is written.
//! 3. **Apply** the plan. After an error, importing the same file again is safe.
//!
//! A [`Draft`] shows beforehand how a file would be read, so that a person can confirm its map. Its
//! guesses come from the `vocabulary`. Only a file with our own titles and codes is read without a
//! confirmed map. `mapping` turns titles and codes into typed fields, and the readers and their checks
//! see only those fields.
//!
//! [`customers`], [`activity`] and [`loans`] each have these steps. Reading blocks the thread. The
//! crate prints nothing and reads neither the environment nor a clock.

mod borrower;
mod checks;
mod code;
mod draft;
mod error;
mod examples;
mod field;
mod guess;
mod input;
mod items;
mod kind;
mod map;
mod mapping;
mod measures;
mod node;
mod notation;
mod pipeline;
mod progress;
mod reader;
mod refused;
mod rows;
mod session;
mod source;
mod status;
mod vocabulary;

pub mod activity;
pub mod customers;
pub mod loans;

pub use code::{BLANK, CodeMeaning, Status};
pub use draft::{Choice, Control, Draft, Entry, EntryId, Round, Section, field_label, shown};
pub use error::Error;
pub use examples::Example;
pub use input::Input;
pub use kind::Kind;
pub use map::{Map, SavedMap, Setting, TermKind};
pub use mapping::Guesses;
pub use measures::Measures;
pub use node::NodeContext;
pub use progress::{OnProgress, Progress, Stage};
pub use rows::{Counts, Remark, RowOutcome, Rows};
pub use session::{PendingImport, file_digest};
pub use source::Source;

#[cfg(test)]
mod tests;
