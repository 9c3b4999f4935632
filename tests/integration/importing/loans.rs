//! The plans and remarks of loan lists.

use serde_json::{Value, json};

use super::{LIST, POLICY, counts, day, import, moves, rows, with_quota};
use crate::support::consortium::{Consortium, run};
use crate::support::governed::{said, word};
use crate::support::node::Node;

#[tokio::test]
async fn a_monthly_list_is_planned_applied_and_leaves_missing_loans_alone() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let header = "loan,id_number,status,days_overdue\n";
    let first = format!(
        "{header}A,#1,OVERDUE,95\nB,#2,OVERDUE,95\nC,#3,OVERDUE,95\nD,#3,OVERDUE,95\nE,#4,OVERDUE,95\n"
    );
    let plan = import(acme, &format!("{LIST} @31 --dry-run"), &first);
    assert_eq!(
        (rows(&plan), moves(&plan)),
        ((0, [5, 0, 0, 0]), [&json!(4), &json!(0)])
    );
    assert_eq!(
        rows(&import(acme, &format!("{LIST} @31"), &first)),
        (0, [5, 0, 0, 0])
    );
    assert_eq!(
        rows(&import(acme, &format!("{LIST} @31"), &first)),
        (0, [0, 5, 0, 0])
    );

    let second = format!(
        "{header}A,#1,SETTLED,\nC,#3,OVERDUE,125\nD,#5,OVERDUE,125\nG,#7,OVERDUE,95\nE,#4,SOLD,\nF,#6,SETTLED,0\n合计\n"
    );
    let done = import(acme, &format!("{LIST} @2"), &second);
    assert_eq!(
        (rows(&done), moves(&done)),
        ((5, [5, 0, 1, 1]), [&json!(1), &json!(1)])
    );
    let sent = ["repayments", "changes", "renewals", "others"].map(|name| &done.json[name]);
    assert_eq!(
        (json!(sent), &done.json["missing"]),
        (json!([1, 1, 1, 2]), &json!(["B"]))
    );
    for warning in [":4: ", ":7: warning: it is repaid, but"] {
        assert!(done.stderr.contains(warning), "{done:?}");
    }
    assert_eq!(
        said(&["loan", "show", "B", "--node", &acme.api()])["loans"][0]["status"],
        "OVERDUE"
    );
    let third = import(
        acme,
        &format!("{LIST} @1 --dry-run"),
        &format!("{header}C,#3,OVERDUE,126\n"),
    );
    assert_eq!(
        third.json["missing"],
        json!(["B", "D", "G"]),
        "neither the repaid nor the sold loan"
    );
    assert_eq!(
        rows(&import(
            acme,
            &format!("{LIST} @20"),
            &format!("{header}A,#1,OVERDUE,99\n")
        )),
        (0, [0, 0, 1, 0])
    );
}

#[tokio::test]
async fn a_correction_counts_the_former_borrower_and_names_the_loans_that_it_drops() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    import(
        acme,
        &format!("{LIST} @2"),
        "loan,id_number,days_overdue\nA,#1,95\nB,#2,95\n",
    );
    let done = import(
        acme,
        &format!("{LIST} @2 --correction"),
        "loan,id_number,days_overdue\nA,#3,95\n",
    );
    assert_eq!(
        (moves(&done), &done.json["missing"]),
        ([&json!(1), &json!(1)], &json!(["B"]))
    );
}

/// Acme, whose node exempts arrears below 100, and a second member that does not run.
async fn with_minimum() -> Consortium {
    let consortium = Consortium::found_with(&["acme", "bolt"], POLICY);
    consortium.nodes[0].set("loans.min_overdue_amount", 100);
    consortium.run(1).await
}

fn shown(node: &Node, loan: &str) -> Value {
    said(&["loan", "show", loan, "--node", &node.api()])["loans"][0].clone()
}

#[tokio::test]
async fn amounts_and_buyers_are_sent_and_never_cost_a_row() {
    let consortium = with_minimum().await;
    let acme = &consortium.nodes[0];
    let before =
        "loan,id_number,days_overdue\nA,#1,95\nB,#2,95\nC,#3,95\nD,#4,95\nE,#5,95\nF,#6,95\n";
    import(acme, &format!("{LIST} @31"), before);
    let list = "loan,id_number,days_overdue,balance,overdue_amount,arrears,buyer\n\
        A,#1,125,900,15,,\nB,#2,125,12500.5,8200,,\nC,#3,125,900,0,400,\n\
        D,#4,125,,,,bolt\nE,#5,125,,,,Collector\nF,#6,125,,,,#6\n";
    for option in [" --dry-run", ""] {
        let done = import(acme, &format!("{LIST} @1{option}"), list);
        assert_eq!(
            (rows(&done), moves(&done)),
            ((0, [6, 0, 0, 0]), [&json!(0), &json!(2)])
        );
        let names = ["exempt", "sold", "renewals", "others", "repayments"];
        assert_eq!(counts(&done, names), [1, 1, 2, 2, 0]);
        for warning in [
            ":2: warning: not flagged: the overdue amount is below",
            ":6: warning: the flag stays in force, because the buyer is not",
            ":7: warning: its amounts and buyer are not sent",
        ] {
            assert!(done.stderr.contains(warning), "{done:?}");
        }
    }
    let state = &shown(acme, "B")["history"][1];
    assert_eq!(
        [&state["balance"], &state["overdue_amount"]],
        ["12500.50", "8200.00"]
    );
    assert_eq!(
        rows(&import(acme, &format!("{LIST} @1"), list)),
        (0, [0, 6, 0, 0])
    );
    let sale = import(
        acme,
        &format!("{LIST} @0"),
        "loan,id_number,status\nA,#1,SOLD\n",
    );
    assert_eq!(counts(&sale, ["exempt", "others"]), [0, 1]);
}

#[tokio::test]
async fn a_list_that_was_imported_without_amounts_can_be_imported_again() {
    let consortium = with_minimum().await;
    let (acme, command) = (&consortium.nodes[0], format!("{LIST} @1"));
    import(
        acme,
        &command,
        "loan,id_number,status,days_overdue\nA,#1,,95\nB,#2,,95\nC,#3,SOLD,\n",
    );
    let list = "loan,id_number,status,days_overdue,overdue_amount,buyer\n\
        A,#1,,95,15,\nB,#2,,95,8200,\nC,#3,SOLD,,,bolt\n";
    let again = import(acme, &command, list);
    assert_eq!(rows(&again), (0, [0, 3, 0, 0]));
    assert!(
        again
            .stderr
            .contains("--correction replaces it (also line 4)"),
        "{again:?}"
    );
    let other_days = import(acme, &command, &list.replace("95,8200", "96,8200"));
    assert_eq!(rows(&other_days), (5, [0, 2, 0, 1]));
    let corrected = import(acme, &format!("{command} --correction"), list);
    assert_eq!(
        (rows(&corrected).0, moves(&corrected)),
        (0, [&json!(0), &json!(1)])
    );
}

#[tokio::test]
async fn an_earlier_list_says_that_it_adds_history() {
    let consortium = with_minimum().await;
    let acme = &consortium.nodes[0];
    import(
        acme,
        &format!("{LIST} @1"),
        "loan,id_number,status\nA,#1,SETTLED\n",
    );
    let list = "loan,id_number,days_overdue\nA,#1,95\n";
    for option in [" --dry-run", ""] {
        let done = import(acme, &format!("{LIST} @31{option}"), list);
        assert_eq!(
            (rows(&done), counts(&done, ["changes", "others"])),
            ((0, [1, 0, 0, 0]), [0, 1])
        );
        assert!(
            done.stderr.contains("added to the loan's history"),
            "{done:?}"
        );
    }
    assert_eq!(
        rows(&import(acme, &format!("{LIST} @31"), list)),
        (0, [0, 0, 1, 0])
    );
}

#[tokio::test]
async fn every_batch_of_a_long_list_is_sent_once() {
    let consortium = with_quota("500/1h").await;
    let lines: Vec<_> = (0..2_500)
        .map(|it| format!("L-{it},1391234{it:04},CURRENT"))
        .collect();
    let list = format!("loan,phone,status\n{}\n", lines.join("\n"));
    for expected in [[2_500, 0, 0, 0], [0, 2_500, 0, 0]] {
        assert_eq!(
            rows(&import(&consortium.nodes[0], &format!("{LIST} @2"), &list)),
            (0, expected)
        );
    }
}

#[tokio::test]
async fn lists_that_are_resent_after_a_restore_match_what_peers_have_returned() {
    let mut consortium = Consortium::found_with(&["acme", "bolt"], POLICY)
        .run(2)
        .await;
    let acme = &consortium.nodes[0];
    let (backup, data) = (acme.path("backup"), acme.path("data"));
    run(&[
        "store",
        "backup",
        "--node",
        &acme.api(),
        "--out",
        word(&backup),
    ]);
    let (earlier, later) = (format!("{LIST} {}", day(31)), format!("{LIST} {}", day(2)));
    let first = "loan,id_number,days_overdue\nA,#1,95\nB,#2,95\nC,#3,95\n";
    let second = "loan,id_number,status,days_overdue\nA,#1,SETTLED,0\nC,#3,,124\n";
    import(acme, &earlier, first);
    import(acme, &later, second);
    consortium.agreed().await;
    let acme = &mut consortium.nodes[0];
    acme.terminate().await;
    std::fs::remove_dir_all(&data).expect("the test made it");
    run(&[
        "store",
        "restore",
        "--backup",
        word(&backup),
        "--data",
        word(&data),
    ]);
    acme.start();
    acme.answers().await;
    acme.signs().await;

    let plan = import(acme, &format!("{later} --dry-run"), second);
    assert_eq!(plan.json["missing"], json!([]));
    assert!(
        plan.stderr
            .contains("lacks the loan numbers of some of your flags (1)"),
        "{plan:?}"
    );
    import(acme, &earlier, first);
    let done = import(acme, &later, second);
    assert_eq!(
        counts(&done, ["repayments", "still_flagged", "others"]),
        [1, 1, 0]
    );
    assert_eq!(done.json["missing"], json!(["B"]));
    assert!(!done.stderr.contains("matches no flag"), "{done:?}");
}

#[tokio::test]
async fn mistakes_that_no_single_row_shows_are_named() {
    let consortium = with_minimum().await;
    let acme = &consortium.nodes[0];
    import(
        acme,
        &format!("{LIST} @31"),
        "loan,id_number,days_overdue\n00401,#1,95\n402,#2,95\n",
    );
    let plan = |rows: &str| {
        let list = format!("loan,id_number,days_overdue,arrears,notice_ref\n{rows}\n");
        import(acme, &format!("{LIST} @1 --dry-run"), &list)
    };
    let many: Vec<_> = (0..8).map(|it| format!("L-{it},#3,95,,N-1")).collect();
    for (list, code, message) in [
        (
            "401,#1,0,,",
            3,
            "loan 401 is flagged as 00401, so a spreadsheet",
        ),
        ("0402,#2,125,,N-1", 3, "loan 0402 is flagged as 402"),
        (
            "A,#3,95,8400.00,N-1\nB,#4,95,3.50,N-1",
            0,
            "arrears: this column is only checked",
        ),
        ("00401,#1,0,,#1", 0, "notice_ref"),
        (&many.join("\n"), 0, "8 or more loans"),
    ] {
        let done = plan(list);
        assert_eq!(done.code, Some(code), "{done:?}");
        assert!(done.stderr.contains(message), "{done:?}");
    }
    let undated = "loan,id_number,days_overdue,granted_at\n00401,#1,0,soon\nNEW,#3,0,soon\n";
    let done = import(
        acme,
        &format!("{LIST} @1 --dry-run --record-activity"),
        undated,
    );
    assert_eq!(
        (rows(&done), counts(&done, ["repayments"])),
        ((5, [1, 0, 0, 1]), [1])
    );
    for distinct in ["401,#3,95,,N-1", "401,#1,95,,N-1\n00401,#1,125,,N-1"] {
        assert_eq!(plan(distinct).code, Some(0), "{distinct}");
    }
}
