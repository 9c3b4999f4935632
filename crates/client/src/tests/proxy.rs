//! Responses that a proxy has replaced or cut off.

use tonic::codegen::http;

use super::busy;
use super::node::{Node, Reply, reply};
use crate::{Error, Followed, v1};

const HTML: &str = "text/html";
const GRPC: &str = "application/grpc";
const PAGE: &str = "<html>Sorry</html>";

/// The HTTP status, content type and body of responses that have no gRPC status.
const OUTAGES: [(u16, &str, &str); 11] = [
    (502, HTML, PAGE),
    (503, HTML, PAGE),
    (504, HTML, PAGE),
    (502, HTML, ""),
    (500, HTML, PAGE),
    (429, HTML, PAGE),
    (200, HTML, PAGE),
    // Cut off before a message, in its header, in its content, and after it.
    (200, GRPC, ""),
    (200, GRPC, "\0\0"),
    (200, GRPC, "\0\0\0\0\x20abc"),
    (200, GRPC, "\0\0\0\0\0"),
];

fn from_proxy((status, content_type, body): (u16, &str, &str)) -> Reply {
    let response = http::Response::builder()
        .status(status)
        .header("content-type", content_type)
        .body(body.to_owned());
    Reply::Http(response.expect("a valid response"))
}

#[tokio::test(start_paused = true)]
async fn a_write_is_retried_and_then_unconfirmed() {
    for outage in OUTAGES {
        let mut script: Vec<_> = (0..5).map(|_| from_proxy(outage)).collect();
        script.push(reply(&v1::PublishResponse::default()));
        let (_node, client) = Node::start(script);

        let first = client.raise_flags(v1::RaiseFlagsRequest::default()).await;
        assert!(
            matches!(first, Err(Error::Unconfirmed { .. })),
            "{outage:?}: {first:?}"
        );

        let second = client.raise_flags(v1::RaiseFlagsRequest::default()).await;
        assert!(second.is_ok(), "{outage:?}: {second:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_write_stays_unconfirmed_if_its_retry_finds_the_node_busy() {
    let lost = || from_proxy(OUTAGES[0]);
    for client in [
        Node::start([lost(), busy(60)]).1,
        Node::cluster([vec![lost()], vec![busy(60)]]).1,
    ] {
        let result = client.raise_flags(v1::RaiseFlagsRequest::default()).await;
        assert!(
            matches!(result, Err(Error::Unconfirmed { .. })),
            "{result:?}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_call_fails_over() {
    for outage in OUTAGES {
        let answer = reply(&v1::LookupResponse::default());
        let (_nodes, client) = Node::cluster([vec![from_proxy(outage)], vec![answer]]);
        let result = client.call(&v1::LookupRequest::default()).await;
        assert!(result.is_ok(), "{outage:?}: {result:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_follower_reconnects() {
    let message = v1::WatchDecisionsResponse {
        kind: None,
        cursor: "c".to_owned(),
    };
    for outage in OUTAGES {
        let (_node, client) = Node::start([
            Reply::Messages(Vec::new()),
            from_proxy(outage),
            reply(&message),
        ]);
        let request = v1::WatchDecisionsRequest::default();
        let mut follower = client.follow(request).await.expect("it opens");
        loop {
            match follower.next().await {
                Ok(Followed::Message(it)) if it == message => break,
                Ok(_) => {}
                Err(error) => panic!("{outage:?}: {error}"),
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_request_that_the_proxy_rejects_stays_a_refusal() {
    for rejection in [(403, HTML, ""), (413, HTML, PAGE)] {
        let (_node, client) = Node::start([from_proxy(rejection)]);
        let result = client.raise_flags(v1::RaiseFlagsRequest::default()).await;
        assert!(matches!(result, Err(Error::Refused { .. })), "{result:?}");
    }
}
