//! Every node of a cluster knows the person or backend behind a call.

use interlock_wire::v1;
use serde_json::json;

use crate::cluster::fixture::Cluster;
use crate::eventually;
use crate::sso::caller;
use crate::sso::issuer::Issuer;
use crate::support::approvals::owner;
use crate::support::commands::{audit_log, cli};
use crate::support::consortium::Consortium;
use crate::support::tokens::create;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_forwarded_call_names_its_person_and_marks_reach_every_node() {
    let (mut consortium, issuer) = (Consortium::found(&["acme"]), Issuer::new("a"));
    let mut cluster = Cluster::configure(consortium.nodes.remove(0));
    for node in &cluster.nodes {
        issuer.configure(node);
    }
    cluster.form().await;
    let (_, [follower, _]) = cluster.roles().await;
    let follower = &cluster.nodes[follower];
    let overriding =
        "review override --device d-1 --measure REVIEW --until 1d --by desk --why theft";
    cli(follower, &issuer.token(&json!({})), overriding).expect("the leader runs it");
    assert_eq!(
        audit_log(follower).await.last().expect("an entry").by,
        "sso/李娜: desk"
    );

    let token = create(follower, "li", &["--role", "audit", "--backend"]);
    follower.ask("token mark li --person 李娜").success();
    for node in &cluster.nodes {
        eventually("the mark arrives", async || {
            match caller(node, &token).await? {
                shown if shown.person == "李娜" && !shown.backend && shown.roles.len() == 1 => {
                    Ok(())
                }
                shown => Err(format!("{shown:?}")),
            }
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn the_owner_of_a_dispute_outlives_the_leader() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, others) = cluster.roles().await;
    let follower = &cluster.nodes[others[0]];
    let raise = "flag raise --device d-1 --reason FRAUD_SUSPECTED --severity HIGH --confidence 100 --applied-measure LOCK --notice-ref N-1";
    let raised = follower.ask(raise).success();
    let flag = raised["statements"][0].as_str().expect("an id");
    eventually("Bolt can dispute the flag", async || {
        cli(&consortium.nodes[0], "", &format!("dispute open {flag}"))
    })
    .await;
    create(follower, "li", &["--role", "dispute", "--person", "li"]);
    let client = owner(follower);
    let handover = v1::SetOwnerRequest {
        disputes: vec![interlock_record::unhex(flag).expect("an id")],
        owner: "li".to_owned(),
        reason: v1::HandoverReason::Workload.into(),
        ..Default::default()
    };
    eventually("the dispute arrives", async || {
        client.call(&handover).await.map_err(|it| it.to_string())
    })
    .await;
    let before = client
        .call(&v1::ListOwnersRequest {})
        .await
        .expect("a list");
    assert_eq!(before.owners.len(), 1);

    cluster.nodes[leader].kill();
    cluster.settled(&others).await;
    let after = client
        .call(&v1::ListOwnersRequest {})
        .await
        .expect("a list");
    assert_eq!(after, before);
}
