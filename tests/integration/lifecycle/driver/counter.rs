//! With a counter, only checks show activity: the model's counts must hold for them, and for nothing else.

use futures_util::future::try_join_all;
use interlock_wire::v1;
use interlock_wire::v1::activities_client::ActivitiesClient;

use super::people::is_degraded;
use super::{Driver, answer_of};
use crate::lifecycle::cast::{Identifier, LENDERS, Lender, Loan, PEOPLE, Person};
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::model::policy::{DAY, severity};
use crate::lifecycle::model::{Answer, Api, LINK_LIFE, Report, Sharing};
use crate::lifecycle::violation::Check;
use crate::support::hostile::reason;

/// A node sends its first eight simultaneous checks singly, and further ones with `CheckBatch`.
const BURST: usize = 40;

impl Driver<'_> {
    /// Switches as the guide says. A loan's next report then shares it.
    pub(super) async fn switch_to_counter(&mut self) -> tonic::Result<()> {
        let policy = self.model.policy_text(self.model.thresholds);
        self.cluster.vote_for_counter(policy).await;
        self.cluster.settle(self.model.now + 1).await?;
        for lender in LENDERS {
            self.cluster.cli(lender, "activity switch")?;
            self.repeat_running_loans(lender).await?;
        }
        Ok(())
    }

    pub(super) fn move_again(&self, lender: Lender) -> tonic::Result<()> {
        let sent = self.cluster.cli(lender, "activity switch")?;
        let got = ["applications", "loans"].map(|it| sent[it].as_u64());
        self.compare(
            Check::Counts,
            "[applications, loans] of a repeated move",
            &got,
            &[Some(0); 2],
        );
        Ok(())
    }

    /// Counts lack exactly the absent lender's entries, and say so until the operator confirms it.
    pub(super) async fn confirm_after_loss(&mut self, absent: Lender) -> tonic::Result<()> {
        self.cluster.reconcile(&LENDERS)?;
        self.cluster.step(self.model.now + 1, &[]).await?;
        self.cluster.kill(absent);
        self.cluster.empty_counter().await;
        let others = [absent.buyer(), absent.buyer().buyer()];
        self.cluster.reconcile(&others)?;
        for is_awaited in [true, false] {
            for (lender, person) in others.into_iter().zip(PEOPLE) {
                let got = self
                    .send_check(lender, self.expired_application(lender, person))
                    .await?;
                let counts = got
                    .counts
                    .map(|it| (it.lenders as usize, it.loans as usize));
                self.compare(
                    Check::Counts,
                    format!("(counts, recovering, partial) of {person:?} after the loss"),
                    &(counts, got.counts_recovering, got.counts_partial),
                    &(
                        Some(self.model.counts_without(absent, person)),
                        is_awaited,
                        false,
                    ),
                );
            }
            for lender in LENDERS {
                let got = self.cluster.confirm(lender).await;
                let what = format!("whether {lender:?} needed confirming");
                self.compare(Check::Answer, what, &got, &(is_awaited && lender == absent));
            }
        }
        self.cluster.launch(&[absent], 1).await;
        self.cluster.reconcile(&[absent])
    }

    /// Sends an application many times at once, among checks of the other person. Each caller must get its own
    /// answer, and only one may record the application. Returns one of the applicant's answers.
    pub(super) async fn apply_in_burst(
        &self,
        lender: Lender,
        applicant: Person,
    ) -> tonic::Result<v1::CheckApplicationResponse> {
        let other = applicant.other();
        // A node learns from its first answer that the counter takes batches.
        self.count(lender, other).await?;
        let checks = (0..BURST).map(|index| async move {
            let (person, request) = if index >= BURST / 2 && index.is_multiple_of(3) {
                (applicant, self.application(lender, applicant))
            } else {
                (other, self.expired_application(lender, other))
            };
            let answer = self.send_check(lender, request).await?;
            let what = format!("check {index} of a burst, of {person:?}");
            self.check_answer(&what, lender, person, &answer);
            tonic::Result::<_>::Ok((person == applicant).then_some(answer))
        });
        let mut answers: Vec<_> = try_join_all(checks).await?.into_iter().flatten().collect();
        let new = answers.iter().filter(|it| !it.known).count();
        self.compare(Check::Answer, "the new applications in a burst", &new, &1);
        Ok(answers.swap_remove(0))
    }

    pub(super) async fn send_check(
        &self,
        lender: Lender,
        request: v1::CheckApplicationRequest,
    ) -> tonic::Result<v1::CheckApplicationResponse> {
        let mut client = ActivitiesClient::new(self.channel(lender));
        Ok(Box::pin(client.check_application(request))
            .await?
            .into_inner())
    }

    /// The check of an application that is too old to be kept, so that it adds to no count.
    fn expired_application(&self, lender: Lender, person: Person) -> v1::CheckApplicationRequest {
        v1::CheckApplicationRequest {
            case_ref: "expired".to_owned(),
            observed_at: Some(timestamp(self.model.now - LINK_LIFE - DAY)),
            attributes: true,
            allow_unrecorded: true,
            ..self.application(lender, person)
        }
    }

    /// A check adds the counter's counts to what a look-up gives.
    pub(super) async fn check_counted(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        match self.model.sharing {
            Sharing::FlagsOnly => return Ok(()),
            Sharing::CounterDown => return self.check_unknown(lender, person).await,
            Sharing::Counter => {}
        }
        let response = self.count(lender, person).await?;
        let what = format!("a check of {person:?} at {lender:?}");
        self.check_attributes(
            lender,
            person,
            response.attributes.as_ref(),
            Some(self.model.counts(person).1),
        );
        let mut windows = response
            .shared_identifiers
            .iter()
            .flat_map(|it| &it.windows);
        let got = windows.find_map(|it| it.counts);
        self.compare(
            Check::Counts,
            format!("the phone's one other user in {what}"),
            &got,
            &None,
        );
        Ok(())
    }

    /// Checks a person without adding to their counts.
    pub(super) async fn count(
        &self,
        lender: Lender,
        person: Person,
    ) -> tonic::Result<v1::CheckApplicationResponse> {
        let response = self
            .send_check(lender, self.expired_application(lender, person))
            .await?;
        let what = format!("a check of {person:?} at {lender:?}");
        self.check_answer(&what, lender, person, &response);
        Ok(response)
    }

    /// During an outage a check fails, unless it accepts a decision on flags alone.
    async fn check_unknown(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let mut client = ActivitiesClient::new(self.channel(lender));
        let request = self.expired_application(lender, person);
        let refusal = client
            .check_application(request.clone())
            .await
            .err()
            .map(|it| reason(&it));
        self.compare(
            Check::Counts,
            "a check without the counter",
            &refusal.as_deref(),
            &Some("COUNTER_UNAVAILABLE"),
        );
        let request = v1::CheckApplicationRequest {
            allow_unknown_counts: true,
            ..request
        };
        let got = client.check_application(request).await?.into_inner();
        let least = if is_degraded(&got) {
            v1::Measure::Review
        } else {
            v1::Measure::None
        };
        self.compare(
            Check::Counts,
            "(measure, unknown, complete, counts, attributes) without the counter",
            &(
                got.apply(),
                got.counts_unknown,
                got.complete,
                got.counts,
                got.attributes,
            ),
            &(
                *self.model.applied_with(lender, person, least).end(),
                true,
                false,
                None,
                None,
            ),
        );
        Ok(())
    }

    /// The explanation repeats the answer that the lender has just received.
    pub(super) async fn check_last_check(
        &self,
        lender: Lender,
        person: Person,
    ) -> tonic::Result<()> {
        let (subject, borrower) = self.subject_or_borrower(lender, person);
        let request = v1::ExplainRequest {
            subject,
            borrower,
            ..Default::default()
        };
        let part = self
            .platform(lender)
            .explain(request)
            .await?
            .into_inner()
            .counter;
        self.check_counts(
            "the last check",
            person,
            part.and_then(|it| it.last_check?.counts),
        );
        Ok(())
    }

    /// The answer to expect. After a rotation, a repeated report may move the loan's entry to the new pepper,
    /// and is then answered like a new one. So is the repeat of an ended loan that a switch has skipped.
    pub(super) fn allowing_resend(
        &self,
        loan: Loan,
        report: Report,
        got: Answer,
        expected: Answer,
    ) -> Answer {
        let is_rotated = report.as_of < self.model.rotated_at && self.model.rotations > 0;
        let is_skipped = Some(report.as_of) < self.model.switched_at
            && self.model.account(loan).running.is_none();
        let may_move = self.model.uses_counter()
            && loan.is_shared()
            && report.api == Api::Reports
            && (is_rotated || is_skipped);
        let has_expired =
            severity(report.status).is_some() && self.model.account(loan).flag.is_none();
        let as_new = if has_expired {
            Answer::Suppressed
        } else {
            Answer::Done
        };
        if may_move && (got, expected) == (as_new, Answer::Repeated) {
            got
        } else {
            expected
        }
    }

    /// The counter admits a new feed key once another member has offered it the charter. Any call does that,
    /// so this saves the wait for the next poll.
    pub(super) async fn offer_charters(&self) -> tonic::Result<()> {
        if self.model.sharing == Sharing::Counter && self.op.is_maintenance() {
            for lender in LENDERS {
                self.own_disputes(lender).await?;
            }
        }
        Ok(())
    }

    /// Reports count the other lenders' activity in a node's store, so two of them cover all feeds.
    pub(super) async fn check_feeds_are_private(&self) -> tonic::Result<()> {
        for (lender, person) in [Lender::Bolt, Lender::Coil]
            .into_iter()
            .flat_map(|at| PEOPLE.map(|who| (at, who)))
        {
            let state = self
                .report_person(lender, person)
                .await?
                .into_iter()
                .find_map(|it| it.state);
            let got = state.map(|it| (it.other_applications, it.other_loans));
            let what =
                format!("others' (applications, loans) of {person:?} in the store of {lender:?}");
            self.compare(Check::Privacy, what, &got, &Some((0, 0)));
        }
        Ok(())
    }

    /// Every lender at which anyone has applied with the phone must answer. The applications stay.
    pub(super) async fn dispute_phone(
        &mut self,
        at: Lender,
        person: Person,
        outcome: v1::Outcome,
    ) -> tonic::Result<()> {
        let identifiers = person
            .identifiers(self.model.spelling(at))
            .map(Identifier::message)
            .into();
        let identifiers_of = Some(v1::Borrower {
            identifiers,
            customer: String::new(),
        });
        let request = v1::DisputeActivityRequest {
            identifiers_of,
            ..Default::default()
        };
        let response = self.write(at, request).await?;
        self.compare(
            Check::Answer,
            "disputed identifiers",
            &response.disputed,
            &1,
        );
        self.cluster.settle(self.model.now + 1).await?;
        for lender in LENDERS {
            let mut disputes = self.own_disputes(lender).await?;
            disputes.retain(|it| it.shared_id_type() == v1::IdType::Phone);
            let users = self
                .before
                .phone_uses
                .keys()
                .filter(|it| it.0 == lender)
                .count();
            let what = format!("whether {lender:?} has disputes for {users} users of the phone");
            self.compare(Check::Disputes, what, &(disputes.len() >= users), &true);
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
            }
        }
        Ok(())
    }
}
