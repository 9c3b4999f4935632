//! Work that 2d1d4d7f began goes on under today's program: approvals, loans, imports, retries and the brake.

use std::collections::BTreeSet;
use std::path::Path;

use interlock_engine::ledger::{Column, Ledger as _, MetaKey};
use interlock_record::{Span, SubjectTag, Time};
use interlock_store::Store;
use serde_json::{Value, json};

use super::fixture::Released;
use super::releases::EXTENDED_2D1D4D7F;
use crate::eventually;
use crate::support::commands::cli;
use crate::support::node::Node;
use crate::support::stepped_clock::step;

/// The format version of a store without any feature.
const EMPTY_FORMAT: u32 = 2;
/// Every feature that 2d1d4d7f knows but an unfinished recall and membership of a cluster.
const SINGLE_NODE_FORMAT: u32 = 448;
/// Columns that have rows only while work is under way.
const TRANSIENT: [Column; 2] = [Column::Awaited, Column::Revisits];
/// Columns are only ever added at the end, and 2d1d4d7f has so many.
const RELEASED_COLUMNS: usize = 27;

/// The format version of a stopped node's store.
pub(super) fn store_format(data: &Path) -> u32 {
    let store = Store::open(data, [0; 8]).expect("the store opens");
    let row = store
        .get(Column::Meta, MetaKey::Format.bytes())
        .expect("the store is readable");
    u32::from_be_bytes(
        row.expect("a store has a format")
            .try_into()
            .expect("four bytes"),
    )
}

/// Whether a stopped node's store has this one of the numbers that add up to its format version.
pub(super) fn has_format_bit(data: &Path, bit: u32) -> bool {
    (store_format(data) - EMPTY_FORMAT) & bit != 0
}

/// Asserts that these two stores have the features and columns that the tests are meant to cover. Only bolt has a
/// second branch of its feed.
fn assert_coverage(coil: &Path, bolt: &Path) {
    assert_eq!(store_format(coil), SINGLE_NODE_FORMAT);
    let mut empty: BTreeSet<Column> = Column::ALL[..RELEASED_COLUMNS].iter().copied().collect();
    let mut undivided = BTreeSet::from([Column::Evidence, Column::Decisions]);
    for data in [coil, bolt] {
        let store = Store::open(data, [0; 8]).expect("the store opens");
        let visited = store.visit_all(|column, key, _| {
            empty.remove(&column);
            if key.len() > size_of::<SubjectTag>() {
                undivided.remove(&column);
            }
            true
        });
        visited.expect("the store is readable");
    }
    assert_eq!(undivided, BTreeSet::new(), "a subject has further rows");
    assert_eq!(empty, TRANSIENT.into());
}

#[track_caller]
pub(super) fn answer(node: &Node, token: &str, line: &str) -> Value {
    serde_json::from_str(&cli(node, token, &format!("-o json {line}")).expect(line)).expect(line)
}

#[track_caller]
pub(super) fn applied(node: &Node, id_number: &str) -> Value {
    answer(node, "", &format!("lookup --id-number {id_number}"))["decisions"][0]["apply"].clone()
}

/// Has the holder of this token approve the pending request whose measure is `measure`.
pub(super) fn approve(node: &Node, token: &str, measure: &str) -> Result<String, String> {
    let pending = answer(node, "", "review approvals");
    let mut requests = pending["approvals"].as_array().expect("a list").iter();
    let request = requests
        .find(|it| it["measure"] == measure)
        .expect("the request is pending");
    cli(
        node,
        token,
        &format!("review approve {} --by wang --why checked", request["id"]),
    )
}

/// Reports that a flagged loan was repaid, and waits until a peer has dropped its measure.
pub(super) async fn settle_loan(lender: &Node, peer: &Node, loan: &str, id_number: &str) {
    eventually("the peer applies a measure", async || {
        let measure = applied(peer, id_number);
        if measure == "NONE" {
            Err(measure.to_string())
        } else {
            Ok(())
        }
    })
    .await;
    let report = |day: &str| {
        let state = format!("--id-number {id_number} --status SETTLED --as-of {day}T00:00:00Z");
        answer(lender, "", &format!("loan report {loan} {state}"));
    };
    let show = || answer(lender, "", &format!("loan show {loan}"))["loans"][0].clone();
    report("2089-12-01");
    let before = show();
    assert_eq!(
        before["status"], "OVERDUE",
        "an older report changes nothing"
    );
    report("2089-12-31");
    // While a clock stands, new records are dated just after its time.
    for node in [lender, peer] {
        step(node, "2090-01-01T23:00:00Z")
            .await
            .expect("time passes");
    }
    let after = show();
    assert_eq!(after["flag"]["statement"], before["flag"]["statement"]);
    assert_ne!(before["flag"]["points"], 0, "{before}");
    assert_eq!(after["flag"]["points"], 0, "{after}");
    eventually("the peer announces no measure", async || {
        let found = answer(peer, "", &format!("lookup --id-number {id_number}"));
        let announced = &found["decisions"][0]["consortium"]["announced"];
        if announced == "NONE" {
            Ok(())
        } else {
            Err(found.to_string())
        }
    })
    .await;
}

#[test]
fn the_extended_data_covers_the_stores_features_and_columns() {
    let released = Released::unpack(&EXTENDED_2D1D4D7F);
    assert_coverage(&released.path("coil/data"), &released.path("bolt/data"));
}

#[tokio::test(flavor = "multi_thread")]
async fn work_that_the_released_program_began_goes_on() {
    go_on(&Released::unpack(&EXTENDED_2D1D4D7F)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "a repeated variant: runs in `scripts/test full`"]
async fn so_it_does_after_a_restore_of_its_backup() {
    let released = Released::unpack(&EXTENDED_2D1D4D7F);
    released.restore_coil();
    go_on(&released).await;
}

async fn go_on(released: &Released<'_>) {
    let nodes = released.start().await;
    let [acme, bolt, coil] = nodes.each_ref().map(|node| &node.node);
    // A restored node asks its peers in turn for activities, and time must pass between its requests.
    let mut now: Time = EXTENDED_2D1D4D7F.now.parse().expect("a time");
    eventually("coil lacks no content", async || {
        now = now.plus(Span::from_secs(10));
        for node in [acme, bolt, coil] {
            step(node, &now.to_string()).await.expect("time passes");
        }
        let missing = coil.status().await.missing_statements;
        if missing == 0 {
            Ok(())
        } else {
            Err(missing.to_string())
        }
    })
    .await;

    released.confirm_map("customers", &[]);
    released.confirm_map("loans", &[]);
    released.confirm_map("activity", &[("逾期天数", "ignore")]);
    maps_are_read_as_before(acme, coil);
    a_second_person_approves(released, coil);
    settle_loan(coil, acme, "K-1", "999999199001010040").await;

    let retry = "flag raise --reason OVERDUE --confidence 100 --applied-measure LOCK --severity CRITICAL \
        --id-number 999999199001010016 --case-ref L-1 --notice-ref N-1 --idempotency-key first";
    assert_eq!(answer(coil, "", retry)["repeated_request"], true);

    let braked = "999999199001010032";
    assert_eq!(applied(coil, braked), "REVIEW");
    answer(
        coil,
        "",
        "review brake let-through --yes --by li --why checked",
    );
    // The node applies the held measures in the steps after its answer.
    eventually("the held lock is applied", async || {
        let measure = applied(coil, braked);
        if measure == "LOCK" {
            Ok(())
        } else {
            Err(measure.to_string())
        }
    })
    .await;
}

/// With its map, each import finds its rows stored already. The repeated current report only queues its loan,
/// because the policy has activity rules that wait for a counter.
fn maps_are_read_as_before(acme: &Node, coil: &Node) {
    let loans =
        "loan import ../loans.csv --as-of 2089-12-20 --applied-measure FREEZE --record-activity";
    for (node, import, map, rows) in [
        (
            coil,
            "customers import ../customers.csv",
            "customers",
            [0, 4, 0],
        ),
        (coil, loans, "loans", [1, 1, 1]),
    ] {
        let found = answer(node, "", &format!("{import} --map ../{map}.map"));
        let [applied, unchanged, skipped] = rows;
        let total = applied + unchanged + skipped;
        let expected = json!({
            "total": total, "applied": applied, "unchanged": unchanged, "skipped": skipped, "refused": 0,
        });
        assert_eq!(found["rows"], expected, "{found}");
    }

    // This map tells the two running loans, which need a counter, from the one that has ended.
    let import = "activity import ../loans.csv --map ../activity.map";
    let message = cli(acme, "", import).expect_err("there is no counter");
    let counts = ["only through a counter", "it has ended"].map(|it| message.matches(it).count());
    assert_eq!(counts, [2, 1], "{message}");
}

fn a_second_person_approves(released: &Released<'_>, coil: &Node) {
    for name in ["li", "wang"] {
        answer(coil, "", &format!("token mark {name} --person {name}"));
    }
    for (id_number, before, requested) in [
        ("999999199001010104", "NONE", "LOCK"),
        ("999999199001010016", "LOCK", "REVIEW"),
    ] {
        let own = approve(coil, &released.token("li"), requested).expect_err("li asked for it");
        assert!(own.contains("OWN_REQUEST"), "{own}");
        assert_eq!(applied(coil, id_number), before);
        approve(coil, &released.token("wang"), requested).expect("wang is a second person");
        assert_eq!(applied(coil, id_number), requested);
    }
    assert_eq!(answer(coil, "", "review approvals")["total"], 0);
}
