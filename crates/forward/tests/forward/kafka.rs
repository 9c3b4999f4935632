//! Kafka. A broker takes seconds to start, so the cases share one and run concurrently.

use interlock_client::Measure::{Lock, None as Free};
use rdkafka::message::{Headers as _, Message as _};
use rustix::process::Signal;

use crate::broker::{Broker, PASSWORD, event};
use crate::certificates::Authority;
use crate::forwarder::Forwarder;
use crate::node::Node;
use crate::{converges, shows};

mod ci {
    use super::*;

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs a Kafka broker"]
    async fn the_topic_equals_the_node() {
        let broker = Broker::start().await;
        tokio::join!(
            Box::pin(records_are_keyed_like_those_of_java_producers(&broker)),
            Box::pin(unusable_topics_and_credentials_are_reported(&broker)),
            Box::pin(lost_topics_leave_no_lock(&broker)),
            Box::pin(a_second_forwarder_takes_over_and_late_writes_are_corrected(
                &broker
            )),
        );
    }
}

async fn records_are_keyed_like_those_of_java_producers(broker: &Broker) {
    let (node, topic) = (Node::alone().await, "keys");
    broker.create(topic, "compact").await;
    node.register(&["21", "foobar", "abc"], Lock).await;
    let mut forwarder = Forwarder::start(&node, &broker.mutual_tls(topic));
    converges(&node, || broker.measures(topic)).await;
    forwarder.process.kill();
    broker.add_partitions(topic, 7).await;
    node.remove("foobar").await;
    node.set("21", Free).await;
    node.set("abc", Free).await;
    forwarder.process.start();
    converges(&node, || broker.measures(topic)).await;

    // The hashes that Kafka's `Utils.murmur2` returns. Keys keep the partition that they had among four.
    for (key, hash) in [
        ("21", -973_932_308),
        ("foobar", -790_332_482),
        ("abc", 479_470_107),
    ] {
        for record in broker.records(topic, key) {
            assert_eq!(record.partition(), (hash & i32::MAX) % 4, "{key}");
        }
    }
    let records = broker.records(topic, "foobar");
    let [lock, removal, tombstone] = &records[..] else {
        panic!("{records:?}")
    };
    let mut headers = lock.headers().expect("headers").iter();
    let content_type = headers
        .find(|header| header.key == "content-type")
        .and_then(|it| it.value);
    assert_eq!(
        content_type,
        Some(&b"application/cloudevents+json; charset=utf-8"[..])
    );
    assert_eq!(event(removal).expect("an event")["data"]["removed"], true);
    assert_eq!(event(tombstone), None);
}

async fn unusable_topics_and_credentials_are_reported(broker: &Broker) {
    let (node, topic) = (Node::alone().await, "expiring");
    broker.create(topic, "compact,delete").await;
    let forwarder = Forwarder::start(&node, &broker.plaintext(topic));
    assert_eq!(forwarder.process.exit_code().await, Some(3));
    forwarder.process.logs("set cleanup.policy=compact").await;

    let (code, message) = Forwarder::check(&node, &broker.plaintext("absent")).await;
    assert!(
        code == Some(1) && message.contains("does not exist"),
        "{message}"
    );
    let section = broker.sasl(topic, "SCRAM-SHA-512");
    for (file, contents, expected) in [
        (
            "password",
            format!("not {PASSWORD}"),
            "Authentication failed",
        ),
        ("ca.crt", Authority::new().pem, "certificate verify failed"),
    ] {
        let forwarder = Forwarder::start(&node, &section.clone().with_file(file, &contents));
        forwarder.process.logs(expected).await;
        assert!(!forwarder.process.whole_log().contains(PASSWORD));
    }
}

async fn lost_topics_leave_no_lock(broker: &Broker) {
    let (node, topic) = (Node::alone().await, "lost");
    broker.create(topic, "compact").await;
    node.register(&["lifted", "removed", "kept"], Lock).await;
    let mut forwarder = Forwarder::start(&node, &broker.sasl(topic, "PLAIN"));
    forwarder.has_saved().await;
    forwarder.process.kill();
    broker.delete("lost-cursor").await;
    node.set("lifted", Free).await;
    node.remove("removed").await;
    forwarder.process.start();
    converges(&node, || broker.measures(topic)).await;
    assert_eq!(broker.records(topic, "kept").len(), 1);

    // Now the topic is recreated under a running forwarder, whose cursor stays valid.
    forwarder.has_saved().await;
    broker.delete(topic).await;
    broker.create(topic, "compact").await;
    converges(&node, || broker.measures(topic)).await;
}

async fn a_second_forwarder_takes_over_and_late_writes_are_corrected(broker: &Broker) {
    let (node, topic) = (Node::alone().await, "shared");
    broker.create(topic, "compact").await;
    node.register(&["a"], Lock).await;
    let first = Forwarder::start(&node, &broker.plaintext(topic));
    first.has_saved().await;
    let second = Forwarder::start(&node, &broker.plaintext(topic));
    first.process.logs("standing by").await;
    node.set("a", Free).await;
    shows(|| broker.measures(topic), "a", Some("NONE")).await;

    broker.repeat(&broker.records(topic, "a")[0]).await;
    shows(|| broker.measures(topic), "a", Some("NONE")).await;

    second.process.signal(Signal::STOP);
    node.set("a", Lock).await;
    shows(|| broker.measures(topic), "a", Some("LOCK")).await;
    node.set("a", Free).await;
    shows(|| broker.measures(topic), "a", Some("NONE")).await;
    second.process.signal(Signal::CONT);
    second.reports("active", |active| active == 0).await;
    converges(&node, || broker.measures(topic)).await;
}
