//! Followers with one address, whose stream falls silent.

use std::time::Duration;

use interlock_wire::v1::watch_decisions_response::Kind;
use prost::Message as _;
use tokio::time::{Instant, sleep, timeout};

use super::node::{Node, Reply};
use crate::{Followed, Follower, Start, Watch, decisions_from, v1};

const HOUR: Duration = Duration::from_secs(3_600);

fn decisions(start: Start) -> v1::WatchDecisionsRequest {
    decisions_from(start, v1::WatchDecisionsRequest::default())
}

/// A stream of decisions that falls silent after so many heartbeats.
fn heartbeats(count: usize) -> Reply {
    let heartbeat = v1::WatchDecisionsResponse {
        kind: Some(Kind::CaughtUp(v1::StateEnd::default())),
        cursor: "c".to_owned(),
    };
    Reply::Stalled(vec![heartbeat.encode_to_vec(); count])
}

fn journal_message(cursor: &str, kind: &str) -> Vec<u8> {
    let message = v1::WatchJournalResponse {
        cursor: cursor.to_owned(),
        kind: kind.to_owned(),
        ..Default::default()
    };
    message.encode_to_vec()
}

/// Reads until the follower gives its stream up, and returns how many seconds that took.
async fn seconds_until_disconnected<W: Watch>(follower: &mut Follower<W>) -> u64 {
    let started = Instant::now();
    loop {
        let next = timeout(HOUR, follower.next()).await.expect("it gives up");
        if matches!(next.expect("it continues"), Followed::Disconnected) {
            return started.elapsed().as_secs();
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_silent_stream_is_resumed_on_a_new_connection() {
    // The second attempt does not even get the response's headers.
    let (node, client) = Node::start([heartbeats(2), Reply::Silence, heartbeats(1)]);
    let mut follower = client.follow(decisions(Start::Tail)).await.expect("open");
    assert_eq!(seconds_until_disconnected(&mut follower).await, 15);

    let next = timeout(HOUR, follower.next()).await.expect("it retries");
    assert_eq!(next.expect("it continues"), Followed::Reconnected);
    assert_eq!(node.connections(), 3);
    assert_eq!(
        node.calls()[2]
            .request::<v1::WatchDecisionsRequest>()
            .cursor,
        "c"
    );
}

#[tokio::test(start_paused = true)]
async fn only_a_snapshot_may_begin_with_a_long_silence() {
    for (start, seconds) in [
        (Start::State, 600),
        (Start::Tail, 15),
        (Start::After("c".to_owned()), 15),
    ] {
        let (_node, client) = Node::start([heartbeats(0)]);
        let mut follower = client.follow(decisions(start)).await.expect("open");
        assert_eq!(seconds_until_disconnected(&mut follower).await, seconds);
    }
}

#[tokio::test(start_paused = true)]
async fn a_long_backlog_gets_more_time_with_each_attempt() {
    let (_node, client) = Node::start([1, 1, 1, 2, 1].map(heartbeats));
    let mut follower = client.follow(decisions(Start::Tail)).await.expect("open");
    for seconds in [15, 30, 60, 15, 15] {
        assert_eq!(seconds_until_disconnected(&mut follower).await, seconds);
    }
}

#[tokio::test(start_paused = true)]
async fn a_slow_reader_does_not_count_as_silence_but_its_cancelled_reads_do() {
    let (_node, client) = Node::start([heartbeats(1)]);
    let mut follower = client.follow(decisions(Start::Tail)).await.expect("open");
    follower.next().await.expect("a heartbeat");
    sleep(HOUR).await;

    let cancelled = timeout(Duration::from_secs(10), follower.next()).await;
    assert!(cancelled.is_err(), "{cancelled:?}");
    assert_eq!(seconds_until_disconnected(&mut follower).await, 5);
}

#[tokio::test(start_paused = true)]
async fn a_silent_journal_is_resumed_after_its_last_heartbeat() {
    let messages = vec![
        journal_message("c1", ""),
        journal_message("c2", "BACKUP_MADE"),
        journal_message("c3", ""),
    ];
    let (node, client) = Node::start([Reply::Stalled(messages), Reply::Stalled(Vec::new())]);
    let request = v1::WatchJournalRequest::default();
    let mut follower = client.follow(request).await.expect("open");

    let first = follower.next().await.expect("an entry");
    assert!(matches!(first, Followed::Message(entry) if entry.kind == "BACKUP_MADE"));
    assert_eq!(seconds_until_disconnected(&mut follower).await, 15);
    // The second stream stalls before its first heartbeat.
    assert_eq!(seconds_until_disconnected(&mut follower).await, 15);

    let resumed = node.calls()[1].request::<v1::WatchJournalRequest>();
    assert_eq!((resumed.cursor.as_str(), resumed.heartbeats), ("c3", true));
}
