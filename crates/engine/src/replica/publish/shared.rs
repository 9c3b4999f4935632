//! Keeps a cure without a case away from other people's flags on a shared phone, card or device.

use std::collections::BTreeSet;

use interlock_record::{Cure, Flag, SubjectTag};

use crate::ledger::rows::LocalRow;
use crate::ledger::{LedgerError, row};
use crate::local::IdentifierTags;
use crate::replica::publish::activity_cases::own_case_number;
use crate::replica::publish::history::{EvidenceReader, History, TagHistory};

impl EvidenceReader<'_> {
    /// The tags that `cure` must not reach as a whole, because someone else is known to use their identifier.
    pub(super) fn shared_tags(
        self,
        cure: &Cure,
        borrower: &[IdentifierTags],
    ) -> Result<Vec<SubjectTag>, LedgerError> {
        let mut shared = Vec::new();
        if cure.case_ref.is_some() {
            return Ok(shared);
        }
        let (personal, others): (Vec<_>, Vec<_>) =
            borrower.iter().partition(|it| it.is_document() || it.all.contains(&cure.subject));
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

    fn customers_with(
        self,
        identifiers: &[&IdentifierTags],
    ) -> Result<BTreeSet<String>, LedgerError> {
        let mut references = BTreeSet::new();
        for tag in identifiers.iter().flat_map(|it| &it.all) {
            let local = row::<LocalRow>(self.ledger, tag.as_bytes())?.unwrap_or_default();
            references.extend(local.customers.into_iter().map(|it| it.reference));
        }
        Ok(references)
    }

    fn is_flagged_with_another_document(
        self,
        identifier: &IdentifierTags,
        borrower: &[IdentifierTags],
    ) -> Result<bool, LedgerError> {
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
    ) -> Result<BTreeSet<String>, LedgerError> {
        let mut cases = BTreeSet::new();
        if !self.reader.policy().has_cases() {
            return Ok(cases);
        }
        let personal = self.own_flags(|it| !shared.contains(&it.on.tag) && it.is_live());
        for it in on.flags().filter(|it| it.is_own() && it.is_covered_by(cure)) {
            let case = own_case_number(self.reader.ledger, it.placed.id)?;
            cases.extend(case.filter(|case| personal.iter().any(|it| it.has_case(Some(case)))));
        }
        Ok(cases)
    }
}
