//! Imports a lender's tables into its node. The folders are the steps:
//!
//! 1. `guess` completes a map that nobody has confirmed, and shows it to a person as a [`Draft`].
//!    The vocabulary of titles and codes is private to it.
//! 2. `map` says how a file is read: a [`Map`] gives each title a field, and each code a meaning.
//!    Only a file with our own titles and codes is imported without a confirmed one.
//! 3. `read` turns the rows of a [`Source`] into typed fields, by the map. This needs no node, and
//!    gives an [`Input`] that accounts for every row and column.
//! 4. `send` takes batches to the node: first as a plan, which writes nothing, and then to apply
//!    it. After an error, importing the same file again is safe.
//!
//! [`customers`], [`activity`] and [`loans`] say what the fields of their rows mean, and which calls
//! they need. Reading blocks the thread. The crate prints nothing and reads neither the environment
//! nor a clock.

mod error;
mod examples;
mod guess;
mod input;
mod map;
mod node;
mod progress;
mod read;
mod refused;
mod send;

pub mod activity;
pub mod customers;
pub mod loans;

pub use error::Error;
pub use examples::Example;
pub use guess::draft::{
    Choice, Control, Draft, Entry, EntryId, Round, Section, field_label, shown,
};
pub use input::Input;
pub use map::{BLANK, CodeMeaning, Kind, Map, SavedMap, Setting, Status, TermKind};
pub use node::NodeContext;
pub use progress::{OnProgress, Progress, Stage};
pub use read::{Counts, Guesses, Remark, RowOutcome, Rows, Source};
pub use send::measures::Measures;
pub use send::session::{PendingImport, file_digest};

#[cfg(test)]
mod tests;
