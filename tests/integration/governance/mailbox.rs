//! Charter drafts and signatures between real nodes, through the API.

use std::path::PathBuf;

use interlock_client::view::ErrorReason;
use interlock_node_transport::connection::Dial as _;
use interlock_rules::charter::{Charter, CharterSignature, MAX_CHARTER_BYTES, MAX_SIGNATURES};
use interlock_types::drafts::{MAX_DRAFTS_PER_NODE, MAX_VOTES_PER_NODE};
use interlock_wire::peer::draft_offers_client::DraftOffersClient;
use interlock_wire::{peer, v1};

use crate::eventually;
use crate::replication::undialable::hide;
use crate::support::approvals::{owner, reason, staff};
use crate::support::backups::{back_up, start_from_backup};
use crate::support::consortium::{Consortium, run};
use crate::support::governed::all_at;
use crate::support::hostile;
use crate::support::metrics::metric;
use crate::support::node::Node;
use crate::support::process::reserve_address;

/// A draft of the member acme.
pub(crate) struct Proposal {
    file: PathBuf,
    charter: Charter,
}

impl Proposal {
    pub(crate) fn new(consortium: &Consortium, at: &Node) -> Self {
        let (file, _) = consortium.propose(at, &["--limit", "disputes_a_day=7"]);
        let text = std::fs::read_to_string(&file).expect("the program wrote it");
        Self {
            file,
            charter: Charter::parse("draft", &text).expect("the draft is valid"),
        }
    }

    pub(crate) fn publication(&self) -> v1::PublishDraftRequest {
        v1::PublishDraftRequest {
            document: self.charter.text.clone().into_bytes(),
        }
    }

    fn signature(&self, consortium: &Consortium, member: &str) -> CharterSignature {
        let text = std::fs::read_to_string(consortium.sign(&self.file, member))
            .expect("the program wrote it");
        serde_json::from_str::<CharterSignature>(&text).expect("a signature")
    }

    pub(crate) fn vote(&self, consortium: &Consortium, member: &str) -> v1::VoteForDraftRequest {
        v1::VoteForDraftRequest {
            hash: self.charter.id().0.to_vec(),
            proposer: "acme".to_owned(),
            signature: Some((&self.signature(consortium, member)).into()),
        }
    }
}

/// Waits until a node's list of drafts fulfils a condition, and returns it.
pub(crate) async fn await_list(
    node: &Node,
    holds: impl Fn(&v1::ListDraftsResponse) -> bool,
) -> v1::ListDraftsResponse {
    let client = owner(node);
    eventually(
        &format!("{} lists the expected drafts", node.name),
        async || {
            let list = client
                .call(&v1::ListDraftsRequest {})
                .await
                .map_err(|it| it.to_string())?;
            if holds(&list) {
                Ok(list)
            } else {
                Err(format!("{list:?}"))
            }
        },
    )
    .await
}

/// Waits until a node's first draft has these signers, and returns it.
pub(crate) async fn await_signers(node: &Node, signers: &[&str]) -> v1::CharterDraft {
    await_list(node, |it| {
        it.drafts.first().is_some_and(|it| it.signers == signers)
    })
    .await
    .drafts
    .remove(0)
}

pub(crate) async fn apply_collected(node: &Node, signers: &[&str]) {
    let v1::CharterDraft {
        document,
        signatures,
        ..
    } = await_signers(node, signers).await;
    owner(node)
        .call(&v1::ApplyCharterRequest {
            document,
            signatures,
        })
        .await
        .expect("a quorum has signed");
}

/// Runs only the first member. Also returns the address of its metrics.
async fn start_acme(members: &[&str]) -> (Consortium, String) {
    let consortium = Consortium::found_governed(members, |_| String::new());
    let metrics = reserve_address();
    consortium.nodes[0].set("metrics.listen", metrics.as_str());
    (consortium.run(1).await, metrics)
}

#[tokio::test(flavor = "multi_thread")]
async fn votes_reach_only_a_proposer_behind_nat_and_survive_its_restore() {
    let consortium = Consortium::found_governed(&["acme", "bolt", "cato"], |_| String::new());
    hide(&consortium.nodes[0]);
    let mut consortium = consortium.run(3).await;
    let proposal = Proposal::new(&consortium, &consortium.nodes[0]);
    let votes = ["acme", "bolt"].map(|member| proposal.vote(&consortium, member));
    let [acme, bolt, cato] = &mut consortium.nodes[..] else {
        unreachable!("three members")
    };
    owner(acme)
        .call(&proposal.publication())
        .await
        .expect("the draft is open");
    assert!(await_signers(bolt, &[]).await.awaits_signature);
    owner(bolt)
        .call(&votes[1])
        .await
        .expect("the signature counts");
    await_signers(cato, &["bolt"]).await;

    // After a restart, cato gets every offer again. Its own copy would collect any signature in them.
    cato.restart().await;
    await_list(cato, |it| it.unreachable_members.is_empty()).await;
    owner(cato)
        .call(&proposal.publication())
        .await
        .expect("the draft is open");
    let seen = await_list(cato, |it| it.drafts.len() == 2).await.drafts;
    assert!(
        seen.iter()
            .all(|it| it.signatures.is_empty() && it.own == (it.proposer == "cato"))
    );
    assert_eq!(seen[0].quorums[0].missing_groups, ["acme", "cato"]);

    bolt.kill();
    await_list(acme, |it| it.unreachable_members == ["bolt"]).await;
    let backup = back_up(acme, "one.backup");
    acme.terminate().await;
    start_from_backup(acme, &backup).await;
    let lost = acme
        .status()
        .await
        .loss
        .expect("a restore raises the alarm")
        .kinds;
    assert!(lost.iter().any(|it| it == "CHARTER_DRAFTS"), "{lost:?}");
    await_signers(acme, &["bolt"]).await;
    owner(acme)
        .call(&votes[0])
        .await
        .expect("the signature counts");
    apply_collected(acme, &["acme", "bolt"]).await;
    all_at(&[cato], 2).await;
    await_list(cato, |it| it.drafts.is_empty()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn drafts_are_announced_and_audited_once_and_only_governors_read_signatures() {
    let (consortium, metrics) = start_acme(&["acme"]).await;
    let acme = &consortium.nodes[0];
    let (governor, auditor) = (staff(acme, "li", "govern"), staff(acme, "wang", "audit"));
    let proposal = Proposal::new(&consortium, acme);
    let vote = proposal.vote(&consortium, "acme");
    assert_eq!(reason(governor.call(&vote).await), ErrorReason::NotPending);
    assert_eq!(
        reason(governor.call(&v1::VoteForDraftRequest::default()).await),
        ErrorReason::BadRequest
    );
    assert_eq!(
        reason(governor.call(&v1::PublishDraftRequest::default()).await),
        ErrorReason::BadCharter
    );

    for is_first in [true, false] {
        let published = governor
            .call(&proposal.publication())
            .await
            .expect("the draft is open");
        let status = run(&["node", "status", "--node", &acme.api()]);
        assert_eq!(
            status.contains("from acme awaits your signature"),
            is_first,
            "{status}"
        );
        let voted = governor.call(&vote).await.expect("the signature counts");
        assert_eq!([published.changed, voted.changed], [is_first; 2]);
    }
    assert_eq!(
        metric(&metrics, "interlock_charter_drafts")
            .await
            .as_deref(),
        Some("1")
    );
    for (client, signatures) in [(&governor, 1), (&auditor, 0)] {
        let list = client
            .call(&v1::ListDraftsRequest {})
            .await
            .expect("both may list");
        assert_eq!(list.drafts[0].signatures.len(), signatures);
    }
    let withdrawal = v1::WithdrawDraftRequest { hash: vote.hash };
    for is_first in [true, false] {
        assert_eq!(
            governor
                .call(&withdrawal)
                .await
                .expect("it answers")
                .changed,
            is_first
        );
    }
    assert_eq!(
        metric(&metrics, "interlock_charter_drafts")
            .await
            .as_deref(),
        Some("0")
    );
    let audit = auditor
        .call(&v1::ListAuditRequest::default())
        .await
        .expect("it answers")
        .entries;
    let acts: Vec<_> = audit
        .iter()
        .filter(|it| it.by == "li")
        .map(|it| it.act.as_str())
        .collect();
    assert_eq!(acts, ["DRAFT_PUBLISHED", "DRAFT_VOTED", "DRAFT_WITHDRAWN"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn offers_are_bounded_and_refused_from_a_removed_member() {
    let (consortium, metrics) = start_acme(&["acme", "bolt"]).await;
    let acme = &consortium.nodes[0];
    let send = async |offers: Vec<peer::OfferDraftsRequest>| {
        let transport = consortium.transport(&consortium.traitor());
        let dialled = transport
            .dial(&acme.address, acme.name.parse().expect("a member id"))
            .await;
        let dialled = dialled.expect("the charter names the key");
        let mut client = DraftOffersClient::new(dialled.channel);
        client.offer_drafts(tokio_stream::iter(offers)).await
    };
    let proposal = Proposal::new(&consortium, acme);
    let signature = peer::CharterSignature::from(&proposal.signature(&consortium, "bolt"));
    let offer = |drafts: usize, bytes: usize, signers: usize, votes: usize| {
        let peer::CharterSignature {
            member, role, key, ..
        } = signature.clone();
        let signers = vec![peer::DraftSigner { member, role, key }; signers];
        let vote = peer::DraftVote {
            draft: vec![7; 32],
            signature: Some(signature.clone()),
        };
        let draft = peer::Draft {
            document: "#".repeat(bytes),
            signers,
        };
        peer::OfferDraftsRequest {
            drafts: vec![draft; drafts],
            votes: vec![vote; votes],
        }
    };
    let largest = offer(
        MAX_DRAFTS_PER_NODE,
        MAX_CHARTER_BYTES,
        MAX_SIGNATURES,
        MAX_VOTES_PER_NODE,
    );
    send(vec![largest]).await.expect("it is within the limits");
    await_list(acme, |it| it.members_with_unreadable_drafts == ["bolt"]).await;
    assert_eq!(
        metric(&metrics, "interlock_charter_drafts")
            .await
            .as_deref(),
        Some("1")
    );
    assert!(
        run(&["node", "status", "--node", &acme.api()])
            .contains("from bolt, which this node cannot read")
    );
    for offers in [
        vec![offer(MAX_DRAFTS_PER_NODE + 1, 1, 0, 0)],
        vec![offer(1, 1, MAX_SIGNATURES + 1, 0)],
        vec![offer(0, 0, 0, MAX_VOTES_PER_NODE + 1)],
        vec![offer(0, 0, 0, 0); 2],
    ] {
        assert_eq!(
            hostile::reason(&send(offers).await.expect_err("it exceeds the limits")),
            "BAD_FRAME"
        );
    }
    send(vec![offer(1, 3 * MAX_CHARTER_BYTES, 0, 0)])
        .await
        .expect_err("it is too large");

    consortium.amend(acme, &["--remove", "bolt"], &["acme", "bolt"]);
    await_list(acme, |it| it.members_with_unreadable_drafts.is_empty()).await;
    let refused = send(vec![offer(0, 0, 0, 0)])
        .await
        .expect_err("its feed has ended");
    assert_eq!(hostile::reason(&refused), "FEED_ENDED");
}
