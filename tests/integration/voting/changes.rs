//! The usual changes, each from its proposal until the nodes have adopted it.

use interlock_test_support::program::complete_policy;
use interlock_wire::v1::{Measure, Severity};
use serde_json::json;

use super::MEMBERS;
use super::company::{Company, short_hash};
use crate::support::calls::{flag, tag};
use crate::support::consortium::{Consortium, POLICY};
use crate::support::decisions::decides;
use crate::support::governed::all_at;
use crate::support::node::Node;
use crate::support::process::reserve_address;

async fn all_adopt(nodes: &[Node], version: u32) {
    all_at(&nodes.iter().collect::<Vec<_>>(), version).await;
}

#[tokio::test]
async fn a_policy_change_needs_no_file_between_companies() {
    let consortium = Consortium::start_governed(&MEMBERS, 3).await;
    let [acme, bolt, cato] = &Company::all::<3>(&consortium);
    bolt.write(
        "customers.csv",
        "reference,id_number\nC-1,999999199001010016\n",
    );
    bolt.run("customers import customers.csv");
    bolt.run(
        "flag raise --id-number 999999199001010016 --reason OVERDUE --severity HIGH \
         --confidence 100 --applied-measure LOCK --notice-ref N-1",
    );
    acme.write(
        "policy.toml",
        &complete_policy(&format!("{POLICY}\n[[measure.LOCK.rule]]\npoints = 12\n")),
    );
    let hash = short_hash(&acme.warns(
        "charter propose --policy policy.toml --publish",
        "with --effective-from",
    ));

    let reviewed = bolt.review(&hash).await;
    let moved = &reviewed["review"]["after_notice"]["moves"][0];
    assert_eq!(
        (&moved["to"], &moved["examples"]),
        (&json!("LOCK"), &json!(["C-1"])),
        "{reviewed}"
    );
    assert_eq!(reviewed["signed"][0]["missing"], json!(MEMBERS));
    assert_eq!(
        cato.review(&hash).await["review"]["after_notice"]["moves"],
        json!([])
    );
    let signed = bolt.warns(
        &bolt.signing(&format!("{hash}.json")),
        "the policy of version 2",
    );
    assert_eq!(signed["changes"], reviewed["changes"]);
    assert_eq!(signed["consortium"], consortium.id().to_string());
    let (vote, apply) = (
        format!("charter vote {hash}.json.sig"),
        format!("charter apply {hash}"),
    );
    bolt.prints(&vote, "acme applies it");
    assert_eq!(bolt.run(&vote)["changed"], false);

    acme.until("charter review", |it| {
        it["drafts"][0]["signers"] == json!(["bolt"])
    })
    .await;
    assert_eq!(acme.attempt(&apply).code, Some(1), "one vote is no quorum");
    acme.prints(&acme.prepare_vote(&hash).await, &apply);
    assert_eq!(
        acme.run("charter show")["version"],
        1,
        "nothing applies by itself"
    );
    bolt.attempt(&apply).fails_with("only acme");
    acme.run(&apply);
    all_adopt(&consortium.nodes, 2).await;
    acme.prints(&apply, "it held before");
    cato.lists(0).await;
    cato.attempt(&format!("charter review {hash}.json"))
        .fails_with("already been applied");
}

#[tokio::test]
async fn a_removal_needs_no_file_and_voids_records_only_on_request() {
    let consortium = Consortium::start_governed(&MEMBERS, 3).await;
    let [acme, bolt] = &Company::all::<2>(&consortium);
    let hash = acme.propose("--remove cato");
    consortium.nodes[2]
        .raise(flag(tag(1), Severity::High))
        .await;
    decides(&consortium.nodes[0], 1, Measure::Review).await;
    assert_eq!(
        acme.review(&hash).await["review"]["voided"][0]["feed"],
        "cato/1"
    );
    acme.vote(&hash).await;
    bolt.vote(&hash).await;
    let apply = format!("charter apply {hash}");
    acme.until(&apply, |it| {
        it["refused"] == "it would void acknowledged records"
    })
    .await;
    acme.run(&format!("{apply} --void-records"));
    all_adopt(&consortium.nodes, 2).await;
    decides(&consortium.nodes[1], 1, Measure::None).await;
}

#[tokio::test]
async fn a_feed_key_rotation_needs_no_file_between_companies() {
    let mut consortium = Consortium::start_governed(&MEMBERS, 3).await;
    let [acme, bolt, cato] = &Company::all::<3>(&consortium);
    let rotate = "key rotate --config node.toml";
    acme.prints(rotate, "interlock charter publish key-rotation.v2.toml");
    acme.adopt(
        &short_hash(&acme.run("charter publish key-rotation.v2.toml")),
        &[acme, bolt],
    )
    .await;
    acme.until(rotate, |it| it["step"] == "RESTART").await;
    consortium.nodes[0].restart().await;
    acme.until(rotate, |it| it["step"] == "RETIRE_FEED").await;
    acme.adopt(
        &short_hash(&acme.run("charter publish key-rotation.v3.toml")),
        &[bolt, cato],
    )
    .await;
    assert_eq!(acme.run(rotate)["step"], "DONE");
    all_adopt(&consortium.nodes, 3).await;
}

/// With two members, neither quorum is complete without bolt.
#[tokio::test]
async fn a_lost_governance_key_is_replaced_without_a_file_between_companies() {
    let consortium = Consortium::start_governed(&MEMBERS[..2], 2).await;
    let [acme] = &Company::all::<1>(&consortium);
    let bolt = Company::with_key(
        &consortium.nodes[1],
        &consortium.signing_key("recovery", "bolt"),
    );
    bolt.run("key generate --governance new");
    let hash = acme.propose(&format!(
        "--governance-key bolt={}",
        bolt.read("new/governance.pub")
    ));
    bolt.review(&hash).await;
    let sign = bolt.signing(&format!("{hash}.json"));
    bolt.attempt(&sign)
        .fails_with("the signature would not count");
    bolt.warns(&format!("{sign} --recovery"), "sign and vote twice");
    bolt.run(&format!(
        "charter sign {hash}.json --member bolt --key new/governance.key --out new.sig"
    ));
    bolt.prints(
        &format!("charter vote {hash}.json.sig"),
        "with its new governance key",
    );
    bolt.run("charter vote new.sig");
    acme.adopt(&hash, &[acme]).await;
    all_adopt(&consortium.nodes, 2).await;
}

/// Exchanges the charter and the request. Returns dune, and the fingerprint of its request.
fn ask_to_join(consortium: &Consortium, member: &Company) -> (Company, serde_json::Value) {
    let dune = Company::new("dune", consortium.path("newcomer"));
    member.run("charter export --out chain.json");
    dune.write("chain.json", &member.read("chain.json"));
    let asked = dune.run(&format!(
        "join chain.json --member dune --address {} --country CN --time-zone UTC",
        reserve_address()
    ));
    member.write("dune.join", &dune.read("dune/dune.join"));
    (dune, asked["fingerprint"].clone())
}

#[tokio::test]
async fn an_admission_needs_two_files() {
    let consortium = Consortium::start_governed(&MEMBERS, 3).await;
    let [acme, bolt, cato] = &Company::all::<3>(&consortium);
    let (dune, fingerprint) = ask_to_join(&consortium, acme);
    acme.run("charter propose --join dune.join --quota dune/1=7/1h --out quota.toml");
    assert_ne!(
        acme.run("charter review quota.toml")["joining"]["dune"],
        fingerprint
    );
    let key = consortium.enrol("dune").1;
    acme.run(&format!(
        "charter propose --join dune.join --add-feed dune/2={key} --out feed.toml"
    ));
    acme.prints(
        "charter review feed.toml",
        "dune's entry differs from any request",
    );
    let hash = acme.propose("--join dune.join");
    assert_eq!(
        bolt.review(&hash).await["joining"],
        json!({ "dune": fingerprint })
    );
    acme.adopt(&hash, &[acme, bolt, cato]).await;
    all_adopt(&consortium.nodes, 2).await;
    dune.until("join --dir dune", |it| it["step"] == "JOINED")
        .await;
    let mut node = Node::new("dune", consortium.path("newcomer/dune"), String::new());
    node.start();
    node.answers().await;
    dune.run("join --dir dune --wait 1m");
}

#[tokio::test]
async fn the_second_member_must_sign_its_own_admission() {
    let consortium = Consortium::start_governed(&["acme"], 1).await;
    let [acme] = &Company::all::<1>(&consortium);
    let (dune, _) = ask_to_join(&consortium, acme);
    let proposed = acme.warns(
        "charter propose --join dune.join --publish",
        "dune must sign too",
    );
    let hash = short_hash(&proposed);
    acme.vote(&hash).await;
    dune.write("v2.json", &acme.read(&format!("{hash}.json")));
    dune.run(
        "charter sign v2.json --member dune --key dune/governance/governance.key --out v2.sig",
    );
    acme.write("dune.sig", &dune.read("v2.sig"));
    acme.run("charter vote dune.sig");
    acme.prints(
        &format!("charter apply {hash}"),
        "interlock join --dir dune",
    );
}

#[tokio::test]
async fn a_fixed_quorum_does_not_prevent_a_request_to_join() {
    let consortium = Consortium::start_governed(&["acme"], 1).await;
    let [acme] = &Company::all::<1>(&consortium);
    acme.adopt(&acme.propose("--quorum 1"), &[acme]).await;
    ask_to_join(&consortium, acme);
    acme.attempt("charter propose --join dune.join --publish")
        .fails_with("quorum: expected");
    acme.propose("--join dune.join --quorum 2");
}
