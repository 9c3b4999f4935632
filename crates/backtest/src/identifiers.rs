//! Numbers the identifiers in loan lists, and groups those that loans connect.

use std::collections::{BTreeMap, HashMap};

use interlock_engine::local::{IdentifierTags, preference_key};
use interlock_record::{
    Country, IdType, NEWEST_RULES, Normalised, Placeholders, SubjectTag, normalise,
};
use interlock_tables::{Cause, cause};
use interlock_types::identifiers::ID_PREFERENCE;

/// An identifier without its text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Identifier {
    number: usize,
    id_type: IdType,
}

/// All identifiers in the lists.
#[derive(Default)]
pub(crate) struct Identifiers {
    numbers: BTreeMap<IdType, HashMap<Box<str>, usize>>,
    /// By number: whether it is a document, or some row's preferred identifier.
    is_subject: Vec<bool>,
    placeholders: Placeholders,
}

/// Disjoint sets of identifiers (union-find). Each element is the number of an identifier's parent.
#[derive(Debug)]
pub(crate) struct IdentifierGroups(Vec<usize>);

impl Identifier {
    /// The engine tells tags apart by their first bytes, so the number is little-endian.
    pub(crate) fn tag(self) -> SubjectTag {
        let mut tag = [0; 32];
        tag[..size_of::<usize>()].copy_from_slice(&self.number.to_le_bytes());
        SubjectTag(tag)
    }

    pub(crate) fn tags(self) -> IdentifierTags {
        IdentifierTags::of_tag(self.tag(), Some(self.id_type))
    }
}

impl Identifiers {
    /// Adds a row's identifiers, and returns at least one, in a node's order of preference.
    ///
    /// # Errors
    /// When the first one is missing or invalid.
    pub(crate) fn add(&mut self, given: &[(IdType, String)]) -> Result<Box<[Identifier]>, Cause> {
        let mut read = given
            .iter()
            .map(|(id_type, it)| normalise(*id_type, it, NEWEST_RULES));
        let first = read.next().ok_or_else(|| cause!(NoIdentifier))??;
        let mut valid: Vec<_> = std::iter::once(first).chain(read.flatten()).collect();
        if valid.len() > 1 && !valid.iter().all(|it| self.placeholders.contains(it)) {
            valid.retain(|it| !self.placeholders.contains(it));
        }
        valid.sort_by(|a, b| preference_key(a).cmp(&preference_key(b)));
        valid.dedup();
        let numbered = valid.iter().enumerate().map(|(place, it)| {
            let id_type = it.id_type();
            let entry = self
                .numbers
                .entry(id_type)
                .or_default()
                .entry(it.reveal().into());
            let number = *entry.or_insert_with(|| {
                self.is_subject.push(id_type.is_document());
                self.is_subject.len() - 1
            });
            self.is_subject[number] |= place == 0;
            Identifier { number, id_type }
        });
        Ok(numbered.collect())
    }

    /// The types of identifier that can name a borrower, the preferred one first. Outside China, a phone would pass
    /// for a travel permit or an identity number, so these count only if the lists have some.
    pub(crate) fn subject_types(&self, country: Country) -> Vec<IdType> {
        let is_used = |id_type| self.subjects_of(id_type).next().is_some();
        let is_distinct =
            |it: IdType| it == IdType::Passport || (it.is_document() && country == Country::CHINA);
        ID_PREFERENCE
            .into_iter()
            .filter(|it| is_distinct(*it) || is_used(*it))
            .collect()
    }

    pub(crate) fn contains(&self, id: &Normalised) -> bool {
        self.numbers
            .get(&id.id_type())
            .is_some_and(|it| it.contains_key(id.reveal()))
    }

    /// The identifiers that can be flagged, in no order. A text of several types has the preferred one.
    pub(crate) fn subjects(&self) -> impl Iterator<Item = (&str, Identifier)> {
        ID_PREFERENCE
            .into_iter()
            .enumerate()
            .flat_map(move |(rank, id_type)| {
                self.subjects_of(id_type).filter(move |(text, _)| {
                    let preferred = ID_PREFERENCE[..rank].iter();
                    let mut alike = preferred.filter_map(|it| self.numbers.get(it)?.get(*text));
                    !alike.any(|number| self.is_subject[*number])
                })
            })
    }

    fn subjects_of(&self, id_type: IdType) -> impl Iterator<Item = (&str, Identifier)> {
        let all = self.numbers.get(&id_type).into_iter().flatten();
        all.filter(|(_, number)| self.is_subject[**number])
            .map(move |(text, number)| {
                (
                    &**text,
                    Identifier {
                        number: *number,
                        id_type,
                    },
                )
            })
    }

    /// Groups the identifiers that these pairs connect, directly or through others.
    pub(crate) fn group(&self, pairs: impl Iterator<Item = [Identifier; 2]>) -> IdentifierGroups {
        let mut groups = IdentifierGroups((0..self.is_subject.len()).collect());
        // A phone that is never flagged carries no evidence from one loan to another.
        for pair in pairs.filter(|pair| pair.iter().all(|it| self.is_subject[it.number])) {
            let [one, other] = pair.map(|it| groups.root(it.number));
            groups.0[one.max(other)] = one.min(other);
        }
        for number in 0..groups.0.len() {
            groups.0[number] = groups.root(number);
        }
        groups
    }
}

impl IdentifierGroups {
    /// The number of an identifier's group.
    pub(crate) fn of(&self, identifier: Identifier) -> usize {
        self.0[identifier.number]
    }

    fn root(&mut self, mut number: usize) -> usize {
        while self.0[number] != number {
            self.0[number] = self.0[self.0[number]];
            number = self.0[number];
        }
        number
    }
}

/// Omits the identifiers' texts.
impl std::fmt::Debug for Identifiers {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Identifiers")
            .field("count", &self.is_subject.len())
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kenyan_phone_is_not_tried_as_a_travel_permit() {
        let mut listed = Identifiers::default();
        listed
            .add(&[(IdType::Phone, "+254700000002".to_owned())])
            .expect("a valid phone");
        assert_eq!(
            listed.subject_types(Country::KENYA),
            [IdType::Passport, IdType::Phone]
        );
    }
}
