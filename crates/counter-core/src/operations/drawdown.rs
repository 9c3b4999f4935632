//! Counts for the borrower of a running loan, without recording an application.

use interlock_wire::counter::{Answer, Drawdown};
use interlock_wire::v1::ActivityKind;
use interlock_wire::{ErrorReason, refusal};
use tonic::Status;

use super::{Call, entries, identifiers, pseudonyms};
use crate::store::Pseudonym;
use crate::transaction::Transaction;

impl Call {
    /// Answers only for the identifiers that the caller's entries tie to the borrower. One loan would otherwise
    /// let a lender ask about anybody without being counted.
    pub(super) fn drawdown(
        &self,
        drawdown: &Drawdown,
        rows: &mut Transaction,
    ) -> Result<Answer, Status> {
        let asked = identifiers(drawdown.person.as_ref());
        let mut known = self.borrower_pseudonyms(drawdown, rows).ok_or_else(|| {
            refusal(
                ErrorReason::NoSuchEntry,
                "the counter has no such running loan of this borrower",
            )
        })?;
        let own = known.iter().flat_map(|it| self.entries_under(it, rows));
        let links = own.filter(|it| it.is_link() && it.is_true(rows.now));
        let linked: Vec<_> = links.map(|it| it.linked.clone()).collect();
        known.extend(linked);
        self.admit("DRAWDOWN", asked, rows)?;

        let mut person = asked.to_vec();
        let mut is_partial = rows.is_partial();
        for identifier in &mut person {
            if !identifier.pseudonyms.iter().any(|it| known.contains(it)) {
                is_partial |= identifier.is_counted;
                identifier.pseudonyms.clear();
            }
        }
        let mut shared = drawdown.shared.clone();
        shared.retain(|index| !person[*index as usize].pseudonyms.is_empty());
        Ok(Answer {
            is_recovering: rows.recovering_until().is_some(),
            is_partial,
            ..rows.answer(self.feed.member, &person, &shared)
        })
    }

    /// The pseudonyms that the loan names, if it is the caller's, runs, and belongs to this person.
    fn borrower_pseudonyms(
        &self,
        drawdown: &Drawdown,
        rows: &Transaction,
    ) -> Option<Vec<Pseudonym>> {
        let subjects = pseudonyms(identifiers(drawdown.person.as_ref()));
        let (subject, loan) = entries(&subjects, rows).find(|(_, it)| {
            it.member == self.member()
                && it.kind() == ActivityKind::Granted
                && it.is_running(rows.now)
                && drawdown.loan_ids.contains(&it.id)
        })?;
        let mut named = loan.documents.clone();
        named.push(subject.to_vec());
        Some(named)
    }
}
