//! Mirrors the customer stream as a backend would, and checks the mirror against the look-up.

use std::collections::BTreeMap;

use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{self, Measure};

use super::Driver;
use crate::lifecycle::cast::{Lender, PEOPLE, Person};
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::model::policy::DAY;
use crate::lifecycle::violation::Check;
use crate::soon;

/// An extra customer. The stream is ordered, so an event about it shows that no earlier one is pending.
pub(super) const SENTINEL: &str = "sentinel";
const SENTINEL_TAG: [u8; 32] = [7; 32];

#[derive(Default)]
pub(super) struct Follower {
    cursor: String,
    measures: BTreeMap<String, Measure>,
}

impl Follower {
    fn measure(&self, reference: &str) -> Measure {
        self.measures.get(reference).copied().unwrap_or_default()
    }
}

impl Driver<'_> {
    /// A new watch of a person's document must begin with the measure of the look-up.
    pub(super) async fn check_new_watch(
        &self,
        lender: Lender,
        person: Person,
    ) -> tonic::Result<()> {
        let subjects = vec![self.document(lender, person).subject()];
        let request = v1::WatchDecisionsRequest {
            subjects,
            ..Default::default()
        };
        let mut stream = self
            .platform(lender)
            .watch_decisions(request)
            .await?
            .into_inner();
        let mut got = Measure::None;
        while let Some(Kind::State(state)) = stream.message().await?.and_then(|it| it.kind) {
            got = got.max(state.apply());
        }
        let what = format!("a new watch of {person:?} at {lender:?}");
        self.compare(Check::Stream, what, &got, &self.applied[&(lender, person)]);
        Ok(())
    }

    pub(super) async fn check_stream(&mut self, lender: Lender) -> tonic::Result<()> {
        let customers: Vec<_> = PEOPLE
            .into_iter()
            .filter(|it| self.is_customer(lender, *it))
            .collect();
        if customers.is_empty() {
            return Ok(());
        }
        let mut follower = self.followers.remove(&lender).unwrap_or_default();
        if follower.cursor.is_empty() {
            let identifiers = vec![v1::Subject {
                by: Some(v1::subject::By::Tag(SENTINEL_TAG.into())),
            }];
            let reference = SENTINEL.to_owned();
            self.add_customer(
                lender,
                v1::Customer {
                    reference,
                    identifiers,
                    group: String::new(),
                },
            )
            .await?;
        }
        soon(
            "the stream catches up",
            self.catch_up(lender, &mut follower),
        )
        .await?;
        for person in customers {
            let (got, expected) = (
                follower.measure(person.reference()),
                self.applied[&(lender, person)],
            );
            self.compare(
                Check::Stream,
                format!("{person:?} at {lender:?}"),
                &got,
                &expected,
            );
        }
        self.followers.insert(lender, follower);
        Ok(())
    }

    async fn catch_up(&self, lender: Lender, follower: &mut Follower) -> tonic::Result<()> {
        let marker = if follower.measure(SENTINEL) == Measure::Lock {
            Measure::Review
        } else {
            Measure::Lock
        };
        let request = v1::OverrideRequest {
            subject: SENTINEL_TAG.into(),
            measure: marker.into(),
            until: Some(timestamp(self.model.now + 300 * DAY)),
            by: SENTINEL.to_owned(),
            why: SENTINEL.to_owned(),
            ..Default::default()
        };
        self.write(lender, request).await?;
        let request = v1::WatchDecisionsRequest {
            cursor: follower.cursor.clone(),
            changes: vec![v1::DecisionChange::Applied.into()],
            customers: true,
            early_warnings: true,
            ..Default::default()
        };
        let mut stream = self
            .platform(lender)
            .watch_decisions(request)
            .await?
            .into_inner();
        while follower.cursor.is_empty() || follower.measure(SENTINEL) != marker {
            let message = stream.message().await?.expect("a watch has no end");
            let customers = match message.kind {
                Some(Kind::State(state)) => state.customers,
                Some(Kind::Event(event)) => event.customers,
                _ => Vec::new(),
            };
            follower.measures.extend(
                customers
                    .iter()
                    .map(|it| (it.reference.clone(), it.apply())),
            );
            follower.cursor = message.cursor;
        }
        Ok(())
    }
}
