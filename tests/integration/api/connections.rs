//! Clients that open more connections than the node may have open files.

use std::os::unix::net::UnixStream;

use interlock_wire::v1::{GetStatusRequest, Measure, Severity};
use tonic::Response;

use crate::eventually;
use crate::support::calls::{flag, tag};
use crate::support::consortium::Consortium;

/// How many files the node may have open in this test, whatever it asks the system for.
const OPEN_FILES: u32 = 256;

#[tokio::test]
async fn more_connections_than_open_files_leave_the_node_its_disk_and_its_peers() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    consortium.nodes[0].start_with_open_files(OPEN_FILES);
    consortium.nodes[1].start();
    consortium.connected(2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        unreachable!("two")
    };
    let before = acme.status().await.started_at;
    let mut platform = acme.platform().await;
    // A client whose connections leak.
    let leaked: Vec<UnixStream> = (0..2 * OPEN_FILES)
        .map(|_| UnixStream::connect(acme.path("interlock.sock")).expect("it listens"))
        .collect();
    // A connection that is in use stays, and the node goes on writing and sending.
    for number in 1..=3 {
        let raised = platform.raise_flags(crate::support::calls::raising(flag(
            tag(number),
            Severity::High,
        )));
        raised.await.expect("it is served");
    }
    eventually("the other node has them", async || {
        let announced = bolt.decision(tag(3)).await.announced();
        if announced == Measure::None {
            Err("it has not".to_owned())
        } else {
            Ok(())
        }
    })
    .await;
    let served = async || {
        let Ok(mut client) = acme.try_operator().await else {
            return Err("refused".to_owned());
        };
        let status = client.get_status(GetStatusRequest {}).await;
        status
            .map(Response::into_inner)
            .map_err(|status| status.message().to_owned())
    };
    let status = eventually("new clients are served although the others stay", served).await;
    assert_eq!(status.started_at, before, "it is the same process");
    drop(leaked);
    eventually("the others have left", served).await;
    bolt.raise(flag(tag(9), Severity::High)).await;
    consortium.agreed().await;
}
