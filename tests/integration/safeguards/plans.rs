//! What an approver learns from the plan of an import or its undo.

use interlock_wire::v1::{self, Measure};

use super::effects::{RAISE, approve, assert_has, moves};
use super::imports::LIST;
use super::methods::customer;
use super::{ANN, BOB, Office, STRICT};
use crate::importing::{day, person};

#[tokio::test]
async fn an_approver_sees_the_warnings_of_the_dry_run() {
    let office = Office::open(STRICT).await;
    for reference in ["C-1", "C-2"] {
        office
            .client("backend")
            .call(&customer(reference, ANN, ""))
            .await
            .expect("it is applied");
    }
    office.write(
        "customers.csv",
        &format!("reference,id_number\nC-1,{BOB}\n"),
    );
    let shown = office
        .shown(office.request("customers import customers.csv --remove-others --why monthly"));
    for effect in ["requested_effect", "effect"] {
        assert_has(
            &shown[effect].to_string(),
            &[
                "no earlier identity document is kept",
                "IMPORT_REMOVES_CUSTOMER",
            ],
        );
    }
}

#[tokio::test]
async fn a_loan_that_a_list_moves_to_another_borrower_is_pointed_out_and_audited_with_its_approver()
{
    let office = Office::open(STRICT).await;
    office.done("backend", &format!("loan report L-1 ANN --as-of {} --status OVERDUE --days-overdue 65 --applied-measure LOCK", day(5)));
    office.write_list(&format!("L-1,{BOB},68\n"));
    let correction = format!("{LIST} --correction");
    office.request(&correction);
    assert_has(
        &office.approve()["requested_effect"].to_string(),
        &["IMPORT_MOVES_LOAN"],
    );
    office.done("li", &correction);
    let trail = office.trail(BOB).await;
    assert!(
        trail
            .iter()
            .any(|it| *it == ["LOAN_CORRECTED", "李娜", "Wang"]),
        "{trail:?}"
    );
}

#[tokio::test]
async fn a_plan_that_was_hidden_from_the_importer_is_not_shown_as_harmless() {
    let mut office = Office::open(STRICT).await;
    let token =
        crate::support::tokens::create(office.acme(), "clerk", &["--role=flag", "--person=李娜"]);
    office.tokens.insert("li", token);
    office.write_list(&format!("L-1,{ANN},65\n"));
    office.request(LIST);
    assert_has(
        &office.at_terminal("review approvals", ""),
        &["effect when requested: unknown"],
    );
    office.approve();
    office.request(LIST);
    assert_eq!(
        office.approve()["requested_effect"]["measures"],
        moves("NONE", "FREEZE", 1)
    );
    office.done("li", LIST);
    assert_eq!(office.announced(ANN).await, Measure::Freeze);
}

#[tokio::test]
async fn a_repayment_and_new_arrears_of_one_borrower_do_not_stop_a_long_list() {
    let office = Office::open(STRICT).await;
    office.done("backend", &format!("loan report L-1 ANN --as-of {} --status OVERDUE --days-overdue 65 --applied-measure LOCK", day(5)));
    let current: Vec<_> = (0..1_000)
        .map(|it| format!("C-{it},{},0", person(it)))
        .collect();
    let list = format!("L-1,{ANN},0\nL-2,{ANN},65\n{}\n", current.join("\n"));
    office.write_list(&list);
    office.done(
        "wang",
        &format!("{} --effect none", approve(office.request(LIST))),
    );
    office.done("li", LIST);
    assert_eq!(office.announced(ANN).await, Measure::Freeze);
}

#[tokio::test]
async fn an_undo_of_several_pages_has_one_effect_everywhere() {
    let office = Office::open(STRICT).await;
    let rows: Vec<_> = (0..300)
        .map(|it| format!("L-{it},{},95", person(it / 2)))
        .collect();
    office.write_list(&rows.join("\n"));
    let undo = format!(
        "imports undo {} --why wrong",
        office.done("backend", LIST)["import"]
    );
    let planned = office.done("li", &format!("{undo} --dry-run"));
    let id = office.request(&undo);
    let (shown, done) = (office.shown(id), office.done("wang", &approve(id)));
    for effect in [
        &planned["effect"],
        &shown["requested_effect"],
        &shown["effect"],
        &done["effect"],
    ] {
        assert_eq!(
            (&effect["measures"], effect["partial"].as_bool()),
            (&moves("LOCK", "NONE", 150), Some(false))
        );
    }
}

#[tokio::test]
async fn the_dry_run_of_an_undo_has_the_warnings_of_its_request() {
    let office = Office::open(STRICT).await;
    office.write_list(&format!("L-1,{ANN},95\n"));
    let undo = format!(
        "imports undo {} --why wrong",
        office.done("backend", LIST)["import"]
    );
    let flag = &office.done("backend", "flag list")["flags"][0]["statement"];
    office.done(
        "backend",
        &format!("dispute open {}", flag.as_str().expect("it is an id")),
    );
    assert_has(
        &office.at_terminal(&format!("{undo} --dry-run"), ""),
        &["Warning: "],
    );
    let planned = office.done("li", &format!("{undo} --dry-run"));
    assert_eq!(
        planned["warnings"],
        office.shown(office.request(&undo))["effect"]["warnings"]
    );
}

#[tokio::test]
async fn a_node_that_cannot_sign_lists_an_undo_and_says_why_a_recall_has_no_preview() {
    let mut office = Office::open(STRICT).await;
    office.write_list(&format!("L-1,{ANN},65\n"));
    office.request(&format!(
        "imports undo {} --why wrong",
        office.done("backend", LIST)["import"]
    ));
    // After a start, a node signs nothing until a peer has answered.
    drop(office.consortium.nodes.pop());
    let acme = &mut office.consortium.nodes[0];
    acme.terminate().await;
    acme.start();
    acme.answers().await;
    assert_has(
        &office
            .run("backend", "flag protect BOB --by desk --why stolen")
            .stderr,
        &["NOT_SIGNING"],
    );
    assert_eq!(
        office.done("wang", "review approvals")["approvals"][0]["change"]["undo"]["items"],
        1
    );
    let planned = office.run("li", "flag recall --since 1d --cause ERROR --dry-run");
    assert_eq!(planned.code, Some(0));
    assert_has(&planned.stderr, &["effect: unknown", "NOT_SIGNING"]);
}

#[tokio::test]
async fn an_undo_that_has_to_wait_for_the_quota_is_approved_only_as_a_partial_count() {
    let office = Office::with_quota(STRICT, ",quota=5/1h").await;
    office.done("backend", &format!("loan report L-1 ANN --as-of {} --status OVERDUE --days-overdue 65 --applied-measure LOCK", day(5)));
    office.write_list(&format!("L-1,{ANN},95\n"));
    let id = office.request(&format!(
        "imports undo {} --why wrong",
        office.done("backend", LIST)["import"]
    ));
    for case in 1..=3 {
        office.done("backend", &format!("{RAISE} BOB --case-ref B-{case}"));
    }
    let exact = format!("{} --effect LOCK:NONE=1", approve(id));
    assert_has(
        &office.run("wang", &exact).stderr,
        &["--effect LOCK:NONE=1,partial"],
    );
    office.done("wang", &format!("{exact},partial"));
}

#[tokio::test]
async fn the_warnings_of_a_plan_are_limited_and_may_not_name_a_borrower() {
    let office = Office::open(STRICT).await;
    let start = async |why: String, count| {
        let request = v1::StartImportRequest {
            file: Some(v1::ImportFile {
                kind: v1::ImportKind::Loans.into(),
                digest: vec![1; 32],
                items: 1,
                ..Default::default()
            }),
            items_root: vec![2; 32],
            map_confirmed: true,
            warnings: vec![
                v1::EffectWarning {
                    why,
                    count: 1,
                    ..Default::default()
                };
                count
            ],
        };
        office.client("backend").call(&request).await
    };
    for (why, count) in [(format!("check {ANN} again"), 1), ("w".repeat(100), 400)] {
        let refused = start(why, count).await.expect_err("it is invalid");
        assert_has(&refused.to_string(), &["warnings", "at most 32 KiB"]);
    }
    start("w".repeat(100), 200).await.expect("it starts");
}

#[tokio::test]
async fn an_approved_list_sends_its_repayments_before_an_easing_that_must_wait() {
    let office = Office::with_quota(STRICT, ",quota=2/1h").await;
    for loan in ["L-1 BOB", "L-2 ANN"] {
        office.done("backend", &format!("loan report {loan} --as-of {} --status OVERDUE --days-overdue 95 --applied-measure LOCK", day(5)));
    }
    office.write_list(&format!("L-1,{BOB},65\nL-2,{ANN},0\n"));
    office.done("wang", &approve(office.request(LIST)));
    // Without room for his milder flag, Bob would lose his measure, which exceeds the approval.
    let stopped = office.run("li", LIST);
    assert_eq!(
        [office.announced(ANN).await, office.announced(BOB).await],
        [Measure::None, Measure::Lock],
        "{stopped:?}"
    );
}
