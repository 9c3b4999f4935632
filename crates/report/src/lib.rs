//! Printable HTML reports, and exports as CSV or JSON Lines.
//!
//! Templates are in `templates/`. They are compiled, and escape every value. The crate prints
//! nothing and reads no environment: language and time zone are arguments.

pub mod chart;
pub mod export;
pub mod exposure;
pub mod gain;
pub mod history;
pub mod month;
pub mod person;
pub mod results;

mod balance;
mod document;
mod loan_gain;
mod page;
mod source;

pub use balance::Balance;
pub use document::duration;
pub use loan_gain::{ComparedMeasures, LoanGain};
pub use page::{STYLE, page, page_with_script};
pub use source::Source;
