//! Finds the rows that seem to change a flag or to end a running loan, but would be skipped.

use interlock_client::{Client, PreviewLoans};
use interlock_record::Time;
use interlock_tables::cause;
use interlock_wire::timestamp;
use interlock_wire::v1::{self, DerivedKind, LoanResult, LoanStatus};

use super::Plan;
use crate::node::MAX_BATCH;
use crate::read::{ItemId, RowId};
use crate::{Error, RowOutcome};

impl Plan {
    /// Refuses the rows that would raise or end something, if they did not count as older than a report
    /// of the same day. A list without a time of day does not say which of the two came first.
    pub(super) async fn refuse_same_day(
        &mut self,
        node: &Client,
        batch: &[ItemId],
        outcomes: &[v1::LoanOutcome],
        now: Time,
    ) -> Result<(), Error> {
        let zone = self.input.zone();
        let as_of = |id: ItemId| self.loan(id).as_of;
        let is_whole_day = |at: Time| zone.day_number(at.just_before()) < zone.day_number(at);
        let superseded: Vec<_> = batch
            .iter()
            .zip(outcomes)
            .filter(|(id, it)| it.result() == LoanResult::Superseded && is_whole_day(as_of(**id)))
            .map(|(id, _)| *id)
            .collect();
        if superseded.is_empty() || self.options.backfill {
            return Ok(());
        }

        let mut request = self.request(superseded.iter().copied());
        request.ignore_quota = true;
        for (report, id) in request.loans.iter_mut().zip(&superseded) {
            let end_of_day = zone.day_later(as_of(*id)).just_before().min(now);
            report.as_of = Some(timestamp(end_of_day));
        }
        let outcomes = node.call(&PreviewLoans(request)).await?.outcomes;

        let loans = superseded
            .iter()
            .map(|id| self.items.key(*id).to_owned())
            .collect();
        let stored = node.call(&v1::GetLoansRequest { loans }).await?.loans;

        for (id, outcome) in superseded.into_iter().zip(outcomes) {
            // A row that was stored before the later report is known to be older.
            let as_of = Some(timestamp(self.loan(id).as_of));
            let loan = stored.iter().find(|it| it.loan == self.items.key(id));
            let is_repeated = loan.is_some_and(|it| it.history.iter().any(|it| it.as_of == as_of));

            let is_change = |it: &v1::DerivedStatement| match it.kind() {
                DerivedKind::Flag => !it.history,
                kind => matches!(kind, DerivedKind::Cure | DerivedKind::Withdrawal),
            };
            let has_effect = outcome.statements.iter().any(is_change);
            if outcome.result() == LoanResult::Applied && has_effect && !is_repeated {
                self.set(id, RowOutcome::Refused, &cause!(SameDay));
            }
        }
        Ok(())
    }

    /// Warns about the rows that are skipped as "not a loan", although the node still has their
    /// loans as running or in arrears. `skipped` has each such row with its number.
    pub(super) async fn warn_of_skipped_loans(
        &mut self,
        node: &Client,
        mut skipped: Vec<(String, RowId)>,
    ) -> Result<(), Error> {
        // Another row may report the loan.
        skipped.retain(|(number, _)| self.items.find(number).is_empty());

        let mut rows = Vec::new();
        for batch in skipped.chunks(MAX_BATCH) {
            let loans = batch.iter().map(|it| it.0.clone()).collect();
            let mut stored = node.call(&v1::GetLoansRequest { loans }).await?.loans;
            stored.retain(|it| {
                it.running || matches!(it.status(), LoanStatus::Overdue | LoanStatus::WrittenOff)
            });

            let counting = batch
                .iter()
                .filter(|(number, _)| stored.iter().any(|it| it.loan == *number));
            rows.extend(counting.map(|it| it.1));
        }

        for row in &rows {
            self.input
                .rows
                .set(*row, RowOutcome::Skipped, &cause!(StillCounts));
        }
        if !rows.is_empty() {
            let lines = self.input.rows.name(rows.into_iter());
            let warning = cause!(SkippedLoansCount, lines);
            self.input.warnings.push(warning);
        }
        Ok(())
    }
}
