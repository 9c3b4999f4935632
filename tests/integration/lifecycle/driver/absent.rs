//! Ends a loan by leaving it out of a complete list.

use interlock_wire::v1;
use interlock_wire::v1::loans_client::LoansClient;

use super::loans::reporting;
use super::writes::cause;
use super::{Check, Driver};
use crate::lifecycle::cast::Loan;
use crate::lifecycle::cluster::timestamp;

impl Driver<'_> {
    /// The loan is its list's only one, so a clerk must confirm its absence.
    pub(super) async fn drop_from_list(&self, loan: Loan) -> tonic::Result<()> {
        let report = self
            .model
            .account(loan)
            .stored()
            .expect("a report is stored");
        let item = self.item(loan, report, timestamp(report.as_of));
        self.send_list(loan, report.as_of, vec![item], [0, 0])
            .await?;
        self.send_list(loan, report.as_of + 1, Vec::new(), [1, 0])
            .await?;

        let confirmation = v1::ReportLoansRequest {
            list: Some(v1::CompleteList {
                name: loan.number(),
                confirm: true,
                ..Default::default()
            }),
            ..Default::default()
        };
        let mut request = tonic::Request::new(confirmation);
        let token = format!("Bearer {}", self.cluster.token(loan.0, "clerk"));
        let token = token.parse().expect("a token is ASCII");
        request.metadata_mut().insert("authorization", token);
        let mut client = LoansClient::new(self.cluster.channel(loan.0));
        match client.report_loans(request).await {
            Err(status) if cause(&status) == "APPROVAL_PENDING" => {
                let newest = self.pending(loan.0).await?.pop().unwrap_or_default();
                self.approve(loan.0, newest.id).await?;
            }
            result => drop(result?),
        }

        self.send_list(loan, self.model.now, Vec::new(), [0, 1])
            .await
    }

    /// `expected` has the numbers of absent and of ended loans.
    async fn send_list(
        &self,
        loan: Loan,
        as_of: i64,
        reports: Vec<v1::LoanReport>,
        expected: [u64; 2],
    ) -> tonic::Result<()> {
        let request = v1::ReportLoansRequest {
            list: Some(v1::CompleteList {
                name: loan.number(),
                as_of: Some(timestamp(as_of)),
                size: Some(reports.len() as u64),
                ..Default::default()
            }),
            ..reporting(reports)
        };
        let mut client = LoansClient::new(self.cluster.channel(loan.0));
        let list = client.report_loans(request).await?.into_inner().list;
        let got = list.map(|it| [it.absent, it.ended]);
        self.compare(
            Check::Answer,
            "the absent and ended loans",
            &got,
            &Some(expected),
        );
        Ok(())
    }
}
