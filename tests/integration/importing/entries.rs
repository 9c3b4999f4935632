//! Entries of the confirmation screen that raise no question, but that a person can change.

use std::fs;

use super::maps::{assert_shows, list, status, typed};
use super::{day, with_quota};

/// Sheet North has loan N-1 and the hidden N-2, South has S-1, and West has W-1. All are overdue.
const BRANCHES: &[u8] = include_bytes!("branches.xlsx");

#[tokio::test]
async fn sheets_and_hidden_rows_are_chosen_and_saved() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    fs::write(acme.path("list.xlsx"), BRANCHES).expect("the directory is writable");
    let command = list(2, "").replace("list.csv", "list.xlsx");
    let done = typed(acme, &command, "", "- 1 - 0 0 1 9 8 , 5 2,1,2 y - y");
    let as_of = format!("is read as of {}.", day(2));
    assert_shows(
        &done,
        0,
        &[
            &as_of,
            "Hidden rows 1 Skip them",
            "North, South",
            "Hidden rows Also read",
            "3 applied",
        ],
    );
    assert_eq!(status(acme, "N-2"), "OVERDUE");
    let again = typed(acme, &(command + "--map loans-map.toml"), "", "");
    assert_shows(&again, 0, &["0 applied + 3 unchanged + 2 skipped"]);
}

#[tokio::test]
async fn a_column_gets_its_own_unit_and_qualifiers() {
    let consortium = with_quota("500/1h").await;
    let table = "借据号,身份证号,逾期天数,逾期总额,贷款余额\nA,#1,95,1200,900000\n";
    let run = |keys| typed(&consortium.nodes[0], &list(1, ""), table, keys);
    let units = [
        "Like the other amounts",
        "Multiplied by 100",
        "with 120000.00 in arrears",
    ];
    assert_shows(&run("- 0 1 11 0 9999999999 100 - 1 n"), 6, &units);
    let entries = [
        "overdue_amount, total 5",
        "overdue_amount 5",
        "overdue_amount, interest 5",
    ];
    assert_shows(&run("- 0 1 4 qualifiers 0 4 qualifiers 1 n"), 6, &entries);
}

#[tokio::test]
async fn the_codes_that_a_renamed_column_inherits_are_shown() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let table = "借据号,身份证号,状态,逾期天数\nA,#1,结清,0\n";
    assert_shows(&typed(acme, &list(2, ""), table, "- 0 0 1 y - y"), 0, &[]);
    let renamed = table.replace("状态", "Kol");
    let done = typed(
        acme,
        &list(1, "--map loans-map.toml"),
        &renamed,
        "3 status n",
    );
    assert_shows(&done, 6, &["differs from its map", "Kol 结清 1"]);
}

#[tokio::test]
async fn a_caption_is_given_a_meaning_and_days_a_sign() {
    let consortium = with_quota("500/1h").await;
    let table = "Daftar penjamin\nloan,id_number,dpd\nA,#1,95\n";
    let done = typed(
        &consortium.nodes[0],
        &list(1, ""),
        table,
        "- 0 0 1 3 qualifiers 1 8 4 n",
    );
    assert_shows(
        &done,
        6,
        &["days_overdue, signed", "is flagged", "Line 3 is skipped"],
    );
}
