//! Operations on people: applications, registration and flags on their phone.

use interlock_wire::v1::{self, Measure};

use super::{Driver, answer_of};
use crate::lifecycle::cast::{Group, Identifier, Lender, PHONE, Person, Spelling};
use crate::lifecycle::model::Answer;
use crate::lifecycle::violation::Check;
use crate::support::calls::check_request;

pub(super) fn is_degraded(answer: &v1::CheckApplicationResponse) -> bool {
    let freshness = answer.freshness.as_ref();
    let readiness = freshness.and_then(|it| it.readiness.as_ref());
    !readiness.expect("every check has it").ready
}

impl Driver<'_> {
    pub(super) fn application(
        &self,
        lender: Lender,
        person: Person,
    ) -> v1::CheckApplicationRequest {
        v1::CheckApplicationRequest {
            applicant: Some(self.applicant(lender, person)),
            case_ref: format!("A-{}", self.model.now),
            partial: true,
            ..check_request()
        }
    }

    pub(super) async fn apply(&mut self, lender: Lender, person: Person) -> tonic::Result<()> {
        let spelling = self.model.spelling(lender);
        let response = if self.model.uses_counter() && lender == Lender::Acme {
            Box::pin(self.apply_in_burst(lender, person)).await?
        } else {
            self.send_check(lender, self.application(lender, person))
                .await?
        };
        self.note_application(lender, person, &response);
        self.check_answer("the application", lender, person, &response);
        let is_complete = spelling != Spelling::Mistyped && !is_degraded(&response);
        self.compare(Check::Answer, "complete", &response.complete, &is_complete);
        if self.model.uses_counter() {
            self.check_last_check(lender, person).await?;
        }
        Ok(())
    }

    /// Compares the measure and the counts of a check with the model.
    pub(super) fn check_answer(
        &self,
        what: &str,
        lender: Lender,
        person: Person,
        answer: &v1::CheckApplicationResponse,
    ) {
        let expected = self.model.checked(lender, person, is_degraded(answer));
        let got = answer.apply();
        let nearest = got.clamp(*expected.start(), *expected.end());
        self.compare(Check::Application, what, &got, &nearest);
        if self.model.uses_counter() {
            self.check_counts(what, person, answer.counts);
        } else {
            self.compare(Check::Counts, what, &answer.counts, &None);
        }
    }

    pub(super) fn applicant(&self, lender: Lender, person: Person) -> v1::Applicant {
        match self.borrower(lender, person).customer {
            customer if customer.is_empty() => person.applicant(self.model.spelling(lender)),
            customer => v1::Applicant {
                customer,
                identifiers: Vec::new(),
            },
        }
    }

    /// Registers a person who is a customer in the model.
    pub(super) async fn register(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let Some(customer) = self.customer(lender, person) else {
            return Ok(());
        };
        self.add_customer(lender, customer).await
    }

    pub(super) fn customer(&self, lender: Lender, person: Person) -> Option<v1::Customer> {
        let group = self.model.between(lender, person).customer?;
        Some(v1::Customer {
            reference: person.reference().to_owned(),
            identifiers: person
                .identifiers(self.model.spelling(lender))
                .map(Identifier::subject)
                .into(),
            group: if group == Group::Good { "good" } else { "" }.to_owned(),
        })
    }

    pub(super) async fn add_customer(
        &self,
        lender: Lender,
        customer: v1::Customer,
    ) -> tonic::Result<()> {
        let request = v1::AddCustomersRequest {
            customers: vec![customer],
            ..Default::default()
        };
        self.write(lender, request).await.map(drop)
    }

    pub(super) async fn flag_phone(&self, lender: Lender) -> tonic::Result<Answer> {
        let flags = vec![v1::FlagDraft {
            subject: Some(PHONE.subject()),
            reason: v1::Reason::FraudSuspected.into(),
            severity: v1::Severity::High.into(),
            confidence: 100,
            applied_measure: Some(Measure::Lock.into()),
            notice_ref: "N-1".to_owned(),
            ..Default::default()
        }];
        let request = v1::RaiseFlagsRequest {
            flags,
            ..Default::default()
        };
        Ok(answer_of(&self.write(lender, request).await?))
    }

    /// The command-line options that name a person: one document of a customer, both of anyone else.
    pub(super) fn options(&self, lender: Lender, person: Person) -> String {
        let option = |Identifier(id_type, value)| {
            let name = id_type.as_str_name().trim_start_matches("ID_TYPE_");
            format!("--{} '{value}'", name.to_lowercase().replace('_', "-"))
        };
        if self.is_customer(lender, person) {
            return option(self.document(lender, person));
        }
        person
            .documents(self.model.spelling(lender))
            .map(option)
            .join(" ")
    }
}
