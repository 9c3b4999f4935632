//! XLS workbooks, written record by record as in Microsoft's specification, MS-XLS.

use std::io::{Cursor, Write as _};

use interlock_tables::Format;

use crate::{A, B, read, refusal};

/// A record whose data is these 16-bit words, and then these bytes.
fn record(kind: u16, words: &[u16], bytes: &[u8]) -> Vec<u8> {
    let length = u16::try_from(words.len() * 2 + bytes.len()).expect("a short record");
    let words = [kind, length].into_iter().chain(words.iter().copied());
    words
        .flat_map(u16::to_le_bytes)
        .chain(bytes.iter().copied())
        .collect()
}

/// A record that ends with a text.
fn with_text(kind: u16, words: &[u16], text: &str) -> Vec<u8> {
    let length = u16::try_from(text.len()).expect("a short text");
    record(
        kind,
        &[words, &[length]].concat(),
        &[&[0], text.as_bytes()].concat(),
    )
}

fn label(row: u16, column: u16, text: &str) -> Vec<u8> {
    with_text(0x0204, &[row, column, 0], text)
}

fn compound(name: &str, content: &[u8]) -> Vec<u8> {
    let write = || -> std::io::Result<_> {
        let empty = Cursor::new(Vec::new());
        let mut file = cfb::CompoundFile::create_with_version(cfb::Version::V3, empty)?;
        file.create_stream(name)?.write_all(content)?;
        file.flush()?;
        Ok(file.into_inner().into_inner())
    };
    write().expect("memory can be written")
}

/// One sheet with a header. Style 1 pads numbers to eight digits, and style 2 is a date.
fn workbook(cells: &[Vec<u8>]) -> Vec<u8> {
    let (begin, end) = (
        |kind| record(0x0809, &[0x0600, kind], &[0; 12]),
        record(0x000a, &[], &[]),
    );
    let globals = |offset: u16| {
        let styles = [0, 164, 14]
            .map(|format| record(0x00e0, &[0, format], &[0; 16]))
            .concat();
        let sheet = record(0x0085, &[offset, 0, 0], b"\x01\0a");
        // `JExcelApi` names a code page that its strings are not in.
        [
            begin(0x05),
            record(0x0042, &[1_252], &[]),
            with_text(0x041e, &[164], "00000000"),
            styles,
            sheet,
            end.clone(),
        ]
        .concat()
    };
    let offset = u16::try_from(globals(0).len()).expect("short globals");
    let header = [
        label(0, 0, "loan"),
        label(0, 1, "id"),
        label(0, 2, "repaid"),
    ]
    .concat();
    compound(
        "Workbook",
        &[globals(offset), begin(0x10), header, cells.concat(), end].concat(),
    )
}

#[test]
fn an_xls_workbook_is_read_as_people_see_it() {
    let number = |place: [u16; 3], value: f64| record(0x0203, &place, &value.to_le_bytes());
    let hidden_row = record(0x0208, &[2, 0, 3, 255, 0, 0, 0x120, 0], &[]);
    let merged = record(0x00e5, &[1, 2, 3, 1, 1], &[]);
    let formula = record(
        0x0006,
        &[4, 2, 0, 3, 0, 0, 0xffff, 0, 0, 0, 3],
        b"\x1e\x01\0",
    );
    let file = read(workbook(&[
        hidden_row,
        number([1, 0, 1], 731.0),
        label(1, 1, A),
        number([1, 2, 2], 46_027.0),
        label(2, 0, "2"),
        label(2, 1, B),
        label(3, 0, "3"),
        label(4, 0, "4"),
        formula,
        merged,
    ]));
    assert_eq!(file.layout.format, Format::Xls);
    file.has_rows(&[
        "1: (header)",
        "2: 00000731 A to 2026-01-05",
        "3: (hidden)",
        "4: 3 B",
        "5! repaid: this formula has never been calculated",
    ]);
}

#[test]
fn a_formula_that_a_library_stored_as_zero_is_not_calculated() {
    let formula = record(0x0006, &[1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 3], b"\x1e\x01\0");
    read(workbook(&[formula, label(1, 1, A)])).has_rows(&[
        "1: (header)",
        "2! loan: this formula has never been calculated",
    ]);
}

#[test]
fn unicode_text_is_read_from_a_container_whose_directory_is_not_sorted() {
    let wide: Vec<u8> = "借一".encode_utf16().flat_map(u16::to_le_bytes).collect();
    // Enough rows for the stream to be stored in sectors of full size.
    let mut cells = vec![record(0x0204, &[1, 0, 0, 2], &[&[1], &wide[..]].concat())];
    cells.extend((1..200).map(|row| label(row, 1, A)));
    let mut file = cfb::CompoundFile::open(Cursor::new(workbook(&cells))).expect("a container");
    file.create_stream("A").expect("memory can be written");
    let mut bytes = file.into_inner().into_inner();
    // A longer name belongs after "Workbook" in the directory's tree.
    let entry = bytes
        .as_chunks_mut::<128>()
        .0
        .iter_mut()
        .find(|it| it.starts_with(b"A\0\0\0"))
        .expect("an entry");
    entry[..20].copy_from_slice(&b"Z\0".repeat(10));
    entry[64] = 22;
    assert!(cfb::CompoundFile::open(Cursor::new(&bytes)).is_err());
    assert_eq!(read(bytes).data(), ["借一 A"]);
}

#[test]
fn a_huge_damaged_or_encrypted_workbook_is_named() {
    let far = refusal(workbook(&[label(u16::MAX, u16::MAX, "far")]));
    assert!(far.contains("at most 20000000 cells"), "{far}");
    assert!(refusal(compound("EncryptedPackage", b"secret")).contains("password"));
    assert!(refusal(&workbook(&[])[..600]).contains("cannot read this XLS"));
}
