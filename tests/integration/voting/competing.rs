//! Several drafts of one version.

use serde_json::json;

use super::MEMBERS;
use super::company::{Company, short_hash};
use crate::program::terminal::{terminal, typing};
use crate::support::consortium::Consortium;
use crate::support::governed::{all_at, word};

#[tokio::test]
async fn voters_are_warned_of_a_rival_and_only_one_draft_can_be_applied() {
    let consortium = Consortium::start_governed(&MEMBERS, 3).await;
    let [acme, bolt, cato] = &Company::all::<3>(&consortium);
    let first = acme.propose("--limit disputes_a_day=7");
    bolt.lists(1).await;
    let propose = "charter propose --publish --limit disputes_a_day=8";
    let second = short_hash(&bolt.warns(propose, &format!("draft {first} from acme competes")));
    assert_eq!(cato.vote(&first).await["signed_rivals"], json!([]));

    let warning = format!("cato's group has signed the competing draft {first}");
    let vote = cato.prepare_vote(&second).await;
    cato.warns(&format!("charter review {second}"), &warning);
    let (node, signature) = (&consortium.nodes[2], format!("{second}.json.sig"));
    let asked = terminal(&[
        "charter",
        "vote",
        word(&node.path(&signature)),
        "--node",
        &node.api(),
    ]);
    assert_eq!(typing(asked, "n\n").code, Some(6));
    assert_eq!(
        cato.warns(&vote, &warning)["changed"],
        true,
        "the declined vote was not sent"
    );

    // The warning is about the signer, whichever node passes its signature on.
    bolt.until("charter review", |it| {
        it["drafts"][0]["signers"] == json!(["cato"])
    })
    .await;
    bolt.write("cato.sig", &cato.read(&signature));
    bolt.warns("charter vote cato.sig", &warning);
    bolt.vote(&second).await;

    acme.vote(&first).await;
    acme.until("charter review", |it| {
        it["drafts"][1]["signers"] == json!(["bolt", "cato"])
    })
    .await;
    acme.warns(
        &format!("charter apply {first}"),
        &format!("{second} also has a quorum"),
    );
    all_at(&[&consortium.nodes[1]], 2).await;
    bolt.lists(0).await;
    bolt.attempt(&format!("charter apply {second}"))
        .fails_with("overtaken");
    bolt.attempt(&format!("charter publish {second}.json"))
        .fails_with("overtaken");
    let apply = format!("charter apply {second}.json --signature cato.sig --signature {signature}");
    assert!(
        bolt.attempt(&apply).json["refused"]
            .to_string()
            .contains("overtaken")
    );
    assert_eq!(short_hash(&bolt.run("charter show")), first);
}

#[tokio::test]
async fn a_vote_goes_to_one_proposer_and_only_that_one_can_withdraw_its_draft() {
    let consortium = Consortium::start_governed(&MEMBERS, 3).await;
    let [acme, bolt, cato] = &Company::all::<3>(&consortium);
    let hash = acme.propose("--limit disputes_a_day=7");
    bolt.review(&hash).await;
    bolt.run(&format!("charter publish {hash}.json"));
    cato.lists(2).await;
    let vote = cato.prepare_vote(&hash).await;
    cato.attempt(&vote).fails_with("--proposer");
    cato.attempt(&format!("{vote} --proposer cato"))
        .fails_with("acme, bolt");
    cato.run(&format!("{vote} --proposer bolt"));
    bolt.until("charter review", |it| {
        it["drafts"][1]["signers"] == json!(["cato"])
    })
    .await;

    let withdraw = format!("charter withdraw {hash}");
    cato.attempt(&withdraw)
        .fails_with("A vote cannot be withdrawn");
    assert_eq!(acme.run(&withdraw)["signers"], json!([]));
    bolt.prints(&withdraw, "copies of its signatures stay valid");
    cato.lists(0).await;
    cato.attempt(&vote).fails_with("not an open draft");
}
