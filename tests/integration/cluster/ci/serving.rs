//! A healthy cluster: any node takes any call, and leadership moves on request.

use interlock_wire::v1::{self, DegradedReason, Measure, Severity};
use tonic::Code;

use crate::cluster::fixture::Cluster;
use crate::eventually;
use crate::support::calls::{flag, lookup_request, subject, tag};
use crate::support::consortium::Consortium;
use crate::support::curl::at_socket;
use crate::support::doctor::{doctor, doctor_output, found};
use crate::support::hostile::reason_trailer;
use crate::support::metrics::metric;
use crate::support::node::Node;
use crate::support::tokens::{create, with_token};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn tokens_and_writes_take_effect_on_every_node_at_once() {
    let mut consortium = Consortium::found(&["acme"]);
    let cluster = Cluster::start(&mut consortium).await;
    let look_up = async |index: usize, token: &str| {
        let url = format!("http://{}", cluster.addresses[index].api);
        let client = v1::platform_client::PlatformClient::connect(url).await;
        let request = v1::LookupRequest {
            subjects: vec![subject(tag(1))],
            ..lookup_request()
        };
        let answer = client
            .expect("it listens")
            .lookup(with_token(request, token))
            .await;
        answer.map(drop).map_err(|status| status.code())
    };
    for (number, node) in (1..).zip(&cluster.nodes) {
        let name = format!("made-at-{}", node.name);
        let token = create(node, &name, &["--role", "lookup"]);
        for index in 0..3 {
            assert_eq!(look_up(index, &token).await, Ok(()), "{name} at {index}");
        }
        node.online(&["token", "revoke", &name]).success();
        for index in 0..3 {
            assert_eq!(
                look_up(index, &token).await,
                Err(Code::Unauthenticated),
                "{name} at {index}"
            );
        }
        node.raise(flag(tag(number), Severity::High)).await;
        for reader in &cluster.nodes {
            assert_eq!(
                reader.decision(tag(number)).await.announced(),
                Measure::Review
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_forwarded_call_keeps_its_caller() {
    let mut consortium = Consortium::found(&["acme"]);
    let cluster = Cluster::start(&mut consortium).await;
    let (leader, [standby, _]) = cluster.roles().await;
    let (leader, api) = (&cluster.nodes[leader], &cluster.addresses[standby].api);
    let overriding = |token: &str| {
        let mut command = crate::support::node::program();
        command.args(
            "review override --device dev-1 --measure REVIEW --until 1d --by li --why test"
                .split(' '),
        );
        command
            .args(["--node", &format!("http://{api}")])
            .env("INTERLOCK_TOKEN", token);
        command.output().expect("the program starts").status.code()
    };
    assert_eq!(overriding(""), Some(5));
    assert_eq!(
        overriding(&create(leader, "loans", &["--role", "lookup"])),
        Some(5)
    );
    assert_eq!(
        overriding(&create(leader, "risk", &["--role", "review"])),
        Some(0)
    );
    let mut at_standby = cluster.nodes[standby].platform().await;
    let refused = at_standby.withdraw(v1::WithdrawRequest::default()).await;
    let refused = refused.expect_err("the leader finds no flag in it");
    assert_eq!(reason_trailer(&refused), "BAD_REQUEST");

    let exempt = "review exempt --device dev-2 --greatest NONE --until 1d --by wang --why test";
    cluster.nodes[standby]
        .online(&exempt.split(' ').collect::<Vec<_>>())
        .success();

    let audit = leader
        .review()
        .await
        .list_audit(v1::ListAuditRequest::default())
        .await;
    let entries = audit.expect("it answers").into_inner().entries;
    let uid = |by: &str| {
        entries
            .iter()
            .find(|entry| entry.by == by)
            .map(|entry| entry.uid)
    };
    assert_eq!(uid("risk: li"), Some(None), "{entries:?}");
    assert_eq!(
        uid("wang"),
        Some(Some(rustix::process::getuid().as_raw())),
        "{entries:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn leadership_moves_on_request_and_the_metrics_follow() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let cluster = Cluster::start(&mut consortium).await;
    let (first, [second, third]) = cluster.roles().await;
    let asked = &cluster.nodes[third];
    asked
        .online(&["cluster", "step-down", "--to", "nobody"])
        .fails_with("NO_SUCCESSOR");
    assert_eq!(cluster.roles().await.0, first);

    let name = &cluster.nodes[second].name;
    assert_eq!(
        asked
            .online(&["cluster", "step-down", "--to", name])
            .success()["leader"],
        *name
    );
    assert_eq!(cluster.roles().await.0, second);
    for (index, node) in cluster.nodes.iter().enumerate() {
        let leads = index == second;
        assert_eq!(
            at_socket(node, "/leader", &[]).status,
            if leads { 200 } else { 503 }
        );
        let value = async |name| metric(&cluster.addresses[index].metrics, name).await;
        assert_eq!(
            value("interlock_cluster_is_leader").await,
            Some(u8::from(leads).to_string())
        );
        assert_eq!(
            value("interlock_cluster_eligible_standbys")
                .await
                .as_deref(),
            Some("2")
        );
        for name in [
            "interlock_not_signing",
            "interlock_peer_reached{peer=\"bolt\"}",
        ] {
            assert_eq!(
                value(name).await.is_some(),
                leads,
                "{name} at {}",
                node.name
            );
        }
        let findings = eventually("bolt reaches the new leader", async || match doctor(node) {
            (Some(0), findings) => Ok(findings),
            (_, findings) => Err(format!("{findings:?}")),
        })
        .await;
        found(&findings, "CLUSTER_SYNCHRONOUS");
        found(&findings, "DATABASE_FSYNC");
        assert_eq!(
            doctor_output(node).1.contains("only the leader's is"),
            !leads,
            "whose clock"
        );
    }
    // The node may have database settings in its environment that the operator's shell lacks.
    let elsewhere = format!(
        "postgresql://interlock@{}/none",
        crate::support::process::reserve_address()
    );
    let mut command = crate::support::node::program();
    command
        .args(["node", "doctor", "-o", "json", "--config"])
        .arg(asked.path("node.toml"));
    let output = command
        .env("INTERLOCK__CLUSTER__DATABASE", elsewhere)
        .output()
        .expect("it runs");
    assert!(
        String::from_utf8_lossy(&output.stdout).contains("DATABASE_SETTINGS"),
        "{output:?}"
    );
    let status = cluster.nodes[second]
        .online(&["cluster", "step-down"])
        .success();
    assert!(
        status["leader"].is_string() && status["leader"] != *name,
        "{status}"
    );
    asked.raise(flag(tag(1), Severity::High)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_step_down_finds_a_node_that_has_just_stopped_started_or_handed_over() {
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let (first, [second, third]) = cluster.roles().await;
    let step_down =
        |from: &Node, to: &Node| from.online(&["cluster", "step-down", "--to", &to.name]);
    for (leader, index) in [(first, second), (second, third), (third, first)] {
        let [leader, node] = cluster
            .nodes
            .get_disjoint_mut([leader, index])
            .expect("two nodes");
        assert!(node.terminate().await.success());
        step_down(leader, node).fails_with("NO_SUCCESSOR");
        node.start();
        node.answers().await;
        assert_eq!(step_down(leader, node).success()["leader"], node.name);
        node.signs().await;
    }
    let (leader, previous) = (&cluster.nodes[first], &cluster.nodes[third]);
    assert_eq!(
        step_down(leader, previous).success()["leader"],
        previous.name
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn settings_change_one_node_at_a_time() {
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, standbys) = cluster.roles().await;
    let abroad = &mut cluster.nodes[standbys[0]];
    assert!(abroad.terminate().await.success());
    abroad.reconfigure(|config| config["country"] = "KE".into());
    abroad.start();
    abroad.answers().await;
    abroad.degraded(&[DegradedReason::Configuration]).await;
    abroad.reconfigure(|config| config["country"] = "CN".into());
    for index in standbys.into_iter().chain([leader]) {
        let node = &mut cluster.nodes[index];
        assert!(node.terminate().await.success());
        node.reconfigure(|config| config["local"]["require_notice"] = false.into());
        node.start();
        node.answers().await;
        if index != leader {
            node.degraded(&[DegradedReason::Configuration]).await;
            found(&doctor(node).1, "CLUSTER_SETTINGS");
        }
    }
    cluster.roles().await;
    eventually("the new setting applies", async || {
        let draft = v1::FlagDraft {
            notice_ref: String::new(),
            ..flag(tag(1), Severity::High)
        };
        let request = crate::support::calls::raising(draft);
        let mut platform = cluster.nodes[leader].platform().await;
        platform
            .raise_flags(request)
            .await
            .map_err(|it| it.to_string())
    })
    .await;
}
