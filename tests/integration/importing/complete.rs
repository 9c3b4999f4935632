//! Nightly imports: complete lists, and the reports that need no preview.

use std::fmt::Write as _;

use serde_json::{Value, json};

use super::{counts, import, map_option, person, rows, with_counter};
use crate::counter::all_sent;
use crate::counter::losses::has_copied;
use crate::support::governed::CommandOutput;
use crate::support::node::Node;

const HEADER: &str = "loan,id_number,days_overdue,granted_at\n";
const MAP: &str = "complete_list = 'consumer'\napplied_measure = 'LOCK'\nrunning_loans = 'shared'\n\
    date_format = 'YMD'\n[columns]\nloan = 'loan'\nid_number = 'id_number'\n\
    days_overdue = 'days_overdue'\ngranted_at = 'granted_at'\nnotice_ref = 'notice_ref'";

/// Imports with only the file, the map and the date, and these further options.
fn nightly(node: &Node, days_ago: u32, options: &str, rows: &str) -> CommandOutput {
    let map = map_option(node, MAP);
    let command = format!("loan import --as-of @{days_ago} {map}{options}");
    import(node, &command, &format!("{HEADER}{rows}"))
}

fn totals(output: &CommandOutput) -> Value {
    let list = &output.json["list"];
    json!([list["absent"], list["overdue"], list["ended"]])
}

fn current_loans(numbers: std::ops::Range<usize>) -> String {
    let mut rows = String::new();
    for number in numbers {
        writeln!(rows, "L-{number},#{number},0,@300").expect("a string grows");
    }
    rows
}

#[tokio::test]
async fn a_map_makes_a_list_complete_and_its_absent_loans_end() {
    let consortium = with_counter().await;
    let node = &consortium.nodes[0];
    let rest = current_loans(5..9);
    let first = format!("L-1,#1,65,@300\n{}{rest}", current_loans(2..5));
    assert_eq!(rows(&nightly(node, 12, "", &first)), (0, [8, 0, 0, 0]));

    // A refused row and one without a number keep their loans.
    let second = format!("L-3,#3,many,@300\n,#4,0,@300\n{rest}");
    let absent = nightly(node, 11, "", &second);
    assert_eq!(totals(&absent), json!([2, 1, 0]), "{absent:?}");
    assert_eq!(absent.json["list"]["loans"][0]["loan"], "L-1");
    assert_eq!(absent.json["missing"], json!([]));

    let part = nightly(node, 3, " --complete-list no", &current_loans(5..6));
    assert_eq!(part.json["list"], Value::Null);

    let plan = nightly(node, 2, " --dry-run", &second);
    assert_eq!(totals(&plan), json!([0, 0, 1]), "{plan:?}");
    assert_eq!(plan.json["measures"]["fall"], 1);
    assert_eq!(totals(&nightly(node, 2, "", &second)), json!([0, 0, 2]));

    let loans = node.ask("loan show L-1 L-2 L-3 L-4").success();
    let running = (0..4).map(|index| &loans["loans"][index]["running"]);
    assert!(running.eq(&[false, false, true, true]), "{loans}");
    assert_eq!(loans["loans"][0]["absence"]["ended"], true);
}

#[tokio::test]
async fn a_list_that_was_imported_before_can_become_complete() {
    let consortium = with_counter().await;
    let node = &consortium.nodes[0];
    let book = current_loans(0..9);
    nightly(node, 3, " --complete-list no", &book).success();
    assert_eq!(nightly(node, 3, "", &book).success()["list"]["received"], 9);

    // A scheduler that retries must get the same alarm.
    for _ in 0..2 {
        let shrunk = nightly(node, 2, "", &current_loans(0..3));
        let unconfirmed = &shrunk.json["list"]["unconfirmed"];
        assert_eq!((shrunk.code, unconfirmed), (Some(1), &json!(6)));
    }
    assert_eq!(totals(&nightly(node, 1, "", &book)), json!([0, 0, 0]));
}

#[tokio::test]
async fn a_loan_that_has_ended_or_belongs_to_another_list_is_not_missing() {
    let consortium = with_counter().await;
    let node = &consortium.nodes[0];
    let rest = current_loans(2..4);
    nightly(node, 12, " --complete-list cards", "L-0,#0,65,@300\n").success();
    nightly(node, 12, "", &format!("L-1,#1,95,@300\n{rest}")).success();
    for days_ago in [11, 3, 2] {
        assert_eq!(
            nightly(node, days_ago, "", &rest).success()["missing"],
            json!([])
        );
    }

    // The borrower is locked elsewhere, but the return of a loan is no echo.
    node.ask(&format!(
        "review override --id-number {} --measure LOCK --until 1d --by li --why test",
        person(1)
    ))
    .success();
    let measure =
        || node.ask("loan show L-1").success()["loans"][0]["flag"]["applied_measure"].clone();
    assert_eq!(measure(), "REDUCE_LIMIT");
    nightly(node, 1, "", &format!("L-1,#1,106,@300\n{rest}")).success();
    assert_eq!(measure(), "LOCK");
}

#[tokio::test]
async fn rows_without_a_preview_pass_the_same_guards() {
    let consortium = with_counter().await;
    let node = &consortium.nodes[0];
    has_copied(node).await;
    let rest = current_loans(3..1_500);
    let first = format!("L-1,#1,65,@300\nL-2,#2,0,@300\n{rest}");
    nightly(node, 3, "", &first).success();
    all_sent(node).await;

    // L-1 has caught up, L-2 would move to another person, and L-0 is new.
    let second = format!("L-0,#0,0,@300\nL-1,#1,0,@300\nL-2,#2000,0,@300\n{rest}");
    let plan = nightly(node, 2, " --dry-run", &second);
    let result = nightly(node, 2, "", &second);
    for output in [&plan, &result] {
        assert_eq!(rows(output).1, [1_499, 0, 0, 1], "{output:?}");
        assert_eq!(counts(output, ["repayments", "others"]), [1, 1_498]);
    }
    assert_eq!(totals(&result), json!([0, 0, 0]));

    // The import had started before L-2 was previewed.
    let imports = node.ask("imports list").success();
    assert_eq!(imports["imports"][0]["file"]["items"], 1_500, "{imports}");
}

#[tokio::test]
async fn monthly_and_past_lists_need_no_preview_of_their_punctual_loans() {
    let consortium = with_counter().await;
    let node = &consortium.nodes[0];
    let rest = current_loans(3..1_200);
    nightly(node, 40, "", &format!("L-2,#2,0,@300\n{rest}")).success();

    // L-2 would move to another person, and L-1 is in arrears.
    let list = format!("L-1,#1,65,@300\nL-2,#2000,0,@300\n{rest}");
    for (days_ago, options) in [(10, ""), (70, " --backfill")] {
        let plan = nightly(node, days_ago, &format!("{options} --dry-run"), &list);
        let result = nightly(node, days_ago, options, &list);
        assert_eq!(rows(&plan).1, [1_198, 0, 0, 1], "{plan:?}");
        assert_eq!(rows(&result).1, rows(&plan).1, "{result:?}");

        // The import had started before L-2 was previewed.
        let imports = node.ask("imports list").success();
        assert_eq!(imports["imports"][0]["file"]["items"], 1_199, "{imports}");

        // A second run previews every row, and still recognises the import.
        let again = nightly(node, days_ago, options, &list);
        assert_eq!(rows(&again).1, [0, 1_198, 0, 1], "{again:?}");
        assert_eq!(
            node.ask("imports list").success()["imports"],
            imports["imports"]
        );
    }
}

#[tokio::test]
async fn a_list_under_a_wrong_name_strands_no_loan_silently_and_can_be_undone() {
    let consortium = with_counter().await;
    let node = &consortium.nodes[0];
    let (cards, consumer) = (current_loans(0..4), current_loans(4..30));
    nightly(node, 13, " --complete-list cards", &cards).success();
    nightly(node, 13, "", &consumer).success();

    let mistake = nightly(node, 12, "", &format!("{}{consumer}", current_loans(1..4)));
    let warning = &mistake.json["list"]["diagnostics"][0];
    assert_eq!(
        (mistake.code, &warning["code"]),
        (Some(1), &json!("LIST_ABANDONED")),
        "{mistake:?}"
    );

    let undo = format!(
        "imports undo {} --yes --why mistake",
        mistake.json["import"]
    );
    node.ask(&undo).success();
    assert_eq!(totals(&nightly(node, 11, "", &consumer)), json!([0, 0, 0]));
}
