//! What scorecard attributes add to a look-up of a borrower with a long history.

use std::time::{Duration, SystemTime};

use anyhow::ensure;
use interlock_torture::consent::lookup_request;
use interlock_wire::v1;
use interlock_wire::v1::platform_client::PlatformClient;
use tonic::transport::Channel;

use crate::harness::api::connect;
use crate::harness::borrowers::Borrower;
use crate::harness::callers::Caller;
use crate::harness::measurement::Schedule;
use crate::harness::own_node::OwnNode;
use crate::harness::samples::Row;

const FLAGS: u32 = 24;
const DAY: Duration = Duration::from_secs(86_400);

/// The plain look-up is the floor of the one with attributes.
pub(super) async fn rows(node: &OwnNode, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
    let mut client = PlatformClient::new(connect(&node.url()).await?);
    let borrower = Borrower::next();
    for number in 0..FLAGS {
        let flag = v1::FlagDraft {
            observed_at: Some((SystemTime::now() - DAY * (FLAGS - number)).into()),
            case_ref: format!("L-{}", number % 3),
            ..borrower.flag()
        };
        client
            .raise_flags(v1::RaiseFlagsRequest {
                flags: vec![flag],
                ..Default::default()
            })
            .await?;
    }
    let case = |attributes| {
        node.case([History {
            client: client.clone(),
            borrower,
            attributes,
        }])
    };
    let [with, plain] = schedule.compare([true, false].map(case)).await?;
    let plain = plain.latency("  floor: without attributes");
    let with = with.latency(format!("one caller, {FLAGS} flags, with attributes"));
    Ok(vec![with.beside(&plain).aim("<= 2"), plain])
}

struct History {
    client: PlatformClient<Channel>,
    borrower: Borrower,
    attributes: bool,
}

impl Caller for History {
    async fn call(&mut self) -> anyhow::Result<u64> {
        let subjects = vec![self.borrower.subject()];
        let attributes = self.attributes;
        let request = v1::LookupRequest {
            attributes,
            ..lookup_request(subjects)
        };
        let found = self.client.lookup(request).await?.into_inner();
        let mut history = found
            .decisions
            .iter()
            .filter_map(|it| it.attributes.as_ref());
        ensure!(
            history.any(|it| it.overdue_lenders == 1) == attributes,
            "unexpected attributes"
        );
        Ok(1)
    }
}
