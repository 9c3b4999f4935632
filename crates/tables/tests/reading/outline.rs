//! Outlines of files whose header is not understood, and lowered limits.

use std::io::{Cursor, Write as _};

use interlock_tables::{Limits, Options, Outline};
use rust_xlsxwriter::Workbook;

use super::{COLUMNS, try_read};

/// Each column as `title=read_as samples`, and whether the table could be opened.
fn outline(text: &str, options: &Options) -> (Vec<String>, bool) {
    let outline = Outline::open("t", Cursor::new(text.to_owned()), &COLUMNS, options);
    let outline = outline.expect("a text file");
    let columns = outline.sheets[0].columns.iter().map(|column| {
        format!(
            "{}={} {}",
            column.title,
            column.read_as.unwrap_or("?"),
            column.samples.join("|")
        )
    });
    (columns.collect(), outline.table.is_ok())
}

#[test]
fn an_outline_names_columns_so_that_options_can_correct_them() {
    let text = "Monthly list\nno;x;x\nL1;a;1\nL2;a;2\n";
    let (columns, is_open) = outline(text, &Options::default());
    assert_eq!(
        columns,
        ["no=? L1|L2", "x (column B)=? a", "x (column C)=? 1|2"]
    );
    assert!(!is_open);
    let titles = vec![("x (column C)".to_owned(), "loan".to_owned())];
    let (columns, is_open) = outline(
        text,
        &Options {
            titles,
            ..Options::default()
        },
    );
    assert_eq!(
        (columns[2].as_str(), is_open),
        ("x (column C)=loan 1|2", true)
    );
    let (columns, is_open) = outline("loan,loan\n1,2\n", &Options::default());
    assert_eq!(
        columns,
        ["loan (column A)=loan 1", "loan (column B)=loan 2"]
    );
    assert!(!is_open);
}

#[test]
fn lowered_limits_hold_after_unpacking() {
    let limits = Limits {
        unpacked_bytes: 1 << 20,
        workbook_cells: 100,
        ..Limits::default()
    };
    let refusal = |bytes: Vec<u8>| {
        let read = try_read(
            bytes,
            &Options {
                limits,
                ..Options::default()
            },
        );
        read.expect_err("too large").error.cause.to_string()
    };
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    zip.start_file("a.csv", zip::write::SimpleFileOptions::default())
        .expect("in memory");
    zip.write_all(&vec![b'a'; 2 << 20]).expect("in memory");
    assert!(refusal(zip.finish().expect("in memory").into_inner()).contains("at most 1 MiB"));
    let mut workbook = Workbook::new();
    workbook
        .add_worksheet()
        .write(0, 100, "loan")
        .expect("a valid cell");
    assert!(refusal(workbook.save_to_buffer().expect("in memory")).contains("at most 100 cells"));
}

#[test]
fn far_too_many_rows_are_refused_before_the_header_is_sought() {
    let options = Options {
        limits: Limits {
            rows: 10,
            ..Limits::default()
        },
        ..Options::default()
    };
    let refusal = try_read("1,2\n".repeat(1_000).into_bytes(), &options);
    let cause = refusal.expect_err("too long").error.cause.to_string();
    assert!(cause.contains("10 rows"), "{cause}");
}

/// A workbook with three rows on each of two sheets.
fn six_rows() -> Vec<u8> {
    let mut workbook = Workbook::new();
    for cells in [["loan", "L1", "L2"], ["a", "b", "c"]] {
        workbook
            .add_worksheet()
            .write_column(0, 0, cells)
            .expect("valid cells");
    }
    workbook.save_to_buffer().expect("in memory")
}

fn opening_error(workbook: Vec<u8>, limits: Limits) -> Option<String> {
    let options = Options {
        limits,
        ..Options::default()
    };
    Outline::open("t", Cursor::new(workbook), &COLUMNS, &options)
        .err()
        .map(|it| it.error.cause.to_string())
}

#[test]
fn the_row_limit_ignores_sheets_that_are_not_read() {
    assert_eq!(
        opening_error(
            six_rows(),
            Limits {
                rows: 5,
                ..Limits::default()
            }
        ),
        None
    );
}

#[test]
fn a_workbook_is_read_whatever_number_of_strings_it_declares() {
    let error = |count: u64| {
        let mut old = zip::ZipArchive::new(Cursor::new(six_rows())).expect("an archive");
        let mut new = zip::ZipWriter::new(Cursor::new(Vec::new()));
        for index in 0..old.len() {
            let part = old.by_index(index).expect("a part");
            let name = part.name().expect("a name").into_owned();
            let text = std::io::read_to_string(part).expect("XML");
            let text = text.replace("uniqueCount=\"6\"", &format!("uniqueCount=\"{count}\""));
            new.start_file(name, zip::write::SimpleFileOptions::default())
                .expect("in memory");
            new.write_all(text.as_bytes()).expect("in memory");
        }
        let unused = "old/sharedStrings.xml";
        new.start_file(unused, zip::write::SimpleFileOptions::default())
            .expect("in memory");
        new.write_all(b"<damaged").expect("in memory");
        opening_error(
            new.finish().expect("in memory").into_inner(),
            Limits::default(),
        )
    };
    for count in [1_000, u64::from(u32::MAX), 1 << 50, u64::MAX] {
        assert_eq!(error(count), None, "{count}");
    }
}
