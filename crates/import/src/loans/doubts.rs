//! Mistakes in a list that no single row shows: changed loan numbers, placeholders, and amounts that are not sent.

use std::collections::BTreeMap;

use interlock_client::{Client, PreviewLoans};
use interlock_tables::{cause, is_digits};
use interlock_wire::v1::{self, DiagnosticCode};

use super::Plan;
use super::plan::code;
use super::standing::StandingFlags;
use crate::Error;
use crate::map::Field;
use crate::node::MAX_BATCH;
use crate::read::ItemId;

/// An identifier with at least this many loans may be a placeholder.
const MANY_LOANS: usize = 8;

impl Plan {
    /// Warns if the list has amounts under `arrears`, but no `overdue_amount`. Such amounts are not
    /// sent, because they may be only a part of the debt, or a number of instalments.
    pub(super) fn warn_of_unsent_arrears(&mut self) {
        let mapping = &self.input.mapping;
        let arrears = mapping
            .columns()
            .find(|it| it.field() == Some(Field::Arrears) && it.is_sum());
        if let Some(column) = arrears
            && !mapping.has(Field::OverdueAmount)
        {
            let warning = cause!(SmallArrears);
            self.input
                .warnings
                .push(warning.under(column.place.title.as_str()));
        }
    }

    /// Warns about loans in arrears whose identifier has many loans. In `batch`, each borrower's
    /// loans must be next to each other.
    pub(super) fn warn_of_many_loans(&mut self, batch: &[ItemId]) {
        let warning = cause!(ManyLoans, count = MANY_LOANS);
        let loans: Vec<_> = batch
            .iter()
            .map(|id| (self.items.text(*id).borrower(), self.items.get(*id)))
            .collect();
        let groups = loans.chunk_by(|one, other| one.0 == other.0);
        for (_, item) in groups.filter(|it| it.len() >= MANY_LOANS).flatten() {
            if item.data.is_in_arrears() {
                self.input.rows.warn(item.row, &warning);
            }
        }
    }

    /// Stops a list whose number for a flagged loan differs only in leading zeros, such as `401` for
    /// `000401`. If the node already has both numbers, stopping would prevent nothing, so the row
    /// gets a warning.
    pub(super) async fn check_leading_zeros(
        &mut self,
        node: &Client,
        standing: &StandingFlags,
    ) -> Result<(), Error> {
        let absent = standing.loans().filter(|number| {
            is_digits(number)
                && self.items.find(number).is_empty()
                && !self.input.has_unread_row(number)
        });
        let absent: BTreeMap<_, _> = absent
            .map(|it| (it.trim_start_matches('0'), it.to_owned()))
            .collect();
        if absent.is_empty() {
            return Ok(());
        }

        let mut renamed = Vec::new();
        for id in self.items.ids() {
            if let Some(flagged) = absent.get(self.items.key(id).trim_start_matches('0')) {
                renamed.push((id, flagged.clone()));
            }
        }

        for batch in renamed.chunks(MAX_BATCH) {
            // A preview under the flagged number shows whether the borrower is the same.
            let mut request = self.request(batch.iter().map(|it| it.0));
            request.ignore_quota = true;
            for (report, (_, flagged)) in request.loans.iter_mut().zip(batch) {
                report.loan.clone_from(flagged);
            }
            let outcomes = node.call(&PreviewLoans(request)).await?.outcomes;
            let loans = batch
                .iter()
                .map(|it| self.items.key(it.0).to_owned())
                .collect();
            let stored = node.call(&v1::GetLoansRequest { loans }).await?.loans;

            for ((id, flagged), outcome) in batch.iter().zip(outcomes) {
                // Another borrower's loan has a similar number by chance.
                if outcome.borrower_corrected
                    || code(&outcome) == DiagnosticCode::LoanNeedsConfirmation
                {
                    continue;
                }

                let listed = self.items.key(*id);
                let row = self.items.get(*id).row;
                let cause = cause!(LostZeros, listed, flagged);
                if stored.iter().all(|it| it.loan != listed) {
                    let line = self.input.rows.line(row).unwrap_or(1);
                    return Err(Error::at(self.input.name(), line, cause));
                }
                self.input.rows.warn(row, &cause);
            }
        }
        Ok(())
    }
}
