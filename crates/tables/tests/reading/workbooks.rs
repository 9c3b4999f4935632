//! XLSX workbooks are read as people see them.

use std::io::{Cursor, Read as _, Write as _};

use interlock_tables::{Concern, HiddenRows, Options, Remedy};
use rust_xlsxwriter::{Format, Formula, Workbook, Worksheet, XlsxError};
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use crate::{A, B, read, refusal, try_read};

const HEADER: &[&str] = &["借据号", "身份证号", "结清日期"];

fn sheet(name: &str, rows: &[&[&str]]) -> Result<Worksheet, XlsxError> {
    let mut sheet = Worksheet::new();
    sheet
        .set_name(name)?
        .write_row_matrix(0, 0, rows.iter().map(|row| row.iter().copied()))?;
    Ok(sheet)
}

fn saved<const N: usize>(sheets: [Worksheet; N]) -> Result<Vec<u8>, XlsxError> {
    let mut book = Workbook::new();
    for sheet in sheets {
        book.push_worksheet(sheet);
    }
    book.save_to_buffer()
}

fn of_sheets(names: &[&str]) -> Options {
    Options {
        sheets: names.iter().map(|name| (*name).to_owned()).collect(),
        ..Options::default()
    }
}

/// A workbook in whose XML a text is replaced.
fn edited(workbook: &[u8], from: &str, to: &str) -> Result<Vec<u8>, Box<dyn std::error::Error>> {
    let mut parts = ZipArchive::new(Cursor::new(workbook))?;
    let mut copy = ZipWriter::new(Cursor::new(Vec::new()));
    let mut is_found = false;
    for index in 0..parts.len() {
        let mut part = parts.by_index(index)?;
        let mut xml = String::new();
        part.read_to_string(&mut xml)?;
        is_found |= xml.contains(from);
        copy.start_file(part.name()?, SimpleFileOptions::default())?;
        copy.write_all(xml.replace(from, to).as_bytes())?;
    }
    assert!(is_found, "{from}");
    Ok(copy.finish()?.into_inner())
}

#[test]
fn the_xml_of_other_programs_gives_the_same_rows() -> Result<(), Box<dyn std::error::Error>> {
    let mut loans = sheet("a", &[HEADER, &["", A], &["", B]])?;
    loans.write(1, 0, 70)?;
    loans.write(2, 0, Formula::new("=A2").set_result("70"))?;
    let workbook = saved([loans])?;

    for (from, to) in [
        ("<v>70</v>", "<v><![CDATA[70]]></v>"),
        ("<v>70</v>", "<v> 70 </v>"),
        ("uniqueCount=\"", "uniqueCount=\"99999999999999"),
    ] {
        let file = read(edited(&workbook, from, to)?);
        assert_eq!(file.data(), ["70 A", "70 B"], "{to}");
    }

    let unknown_error = edited(&workbook, "\"A2\"><v>70", "\"A2\" t=\"e\"><v>#PYTHON!")?;
    read(unknown_error).has_rows(&["1: (header)", "2! 借据号", "3: 70 B"]);
    Ok(())
}

#[test]
fn hidden_rows_count_only_on_request() -> Result<(), XlsxError> {
    let mut loans = sheet("R&D", &[HEADER, &["1", A], &["2", B]])?;
    loans.set_row_hidden(1)?;
    let bytes = saved([loans])?;
    let file = read(bytes.clone());
    assert!(
        !file
            .has_rows(&["1: (header)", "2: (hidden)", "3: 2 B"])
            .summary
            .gaps
            .is_empty()
    );
    let all = Options {
        hidden_rows: HiddenRows::Read,
        ..Options::default()
    };
    let file = try_read(bytes, &all).expect("a table");
    assert_eq!(
        (file.data(), file.summary.gaps.is_empty()),
        (vec!["1 A", "2 B"], true)
    );
    Ok(())
}

#[test]
fn merged_cells_hold_for_all_their_rows() -> Result<(), XlsxError> {
    let rows: [&[&str]; 4] = [&[], &["", "姓名", "身份证号"], &["1", "甲"], &["2"]];
    let mut loans = sheet("a", &rows)?;
    let plain = Format::new();
    loans
        .merge_range(0, 0, 1, 0, "借据号", &plain)?
        .merge_range(0, 1, 0, 2, "客户信息", &plain)?;
    loans.merge_range(2, 2, 5, 2, A, &plain)?;
    assert_eq!(read(saved([loans])?).data(), ["1 A", "2 A"]);
    Ok(())
}

#[test]
fn formats_and_formulas_are_read_as_they_are_shown() -> Result<(), XlsxError> {
    let mut loans = sheet("a", &[HEADER, &["", A], &["2", A], &["3", A], &["4", A]])?;
    let [code, day] = ["00000000", "d-mmm-yy"].map(|code| Format::new().set_num_format(code));
    loans
        .write_with_format(1, 0, 731, &code)?
        .write_with_format(1, 2, 0, &day)?;
    loans.write_with_format(2, 2, 1, &day)?;
    loans.write_with_format(3, 2, Formula::new("=D4").set_result("46027"), &day)?;
    loans.write_with_format(4, 2, Formula::new("=D5"), &day)?;
    let file = read(saved([loans])?);
    assert_eq!(file.data(), ["00000731 A", "2 A", "3 A to 2026-01-05"]);
    assert!(file.rows[4].starts_with("5! 结清日期: this formula has never been calculated"));

    let mut loans = sheet("a", &[HEADER, &["1", A]])?;
    loans
        .set_formula_result_default("")
        .write(1, 2, Formula::new("=D2"))?;
    read(saved([loans])?).has_rows(&["1: (header)", "2! 结清日期: this formula"]);
    Ok(())
}

#[test]
fn a_sheet_without_a_header_is_refused_until_it_is_chosen() -> Result<(), XlsxError> {
    let notes = sheet("notes", &[&["导出说明"], &["日期", "2026-01-05"]])?;
    let bytes = saved([
        notes,
        sheet("a", &[HEADER, &["1", A]])?,
        sheet("b", &[&["2", B]])?,
    ])?;
    let file = read(bytes.clone());
    file.has_rows(&[
        "1: (other_sheet)",
        "2: (other_sheet)",
        "1: (header)",
        "2: 1 A",
        "1! sheet \"b\"",
    ]);
    let with = |names: &[&str]| try_read(bytes.clone(), &of_sheets(names));
    let file = with(&["a", "b"]).expect("a table");
    assert_eq!(
        (file.data(), file.summary.gaps.is_empty()),
        (vec!["1 A", "2 B"], true)
    );
    assert!(!with(&["a"]).expect("a table").summary.gaps.is_empty());
    assert_eq!(
        with(&["c"]).expect_err("no such sheet").remedy,
        Some(Remedy::ChooseSheet)
    );
    Ok(())
}

#[test]
fn of_two_sheets_with_the_table_the_user_chooses() -> Result<(), XlsxError> {
    let book = |is_hidden| {
        let mut second = sheet("b", &[&["身份证号", "借据号"], &[B, "2"]])?;
        second.set_hidden(is_hidden);
        saved([
            sheet("template", &[HEADER])?,
            sheet("a", &[HEADER, &["1", A]])?,
            second,
        ])
    };
    assert!(refusal(book(false)?).contains("\"a\", \"b\" have it"));
    let both = try_read(book(false)?, &of_sheets(&["a", "b"])).expect("a table");
    assert_eq!(both.data(), ["1 A", "2 B"]);
    let visible = read(book(true)?);
    assert_eq!(
        (visible.data(), visible.summary.gaps.is_empty()),
        (vec!["1 A"], false)
    );
    Ok(())
}

#[test]
fn cells_beside_the_table_are_accounted_for() -> Result<(), XlsxError> {
    let with = |column| {
        let mut loans = sheet("a", &[HEADER, &["1", A]])?;
        loans.write(1, column, "结清")?;
        saved([loans])
    };
    let file = read(with(5)?);
    let concerns: Vec<_> = file
        .summary
        .concerns()
        .map(|(it, concern)| (&*it.title, concern))
        .collect();
    assert_eq!(concerns, [("column F", Concern::Status)]);
    assert!(refusal(with(16_383)?).starts_with("t:2: sheet \"a\": cell XFD2 is beyond"));
    Ok(())
}

#[test]
fn last_months_choice_of_a_sheet_finds_this_months() -> Result<(), XlsxError> {
    let months = |other: &str| {
        saved([
            sheet("12月明细", &[HEADER, &["1", A]])?,
            sheet(other, &[HEADER, &["2", B]])?,
        ])
    };
    let file = try_read(months("已核销")?, &of_sheets(&["11月明细"])).expect("a table");
    assert_eq!(file.data(), ["1 A"]);
    let error = try_read(months("10月明细")?, &of_sheets(&["11月明细"])).expect_err("two fit");
    assert_eq!(error.remedy, Some(Remedy::ChooseSheet));
    Ok(())
}
