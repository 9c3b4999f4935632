//! Whether the running loans of a list are shared or private.

use serde_json::Value;

use super::maps::{assert_shows, list, typed};
use super::{LIST, day, import, rows, with_counter};
use crate::support::governed::said;
use crate::support::node::Node;

fn is_shared(node: &Node, loan: &str) -> Value {
    said(&["loan", "show", loan, "--node", &node.api()])["loans"][0]["running"].clone()
}

#[tokio::test]
async fn a_new_current_loan_needs_an_answer_and_arrears_do_not() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let table = "loan,id_number,days_overdue,granted_at\nA,#1,0,@200\nB,#2,95,@200\n";
    let silent = import(acme, &format!("{LIST} @2"), table);
    assert_eq!(rows(&silent), (5, [1, 0, 0, 1]));
    for remedy in [
        ":2: nothing says",
        "--record-activity",
        "--keep-private",
        "running_loans",
    ] {
        assert!(silent.stderr.contains(remedy), "{silent:?}");
    }

    let private = format!("{LIST} @1 --keep-private");
    assert_eq!(rows(&import(acme, &private, table)), (0, [2, 0, 0, 0]));
    assert_eq!(is_shared(acme, "A"), false);
    let both = import(acme, &format!("{private} --record-activity"), table);
    assert_eq!(both.code, Some(2));
}

#[tokio::test]
async fn an_overdue_loan_that_stops_being_shared_is_no_repayment() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let table = "loan,id_number,days_overdue,granted_at\nA,#1,95,@200\n";
    let shared = import(acme, &format!("{LIST} @2 --record-activity"), table);
    assert_eq!(rows(&shared), (0, [1, 0, 0, 0]));

    let command = format!("{LIST} @2 --correction --keep-private");
    let private = import(acme, &command, table);
    assert_eq!(rows(&private), (0, [1, 0, 0, 0]));
    assert_eq!(private.json["repayments"], 0, "{private:?}");
}

#[tokio::test]
async fn a_map_remembers_the_answer_and_an_option_prevails() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let table = |loan| format!("loan,id_number,dpd,granted_at\n{loan},#1,0,{}\n", day(200));
    let first = typed(acme, &list(3, ""), &table("A"), "- 0 0 0 shared 1 y - y");
    assert_shows(
        &first,
        0,
        &["Should other lenders count", "Running loans Shared"],
    );

    for (loan, option) in [("B", ""), ("C", "--keep-private"), ("D", "--backfill")] {
        let command = list(2, &format!("--yes --map loans-map.toml {option}"));
        assert_shows(&typed(acme, &command, &table(loan), ""), 0, &["1 applied"]);
    }
    let shared = ["A", "B", "C"].map(|loan| is_shared(acme, loan));
    assert_eq!(shared, [true, true, false]);
}
