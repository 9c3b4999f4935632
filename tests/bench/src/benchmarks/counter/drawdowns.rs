//! Drawdown checks of borrowers with one shared loan each.

use std::iter::Cycle;
use std::ops::Range;

use anyhow::{Context as _, ensure};
use interlock_torture::consent::{CONSENT, PURPOSE};
use interlock_wire::v1;
use interlock_wire::v1::activities_client::ActivitiesClient;
use tonic::transport::Channel;

use crate::benchmarks::loans::overdue;
use crate::harness::api::Link;
use crate::harness::borrowers::Borrower;
use crate::harness::callers::Caller;
use crate::harness::load::BATCH;

/// A caller that checks its own borrowers in turn.
pub(super) struct Drawdowns {
    client: ActivitiesClient<Channel>,
    link: Link,
    borrowers: Cycle<Range<u64>>,
}

impl Drawdowns {
    pub(super) async fn of_new_loans(link: Link, count: u64) -> anyhow::Result<Self> {
        let mut client = ActivitiesClient::new(link.channel.clone());
        let borrowers = Borrower::fresh(count.min(BATCH));
        let loans = borrowers.clone().map(Borrower).map(|it| v1::ActivityDraft {
            kind: v1::ActivityKind::Granted.into(),
            case_ref: it.case_ref(),
            borrower: overdue(it).borrower,
            ..Default::default()
        });
        let activities = loans.collect();
        client
            .record_activity(link.request(v1::RecordActivityRequest {
                activities,
                ..Default::default()
            }))
            .await?;
        Ok(Self {
            client,
            link,
            borrowers: borrowers.cycle(),
        })
    }
}

impl Caller for Drawdowns {
    async fn call(&mut self) -> anyhow::Result<u64> {
        let borrower = Borrower(self.borrowers.next().context("expected a loan")?);
        let identifiers = vec![borrower.subject()];
        let request = v1::CheckDrawdownRequest {
            applicant: Some(v1::Applicant {
                identifiers,
                ..Default::default()
            }),
            loan: borrower.case_ref(),
            purpose: PURPOSE.to_owned(),
            consent: CONSENT.to_owned(),
            ..Default::default()
        };
        let counts = self
            .client
            .check_drawdown(self.link.request(request))
            .await?
            .into_inner()
            .counts;
        ensure!(
            counts.is_some_and(|it| it.loans == 1),
            "expected one running loan"
        );
        Ok(1)
    }
}
