//! The identity documents that a customer's registration links to another one.
//!
//! Any other borrower can be at risk only through evidence on the loan's own tags, which is much
//! cheaper to rule out than it is to read the customer.

use std::collections::HashSet;

use interlock_engine::ledger::rows::CustomerRow;
use interlock_engine::ledger::{Result, Row, reference_of_key};
use interlock_record::SubjectTag;

use crate::decode_row;

/// With this many tags, as after a pepper rotation, every tag counts as linked.
const MAX_TAGS: usize = 500_000;

/// The tags of the customers who have more than one tag of an identity document.
#[derive(Default)]
pub(crate) struct LinkedDocuments(HashSet<SubjectTag>);

impl LinkedDocuments {
    /// Adds a row, if it is a customer's.
    pub(crate) fn add(&mut self, (key, value): &Row) -> Result<()> {
        if reference_of_key(key).is_none() {
            return Ok(());
        }
        let customer: CustomerRow = decode_row(value)?;
        let identifiers = customer.identifier_tags(customer.epoch);
        // One that was registered by its tag has no type, and may be a loan's document.
        let documents = identifiers.iter().filter(|it| it.may_be_document());
        let tags = documents.flat_map(|it| &it.all);
        if self.0.len() < MAX_TAGS && tags.clone().count() > 1 {
            self.0.extend(tags);
        }
        Ok(())
    }

    pub(super) fn may_contain(&self, tag: SubjectTag) -> bool {
        self.0.len() >= MAX_TAGS || self.0.contains(&tag)
    }
}
