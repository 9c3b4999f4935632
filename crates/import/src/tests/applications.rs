//! The column `application` changes nothing else about a list of loans.

use super::drafts::{parsed, reports, scripted};
use super::source;
use crate::Map;

#[test]
fn no_application_cell_or_title_refuses_a_row_or_withholds_its_amounts() {
    let long = "7".repeat(600);
    for (titles, cells) in [
        ("application", "A-1"),
        ("application", "#REF!"),
        ("application", "1.23457E+17"),
        ("application", long.as_str()),
        ("application,Application", "A-1,A-2"),
        ("applications", "3"),
    ] {
        let text = format!(
            "loan,id_number,days_overdue,overdue_amount,{titles}\nA,ID,0,,{cells}\nB,ID,9,500,{cells}\n"
        );
        assert_eq!(
            reports(source(&text), &Map::default()),
            "A Current 0, B Overdue 9 50000",
            "{text}"
        );
    }
}

#[test]
fn the_application_column_needs_no_map() {
    let text = "loan,id_number,days_overdue,application\nA,ID,9,A-1\n";
    let list = scripted(text, &Map::default()).expect("a table");
    assert_eq!(list.states().count(), 1);
}

#[test]
fn a_confirmed_map_decides_what_the_application_column_holds() {
    let text = "No,KTP,Hari,application\nA,ID,9,X\nB,ID,0,#REF!\n";
    for (number, application, expected) in [
        ("loan", "ignore", "A Overdue 9, B Current 0"),
        ("loan", "application", "A Overdue 9, B Current 0"),
        ("ignore", "loan", "X Overdue 9, refused 3"),
    ] {
        let map = format!(
            "version = 2\nconfirmed = true\n[columns]\nNo = '{number}'\nKTP = 'id_number'\nHari = 'days_overdue'\napplication = '{application}'\n"
        );
        assert_eq!(reports(source(text), &parsed(&map)), expected, "{map}");
    }
}
