//! A node whose whole directory was rolled back to a snapshot of its disk.

use interlock_wire::v1::{self, DegradedReason, Severity};

use crate::replication::reinstallation::{roll_back, take_snapshot};
use crate::soon;
use crate::support::calls::{flag, instant, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::hostile::reason;
use crate::support::node::Node;

pub(super) fn acknowledge(node: &Node) {
    run(&[
        "store",
        "acknowledge",
        "--why",
        "drill",
        "--yes",
        "--node",
        &node.api(),
    ]);
}

fn from_cursor(cursor: &str) -> v1::WatchDecisionsRequest {
    v1::WatchDecisionsRequest {
        cursor: cursor.to_owned(),
        ..Default::default()
    }
}

#[tokio::test]
async fn returned_records_reveal_a_rollback_until_it_is_acknowledged() {
    let mut consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let (_, kept_at) = consortium.nodes[0]
        .raise(flag(tag(1), Severity::High))
        .await;
    let cursor = consortium.nodes[0].status().await.cursor;
    consortium.nodes[0].kill();
    take_snapshot(&consortium.nodes[0]);

    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    consortium.nodes[0].signs().await;
    consortium.nodes[0]
        .raise(flag(tag(2), Severity::High))
        .await;
    consortium.agreed().await;
    let [acme, bolt] = &mut consortium.nodes[..] else {
        unreachable!("two members")
    };
    assert_eq!(acme.status().await.loss, None, "a crash loses nothing");

    // Without its peer, the node cannot know, and accepts an old cursor.
    bolt.kill();
    acme.kill();
    roll_back(acme);
    acme.start();
    acme.answers().await;
    let (mut watch, _) = acme.watch(from_cursor(&cursor)).await;

    bolt.start();
    acme.degraded(&[DegradedReason::DataLoss]).await;
    let ended = soon("the resumed stream ends", watch.ended()).await;
    assert_eq!(reason(&ended.expect("it fails")), "CURSOR_OF_OTHER_STORE");
    let loss = acme.status().await.loss.expect("the alarm is raised");
    assert!(
        loss.kinds.contains(&"MANUAL_ACTIONS".to_owned()),
        "{loss:?}"
    );
    assert!(instant(loss.since) >= kept_at, "{loss:?}");

    acme.kill();
    acme.start();
    acme.answers().await;
    acme.degraded(&[DegradedReason::DataLoss]).await;
    assert_eq!(acme.status().await.loss, Some(loss));
    let resumed = acme
        .platform()
        .await
        .watch_decisions(from_cursor(&cursor))
        .await;
    assert_eq!(
        reason(&resumed.expect_err("the store has another id")),
        "CURSOR_OF_OTHER_STORE"
    );

    acknowledge(acme);
    acme.kill();
    acme.start();
    acme.answers().await;
    acme.signs().await;
    acme.ready().await;
    assert_eq!(acme.status().await.loss, None);
}
