//! Loan reports. They can be repeated safely, so they need no idempotency key.

use interlock_wire::v1;

use crate::rpc::PreviewLoans;
use crate::view::{LoanOutcomeView, LoanView};
use crate::{Client, Error};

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
        Ok(response.loans.into_iter().map(Into::into).collect())
    }
}
