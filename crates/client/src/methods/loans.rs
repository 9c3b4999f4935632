//! Loan reports. They can be repeated safely, so they need no idempotency key.

use std::collections::HashSet;
use std::hash::{BuildHasher as _, RandomState};
use std::time::Duration;

use interlock_record::{Time, saturating_u32};
use interlock_wire::{timestamp, v1};

use crate::rpc::PreviewLoans;
use crate::view::{ListView, LoanOutcomeView, LoanView, views};
use crate::{Client, Error, MAX_SUBJECTS};

/// The least timeout of a complete list's last call, in which the node reads all of its loans.
const MIN_LIST_TIMEOUT: Duration = Duration::from_mins(1);
const LIST_TIMEOUT_PER_LOAN: Duration = Duration::from_micros(10);

impl Client {
    /// Reports the state of up to 1,000 loans. Each succeeds or fails on its own: check every outcome.
    ///
    /// # Errors
    /// [`Error`] when the whole call fails. It can be sent again as it is.
    pub async fn report_loans(
        &self,
        request: v1::ReportLoansRequest,
    ) -> Result<Vec<LoanOutcomeView>, Error> {
        self.call(&request).await.map(LoanOutcomeView::all)
    }

    /// Reports every outstanding loan of one kind, batch by batch. A loan that an earlier list of this `name` had
    /// and this one lacks is absent, and ends if a list still lacks it seven days later. `on_outcome` gets each
    /// report's loan number and outcome.
    ///
    /// # Errors
    /// [`Error`] when a call fails. The list then makes no loan absent, and can be sent again.
    pub async fn report_complete_list(
        &self,
        name: &str,
        as_of: Time,
        reports: impl IntoIterator<Item = v1::LoanReport>,
        mut on_outcome: impl FnMut(&str, LoanOutcomeView),
    ) -> Result<ListView, Error> {
        let request = |loans, size| v1::ReportLoansRequest {
            loans,
            list: Some(v1::CompleteList {
                name: name.to_owned(),
                as_of: Some(timestamp(as_of)),
                size,
                ..Default::default()
            }),
            ..Default::default()
        };

        let hasher = RandomState::new();
        let mut numbers = HashSet::new();
        let mut reports = reports.into_iter().peekable();
        while reports.peek().is_some() {
            let batch = request(reports.by_ref().take(MAX_SUBJECTS).collect(), None);
            let outcomes = LoanOutcomeView::all(self.call(&batch).await?);
            for (report, outcome) in batch.loans.iter().zip(outcomes) {
                numbers.insert(hasher.hash_one(report.loan.trim()));
                on_outcome(&report.loan, outcome);
            }
        }

        let size = numbers.len() as u64;
        let patient = self.with_time_for_list(size);
        let response = patient.call(&request(Vec::new(), Some(size))).await?;
        ListView::of(response)
    }

    /// This client with enough time for the last call of a complete list with this many loans.
    #[must_use]
    pub fn with_time_for_list(&self, loans: u64) -> Self {
        let scan = LIST_TIMEOUT_PER_LOAN.saturating_mul(saturating_u32(loans));
        self.with_timeout(self.timeout().max(MIN_LIST_TIMEOUT).saturating_add(scan))
    }

    /// The outcomes that [`Self::report_loans`] would return. Writes nothing.
    ///
    /// # Errors
    /// [`Error`].
    pub async fn preview_loans(
        &self,
        request: v1::ReportLoansRequest,
    ) -> Result<Vec<LoanOutcomeView>, Error> {
        self.call(&PreviewLoans(request))
            .await
            .map(LoanOutcomeView::all)
    }

    /// The stored state of up to 1,000 loans. Unknown numbers are omitted.
    ///
    /// # Errors
    /// [`Error`].
    pub async fn loans(&self, loans: Vec<String>) -> Result<Vec<LoanView>, Error> {
        let response = self.call(&v1::GetLoansRequest { loans }).await?;
        Ok(views(response.loans))
    }
}
