//! Resolves the people that one request names.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::{Arc, OnceLock};

use interlock_engine::ledger::rows::CustomerRow;
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::CustomerIdentifier;
use interlock_node::custody::peppers::{FETCH_ADVICE, Peppers, RequiredPeppers};
use interlock_node::sentences::AddCoded as _;
use interlock_record::{Country, IdType, Placeholders, SubjectTag, Time, has_misread_label};
use interlock_wire::{ErrorReason, Violations, refusal, v1};
use tonic::Result;

use super::foreign::ForeignNumbers;
use super::identifier::Identifier;
use super::references::Spellings;
use super::{Borrower, MAX_IDENTIFIERS, MAX_SUBJECTS, Names, wipe_borrowers, wipe_identifiers};
use crate::diagnostics::{Gap, SubjectError, Tolerated};
use crate::requests::{Validated, invalid};
use crate::responses::tag_identifier;
use crate::{ReadContext, read_store, warning};

/// What a call needs of a borrower. Placeholders beside a real identifier are always dropped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Usage {
    /// A placeholder will do: it may have been flagged before it was listed as one.
    Read,
    /// At least one real identifier.
    Write,
    /// Also the type and current tag of each identifier, to record a flag or an activity.
    Record,
}

/// Resolves the names of one request, under the charter in force when it arrived.
pub(crate) struct Resolver {
    /// The current pepper epoch.
    pub epoch: u32,
    /// The version of the rules in force.
    pub rules: u32,
    pub now: Time,
    /// The setting `country`.
    pub country: Country,
    pub(super) peppers: Arc<Peppers>,
    pub(super) placeholders: Arc<Placeholders>,
    /// The version of the rules in the first charter.
    pub(super) first_rules: u32,
    pub(super) names: Names,
    pub(super) spellings: OnceLock<Spellings>,
    pub(super) foreign_numbers: OnceLock<ForeignNumbers>,
    missing_pepper: Option<u32>,
    /// What `customers` need. Computed only if there are any.
    required: RequiredPeppers,
    pub(super) customers: BTreeMap<String, CustomerRow>,
}

impl ReadContext {
    /// The resolver for a request.
    ///
    /// # Errors
    /// When the request has a raw identifier, and the current pepper is not on this node.
    pub(crate) async fn resolver(&self, mut names: Names) -> Result<Resolver> {
        let now = self.now();
        let charters = self.charters.now();
        let in_force = charters.at(now);
        let epoch = in_force.pepper_epoch;
        let rules = in_force.rules;
        if !self.peppers.has(in_force) && !names.raw.is_empty() {
            let message = format!(
                "the pepper of epoch {epoch}, in force now, is not on this node: {FETCH_ADVICE}"
            );
            return Err(refusal(ErrorReason::NoPepper, message));
        }

        let mut numbers = names
            .raw
            .iter()
            .filter(|(id_type, _)| *id_type == v1::IdType::IdNumber);
        if numbers.any(|(_, raw)| has_misread_label(raw, self.country)) {
            warning::note_input(Tolerated::MisreadLabel);
        }

        let references = std::mem::take(&mut names.customers);
        let mut customers = BTreeMap::new();
        let mut required = RequiredPeppers::default();
        if !references.is_empty() {
            required = self.peppers.required(&charters, now);
            let read = read_store(self, move |this| {
                for reference in references {
                    customers.extend(this.customer(&reference)?.map(|row| (reference, row)));
                }
                Ok(customers)
            });
            customers = Box::pin(read).await?;
        }

        Ok(Resolver {
            epoch,
            rules,
            now,
            country: self.country,
            peppers: self.peppers.clone(),
            placeholders: self.placeholders.clone(),
            first_rules: charters.chain()[0].rules,
            names,
            spellings: OnceLock::new(),
            foreign_numbers: OnceLock::new(),
            missing_pepper: self.peppers.missing_old(&charters, now).pop(),
            required,
            customers,
        })
    }

    /// Resolves the fields `subject` and `borrower` of a request that only reads.
    pub(crate) async fn resolve(
        &self,
        subject: Option<&mut v1::Subject>,
        borrower: Option<&mut v1::Borrower>,
        violations: &mut Violations,
    ) -> Result<(Resolver, Option<Borrower>)> {
        let names = Names::of(subject.as_deref(), borrower.as_deref());
        let resolver = self.resolver(names).await?;
        let borrower = resolver.either("", (subject, borrower), Usage::Read, violations);
        Ok((resolver, borrower))
    }

    /// Resolves the field `borrower` of a request that only reads, and need not name anybody.
    pub(crate) async fn resolve_optional(
        &self,
        borrower: Option<&mut v1::Borrower>,
        violations: &mut Violations,
    ) -> Result<Option<Borrower>> {
        if borrower.is_none() {
            return Ok(None);
        }
        Ok(self.resolve(None, borrower, violations).await?.1)
    }
}

/// Removes the placeholders, and returns their tags.
fn drop_placeholders(identifiers: &mut Vec<Identifier>) -> Vec<SubjectTag> {
    let placeholders = identifiers.extract_if(.., |it| it.placeholder.is_some());
    placeholders.flat_map(|it| it.tags.all).collect()
}

/// The fields `subject` and `borrower` of a message.
type Fields<'a> = (Option<&'a mut v1::Subject>, Option<&'a mut v1::Borrower>);

impl Resolver {
    /// Resolves whichever of `subject` and `borrower` is set. `path` is the prefix of their field names.
    pub(crate) fn either(
        &self,
        path: &str,
        fields: Fields<'_>,
        usage: Usage,
        violations: &mut Violations,
    ) -> Option<Borrower> {
        match fields {
            (subject, None) => self.subject(&format!("{path}subject"), subject, usage, violations),
            (None, borrower) => {
                self.borrower(&format!("{path}borrower"), borrower, usage, violations)
            }
            (subject, borrower) => {
                wipe_identifiers(subject);
                wipe_borrowers(borrower);
                violations.add(
                    format!("{path}borrower"),
                    "expected subject or borrower, got both",
                );
                None
            }
        }
    }

    /// As [`Self::either`], where `subject` is a tag.
    pub(crate) fn tag_or_borrower(
        &self,
        tag: &[u8],
        borrower: Option<&mut v1::Borrower>,
        violations: &mut Violations,
    ) -> Option<Borrower> {
        if borrower.is_none() {
            let tag = SubjectTag::from_slice(tag).ok_or("expected a tag of 32 bytes");
            return violations.check("subject", tag).map(Borrower::of_tag);
        }
        let mut subject = (!tag.is_empty()).then(v1::Subject::default);
        self.either("", (subject.as_mut(), borrower), Usage::Read, violations)
    }

    /// Resolves a single identifier or tag. A tag has no type, whatever the usage.
    pub(crate) fn subject(
        &self,
        field: &str,
        subject: Option<&mut v1::Subject>,
        usage: Usage,
        violations: &mut Violations,
    ) -> Option<Borrower> {
        let (below, error) = match subject.map(|subject| self.read_subject(subject)) {
            Some(Ok(Identifier {
                placeholder: Some(error),
                ..
            })) if usage != Usage::Read => (".identifier.value", error.into()),
            Some(Ok(identifier)) => return Some(self.of_identifiers(vec![identifier])),
            Some(Err(invalid)) => invalid,
            None => ("", SubjectError::Missing),
        };
        violations.add_coded(format!("{field}{below}"), &error);
        None
    }

    /// Resolves at most [`MAX_SUBJECTS`] subjects, each a person of their own.
    pub(crate) fn subjects(&self, subjects: &mut [v1::Subject]) -> Validated<Vec<Borrower>> {
        let count = subjects.len();
        if count > MAX_SUBJECTS {
            wipe_identifiers(subjects);
            return Err(invalid(
                "subjects",
                format!("expected at most {MAX_SUBJECTS} subjects, got {count}"),
            ));
        }

        let mut violations = Violations::default();
        let resolved = subjects
            .iter_mut()
            .enumerate()
            .filter_map(|(index, subject)| {
                self.subject(
                    &format!("subjects[{index}]"),
                    Some(subject),
                    Usage::Write,
                    &mut violations,
                )
            });
        let resolved = resolved.collect();
        violations.finish(Some(resolved))
    }

    /// Resolves a borrower. The request is left with tags in the order of preference, so that a retry
    /// with another order or spelling has the same digest.
    pub(crate) fn borrower(
        &self,
        field: &str,
        given: Option<&mut v1::Borrower>,
        usage: Usage,
        violations: &mut Violations,
    ) -> Option<Borrower> {
        let is_allowed = |_: &IdentifierTags| usage == Usage::Read;
        self.borrower_allowing(is_allowed, field, given, usage, violations)
    }

    /// As [`Self::borrower`], where a borrower with only placeholders needs one that `is_allowed`.
    pub(crate) fn borrower_allowing(
        &self,
        is_allowed: impl Fn(&IdentifierTags) -> bool,
        field: &str,
        given: Option<&mut v1::Borrower>,
        usage: Usage,
        violations: &mut Violations,
    ) -> Option<Borrower> {
        let given = violations.check(field, given.ok_or("required, but not given"))?;
        let count = given.identifiers.len();
        if !check_shape(field, count, &given.customer, violations) {
            wipe_borrowers([given]);
            return None;
        }
        if count == 0 {
            return self.customer(
                format!("{field}.customer"),
                &given.customer,
                usage,
                violations,
            );
        }

        let mut read = Vec::with_capacity(count);
        for (index, identifier) in given.identifiers.drain(..).enumerate() {
            let at = |below| format!("{field}.identifiers[{index}]{below}");
            match self.read_identifier(identifier) {
                Ok(it) if usage == Usage::Record && it.tags.id_type.is_none() => {
                    violations.add(at(".id_type"), "required with a tag, but not given");
                }
                Ok(identifier) => read.push(identifier),
                Err((below, error)) => violations.add_coded(at(below), &error),
            }
        }
        if read.len() < count {
            return None;
        }

        // Many people share a placeholder, so it is dropped if there is a real identifier.
        let mut dropped = Vec::new();
        if read.iter().any(|it| it.placeholder.is_none()) {
            dropped = drop_placeholders(&mut read);
        } else if !read.iter().any(|it| is_allowed(&it.tags))
            && let Some(error) = &read[0].placeholder
        {
            violations.add_coded(format!("{field}.identifiers[0].value"), error);
            return None;
        }

        let borrower = Borrower {
            dropped,
            ..self.of_identifiers(read)
        };
        given.identifiers.extend(
            borrower
                .identifiers
                .iter()
                .map(|it| tag_identifier(it.id_type, it.current)),
        );
        Some(borrower)
    }

    /// Reads the identifiers of a customer to register, without placeholders.
    pub(crate) fn new_customer(
        &self,
        field: &str,
        subjects: &mut [v1::Subject],
        violations: &mut Violations,
    ) -> Option<(Borrower, Vec<CustomerIdentifier>)> {
        if !check_shape(field, subjects.len(), "", violations) {
            wipe_identifiers(subjects);
            return None;
        }

        let mut read = Vec::new();
        for (index, subject) in subjects.iter_mut().enumerate() {
            match self.read_subject(subject) {
                Ok(identifier) => read.push(identifier),
                Err((below, error)) => {
                    violations.add_coded(format!("{field}.identifiers[{index}]{below}"), &error);
                }
            }
        }
        let dropped = drop_placeholders(&mut read);
        if read.is_empty() {
            let why = "expected a real identifier, got placeholders only";
            violations.add(format!("{field}.identifiers"), why);
            return None;
        }

        sort(&mut read);
        let stored = read
            .iter()
            .map(|identifier| self.registration(identifier))
            .collect();
        let borrower = Borrower {
            dropped,
            ..self.of_identifiers(read)
        };
        Some((borrower, stored))
    }

    pub(super) fn customer(
        &self,
        field: String,
        reference: &str,
        usage: Usage,
        violations: &mut Violations,
    ) -> Option<Borrower> {
        let Some(row) = self.customers.get(reference) else {
            violations.add_coded(field, &SubjectError::UnknownCustomer);
            return None;
        };

        let identifiers = row.identifier_tags(self.epoch);
        let outdated = self
            .required
            .is_outdated(row)
            .then_some(Gap::OutdatedCustomer);
        let preferred: Option<IdType> = identifiers.first().and_then(|first| first.id_type);

        match (usage == Usage::Record, outdated, preferred) {
            (true, Some(gap), _) if self.required.lacks_current(row) => {
                violations.add_coded(field, &gap);
            }
            (true, _, None) => violations.add_coded(field, &SubjectError::UntypedCustomer),
            _ => {
                let missing = self.missing_pepper.map(Gap::OldPepper);
                let gap = warning::note(outdated.or(missing));
                return Some(Borrower {
                    identifiers,
                    customer: Some(reference.to_owned()),
                    gap,
                    ..Borrower::default()
                });
            }
        }
        None
    }

    pub(super) fn of_identifiers(&self, mut identifiers: Vec<Identifier>) -> Borrower {
        let has_raw = identifiers
            .iter()
            .any(|identifier| identifier.value.is_some());
        let missing_pepper = if has_raw { self.missing_pepper } else { None };
        sort(&mut identifiers);
        Borrower {
            gap: warning::note(missing_pepper.map(Gap::OldPepper)),
            by_tag: identifiers
                .iter()
                .any(|identifier| identifier.value.is_none()),
            identifiers: identifiers
                .into_iter()
                .map(|identifier| identifier.tags)
                .collect(),
            ..Borrower::default()
        }
    }

    #[cfg(test)]
    pub(crate) fn for_test(peppers: Peppers, rules: u32, now: Time, names: Names) -> Self {
        Self {
            epoch: peppers.newest_epoch(),
            rules,
            now,
            country: Country::CHINA,
            peppers: Arc::new(peppers),
            placeholders: Arc::default(),
            first_rules: 1,
            names,
            spellings: OnceLock::new(),
            foreign_numbers: OnceLock::new(),
            missing_pepper: None,
            required: RequiredPeppers::default(),
            customers: BTreeMap::new(),
        }
    }
}

/// Sorts by preference and removes duplicates.
fn sort(identifiers: &mut Vec<Identifier>) {
    identifiers.sort_by(|one, other| one.preference().cmp(&other.preference()));
    for index in (1..identifiers.len()).rev() {
        let tag = identifiers[index].tags.current;
        if identifiers[..index]
            .iter()
            .any(|earlier| earlier.tags.all.contains(&tag))
        {
            identifiers.remove(index);
        }
    }
}

/// Checks that a person has either a customer reference or a permitted number of identifiers.
pub(super) fn check_shape(
    field: impl Display,
    count: usize,
    customer: &str,
    violations: &mut Violations,
) -> bool {
    let message = match (count, customer.is_empty()) {
        (0, false) | (1..=MAX_IDENTIFIERS, true) => return true,
        (_, true) => format!("expected 1 to {MAX_IDENTIFIERS} identifiers, got {count}"),
        (_, false) => "expected identifiers or a customer, got both".to_owned(),
    };
    violations.add(format!("{field}.identifiers"), message);
    false
}
