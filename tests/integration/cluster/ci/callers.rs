//! Every node of a cluster knows the person or backend behind a call.

use serde_json::json;

use crate::cluster::fixture::Cluster;
use crate::eventually;
use crate::sso::issuer::Issuer;
use crate::sso::{OVERRIDE, caller};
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
    cli(follower, &issuer.token(&json!({})), OVERRIDE).expect("the leader runs it");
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
