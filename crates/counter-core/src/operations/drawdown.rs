//! A drawdown check: counts for the borrower of a running loan, without recording an application.
//!
//! It is charged and logged like an application check, and gets the same counts. It changes no
//! entry, so other lenders' counts do not include it. A loan that is overdue or has defaulted is
//! still running.

use interlock_wire::counter::{Answer, Drawdown};
use interlock_wire::v1::ActivityKind;
use interlock_wire::{ErrorReason, refusal};
use tonic::Result;

use super::{Call, entries, identifiers, pseudonyms};
use crate::store::Pseudonym;
use crate::transaction::Transaction;

impl Call {
    /// Answers only for the identifiers that the caller's own entries tie to the borrower. One loan
    /// would otherwise let a lender ask about anybody, without an application that others count.
    ///
    /// # Errors
    /// If the caller has no such running loan, which costs nothing, or has used its budget.
    pub(super) fn drawdown(&self, drawdown: &Drawdown, rows: &mut Transaction) -> Result<Answer> {
        let asked = identifiers(drawdown.person.as_ref());
        let mut tied = self.borrower_pseudonyms(drawdown, rows).ok_or_else(|| {
            refusal(
                ErrorReason::NoSuchEntry,
                "the counter has no such running loan of this borrower",
            )
        })?;

        // The phones, cards and devices of the borrower's applications at this lender are tied too.
        let own = tied.iter().flat_map(|it| self.entries_under(it, rows));
        let links = own.filter(|it| it.is_link() && it.is_true(rows.now));
        let linked: Vec<_> = links.map(|it| it.linked.clone()).collect();
        tied.extend(linked);

        self.charge_and_log("DRAWDOWN", asked, rows)?;

        // An identifier that is not in `tied` loses its pseudonyms, but keeps its place, because the
        // answer refers to identifiers by index. The answer is partial if its activity would count.
        let mut person = asked.to_vec();
        let mut is_partial = rows.is_partial();
        for identifier in &mut person {
            if !identifier.pseudonyms.iter().any(|it| tied.contains(it)) {
                is_partial |= identifier.is_counted;
                identifier.pseudonyms.clear();
            }
        }
        let mut shared = drawdown.shared.clone();
        shared.retain(|index| !person[*index as usize].pseudonyms.is_empty());

        Ok(Answer {
            is_partial,
            ..rows.answer(self.feed.member, &person, &shared)
        })
    }

    /// The pseudonyms that the loan's entry names. `None` unless the loan is the caller's, is
    /// running, and is stored under one of this person's pseudonyms.
    fn borrower_pseudonyms(
        &self,
        drawdown: &Drawdown,
        rows: &Transaction,
    ) -> Option<Vec<Pseudonym>> {
        let subjects = pseudonyms(identifiers(drawdown.person.as_ref()));
        let (subject, loan) = entries(&subjects, rows).find(|(_, entry)| {
            entry.member == self.member()
                && entry.kind() == ActivityKind::Granted
                && entry.is_running(rows.now)
                && drawdown.loan_ids.contains(&entry.id)
        })?;

        let mut named = loan.documents.clone();
        named.push(subject.to_vec());
        Some(named)
    }
}
