//! Charter drafts at a member with several nodes.

use crate::cluster::fixture::Cluster;
use crate::governance::mailbox::{Proposal, apply_collected, await_signers};
use crate::support::approvals::owner;
use crate::support::consortium::Consortium;
use crate::support::governed::all_at;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_vote_through_standbys_outlives_the_leader() {
    let mut consortium = Consortium::found_governed(&["acme", "bolt"], |_| String::new());
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, standbys) = cluster.roles().await;
    let (standby, bolt) = (&cluster.nodes[standbys[0]], &consortium.nodes[0]);
    let proposal = Proposal::new(&consortium, standby);
    owner(standby)
        .call(&proposal.publication())
        .await
        .expect("the draft is open");
    owner(standby)
        .call(&proposal.vote(&consortium, "acme"))
        .await
        .expect("the signature counts");
    assert_eq!(
        standby.status().await.charters.map(|it| it.drafts.len()),
        Some(1)
    );
    await_signers(bolt, &["acme"]).await;

    cluster.nodes[leader].terminate().await;
    owner(bolt)
        .call(&proposal.vote(&consortium, "bolt"))
        .await
        .expect("the signature counts");
    let leader = cluster.settled(&standbys).await;
    let standby = standbys
        .into_iter()
        .find(|it| *it != leader)
        .expect("two nodes run");
    apply_collected(&cluster.nodes[standby], &["acme", "bolt"]).await;
    all_at(&[bolt], 2).await;
}
