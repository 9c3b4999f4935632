//! Checks what staff see in the console against the look-up and the model.

use interlock_wire::v1::casework_client::CaseworkClient;
use interlock_wire::v1::{self, Measure, Outcome};

use super::Driver;
use super::books::time;
use super::writes::Channel;
use crate::lifecycle::cast::{LENDERS, Lender, Loan, PEOPLE, Person};
use crate::lifecycle::history::{Op, Status};
use crate::lifecycle::model::policy::DAY;
use crate::lifecycle::violation::Check;
use crate::support::hostile::reason;

/// How long after its end a wrongful measure is known to casework.
const WRONGFUL_WINDOW: i64 = 90 * DAY;

/// A request for nobody's case yet, with a purpose and consent.
pub(super) fn case_request() -> v1::GetCaseRequest {
    v1::GetCaseRequest {
        purpose: "enquiry".to_owned(),
        consent: "K-1".to_owned(),
        ..Default::default()
    }
}

impl Driver<'_> {
    /// `before` has the measures of `PEOPLE` before the operation.
    pub(super) async fn check_casework(
        &mut self,
        lender: Lender,
        before: [Option<Measure>; 2],
    ) -> tonic::Result<()> {
        let own_loan = self.op.loan().filter(|loan| loan.0 == lender);
        for (person, before) in PEOPLE.into_iter().zip(before) {
            let applied = self.applied[&(lender, person)];
            if before != Some(applied) || self.op.is_maintenance() {
                let got = self
                    .case_decision(lender, self.borrower(lender, person))
                    .await?;
                let what = format!("the case of {person:?} at {lender:?}");
                self.compare(Check::Casework, what, &got.apply(), &applied);
                self.check_restricted(lender, person, &got).await?;
            }
            if before > Some(applied) && before >= Some(Measure::ReduceLimit) {
                self.check_wrongful(lender, person).await?;
            }
        }
        let loans = self.model.accounts.keys().filter(|loan| loan.0 == lender);
        for loan in loans.filter(|loan| self.op.is_maintenance() || own_loan == Some(**loan)) {
            self.check_loan_search(*loan).await?;
        }
        if self.op.is_maintenance() && self.remedied.keys().any(|it| it.0 == lender) {
            self.check_remedied(lender).await?;
        }
        Ok(())
    }

    /// The answer to a dispute is listed until the borrower has been told.
    pub(super) async fn check_untold(&self, outcome: Outcome) -> tonic::Result<()> {
        let mut is_listed = false;
        for lender in LENDERS {
            let mut client = self.casework(lender);
            for result in client
                .list_untold(v1::ListUntoldRequest {})
                .await?
                .into_inner()
                .results
            {
                is_listed |= result.dispute.is_some_and(|it| {
                    it.outcome() == outcome && time(it.closed_at) >= self.model.now
                });
                let (by, why) = ("clerk".to_owned(), "phoned".to_owned());
                client
                    .mark_told(v1::MarkToldRequest {
                        id: result.id,
                        by,
                        why,
                    })
                    .await?;
            }
            let left = client
                .list_untold(v1::ListUntoldRequest {})
                .await?
                .into_inner()
                .results;
            self.compare(
                Check::Casework,
                format!("the untold results at {lender:?}"),
                &left,
                &Vec::new(),
            );
        }
        self.compare(
            Check::Casework,
            "whether the answer is listed as untold",
            &is_listed,
            &true,
        );
        Ok(())
    }

    pub(super) fn casework(&self, lender: Lender) -> CaseworkClient<Channel> {
        CaseworkClient::new(self.channel(lender))
    }

    async fn case_decision(
        &self,
        lender: Lender,
        borrower: v1::Borrower,
    ) -> tonic::Result<v1::SubjectDecision> {
        let request = v1::GetCaseRequest {
            borrower: Some(borrower),
            ..case_request()
        };
        let case = self.casework(lender).get_case(request).await?.into_inner();
        Ok(case
            .explanation
            .and_then(|it| it.decision)
            .unwrap_or_default())
    }

    async fn check_restricted(
        &self,
        lender: Lender,
        person: Person,
        case: &v1::SubjectDecision,
    ) -> tonic::Result<()> {
        let request = v1::ListRestrictedRequest::default();
        let listed = self
            .casework(lender)
            .list_restricted(request)
            .await?
            .into_inner()
            .customers;
        let got = listed
            .iter()
            .find(|it| it.reference == person.reference())
            .map(|it| (it.apply(), it.result()));
        let expected = (self.is_customer(lender, person) && case.result() >= Measure::Review)
            .then(|| (case.apply(), case.result()));
        let what = format!("{person:?} among the restricted customers of {lender:?}");
        self.compare(Check::Casework, what, &got, &expected);
        Ok(())
    }

    async fn check_loan_search(&self, loan: Loan) -> tonic::Result<()> {
        let (lender, account) = (loan.0, self.model.account(loan));
        let Some(report) = account.stored().filter(|it| it.status != Status::InError) else {
            return Ok(());
        };
        let request = v1::FindBorrowerRequest {
            reference: loan.number(),
        };
        let found = self
            .casework(lender)
            .find_borrower(request)
            .await?
            .into_inner()
            .loan;
        self.compare(
            Check::Casework,
            format!("{loan:?} is found"),
            &found.is_some(),
            &true,
        );
        // A loan has no tags under a pepper that came after its last report.
        let has_all_tags = self.model.rotations == 0 || self.is_customer(lender, report.borrower);
        // Neither a customer's group nor a manual action covers a passport that only the loan has.
        if let Some(borrower) = found.filter(|_| has_all_tags && !account.had_new_passport) {
            let got = self.case_decision(lender, borrower).await?.apply();
            let expected = self.applied[&(lender, report.borrower)];
            self.compare(
                Check::Casework,
                format!("the case behind {loan:?}"),
                &got,
                &expected,
            );
        }
        Ok(())
    }

    /// Checks the overview after the operation has eased a person's restriction.
    async fn check_wrongful(&mut self, lender: Lender, person: Person) -> tonic::Result<()> {
        let was_mistake = match self.op {
            Op::Recall(_) | Op::Report(_, Status::InError) | Op::Resolve(_, Outcome::Upheld) => {
                true
            }
            Op::Report(_, Status::Settled | Status::SoldToMember)
            | Op::Dispute(..)
            | Op::Disown(..)
            | Op::ClaimRepaid(..)
            | Op::Exempt(..) => false,
            _ => return Ok(()),
        };
        let overview = self
            .casework(lender)
            .get_overview(v1::GetOverviewRequest {})
            .await?;
        let listed = overview.into_inner().wrongful.into_iter().find(|it| {
            let ended = time(it.ending.as_ref().and_then(|ending| ending.at));
            it.customers.iter().any(|it| it == person.reference())
                && (was_mistake || ended >= self.model.now)
        });
        // A measure may be eased in several steps, and is listed once.
        let was_remedied = self
            .remedied
            .iter()
            .any(|(it, (who, _))| (it.0, *who) == (lender, person));
        let is_listed = listed.is_some() || was_mistake && was_remedied;
        let expected = was_mistake && self.is_customer(lender, person);
        let what = format!("whether {person:?} needs a remedy at {lender:?}");
        self.compare(Check::Casework, what, &is_listed, &expected);
        if let Some(measure) = listed {
            self.casework(lender)
                .mark_remedied(remedy(measure.id))
                .await?;
            let ended = time(measure.ending.and_then(|ending| ending.at));
            self.remedied.insert((lender, measure.id), (person, ended));
            self.check_remedied(lender).await?;
        }
        Ok(())
    }

    /// A remedied measure is not listed again, and cannot be marked twice.
    async fn check_remedied(&self, lender: Lender) -> tonic::Result<()> {
        let overview = self
            .casework(lender)
            .get_overview(v1::GetOverviewRequest {})
            .await?;
        for ((_, id), (_, ended)) in self.remedied.iter().filter(|(it, _)| it.0 == lender) {
            let what = format!("the remedied measure {id} at {lender:?}");
            let is_listed = overview.get_ref().wrongful.iter().any(|it| it.id == *id);
            self.compare(
                Check::Casework,
                format!("whether {what} is listed"),
                &is_listed,
                &false,
            );
            let again = self.casework(lender).mark_remedied(remedy(*id)).await;
            let refusal = again.err().map(|status| reason(&status));
            let is_known = self.model.now < ended + WRONGFUL_WINDOW;
            let expected = if is_known {
                "ALREADY_REMEDIED"
            } else {
                "UNKNOWN_MEASURE"
            };
            self.compare(Check::Casework, what, &refusal.as_deref(), &Some(expected));
        }
        Ok(())
    }
}

fn remedy(id: u64) -> v1::MarkRemediedRequest {
    v1::MarkRemediedRequest {
        id,
        by: "clerk".to_owned(),
        why: "apologised".to_owned(),
    }
}
