//! The database goes away or loses commits, and a node misses more than the log holds.

use interlock_wire::v1::access_client::AccessClient;
use interlock_wire::v1::{self, DegradedReason, Measure, Severity};
use tonic::Code;

use crate::cluster::fixture::{Cluster, DATABASE};
use crate::eventually;
use crate::support::calls::{check_request, flag, lookup_request, raising, subject, tag};
use crate::support::consortium::Consortium;
use crate::support::curl::at_socket;
use crate::support::decisions::decides;
use crate::support::doctor::{doctor, found};
use crate::support::metrics::metric;
use crate::support::node::Node;

/// Waits until a look-up is degraded for this reason, among others, and returns its measure.
pub(in crate::cluster) async fn degraded_by(node: &Node, reason: DegradedReason) -> Measure {
    eventually(&format!("{} reports {reason:?}", node.name), async || {
        let request = v1::LookupRequest {
            subjects: vec![subject(tag(1))],
            ..lookup_request()
        };
        let answer = node
            .platform()
            .await
            .lookup(request)
            .await
            .expect("it answers")
            .into_inner();
        let verdict = answer
            .freshness
            .and_then(|it| it.readiness)
            .unwrap_or_default();
        let measure = answer.decisions[0]
            .consortium
            .as_ref()
            .expect("always set")
            .announced();
        verdict
            .reasons()
            .any(|it| it == reason)
            .then_some(measure)
            .ok_or_else(|| format!("{verdict:?}"))
    })
    .await
}

pub(in crate::cluster) async fn refuses_writes(node: &Node) {
    let write = node
        .platform()
        .await
        .raise_flags(raising(flag(tag(9), Severity::High)))
        .await;
    assert_eq!(
        write.map(drop).map_err(|status| status.code()),
        Err(Code::Unavailable)
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_retry_does_not_confirm_a_revocation_that_is_not_logged() {
    let mut consortium = Consortium::found(&["acme"]);
    let cluster = Cluster::start(&mut consortium).await;
    let leader = &cluster.nodes[cluster.roles().await.0];
    leader
        .online(&[
            "token",
            "create",
            "--name",
            "leaked",
            "--role",
            "lookup",
            "--backend",
        ])
        .success();
    let client = AccessClient::new(leader.channel().await.expect("it listens"));
    let revoke = async || {
        let request = v1::RevokeTokenRequest {
            name: "leaked".to_owned(),
        };
        client
            .clone()
            .revoke_token(request)
            .await
            .map(drop)
            .map_err(|status| status.code())
    };
    cluster.postgres.freeze();
    // One of the two finds that the other has removed the token.
    let answers = tokio::join!(revoke(), revoke());
    cluster.postgres.thaw();
    assert_eq!(answers, (Err(Code::Unavailable), Err(Code::Unavailable)));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn reads_go_on_without_the_database_and_writes_resume_with_it() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let bolt = &consortium.nodes[0];
    cluster.nodes[0].raise(flag(tag(1), Severity::High)).await;
    for node in cluster.nodes.iter().chain([bolt]) {
        decides(node, 1, Measure::Review).await;
    }
    cluster.postgres.kill();
    // A node also starts without its database.
    cluster.nodes[2].kill();
    found(&doctor(&cluster.nodes[2]).1, "CLUSTER_DATABASE");
    cluster.nodes[2].start();
    cluster.nodes[2].answers().await;
    for (node, addresses) in cluster.nodes.iter().zip(&cluster.addresses) {
        assert_eq!(
            degraded_by(node, DegradedReason::NoDatabase).await,
            Measure::Review
        );
        refuses_writes(node).await;
        let application = v1::CheckApplicationRequest {
            applicant: Some(v1::Applicant {
                identifiers: vec![subject(tag(2))],
                ..Default::default()
            }),
            id_type: v1::IdType::IdNumber.into(),
            case_ref: "A-1".to_owned(),
            ..check_request()
        };
        let checked = node.activities().await.check_application(application).await;
        let checked = checked.expect("it answers").into_inner();
        assert_eq!(
            (checked.apply(), checked.complete),
            (Measure::Review, false)
        );
        let up = metric(&addresses.metrics, "interlock_cluster_database_up").await;
        assert_eq!(up.as_deref(), Some("0"));
        let (code, findings) = doctor(node);
        let wrong = findings
            .iter()
            .filter(|finding| finding["state"] == "WRONG");
        let wrong: Vec<_> = wrong.map(|finding| &finding["check"]).collect();
        assert!(
            code == Some(1) && wrong == ["CLUSTER_DATABASE"],
            "{findings:?}"
        );
        assert!(
            node.online(&["node", "status"]).success()["cluster"]["database_error"].is_string()
        );
        eventually("the node stays in the balancer", async || {
            let answer = at_socket(node, "/readyz", &[]);
            (answer.status == 200).then_some(()).ok_or(answer.body)
        })
        .await;
    }
    bolt.raise(flag(tag(1), Severity::High)).await;

    cluster.postgres.restart().expect("it starts again");
    cluster.roles().await;
    for (number, node) in (2..).zip(&cluster.nodes) {
        decides(node, 1, Measure::Lock).await;
        node.raise(flag(tag(number), Severity::High)).await;
        decides(bolt, number, Measure::Review).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn lost_commits_stop_the_cluster_until_it_is_recovered_as_documented() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let dump = cluster.dump();
    cluster.nodes[0].raise(flag(tag(1), Severity::High)).await;
    for node in &cluster.nodes {
        decides(node, 1, Measure::Review).await;
    }
    cluster
        .postgres
        .restore(DATABASE, &dump)
        .expect("the dump is restored");

    let mut steps = Vec::new();
    for (node, addresses) in cluster.nodes.iter().zip(&cluster.addresses) {
        assert_eq!(
            degraded_by(node, DegradedReason::Diverged).await,
            Measure::Review
        );
        refuses_writes(node).await;
        let status = node.cluster_status().await;
        assert!(
            status.diverged.contains("cluster init --replace"),
            "{status:?}"
        );
        found(&doctor(node).1, "CLUSTER_DIVERGED");
        assert_eq!(
            metric(&addresses.metrics, "interlock_cluster_diverged")
                .await
                .as_deref(),
            Some("1")
        );
        steps.push(status.applied_step);
    }
    for node in &mut cluster.nodes {
        assert!(node.terminate().await.success());
    }
    found(&doctor(&cluster.nodes[0]).1, "CLUSTER_DIVERGED");
    let first = (0..3)
        .max_by_key(|index| steps[*index])
        .expect("three nodes");
    assert_eq!(
        cluster.nodes[first]
            .offline(&["cluster", "init", "--replace"])
            .success()["replaced"],
        true
    );
    cluster.nodes[first].start();
    cluster
        .settled_except(&[first], &[DegradedReason::DataLoss])
        .await;
    for index in [(first + 1) % 3, (first + 2) % 3] {
        let node = &mut cluster.nodes[index];
        assert!(
            found(&doctor(node).1, "CLUSTER")["fix"]
                .to_string()
                .contains("join --replace")
        );
        node.offline(&["cluster", "join", "--replace"]).success();
        node.start();
    }
    let leader = cluster
        .settled_except(&[0, 1, 2], &[DegradedReason::DataLoss])
        .await;
    let standby = &cluster.nodes[(leader + 1) % 3];
    assert!(standby.status().await.loss.is_some());
    standby
        .online(&["store", "acknowledge", "--why", "nothing is missing"])
        .success();
    cluster.roles().await;
    standby.raise(flag(tag(2), Severity::High)).await;
    for node in cluster.nodes.iter().chain(&consortium.nodes) {
        decides(node, 1, Measure::Review).await;
        decides(node, 2, Measure::Review).await;
        let status = node.status().await;
        assert_eq!((status.loss, status.equivocations), (None, 0));
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_node_that_is_older_than_the_log_or_empty_copies_a_store() {
    let mut consortium = Consortium::found(&["acme"]);
    consortium.nodes[0].reconfigure(|config| config["cluster"]["log_retention"] = "5s".into());
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, standbys) = cluster.roles().await;
    for index in standbys {
        cluster.nodes[index].kill();
    }
    std::fs::remove_dir_all(cluster.nodes[standbys[0]].path("data")).expect("the store exists");
    cluster.nodes[leader]
        .raise(flag(tag(1), Severity::High))
        .await;
    let step = cluster.nodes[leader].cluster_status().await.applied_step;
    eventually("the log is pruned", async || {
        let left = cluster.sql(&format!(
            "SELECT count(*) FROM interlock_steps WHERE step <= {step}"
        ));
        (left == "0").then_some(()).ok_or(left)
    })
    .await;
    // The copy does not depend on a backup of the old store.
    cluster.nodes[standbys[1]].block_backup(&cluster.nodes[leader].status().await.cursor, 0..=step);
    for index in standbys {
        cluster.nodes[index].start();
    }
    cluster.roles().await;
    assert!(
        cluster.nodes[standbys[1]]
            .log()
            .contains("the old store is not kept")
    );
    cluster.nodes[leader].kill();
    cluster.settled(&standbys).await;
    for (number, index) in (2..).zip(standbys) {
        assert_eq!(
            cluster.nodes[index].decision(tag(1)).await.announced(),
            Measure::Review
        );
        cluster.nodes[index]
            .raise(flag(tag(number), Severity::High))
            .await;
    }
}
