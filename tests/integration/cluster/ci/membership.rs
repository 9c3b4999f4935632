//! Taking a node with its data into a cluster, and out again.

use std::path::Path;

use interlock_wire::v1::{self, Measure, Severity};
use serde_json::Value;

use crate::cluster::fixture::{Cluster, DATABASE};
use crate::released::releases::NEWEST_RELEASE;
use crate::support::calls::{flag, raising, tag};
use crate::support::commands::CONSENT;
use crate::support::consortium::Consortium;
use crate::support::decisions::decides;
use crate::support::doctor::{doctor, found};
use crate::support::governed::word;
use crate::support::node::{Node, program, program_at};
use crate::support::tokens::with_token;

/// What a backend holds on to, and what it was told.
struct Backend {
    token: String,
    cursor: String,
    answers: [Value; 3],
}

fn queries(node: &Node) -> [Value; 3] {
    let lists = [
        ["customers", "list"],
        ["review", "local"],
        ["token", "list"],
    ];
    let [customers, local, tokens] = lists.map(|words| node.online(&words).success());
    let names = tokens["tokens"]
        .as_array()
        .expect("a list")
        .iter()
        .map(|it| it["name"].clone());
    [customers, local, names.collect()]
}

impl Backend {
    /// Fills a single node through its own program.
    async fn fill(node: &Node, program: &Path) -> Self {
        let run = |words: &str| -> Value {
            let mut command = program_at(program);
            command
                .args(words.split(' '))
                .args(["-o", "json", "--node", &node.api()]);
            let output = command.output().expect("the program starts");
            assert!(output.status.success(), "{words}: {output:?}");
            serde_json::from_slice(&output.stdout).expect("JSON")
        };
        let token = run("token create --name loans --backend --role lookup,watch,flag");
        let customers = node.path("customers.csv");
        std::fs::write(&customers, "reference,device\nC-1,dev-1\n").expect("file is writable");
        run(&format!("customers import {}", word(&customers)));
        run("review override --device dev-1 --measure REVIEW --until 30d --by li --why test");
        let cursor = node.status().await.cursor;
        node.platform()
            .await
            .raise_flags(keyed())
            .await
            .expect("the flag is raised");
        let token = token["text"].as_str().expect("a token").to_owned();
        Self {
            token,
            cursor,
            answers: queries(node),
        }
    }

    async fn finds_everything_at(&self, node: &Node) {
        assert_eq!(queries(node), self.answers, "at {}", node.name);
        let decision = node
            .ask(&format!("lookup --device dev-1 {CONSENT}"))
            .success();
        assert_eq!(decision["decisions"][0]["apply"], "REVIEW", "{decision}");
        let retry = node
            .platform()
            .await
            .raise_flags(with_token(keyed(), &self.token))
            .await;
        assert!(
            retry
                .expect("the token works")
                .into_inner()
                .repeated_request
        );
        let resume = v1::WatchDecisionsRequest {
            cursor: self.cursor.clone(),
            ..Default::default()
        };
        let (mut watch, _) = node.watch(resume).await;
        assert_eq!(watch.event().await.subject, tag(1).0);
        assert_eq!(node.status().await.loss, None);
    }
}

fn keyed() -> v1::RaiseFlagsRequest {
    let request = raising(flag(tag(1), Severity::High));
    v1::RaiseFlagsRequest {
        idempotency_key: "first".to_owned(),
        ..request
    }
}

/// Flags travel between the two nodes in both directions.
async fn exchange(node: &Node, peer: &Node, subject: u8) {
    node.raise(flag(tag(subject), Severity::High)).await;
    peer.raise(flag(tag(subject), Severity::High)).await;
    for node in [node, peer] {
        decides(node, subject, Measure::Lock).await;
    }
}

/// Both members start with this program, and bolt keeps it.
async fn into_a_cluster_and_out_again(program: &Path) {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    consortium.nodes[0].reconfigure(|config| config["api"]["tokens"] = "tokens.toml".into());
    for node in &mut consortium.nodes {
        node.start_program(program);
        node.answers().await;
    }
    consortium.connected(2).await;
    let mut acme = consortium.nodes.remove(0);
    let bolt = &consortium.nodes[0];
    let backend = Backend::fill(&acme, program).await;
    acme.terminate().await;

    let mut cluster = Cluster::configure(acme);
    cluster.form().await;
    for node in &cluster.nodes {
        backend.finds_everything_at(node).await;
    }
    let (leader, [late, other]) = cluster.roles().await;
    exchange(&cluster.nodes[late], bolt, 2).await;
    cluster.nodes[leader].kill();
    cluster.settled(&[late, other]).await;
    exchange(&cluster.nodes[other], bolt, 3).await;

    // The node that is detached lacks the last writes, and gets them from the database.
    cluster.nodes[late].terminate().await;
    cluster.settled(&[other]).await;
    cluster.nodes[other]
        .raise(flag(tag(4), Severity::High))
        .await;
    cluster.nodes[late]
        .offline(&["cluster", "detach"])
        .fails_with("leads");
    cluster.nodes[other].terminate().await;
    assert_eq!(
        cluster.nodes[late]
            .offline(&["cluster", "detach"])
            .success()["forced"],
        false
    );
    cluster.haproxy = None;
    let single = &mut cluster.nodes[late];
    single.reconfigure(|config| drop((config.remove("cluster"), config.remove("listen"))));
    single.start();
    single.answers().await;
    single.signs().await;
    backend.finds_everything_at(single).await;
    assert_eq!(single.decision(tag(4)).await.announced(), Measure::Review);
    exchange(single, bolt, 5).await;
    single
        .online(&["cluster", "status"])
        .fails_with("NOT_IN_CLUSTER");
    assert_eq!(bolt.status().await.equivocations, 0);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_node_keeps_its_data_in_a_cluster_and_after_it() {
    into_a_cluster_and_out_again(Path::new(program().get_program())).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn so_does_a_released_node_beside_a_released_peer() {
    if let Some(released) = NEWEST_RELEASE.program() {
        into_a_cluster_and_out_again(&released).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn commands_in_the_wrong_order_are_refused_and_doctor_names_the_right_one() {
    let mut consortium = Consortium::found(&["acme"]);
    consortium.nodes[0]
        .offline(&["cluster", "init"])
        .fails_with("has no [cluster]");
    let mut cluster = Cluster::configure(consortium.nodes.remove(0));
    let [a, b, _] = &mut cluster.nodes[..] else {
        unreachable!("three nodes")
    };
    let advice = |node: &Node| found(&doctor(node).1, "CLUSTER")["fix"].to_string();
    a.reconfigure(|config| config["cluster"]["password_file"] = "missing".into());
    a.offline(&["node", "run", "--check"])
        .fails_with("cluster.password_file");
    a.reconfigure(|config| {
        config["cluster"]
            .as_table_like_mut()
            .expect("a table")
            .remove("password_file");
    });
    assert!(advice(a).contains("cluster init"));
    assert!(a.refused().await.stderr.contains("cluster init"));
    b.offline(&["cluster", "join"]).fails_with("cluster init");

    a.offline(&["cluster", "init"]).success();
    b.offline(&["cluster", "init"]).fails_with("cluster join");
    assert!(advice(b).contains("cluster join"));
    assert_ne!(
        b.offline(&["cluster", "join"]).code,
        Some(0),
        "no other node runs"
    );
    a.start();
    a.answers().await;
    for command in ["init", "join", "detach"] {
        assert_ne!(a.offline(&["cluster", command]).code, Some(0), "it runs");
    }
    cluster.settled(&[0]).await;
    found(&doctor(&cluster.nodes[0]).1, "CLUSTER_STANDBY");
    let b = &cluster.nodes[1];
    assert_eq!(b.offline(&["cluster", "join"]).success()["from"], "a");
    b.offline(&["cluster", "join"]).fails_with("--replace");
    b.offline(&["store", "check"]).success();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn a_wrong_database_password_is_bad_input_and_an_outage_is_not() {
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::configure(consortium.nodes.remove(0));
    let Cluster {
        nodes, postgres, ..
    } = &mut cluster;
    nodes[0].offline(&["cluster", "init"]).success();
    postgres
        .sql("postgres", "CREATE ROLE member LOGIN PASSWORD 'right'")
        .expect("valid SQL");
    let rules = "host all member 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n";
    postgres
        .write_file("pg_hba.conf", rules)
        .expect("the file is writable");
    postgres.restart().expect("PostgreSQL starts");
    let url = postgres
        .url(DATABASE)
        .replace("interlock@", "member:wrong@");
    for node in nodes.iter() {
        node.reconfigure(|config| config["cluster"]["database"] = url.as_str().into());
    }
    let commands = [
        (&nodes[1], "init"),
        (&nodes[1], "join"),
        (&nodes[0], "detach"),
    ];
    for (node, command) in commands {
        let output = node.offline(&["cluster", command]);
        assert!(
            output.code == Some(3) && !output.stderr.contains("--force"),
            "{output:?}"
        );
        output.fails_with("rejected the password");
    }
    postgres.kill();
    for (node, command) in commands {
        assert_eq!(
            node.offline(&["cluster", command]).code,
            Some(8),
            "{command}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn without_the_database_only_a_forced_detach_frees_the_store() {
    let mut consortium = Consortium::found(&["acme", "bolt"]).with_rules(1);
    let mut cluster = Cluster::start(&mut consortium).await;
    let bolt = &consortium.nodes[0];
    exchange(&cluster.nodes[0], bolt, 1).await;
    let cursor = cluster.nodes[0].status().await.cursor;
    cluster.postgres.kill();
    cluster.haproxy = None;
    cluster.nodes.iter_mut().for_each(Node::kill);

    let node = &mut cluster.nodes[0];
    let clustered = std::fs::read(node.path("node.toml")).expect("the file exists");
    let make_single = |node: &Node| {
        node.reconfigure(|config| drop((config.remove("cluster"), config.remove("listen"))));
    };
    make_single(node);
    let refused = node.refused().await;
    assert!(
        refused.code == Some(3) && refused.stderr.contains("cluster detach"),
        "{refused:?}"
    );

    std::fs::write(node.path("node.toml"), clustered).expect("the file is writable");
    node.offline(&["cluster", "detach"]).fails_with("--force");
    assert_eq!(
        node.offline(&["cluster", "detach", "--force"]).success()["forced"],
        true
    );
    make_single(node);
    node.start();
    node.answers().await;
    node.signs().await;
    let status = node.status().await;
    assert!(status.loss.is_some());
    assert_ne!(
        status.cursor.split('.').next(),
        cursor.split('.').next(),
        "the store id is new"
    );
    exchange(node, bolt, 2).await;
    assert_eq!(node.decision(tag(1)).await.announced(), Measure::Lock);
    assert_eq!(bolt.status().await.equivocations, 0);
}
