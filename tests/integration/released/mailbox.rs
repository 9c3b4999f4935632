//! Charter drafts beside nodes of releases before 0.4.0, which have no mailbox.

use super::releases::{Release, test_each_release};
use crate::governance::mailbox::{Proposal, await_list, await_signers};
use crate::support::approvals::owner;
use crate::support::consortium::Consortium;

test_each_release!(programs_0_2_and_0_3: a_rollback_hides_a_draft_and_an_upgrade_brings_it_back);

async fn a_rollback_hides_a_draft_and_an_upgrade_brings_it_back(release: &Release) {
    let Some(released) = release.program() else {
        return;
    };
    let mut consortium = Consortium::start_governed(&["acme", "bolt"], 2).await;
    let acme = &consortium.nodes[0];
    let proposal = Proposal::new(&consortium, acme);
    owner(acme)
        .call(&proposal.publication())
        .await
        .expect("the draft is open");
    owner(acme)
        .call(&proposal.vote(&consortium, "acme"))
        .await
        .expect("the signature counts");
    let [acme, bolt] = &mut consortium.nodes[..] else {
        unreachable!("two members")
    };
    await_signers(bolt, &["acme"]).await;

    acme.terminate().await;
    acme.start_program(&released);
    acme.answers().await;
    await_list(bolt, |it| {
        it.drafts.is_empty() && it.members_needing_files == ["acme"]
    })
    .await;

    acme.terminate().await;
    acme.start();
    await_signers(bolt, &["acme"]).await;
    await_list(bolt, |it| it.members_needing_files.is_empty()).await;
}
