//! Lists of one type of identifier.

use interlock_record::IdType;
use interlock_tables::{Column, ListOptions, ListValue, read_list};

const REASON: Column = Column {
    name: "reason",
    titles: &["原因"],
    is_required: false,
};

/// The identifiers, and the other rows as `line: what they are`.
fn read_with(bytes: &[u8], options: &ListOptions) -> Result<Vec<String>, String> {
    let list = read_list("l", bytes.to_vec(), IdType::Device, &[REASON], options);
    let rows = list
        .map_err(|error| error.to_string())?
        .rows
        .into_iter()
        .map(|row| match row.value {
            ListValue::Identifier(value) => value,
            other => format!("{}: {other:?}", row.line),
        });
    Ok(rows.collect())
}

fn read(text: &str) -> Result<Vec<String>, String> {
    read_with(text.as_bytes(), &ListOptions::default())
}

#[test]
fn a_list_and_a_table_give_the_same_values() {
    for text in [
        "d-1\nd-2\n",
        "\u{feff}d-1\r\n\r\nd-2",
        "\"d-1\"\n'd-2'\n",
        "'d-1',\n'd-2'\n",
        "device\n`d-1\n`d-2\n",
        "姓名,设备号\n张三,d-1\n李四,d-2\n",
    ] {
        assert_eq!(read(text).expect(text), ["d-1", "d-2"], "{text}");
    }
    assert_eq!(
        read("iPhone12,1\niPad7,11\na|b\n").expect("a list"),
        ["iPhone12,1", "iPad7,11", "a|b"]
    );
    for text in [
        "device-1\ndevice-2",
        "imei(861)\ndevice/b",
        "device\ndevice-1\ndevice-2",
    ] {
        let values: Vec<&str> = text.lines().filter(|line| *line != "device").collect();
        assert_eq!(read(text).expect(text), values);
    }
    let mut book = rust_xlsxwriter::Workbook::new();
    book.add_worksheet()
        .write_column(0, 0, ["d-1", "d-2"])
        .expect("a sheet");
    let bytes = book.save_to_buffer().expect("a workbook");
    assert_eq!(
        read_with(&bytes, &ListOptions::default()).expect("a list"),
        ["d-1", "d-2"]
    );
}

#[test]
fn rows_without_an_identifier_are_listed() {
    let rows = read("姓名,设备号\n甲,\n乙,d-1\n丙,\\N\n合计,3\n").expect("a table");
    assert_eq!(
        rows,
        ["2: Missing", "d-1", "4: Missing", "5: Skipped(Total)"]
    );
}

#[test]
fn a_table_without_the_column_is_no_list_of_values() {
    for text in [
        "设备名称,姓名\nd-1,张三\n",
        "设备名称\nd-1\n",
        "d-1,张三\n",
        "name,phone\n1,2\n",
        "phone\n19900000001\n",
        "finger_print\nd-1\n",
        "d-1\tLOCK\nd-2\tNONE\n",
    ] {
        let error = read(text).expect_err(text);
        assert!(
            error.contains("expected a header with device"),
            "{text}: {error}"
        );
    }
}

#[test]
fn the_user_chooses_columns_and_rows() {
    let text = "imei,oaid,原因,状态,结清日期\na,b,x,逾期,-\nc,d,x,结清,\ne,f,x,逾期,2026-01-05\n";
    let mut options = ListOptions::default();
    let error = read_with(text.as_bytes(), &options).expect_err("two columns");
    assert!(error.contains("got \"imei\" and \"oaid\""), "{error}");
    options.column = Some("oaid".to_owned());
    let error = read_with(text.as_bytes(), &options).expect_err("a reason would be lost");
    assert!(
        error.contains("column \"原因\" would not be used"),
        "{error}"
    );
    options.ignored = vec!["原因".to_owned()];
    options.only = vec![
        ("状态".into(), "逾期".into()),
        ("结清日期".into(), String::new()),
    ];
    let rows = read_with(text.as_bytes(), &options).expect("a table");
    assert_eq!(rows, ["b", "3: NotSelected", "4: NotSelected"]);
    options.only.push(("state".into(), "x".into()));
    assert!(read_with(text.as_bytes(), &options).is_err());
}
