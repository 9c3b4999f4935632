//! `Table::read`, for commands that take only rows of data.

use interlock_tables::{Column, Table};
use rust_xlsxwriter::{ExcelDateTime, Format, Workbook, Worksheet, XlsxError};

const COLUMNS: [Column; 4] = [
    Column {
        name: "time",
        titles: &["时间", "date"],
        is_required: true,
    },
    Column {
        name: "subject",
        titles: &["借款人"],
        is_required: true,
    },
    Column {
        name: "reason",
        titles: &["原因"],
        is_required: false,
    },
    Column {
        name: "confidence",
        titles: &[],
        is_required: false,
    },
];

/// The rows as `line: cells`, or what is wrong.
fn rows(text: &str) -> Result<Vec<String>, String> {
    let mut table = Table::read("t.csv", text.as_bytes().to_vec(), &COLUMNS)
        .map_err(|error| error.to_string())?;
    let mut rows = Vec::new();
    while let Some(row) = table.next_row().map_err(|error| error.to_string())? {
        let cells: Result<Vec<_>, _> = (0..3).map(|column| row.text(column)).collect();
        let cells = cells.map_err(|message| format!("{}: {message}", row.line))?;
        let cells: Vec<String> = cells.into_iter().map(Option::unwrap_or_default).collect();
        rows.push(format!("{}: {}", row.line, cells.join("|")));
    }
    Ok(rows)
}

#[test]
fn one_table_is_read_alike_however_it_was_laid_out() {
    for text in [
        "time,subject,reason\n1,a,x\n2,b,\n",
        "Time;Subject;REASON\r\n1;a;x\r\n2;b;\r\n",
        "subject\treason\ttime\na\tx\t1\nb\t\t2",
        "时间,借款人,原因\n1,a,x\n2,b,",
        "\"time\",other,\"subject\",reason\n1,,\"a\",x\n2,7,b,",
        "date,subject,reason,,\n1,a,x,,\n2,b,,,\n",
    ] {
        assert_eq!(
            rows(text),
            Ok(vec!["2: 1|a|x".to_owned(), "3: 2|b|".to_owned()]),
            "{text}"
        );
    }
}

#[test]
fn titles_empty_rows_and_totals_are_no_rows() {
    let text = "Late payers of March,,\n\n,,\ntime,subject,reason\n\n1,a,x\n,,\n2,b,\n合计：2,,\n,Total 2,\n,,\n";
    assert_eq!(
        rows(text),
        Ok(vec!["6: 1|a|x".to_owned(), "8: 2|b|".to_owned()])
    );
    // Somebody may have that name.
    assert_eq!(
        rows("time,subject\n1,Total\n"),
        Ok(vec!["2: 1|Total|".to_owned()])
    );
}

#[test]
fn what_would_be_read_wrongly_is_named() {
    for (text, expected) in [
        (
            "",
            "t.csv:1: expected a header with time, subject; \"time\" is missing",
        ),
        (
            "a\nb,subject\n1,x\n",
            "t.csv:2: expected a header with time, subject; \"time\" is missing",
        ),
        (
            "time,subject,Resaon\n",
            "t.csv:1: column \"Resaon\": did you mean \"reason\"?",
        ),
        (
            "time,time,subject\n",
            "t.csv:1: expected one column \"time\", got [\"time\", \"time\"]",
        ),
        (
            "time,subject\n1,a\n2\n",
            "t.csv:3: expected 2 fields as in the header, got 1",
        ),
        (
            "time,subject\n1,a,b\n",
            "t.csv:2: expected 2 fields as in the header, got 3",
        ),
        (
            "time,subject\n1,1.10101E+17\n",
            "2: subject: a spreadsheet has rounded this number",
        ),
        (
            "time,subject\n1,#N/A\n",
            "2: subject: a spreadsheet shows an error",
        ),
        (
            "time,subject\n1,\"a\nb\"\n",
            "2: subject: expected one line",
        ),
        (
            "date,时间,subject\n",
            "t.csv:1: expected one column \"time\", got [\"时间\", \"date\"]",
        ),
    ] {
        let error = rows(text).expect_err(text);
        assert!(error.starts_with(expected), "{text}: {error}");
    }
}

proptest::proptest! {
    #[test]
    fn any_text_gives_rows_of_lines_that_it_has(text in "([a-c \"';,\t\r\n]|time|subject){0,40}") {
        let lines = text.matches(['\r', '\n']).count() + 1;
        for row in rows(&format!("time,subject\n{text}")).unwrap_or_default() {
            let (line, _) = row.split_once(':').expect("a line and its cells");
            let line: usize = line.parse().expect("a number");
            proptest::prop_assert!((2..=lines + 1).contains(&line), "{line}");
        }
    }
}

/// A workbook as a risk department saves it: a title, real dates, numbers as numbers and as text.
fn workbook(subject: impl Fn(&mut Worksheet, u32) -> Result<(), XlsxError>) -> Vec<u8> {
    let mut book = Workbook::new();
    let mut write = || -> Result<Vec<u8>, XlsxError> {
        let sheet = book.add_worksheet();
        sheet.write(0, 0, "逾期客户 2026年3月")?;
        for (column, title) in (0..).zip(["原因", "借款人", "时间", "Confidence"]) {
            sheet.write(2, column, title)?;
        }
        let day = Format::new().set_num_format("yyyy/m/d");
        for row in [3, 5] {
            sheet.write(row, 0, "x")?;
            subject(sheet, row)?;
            let date = ExcelDateTime::from_ymd(2026, 3, 5)?;
            sheet.write_with_format(row, 2, &date, &day)?;
            sheet.write(row, 3, 90)?;
        }
        book.add_worksheet().set_hidden(true).write(0, 0, "notes")?;
        book.save_to_buffer()
    };
    write().expect("a workbook")
}

#[test]
fn a_workbook_is_read_as_the_table_that_it_shows() {
    let bytes = workbook(|sheet, row| match row {
        // A telephone number that was typed as a number, and as text.
        3 => sheet.write(row, 1, 13_800_138_001_u64).map(|_| ()),
        _ => sheet.write(row, 1, "13800138001").map(|_| ()),
    });
    let mut table = Table::read("t.xlsx", bytes, &COLUMNS).expect("a table");
    for line in [4, 6] {
        let row = table.next_row().expect("it is right").expect("a row");
        assert_eq!(row.line, line);
        assert_eq!(row.text(1), Ok(Some("13800138001".to_owned())));
        assert_eq!(row.text(2), Ok(Some("x".to_owned())));
        assert_eq!(row.text(0), Ok(Some("2026-03-05T00:00:00.000".to_owned())));
        assert_eq!(row.text(3), Ok(Some("90".to_owned())));
    }
    assert!(table.next_row().expect("it is right").is_none());
}

#[test]
fn a_number_that_a_workbook_has_rounded_is_never_guessed() {
    let bytes = workbook(|sheet, row| sheet.write(row, 1, 110_105_194_912_310_020_f64).map(|_| ()));
    let mut table = Table::read("t.xlsx", bytes, &COLUMNS).expect("a table");
    let row = table.next_row().expect("it is right").expect("a row");
    let error = row.text(1).expect_err("it is rounded");
    assert!(
        error
            .to_string()
            .contains("a spreadsheet has rounded this number"),
        "{error}"
    );
}
