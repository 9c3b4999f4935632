//! Changes of the feed key, the pepper and the charter, made through the nodes of a cluster.

use std::path::PathBuf;

use interlock_wire::v1::{DegradedReason, Measure, Severity};
use serde_json::json;

use super::outages::{degraded_by, refuses_writes};
use crate::cluster::fixture::Cluster;
use crate::eventually;
use crate::governance::peppers::hand_out;
use crate::support::calls::{flag, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::decisions::decides;
use crate::support::doctor::{doctor, found};
use crate::support::governed::word;
use crate::support::node::Node;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn the_feed_key_is_rotated_as_documented() {
    let members = ["acme", "bolt"];
    let mut consortium = Consortium::found_governed(&members, |_| String::new());
    let mut cluster = Cluster::start(&mut consortium).await;
    let reach = async |node: &Node, step: &str| {
        eventually(step, async || match node.offline(&["key", "rotate"]) {
            output if output.json["step"] == step => Ok(output.json),
            output => Err(format!("{output:?}")),
        })
        .await
    };
    let sign = async |node: &Node, step: &str| {
        let draft = reach(node, step).await["file"].as_str().map(PathBuf::from);
        consortium
            .apply(node, &draft.expect("the step has a draft"), &members)
            .success();
    };
    let (leader, [first, second]) = cluster.roles().await;
    cluster.nodes[0].raise(flag(tag(1), Severity::High)).await;
    sign(&cluster.nodes[first], "ADD_FEED").await;
    let switch = reach(&cluster.nodes[first], "RESTART").await["cluster"].clone();
    assert_eq!(switch["nodes"], json!(["a", "b", "c"]));

    // The first node with the new key cannot forward writes.
    let node = &mut cluster.nodes[first];
    node.terminate().await;
    node.start();
    node.reports("the other key", |it| {
        it.problems.concat().contains("key of feed 2")
    })
    .await;
    node.probes_as(503).await;
    degraded_by(node, DegradedReason::Configuration).await;
    refuses_writes(node).await;
    found(&doctor(node).1, "CLUSTER_SETTINGS");

    // It leads once the others have stopped, but they may return with the old key.
    for index in [second, leader] {
        cluster.nodes[index].terminate().await;
    }
    cluster.settled(&[first]).await;
    let waiting = cluster.nodes[first].offline(&["key", "rotate"]).success();
    assert_eq!(
        waiting["cluster"]["nodes"].as_array().map(Vec::len),
        Some(2),
        "{waiting}"
    );
    for index in [second, leader] {
        for (key, file) in [
            ("feed_key", &switch["key_file"]),
            ("charter", &switch["charter_file"]),
        ] {
            let (file, node) = (file.as_str().expect("a path"), &cluster.nodes[index]);
            std::fs::copy(cluster.nodes[first].path(file), node.path(file)).expect("it exists");
            node.reconfigure(|config| {
                config[key] = file.into();
                config["feed"] = 2.into();
                config["last_signed"] = "last-signed".into();
            });
        }
        cluster.nodes[index].start();
    }
    cluster.roles().await;
    sign(&cluster.nodes[first], "RETIRE_FEED").await;
    reach(&cluster.nodes[first], "DONE").await;
    for (number, node) in (2..).zip(&cluster.nodes) {
        if !node.cluster_status().await.is_leader {
            node.online(&["cluster", "step-down", "--to", &node.name])
                .success();
            cluster.roles().await;
        }
        node.raise(flag(tag(number), Severity::High)).await;
        assert_eq!(node.status().await.feed, 2);
    }
    for number in 1..=4 {
        decides(&consortium.nodes[0], number, Measure::Review).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_node_without_the_next_pepper_is_reported_hands_over_and_leaves_the_balancer() {
    let mut consortium = Consortium::found_governed(&["acme"], |_| String::new());
    let mut cluster = Cluster::start(&mut consortium).await;
    let (lacking, others) = cluster.roles().await;
    let pepper = consortium.path("pepper-2.key");
    run(&["key", "generate", "--pepper", word(&pepper)]);
    for index in others {
        let node = &mut cluster.nodes[index];
        node.terminate().await;
        hand_out(&consortium, node);
        node.start();
    }
    cluster.settled(&others).await;
    let (node, other) = (&cluster.nodes[lacking], &cluster.nodes[others[0]]);
    node.degraded(&[DegradedReason::Configuration]).await;
    assert!(
        found(&doctor(node).1, "CLUSTER_SETTINGS")
            .to_string()
            .contains("pepper of epoch 2")
    );
    node.probes_as(200).await;

    consortium.amend(
        other,
        &["--pepper", word(&pepper), "--effective-from", "+1s"],
        &["acme"],
    );
    node.probes_as(503).await;
    other.probes_as(200).await;
    other
        .ask("review override --device dev-1 --measure REVIEW --until 1d --by li --why test")
        .success();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_pending_pepper_that_no_node_has_leaves_them_eligible() {
    let mut consortium = Consortium::found_governed(&["acme"], |_| String::new());
    let mut cluster = Cluster::start(&mut consortium).await;
    let standby = cluster.roles().await.1[0];
    let (node, pepper) = (&mut cluster.nodes[standby], consortium.path("pepper.2"));
    run(&["key", "generate", "--pepper", word(&pepper)]);
    consortium.amend(node, &["--pepper", word(&pepper)], &["acme"]);
    node.terminate().await;
    node.start();
    node.reports("three eligible nodes", |it| {
        it.nodes.iter().filter(|it| it.eligible).count() == 3
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_standby_lists_the_charter_that_it_has_just_applied_or_warns() {
    let mut consortium = Consortium::found_governed(&["acme"], |_| String::new());
    let mut cluster = Cluster::start(&mut consortium).await;
    let standby = cluster.roles().await.1[0];
    let node = &mut cluster.nodes[standby];
    node.terminate().await;
    node.reconfigure(|config| config["cluster"]["read_timeout"] = "1ms".into());
    node.start();
    node.reports("a leader", |it| !it.leader.is_empty()).await;
    for quota in 100..105 {
        consortium.amend(node, &["--quota", &format!("acme/1={quota}/1h")], &["acme"]);
    }
    assert_eq!(node.ask("charter show").stderr, "");
    cluster.postgres.kill();
    node.reports("the outage", |it| !it.database_error.is_empty())
        .await;
    let shown = node.ask("charter show");
    assert!(
        shown.code == Some(0) && shown.stderr.contains("may be out of date"),
        "{shown:?}"
    );
}
