//! Today's program continues the consortium of 42095e34, whose charter names a counter with history.
//!
//! A case's name is the number of the application or loan, and part of the borrower's passport number.

use std::fs;
use std::path::Path;

use super::continuing::{answer, has_format_bit};
use super::counter::{Counter, DUMP, has_drained};
use super::data::{Answers, compare_or_record};
use super::fixture::Released;
use super::pending_changes::approve;
use super::releases::EXTENDED_42095E34;
use super::versioned_node::VersionedNode;
use crate::eventually;
use crate::support::commands::cli;
use crate::support::node::{Node, PROGRAM};

/// The part of a store's format version that stands for packed loan states.
const PACKED_LOANS: u32 = 2048;
/// Each case's running loans at the counter, before and after coil continues its work.
const LOANS: [(&str, [u32; 2]); 9] = [
    ("stacker", [2, 2]),
    ("moved", [1, 1]),
    ("running", [1, 1]),
    ("erased", [0, 0]),
    ("unsent", [0, 1]),
    ("repaid", [1, 0]),
    ("nightly", [1, 0]),
    ("disputed", [1, 0]),
    ("disowned", [1, 0]),
];

#[tokio::test(flavor = "multi_thread")]
async fn a_draft_is_adopted_with_its_stored_votes() {
    let released = Released::unpack(&EXTENDED_42095E34);
    let hash = fs::read_to_string(released.path("draft.hash")).expect("the fixture has it");
    let mut coil = released.node("coil");
    coil.start();
    coil.node.answers().await;
    assert_eq!(coil.run(&["charter", "apply", hash.trim()])["holds"], true);
    assert_eq!(coil.run(&["charter", "show"])["hash"], hash.trim());
}

mod ci {
    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn work_continues_and_the_nodes_restore_a_lost_counter() {
        super::continue_work().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "a repeated variant: runs in `scripts/test full`"]
async fn work_continues_after_a_restore() {
    let released = Released::unpack(&EXTENDED_42095E34);
    released.restore_coil();
    let _counter = Counter::start(&released, Path::new(PROGRAM), EXTENDED_42095E34.now).await;
    let [_, bolt, coil] = &released.start().await;
    coil.run(&["store", "acknowledge", "--why", "restored"]);
    has_drained(coil).await;
    uphold_disputes(&released, &coil.node).await;
    report_loans(&released, &coil.node);
    has_drained(coil).await;
    await_loans(bolt, 1).await;
}

async fn continue_work() {
    let release = &EXTENDED_42095E34;
    let released = &Released::unpack(release);
    assert!(has_format_bit(&released.path("coil/data"), PACKED_LOANS));
    let [acme, bolt, coil] = &mut released.start().await;
    // Until coil is back, the database stays as the released program left it.
    coil.node.terminate().await;
    let counter = Counter::start(released, Path::new(PROGRAM), release.now).await;
    has_drained(acme).await;
    has_drained(bolt).await;
    let reports = ["stacker", "ringA", "disputed"]
        .map(|case| (format!("counter report {case}"), counter.report(acme, case)));
    compare_or_record(release, "counter", &Answers::from(reports));
    await_loans(bolt, 0).await;

    coil.start();
    coil.connected().await;
    has_drained(coil).await;
    uphold_disputes(released, &coil.node).await;
    report_loans(released, &coil.node);
    has_drained(coil).await;
    await_loans(bolt, 1).await;
    repeat_check(&coil.node).await;

    // An empty database is filled from the nodes' copies, most of which the released program has stored.
    drop(counter);
    fs::remove_file(released.path(DUMP)).expect("the fixture has it");
    let _counter = Counter::start(released, Path::new(PROGRAM), release.now).await;
    await_loans(acme, 1).await;
    // These exit with code 1 if they find a difference.
    answer(&coil.node, "", "audit --verify");
    answer(&coil.node, "", "audit recompute");
}

/// Approves the pending answer to one dispute, and answers the other.
async fn uphold_disputes(released: &Released<'_>, coil: &Node) {
    let id = eventually("coil lists the open dispute", async || {
        let list = answer(coil, "", "dispute list");
        let mut disputes = list["disputes"].as_array().expect("a list").iter();
        let id = disputes
            .find(|it| it["case_ref"] == "disputed")
            .and_then(|it| it["flag"].as_str());
        id.map(str::to_owned).ok_or_else(|| list.to_string())
    })
    .await;
    approve(released, coil, &["disowned"]);
    answer(
        coil,
        &released.token("backend"),
        &format!("dispute resolve {id} --outcome UPHELD"),
    );
}

/// Imports the next night's list with the confirmed map, which coil requires, and reports the erased loan again.
fn report_loans(released: &Released<'_>, coil: &Node) {
    let backend = released.token("backend");
    let options = "--applied-measure LOCK --record-activity --map ../loans.map";
    let import = |day: &str| {
        answer(
            coil,
            &backend,
            &format!("loan import ../nightly.csv --as-of {day} {options}"),
        )
    };
    assert_eq!(import("2089-12-29")["rows"]["unchanged"], 1);
    coil.edit("../nightly.csv", "offen,69", "getilgt,0");
    assert_eq!(import("2089-12-30")["rows"]["applied"], 1);

    let report = "loan report erased --passport USA-erased1 --as-of 2089-12-30T00:00:00Z \
        --status CURRENT --record-activity --granted-at 2089-06-01T00:00:00Z";
    answer(coil, &backend, report);
}

/// The stacker is still questioned, and the new check is stored beside the earlier one.
async fn repeat_check(coil: &Node) {
    let check = answer(
        coil,
        "",
        "activity check --passport USA-stacker1 --case-ref stacker",
    );
    assert_eq!(check["apply"], "REVIEW", "{check}");
    eventually("both checks are stored", async || {
        let rows = cli(coil, "", "export checks")?;
        if rows.matches(r#""stacker","REVIEW""#).count() == 2 {
            Ok(())
        } else {
            Err(rows)
        }
    })
    .await;
}

async fn await_loans(lender: &VersionedNode, stage: usize) {
    for (case, loans) in LOANS {
        let check = format!(
            "activity check --passport USA-{case}1 --case-ref A-{case} --allow-unknown-counts"
        );
        eventually(
            &format!("{case} has {} running loans", loans[stage]),
            async || {
                let found = lender.run(&check.split(' ').collect::<Vec<_>>());
                let is_right = found["complete"] == true && found["seen"]["loans"] == loans[stage];
                if is_right {
                    Ok(())
                } else {
                    Err(found.to_string())
                }
            },
        )
        .await;
    }
}
