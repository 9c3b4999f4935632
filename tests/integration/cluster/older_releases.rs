//! Clusters and older releases.

use super::ci::membership::{into_a_cluster_and_out_again, with_rules};
use super::fixture::Cluster;
use crate::released::releases::{
    RELEASE_0AC3781C, RELEASE_6E89E7C, RELEASE_42095E34, RELEASE_C1959F6,
};
use crate::support::node::{Node, program_at};
use crate::support::process::Process;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs an older release: runs in `scripts/test full`"]
async fn an_older_node_keeps_its_data_in_a_cluster_and_after_it() {
    for release in [RELEASE_C1959F6, RELEASE_0AC3781C, RELEASE_42095E34] {
        let Some(released) = release.program() else {
            return;
        };
        into_a_cluster_and_out_again(&released).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs an older release: runs in `scripts/test full`"]
async fn older_releases_refuse_a_clustered_store() {
    let Some(first) = RELEASE_6E89E7C.program() else {
        return;
    };
    let Some(second) = RELEASE_C1959F6.program() else {
        return;
    };
    let mut consortium = with_rules(1);
    let mut cluster = Cluster::start(&mut consortium).await;
    cluster.haproxy = None;
    cluster.nodes.iter_mut().for_each(Node::kill);
    let node = &cluster.nodes[0];
    // Only settings that every release knows.
    node.configure("acme", "");
    for released in [first, second] {
        let mut command = program_at(&released);
        command
            .args(["node", "run", "--config"])
            .arg(node.path("node.toml"));
        let process = Process::spawn(&mut command, node.path("released.log"));
        let is_refused = !process.exited().await.success() && process.log().contains("format");
        assert!(is_refused, "{}", process.log());
    }
}
