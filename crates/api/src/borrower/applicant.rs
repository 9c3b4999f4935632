//! People in look-ups and application checks, whose answers have an entry for each given identifier.

use std::fmt::Display;

use interlock_engine::local::Profile;
use interlock_node::sentences::AddCoded as _;
use interlock_record::{IdType, SubjectTag, Time};
use interlock_wire::{Violations, v1};

use super::identifier::Identifier;
use super::resolver::check_shape;
use super::{Borrower, Resolver, Timing, Usage, wipe_identifiers};
use crate::diagnostics::SubjectError;
use crate::responses::Detail;
use crate::{ReadContext, responses};

/// A person to look up.
#[derive(Default)]
pub(crate) struct Applicant {
    /// The person, by the usable identifiers.
    pub borrower: Borrower,
    /// One for each identifier, in the order of the request.
    pub entries: Vec<Entry>,
    /// Whether one of the malformed identifiers is an identity document.
    pub has_unreadable_document: bool,
}

/// An identifier that gets an answer.
pub(crate) struct Entry {
    /// The current tag; `None` if the identifier is malformed.
    pub tag: Option<SubjectTag>,
    /// Why it is not looked up.
    pub problem: Option<SubjectError>,
    /// The path of the malformed field below the identifier.
    below: &'static str,
}

impl Entry {
    const fn usable(tag: SubjectTag) -> Self {
        Self {
            tag: Some(tag),
            problem: None,
            below: "",
        }
    }
}

impl Applicant {
    /// Reports each malformed identifier; `field` gives its path from its index.
    pub(crate) fn refuse_malformed(
        &self,
        field: impl Fn(usize) -> String,
        violations: &mut Violations,
    ) {
        for (index, entry) in self.entries.iter().enumerate() {
            if let Entry {
                tag: None,
                problem: Some(problem),
                below,
            } = entry
            {
                violations.add_coded(field(index) + *below, problem);
            }
        }
    }
}

impl Resolver {
    /// Resolves an applicant. Malformed identifiers are left to [`Applicant::refuse_malformed`].
    pub(crate) fn applicant(
        &self,
        field: impl Display + Copy,
        given: &mut v1::Applicant,
        usage: Usage,
        violations: &mut Violations,
    ) -> Applicant {
        if !check_shape(field, given.identifiers.len(), &given.customer, violations) {
            wipe_identifiers(&mut given.identifiers);
            return Applicant::default();
        }
        if given.customer.is_empty() {
            return self.applicant_with(&mut given.identifiers);
        }

        let borrower = self
            .customer(
                format!("{field}.customer"),
                &given.customer,
                usage,
                violations,
            )
            .unwrap_or_default();
        let entries = borrower
            .identifiers
            .iter()
            .map(|it| Entry::usable(it.current))
            .collect();
        Applicant {
            borrower,
            entries,
            has_unreadable_document: false,
        }
    }

    /// The entry of a partial look-up for a customer reference that is not registered.
    pub(crate) fn unknown_customer(&self, given: &v1::Applicant) -> Option<Applicant> {
        let is_unknown = given.identifiers.is_empty()
            && !given.customer.is_empty()
            && !self.customers.contains_key(&given.customer);
        let entry = Entry {
            tag: None,
            problem: Some(SubjectError::UnknownCustomer),
            below: "",
        };
        is_unknown.then(|| Applicant {
            entries: vec![entry],
            ..Applicant::default()
        })
    }

    /// The applicant who has these identifiers.
    pub(crate) fn applicant_with(&self, subjects: &mut [v1::Subject]) -> Applicant {
        let mut usable = Vec::with_capacity(subjects.len());
        let entries = subjects
            .iter_mut()
            .map(|subject| match self.read_subject(subject) {
                Ok(Identifier {
                    tags,
                    placeholder: Some(error),
                    ..
                }) => Entry {
                    problem: Some(error.into()),
                    ..Entry::usable(tags.current)
                },
                Ok(identifier) => {
                    let entry = Entry::usable(identifier.tags.current);
                    usable.push(identifier);
                    entry
                }
                Err((below, problem)) => Entry {
                    tag: None,
                    problem: Some(problem),
                    below,
                },
            });
        let entries: Vec<Entry> = entries.collect();

        // Readable identifiers have been replaced by their tags.
        let has_unreadable_document = subjects.iter().any(|subject| {
            matches!(&subject.by, Some(v1::subject::By::Identifier(raw))
                if IdType::try_from(raw.id_type()).is_ok_and(IdType::is_document))
        });
        Applicant {
            entries,
            borrower: self.of_identifiers(usable),
            has_unreadable_document,
        }
    }
}

/// The answer for an applicant, and the tags whose measures await approval but are not queued.
pub(crate) fn decide_applicant(
    context: &ReadContext,
    applicant: &Applicant,
    profile: &Profile,
    (timing, detail): (Timing, Detail),
    at: Time,
) -> (v1::ApplicantDecision, Vec<SubjectTag>) {
    let decision = context.decide_as((timing, detail), &applicant.borrower, profile, at);
    let answers = applicant.entries.iter().map(|Entry { tag, problem, .. }| {
        let found = match (tag, problem) {
            (Some(tag), None) => decision.of_identifier(*tag),
            _ => None,
        };
        found.unwrap_or_else(|| {
            responses::nobody(&context.own_view(), *tag, problem.as_ref(), detail, at)
        })
    });

    (
        responses::applicant_decision(answers.collect()),
        decision.unqueued(),
    )
}
