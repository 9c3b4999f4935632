//! Which column is which, and what the others hold.

use interlock_record::{Country, IdType};
use interlock_tables::{Concern, Options, Remedy};

use crate::{A, B, read, refusal, try_read};

#[test]
fn titles_are_found_as_people_write_them() {
    for header in [
        "贷款台账,,\n日期,2026-12-01,\n借据号,身份证号,放款日期",
        "某某公司,,\n某某担保公司,,台账\n借据号,身份证号,放款日期",
        "*借据号,★身份证号：,放款日期（必填）",
        "【必填】借据号,借款人身份证号,\"放款日期\nLoan date\"",
        "Loan,Borrower's ID No.,日期(放款)",
        "借据号,借款人,放款\n,身份证号,日期",
    ] {
        let file = read(format!("{header}\n1,{A},5-Jan-26\n"));
        assert_eq!(file.data(), ["1 A from 2026-01-05"], "{header}");
        assert!(
            file.summary.gaps.is_empty() && file.summary.unread.is_empty(),
            "{header}"
        );
    }
}

#[test]
fn the_best_title_is_read_and_the_other_is_listed() {
    let file = read(format!(
        "id,loan,id_card,申请日期,放款日期\n7,1,{A},2026-01-01,2026-01-02"
    ));
    assert_eq!(file.data(), ["1 A from 2026-01-02"]);
    let unread = file.summary.unread.iter();
    let unread: Vec<_> = unread.map(|it| (&*it.title, it.concern)).collect();
    assert_eq!(unread, [("id", None), ("申请日期", None)]);
}

#[test]
fn every_phone_of_the_borrower_is_read() {
    let text = "loan,手机号,联系电话,手机号2,手机号(配偶),设备,设备号\n1,19900000001,19900000002,19900000001,19900000003,iPhone,d";
    let file = read(text);
    assert_eq!(file.data(), ["1 19900000001 19900000002 d"]);
    let concerns: Vec<&str> = file.summary.concerns().map(|(it, _)| &*it.title).collect();
    assert_eq!(concerns, ["手机号(配偶)"]);
}

#[test]
fn a_guarantor_is_not_taken_for_the_borrower() {
    let file = read(format!(
        "借据号,担保人,,借款人,\n,姓名,身份证号,姓名,身份证号\n1,乙,{B},甲,{A}"
    ));
    file.has_rows(&["1: (header)", "2: (header)", "3: 1 A"]);
    let concerns: Vec<&str> = file.summary.concerns().map(|(it, _)| &*it.title).collect();
    assert_eq!(concerns, ["担保人 身份证号"]);
}

#[test]
fn the_user_chooses_among_equal_titles_and_the_layout_repeats_the_choice() {
    let text = format!("no,身份证号,身份证号\n1,{A},{B}");
    let mut options = Options {
        titles: vec![("no".into(), "loan".into())],
        ..Options::default()
    };
    let error = try_read(text.clone(), &options).expect_err("two columns have the title");
    assert!(error.to_string().contains("(columns B and C)"), "{error}");
    assert_eq!(error.remedy, Some(Remedy::MapColumn));
    options.titles.push(("column C".into(), "id_number".into()));
    options.ignored.push("column B".into());
    let file = try_read(text.clone(), &options).expect("the choice is made");
    assert_eq!((file.data(), file.summary.unread.len()), (vec!["1 B"], 0));

    let columns = file.layout.sheets[0].columns.iter();
    options.titles = columns
        .map(|(title, name)| (title.clone(), (*name).to_owned()))
        .collect();
    assert_eq!(
        try_read(text, &options)
            .expect("the layout is a choice")
            .rows,
        file.rows
    );
    let error = try_read("loan,id\n", &options).expect_err("the chosen titles are gone");
    assert!(
        error.to_string().contains("expected a column \"no\""),
        "{error}"
    );
    assert!(refusal("no,id\n").contains("\"loan\" is missing (or 借据号)"));
}

#[test]
fn unread_columns_that_could_change_the_meaning_are_concerns() {
    use Concern::{Identifier, RepaymentDate, Status};
    for (title, [first, second], expected) in [
        ("贷款状态", ["1", "2"], Some(Status)),
        ("是否结清", ["是", "否"], Some(Status)),
        ("备注", ["", "客户已结清"], Some(Status)),
        ("", ["open", "Closed"], Some(Status)),
        (
            "实际还款日",
            ["2026-01-05", "2026-01-06"],
            Some(RepaymentDate),
        ),
        ("fin", ["2026-01-05", "0000-00-00"], Some(RepaymentDate)),
        ("号码", [A, B], Some(Identifier(IdType::IdNumber))),
        ("x", ["199 0000 0001", ""], Some(Identifier(IdType::Phone))),
        (
            "紧急联系人电话",
            ["199****0001", ""],
            Some(Identifier(IdType::Phone)),
        ),
        ("贷款状态", ["", "NULL"], None),
        ("婚姻状态", ["已婚", "未婚"], None),
        ("应还款日期", ["2026-01-05", ""], None),
        ("已还本金", ["30000", "0"], None),
        ("手机型号", ["iPhone", ""], None),
        ("备注", ["未结清", "常客"], None),
    ] {
        let file = read(format!("loan,{title},id\n1,{first},{A}\n2,{second},{B}\n"));
        assert_eq!(
            file.summary.concerns().next().map(|(_, it)| it),
            expected,
            "{title}"
        );
    }
}

#[test]
fn placeholders_are_nothing_and_remains_of_identifiers_are_named() {
    for nothing in ["\\N", "NULL", "无", "-", "N/A", "0"] {
        let text = format!("loan,id,phone,device,结清日期\n1,`{A},{nothing},{nothing},{nothing}");
        assert_eq!(read(text).data(), ["1 A"], "{nothing}");
    }
    read(format!("loan,结清日期\n1,{A}")).has_rows(&[
        "1: (header)",
        "2! repaid: expected a date, got an identifier",
    ]);
    let digest = "ab".repeat(16);
    let text =
        format!("loan,id,bank_card\n1,9999**********0016,\n2,{digest},\n3,,6222021234567890000");
    read(text).has_rows(&[
        "1: (header)",
        "2! id: this value is masked",
        "3! id: this value is hashed",
        "4! bank_card: a spreadsheet has rounded",
    ]);
}

#[test]
fn rounded_references_and_cards_are_found() {
    let text = "loan,bank_card\n1820000000000410000,6222021234567890\n1820000000000420000,6222021234567900";
    let rounded: Vec<String> = read(text)
        .summary
        .rounded
        .iter()
        .map(ToString::to_string)
        .collect();
    assert!(
        rounded[0].starts_with("t:2: loan: 2 of 2 numbers end in 0000:"),
        "{rounded:?}"
    );
    assert!(
        rounded[1].starts_with("t:2: bank_card: 2 of 2 numbers end in 0:"),
        "{rounded:?}"
    );
}

#[test]
fn unread_pans_are_a_concern() {
    let options = Options {
        country: Country::INDIA,
        ..Options::default()
    };
    let file = try_read("loan,phone,PAN\n1,+919900000001,ZZZPZ0001Z", &options).expect("a table");
    assert_eq!(file.summary.unread[0].title, "PAN");
    assert_eq!(file.summary.concerns().count(), 1);
}
