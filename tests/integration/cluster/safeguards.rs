//! What keeps a cluster from forking its feed or losing a write, in situations that are slow to set up.

use interlock_wire::v1::{Measure, Severity};

use super::ci::outages::refuses_writes;
use super::fixture::{Cluster, DATABASE};
use crate::eventually;
use crate::released::releases::NEWEST_RELEASE;
use crate::replication::reinstallation::{roll_back, take_snapshot};
use crate::support::calls::{flag, tag};
use crate::support::consortium::Consortium;
use crate::support::decisions::decides;
use crate::support::governed::{said, word};
use crate::support::node::Node;
use crate::support::process::reserve_address;

/// Waits until a node leads, and asserts that it does not sign before bolt has answered.
async fn awaits_bolt(node: &Node) {
    node.reports("that it leads", |it| it.is_leader).await;
    let status = node.status().await;
    assert!(
        !status.not_signing.is_empty() && status.awaited_members == ["bolt"],
        "{status:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn a_leader_asks_the_other_members_again_only_if_the_database_may_have_lost_commits() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    cluster.nodes[0].raise(flag(tag(1), Severity::High)).await;
    consortium.nodes[0].kill();
    let (leader, [next, last]) = cluster.roles().await;
    cluster.nodes[leader].terminate().await;
    cluster.nodes[last].terminate().await;
    cluster.nodes[next]
        .reports("that it leads", |it| it.is_leader)
        .await;
    cluster.nodes[next]
        .raise(flag(tag(2), Severity::High))
        .await;

    cluster.postgres.stop();
    cluster.nodes[next]
        .reports("that it no longer leads", |it| !it.is_leader)
        .await;
    cluster.postgres.restart().expect("it starts");
    awaits_bolt(&cluster.nodes[next]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn a_rolled_back_cluster_waits_for_half_of_the_others_and_does_not_fork() {
    let mut consortium = Consortium::found(&["acme", "bolt", "cato", "dune", "echo"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let [bolt, cato, dune, echo] = &mut consortium.nodes[..] else {
        unreachable!("four others")
    };
    cluster.nodes[0].raise(flag(tag(1), Severity::High)).await;
    for node in cluster.nodes.iter_mut().rev() {
        node.terminate().await;
        take_snapshot(node);
    }
    let dump = cluster.dump();
    bolt.kill();
    cluster.nodes[0].start();
    cluster.settled(&[0]).await;
    cluster.nodes[0].raise(flag(tag(2), Severity::High)).await;
    for holder in [&mut *cato, dune, echo] {
        decides(holder, 2, Measure::Review).await;
        holder.kill();
    }

    cluster.nodes[0].kill();
    cluster.nodes.iter().for_each(roll_back);
    cluster
        .postgres
        .restore(DATABASE, &dump)
        .expect("the dump is restored");
    cluster.postgres.stop();
    cluster.postgres.restart().expect("it starts");
    bolt.start();
    cluster.nodes.iter_mut().for_each(Node::start);
    let node = &cluster.nodes[0];
    node.answers().await;
    eventually("bolt, which lacks the record, is not enough", async || {
        let why = node.status().await.not_signing;
        why.contains("10 s after all members of 1 more group")
            .then_some(())
            .ok_or(why)
    })
    .await;
    cato.start();
    node.signs().await;
    node.raise(flag(tag(3), Severity::High)).await;
    decides(cato, 3, Measure::Review).await;
    assert_eq!(cato.status().await.equivocations, 0);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn force_sign_lapses_once_another_node_leads() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, [forced, other]) = cluster.roles().await;
    cluster.nodes[leader]
        .raise(flag(tag(1), Severity::High))
        .await;
    for index in [forced, other] {
        cluster.nodes[index].terminate().await;
    }
    cluster.nodes[forced].forced = true;
    cluster.nodes[forced].start();
    cluster.settled(&[leader, forced]).await;

    consortium.nodes[0].kill();
    cluster.postgres.stop();
    cluster.nodes[leader].kill();
    cluster.postgres.restart().expect("it starts");
    awaits_bolt(&cluster.nodes[forced]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn a_former_leader_that_is_restored_alone_does_not_trust_its_last_signed() {
    let mut consortium = Consortium::found(&["acme", "bolt", "cato", "dune"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, [next, _]) = cluster.roles().await;
    cluster.nodes[leader]
        .raise(flag(tag(1), Severity::High))
        .await;
    // Only at the start of a term does a node note its last record in `last-signed`.
    for index in [next, leader] {
        let name = &cluster.nodes[index].name;
        cluster.nodes[leader]
            .online(&["cluster", "step-down", "--to", name])
            .success();
        cluster.roles().await;
    }
    let (backup, term) = (
        consortium.path("old.backup"),
        cluster.nodes[leader].cluster_status().await.term,
    );
    cluster.nodes[leader]
        .online(&["store", "backup", "--out", word(&backup)])
        .success();
    // Only bolt gets the record that the next leader signs. The two others are a quorum without it.
    consortium.nodes[1..].iter_mut().for_each(Node::kill);
    cluster.nodes[leader].terminate().await;
    cluster.nodes[next]
        .reports("a new leader", |it| it.term > term && !it.leader.is_empty())
        .await;
    cluster.nodes[next]
        .raise(flag(tag(2), Severity::High))
        .await;
    decides(&consortium.nodes[0], 2, Measure::Review).await;
    consortium.nodes[0].kill();
    cluster.haproxy = None;
    let mut node = cluster.nodes.remove(leader);
    cluster.nodes.clear();

    std::fs::remove_dir_all(node.path("data")).expect("the store exists");
    said(&[
        "store",
        "restore",
        "--backup",
        word(&backup),
        "--data",
        word(&node.path("data")),
    ]);
    node.reconfigure(|config| drop((config.remove("cluster"), config.remove("listen"))));
    consortium.nodes[1..].iter_mut().for_each(Node::start);
    node.start();
    node.answers().await;
    eventually("only bolt is awaited", async || {
        let status = node.status().await;
        let is_waiting = !status.not_signing.is_empty() && status.awaited_members == ["bolt"];
        is_waiting
            .then_some(())
            .ok_or_else(|| format!("{status:?}"))
    })
    .await;
    assert!(node.status().await.not_signing.contains("last-signed"));
    consortium.nodes[0].start();
    node.signs().await;
    node.raise(flag(tag(3), Severity::High)).await;
    decides(&consortium.nodes[0], 3, Measure::Review).await;
    assert_eq!(consortium.nodes[0].status().await.equivocations, 0);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn a_second_node_with_the_same_name_is_refused() {
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let twin = &mut cluster.nodes[2];
    twin.terminate().await;
    twin.reconfigure(|config| config["cluster"]["name"] = "a".into());
    assert!(
        twin.refused()
            .await
            .stderr
            .contains("a node named a is running")
    );
    twin.offline(&["cluster", "join", "--replace"])
        .fails_with("a node named a is running");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn a_node_that_returns_after_the_log_has_passed_its_lost_writes_raises_the_alarm() {
    let mut consortium = Consortium::found(&["acme"]);
    consortium.nodes[0].reconfigure(|config| config["cluster"]["log_retention"] = "10s".into());
    let mut cluster = Cluster::start(&mut consortium).await;
    cluster.nodes[2].terminate().await;
    cluster.nodes[1].kill();
    let dump = cluster.dump();
    let a = &mut cluster.nodes[0];
    a.ask("review override --device dev-1 --measure LOCK --until 1d --by li --why fraud")
        .success();
    let step = a.cluster_status().await.applied_step;
    a.kill();
    cluster
        .postgres
        .restore(DATABASE, &dump)
        .expect("the dump is restored");
    cluster.sql("DELETE FROM interlock_nodes");
    cluster.nodes[1].start();
    cluster.settled(&[1]).await;
    for number in 1..=8 {
        cluster.nodes[1]
            .raise(flag(tag(number), Severity::High))
            .await;
    }
    eventually("the log is pruned", async || {
        let left = cluster.sql(&format!(
            "SELECT count(*) FROM interlock_steps WHERE step <= {step} + 1"
        ));
        (left == "0").then_some(()).ok_or(left)
    })
    .await;
    cluster.nodes[0].start();
    eventually("the alarm is raised", async || {
        cluster.nodes[1].status().await.loss.ok_or_else(String::new)
    })
    .await;
    assert!(
        cluster.nodes[0].log().contains(".backup"),
        "the old store is kept"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn a_standby_that_cannot_reach_the_leader_leaves_the_balancer() {
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, [standby, _]) = cluster.roles().await;
    let node = &mut cluster.nodes[leader];
    node.terminate().await;
    node.reconfigure(|config| config["cluster"]["advertise"] = reserve_address().into());
    node.start();
    cluster.roles().await;
    let name = &cluster.nodes[leader].name;
    cluster.nodes[standby]
        .online(&["cluster", "step-down", "--to", name])
        .success();
    cluster.nodes[standby].probes_as(503).await;
    refuses_writes(&cluster.nodes[standby]).await;
    cluster.nodes[leader].probes_as(200).await;
    cluster.nodes[leader].kill();
    cluster.nodes[standby].probes_as(200).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn the_defaults_equal_the_safe_settings_of_a_released_sibling() {
    let Some(released) = NEWEST_RELEASE.program() else {
        return;
    };
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    for (index, is_set) in [(1, false), (2, true)] {
        cluster.nodes[index].terminate().await;
        cluster.nodes[index].reconfigure(|config| {
            config["compact_rows"] = toml_edit::value(is_set);
            config["batched_rows"] = toml_edit::value(is_set);
        });
    }
    cluster.nodes[1].state_safe_settings();
    cluster.nodes[1].start_program(&released);
    cluster.nodes[2].start();
    cluster.roles().await;

    cluster.nodes[0].raise(flag(tag(1), Severity::High)).await;
    for node in &cluster.nodes {
        decides(node, 1, Measure::Review).await;
        assert!(!node.cluster_status().await.settings_differ);
    }
}
