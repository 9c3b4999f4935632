//! Today's program approves the changes that 0ac3781c left pending, and continues its imports and loan histories.
//!
//! A case's name is the loan's number, the reason of the request, and part of the borrower's passport number.

use serde_json::{Value, json};

use super::continuing::{answer, has_format_bit};
use super::data::{ask, compare_or_record};
use super::fixture::Released;
use super::releases::EXTENDED_0AC3781C;
use super::versioned_node::VersionedNode;
use crate::eventually;
use crate::support::commands::cli;
use crate::support::node::Node;
use crate::support::stepped_clock::step;

/// The part of a store's format version that stands for batched rows.
const BATCHED_ROWS: u32 = 1024;
const LOOKUP: &str = "lookup --attributes --allow-unknown-activity";
/// A command about a borrower, and a field of its answer.
type Query = (&'static str, &'static str);
const APPLY: Query = (LOOKUP, "/decisions/0/apply");
const BECAUSE: Query = (LOOKUP, "/decisions/0/because");
const WORST_ARREARS: Query = (LOOKUP, "/decisions/0/attributes/overdue/3/worst_severity");
const RECEIPT: Query = ("explain", "/borrower/reported_measure/measure");

/// Each pending request, and what coil answers before and after its approval. `counter_data` approves `uphold`.
const REQUESTS: [(&str, Query, [&str; 2]); 19] = [
    ("raise", APPLY, ["NONE", "REDUCE_LIMIT"]),
    ("withdraw", APPLY, ["REDUCE_LIMIT", "NONE"]),
    ("erase", APPLY, ["REDUCE_LIMIT", "NONE"]),
    ("cured", APPLY, ["REDUCE_LIMIT", "NONE"]),
    ("recall", APPLY, ["REDUCE_LIMIT", "NONE"]),
    ("dispute", APPLY, ["REDUCE_LIMIT", "REVIEW"]),
    ("resolve", APPLY, ["REVIEW", "NONE"]),
    ("receipt", RECEIPT, ["", "LOCK"]),
    ("release", APPLY, ["NONE", "REDUCE_LIMIT"]),
    ("report", APPLY, ["NONE", "REDUCE_LIMIT"]),
    ("backfill", WORST_ARREARS, ["", "CRITICAL"]),
    ("register", APPLY, ["LOCK", "REVIEW"]),
    ("brake", BECAUSE, ["WAITS", "REFUSED"]),
    ("remove", APPLY, ["REVIEW", "LOCK"]),
    ("refuse", BECAUSE, ["WAITS", "REFUSED"]),
    ("unrefuse", BECAUSE, ["REFUSED", "WAITS"]),
    ("override", APPLY, ["NONE", "LOCK"]),
    ("import", APPLY, ["NONE", "REDUCE_LIMIT"]),
    ("revert", APPLY, ["REDUCE_LIMIT", "NONE"]),
];
/// Likewise for the undo of a finished import, and the correction of a loan's past state.
const CORRECTIONS: [(&str, Query, [&str; 2]); 2] = [
    ("finished", APPLY, ["REDUCE_LIMIT", "REVIEW"]),
    ("history", WORST_ARREARS, ["CRITICAL", "HIGH"]),
];

/// The columns that the map of loans does not name.
const GUESSED_COLUMNS: [(&str, &str); 7] = [
    ("护照号", "passport"),
    ("贷款状态", "status"),
    ("逾期天数", "days_overdue"),
    ("逾期金额", "overdue_amount"),
    ("贷款余额", "balance"),
    ("放款日期", "granted_at"),
    ("客户经理", "ignore"),
];

/// Has wang approve li's requests.
pub(super) fn approve(released: &Released<'_>, coil: &Node, cases: &[&str]) {
    let pending = answer(coil, "", "review approvals");
    for case in cases {
        let mut requests = pending["approvals"].as_array().expect("a list").iter();
        let request = requests.find(|it| it["why"] == *case).expect(case);
        let line = format!("review approve {} --by wang --why {case}", request["id"]);
        answer(coil, &released.token("wang"), &line);
    }
}

pub(super) async fn wait_for_undo(coil: &Node, case: &str) {
    eventually("the undo finishes", async || {
        let import = import_of(coil, case);
        if import["state"] == "UNDONE" {
            Ok(())
        } else {
            Err(import.to_string())
        }
    })
    .await;
}

/// The latest import of a case's file.
fn import_of(coil: &Node, case: &str) -> Value {
    answer(coil, "", &format!("imports list --file ../{case}.csv"))["imports"][0].take()
}

#[tokio::test(flavor = "multi_thread")]
async fn stored_requests_are_approved_and_imports_continue() {
    let released = Released::unpack(&EXTENDED_0AC3781C);
    assert!(has_format_bit(&released.path("coil/data"), BATCHED_ROWS));
    let nodes = released.start().await;
    let listed = ask(&nodes[2], ["review approvals".to_owned()]).await;
    compare_or_record(&EXTENDED_0AC3781C, "approvals", &listed);
    finish_work(&released, &nodes).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "a repeated variant: runs in `scripts/test full`"]
async fn requests_and_imports_survive_a_restore() {
    let released = Released::unpack(&EXTENDED_0AC3781C);
    released.restore_coil();
    finish_work(&released, &released.start().await).await;
}

async fn finish_work(released: &Released<'_>, nodes: &[VersionedNode; 3]) {
    let coil = &nodes[2].node;
    let (li, backend) = (released.token("li"), released.token("backend"));
    assert_answers(coil, 0).await;

    let retry = "flag raise --reason OVERDUE --confidence 100 --applied-measure LOCK --severity CRITICAL \
        --passport USA-raise1 --case-ref raise --notice-ref N-1 --idempotency-key raise --why raise";
    let own = format!(
        "review approve {} --by li --why own",
        import_of(coil, "import")["approval"]
    );
    for (line, reason) in [(retry, "APPROVAL_PENDING"), (&own, "OWN_REQUEST")] {
        let error = cli(coil, &li, line).expect_err(line);
        assert!(error.contains(reason), "{error}");
    }
    approve(released, coil, &REQUESTS.map(|(case, ..)| case));
    assert_eq!(answer(coil, &li, retry)["repeated_request"], true);

    released.confirm_map("loans", &GUESSED_COLUMNS);
    released.confirm_map("customers", &[]);
    // An approval admits only the rows that the released program read with this map.
    for (case, rows) in [("import", [1, 0]), ("partial", [2, 16])] {
        let id = import_of(coil, case)["id"].take();
        let options = "--as-of 2089-12-20 --applied-measure LOCK --map ../loans.map";
        let done = answer(
            coil,
            &li,
            &format!("loan import ../{case}.csv {options} --why {case}"),
        );
        assert_eq!(
            json!([done["rows"]["applied"], done["rows"]["unchanged"]]),
            json!(rows)
        );
        let import = import_of(coil, case);
        assert_eq!(
            json!([import["id"], import["state"]]),
            json!([id, "FINISHED"])
        );
    }
    let plan = answer(
        coil,
        &backend,
        "customers import ../customers.csv --map ../customers.map --dry-run",
    );
    assert_eq!(
        plan["rows"]["unchanged"], 2,
        "only the removed customer is missing: {plan}"
    );
    answer(
        coil,
        &backend,
        &format!("imports undo {}", import_of(coil, "finished")["id"]),
    );
    let correction = "loan report history --passport USA-history1 --as-of 2089-01-31T00:00:00Z \
        --status OVERDUE --days-overdue 35 --applied-measure LOCK --correction";
    answer(coil, &backend, correction);
    wait_for_undo(coil, "revert").await;
    wait_for_undo(coil, "finished").await;

    for node in nodes {
        step(&node.node, "2090-01-01T08:00:00Z")
            .await
            .expect("time passes");
    }
    assert_answers(coil, 1).await;
    assert_eq!(
        answer(coil, "", "review approvals")["total"],
        1,
        "only `uphold` is left"
    );
    // These exit with code 1 if they find a difference.
    answer(coil, "", "audit --verify");
    answer(coil, "", "audit recompute");
}

async fn assert_answers(coil: &Node, stage: usize) {
    for (case, (command, field), expected) in REQUESTS.into_iter().chain(CORRECTIONS) {
        eventually(
            &format!("{case}: {field} is {:?}", expected[stage]),
            async || {
                let found = answer(coil, "", &format!("{command} --passport USA-{case}1"));
                let value = found
                    .pointer(field)
                    .and_then(Value::as_str)
                    .unwrap_or_default();
                if value == expected[stage] {
                    Ok(())
                } else {
                    Err(found.to_string())
                }
            },
        )
        .await;
    }
}
