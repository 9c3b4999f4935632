//! Keeps a cure without a case away from other people's flags on a shared phone, card or device,
//! and warns where it cannot.

use std::collections::BTreeSet;

use interlock_record::{Cure, Flag, Statement, SubjectTag, Time};

use crate::ledger::Result;
use crate::local::IdentifierTags;
use crate::replica::evidence::known::{EvidenceReader, History, KnownFlag, TagHistory};
use crate::replica::publish::activity_cases::own_case_number;
use crate::replica::publish::shortfall::MAX_OPEN_CASES;
use crate::replica::step::interface::WriteWarning;

impl EvidenceReader<'_> {
    /// The tags that `cure` must not reach as a whole, because someone else is known to use their identifier.
    pub(super) fn shared_tags(
        self,
        cure: &Cure,
        borrower: &[IdentifierTags],
    ) -> Result<Vec<SubjectTag>> {
        let mut shared = Vec::new();
        if cure.case_ref.is_some() {
            return Ok(shared);
        }
        let (personal, others): (Vec<_>, Vec<_>) = borrower
            .iter()
            .partition(|it| it.is_document() || it.all.contains(&cure.subject));
        let accounts = self.customers_with(&personal)?;
        for identifier in others {
            if !self.customers_with(&[identifier])?.is_subset(&accounts)
                || self.is_flagged_with_another_document(identifier, borrower)?
            {
                shared.extend_from_slice(&identifier.all);
            }
        }
        Ok(shared)
    }

    /// The warning for a cure without a case, written at `at`, that lowered a flag on a phone, card or
    /// device. A flag whose case is also on one of the borrower's documents is known to be theirs.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn cured_on_shared(
        self,
        statement: &Statement,
        borrower: &[IdentifierTags],
        at: Time,
    ) -> Result<Option<WriteWarning>> {
        let Statement::Cure(cure @ Cure { case_ref: None, .. }) = statement else {
            return Ok(None);
        };

        let history = self.history(borrower.iter().flat_map(|it| it.all.iter().copied()))?;
        let is_lowered_now = |candidate: &KnownFlag<'_>| {
            let first = candidate.on.known.evidence.cures.iter().find(|other| {
                (other.kind, other.position.member) == (cure.kind, self.member)
                    && other.position > candidate.placed.position
                    && other.withdrawn_at.is_none()
                    && (other.case.is_none() || other.case == candidate.flag.case_ref)
            });
            candidate.is_covered_by(cure) && first.is_some_and(|it| it.position.time == at)
        };

        let on_documents = history.own_flags(|it| it.flag.id_type.is_document());
        let mut cases = BTreeSet::new();
        let mut is_found = false;
        let flags = history.tags.iter().flat_map(TagHistory::flags);
        for known in flags.filter(|it| !it.flag.id_type.is_document() && is_lowered_now(it)) {
            let case = if known.is_own() {
                own_case_number(self.ledger, known.placed.id)?
            } else {
                None
            };
            if case.is_none() || !on_documents.iter().any(|own| own.has_case(case.as_deref())) {
                is_found = true;
                cases.extend(case);
            }
            if cases.len() == MAX_OPEN_CASES {
                break;
            }
        }
        Ok(is_found.then(|| WriteWarning::CuredOnShared(cases.into_iter().collect())))
    }

    fn customers_with(self, identifiers: &[&IdentifierTags]) -> Result<BTreeSet<String>> {
        let mut references = BTreeSet::new();
        for tag in identifiers.iter().flat_map(|it| &it.all) {
            let local = self.local(*tag)?;
            references.extend(local.customers.into_iter().map(|it| it.reference));
        }
        Ok(references)
    }

    fn is_flagged_with_another_document(
        self,
        identifier: &IdentifierTags,
        borrower: &[IdentifierTags],
    ) -> Result<bool> {
        let is_another = |flag: &Flag| {
            flag.id_type.is_document()
                && borrower.iter().any(|it| it.id_type == Some(flag.id_type))
                && borrower.iter().all(|it| !it.all.contains(&flag.subject))
        };
        let history = self.history(identifier.all.iter().copied())?;
        for it in history.own_flags(|it| it.flag.case_ref.is_some() && it.is_live()) {
            if let Some(case) = own_case_number(self.ledger, it.placed.id)?
                && history.siblings(&case, |_| true)?.iter().any(is_another)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

impl History<'_> {
    /// The cases to cure on a shared tag: those also flagged on a tag that is the borrower's alone.
    pub(super) fn attributable_cases(
        &self,
        cure: &Cure,
        on: &TagHistory<'_>,
        shared: &[SubjectTag],
    ) -> Result<BTreeSet<String>> {
        let mut cases = BTreeSet::new();
        if !self.reader.policy().has_cases() {
            return Ok(cases);
        }
        let personal = self.own_flags(|it| !shared.contains(&it.on.tag) && it.is_live());
        for it in on
            .flags()
            .filter(|it| it.is_own() && it.is_covered_by(cure))
        {
            let case = own_case_number(self.reader.ledger, it.placed.id)?;
            cases.extend(case.filter(|case| personal.iter().any(|it| it.has_case(Some(case)))));
        }
        Ok(cases)
    }
}
