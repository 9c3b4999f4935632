//! Gives the engine what this node knows about reported loans from the counter, before it plans them.

use interlock_engine::replica::{CounterEntry, LoanBatch, LoanReport, Write};
use interlock_node::counter::NamedLoan;
use tonic::Result;

use crate::WriteContext;
use crate::approvals::change_of;

impl WriteContext {
    /// Sets the `entry` of each report. Returns the loan of each, if this member uses a counter.
    pub(super) async fn add_entries(&self, batch: &mut LoanBatch) -> Result<Vec<NamedLoan>> {
        if !self.uses_counter() {
            return Ok(Vec::new());
        }

        // The engine must know of earlier erasures, or a report would share an erased loan again.
        let loans: Vec<_> = batch.reports.iter().map(named_loan).collect();
        self.bar_erased_loans(loans.clone()).await?;
        if let Ok(Some(counter)) = self.counter() {
            Box::pin(counter.add_entries(&self.counter_context, &loans, batch)).await?;
        }
        Ok(loans)
    }

    /// The present `entry` of each loan report that waits for approval under this id.
    pub(crate) async fn pending_entries(&self, id: u64) -> Result<Vec<CounterEntry>> {
        if !self.uses_counter() {
            return Ok(Vec::new());
        }

        let row = self.find_change(id).await?;
        let Some(Write::Loans(mut batch)) = row.as_ref().and_then(change_of) else {
            return Ok(Vec::new());
        };

        self.add_entries(&mut batch).await?;
        Ok(batch.reports.iter().map(|it| it.entry).collect())
    }
}

fn named_loan(report: &LoanReport) -> NamedLoan {
    let tags = report.borrower.iter().flat_map(|it| it.all.iter().copied());
    (report.loan.clone(), tags.collect())
}
