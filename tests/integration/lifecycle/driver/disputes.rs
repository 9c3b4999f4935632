//! Opens and answers disputes of flags and of activity.

use interlock_wire::v1;
use interlock_wire::v1::preview_action_request::Action;
use tonic::Code;

use super::books::time;
use super::{Driver, answer_of};
use crate::lifecycle::cast::{LENDERS, Lender, Loan, Person};
use crate::lifecycle::history::Op;
use crate::lifecycle::model::{Answer, policy};
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    /// Disputes a loan's latest flag.
    pub(super) async fn dispute(&mut self, loan: Loan, at: Lender) -> tonic::Result<Answer> {
        let (person, mut answer) = (self.model.borrower(loan), Answer::Unmatched);
        // The lender at which they dispute it does not know their new passport.
        let is_known = |flag: &v1::FlagAccount| {
            flag.id_type() != v1::IdType::Passport || !self.model.account(loan).had_new_passport
        };
        let mut flags = self.flags_of(loan).await?.into_iter();
        if let Some(flag) = flags.find(|flag| flag.points > 0 && is_known(flag)) {
            let (flag, borrower) = (flag.statement, Some(self.borrower(at, person)));
            self.disputed_flags.insert((loan, person), flag.clone());
            let mut request = v1::OpenDisputeRequest {
                flag,
                borrower,
                ..Default::default()
            };
            if self.op == Op::Disown(loan, at) {
                request.set_ground(v1::DisputeGround::NotMine);
            } else if self.op == Op::ClaimRepaid(loan, at) {
                request.set_ground(v1::DisputeGround::Repaid);
            }
            let preview = self
                .preview_decision(at, person, Action::OpenDispute(request.clone()))
                .await;
            let response = self.write(at, request).await;
            self.check_decision(preview.unwrap_or_default()).await?;
            answer = match response {
                Err(status) if status.code() == Code::FailedPrecondition => Answer::Refused,
                response => answer_of(&response?),
            };
        }
        // On receiving it, the issuer repeats the dispute on the loan's other tags.
        self.cluster.settle(self.model.now).await?;
        Ok(answer)
    }

    pub(super) async fn resolve(&self, loan: Loan, outcome: v1::Outcome) -> tonic::Result<Answer> {
        let flag = self.disputed_flags[&(loan, self.model.borrower(loan))].clone();
        self.answer_dispute(loan, flag, outcome).await
    }

    pub(super) async fn dispute_activity(
        &self,
        at: Lender,
        person: Person,
        kind: v1::ActivityKind,
    ) -> tonic::Result<Answer> {
        let (subject, borrower) = self.subject_or_borrower(at, person);
        let kind = kind.into();
        let request = v1::DisputeActivityRequest {
            subject,
            borrower,
            kind,
            ..Default::default()
        };
        let preview = self
            .preview_decision(at, person, Action::DisputeActivity(request.clone()))
            .await?;
        let disputed = self.write(at, request).await?.disputed;
        self.check_decision(preview).await?;
        Ok(Answer::Disputed(disputed))
    }

    pub(super) async fn dispute_applications(
        &mut self,
        at: Lender,
        person: Person,
        outcome: v1::Outcome,
    ) -> tonic::Result<()> {
        let opened = self
            .dispute_activity(at, person, v1::ActivityKind::Applied)
            .await?;
        // An answer must be later than its dispute.
        self.cluster.settle(self.model.now + 1).await?;
        let mut listed = 0;
        for lender in LENDERS {
            let mut disputes = self.own_disputes(lender).await?;
            // A restored node does not know the numbers of its applications.
            disputes.retain(|it| time(it.deadline) >= self.model.now + policy::DISPUTE_DEADLINE);
            let before = self.before.between(lender, person);
            if before.applied > before.confirmed {
                self.compare(
                    Check::Disputes,
                    format!("whether {lender:?} has none"),
                    &disputes.is_empty(),
                    &false,
                );
            }
            for v1::OpenDispute { flag, .. } in disputes {
                let request = v1::ResolveDisputeRequest {
                    flag,
                    outcome: outcome.into(),
                    ..Default::default()
                };
                let answer = answer_of(&self.write(lender, request).await?);
                self.compare(
                    Check::Answer,
                    "the answer to a dispute",
                    &answer,
                    &Answer::Done,
                );
                listed += 1;
            }
        }
        self.compare(
            Check::Disputes,
            "disputed applications",
            &Answer::Disputed(listed),
            &opened,
        );
        Ok(())
    }

    pub(super) async fn resolve_activity(
        &self,
        loan: Loan,
        outcome: v1::Outcome,
    ) -> tonic::Result<Answer> {
        let mut listed = self.own_disputes(loan.0).await?.into_iter();
        match listed
            .find(|it| it.reason() == v1::Reason::Unspecified && it.case_ref == loan.number())
        {
            Some(dispute) => self.answer_dispute(loan, dispute.flag, outcome).await,
            None => Ok(Answer::Unmatched),
        }
    }

    async fn answer_dispute(
        &self,
        loan: Loan,
        flag: Vec<u8>,
        outcome: v1::Outcome,
    ) -> tonic::Result<Answer> {
        let request = v1::ResolveDisputeRequest {
            flag,
            outcome: outcome.into(),
            ..Default::default()
        };
        let action = Action::ResolveDispute(request.clone());
        let preview = self
            .preview_decision(loan.0, self.model.borrower(loan), action)
            .await?;
        let response = self.write(loan.0, request).await?;
        self.check_decision(preview).await?;
        Ok(answer_of(&response))
    }
}
