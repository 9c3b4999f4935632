//! Decides which identifiers identify the customer, and whether they are still the same person.

use super::{IdentifierTags, Planner, Tags};
use crate::ledger::Result;
use crate::ledger::rows::{ActRow, CustomerRow};

impl Planner<'_> {
    /// Whether an action reached a customer without a document only through an identifier that they
    /// share with another such customer.
    pub(super) fn may_be_anothers(&self, act: &ActRow, holder: &Tags) -> Result<bool> {
        if act.customer.as_deref() == Some(self.new.reference)
            || self.old.has_document()
            || self.new.row.documents().any(|tag| holder.contains(&tag))
        {
            return Ok(false);
        }
        let others = self.other_accounts(holder.iter().copied())?;
        Ok(others.iter().any(|it| !it.has_document()))
    }

    /// Whether a document is kept, or the first is added. Without any, another identifier must be kept.
    pub(super) fn is_same_person(&self) -> bool {
        let old = self.old;
        let new = self.new.row;
        if old.documents().any(|tag| new.has(tag)) || new.documents().any(|tag| old.has(tag)) {
            return true;
        }
        if !new.has_document() {
            return !old.has_document() && old.subjects().any(|tag| new.has(tag));
        }
        // An identifier of unknown type may have been a document.
        let identifiers = old.as_registered();
        let mut documents = identifiers.iter().filter(|it| it.may_be_document());
        documents.all(|it| new.has_identifier(it))
    }

    /// The new documents; without one, the identifiers that no other customer has, or else all.
    pub(super) fn identity(&self) -> Result<Vec<IdentifierTags>> {
        let all = self.new.row.as_registered();
        let mut found = self.documents.clone();
        if found.is_empty() {
            for identifier in &all {
                if self.is_exclusive(identifier)? {
                    found.push(identifier.clone());
                }
            }
        }
        Ok(if found.is_empty() { all } else { found })
    }

    /// An earlier holder's tags. A phone, card or device identifies only a customer without a document.
    pub(super) fn still_identifying(&self, holder: &Tags) -> Tags {
        if !self.new.row.has_document() {
            return holder.clone();
        }
        let identifiers = [self.old, self.new.row].map(CustomerRow::as_registered);
        let shared = identifiers
            .iter()
            .flatten()
            .filter(|it| it.id_type.is_some() && !it.is_document());
        holder - &shared.flat_map(|it| it.all.iter().copied()).collect()
    }

    pub(super) fn is_exclusive(&self, identifier: &IdentifierTags) -> Result<bool> {
        Ok(self
            .other_accounts(identifier.all.iter().copied())?
            .is_empty())
    }
}
