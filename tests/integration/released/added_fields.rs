//! Today's program uses the fields that 4a2fdde6 added to maps, loans and pending answers.

use super::continuing::answer;
use super::fixture::Released;
use super::pending_changes::approve;
use super::releases::EXTENDED_4A2FDDE6;
use crate::support::node::Node;
use crate::support::stepped_clock::step;

/// The measure that coil announces for a case's borrower.
fn announced(coil: &Node, case: &str) -> serde_json::Value {
    let mut found = answer(coil, "", &format!("lookup --passport USA-{case}1"));
    found["decisions"][0]["consortium"]["announced"].take()
}

#[tokio::test(flavor = "multi_thread")]
async fn work_continues_with_the_added_fields() {
    let released = Released::unpack(&EXTENDED_4A2FDDE6);
    let nodes = released.start().await;
    let coil = &nodes[2].node;
    let backend = released.token("backend");

    // The next night's list gives the same borrower and amount, and one more day.
    let import = "loan import ../cents.csv --as-of 2089-12-31 --applied-measure LOCK \
        --record-activity --map ../cents.map";
    assert_eq!(answer(coil, &backend, import)["rows"]["applied"], 1);
    let loan = &answer(coil, "", "loan show cents")["loans"][0];
    assert_eq!(loan["days_overdue"], 71);
    assert_eq!(loan["history"][1]["overdue_amount"], "5250.00");

    // The pending answer has the ground NOT_MINE, so its approval also withdraws the loan's flag.
    assert_eq!(announced(coil, "ringA"), "REDUCE_LIMIT");
    approve(&released, coil, &["ringA"]);
    assert_eq!(announced(coil, "ringA"), "NONE");

    // After a dispute that was upheld as REPAID, new arrears count.
    for node in &nodes {
        let stepped = step(&node.node, "2090-05-01T00:00:00Z").await;
        stepped.expect("the clock moves");
    }
    assert_eq!(announced(coil, "paidup"), "NONE");
    let report = "loan report paidup --passport USA-paidup1 --as-of 2090-05-01T00:00:00Z \
        --status OVERDUE --days-overdue 95 --applied-measure LOCK";
    answer(coil, &backend, report);
    assert_eq!(announced(coil, "paidup"), "REDUCE_LIMIT");
}
