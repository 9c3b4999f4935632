//! The loans that 2d1d4d7f has stored have no history, and gain one from their flags.

use serde_json::{Value, json};

use super::continuing::answer;
use super::fixture::Released;
use super::releases::CORRECTIONS_2D1D4D7F;
use crate::eventually;
use crate::support::commands::cli;
use crate::support::node::Node;

/// It was reported 65 days overdue on the day of [`report`], and 5 days overdue later.
const IMPROVED: &str = "improved --passport USA-improved1";
/// It was corrected to 35 days on the day of [`report`], and then to 65 days.
const CORRECTED: &str = "corrected --id-number 11010519491231002X --passport USA-amended1";

fn report(loan: &str, days: u32) -> String {
    format!(
        "loan report {loan} --as-of 2089-12-02T00:00:00Z --status OVERDUE --days-overdue {days} --applied-measure LOCK"
    )
}

/// Waits until the borrower of [`IMPROVED`] has this worst severity now, and within two years.
async fn await_severities(node: &Node, expected: Value) {
    eventually("the attributes follow", async || {
        let found = answer(node, "", "lookup --attributes --passport USA-improved1");
        let attributes = &found["decisions"][0]["attributes"];
        let severities = json!([
            attributes["worst_severity"],
            attributes["overdue"][3]["worst_severity"]
        ]);
        (severities == expected)
            .then_some(())
            .ok_or_else(|| found.to_string())
    })
    .await;
}

#[tokio::test]
async fn a_loan_without_a_history_can_be_corrected() {
    let released = Released::unpack(&CORRECTIONS_2D1D4D7F);
    let mut acme = released.node("acme").node;
    acme.forced = true;
    acme.start();
    acme.answers().await;
    acme.signs().await;

    let retry = format!("{} --correction", report(CORRECTED, 35));
    let error = cli(&acme, "", &retry).expect_err("a later correction is stored");
    assert!(error.contains("has been corrected since"), "{error}");

    let repeated = answer(&acme, "", &report(IMPROVED, 65));
    assert_eq!(repeated["statements"], json!([]));
    await_severities(&acme, json!(["LOW", "HIGH"])).await;

    let correction = format!("{} --correction", report(IMPROVED, 35));
    assert_eq!(answer(&acme, "", &correction)["result"], "APPLIED");
    await_severities(&acme, json!(["LOW", "MEDIUM"])).await;
}
