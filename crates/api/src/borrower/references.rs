//! Keeps identifiers out of a lender's own references, and recognises retries across peppers.
//!
//! About one in eleven 18-digit loan numbers that contain a date is a valid ID number. So a reference
//! is compared with the request's identifiers, and judged by its pattern only where those are unknown.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::replica::IdempotencyKey;
use interlock_node::sentences::AddCoded as _;
use interlock_record::characters::ascii_form;
use interlock_record::{
    IdType, Normalised, Pepper, SubjectTag, find_identifier_in, has_id_number, normalise,
    normalise_in, tag,
};
use interlock_wire::Violations;
use prost::Message;
use zeroize::Zeroizing;

use super::{Borrower, Resolver};
use crate::diagnostics::{ContainsIdentifier, Tolerated};
use crate::{requests, warning};

/// Shorter numbers occur in unrelated references by chance.
const MIN_NUMBER_LENGTH: usize = 8;
/// Shorter device names, such as `dev-7`, identify nobody. A MAC address has this length.
const MIN_DEVICE_LENGTH: usize = 12;
/// Longer references are refused for their length, so the rest is not searched.
const MAX_SEARCHED: usize = 256;
/// The parts of a reference that are compared with a customer's tags: a type and a length.
const CANDIDATES: [(IdType, usize); 8] = [
    (IdType::IdNumber, 18),
    (IdType::IdNumber, 15),
    (IdType::ResidencePermit, 15),
    (IdType::TravelPermit, 9),
    (IdType::TravelPermit, 8),
    (IdType::Phone, 11),
    (IdType::BankCard, 16),
    (IdType::BankCard, 19),
];

/// The folded spellings of a request's identifiers by length, each list sorted.
pub(super) type Spellings = BTreeMap<usize, Vec<(Zeroizing<String>, IdType)>>;

impl Resolver {
    /// Checks a loan number or another reference of `borrower` that no other member sees.
    pub(crate) fn check_reference(
        &self,
        field: impl Into<String>,
        text: &str,
        borrower: Option<&Borrower>,
        violations: &mut Violations,
    ) {
        let found = self
            .find_foreign(text, borrower)
            .or_else(|| self.identifier_in(text, borrower));
        if let Some(id_type) = found {
            violations.add_coded(field, &ContainsIdentifier(id_type));
        }
    }

    /// Checks the number of an existing case or loan. One that any release has accepted must stay
    /// usable, so an identifier other than a document only gets a warning.
    pub(crate) fn check_existing_case(
        &self,
        field: impl Into<String>,
        text: &str,
        borrower: Option<&Borrower>,
        violations: &mut Violations,
    ) {
        let foreign = self.find_foreign(text, borrower);
        let Some(id_type) = foreign.or_else(|| self.identifier_in(text, borrower)) else {
            return;
        };
        if id_type.is_document() && (foreign.is_some() || has_id_number(text)) {
            violations.add_coded(field, &ContainsIdentifier(id_type));
        } else {
            warning::note_input(Tolerated::Identifier(id_type));
        }
    }

    fn identifier_in(&self, text: &str, borrower: Option<&Borrower>) -> Option<IdType> {
        self.find_given(text).or_else(|| match borrower {
            Some(
                customer @ Borrower {
                    customer: Some(_), ..
                },
            ) => self.find_registered(text, customer),
            Some(Borrower { by_tag: true, .. }) if has_id_number(text) => Some(IdType::IdNumber),
            Some(tagged @ Borrower { by_tag: true, .. }) => self.find_registered(text, tagged),
            _ => None,
        })
    }

    /// Checks a reference that belongs to the whole request, such as that of a consent.
    pub(crate) fn check_text(&self, field: &str, text: &str, violations: &mut Violations) {
        let found = self.find_foreign(text, None);
        let found = found.or_else(|| self.find_given(text)).or_else(|| {
            if self.names.has_tag || text.is_empty() {
                return find_identifier_in(self.country, text);
            }
            self.find_registered(text, &self.all_customers())
        });
        if let Some(id_type) = found {
            violations.add_coded(field, &ContainsIdentifier(id_type));
        }
    }

    /// The identifiers of all customers that the request names.
    pub(super) fn all_customers(&self) -> Borrower {
        let identifiers = self
            .customers
            .values()
            .flat_map(|row| row.identifier_tags(self.epoch));
        Borrower::with(identifiers.collect())
    }

    /// Checks the request's idempotency key.
    pub(crate) fn check_key(&self, key: &str, violations: &mut Violations) {
        requests::idempotency_key(key, violations);
        self.check_text("idempotency_key", key, violations);
    }

    /// As [`requests::idempotency`], with the digests that the resolved request has under other
    /// peppers and rules.
    pub(crate) fn idempotency(
        &self,
        method: &str,
        key: String,
        request: &impl Message,
    ) -> Option<IdempotencyKey> {
        let mut idempotency = requests::idempotency(&self.peppers, method, key, request)?;
        for (_, pepper) in self.peppers.all() {
            for rules in BTreeSet::from([self.first_rules, self.rules]) {
                let tags = self.tags_under(pepper, rules);
                if !tags.is_empty() {
                    let encoded = replace_tags(request.encode_to_vec(), &tags);
                    idempotency
                        .other_digests
                        .push(requests::digest_of_bytes(method, &encoded));
                }
            }
        }
        Some(idempotency)
    }

    /// Maps current tags to those under another pepper and other rules, where they differ.
    fn tags_under(&self, other: &Pepper, rules: u32) -> BTreeMap<SubjectTag, SubjectTag> {
        let Some(current) = self.peppers.of(self.epoch) else {
            return BTreeMap::new();
        };
        let is_current = std::ptr::eq(current, other);
        if is_current && rules == self.rules {
            return BTreeMap::new();
        }
        let pairs = self.names.raw.iter().filter_map(|(id_type, raw)| {
            let id_type = IdType::try_from(*id_type).ok()?;
            let under = |rules| normalise_in(self.country, id_type, raw, rules).ok();
            let now = under(self.rules)?;
            let then = under(rules)?;
            (!is_current || now != then).then(|| (tag(current, &now), tag(other, &then)))
        });
        pairs.collect()
    }

    fn find_given(&self, text: &str) -> Option<IdType> {
        if significant(text).count() < MIN_NUMBER_LENGTH {
            return None;
        }
        let text = fold(text);
        let spellings = self.spellings.get_or_init(|| self.given_spellings());
        spellings.iter().rev().find_map(|(length, sorted)| {
            let position = |part| {
                sorted
                    .binary_search_by(|(it, _)| it.as_str().cmp(part))
                    .ok()
            };
            parts(&text, *length)
                .find_map(position)
                .map(|index| sorted[index].1)
        })
    }

    fn given_spellings(&self) -> Spellings {
        let mut all = Spellings::new();
        let values = self.names.raw.iter().filter_map(|(id_type, raw)| {
            normalise_in(self.country, (*id_type).try_into().ok()?, raw, self.rules).ok()
        });
        for value in values.filter(|value| !self.placeholders.contains(value)) {
            for spelling in spellings(&value) {
                all.entry(spelling.len())
                    .or_default()
                    .push((spelling, value.id_type()));
            }
        }
        for list in all.values_mut() {
            list.sort_by(|(one, _), (other, _)| one.as_str().cmp(other));
        }
        all
    }

    /// Only tags are known of this borrower, so each part of the text that could be an identifier is tagged.
    fn find_registered(&self, text: &str, customer: &Borrower) -> Option<IdType> {
        let text = fold(text);
        let may_have = |id_type| {
            customer
                .identifiers
                .iter()
                .any(|it| it.id_type.is_none_or(|own| own == id_type))
        };
        let found = CANDIDATES.into_iter().find(|&(id_type, length)| {
            let mut read =
                parts(&text, length).filter_map(|part| normalise(id_type, part, self.rules).ok());
            may_have(id_type) && read.any(|value| self.belongs_to(&value, customer))
        });
        found.map(|(id_type, _)| id_type)
    }

    /// Whether a borrower has this identifier, under any pepper.
    pub(super) fn belongs_to(&self, value: &Normalised, borrower: &Borrower) -> bool {
        let mut tags = self.peppers.all().map(|(_, pepper)| tag(pepper, value));
        tags.any(|tag| borrower.tags().any(|own| own == tag))
    }
}

/// Folded texts of which every spelling of an identifier contains one.
fn spellings(value: &Normalised) -> Vec<Zeroizing<String>> {
    let text = value.reveal();
    let mut forms = match value.id_type() {
        IdType::IdNumber if value.foreign_number().is_some() => Vec::new(),
        // Without the check digit, and in the old form without the century.
        IdType::IdNumber => vec![
            fold(&text[..17]),
            [&text[..6], &text[8..17]].concat().into(),
        ],
        IdType::Phone => vec![fold(text.strip_prefix("+86").unwrap_or(text))],
        IdType::Passport => text.split(' ').chain([text]).map(fold).collect(),
        _ => vec![fold(text)],
    };
    let least = if value.id_type() == IdType::Device {
        MIN_DEVICE_LENGTH
    } else {
        MIN_NUMBER_LENGTH
    };
    forms.retain(|form| form.len() >= least);
    forms
}

/// The ASCII letters and digits of a text in upper case, with the letter O as zero.
fn fold(text: &str) -> Zeroizing<String> {
    let mut folded = Zeroizing::new(String::with_capacity(text.len().min(MAX_SEARCHED)));
    folded.extend(significant(text).map(|c| {
        if matches!(c, 'o' | 'O') {
            '0'
        } else {
            c.to_ascii_uppercase()
        }
    }));
    folded
}

fn significant(text: &str) -> impl Iterator<Item = char> {
    text.chars()
        .map(ascii_form)
        .filter(char::is_ascii_alphanumeric)
        .take(MAX_SEARCHED)
}

pub(super) fn parts(folded: &str, length: usize) -> impl Iterator<Item = &str> {
    (length..=folded.len()).map(move |end| &folded[end - length..end])
}

/// Replaces tags in an encoded message. Tags are random and of equal length, so nothing else changes.
fn replace_tags(mut encoded: Vec<u8>, tags: &BTreeMap<SubjectTag, SubjectTag>) -> Vec<u8> {
    for start in 0..encoded.len() {
        if let Some(bytes) = encoded[start..].first_chunk_mut()
            && let Some(other) = tags.get(&SubjectTag(*bytes))
        {
            *bytes = other.0;
        }
    }
    encoded
}
