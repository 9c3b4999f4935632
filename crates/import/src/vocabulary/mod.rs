//! The words from which a map is drafted. Nothing else in this crate interprets a title.
//!
//! More words cannot settle what a title means at one lender: that is what a confirmed map is for.
//! With one, they can only stop an import at a caption that the map lacks, and check the remarks for which
//! the map asks.

pub(crate) mod caption;
pub(crate) mod columns;
pub(crate) mod hints;
pub(crate) mod list_date;
pub(crate) mod remarks;
mod role;
pub(crate) mod titles;
pub(crate) mod values;
