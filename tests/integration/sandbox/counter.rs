//! The sandbox's counter.

use std::process::Output;

use serde_json::{Value, json};

use super::Sandbox;
use crate::support::commands::CONSENT;
use crate::support::node::program;

const RING: &str = "--id-number 999999199001010104 --device dev-ring";
const OWES: &str = "--id-number 999999199001010091";
const UNKNOWN: &str = "--id-number 999999199001010120";

async fn start() -> Sandbox {
    Sandbox::start(&["--listen", "127.0.0.1:0", "-o", "json"]).await
}

impl Sandbox {
    fn run(&self, words: &str) -> Output {
        let mut program = program();
        program.env(
            "INTERLOCK_NODE",
            self.facts()["socket"].as_str().expect("text"),
        );
        program
            .args(words.split(' '))
            .output()
            .expect("the program runs")
    }

    fn json(&self, words: &str) -> Value {
        parsed(&self.run(&format!("{words} -o json")))
    }

    #[track_caller]
    fn assert_prints(&self, words: &str, expected: &str) {
        let Output { stdout, stderr, .. } = self.run(words);
        let printed = String::from_utf8([stdout, stderr].concat()).expect("text");
        assert!(printed.contains(expected), "{words}: {printed}");
    }
}

fn parsed(output: &Output) -> Value {
    assert!(output.status.success(), "{output:?}");
    serde_json::from_slice(&output.stdout).expect("JSON")
}

fn assert_counter_failure(output: &Output) {
    assert!(
        !output.status.success() && output.stdout.is_empty(),
        "{output:?}"
    );
    assert!(
        String::from_utf8_lossy(&output.stderr).contains("COUNTER_UNAVAILABLE"),
        "{output:?}"
    );
}

#[tokio::test]
async fn a_ring_is_checked_explained_and_disputed() {
    let sandbox = start().await;
    let checked = sandbox.json(&format!(
        "activity check {RING} --phone +99900000099 --case-ref A {CONSENT}"
    ));
    assert_eq!(
        [&checked["apply"], &checked["decided_by"]],
        ["REVIEW", "device 1"]
    );
    let counts = |argument: &str| {
        let mut shared = checked["shared_identifiers"]
            .as_array()
            .expect("a list")
            .iter();
        shared
            .find(|it| it["argument"] == argument)
            .expect(argument)["windows"][3]["counts"]
            .clone()
    };
    let ring = json!({"people": 29, "lenders": 4, "defaulted": 8, "capped": false});
    assert_eq!([counts("device 1"), counts("phone 1")], [ring, Value::Null]);

    let explain = format!("explain {RING} {CONSENT}");
    assert_eq!(
        sandbox.json(&explain)["counter"]["last_check"]["measure"],
        "REVIEW"
    );
    sandbox.assert_prints(&explain, "other users of PHONE: fewer than 3");
    let notice = sandbox.json(&format!("{explain} --borrower"));
    assert_eq!(notice["last_check"]["shared_id_types"], json!(["DEVICE"]));

    sandbox.assert_prints(
        &format!("activity dispute --shared {RING}"),
        "1 identifier disputed",
    );
    crate::eventually("the dispute is listed", async || {
        let listed = sandbox.json("dispute list --own");
        (listed["disputes"][0]["shared_id_type"] == "DEVICE")
            .then_some(())
            .ok_or(listed.to_string())
    })
    .await;
    sandbox.assert_prints("dispute list --own", "use of DEVICE");
    sandbox.end().await;
}

#[tokio::test]
async fn unknown_counts_are_opt_in_and_never_zero() {
    let sandbox = start().await;
    let check =
        format!("activity check {UNKNOWN} --case-ref A --allow-unrecorded --attributes {CONSENT}");
    assert_counter_failure(&sandbox.run(&check));
    let checked = sandbox.json(&format!("{check} --allow-unknown-counts"));
    let fields = [
        "seen",
        "attributes",
        "counts_unknown",
        "complete",
        "recorded",
    ];
    assert_eq!(
        json!(fields.map(|it| &checked[it])),
        json!([null, null, true, false, false])
    );

    let lookup = format!("lookup --person {OWES} --attributes {CONSENT}");
    assert!(sandbox.json(&lookup)["person"]["attributes"].is_null());
    let lookup = format!("{lookup} --allow-unknown-activity");
    let attributes = &sandbox.json(&lookup)["person"]["attributes"];
    assert!(attributes["running_loans"].is_null() && attributes["activity_unknown"] == true);
    sandbox.assert_prints(&lookup, "running loans unknown");
    assert!(sandbox.json(&format!("explain {OWES} {CONSENT}"))["seen"].is_null());
    sandbox.assert_prints(
        &format!("explain {OWES} {CONSENT}"),
        "applications and loans are unknown",
    );
    sandbox.assert_prints(
        &format!("flag protect {OWES}"),
        "loans in this name: unknown",
    );

    let checked = sandbox.json(&format!(
        "activity check {OWES} --case-ref B --attributes {CONSENT}"
    ));
    assert_eq!(
        [
            &checked["seen"]["loans"],
            &checked["attributes"]["running_loans"]
        ],
        [3, 3]
    );
    let rules = checked["activities"].as_array().expect("a list");
    assert!(
        rules.iter().any(|it| it["measure"] == "REVIEW"),
        "{rules:?}"
    );
    sandbox.end().await;
}

#[tokio::test]
async fn a_drawdown_is_checked_once_the_customer_has_a_loan() {
    let sandbox = start().await;
    let check = format!("loan check L-1 {OWES} {CONSENT}");
    sandbox.assert_prints(&check, "NO_SUCH_ENTRY");
    sandbox.json(&format!(
        "activity record --kind GRANTED --case-ref L-1 {OWES}"
    ));
    sandbox.assert_prints(&check, "apply REVIEW");
    assert_counter_failure(&sandbox.run(&format!("loan check L-1 {UNKNOWN} {CONSENT}")));
    sandbox.end().await;
}
