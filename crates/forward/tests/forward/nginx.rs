//! The forwarder behind a real nginx whose node fails.

use interlock_client::Measure::{Freeze, Lock, Review};
use interlock_test_support::nginx;
use rustix::process::Signal;

use crate::forwarder::Forwarder;
use crate::node::Node;
use crate::receiver::Receiver;
use crate::{converges, eventually, reserve_address};

#[tokio::test(flavor = "multi_thread")]
async fn it_outlasts_a_killed_node_and_a_frozen_one() {
    let mut node = Node::alone().await;
    let receiver = Receiver::start().await;
    node.register(&["a"], Lock).await;

    let directory = tempfile::tempdir().expect("a directory");
    let address = reserve_address().to_string();
    let server = nginx::grpc_server(&address, node.address, "1h");
    let _nginx = nginx::start(directory.path(), &server, &address).await;
    let keys = format!("address = 'http://{address}'");
    let forwarder = Forwarder::start_with(&node, &keys, &receiver.section());
    converges(&node, || receiver.measures()).await;

    node.process.kill();
    forwarder
        .process
        .logs("is not available: a proxy answered with HTTP 502")
        .await;
    node.process.start();
    let set = async || node.backend.impose("a", Review, 3_600).await;
    eventually("the node is back", set).await;
    converges(&node, || receiver.measures()).await;

    // A snapshot may be silent for much longer, so the resynchronisation must be over.
    forwarder.reports("resyncs_total", |count| count >= 2).await;
    node.process.signal(Signal::STOP);
    forwarder.reports("node_connected", |it| it == 0).await;
    node.process.signal(Signal::CONT);
    node.set("a", Freeze).await;
    converges(&node, || receiver.measures()).await;
}
