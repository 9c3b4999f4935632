//! Checks what staff see in the console against the look-up and the model.

use interlock_wire::v1::casework_client::CaseworkClient;
use interlock_wire::v1::{self, Measure, Outcome};
use tonic::transport::Channel;

use super::Driver;
use super::books::time;
use crate::lifecycle::cast::{Lender, Loan, PEOPLE, Person};
use crate::lifecycle::history::{Op, Status};
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    /// `before` has the measures of `PEOPLE` before the operation.
    pub(super) async fn check_casework(
        &self,
        lender: Lender,
        before: [Option<Measure>; 2],
    ) -> tonic::Result<()> {
        let own_loan = self.op.loan().filter(|loan| loan.0 == lender);
        for (person, before) in PEOPLE.into_iter().zip(before) {
            let applied = self.applied[&(lender, person)];
            if before != Some(applied) || self.op.is_maintenance() {
                let got = self.case_measure(lender, self.borrower(lender, person)).await?;
                let what = format!("the case of {person:?} at {lender:?}");
                self.compare(Check::Casework, what, &got, &applied);
            }
            if before > Some(applied) && before >= Some(Measure::ReduceLimit) {
                self.check_wrongful(lender, person).await?;
            }
        }
        let loans = self.model.accounts.keys().filter(|loan| loan.0 == lender);
        for loan in loans.filter(|loan| self.op.is_maintenance() || own_loan == Some(**loan)) {
            self.check_loan_search(*loan).await?;
        }
        Ok(())
    }

    fn casework(&self, lender: Lender) -> CaseworkClient<Channel> {
        CaseworkClient::new(self.cluster.channel(lender))
    }

    async fn case_measure(&self, lender: Lender, borrower: v1::Borrower) -> tonic::Result<Measure> {
        let request = v1::GetCaseRequest { borrower: Some(borrower), ..Default::default() };
        let case = self.casework(lender).get_case(request).await?.into_inner();
        Ok(case.explanation.and_then(|it| it.decision).unwrap_or_default().apply())
    }

    async fn check_loan_search(&self, loan: Loan) -> tonic::Result<()> {
        let (lender, account) = (loan.0, self.model.account(loan));
        let Some(report) = account.stored().filter(|it| it.status != Status::InError) else {
            return Ok(());
        };
        let request = v1::FindBorrowerRequest { reference: loan.number() };
        let found = self.casework(lender).find_borrower(request).await?.into_inner().loan;
        self.compare(Check::Casework, format!("{loan:?} is found"), &found.is_some(), &true);
        // A loan has no tags under a pepper that came after its last report.
        let has_all_tags = self.model.rotations == 0 || self.is_customer(lender, report.borrower);
        if let Some(borrower) = found.filter(|_| has_all_tags) {
            let got = self.case_measure(lender, borrower).await?;
            let expected = self.applied[&(lender, report.borrower)];
            self.compare(Check::Casework, format!("the case behind {loan:?}"), &got, &expected);
        }
        Ok(())
    }

    /// Checks the overview after the operation has eased a person's restriction.
    async fn check_wrongful(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let was_mistake = match self.op {
            Op::Recall(_) | Op::Report(_, Status::InError) | Op::Resolve(_, Outcome::Upheld) => {
                true
            }
            Op::Report(_, Status::Settled) | Op::Dispute(..) | Op::Exempt(..) => false,
            _ => return Ok(()),
        };
        let overview = self.casework(lender).get_overview(v1::GetOverviewRequest {}).await?;
        let is_listed = overview.get_ref().wrongful.iter().any(|it| {
            let ended = time(it.ending.as_ref().and_then(|ending| ending.at));
            it.customers.iter().any(|it| it == person.reference())
                && (was_mistake || ended >= self.model.now)
        });
        let expected = was_mistake && self.is_customer(lender, person);
        let what = format!("whether {person:?} needs a remedy at {lender:?}");
        self.compare(Check::Casework, what, &is_listed, &expected);
        Ok(())
    }
}
