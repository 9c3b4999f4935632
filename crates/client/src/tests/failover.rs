//! Which of several scripted nodes get a call, and when.

use std::time::Duration;

use interlock_wire::refusal;
use tokio::time::Instant;

use super::node::{Call, Node, Reply, reply};
use super::{send, unavailable};
use crate::v1::{self, DegradedReason};
use crate::view::ErrorReason;
use crate::{Client, Error, Followed};

fn answer(cursor: &str, reasons: &[DegradedReason]) -> Reply {
    let reasons = reasons.iter().map(|reason| (*reason).into()).collect();
    let readiness = Some(v1::Readiness {
        reasons,
        ..Default::default()
    });
    let freshness = Some(v1::Freshness {
        readiness,
        ..Default::default()
    });
    reply(&v1::LookupResponse {
        cursor: cursor.to_owned(),
        freshness,
        ..Default::default()
    })
}

fn times(count: usize, reply: impl Fn() -> Reply) -> Vec<Reply> {
    (0..count).map(|_| reply()).collect()
}

fn no_leader() -> Reply {
    Reply::Error(refusal(ErrorReason::NoLeader, "no leader"))
}

/// The answer's cursor, and how many milliseconds it took.
async fn look_up(client: &Client) -> (String, u128) {
    let start = Instant::now();
    let found = send(client.lookup(v1::LookupRequest::default()))
        .await
        .expect("an answer");
    (found.cursor, start.elapsed().as_millis())
}

fn counts<const N: usize>(nodes: &[Node; N]) -> [usize; N] {
    nodes.each_ref().map(|node| node.calls().len())
}

#[tokio::test(start_paused = true)]
async fn only_the_first_look_up_waits_for_a_silent_node() {
    let (nodes, client) = Node::cluster([
        vec![Reply::Silence],
        vec![unavailable()],
        times(2, || answer("c", &[])),
    ]);
    assert_eq!(look_up(&client).await, ("c".to_owned(), 300));
    assert_eq!(look_up(&client).await, ("c".to_owned(), 0));
    assert_eq!(counts(&nodes), [1, 1, 2]);
}

#[tokio::test(start_paused = true)]
async fn a_locally_degraded_node_is_left() {
    let first = vec![
        answer("a", &[DegradedReason::Isolated]),
        answer("a", &[DegradedReason::Disk]),
    ];
    let (nodes, client) = Node::cluster([first, times(2, || answer("b", &[]))]);
    for expected in ["a", "b", "b"] {
        assert_eq!(look_up(&client).await.0, expected);
    }
    assert_eq!(counts(&nodes), [2, 2]);
}

#[tokio::test(start_paused = true)]
async fn a_database_outage_does_not_multiply_calls() {
    let degraded = || times(30, || answer("", &[DegradedReason::NoDatabase]));
    let (nodes, client) = Node::cluster([degraded(), degraded(), degraded()]);
    for _ in 0..20 {
        look_up(&client).await;
    }
    assert_eq!(counts(&nodes).iter().sum::<usize>(), 21);
}

#[tokio::test(start_paused = true)]
async fn a_degraded_answer_is_kept_if_no_other_comes() {
    let degraded = times(2, || answer("a", &[DegradedReason::NoDatabase]));
    let (_, client) = Node::cluster([degraded, vec![Reply::Silence]]);
    assert_eq!(look_up(&client).await, ("a".to_owned(), 300));
    assert_eq!(look_up(&client).await, ("a".to_owned(), 0));
}

#[tokio::test(start_paused = true)]
async fn a_write_outlasts_an_election_with_one_key_and_avoids_the_frozen_node() {
    let mut standby = times(12, no_leader);
    standby.push(reply(&()));
    let (nodes, client) = Node::cluster([standby, vec![Reply::Silence]]);
    let start = Instant::now();
    send(client.raise_flags(v1::RaiseFlagsRequest::default()))
        .await
        .expect("written");
    assert!(start.elapsed() > Duration::from_secs(5));
    assert_eq!(counts(&nodes), [13, 0]);
    let key = |call: &Call| call.request::<v1::RaiseFlagsRequest>().idempotency_key;
    let calls = nodes[0].calls();
    assert!(
        calls
            .iter()
            .all(|call| !key(call).is_empty() && key(call) == key(&calls[0]))
    );
}

#[tokio::test(start_paused = true)]
async fn a_write_gives_up_at_its_timeout_with_the_nodes_reason() {
    let (_, client) = Node::cluster([times(99, no_leader), times(99, no_leader)]);
    let start = Instant::now();
    let error = client
        .raise_flags(v1::RaiseFlagsRequest::default())
        .await
        .expect_err("no leader");
    assert!(matches!(error, Error::Unconfirmed { .. }));
    assert_eq!(error.reason(), Some(&ErrorReason::NoLeader));
    assert!((9_000..=10_000).contains(&start.elapsed().as_millis()));
}

#[tokio::test(start_paused = true)]
async fn an_application_check_at_one_address_outlasts_an_election() {
    let request = v1::CheckApplicationRequest::default();
    let mut replies = times(12, no_leader);
    replies.push(reply(&v1::CheckApplicationResponse::default()));
    let (_, client) = Node::cluster([replies]);
    client.call(&request).await.expect("a leader is elected");

    let (_, client) = Node::cluster([times(99, no_leader)]);
    let start = Instant::now();
    let error = client.call(&request).await.expect_err("no leader");
    assert_eq!(error.reason(), Some(&ErrorReason::NoLeader));
    assert!((9_000..=10_000).contains(&start.elapsed().as_millis()));
}

#[tokio::test(start_paused = true)]
async fn a_call_that_is_unsafe_to_repeat_is_sent_once_to_a_live_node() {
    let (nodes, client) = Node::cluster([
        vec![Reply::Silence],
        vec![no_leader()],
        vec![no_leader(), reply(&())],
    ]);
    assert!(
        client
            .call(&v1::CreateTokenRequest::default())
            .await
            .is_err()
    );
    assert_eq!(counts(&nodes), [0, 1, 0]);
    assert!(
        client
            .call(&v1::RaiseFlagsRequest::default())
            .await
            .is_err(),
        "it has no key"
    );
    assert_eq!(counts(&nodes), [0, 1, 1]);
}

#[tokio::test(start_paused = true)]
async fn a_follower_resumes_on_the_next_node() {
    let message = |cursor: &str| v1::WatchDecisionsResponse {
        kind: None,
        cursor: cursor.into(),
    };
    let (nodes, client) = Node::cluster([
        vec![reply(&message("c1"))],
        vec![unavailable()],
        vec![reply(&message("c2"))],
    ]);
    let mut follower = client
        .follow(v1::WatchDecisionsRequest::default())
        .await
        .expect("open");
    for expected in [
        Followed::Message(message("c1")),
        Followed::Disconnected,
        Followed::Reconnected,
        Followed::Message(message("c2")),
    ] {
        assert_eq!(send(follower.next()).await.expect("it continues"), expected);
    }
    assert_eq!(
        nodes[2].calls()[0]
            .request::<v1::WatchDecisionsRequest>()
            .cursor,
        "c1"
    );
}

#[tokio::test(start_paused = true)]
async fn a_counter_failure_is_not_retried_and_keeps_the_node() {
    use ErrorReason::{CounterBudgetUsed, CounterNotAMember, CounterUnavailable, CounterWrongKey};
    for reason in [
        CounterBudgetUsed,
        CounterNotAMember,
        CounterUnavailable,
        CounterWrongKey,
    ] {
        let fail = || Reply::Error(refusal(reason.clone(), "no counter"));
        let script = || vec![fail(), fail(), answer("a", &[])];
        for client in [
            Node::start(script()).1,
            Node::cluster([script(), Vec::new()]).1,
        ] {
            let start = Instant::now();
            let check = client
                .check_application(v1::CheckApplicationRequest::default())
                .await;
            let write = client
                .dispute_activity(v1::DisputeActivityRequest::default())
                .await;
            for error in [check.expect_err("it fails"), write.expect_err("it fails")] {
                assert!(
                    error.is_counter_failure() && error.is_unavailable(),
                    "{error}"
                );
            }
            assert_eq!(look_up(&client).await.0, "a");
            assert_eq!(start.elapsed(), Duration::ZERO);
        }
    }
}
