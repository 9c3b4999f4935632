//! Reads the node: its decision stream, and a snapshot of all customers with their measures.

use std::collections::HashMap;

use interlock_client::v1::watch_decisions_response::Kind;
use interlock_client::view::{DegradedReason, ReadinessView};
use interlock_client::{Client, Error, Followed, Follower, Measure, Start, decisions_from, v1};

use crate::event::Change;

const CUSTOMERS_PER_PAGE: u32 = 5_000;

/// Every customer's measure.
pub(crate) struct Snapshot {
    pub customers: HashMap<String, Change>,
    pub health: Health,
    /// Where to follow from. The events after it may repeat what the snapshot has.
    pub cursor: String,
}

/// What a node says about itself in a heartbeat.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Health {
    pub readiness: ReadinessView,
    /// The store has lost commits, and no operator has acknowledged that yet.
    pub has_lost_data: bool,
    /// When the last loss was acknowledged, in Unix seconds.
    pub loss_acknowledged_at: Option<i64>,
    pub outdated_customers: u64,
}

/// One connection to the decision stream. It never reconnects, so a snapshot cannot be spliced from two.
pub(crate) struct Stream {
    follower: Follower<v1::WatchDecisionsRequest>,
}

impl Snapshot {
    /// Fails with a cursor error if the node's store is not the one that `earlier_cursor` came from.
    pub(crate) async fn take(client: &Client, earlier_cursor: String) -> Result<Self, Error> {
        // The stream omits unrestricted customers. They are listed first: a locked customer who is
        // registered between the two reads must not appear as unrestricted.
        let mut customers = HashMap::new();
        let list = v1::ListCustomersRequest {
            page_size: CUSTOMERS_PER_PAGE,
            ..Default::default()
        };
        let mut pages = client.pages(list);
        while let Some(page) = pages.next().await? {
            for customer in page.customers {
                let reference = customer.reference.clone();
                let change = Change::new(customer.reference, customer.group, Measure::None);
                customers.insert(reference, change);
            }
        }

        let mut stream = Stream::open(client, Start::State).await?;
        let (end, cursor) = loop {
            match stream.next().await? {
                (Kind::State(state), _) => {
                    for customer in state.customers {
                        customers.insert(customer.reference.clone(), customer.try_into()?);
                    }
                }
                (Kind::CaughtUp(end), cursor) => break (end, cursor),
                (Kind::Event(_), _) => return Err(out_of_order()),
            }
        };
        drop(stream);

        // If the store was replaced in between, the list and the measures do not belong together.
        Stream::open(client, Start::After(earlier_cursor))
            .await?
            .next()
            .await?;
        Ok(Self {
            customers,
            health: Health::read(end)?,
            cursor,
        })
    }
}

/// The node's current cursor and health.
pub(crate) async fn probe(client: &Client) -> Result<(String, Health), Error> {
    match Stream::open(client, Start::Tail).await?.next().await? {
        (Kind::CaughtUp(end), cursor) => Ok((cursor, Health::read(end)?)),
        _ => Err(out_of_order()),
    }
}

pub(crate) fn out_of_order() -> Error {
    Error::InvalidResponse("the node's messages are out of order".to_owned())
}

impl Health {
    pub(crate) fn read(end: v1::StateEnd) -> Result<Self, Error> {
        let readiness = end.readiness.ok_or_else(|| {
            Error::InvalidResponse("the node sent no readiness verdict".to_owned())
        })?;
        Ok(Self {
            readiness: readiness.into(),
            has_lost_data: end.loss.is_some(),
            loss_acknowledged_at: end.loss_acknowledged_at.map(|at| at.seconds),
            outdated_customers: end.outdated_customers,
        })
    }

    /// Whether the node may lack flags. A lost pepper may never return, so it is not waited for.
    pub(crate) fn is_degraded(&self) -> bool {
        self.readiness
            .reasons
            .iter()
            .any(|reason| *reason != DegradedReason::MissingPepper)
    }
}

impl Stream {
    pub(crate) async fn open(client: &Client, start: Start) -> Result<Self, Error> {
        let follower = Box::pin(client.follow(watch_request(start))).await?;
        Ok(Self { follower })
    }

    /// Whether the last message ended the backlog.
    pub(crate) const fn is_caught_up(&self) -> bool {
        self.follower.is_caught_up()
    }

    /// The next message and its cursor.
    pub(crate) async fn next(&mut self) -> Result<(Kind, String), Error> {
        loop {
            let Followed::Message(message) = Box::pin(self.follower.next()).await? else {
                let address = self.follower.address().clone();
                return Err(Error::Disconnected {
                    address,
                    cause: "the stream ended or fell silent".to_owned(),
                });
            };
            // Kinds that a newer node adds are skipped.
            if let Some(kind) = message.kind {
                return Ok((kind, message.cursor));
            }
        }
    }
}

fn watch_request(start: Start) -> v1::WatchDecisionsRequest {
    let request = v1::WatchDecisionsRequest {
        customers: true,
        early_warnings: true,
        changes: vec![v1::DecisionChange::Applied.into()],
        ..Default::default()
    };
    decisions_from(start, request)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_stream_asks_for_early_warnings() {
        for start in [Start::State, Start::Tail, Start::After("cursor".to_owned())] {
            let request = watch_request(start);
            assert!(request.early_warnings, "{request:?}");
        }
    }
}
