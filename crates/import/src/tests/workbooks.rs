//! A workbook's formats and date system change nothing that its cells mean.

use std::io::{Cursor, Read as _, Write as _};

use rust_xlsxwriter::{Format, Workbook};

use super::{ID, loan_list, workbook_source};
use crate::loans::LoanList;
use crate::{Error, Map};

/// A list with one loan, whose last cell has this title, number and format.
fn workbook(titles: &[&str], (number, format): (f64, &str)) -> Vec<u8> {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    let last = u16::try_from(titles.len() - 1).expect("a few columns");
    let format = Format::new().set_num_format(format);
    sheet
        .write_row(0, 0, titles.iter().copied())
        .and_then(|it| it.write_row(1, 0, ["A", ID, "95"]))
        .and_then(|it| it.write_number_with_format(1, last, number, &format))
        .expect("the cells fit");
    workbook.save_to_buffer().expect("it is written")
}

fn read(bytes: Vec<u8>) -> Result<LoanList, Error> {
    loan_list(workbook_source(bytes), &Map::default())
}

#[test]
fn a_format_that_shows_ten_thousands_changes_no_amount() {
    let titles = ["借据号", "身份证号", "逾期天数", "逾期金额"];
    for format in ["General", r"0\.0000", r"0\.0,", "#,##0,", "000-000"] {
        let list = read(workbook(&titles, (350_000.0, format))).expect(format);
        let loan = list.states().next().expect("it is read");
        assert_eq!(loan.amounts.overdue, Some(35_000_000), "{format}");
    }
}

#[test]
fn a_unit_beside_such_a_format_stops_the_import() {
    let titles = ["借据号", "身份证号", "逾期天数", "逾期金额(万元)"];
    let Err(error) = read(workbook(&titles, (352_000.0, r"0\.0,"))) else {
        panic!("the amount is 10,000 times too large");
    };
    let text = error.to_string();
    assert!(
        text.contains(r"0\.0,") && text.contains("逾期金额"),
        "{text}"
    );
}

#[test]
fn a_date_without_a_format_follows_the_workbooks_date_system() {
    // 26 February 2026, which is 95 days before the list's date.
    const IN_1900_SYSTEM: f64 = 46_079.0;
    let titles = ["loan", "id_number", "overdue_since"];
    let usual = workbook(&titles, (IN_1900_SYSTEM, "General"));
    let other = in_1904_system(workbook(&titles, (IN_1900_SYSTEM - 1_462.0, "General")));

    for bytes in [usual, other] {
        let list = read(bytes).expect("a table");
        assert_eq!(list.states().next().map(|it| it.days_overdue), Some(95));
    }
}

fn in_1904_system(bytes: Vec<u8>) -> Vec<u8> {
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).expect("an archive");
    let mut copy = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for index in 0..archive.len() {
        let mut file = archive.by_index(index).expect("it is listed");
        let mut text = String::new();
        file.read_to_string(&mut text).expect("it is XML");

        let text = text.replace("<workbookPr ", r#"<workbookPr date1904="1" "#);
        let name = file.name().expect("a name").to_string();
        copy.start_file(name, zip::write::SimpleFileOptions::default())
            .expect("memory does not fail");
        copy.write_all(text.as_bytes())
            .expect("memory does not fail");
    }
    copy.finish().expect("memory does not fail").into_inner()
}
