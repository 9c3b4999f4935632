//! Finds out whether a statement that was written achieved less than its caller may assume.

use std::collections::BTreeSet;

use interlock_record::{Cure, CureKind, Statement, StatementId, SubjectTag, Time};

use crate::ledger::Result;
use crate::local::IdentifierTags;
use crate::replica::evidence::index::subject_of;
use crate::replica::evidence::known::{EvidenceReader, History, KnownFlag, TagHistory};
use crate::replica::publish::activity_cases::own_case_number;
use crate::replica::step::interface::WriteWarning;

/// The most open cases that an answer names.
pub(super) const MAX_OPEN_CASES: usize = 16;

impl EvidenceReader<'_> {
    /// What a statement that was written at `at` has failed to achieve for a borrower.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn warning(
        self,
        statement: &Statement,
        borrower: &[IdentifierTags],
        at: Time,
    ) -> Result<Option<WriteWarning>> {
        let named = borrower.iter().flat_map(|it| it.all.iter().copied());
        let tags: Vec<_> = statement.subject().into_iter().chain(named).collect();
        let mut warning = self.shortfall(statement, &tags)?;
        if warning.is_none() {
            warning = self.left_on_shared(statement, borrower)?;
        }
        if warning.is_none() {
            warning = self.cured_on_shared(statement, borrower, at)?;
        }
        Ok(warning)
    }

    /// The shortfall of a statement about the borrower with these tags, if it has one.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn shortfall(
        self,
        statement: &Statement,
        tags: &[SubjectTag],
    ) -> Result<Option<WriteWarning>> {
        match statement {
            Statement::Cure(cure) => self.unmatched(cure, tags),
            Statement::Withdraw(withdraw) => {
                let Some(tag) = subject_of(self.ledger, withdraw.statement)? else {
                    return Ok(None);
                };
                let on = self.tag(tag)?;
                let flag = on.flags().find(|it| it.placed.id == withdraw.statement);
                let Some(flag) = flag else { return Ok(None) };
                if let Some(successor) = self.successor(&flag)? {
                    return Ok(Some(WriteWarning::StillFlagged(successor)));
                }
                let Some(open) = flag.open_dispute() else {
                    return Ok(None);
                };
                let role = self.dispute_role(tag, open.opened_by.position)?;
                Ok(role
                    .is_moot
                    .then_some(WriteWarning::MootDispute(open.deadline)))
            }
            _ => Ok(None),
        }
    }

    /// The shortfall of a cure that left flags on a shared identifier, if `statement` is one.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn left_on_shared(
        self,
        statement: &Statement,
        borrower: &[IdentifierTags],
    ) -> Result<Option<WriteWarning>> {
        let Statement::Cure(cure) = statement else {
            return Ok(None);
        };
        let shared = self.history(self.shared_tags(cure, borrower)?)?;
        if !shared
            .tags
            .iter()
            .flat_map(TagHistory::flags)
            .any(|it| it.is_covered_by(cure) && !it.is_cured())
        {
            return Ok(None);
        }
        let tags = borrower.iter().flat_map(|it| it.all.iter().copied());
        let reached: Vec<_> = tags.filter(|tag| shared.tag(*tag).is_none()).collect();
        let nothing_matched = self.unmatched(cure, &reached)?.is_some();
        Ok(Some(WriteWarning::SharedIdentifier {
            cases: shared.open_cases(cure.kind)?,
            nothing_matched,
        }))
    }

    /// The live flag that has taken the place of `old`, on its tag or a linked one.
    pub(super) fn successor(self, old: &KnownFlag<'_>) -> Result<Option<StatementId>> {
        let find = |on: &TagHistory<'_>, case: &Option<String>| {
            let same = on.flags().filter(|it| {
                it.is_own()
                    && (it.flag.reason, it.flag.id_type) == (old.flag.reason, old.flag.id_type)
                    && (!self.policy().has_cases() || it.flag.case_ref == *case)
                    && it.is_live()
            });
            same.last().map(|it| it.placed.id)
        };
        let mut found = find(old.on, &old.flag.case_ref);
        let local = self.local(old.on.tag)?;
        for link in local
            .case_links
            .iter()
            .filter(|link| link.case == old.flag.case_ref)
        {
            if let (None, Some(other)) = (found, SubjectTag::from_slice(&link.other)) {
                found = find(&self.tag(other)?, &link.other_case);
            }
        }
        Ok(found)
    }

    fn unmatched(self, cure: &Cure, tags: &[SubjectTag]) -> Result<Option<WriteWarning>> {
        // A trustee's repayment has withdrawn its flags by now, and is refused if there are none.
        if self.is_trustee() {
            return Ok(None);
        }
        if !self.policy().cures.contains_key(&cure.kind) {
            return Ok(Some(WriteWarning::NoCureRule));
        }
        let history = self.history(tags.iter().copied())?;
        if history
            .tags
            .iter()
            .flat_map(TagHistory::flags)
            .any(|it| it.is_covered_by(cure))
        {
            return Ok(None);
        }
        Ok(Some(WriteWarning::NothingMatched(
            history.open_cases(cure.kind)?,
        )))
    }
}

impl History<'_> {
    /// The numbers of this member's latest cases that a cure of this kind would lower.
    pub(crate) fn open_cases(&self, kind: CureKind) -> Result<Vec<String>> {
        let open = self.own_flags(|it| {
            it.is_covered_by(&Cure {
                subject: it.on.tag,
                kind,
                case_ref: None,
            }) && !it.is_cured()
        });
        let mut cases = BTreeSet::new();
        for it in open.iter().rev() {
            let case = own_case_number(self.reader.ledger, it.placed.id)?;
            cases.insert(
                case.or_else(|| it.flag.case_ref.clone())
                    .unwrap_or_default(),
            );
            if cases.len() == MAX_OPEN_CASES {
                break;
            }
        }
        Ok(cases.into_iter().collect())
    }
}
