//! `interlock cluster start`.

use std::process::Stdio;

use interlock_wire::v1::{Measure, Severity};

use crate::cluster::fixture::Cluster;
use crate::eventually;
use crate::support::calls::{flag, tag};
use crate::support::consortium::Consortium;
use crate::support::node::{Node, program};
use crate::support::process::Process;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn nodes_that_start_at_once_make_one_cluster_and_keep_it() {
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::configure(consortium.nodes.remove(0));
    // They wait for the database, and then race for it.
    cluster.postgres.stop();
    cluster.nodes.iter_mut().for_each(Node::start_in_cluster);
    eventually("all wait", async || {
        let is_waiting = |node: &Node| node.log().contains("waiting to enter the cluster");
        cluster
            .nodes
            .iter()
            .all(is_waiting)
            .then_some(())
            .ok_or_else(String::new)
    })
    .await;
    cluster.postgres.restart().expect("it starts");
    cluster.roles().await;
    let id = cluster.nodes[0].cluster_status().await.id;
    cluster.nodes[1].raise(flag(tag(1), Severity::High)).await;

    for node in &mut cluster.nodes {
        assert!(node.terminate().await.success());
    }
    std::fs::remove_dir_all(cluster.nodes[0].path("data")).expect("the store exists");
    cluster.nodes.iter_mut().for_each(Node::start_in_cluster);
    cluster.roles().await;
    for node in &cluster.nodes {
        assert_eq!(
            (node.cluster_status().await.id, node.status().await.loss),
            (id.clone(), None)
        );
        assert_eq!(node.decision(tag(1)).await.announced(), Measure::Review);
    }

    // The tables are lost, and so is the store of the node that starts first.
    for node in &mut cluster.nodes {
        assert!(node.terminate().await.success());
    }
    cluster.sql("DROP TABLE interlock_head, interlock_steps, interlock_epochs, interlock_nodes");
    let [a, b, _] = &mut cluster.nodes[..] else {
        unreachable!("three nodes")
    };
    std::fs::remove_dir_all(a.path("data")).expect("the store exists");
    a.start_in_cluster();
    eventually("it creates no cluster", async || {
        a.log()
            .contains("has lost its store")
            .then_some(())
            .ok_or_else(|| a.log())
    })
    .await;
    b.offline(&["cluster", "init", "--replace"]).success();
    b.start_in_cluster();
    a.answers().await;
    assert_eq!(a.decision(tag(1)).await.announced(), Measure::Review);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_store_from_outside_founds_a_cluster_but_is_never_replaced() {
    let mut consortium = Consortium::start(&["acme"], 1).await;
    let mut single = consortium.nodes.remove(0);
    single.raise(flag(tag(1), Severity::High)).await;
    single.terminate().await;
    let mut cluster = Cluster::configure(single);
    let [a, b, _] = &mut cluster.nodes[..] else {
        unreachable!("three nodes")
    };
    let clustered = std::fs::read(b.path("node.toml")).expect("the file exists");
    b.configure("acme", "");
    b.start();
    b.answers().await;
    b.terminate().await;
    std::fs::write(b.path("node.toml"), clustered).expect("the file is writable");

    a.start_in_cluster();
    a.reports("that it leads", |it| it.is_leader).await;
    assert_eq!(a.decision(tag(1)).await.announced(), Measure::Review);
    let mut command = program();
    command
        .args(["cluster", "start", "--config"])
        .arg(b.path("node.toml"))
        .stdout(Stdio::null());
    let refused = Process::spawn(&mut command, b.path("refused.log"));
    assert_eq!(refused.exited().await.code(), Some(3));
    assert!(
        refused.log().contains("is in no cluster"),
        "{}",
        refused.log()
    );
}
