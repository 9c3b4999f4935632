//! Keeps numbers from outside China out of free text.
//!
//! No text is judged by its pattern, because a Kenyan number may look like a date, and a Nigerian one like any 11 digits.
//! It is compared with the numbers of the people whom the request names.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use interlock_engine::local::IdentifierTags;
use interlock_node::sentences::AddCoded as _;
use interlock_record::characters::ascii_form;
use interlock_record::{Country, IdType, Normalised, marked_as_bvn, normalise_in};
use interlock_types::audit::MAX_WHY_BYTES;
use interlock_wire::{Violations, v1};
use tonic::Result;
use zeroize::Zeroizing;

use super::references::parts;
use super::{Borrower, MAX_IDENTIFIERS, Resolver};
use crate::diagnostics::ContainsIdentifier;
use crate::requests::person::Origin;

/// Shorter numbers occur in unrelated texts by chance.
const MIN_LENGTH: usize = 6;
/// In a batch, shorter numbers occur in other borrowers' references by chance.
const MIN_UNIQUE_LENGTH: usize = 12;
/// The lengths of mobile numbers without a prefix.
const PHONE_LENGTHS: RangeInclusive<usize> = 8..=12;

/// A request's foreign identity numbers and local phones, by length, each list sorted by [`Resolver::digits`].
pub(super) type ForeignNumbers = BTreeMap<usize, Vec<Normalised>>;

impl Resolver {
    /// Refuses a text that contains a foreign number of `borrower`, or else of anyone in the request.
    pub(crate) fn check_foreign(
        &self,
        field: impl Into<String>,
        text: &str,
        borrower: Option<&Borrower>,
        violations: &mut Violations,
    ) {
        if let Some(id_type) = self.find_foreign(text, borrower) {
            violations.add_coded(field, &ContainsIdentifier(id_type));
        }
    }

    /// The same for what goes into the audit log: the call's reason header, and its fields `why` and `by`, if any.
    pub(crate) fn check_audited(&self, origin: &Origin, why_and_by: &[&str]) -> Result<()> {
        let mut violations = Violations::default();
        let fields = ["why", "by"].into_iter().zip(why_and_by.iter().copied());
        for (field, text) in fields.chain(origin.reason().map(|text| ("why", text))) {
            self.check_foreign(field, text, None, &mut violations);
        }
        violations.finish(Some(()))
    }

    pub(super) fn find_foreign(&self, text: &str, borrower: Option<&Borrower>) -> Option<IdType> {
        if text.len() < MIN_LENGTH || !text.contains(char::is_numeric) {
            return None;
        }
        let given = self.foreign_numbers.get_or_init(|| self.given_foreign());
        if given.is_empty() && self.country == Country::CHINA {
            return None;
        }

        let mut folded = Zeroizing::new(String::with_capacity(text.len()));
        folded.extend(
            text.chars()
                .map(ascii_form)
                .filter(char::is_ascii_alphanumeric)
                .take(MAX_WHY_BYTES),
        );
        folded.make_ascii_uppercase();

        // Without a borrower, the text is compared with everyone in a batch, and short numbers match by chance.
        let least = if borrower.is_none() && self.is_batch() {
            MIN_UNIQUE_LENGTH
        } else {
            MIN_LENGTH
        };
        let found = given.range(least..).rev().find_map(|(length, sorted)| {
            let position = |part| sorted.binary_search_by(|it| self.digits(it).cmp(part)).ok();
            // A short number counts only if it is this borrower's own: another person's may match by chance.
            let owner = if *length < MIN_UNIQUE_LENGTH {
                borrower
            } else {
                None
            };
            let mut found = parts(&folded, *length)
                .filter_map(position)
                .map(|at| &sorted[at]);
            found.find(|value| owner.is_none_or(|owner| self.belongs_to(value, owner)))
        });

        // Customers and tags come without raw values, so their numbers can be found only by tagging the text.
        found.map(Normalised::id_type).or_else(|| match borrower {
            Some(it) if it.by_tag || it.customer.is_some() => self.find_by_tags(&folded, least, it),
            Some(_) => None,
            None => {
                let mut all = self.all_customers();
                all.identifiers.extend(
                    self.names
                        .tags
                        .iter()
                        .map(|tag| IdentifierTags::of_tag(*tag, None)),
                );
                self.find_by_tags(&folded, least, &all)
            }
        })
    }

    /// Whether the request evidently names several people.
    fn is_batch(&self) -> bool {
        let numbers = self
            .names
            .raw
            .iter()
            .filter(|(id_type, _)| *id_type == v1::IdType::IdNumber);
        numbers.count() + self.customers.len() > 1
            || self.names.raw.len() + self.names.tags.len() > MAX_IDENTIFIERS
    }

    /// What every spelling of a number contains. Empty for other identifiers.
    fn digits<'a>(&self, value: &'a Normalised) -> &'a str {
        let number = value
            .foreign_number()
            .or_else(|| value.phone_in(self.country));
        number.unwrap_or_default().trim_start_matches('0')
    }

    fn given_foreign(&self) -> ForeignNumbers {
        let is_abroad = self.country != Country::CHINA;
        let values = self.names.raw.iter().filter_map(|(id_type, raw)| {
            let may_name_country = !raw.starts_with(|c: char| c.is_ascii_digit());
            let id_type = match id_type {
                v1::IdType::IdNumber if is_abroad || may_name_country => IdType::IdNumber,
                v1::IdType::Phone if is_abroad => IdType::Phone,
                _ => return None,
            };
            normalise_in(self.country, id_type, raw, self.rules).ok()
        });
        let mut all = ForeignNumbers::new();
        for value in values.filter(|value| !self.placeholders.contains(value)) {
            let length = self.digits(&value).len();
            if length >= MIN_LENGTH {
                all.entry(length).or_default().push(value);
            }
        }
        for list in all.values_mut() {
            list.sort_by(|one, other| self.digits(one).cmp(self.digits(other)));
        }
        all
    }

    /// Where only tags are known, each part of the text that could be a number of the node's country is tagged.
    fn find_by_tags(&self, folded: &str, least: usize, borrower: &Borrower) -> Option<IdType> {
        if self.country == Country::CHINA || borrower.identifiers.is_empty() {
            return None;
        }
        let candidates = [
            (IdType::IdNumber, self.country.number_lengths()),
            (IdType::Phone, PHONE_LENGTHS),
        ];
        candidates.into_iter().find_map(|(id_type, lengths)| {
            let mut parts = lengths
                .filter(|it| *it >= least)
                .flat_map(|it| parts(folded, it));
            let is_own = |text: &str| {
                normalise_in(self.country, id_type, text, self.rules)
                    .is_ok_and(|value| self.belongs_to(&value, borrower))
            };
            let may_be_bvn = self.country == Country::NIGERIA && id_type == IdType::IdNumber;
            let is_own_bvn =
                |text: &str| may_be_bvn && is_own(&Zeroizing::new(marked_as_bvn(text)));
            parts
                .any(|part| is_own(part) || is_own_bvn(part))
                .then_some(id_type)
        })
    }
}
