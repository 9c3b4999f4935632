//! The shipped HAProxy configuration.

use std::process::Command;

use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, Measure, Severity};
use rustix::process::Signal;
use serde_json::Value;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use crate::cluster::fixture::Cluster;
use crate::support::calls::{flag, raising, tag};
use crate::support::consortium::Consortium;
use crate::support::curl::JSON;
use crate::support::decisions::decides;
use crate::support::tokens::{create, with_token};
use crate::{eventually, soon};

/// The name of the node that answers a JSON call through HAProxy.
fn answering_node(cluster: &Cluster, token: &str) -> Option<String> {
    let mut curl = Command::new("curl");
    curl.args([
        "-sS",
        "--noproxy",
        "*",
        "--max-time",
        "10",
        "-H",
        JSON,
        "-d",
        "{}",
    ]);
    curl.args(["--oauth2-bearer", token]);
    curl.arg(format!(
        "http://{}/interlock.v1.Cluster/GetClusterStatus",
        cluster.api_address
    ));
    let status: Value = serde_json::from_slice(&curl.output().expect("curl starts").stdout).ok()?;
    status["node"].as_str().map(str::to_owned)
}

/// Waits until HAProxy's last word on a server is this one, such as `DOWN`.
async fn logged(cluster: &Cluster, server: &str, state: &str) {
    let haproxy = cluster.haproxy.as_ref().expect("it is running");
    let (server, expected) = (
        format!("Server {server} is "),
        format!("Server {server} is {state}"),
    );
    haproxy
        .wait_for(&expected, || {
            let log = haproxy.log();
            log[log.rfind(&server)?..]
                .starts_with(&expected)
                .then_some(())
        })
        .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn every_node_serves_the_api_and_a_draining_one_keeps_its_calls() {
    let mut consortium = Consortium::found(&["acme"]);
    consortium.nodes[0].reconfigure(|config| config["api"]["drain"] = "1m".into());
    let cluster = Cluster::start(&mut consortium).await;
    let token = create(
        &cluster.nodes[0],
        "backend",
        &["--role", "operate,flag,watch"],
    );
    for node in &cluster.nodes {
        eventually(
            &format!("{} answers through HAProxy", node.name),
            async || {
                let name = answering_node(&cluster, &token);
                (name.as_ref() == Some(&node.name))
                    .then_some(())
                    .ok_or_else(|| format!("{name:?}"))
            },
        )
        .await;
    }

    let endpoint =
        tonic::transport::Endpoint::from_shared(format!("http://{}", cluster.api_address));
    let channel = endpoint
        .expect("an address")
        .connect()
        .await
        .expect("HAProxy listens");
    let mut status = v1::cluster_client::ClusterClient::new(channel.clone());
    let status = status
        .get_cluster_status(with_token(v1::GetClusterStatusRequest {}, &token))
        .await;
    let name = status.expect("it answers").into_inner().node;
    let mut client = PlatformClient::new(channel);
    let watch = client.watch_decisions(with_token(v1::WatchDecisionsRequest::default(), &token));
    let mut watch = watch.await.expect("the watch starts").into_inner();

    cluster
        .nodes
        .iter()
        .find(|node| node.name == name)
        .expect("a node")
        .signal(Signal::TERM);
    logged(&cluster, &format!("api/{name}"), "stopping").await;
    for _ in 0..6 {
        assert!(answering_node(&cluster, &token).is_some_and(|other| other != name));
    }
    let write = with_token(raising(flag(tag(1), Severity::High)), &token);
    client
        .raise_flags(write)
        .await
        .expect("the connection is still served");
    loop {
        let message = soon("an event", watch.message())
            .await
            .expect("the watch goes on");
        if matches!(
            message.expect("a message").kind,
            Some(v1::watch_decisions_response::Kind::Event(_))
        ) {
            break;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn members_move_from_a_frozen_leader_to_the_next() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let cluster = Cluster::start(&mut consortium).await;
    let (frozen, standbys) = cluster.roles().await;
    let (frozen, bolt) = (&cluster.nodes[frozen], &consortium.nodes[0]);
    for index in standbys {
        logged(
            &cluster,
            &format!("members/{}", cluster.nodes[index].name),
            "DOWN",
        )
        .await;
    }
    frozen.signal(Signal::STOP);
    // The kernel accepts this for the frozen node, so only HAProxy can end it.
    let mut stuck = TcpStream::connect(&cluster.members_address)
        .await
        .expect("HAProxy listens");
    let _ = stuck.write_all(b"\x16").await;
    assert_eq!(
        soon("the reset", stuck.read(&mut [0])).await.unwrap_or(0),
        0
    );
    logged(&cluster, &format!("api/{}", frozen.name), "DOWN").await;

    let leader = &cluster.nodes[cluster.settled(&standbys).await];
    logged(&cluster, &format!("members/{}", leader.name), "UP").await;
    leader.raise(flag(tag(1), Severity::High)).await;
    bolt.raise(flag(tag(1), Severity::High)).await;
    frozen.signal(Signal::CONT);
    for node in cluster.nodes.iter().chain([bolt]) {
        decides(node, 1, Measure::Lock).await;
    }
    assert_eq!(bolt.status().await.equivocations, 0);
}
