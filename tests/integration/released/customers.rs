//! A customer, an override and an idempotency key that c1959f6 has stored by a single identifier each.

use super::fixture::Released;
use super::releases::UNFINISHED_C1959F6;
use crate::support::commands::json;
use crate::support::node::Node;

/// The customer C-1 has this number, and a phone with an override.
const ID: &str = "--id-number 11010519491231002X";
const CUSTOMER: &str = "--customer C-1";
const AUDITED: &str = "--by li --why checked";

/// Asserts that the look-up, the explanation and the notice all have this measure.
#[track_caller]
fn assert_applies(node: &Node, who: &str, measure: &str) {
    for (command, field) in [
        ("lookup --person", "/person/apply"),
        ("explain", "/decision/apply"),
        ("explain --borrower", "/measure"),
    ] {
        let found = json(node, &format!("{command} {who}"));
        assert_eq!(found.pointer(field), Some(&measure.into()), "{found}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stored_override_covers_the_whole_customer() {
    let released = Released::unpack(&UNFINISHED_C1959F6);
    let nodes = released.start().await;
    let acme = &nodes[0].node;

    let retry = "flag raise --reason OVERDUE --severity HIGH --confidence 100 --applied-measure LOCK \
        --device dev-7 --idempotency-key k";
    assert_eq!(json(acme, retry)["repeated_request"], true);

    assert_applies(acme, ID, "LOCK");
    let milder = "--measure REVIEW --until 2090-01-01T00:00:00Z";
    json(acme, &format!("review override {ID} {milder} {AUDITED}"));
    assert_applies(acme, CUSTOMER, "REVIEW");
    json(acme, &format!("review lift override {CUSTOMER} {AUDITED}"));
    assert_applies(acme, ID, "NONE");

    let imported = json(acme, "customers import ../customers.csv");
    assert_eq!(imported["unchanged"], 1, "{imported}");
}
