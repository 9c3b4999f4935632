//! Encodings are guessed, and a wrong guess ends in a refusal that names it.

use encoding_rs::{BIG5, Encoding, GB18030, UTF_8, WINDOWS_1251, WINDOWS_1252};
use interlock_tables::{CauseKind, OpenError, Options};

use crate::{A, Read, read, refusal, try_read};

const REMEDY: &str = "CSV UTF-8";

fn encoded(encoding: &'static Encoding, text: &str) -> Vec<u8> {
    encoding.encode(text).0.into_owned()
}

/// A text whose last character lacks a byte, as when a database has shortened a remark.
fn cut(encoding: &'static Encoding, text: &str) -> Vec<u8> {
    let mut bytes = encoded(encoding, text);
    bytes.pop();
    bytes.push(b'\n');
    bytes
}

fn read_in(country: &str, bytes: Vec<u8>) -> Result<Read, OpenError> {
    let options = Options {
        country: country.parse().expect("a country"),
        ..Options::default()
    };
    try_read(bytes, &options)
}

#[test]
fn each_country_reads_its_usual_encoding_and_utf_8() {
    for (country, usual, loan, name) in [
        ("CN", GB18030, "京借字1号", "张三"),
        ("CN", GB18030, "农001", "欧阳建国"),
        ("TW", BIG5, "借據1", "陳美麗"),
        ("RU", WINDOWS_1251, "Займ-1", "Иванов Пётр"),
        ("MX", WINDOWS_1252, "PRÉSTAMO-1", "José Muñoz"),
        ("BR", WINDOWS_1252, "OPERAÇÃO-1", "João"),
    ] {
        for encoding in [usual, UTF_8] {
            let bytes = encoded(encoding, &format!("loan,name\n{loan},{name}\n"));
            let file = read_in(country, bytes).expect("a table");
            assert_eq!(file.layout.encoding, Some(encoding.name()), "{loan}");
            assert_eq!(file.data(), [loan]);
        }
    }
}

#[test]
fn a_foreign_encoding_is_read_unless_a_number_depends_on_it() {
    let text = "loan,name\n1,Иванов Пётр Сергеевич\nЗайм-2,Смирнова Анна Петровна\n";
    let file = read_in("KE", encoded(WINDOWS_1251, text)).expect("a table");
    file.has_rows(&[
        "1: (header)",
        "2: 1",
        "3! loan: the file was read as windows-1251",
    ]);
}

#[test]
fn a_byte_order_mark_overrides_the_guess() {
    let marked = "\u{feff}loan\nũ001\n";
    let utf_16 = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
    for bytes in [encoded(UTF_8, marked), utf_16] {
        assert_eq!(read(bytes).data(), ["ũ001"]);
    }
}

/// The rest of a list changes from night to night, and the guess with it.
#[test]
fn a_loan_number_is_read_as_it_was_written_or_refused() {
    let lists = [
        ("CN", GB18030, ["借1", "农001", "模模1"], "电话无人接听"),
        ("CN", UTF_8, ["借1", "借据1", "AÑO-1"], "电话无人接听"),
        ("MX", UTF_8, ["AÑO-1", "Nº1", "借据1"], "no contestó"),
        ("MX", WINDOWS_1252, ["AÑO-1", "Nº1", "È1"], "no contestó"),
        ("RU", UTF_8, ["Займ-1", "№1", "Я1"], "не отвечает"),
        ("RU", WINDOWS_1251, ["Займ-1", "№1", "Я1"], "не отвечает"),
    ];
    for (country, encoding, loans, remark) in lists {
        let other_row = format!("2,{remark}");
        let nights = [
            Vec::new(),
            encoded(encoding, &other_row),
            cut(encoding, &other_row),
            encoded(WINDOWS_1251, "2,Клиент обещал заплатить в пятницу"),
            encoded(BIG5, "2,客戶承諾於本週五還款"),
        ];
        for loan in loans {
            for rest in &nights {
                let start = encoded(encoding, &format!("loan,remark\n{loan},\n"));
                let file = read_in(country, [&start[..], rest].concat()).expect("a table");
                let row = &file.rows[1];
                let is_refused = row.starts_with("2! loan") && row.contains(REMEDY);
                assert!(
                    is_refused || *row == format!("2: {loan}"),
                    "{loan}: {file:?}"
                );
            }
        }
    }
}

#[test]
fn a_name_after_many_rows_of_ascii_decides_the_encoding() {
    let text = format!("loan,id\n{}借据1,{A}\n", format!("1,{A}\n").repeat(4_000));
    let file = read(encoded(GB18030, &text));
    assert_eq!(file.data().last(), Some(&"借据1 A"));
}

#[test]
fn titles_that_a_wrong_guess_has_garbled_are_refused_with_the_encoding() {
    let error = try_read(
        cut(UTF_8, "借据号,备注\n1,电话无人接听"),
        &Options::default(),
    )
    .expect_err("the titles are garbled");
    assert!(error.error.cause.is(CauseKind::Encoding), "{error}");
    assert!(error.to_string().contains(REMEDY), "{error}");
}

#[test]
fn a_cut_character_in_a_marked_file_costs_at_most_its_row() {
    let bytes = [
        cut(UTF_8, "\u{feff}借据号,备注\n1,电话无人接听"),
        b"\xe5\x80,\n".to_vec(),
    ];
    let file = read(bytes.concat());
    file.has_rows(&["1: (header)", "2: 1", "3! 借据号: a character is cut off"]);
    assert!(file.rows[2].contains("read as UTF-8"), "{file:?}");
}

#[test]
fn utf_16_without_a_byte_order_mark_is_refused() {
    for text in ["loan,id\r\n1,2\r\n", "借据号\n1\n"] {
        for bytes in [u16::to_le_bytes, u16::to_be_bytes] {
            let message = refusal(text.encode_utf16().flat_map(bytes).collect::<Vec<_>>());
            assert!(
                message.contains("UTF-16") && message.contains(REMEDY),
                "{message}"
            );
        }
    }
}
