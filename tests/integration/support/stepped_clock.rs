//! Moves a clock that stands still.

use interlock_wire::v1::stepping_client::SteppingClient;
use interlock_wire::{timestamp, v1};
use tonic::transport::Endpoint;

use crate::support::node::Node;

pub(crate) async fn step(node: &Node, to: &str) -> Result<(), tonic::Status> {
    let channel = Endpoint::from_shared(node.api())
        .expect("an address")
        .connect()
        .await;
    let mut client = SteppingClient::new(channel.expect("it answers"));
    let to = Some(timestamp(to.parse().expect("a time")));
    client
        .step(v1::StepRequest {
            to,
            after: Vec::new(),
        })
        .await
        .map(|_| ())
}
