//! Every call gives the same answer about a person, whatever identifiers and peppers are involved.

mod charter_review;
mod countries;
mod other_people;
mod people;
mod registering;
mod requests;
mod rotation;
mod scorecard;

use interlock_wire::v1::{self, Measure};
use serde_json::Value;

use crate::eventually;
use crate::privacy::documented;
use crate::support::calls::Watching;
use crate::support::consortium::{Consortium, POLICY};
use crate::support::governed::{CommandOutput, said, say, word};
use crate::support::node::Node;

const NUMBER: &str = "11010519491231002X";
const ID: &str = "--id-number 11010519491231002X";
const OTHER_ID: &str = "--id-number 932682198501010017";
const PHONE: &str = "--phone 13912345678";
const FLAG: &str =
    "flag raise --reason OVERDUE --severity HIGH --confidence 100 --applied-measure LOCK";
/// A customer with [`ID`] and [`PHONE`].
const CUSTOMER: &str = "C-1,,11010519491231002X,13912345678";

pub(crate) fn policy() -> String {
    POLICY.replacen("version = 1", "version = 2", 1)
        + "[cure.REPAID]\nreasons = [\"OVERDUE\"]\nscope = \"own\"\npercent = 0\n"
}

/// Two lenders, of which the first caps the group `good` at OBSERVE.
pub(crate) fn found(policy: &str) -> Consortium {
    let consortium = Consortium::found_governed_with(&["acme", "bolt"], policy, |_| String::new());
    consortium.nodes[0].edit(
        "node.toml",
        "[api]\n",
        "[local.groups]\ngood = \"OBSERVE\"\n[api]\n",
    );
    consortium
}

/// Turns four eyes off at the first lender, so that an action that eases a measure never gives way.
fn with_one_reviewer(consortium: Consortium) -> Consortium {
    consortium.nodes[0].set("local.strict_four_eyes", false);
    consortium
}

/// Runs a command whose words are in `parts`, separated by spaces.
fn attempt(node: &Node, parts: &[&str]) -> CommandOutput {
    let api = node.api();
    let line = documented(&parts.join(" "));
    let words = line.split_whitespace();
    say(&words.chain(["--node", &api]).collect::<Vec<_>>())
}

#[track_caller]
fn cli(node: &Node, parts: &[&str]) -> Value {
    attempt(node, parts).success()
}

fn register(node: &Node, rows: &str) -> Value {
    let path = node.path("customers.csv");
    std::fs::write(&path, format!("reference,group,id_number,phone\n{rows}\n")).expect("writable");
    said(&["customers", "import", word(&path), "--node", &node.api()])
}

/// Both lenders flag an identifier, and the lock comes into force at the first.
async fn lock(consortium: &Consortium, who: &str) {
    for node in &consortium.nodes {
        cli(node, &[FLAG, who, "--case-ref L-1"]);
    }
    eventually("the lock is in force", async || {
        let found = cli(&consortium.nodes[0], &["explain", who]);
        (found["decision"]["consortium"]["effective"] == "LOCK")
            .then_some(())
            .ok_or_else(|| found.to_string())
    })
    .await;
}

/// Asserts that the look-up, the explanation and the notice all have this measure.
#[track_caller]
fn assert_applies(node: &Node, who: &str, measure: &str) {
    assert_eq!(
        cli(node, &["lookup --person", who])["person"]["apply"],
        measure,
        "look-up {who}"
    );
    assert_eq!(
        cli(node, &["explain", who])["decision"]["apply"],
        measure,
        "explanation {who}"
    );
    assert_eq!(
        cli(node, &["explain --borrower", who])["measure"],
        measure,
        "notice {who}"
    );
}

#[track_caller]
fn set_override(node: &Node, who: &str, measure: &str) {
    let done = cli(
        node,
        &[
            "review override --until 1d --by li --why test",
            who,
            "--measure",
            measure,
        ],
    );
    assert_eq!(done["decision"]["apply"], measure);
}

#[track_caller]
fn lift(node: &Node, who: &str) {
    cli(node, &["review lift override --by li --why test", who]);
}

/// The option that names the tag which a look-up returns.
fn by_tag(node: &Node, who: &str) -> String {
    format!(
        "--tag {}",
        cli(node, &["lookup", who])["decisions"][0]["subject"]
            .as_str()
            .expect("a tag")
    )
}

fn length(list: &Value) -> usize {
    list.as_array().expect("a list").len()
}

fn id_number() -> v1::Subject {
    interlock_client::identifier(interlock_client::IdType::IdNumber, NUMBER)
}

/// Watches what to enforce for these subjects, or else for all customers. Also returns the state.
async fn watch(node: &Node, subjects: Vec<v1::Subject>) -> (Watching, Vec<Measure>) {
    let changes = vec![v1::DecisionChange::Applied.into()];
    let request = v1::WatchDecisionsRequest {
        customers: subjects.is_empty(),
        subjects,
        changes,
        ..Default::default()
    };
    let (watching, state, _) = node.watch_with_state(request).await;
    (
        watching,
        state.iter().map(v1::SubjectDecision::apply).collect(),
    )
}

/// Reads the customer stream until it gives a customer this measure.
async fn streams(watching: &mut Watching, reference: &str, measure: Measure) {
    let is_expected =
        |it: &v1::CustomerDecision| it.reference == reference && it.apply() == measure;
    while !watching.event().await.customers.iter().any(is_expected) {}
}
