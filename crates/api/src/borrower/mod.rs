//! Borrowers: the only place that turns identifiers into tags, and that decides for a person.
//!
//! A call collects the [`Names`] in its request and gets a [`Resolver`] for them. That yields
//! [`Borrower`]s: every identifier, under every pepper. [`ReadContext::decide`] gives their measures.

mod applicant;
mod attributes;
mod decision;
mod foreign;
mod identifier;
mod links;
mod names;
mod references;
mod resolver;
mod result;
mod suppressed_measure;

use std::collections::BTreeMap;

use interlock_engine::ledger::{Ledger, Result};
use interlock_engine::local::{IdentifierTags, Profile};
use interlock_engine::replica::{SubjectEvidence, subject_evidence};
use interlock_record::{SubjectTag, Time};
use interlock_rules::evidence::Evidence;
use interlock_rules::timeline::{EvaluationContext, activity_counts};
use interlock_wire::v1;
use tonic::Status;
use zeroize::Zeroize as _;

pub(super) use self::applicant::{Applicant, decide_applicant};
pub(crate) use self::attributes::FirstRecord;
pub(super) use self::attributes::without_activity;
pub(super) use self::decision::{PersonDecision, TagDecision, Timing};
pub(super) use self::links::{add_placeholder_devices, backdated_tag};
pub(super) use self::names::Names;
pub(super) use self::resolver::{Resolver, Usage};
use crate::diagnostics::Gap;
use crate::responses::tag_identifier;
use crate::{ReadContext, read_store, warning};

/// The most subjects of one request.
pub(super) const MAX_SUBJECTS: usize = 1_000;
/// The most identifiers of one person.
pub(super) const MAX_IDENTIFIERS: usize = 16;

/// The evidence under each of a person's tags.
pub(super) type PersonEvidence = BTreeMap<SubjectTag, SubjectEvidence>;

/// A person as a request names them. It holds no raw identifier.
#[derive(Debug, Clone, Default)]
pub(super) struct Borrower {
    /// The identifiers, the preferred one first. Empty only for [`Self::of_customer`] and an
    /// [`Applicant`] without a valid one.
    pub identifiers: Vec<IdentifierTags>,
    /// The customer reference, if the request gave one.
    pub customer: Option<String>,
    /// Why tags may be missing.
    pub gap: Option<Gap>,
    /// Whether the request gave a tag in place of an identifier.
    pub by_tag: bool,
    /// The tags of the placeholders that the request gave beside `identifiers`.
    pub dropped: Vec<SubjectTag>,
}

impl Borrower {
    /// The borrower with these identifiers.
    pub(super) fn with(identifiers: Vec<IdentifierTags>) -> Self {
        Self {
            identifiers,
            ..Self::default()
        }
    }

    /// The borrower of a stored request, in which a given tag has no type.
    pub(super) fn stored(identifiers: Vec<IdentifierTags>) -> Self {
        Self {
            by_tag: identifiers.iter().all(|it| it.id_type.is_none()),
            ..Self::with(identifiers)
        }
    }

    /// The borrower of a question about one tag.
    pub(super) fn of_tag(tag: SubjectTag) -> Self {
        Self::stored(vec![IdentifierTags::of_tag(tag, None)])
    }

    /// A registered customer, whose identifiers [`ReadContext::profile`] reads.
    pub(super) fn of_customer(reference: &str) -> Self {
        Self {
            customer: Some(reference.to_owned()),
            ..Self::default()
        }
    }

    /// The identifier under which statements are recorded.
    pub(super) fn preferred(&self) -> &IdentifierTags {
        &self.identifiers[0]
    }

    /// Every tag of every identifier.
    pub(super) fn tags(&self) -> impl Iterator<Item = SubjectTag> {
        self.identifiers
            .iter()
            .flat_map(|identifier| identifier.all.iter().copied())
    }
}

impl ReadContext {
    /// Reads a borrower's rows, including those of the registered customer. Blocks.
    pub(super) fn profile(&self, borrower: &Borrower) -> Result<Profile> {
        self.profile_in(&self.store, borrower)
    }

    /// As [`Self::profile`], from another view of the store.
    pub(super) fn profile_in(&self, ledger: &dyn Ledger, borrower: &Borrower) -> Result<Profile> {
        Profile::read(
            ledger,
            &borrower.identifiers,
            borrower.customer.as_deref(),
            self.epoch(),
        )
        .inspect(|profile| _ = warning::note(customer_gap(self, profile)))
    }

    /// Reads the evidence under all of a person's tags. Blocks.
    pub(super) fn evidence(&self, profile: &Profile) -> Result<PersonEvidence> {
        self.evidence_in(&self.store, profile)
    }

    /// As [`Self::evidence`], from another view of the store.
    pub(super) fn evidence_in(
        &self,
        ledger: &dyn Ledger,
        profile: &Profile,
    ) -> Result<PersonEvidence> {
        let charters = self.charters.now();
        let mut evidence = PersonEvidence::new();
        for rows in &profile.tags {
            evidence.insert(rows.tag, subject_evidence(ledger, &charters, rows.tag)?);
        }
        Ok(evidence)
    }

    /// Counts lenders and loans under a person's documents and the identifier that `recorded` is a tag
    /// of. Activity under other identifiers may be another person's.
    pub(super) fn activity_counts(
        &self,
        evidence: &PersonEvidence,
        profile: &Profile,
        recorded: SubjectTag,
        at: Time,
    ) -> v1::ActivityCounts {
        let charters = self.charters.now();
        let counted = profile
            .identifiers
            .iter()
            .filter(|it| is_counted(profile, it, recorded));
        let mut merged = Evidence::default();
        for tag in counted.flat_map(|identifier| &identifier.all) {
            merged
                .activities
                .extend_from_slice(&evidence[tag].evidence.activities);
        }
        let setting = EvaluationContext::consortium(&charters);
        activity_counts(&setting, &merged, at).into()
    }

    /// Appends the other identifiers of the customer that the borrower is. Blocks.
    pub(super) fn expand(&self, borrower: Borrower) -> Result<Borrower> {
        let profile = self.profile(&borrower)?;
        let gap = borrower.gap.or_else(|| customer_gap(self, &profile));
        Ok(Borrower {
            identifiers: profile.identifiers,
            gap,
            ..borrower
        })
    }

    /// As [`Self::expand`], without blocking.
    pub(super) async fn with_customer(&self, borrower: Borrower) -> Result<Borrower, Status> {
        read_store(self, move |this| this.expand(borrower)).await
    }
}

/// Names the person with these stored identifiers and this profile, for further calls. Prefers the
/// registered customer, whose tags follow a pepper rotation.
pub(super) fn name_borrower(
    identifiers: &[IdentifierTags],
    profile: &Profile,
) -> Option<v1::Borrower> {
    let whole = profile.customers.iter().find(|(_, customer)| {
        profile
            .identifiers
            .iter()
            .all(|identifier| identifier.all.iter().any(|tag| customer.has(*tag)))
    });
    if let Some((reference, _)) = whole {
        return Some(v1::Borrower {
            customer: reference.clone(),
            ..Default::default()
        });
    }

    let current = identifiers.iter().map(|it| (it.id_type, it.current));
    let others = identifiers.iter().flat_map(|identifier| {
        identifier
            .all
            .iter()
            .rev()
            .filter(|tag| **tag != identifier.current)
            .map(|tag| (identifier.id_type, *tag))
    });
    let tags = current
        .chain(others)
        .take(MAX_IDENTIFIERS)
        .map(|(id_type, tag)| tag_identifier(id_type, tag));
    let borrower = v1::Borrower {
        identifiers: tags.collect(),
        ..Default::default()
    };
    (!borrower.identifiers.is_empty()).then_some(borrower)
}

/// Whether a registered identifier that was not given lacks one of its tags.
fn customer_gap(context: &ReadContext, profile: &Profile) -> Option<Gap> {
    if profile.identifiers.len() <= profile.given {
        return None;
    }
    let peppers = context.required_peppers();
    profile
        .customers
        .values()
        .any(|it| peppers.is_outdated(it))
        .then_some(Gap::OutdatedCustomer)
}

/// Whether [`ReadContext::activity_counts`] covers an identifier.
pub(super) fn is_counted(
    profile: &Profile,
    identifier: &IdentifierTags,
    recorded: SubjectTag,
) -> bool {
    // Any tag of a customer registered without types may be a document.
    let may_be_document = identifier.id_type.is_none() && !profile.customers.is_empty();
    identifier.is_document() || may_be_document || identifier.all.contains(&recorded)
}

/// Wipes the raw identifiers of subjects that are not resolved.
pub(super) fn wipe_identifiers<'a>(subjects: impl IntoIterator<Item = &'a mut v1::Subject>) {
    for subject in subjects {
        if let Some(v1::subject::By::Identifier(raw)) = &mut subject.by {
            raw.value.zeroize();
        }
    }
}

/// Wipes the raw identifiers of borrowers that are not resolved.
pub(super) fn wipe_borrowers<'a>(borrowers: impl IntoIterator<Item = &'a mut v1::Borrower>) {
    for identifier in borrowers
        .into_iter()
        .flat_map(|borrower| &mut borrower.identifiers)
    {
        if let Some(v1::identifier::By::Value(value)) = &mut identifier.by {
            value.zeroize();
        }
    }
}

#[cfg(test)]
mod tests;
