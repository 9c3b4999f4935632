//! Checks the calls with which staff find a loan's records, and the loans that a dispute has blocked.

use interlock_record::hex;
use interlock_wire::v1;

use super::Driver;
use crate::lifecycle::cast::Loan;
use crate::lifecycle::model::Sharing;
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    /// `stored` is what `GetLoans` has returned for the loan.
    pub(super) async fn check_standing(&self, loan: Loan, stored: &v1::Loan) -> tonic::Result<()> {
        let account = &self.model.accounts[&loan];
        let mut casework = self.casework(loan.0);

        if account.is_blocked_in_arrears() {
            let request = v1::ListDisputedLoansRequest {};
            let listed = casework.list_disputed_loans(request).await?.into_inner();
            let listed = listed.loans.iter().find(|it| it.loan == stored.loan);
            let what = "the standing in the list of disputed loans";
            let got = listed.map(|it| it.standing);
            self.compare(Check::Loans, what, &got, &Some(stored.standing));
        }

        if stored.running && self.model.sharing != Sharing::CounterDown {
            let request = v1::ListLoanActivityRequest {
                loan: stored.loan.clone(),
            };
            let listed = casework.list_loan_activity(request).await?.into_inner();
            let is_running = |it: &v1::LoanActivity| {
                it.kind() == v1::ActivityKind::Granted && !it.closed && !it.disproved
            };
            let got = listed.activities.iter().any(is_running);
            self.compare(Check::Loans, "whether its activity is listed", &got, &true);
        }

        if let Some(flag) = &stored.flag {
            let request = v1::FindRecordsRequest {
                reference: hex(&flag.statement[..6]),
                borrower: None,
            };
            let found = casework.find_records(request).await?.into_inner().ids;
            let what = "the records with its flag's reference";
            self.compare(Check::Loans, what, &found, &vec![flag.statement.clone()]);
        }
        Ok(())
    }
}
