//! Webhooks, and the failures that do not depend on the kind of destination.

use std::fs;
use std::net::SocketAddr;

use interlock_client::Measure::{Freeze, Lock, None as Free, Review};
use rustix::process::Signal;
use serde_json::json;
use tokio::io::{AsyncReadExt as _, copy};
use tokio::net::{TcpListener, TcpStream};

use crate::certificates::{Authority, self_signed};
use crate::forwarder::Forwarder;
use crate::node::{Node, device};
use crate::receiver::{Mode, Receiver, text};
use crate::{converges, eventually, reserve_address, shows};

/// A node with these customers locked, and a forwarder that has delivered them.
async fn locked(references: &[&str]) -> (Node, Receiver, Forwarder) {
    let (node, receiver) = (Node::alone().await, Receiver::start().await);
    node.register(references, Lock).await;
    let forwarder = Forwarder::start(&node, &receiver.section());
    converges(&node, || receiver.measures()).await;
    forwarder.has_saved().await;
    (node, receiver, forwarder)
}

#[tokio::test(flavor = "multi_thread")]
async fn changes_arrive_as_signed_cloud_events() {
    let name = "客户 \"7\"\\/..";
    let (node, receiver, forwarder) = locked(&[name]).await;
    let event = receiver.events(name).remove(0);
    let expected = json!({
        "specversion": "1.0", "source": "/acme", "type": "interlock.customer.measure.v1",
        "subject": name, "datacontenttype": "application/json",
        "id": event["id"], "time": event["time"], "sequence": event["sequence"],
        "data": {"reference": name, "group": "retail", "measure": "LOCK", "removed": false},
    });
    assert_eq!(event, expected);
    text(&event["time"])
        .parse::<jiff::Timestamp>()
        .expect("RFC 3339");

    node.register(&["new"], Free).await;
    node.backend
        .impose("new", Freeze, 5)
        .await
        .expect("the node accepts the override");
    node.remove(name).await;
    shows(|| receiver.measures(), name, None).await;
    let has_expired = async || {
        node.measures()
            .await
            .ok()
            .filter(|it| it["new"] == "NONE")
            .ok_or(())
    };
    eventually("the override expires", has_expired).await;
    converges(&node, || receiver.measures()).await;

    assert_eq!(
        Forwarder::check(&node, &receiver.section()).await.0,
        Some(0)
    );
    forwarder.process.signal(Signal::TERM);
    assert_eq!(forwarder.process.exit_code().await, Some(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn rejected_events_are_retried_in_order_and_redirects_are_not_followed() {
    let (node, receiver, forwarder) = locked(&["a"]).await;
    receiver.set_mode(Mode::Reject(307));
    for (pending, measure) in [(1, Review), (2, Freeze), (3, Free)] {
        node.set("a", measure).await;
        forwarder
            .reports("pending_events", |count| count == pending)
            .await;
    }
    forwarder.process.logs("redirects are not followed").await;
    for status in [410, 500] {
        receiver.set_mode(Mode::Reject(status));
        let before = receiver.requests();
        eventually("a retry", async || {
            (receiver.requests() > before).then_some(()).ok_or(())
        })
        .await;
    }
    receiver.set_mode(Mode::Accept);
    converges(&node, || receiver.measures()).await;
    assert_eq!(receiver.history("a"), ["LOCK", "REVIEW", "FREEZE", "NONE"]);
    let log = forwarder.process.whole_log();
    assert!(
        !log.contains("hunter2") && !log.contains(&node.token),
        "{log}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_self_signed_receiver_is_reached_through_a_proxy() {
    let (node, (certificate, key)) = (Node::alone().await, self_signed());
    let receiver = Receiver::with_certificate(&certificate, &key, certificate.clone()).await;
    node.register(&["a"], Lock).await;
    // Nothing listens at the URL's address, so only the proxy can deliver.
    let closed = reserve_address();
    let proxy = crate::proxy::start(closed, receiver.address)
        .await
        .expect("a free port");
    let mut section = receiver.section();
    let text = section
        .text
        .replace(&receiver.address.to_string(), &closed.to_string());
    section.text = format!("{text}proxy = '{proxy}'\n");
    let _forwarder = Forwarder::start(&node, &section);
    shows(|| receiver.measures(), "a", Some("LOCK")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn private_addresses_and_unknown_authorities_are_refused() {
    let (node, receiver) = (Node::alone().await, Receiver::start().await);
    node.register(&["a"], Lock).await;
    let mut by_address = receiver.section();
    by_address.text = by_address
        .text
        .replace("allow_private_addresses = true", "");
    let forwarder = Forwarder::start(&node, &by_address);
    assert_eq!(forwarder.process.exit_code().await, Some(3));
    forwarder
        .process
        .logs("127.0.0.2 is a private address")
        .await;

    let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port is available");
    listener.set_nonblocking(true).expect("a socket");
    let url = format!(
        "url = 'https://localhost:{}'",
        listener.local_addr().expect("bound").port()
    );
    let mut by_name = by_address.clone();
    by_name.text = by_name.text.replace("url = ", &format!("{url} # "));
    Forwarder::start(&node, &by_name)
        .process
        .logs("is a private address")
        .await;
    assert!(listener.accept().is_err(), "no connection was made");

    let untrusting = receiver
        .section()
        .with_file("ca.crt", &Authority::new().pem);
    Forwarder::start(&node, &untrusting)
        .process
        .logs("invalid peer certificate")
        .await;
    assert_eq!(receiver.requests(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_happens_while_the_forwarder_is_down_is_delivered() {
    let customers = [
        "lifted",
        "removed",
        "lifted-removed",
        "lifted-moved",
        "unchanged",
    ];
    let (node, receiver, mut forwarder) = locked(&customers).await;
    // This lock arrives, but the forwarder dies before it learns that.
    receiver.set_mode(Mode::Hang);
    node.register(&["unacknowledged"], Lock).await;
    shows(|| receiver.measures(), "unacknowledged", Some("LOCK")).await;
    forwarder.process.kill();
    receiver.set_mode(Mode::Accept);

    for reference in ["lifted", "lifted-removed", "lifted-moved", "unacknowledged"] {
        node.set(reference, Free).await;
    }
    for reference in ["removed", "lifted-removed", "unacknowledged"] {
        node.remove(reference).await;
    }
    node.backend
        .add("lifted-moved", "another")
        .await
        .expect("the node accepts the customer");
    forwarder.process.start();
    converges(&node, || receiver.measures()).await;
    assert_eq!(receiver.events("unchanged").len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_or_outdated_state_directory_leaves_no_lock() {
    let (node, receiver, mut forwarder) = locked(&["lifted", "removed", "kept"]).await;
    forwarder.process.kill();
    fs::remove_dir_all(forwarder.path("state")).expect("it exists");
    node.set("lifted", Free).await;
    node.remove("removed").await;
    forwarder.process.start();
    converges(&node, || receiver.measures()).await;
    forwarder.has_saved().await;

    let file = forwarder.path("state/state.jsonl");
    let backup = fs::read(&file).expect("it exists");
    node.set("lifted", Lock).await;
    converges(&node, || receiver.measures()).await;
    forwarder.process.kill();
    fs::write(&file, backup).expect("it is writable");
    node.set("lifted", Free).await;
    forwarder.process.start();
    converges(&node, || receiver.measures()).await;
    assert_eq!(receiver.history("kept"), ["LOCK"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_restore_no_lock_is_lifted_until_the_loss_is_acknowledged() {
    let (mut node, receiver) = (Node::alone().await, Receiver::start().await);
    node.register(&["lifted", "released"], Lock).await;
    node.register(&["overridden"], Review).await;
    node.run("store backup --out backup");
    node.register(&["gone", "overridden"], Lock).await;
    node.set("released", Free).await;
    let keys = format!(
        "address = 'http://{}'\nforget_unknown_after = '0s'",
        node.address
    );
    let forwarder = Forwarder::start_with(&node, &keys, &receiver.section());
    forwarder.has_saved().await;

    node.replace_store(Some("backup")).await;
    forwarder
        .reports("held_customers", |count| count == 2)
        .await;
    shows(|| receiver.measures(), "released", Some("LOCK")).await;
    node.set("lifted", Free).await;
    forwarder
        .reports("held_customers", |count| count == 3)
        .await;
    node.set("overridden", Lock).await;
    forwarder
        .reports("held_customers", |count| count == 2)
        .await;
    node.register(&["new"], Lock).await;
    shows(|| receiver.measures(), "new", Some("LOCK")).await;
    assert_eq!(
        [receiver.history("lifted"), receiver.history("gone")],
        [["LOCK"]; 2]
    );
    node.run("store acknowledge --why imported");
    converges(&node, || receiver.measures()).await;
    assert_eq!(receiver.history("overridden"), ["LOCK"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn losing_the_state_directory_too_eases_nothing() {
    let (mut node, receiver, mut forwarder) = locked(&["eased", "gone"]).await;
    forwarder.process.kill();
    fs::remove_dir_all(forwarder.path("state")).expect("it exists");
    node.replace_store(None).await;
    node.register(&["eased"], Review).await;
    forwarder.process.start();
    forwarder
        .reports("held_customers", |count| count == 1)
        .await;
    assert_eq!(receiver.history("eased"), ["LOCK"]);

    node.run("store acknowledge --why imported");
    shows(|| receiver.measures(), "eased", Some("REVIEW")).await;
    forwarder.reports("resyncs_total", |count| count >= 3).await;
    assert_eq!(
        receiver.measures()["gone"],
        "LOCK",
        "the reset waits for forget_unknown_after"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_forwarder_waits_for_unknown_customers_after_a_loss_that_it_never_saw() {
    let (mut node, receiver, mut first) = locked(&["kept"]).await;
    node.run("store backup --out backup");
    node.register(&["gone"], Lock).await;
    shows(|| receiver.measures(), "gone", Some("LOCK")).await;
    first.process.kill();
    node.replace_store(Some("backup")).await;
    node.run("store acknowledge --why imported");
    node.process.kill();
    node.process.start();

    let mut waiting = Forwarder::start(&node, &receiver.section());
    waiting.reports("resyncs_total", |count| count >= 2).await;
    assert_eq!(receiver.measures()["gone"], "LOCK");
    waiting
        .process
        .logs("waiting for forget_unknown_after")
        .await;
    waiting.process.kill();

    let keys = format!(
        "address = 'http://{}'\nforget_unknown_after = '1s'",
        node.address
    );
    let _forgetting = Forwarder::start_with(&node, &keys, &receiver.section());
    converges(&node, || receiver.measures()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn another_node_does_not_lift_the_locks_of_customers_it_never_had() {
    let (node, receiver, mut forwarder) = locked(&["a"]).await;
    forwarder.process.kill();
    let other = Node::alone().await;
    let config = fs::read_to_string(forwarder.path("forward.toml")).expect("it exists");
    let config = config.replace(
        &format!("{}'", node.address),
        &format!("{}'", other.address),
    );
    fs::write(forwarder.path("forward.toml"), config).expect("it is writable");
    fs::write(forwarder.path("token"), &other.token).expect("it is writable");
    forwarder.process.start();
    forwarder.reports("resyncs_total", |count| count >= 2).await;
    forwarder.process.logs("forget_unknown_after").await;
    assert_eq!(receiver.history("a"), ["LOCK"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn flags_are_forwarded_and_a_degraded_node_lifts_nothing() {
    let [acme, mut bolt, mut cora] = Node::consortium(["acme", "bolt", "cora"]).await;
    let receiver = Receiver::start().await;
    acme.register(&["flagged", "raised"], Free).await;
    acme.register(&["lifted"], Lock).await;
    let mut forwarder = Forwarder::start(&acme, &receiver.section());
    forwarder.has_saved().await;
    let subject = format!("--device {}", device("flagged"));
    bolt.run(&format!(
        "flag raise {subject} --reason FRAUD_SUSPECTED --severity HIGH --confidence 90 --applied-measure LOCK --notice-ref N-1"
    ));
    eventually("a measure", async || {
        receiver.history("flagged").get(1).cloned().ok_or(())
    })
    .await;
    bolt.run(&format!(
        "flag withdraw {subject} --reason FRAUD_SUSPECTED --cause ERROR"
    ));
    shows(|| receiver.measures(), "flagged", Some("NONE")).await;
    let lift = receiver.events("flagged").pop().expect("an event");
    assert_eq!(lift["data"]["ended_because"], "MISTAKE");

    bolt.process.kill();
    cora.process.kill();
    forwarder.reports("node_ready", |ready| ready == 0).await;
    forwarder.process.kill();
    acme.set("lifted", Free).await;
    acme.set("raised", Lock).await;
    forwarder.process.start();
    shows(|| receiver.measures(), "raised", Some("LOCK")).await;
    forwarder
        .reports("held_customers", |count| count == 1)
        .await;
    assert_eq!(receiver.history("lifted"), ["LOCK"]);
    bolt.process.start();
    cora.process.start();
    converges(&acme, || receiver.measures()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_snapshot_that_breaks_off_lifts_nothing() {
    let (node, receiver) = (Node::alone().await, Receiver::start().await);
    let references: Vec<String> = (0..100).map(|number| format!("C-{number}")).collect();
    node.register(
        &references.iter().map(String::as_str).collect::<Vec<_>>(),
        Lock,
    )
    .await;
    // The list of customers takes about 5 kB, and their measures another 8 kB.
    let proxy = cutting_proxy(node.address, [3_000, 7_000, 10_000]).await;
    let keys = format!("address = 'http://{proxy}'");
    let forwarder = Forwarder::start_with(&node, &keys, &receiver.section());
    converges(&node, || receiver.measures()).await;
    forwarder.process.logs("reconnecting").await;
    for reference in &references {
        assert_eq!(receiver.history(reference), ["LOCK"]);
    }
}

/// A proxy that closes its first connections after so many bytes from the server.
async fn cutting_proxy(server: SocketAddr, limits: [u64; 3]) -> SocketAddr {
    let address = reserve_address();
    let listener = TcpListener::bind(address)
        .await
        .expect("the address is reserved");
    tokio::spawn(async move {
        for limit in limits.into_iter().chain(std::iter::repeat(u64::MAX)) {
            let (mut front, _) = listener.accept().await.expect("a connection");
            let mut back = TcpStream::connect(server)
                .await
                .expect("the node is running");
            tokio::spawn(async move {
                let ((mut requests, mut to_client), (answers, mut to_server)) =
                    (front.split(), back.split());
                let mut answers = answers.take(limit);
                tokio::select! {
                    _ = copy(&mut requests, &mut to_server) => {}
                    _ = copy(&mut answers, &mut to_client) => {}
                }
            });
        }
    });
    address
}
