//! An erasure that one version of the program has begun is finished by the other.

use interlock_wire::v1::{self, Severity};

use super::releases::{Release, test_each_release};
use crate::eventually;
use crate::storage::erasure::holders;
use crate::support::calls::{flag, tag};
use crate::support::consortium::Consortium;
use crate::support::node::Node;

test_each_release!(
    programs: an_erasure_that_was_accepted_during_a_roll_back_is_carried_out_after_the_upgrade,
    a_queued_purge_is_carried_out_after_a_crash_and_a_roll_back,
);

const MARKS: [&str; 2] = ["Xq7Zk2Vd9Lw4Tn6Yb1Hs", "Rj5Mc8Gp3Fu0Ea7Ko2Wi"];

async fn start(members: &[&str]) -> Consortium {
    let consortium = Consortium::found(members).rewrite_charter(|text| {
        let text = text.replace("max_clock_skew = ", "min_keep = \"1ms\"\nmax_clock_skew = ");
        let rules = format!(
            "rules = {}",
            interlock_rules::charter::DEFAULT_CHARTER_RULES
        );
        text.replace(&rules, "rules = 1")
    });
    consortium
        .configure("seen_every = \"100ms\"\n")
        .run(members.len())
        .await
}

/// Raises a flag that contains `mark`, and asks for its erasure.
async fn raise_and_erase(node: &Node, mark: &str) {
    let draft = v1::FlagDraft {
        rule_version: mark.to_owned(),
        ..flag(tag(1), Severity::High)
    };
    let (statement, _) = node.raise(draft).await;
    assert_ne!(
        holders(&node.path("data"), mark.as_bytes()).len(),
        0,
        "else this test sees nothing"
    );
    let ground = v1::EraseGround::Error.into();
    let request = v1::EraseRequest {
        statement: statement.0.to_vec(),
        ground,
        ..Default::default()
    };
    node.governance()
        .await
        .erase(request)
        .await
        .expect("its issuer may, after min_keep");
}

async fn is_gone(node: &Node, mark: &str) {
    eventually("it is in no file", async || {
        let held = holders(&node.path("data"), mark.as_bytes());
        held.is_empty()
            .then_some(())
            .ok_or_else(|| format!("{held:?}"))
    })
    .await;
}

async fn an_erasure_that_was_accepted_during_a_roll_back_is_carried_out_after_the_upgrade(
    release: &Release,
) {
    let Some(released) = release.program() else {
        return;
    };
    let mut consortium = start(&["acme", "bolt"]).await;
    let [acme, bolt] = &mut consortium.nodes[..] else {
        unreachable!("two members")
    };
    raise_and_erase(acme, MARKS[0]).await;
    is_gone(acme, MARKS[0]).await;
    acme.terminate().await;
    acme.start_program(&released);
    acme.answers().await;
    acme.signs().await;
    // Without the other member, nothing becomes final.
    bolt.terminate().await;
    raise_and_erase(acme, MARKS[1]).await;
    acme.terminate().await;
    assert_ne!(holders(&acme.path("data"), MARKS[1].as_bytes()).len(), 0);
    acme.start();
    bolt.start();
    is_gone(acme, MARKS[1]).await;
}

async fn a_queued_purge_is_carried_out_after_a_crash_and_a_roll_back(release: &Release) {
    let Some(released) = release.program() else {
        return;
    };
    let mut consortium = start(&["acme"]).await;
    let acme = &mut consortium.nodes[0];
    raise_and_erase(acme, MARKS[0]).await;
    acme.kill();
    acme.start_program(&released);
    acme.answers().await;
    is_gone(acme, MARKS[0]).await;
    // The entry that the released program has left in the queue does no harm.
    acme.restart().await;
    acme.signs().await;
    raise_and_erase(acme, MARKS[1]).await;
    is_gone(acme, MARKS[1]).await;
}
