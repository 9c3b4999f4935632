//! This member's customers, and the brake on measures that come to many of them at once.

use interlock_record::{IdType, SubjectTag, Time};

use crate::ledger::rows::{CustomerRow, IdentifierRow, PepperId};
use crate::local::{Actor, IdentifierTags, LocalSettings, RegistrationKind, RegistrationWarning};
use crate::replica::step::interface::publishing::Repeated;

/// A customer as the platform names him.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CustomerDraft {
    /// The platform's own reference.
    pub reference: String,
    /// His group; may be empty.
    pub group: String,
    /// The identifiers, the preferred one first.
    pub identifiers: Vec<CustomerIdentifier>,
    /// The newest epoch in which all his identifiers have a tag.
    pub epoch: u32,
    /// See [`CustomerRow::peppers`].
    pub peppers: Vec<PepperId>,
    /// The tags of the placeholders that were given beside `identifiers`. A stored customer loses these.
    pub placeholders: Vec<SubjectTag>,
}

impl CustomerDraft {
    /// The row that replaces `stored`. An update keeps the documents of each type that it lacks, because
    /// a gap in the lender's data must not release anybody.
    pub(crate) fn row_after(
        &self,
        stored: Option<&CustomerRow>,
        kind: RegistrationKind,
        settings: &LocalSettings,
    ) -> CustomerRow {
        let row = self.row();
        let Some(stored) = stored.filter(|_| kind == RegistrationKind::Update) else {
            return row;
        };
        if stored.documents().all(|tag| row.has(tag)) {
            return row;
        }

        let is_given = |tag: &SubjectTag| row.has(*tag) || self.placeholders.contains(tag);
        let mut identifiers = stored.real_identifiers(settings);
        identifiers.retain(|old| {
            old.id_type.is_some_and(IdType::is_document)
                && self.identifiers.iter().all(|it| it.id_type != old.id_type)
                && !old.tags.iter().any(|(_, tag)| is_given(tag))
        });
        if identifiers.is_empty() {
            return row;
        }

        identifiers.extend_from_slice(&self.identifiers);
        identifiers.sort_by_key(|it| IdentifierTags::of_tag(it.tags[0].1, it.id_type).rank());
        // The kept documents have tags only under the peppers of their registration.
        let merged = Self {
            identifiers,
            epoch: self.epoch.min(stored.epoch),
            peppers: stored.peppers.clone(),
            ..self.clone()
        };
        merged.row()
    }

    /// The row of a new customer.
    pub fn row(&self) -> CustomerRow {
        let tags = self
            .identifiers
            .iter()
            .flat_map(|identifier| &identifier.tags);
        let mut tags: Vec<_> = tags.map(|(_, tag)| *tag).collect();
        tags.sort_unstable();
        tags.dedup();
        CustomerRow {
            group: self.group.clone(),
            tags: tags.iter().map(|tag| tag.to_vec()).collect(),
            epoch: self.epoch,
            peppers: self.peppers.clone(),
            identifiers: self
                .identifiers
                .iter()
                .map(|it| identifier_row(it, &tags))
                .collect(),
            ..CustomerRow::default()
        }
    }
}

impl CustomerRow {
    /// The identifiers as they were registered, without placeholders.
    pub(crate) fn real_identifiers(&self, settings: &LocalSettings) -> Vec<CustomerIdentifier> {
        let mut identifiers = Vec::new();
        for (index, known) in self.identifier_tags(self.epoch).into_iter().enumerate() {
            if settings.is_placeholder(known.all.iter().copied()) {
                continue;
            }
            let epochs = self
                .identifiers
                .get(index)
                .map_or_else(|| vec![self.epoch], |it| it.epochs.clone());
            identifiers.push(CustomerIdentifier {
                id_type: known.id_type,
                tags: epochs.into_iter().zip(known.all).collect(),
            });
        }
        identifiers
    }
}

fn identifier_row(identifier: &CustomerIdentifier, all: &[SubjectTag]) -> IdentifierRow {
    let indexed = identifier.tags.iter().filter_map(|(epoch, tag)| {
        (0..)
            .zip(all)
            .find(|(_, other)| *other == tag)
            .map(|(index, _): (u32, _)| (index, *epoch))
    });
    let (tags, epochs) = indexed.unzip();
    IdentifierRow {
        id_type: identifier.id_type.map_or(0, |it| it.number().into()),
        tags,
        epochs,
    }
}

/// An identifier to register.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CustomerIdentifier {
    /// Its type; `None` if only a tag was given.
    pub id_type: Option<IdType>,
    /// Its tags with their pepper epochs, the oldest first.
    pub tags: Vec<(u32, SubjectTag)>,
}

/// A change of the platform's customers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CustomersChange {
    /// These are customers. One whose reference is known gets what is new in place of what was known.
    Add {
        /// The customers.
        customers: Vec<CustomerDraft>,
        /// What the request says about the identifiers that it omits.
        kind: RegistrationKind,
        /// The caller, for the audit log.
        person: Actor,
    },
    /// Those with these references are customers no more.
    Remove(Vec<String>, Actor),
}

impl CustomersChange {
    /// How many customers it names.
    pub const fn count(&self) -> usize {
        match self {
            Self::Add { customers, .. } => customers.len(),
            Self::Remove(references, _) => references.len(),
        }
    }
}

/// What a change of customers came to.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CustomersChanged {
    /// How many were added.
    pub added: u32,
    /// How many were known, and have changed.
    pub changed: u32,
    /// The indexes of those who were already registered in the same way.
    pub unchanged: Vec<usize>,
    /// How many were removed.
    pub removed: u32,
    /// The warnings, each with the index of its customer.
    pub warnings: Vec<(usize, RegistrationWarning)>,
}

/// A person's answer to the brake is in the ledger and in the audit log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BrakeAnswered {
    /// The number of its entry in the audit log.
    pub audit: u64,
    /// How many subjects it is for.
    pub subjects: u64,
    /// Whether an earlier request with the same key had given it.
    pub repeated: Repeated,
}

/// How the brake is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct BrakeState {
    /// Since when measures wait because of it; none: none does.
    pub engaged_at: Option<Time>,
    /// How many subjects wait.
    pub waiting: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_update_keeps_an_omitted_document_unless_it_was_given_as_a_placeholder() {
        let (document, phone) = (SubjectTag([1; 32]), SubjectTag([2; 32]));
        let identifier = |id_type, tag| CustomerIdentifier {
            id_type: Some(id_type),
            tags: vec![(1, tag)],
        };
        let mut draft = CustomerDraft {
            reference: "C-1".to_owned(),
            group: String::new(),
            identifiers: vec![
                identifier(IdType::IdNumber, document),
                identifier(IdType::Phone, phone),
            ],
            epoch: 1,
            peppers: Vec::new(),
            placeholders: Vec::new(),
        };
        let stored = draft.row();
        let settings = LocalSettings::default();
        let keeps = |draft: &CustomerDraft| {
            let row = draft.row_after(Some(&stored), RegistrationKind::Update, &settings);
            row.has(document)
        };

        draft.identifiers.remove(0);
        assert!(keeps(&draft));
        draft.placeholders.push(document);
        assert!(!keeps(&draft));
    }
}
