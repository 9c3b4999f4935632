//! The loans and borrowers that the unread rows of a complete list may be about. None of them is absent.

use std::collections::BTreeSet;

use super::items::Identifier;
use crate::node::MAX_BATCH;

/// With more numbers, the list is too damaged to show which loans it lacks.
const MAX_NUMBERS: usize = 1_000_000;
/// No loan number is longer.
const MAX_NUMBER_BYTES: usize = 255;

#[derive(Debug, Default)]
pub(crate) struct UnreadLoans {
    /// Loan numbers, and cells that may be one.
    pub numbers: BTreeSet<String>,
    /// The identifiers in the rows without a number.
    pub identifiers: BTreeSet<Identifier>,
}

impl UnreadLoans {
    pub(crate) fn add_number(&mut self, number: &str) {
        if (1..=MAX_NUMBER_BYTES).contains(&number.len()) && self.is_known() {
            self.numbers.insert(number.to_owned());
        }
    }

    pub(crate) fn add_identifier(&mut self, identifier: &Identifier) {
        if self.is_known() {
            self.identifiers.insert(identifier.clone());
        }
    }

    /// Whether it has all of them.
    pub(crate) fn is_known(&self) -> bool {
        self.numbers.len() <= MAX_NUMBERS && self.identifiers.len() <= MAX_BATCH
    }
}
