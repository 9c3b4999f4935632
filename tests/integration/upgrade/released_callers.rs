//! The released command line, clients and example backends call an upgraded cluster.
//!
//! They check fields that only tell them that a node is new enough. A comment names each at a call that
//! fails without it.

use std::process::Command;

use interlock_test_support::process::run;
use serde_json::{Value, json};

use super::deployment::Deployment;
use crate::support::commands::CONSENT;

/// Builds and runs the released Python and Java clients.
const CLIENTS: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../tests/released/bec0c64f/clients/run"
);
const DOCUMENT: &str = "--id-number 999999199001010075";
/// With several identifiers, the command line has no fallback for a node that cannot filter by them.
const BORROWER: &str = "--id-number 999999199001010075 --device tablet-1";

/// Creates a token for the clients.
pub(super) fn create_token(deployment: &Deployment) -> String {
    let line = "token create --name loans --backend --role lookup,apply,flag,watch";
    let created = deployment.ask_released("a", line).success();
    created["text"].as_str().expect("a token").to_owned()
}

pub(super) fn assert_clients_work(deployment: &Deployment, token: &str) {
    let (_, address) = deployment.balancer.as_ref().expect("there is a cluster");
    for caller in ["python", "java", "python-example", "java-example"] {
        let mut command = Command::new(CLIENTS);
        command.arg(caller);
        command.env("INTERLOCK_NODE", format!("https://{address}"));
        command.env("INTERLOCK_CA", deployment.node("a").home.join("api.crt"));
        command.env("INTERLOCK_TOKEN", token);
        command.env("INTERLOCK_POSTGRES", deployment.postgres.url("postgres"));
        run(&mut command).unwrap_or_else(|error| panic!("{error}"));
    }
}

pub(super) fn assert_commands_work(deployment: &Deployment) {
    let ask = |line: &str| deployment.ask_released("a", line).success();

    let checked = ask(&format!(
        "activity check {BORROWER} {CONSENT} --case-ref CLI-A"
    ));
    assert_eq!(
        json!([
            checked["apply"],
            checked["complete"],
            checked["seen"]["lenders"]
        ]),
        json!(["NONE", true, 1])
    );

    // `reads_details`
    let reported = ask(&format!(
        "loan report CLI-L {BORROWER} --as-of 1d --status OVERDUE --days-overdue 65 \
         --applied-measure FREEZE --notice-ref N-1 --record-activity --granted-at 90d --balance 1000"
    ));
    assert_eq!(reported["after"], "REVIEW");
    let loan = &ask("loan show CLI-L")["loans"][0];
    assert_eq!(loan["history"][0]["balance"], "1000.00");

    // `filtered_by_borrower`, of the look-up log. One line has the only look-up of this identifier.
    let device = "--device tablet-1 --device tablet-2";
    assert_eq!(ask(&format!("audit lookup-log {device}"))["apply"], "NONE");

    // `filtered_by_borrower`, of flags
    let flags = ask(&format!("flag get {BORROWER}"));
    let flag = &only(&flags["flags"])["statement"];
    assert_eq!(*flag, loan["flag"]["statement"]);

    // `audited`
    ask(&format!(
        "proof export {DOCUMENT} {CONSENT} --out decision.proof"
    ));
    let verdict = ask("proof verify decision.proof");
    assert_eq!(
        json!([verdict["verified"], verdict["announced"]]),
        json!([true, "REVIEW"])
    );

    // `filtered_by_borrower`, of manual actions
    ask(&format!(
        "review override {BORROWER} --measure NONE --until 30d --by li.na --why mistake"
    ));
    let actions = ask(&format!("review local {BORROWER}"));
    assert_eq!(
        only(&only(&actions["subjects"])["acts"])["kind"],
        "OVERRIDE"
    );

    // `knows_filters`, of the review queue and of disputes
    assert_eq!(ask("review list --customers")["items"], json!([]));
    let id = flag.as_str().expect("an id");
    // The echoed `ground`, here and below
    ask(&format!(
        "dispute open {id} --ground REPAID --by li.na --why receipt"
    ));
    let disputes = ask("dispute list --reason OVERDUE");
    assert_eq!(only(&disputes["disputes"])["flag"], id);
    ask(&format!(
        "activity dispute {DOCUMENT} --kind APPLIED --ground NOT_MINE"
    ));

    for node in &deployment.consortium.nodes {
        let status = deployment.ask_released(&node.name, "node status").success();
        assert_eq!(status["member"], node.member);
    }
}

#[track_caller]
fn only(list: &Value) -> &Value {
    match list.as_array().map(Vec::as_slice) {
        Some([item]) => item,
        _ => panic!("expected one item: {list}"),
    }
}
