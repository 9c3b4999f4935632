//! A retired node learns of it, and of nothing else.

use interlock_node_transport::connection::Dial as _;
use interlock_wire::peer::peppers_client::PeppersClient;
use interlock_wire::peer::{FetchChartersRequest, FetchPeppersRequest, PullRequest};
use interlock_wire::v1::{DegradedReason, Severity};

use super::{MEMBERS, SIGNERS};
use crate::support::calls::{flag, raising, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::governed::{all_at, say, word};
use crate::support::hostile::reason;
use crate::support::node::Node;

async fn assert_refuses_writes(node: &Node) {
    let raised = node
        .platform()
        .await
        .raise_flags(raising(flag(tag(9), Severity::High)))
        .await;
    let status = raised.expect_err("the feed is retired");
    assert!(
        status.message().contains("version 2 has ended feed cato/1"),
        "{status:?}"
    );
    let readiness = node.status().await.readiness.expect("the node reports it");
    assert!(
        readiness.reasons().any(|it| it == DegradedReason::Removed),
        "{readiness:?}"
    );
}

#[tokio::test]
async fn a_removed_node_refuses_writes_and_restarts_without_the_new_pepper() {
    let mut consortium = Consortium::start_governed(&MEMBERS, 3).await;
    let (pepper, draft) = (consortium.path("pepper.2"), consortium.path("v2.toml"));
    run(&["key", "generate", "--pepper", word(&pepper)]);
    let acme = &consortium.nodes[0];
    let propose = [
        "charter",
        "propose",
        "--node",
        &acme.api(),
        "--out",
        word(&draft),
    ];
    let proposed = say(&[
        &propose[..],
        &["--remove", "cato", "--pepper", word(&pepper)],
    ]
    .concat());
    assert!(
        proposed.stderr.contains("the flags of cato go on counting"),
        "{proposed:?}"
    );
    assert_eq!(consortium.apply(acme, &draft, &SIGNERS).code, Some(0));

    let cato = &mut consortium.nodes[2];
    all_at(&[cato], 2).await;
    assert_refuses_writes(cato).await;
    cato.terminate().await;
    cato.start();
    cato.answers().await;
    assert_refuses_writes(cato).await;
    assert_eq!(cato.status().await.loss, None);
}

/// The epochs of the peppers that acme serves to cato.
async fn peppers(consortium: &Consortium) -> tonic::Result<Vec<u32>> {
    let transport = consortium.transport(&consortium.traitor());
    let dialled = transport.dial(
        &consortium.nodes[0].address,
        "acme".parse().expect("a member id"),
    );
    let dialled = dialled.await.expect("the handshake succeeds");
    let request = FetchPeppersRequest {
        consortium: consortium.id().0.to_vec(),
    };
    let response = PeppersClient::new(dialled.channel.clone())
        .fetch_peppers(request)
        .await?;
    Ok(response
        .into_inner()
        .peppers
        .iter()
        .map(|it| it.epoch)
        .collect())
}

#[tokio::test]
async fn a_node_retired_while_down_is_served_only_the_chain_up_to_that_version() {
    let consortium = Consortium::found_governed(&MEMBERS, |_| String::new());
    let acme = &consortium.nodes[0];
    run(&["key", "generate", "--pepper", word(&acme.path("pepper.2"))]);
    acme.edit(
        "node.toml",
        "\"pepper.key\"",
        "{ 1 = 'pepper.key', 2 = 'pepper.2' }",
    );
    let mut consortium = consortium.run(2).await;
    assert_eq!(
        peppers(&consortium).await.expect("the operation succeeds"),
        [1]
    );

    let [acme, bolt, _] = &consortium.nodes[..] else {
        unreachable!("three nodes")
    };
    let add = format!("cato/2={}", consortium.enrol("cato").1);
    consortium.amend(acme, &["--retire", "cato/1", "--add-feed", &add], &SIGNERS);
    consortium.amend(acme, &["--limit", "disputes_a_day=7"], &SIGNERS);
    all_at(&[acme, bolt], 3).await;

    assert_eq!(
        reason(&peppers(&consortium).await.expect_err("the call is refused")),
        "FEED_ENDED"
    );
    let mut client = consortium
        .dial(acme, &consortium.traitor())
        .await
        .expect("the operation succeeds");
    let id = || consortium.id().0.to_vec();
    let pulled = client
        .pull(PullRequest {
            consortium: id(),
            ranges: Vec::new(),
        })
        .await;
    assert_eq!(
        reason(&pulled.expect_err("the call is refused")),
        "FEED_ENDED"
    );
    let later = client.fetch_charters(FetchChartersRequest {
        consortium: id(),
        from_version: 3,
    });
    assert_eq!(
        later
            .await
            .expect("the operation succeeds")
            .into_inner()
            .message()
            .await
            .expect("the operation succeeds"),
        None
    );
    let peers = acme.peers().await.peers;
    assert!(
        peers.iter().all(|it| it.refused.is_empty()),
        "the member is not charged: {peers:?}"
    );

    let cato = &mut consortium.nodes[2];
    cato.start();
    cato.answers().await;
    all_at(&[cato], 2).await;
    assert_refuses_writes(cato).await;
}
