//! The review of a charter draft changes nothing, and its figures equal the measures that follow.

use std::collections::BTreeSet;

use interlock_wire::v1::{self, Measure};

use super::books::time;
use super::{Check, Driver, LENDERS, Lender, PEOPLE};
use crate::lifecycle::cluster::{Proposal, timestamp};
use crate::lifecycle::model::policy::NOTICE_DELAY;

/// What a lender's review says about one time.
struct ReviewForecast {
    lender: Lender,
    at: i64,
    moves: Vec<v1::PolicyMove>,
    /// The measures that `PEOPLE` would have then without the draft, according to `Explain`.
    without: Vec<Measure>,
}

impl Driver<'_> {
    /// Reviews a draft at every node, applies it, and moves the clocks until it has its full effect.
    pub(super) async fn adopt_as_reviewed(&mut self, proposal: &Proposal) -> tonic::Result<()> {
        self.cluster.settle(self.model.now).await?;
        let times = [0, 1, 1 + NOTICE_DELAY].map(|ahead| self.model.now + ahead);
        let mut forecasts = Vec::new();
        for lender in LENDERS {
            forecasts.extend(Box::pin(self.forecasts(lender, proposal, times)).await?);
        }
        self.adopt(proposal).await?;
        for at in times {
            self.cluster.step(at, &[]).await?;
            for forecast in forecasts.iter().filter(|it| it.at == at) {
                self.check_forecast(forecast).await?;
            }
        }
        Ok(())
    }

    pub(super) async fn review(
        &self,
        lender: Lender,
        proposal: &Proposal,
    ) -> tonic::Result<v1::CharterReview> {
        let request = v1::ReviewCharterRequest {
            document: proposal.document.clone(),
        };
        let mut stream = self
            .governance(lender)
            .review_charter(request)
            .await?
            .into_inner();
        let mut review = None;
        while let Some(part) = stream.message().await? {
            review = part.review;
        }
        Ok(review.expect("the last message has the review"))
    }

    async fn forecasts(
        &self,
        lender: Lender,
        proposal: &Proposal,
        times: [i64; 3],
    ) -> tonic::Result<Vec<ReviewForecast>> {
        let state = async || {
            let found = self
                .platform(lender)
                .lookup(self.lookup_request(lender))
                .await?;
            let v1::LookupResponse {
                applicants, cursor, ..
            } = found.into_inner();
            let status = self.cluster.status(lender).await?;
            let audited = self.audit_log(lender).await?.len();
            tonic::Result::<_>::Ok((
                status.charter_version,
                status.records,
                cursor,
                audited,
                applicants,
            ))
        };
        let before = state().await?;
        let review = self.review(lender, proposal).await?;
        let what = format!("the state of {lender:?} after a review");
        self.compare(Check::CharterReview, what, &state().await?, &before);

        let effects = [review.now, review.effective, review.after_notice];
        let mut forecasts = Vec::new();
        for (at, effect) in times
            .into_iter()
            .zip(effects.map(Option::unwrap_or_default))
        {
            // There is no brake, manual confirmation or hysteresis.
            let got = (
                time(effect.at),
                [effect.braked, effect.unconfirmed, effect.kept].concat(),
            );
            let what = format!("(time, exceptions) in the review at {lender:?}");
            self.compare(Check::CharterReview, what, &got, &(at, Vec::new()));
            let without = self.measures_at(lender, at).await?;
            forecasts.push(ReviewForecast {
                lender,
                at,
                moves: effect.moves,
                without,
            });
        }
        Ok(forecasts)
    }

    async fn measures_at(&self, lender: Lender, at: i64) -> tonic::Result<Vec<Measure>> {
        let (at, mut measures) = (Some(timestamp(at)), Vec::new());
        for person in PEOPLE {
            let (subject, borrower) = self.subject_or_borrower(lender, person);
            let request = v1::ExplainRequest {
                subject,
                borrower,
                at,
                ..Default::default()
            };
            let explanation = self.platform(lender).explain(request).await?.into_inner();
            measures.push(explanation.decision.unwrap_or_default().apply());
        }
        Ok(measures)
    }

    async fn check_forecast(&self, forecast: &ReviewForecast) -> tonic::Result<()> {
        let ReviewForecast {
            lender,
            at,
            ref moves,
            ref without,
        } = *forecast;
        let found = self
            .platform(lender)
            .lookup(self.lookup_request(lender))
            .await?
            .into_inner();
        let actual: BTreeSet<_> = PEOPLE
            .into_iter()
            .filter(|it| self.is_customer(lender, *it))
            .map(|it| {
                (
                    it.reference(),
                    without[it as usize],
                    found.applicants[it as usize].apply(),
                )
            })
            .filter(|(_, from, to)| from != to)
            .collect();
        let named: BTreeSet<_> = moves
            .iter()
            .flat_map(|it| {
                it.examples
                    .iter()
                    .map(move |who| (who.as_str(), it.from(), it.to()))
            })
            .collect();
        let counted: u64 = moves.iter().map(|it| it.count).sum();
        let what = format!(
            "the review at {lender:?} for {} s later",
            at - self.model.now
        );
        self.compare(
            Check::CharterReview,
            what,
            &(counted, named),
            &(actual.len() as u64, actual),
        );
        Ok(())
    }
}
