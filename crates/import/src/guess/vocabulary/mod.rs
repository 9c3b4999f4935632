//! The titles and codes from which a map is guessed.
//!
//! More words cannot settle what a title means at one lender: that is what a confirmed map is for.

pub(super) mod columns;
pub(super) mod hints;
pub(super) mod qualifiers;
mod role;
pub(super) mod titles;
pub(super) mod values;
