//! Text files: no row vanishes, and other formats are named.

use std::io::{Cursor, Write as _};

use flate2::write::GzEncoder;
use interlock_tables::{Format, MAX_ROW_BYTES};
use zip::write::{SimpleFileOptions, ZipWriter};

use crate::{A, B, read, refusal};

fn zipped(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        zip.start_file(*name, SimpleFileOptions::default())
            .expect("memory can be written");
        zip.write_all(content).expect("memory can be written");
    }
    zip.finish().expect("memory can be written").into_inner()
}

#[test]
fn an_unclosed_quotation_mark_costs_only_its_line() {
    for last in ["", "\"quoted\"", "a stray one too\""] {
        let file = read(format!(
            "loan,id,remark\n1,{A},\"regular\n2,{B},\n3,{A},{last}\n"
        ));
        file.has_rows(&[
            "1: (header)",
            "2! a quotation mark opens",
            "3: 2 B",
            "4: 3 A",
        ]);
        assert!(!file.summary.gaps.is_empty());
    }
    read("loan,device\n1,\"cut-of").has_rows(&["1: (header)", "2! a quotation mark"]);
}

#[test]
fn a_quoted_cell_may_have_separators_and_lines() {
    let file = read(format!(
        "remark,loan,id\r\n\"a, \"\"b\"\"\r\n\r\nc, d, e\",1,{A}\r\n,2,{B}"
    ));
    assert!(
        file.has_rows(&["1: (header)", "2: 1 A", "5: 2 B"])
            .summary
            .gaps
            .is_empty()
    );
}

#[test]
fn two_stray_quotation_marks_do_not_swallow_the_rows_between_them() {
    read("loan,remark,device\r1,\"a,d1\r\r2,\"b\",\r3,c,d3\r").has_rows(&[
        "1: (header)",
        "2! a quotation mark opens",
        "4: 2",
        "5: 3 d3",
    ]);
}

#[test]
fn a_space_before_a_quotation_mark_never_shifts_the_cells() {
    read("loan, remark, device\n1, \"a\", \"d1\"\n2, \"a, b\", \n").has_rows(&[
        "1: (header)",
        "2: 1 d1",
        "3! a space precedes",
    ]);
}

#[test]
fn totals_and_notes_are_skipped() {
    for row in [
        ",合计,,800",
        "合 计:,2,,\"1,800.00\"",
        "北京,一月小计,,800",
        ",Total: 2 loans,,",
        "共 2 条,,,",
        "Grand Total,,2人,8",
        "制表人：张三,,审核：李四,",
        "(2 rows)",
        "----+----",
    ] {
        let file = read(format!("branch,loan,id,amount\nx,1,{A},800\n{row}\n"));
        assert!(
            ["3: (total)", "3: (note)"].contains(&file.rows[2].as_str()),
            "{row}: {file:?}"
        );
        assert!(file.summary.gaps.is_empty());
    }
}

#[test]
fn a_remark_that_looks_like_a_total_is_data() {
    for (text, expected) in [
        (format!("loan,id,remark\n2002,{A},共计3笔借款"), "2002 A"),
        (format!("remark,loan,id\n合计,2002,{A}"), "2002 A"),
        ("loan,device,remark\n2002,,合计".to_owned(), "2002"),
        ("remark,loan,device\n共计3笔,2002,77".to_owned(), "2002 77"),
        ("remark,loan,device\n备注:无,2002,d".to_owned(), "2002 d"),
        ("loan,device\ntotal-1,7".to_owned(), "total-1 7"),
    ] {
        assert_eq!(read(text.clone()).data(), [expected], "{text}");
    }
}

#[test]
fn a_repeated_header_is_skipped_and_a_row_above_the_header_is_not() {
    read(format!("1,{A}\nloan,id\n借据号,身份证号\n2,{B}\nloan,id\n")).has_rows(&[
        "1! this row holds an identifier, but is above the header on line 2",
        "2: (header)",
        "3: (header)",
        "4: 2 B",
        "5: (header)",
    ]);
}

#[test]
fn rows_below_a_different_header_are_not_read_by_the_first() {
    let text =
        format!("loan,id,放款日期\n1,{A},2026-01-05\n\nloan,id,结清日期\n2,{B},2026-01-06\n");
    read(text).has_rows(&[
        "1: (header)",
        "2: 1 A",
        "4! another table",
        "5! another table",
    ]);
}

#[test]
fn a_huge_or_ragged_row_costs_only_its_line() {
    let (huge, long) = ("7".repeat(MAX_ROW_BYTES * 2), "d".repeat(2_000));
    read(format!("loan,device\n1,{huge}\n2,{long}\n3,a,b\n4\n5,d\n")).has_rows(&[
        "1: (header)",
        "2! expected a line of at most 1 MiB",
        "3! device: expected at most 1024 bytes",
        "4! expected 2 fields as in the header, got 3",
        "5! expected 2 fields as in the header, got 1",
        "6: 5 d",
    ]);
}

#[test]
fn a_long_file_is_read_alike_in_every_encoding_and_container() {
    let rows: Vec<String> = (0..6_000)
        .map(|number| format!("借{number}|d{number}\r\n"))
        .collect();
    let text = format!("借据号|设备号\r\n{}", rows.concat());
    let plain = read(text.clone());
    assert_eq!(
        (plain.layout.separator, plain.layout.encoding),
        (Some('|'), Some("UTF-8"))
    );
    assert_eq!(plain.rows[6_000], "6001: 借5999 d5999");
    let mut gzip = GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(text.as_bytes())
        .expect("memory can be written");
    let gzip = gzip.finish().expect("memory can be written");
    assert!(refusal(&gzip[..gzip.len() / 2]).contains("cannot read the file"));
    let archive = zipped(&[("a.csv", text.as_bytes()), ("__MACOSX/._a.csv", b"")]);
    assert_eq!(read(archive.clone()).layout.format, Format::ZippedCsv);
    for bytes in [
        encoding_rs::GB18030.encode(&text).0.into_owned(),
        format!("\u{feff}{text}")
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect(),
        text.replace('\n', "").into_bytes(),
        gzip,
        archive,
    ] {
        assert!(read(bytes).rows == plain.rows);
    }
}

#[test]
fn other_formats_are_named() {
    for (bytes, name) in [
        (
            b"<html>\n<table><tr><td>loan</td></tr>".to_vec(),
            "an HTML page",
        ),
        (
            b"<?xml version=\"1.0\"?>\n<Workbook>".to_vec(),
            "an XML file",
        ),
        (b"[\n  {\"loan\": 1}]".to_vec(), "JSON"),
        (b"%PDF-1.7".to_vec(), "a PDF file"),
        (
            zipped(&[("META-INF/manifest.xml", b""), ("content.xml", b"")]),
            "(ODS)",
        ),
        (
            zipped(&[("[Content_Types].xml", b""), ("xl/workbook.bin", b"")]),
            "an XLSB workbook",
        ),
        (
            zipped(&[("a.csv", b"loan"), ("b.csv", b"loan")]),
            "several files",
        ),
        (b"PK\x03\x04 is cut off".to_vec(), "damaged"),
    ] {
        let message = refusal(bytes);
        assert!(message.contains(name), "{message}");
    }
}

#[test]
fn an_archive_that_is_too_large_is_refused_before_it_is_unpacked() {
    let mut archive = zipped(&[("a.csv", b"loan\n1\n")]);
    let entry = archive
        .windows(4)
        .position(|it| it == b"PK\x01\x02")
        .expect("a directory entry");
    archive[entry + 24..entry + 28].copy_from_slice(&(2_u32 << 30).to_le_bytes());
    assert!(refusal(archive).contains("at most 1 GiB after unpacking"));
}

proptest::proptest! {
    #[test]
    fn every_row_is_accounted_for_whatever_the_remarks_are(
        remarks in proptest::collection::vec("([a,\" ]|合计|备注:){0,4}", 1..6),
    ) {
        let rows: Vec<String> = remarks.iter().map(|remark| format!("1,{A},{remark}\n")).collect();
        let file = read(format!("loan,id,remark\n{}", rows.concat()));
        proptest::prop_assert_eq!(file.summary.data + file.summary.refused, rows.len() as u64);
    }
}

#[test]
fn times_without_colons_are_read() {
    for time in [
        "20261120143000",
        "2026-11-20-14.03.22.000000",
        "20261120 143000",
    ] {
        assert_eq!(
            read(format!("loan,repaid\n1,{time}")).data(),
            ["1 to 2026-11-20"],
            "{time}"
        );
    }
    for time in [
        "20261120253000",
        "2026112014",
        "2026-11-20 14.03",
        "13912345678901",
    ] {
        read(format!("loan,repaid\n1,{time}")).has_rows(&["1: (header)", "2! repaid"]);
    }
}
