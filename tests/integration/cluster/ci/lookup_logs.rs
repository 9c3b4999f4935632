//! Each node logs its own look-ups, and any node lists them all.

use interlock_wire::v1;
use interlock_wire::v1::casework_client::CaseworkClient;
use interlock_wire::v1::preview_action_request::Action;
use interlock_wire::v1::reports_client::ReportsClient;
use rustix::process::Signal;

use crate::cluster::fixture::Cluster;
use crate::support::calls::{lookup_request, subject, tag};
use crate::support::consortium::Consortium;
use crate::support::node::{Node, program};
use crate::support::tokens::{create, with_token};

fn borrower() -> v1::Borrower {
    let by = Some(v1::identifier::By::Tag(tag(1).0.to_vec()));
    let identifiers = vec![v1::Identifier {
        by,
        ..Default::default()
    }];
    v1::Borrower {
        identifiers,
        ..Default::default()
    }
}

/// The purposes of the listed look-ups of one subject, and the nodes that are missing.
async fn listed(node: &Node) -> (String, Vec<String>) {
    let request = v1::ListLookupsRequest {
        subject: tag(1).0.to_vec(),
        ..Default::default()
    };
    let mut parts = node
        .review()
        .await
        .list_lookups(request)
        .await
        .expect("a list")
        .into_inner();
    let (mut purposes, mut missing) = (String::new(), Vec::new());
    while let Some(part) = parts.message().await.expect("a part") {
        purposes.extend(part.lookups.into_iter().map(|it| it.purpose));
        missing.extend(part.missing_nodes);
    }
    (purposes, missing)
}

/// The exit code of `lookup-log`, the number of look-ups that it printed, and its stderr.
fn exported(node: &Node) -> (Option<i32>, usize, String) {
    let words = [
        "audit",
        "lookup-log",
        "--tag",
        &tag(2).to_string(),
        "--node",
        &node.api(),
    ];
    let output = program().args(words).output().expect("it starts");
    let [out, err] = [output.stdout, output.stderr].map(|it| String::from_utf8(it).expect("text"));
    (output.status.code(), out.lines().count(), err)
}

/// The same as [`listed`] from the report on that person, which must claim completeness only if it is complete.
async fn reported(node: &Node) -> (String, Vec<String>) {
    let request = v1::ReportPersonRequest {
        borrower: Some(borrower()),
        ..Default::default()
    };
    let mut reports = ReportsClient::new(node.channel().await.expect("it answers"));
    let mut parts = reports
        .report_person(request)
        .await
        .expect("a report")
        .into_inner();
    let (mut purposes, mut coverage) = (String::new(), None);
    while let Some(part) = parts.message().await.expect("a part") {
        purposes.extend(part.lookups.into_iter().map(|it| it.purpose));
        coverage = coverage.or(part.lookup_coverage);
    }
    let coverage = coverage.expect("look-ups are logged");
    assert!(coverage.since.is_some());
    assert_eq!(coverage.incomplete, !coverage.missing_nodes.is_empty());
    (purposes, coverage.missing_nodes)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn logs_are_merged_in_time_order_and_unread_nodes_are_named() {
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, [standby, other]) = cluster.roles().await;
    for (purpose, node) in (1..).zip([other, leader, standby, standby, other, leader]) {
        let subjects = vec![subject(tag(1)), subject(tag(2))];
        let request = v1::LookupRequest {
            subjects,
            purpose: format!("{purpose}"),
            ..lookup_request()
        };
        cluster.nodes[node]
            .platform()
            .await
            .lookup(request)
            .await
            .expect("it answers");
    }
    let everything = ("123456".to_owned(), Vec::new());
    for node in &cluster.nodes {
        assert_eq!(listed(node).await, everything, "at {}", node.name);
    }
    assert_eq!(reported(&cluster.nodes[standby]).await, everything);
    let (code, lookups, stderr) = exported(&cluster.nodes[standby]);
    assert_eq!((code, lookups), (Some(0), 6), "{stderr}");

    let without_other = ("2346".to_owned(), vec![cluster.nodes[other].name.clone()]);
    cluster.nodes[other].signal(Signal::STOP);
    assert_eq!(listed(&cluster.nodes[standby]).await, without_other);
    cluster.nodes[other].kill();
    assert_eq!(reported(&cluster.nodes[standby]).await, without_other);
    let (code, lookups, stderr) = exported(&cluster.nodes[standby]);
    assert_eq!((code, lookups), (Some(4), 4), "{stderr}");
    assert!(
        stderr.contains(&format!("log of node {}", cluster.nodes[other].name)),
        "{stderr}"
    );

    cluster.nodes[other].start();
    cluster.roles().await;
    assert_eq!(listed(&cluster.nodes[other]).await, everything);
    let name = cluster.nodes[other].name.clone();
    cluster.nodes[leader]
        .online(&["cluster", "step-down", "--to", &name])
        .success();
    assert_eq!(cluster.roles().await.0, other);
    assert_eq!(reported(&cluster.nodes[other]).await, everything);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_case_and_its_preview_are_one_lookup_at_any_node() -> anyhow::Result<()> {
    let mut consortium = Consortium::found(&["acme"]);
    let cluster = Cluster::start(&mut consortium).await;
    let (leader, [standby, _]) = cluster.roles().await;
    let token = create(
        &cluster.nodes[leader],
        "li",
        &["--role", "review", "--person", "li"],
    );
    let case = |purpose: &str| {
        let (borrower, purpose) = (Some(borrower()), purpose.to_owned());
        with_token(
            v1::GetCaseRequest {
                borrower,
                purpose,
                consent: "K-1".to_owned(),
                ..Default::default()
            },
            &token,
        )
    };
    let connect = async |node: usize| {
        CaseworkClient::new(cluster.nodes[node].channel().await.expect("it answers"))
    };
    let seconds = jiff::Timestamp::now().as_second() + 3_600;
    let until = Some(prost_types::Timestamp { seconds, nanos: 0 });
    for (purpose, node) in [("1", leader), ("2", standby)] {
        let mut client = connect(node).await;
        client.get_case(case(purpose)).await?;
        let exempt = v1::ExemptRequest {
            borrower: Some(borrower()),
            until,
            ..Default::default()
        };
        let (action, purpose) = (Some(Action::Exempt(exempt)), purpose.to_owned());
        let preview = v1::PreviewActionRequest {
            action,
            purpose,
            consent: "K-1".to_owned(),
            ..Default::default()
        };
        client.preview_action(with_token(preview, &token)).await?;
    }
    assert_eq!(listed(&cluster.nodes[standby]).await.0, "12");

    // A case does not depend on the leader.
    cluster.nodes[leader].signal(Signal::STOP);
    connect(standby).await.get_case(case("3")).await?;
    Ok(())
}
