//! The list of what leaves a lender unprotected covers all of its nodes.

use interlock_test_support::program::without_activity_rules;
use interlock_wire::v1;

use crate::cluster::fixture::Cluster;
use crate::protection::{back_up, expect_everywhere};
use crate::support::approvals::owner;
use crate::support::console_session::ConsoleSession;
use crate::support::consortium::Consortium;
use crate::support::tokens::create;

const POLICY: &str = include_str!("../../../../node-config/policy.toml");

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn every_node_shows_what_one_standby_has_seen() {
    let mut consortium = Consortium::found_with(&["acme"], &without_activity_rules(POLICY));
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, [first, second]) = cluster.roles().await;
    let standby = &cluster.nodes[first];

    let token = create(standby, "loans", &["--role", "lookup,flag"]);
    let backend = owner(standby).with_token(&token).expect("a valid token");
    let refused = v1::ReportLoansRequest {
        loans: vec![v1::LoanReport::default()],
        ..Default::default()
    };
    backend.call(&refused).await.expect("it is answered");
    for _ in 0..5 {
        let empty = backend.call(&v1::ReportLoansRequest::default()).await;
        empty.expect_err("it has no reports");
    }
    back_up(standby).await;

    let other = &cluster.nodes[second];
    let clerk = create(other, "li", &["--person", "li", "--role", "lookup"]);
    let console = ConsoleSession::start(&consortium, &other.api(), &clerk).await;
    let expected = [
        ("FAILING_CALLS", 1),
        ("REFUSED_REPORTS", 1),
        ("STACKING", 1),
    ];
    expect_everywhere(
        other,
        &cluster.addresses[leader].metrics,
        &console,
        &expected,
    )
    .await;

    // What is stored outlasts the node that has seen it.
    cluster.nodes[first].kill();
    let other = &cluster.nodes[second];
    expect_everywhere(
        other,
        &cluster.addresses[leader].metrics,
        &console,
        &expected[1..],
    )
    .await;
    let list = owner(other).call(&v1::GetProtectionRequest {}).await;
    assert!(list.expect("a list").last_backup_at.is_some());
}
