//! Tests of reading, which needs no node.

mod agreement;
mod applications;
mod borrowers;
mod cells;
mod changes;
mod contract;
mod drafts;
mod entries;
mod form;
mod life;
mod maps;
mod node_context;
mod questions;
mod repayments;
mod signs;
mod workbooks;

use interlock_record::{ActivityKind, Country, IdType, Measure, Time};

use self::drafts::accepted;
use crate::activity::Book;
use crate::customers::CustomerList;
use crate::loans::{LoanList, Options, Quota, hourly_quota};
use crate::read::{Items, Text};
use crate::{Draft, Error, Input, Kind, Map, NodeContext, RowOutcome, Source};

const ID: &str = "11010519491231002X";

fn source(text: &str) -> Source {
    source_in(Country::CHINA, text)
}

fn source_in(country: Country, text: &str) -> Source {
    Source::bytes("f.csv", text.replace("ID", ID).into_bytes(), node(country))
}

fn workbook_source(bytes: Vec<u8>) -> Source {
    Source::bytes("f", bytes, node(Country::CHINA))
}

/// Its time zone is China's in every country.
fn node(country: Country) -> NodeContext {
    NodeContext {
        keeps_lists: true,
        ..NodeContext::without_counter(country, "Asia/Shanghai".parse().expect("a zone"))
    }
}

fn now() -> Time {
    "2026-05-31T16:00:00Z".parse().expect("a time")
}

fn loans(text: &str, map: &Map) -> Result<Input, Error> {
    loan_list(source(text), map).map(|list| list.input)
}

/// Reads a list with a confirmed map, or else with the guesses of its draft confirmed.
fn loan_list(source: Source, map: &Map) -> Result<LoanList, Error> {
    let map = accepted(&source, Kind::Loans, map);
    LoanList::read(source, &map, options(), &|_| ())
}

fn book(text: &str, kind: Option<ActivityKind>) -> Result<Book, Error> {
    let map = accepted(&source(text), Kind::Activity, &Map::default());
    Book::read(source(text), &map, kind, now(), &|_| ())
}

/// The list's date is 1 June 2026 in China.
fn options() -> Options {
    Options {
        as_of: now(),
        applied_measure: Some(Measure::Lock),
        sharing: None,
        complete_list: None,
        is_unattended: false,
        correction: false,
        backfill: false,
        trust_as_of: false,
        rule_version: String::new(),
    }
}

fn customers(text: &str) -> Input {
    let map = accepted(&source(text), Kind::Customers, &Map::default());
    CustomerList::read(source(text), &map, &|_| ())
        .expect("a table")
        .input
}

fn refused_lines(input: &Input) -> Vec<u32> {
    let refused = input
        .rows
        .remarks()
        .into_iter()
        .filter(|it| it.fate == RowOutcome::Refused);
    let mut lines: Vec<_> = refused.flat_map(|it| it.lines).collect();
    lines.sort_unstable();
    lines
}

#[test]
fn a_loan_row_is_refused_unless_its_cells_agree() {
    // Status, days overdue, repayment date, and a part of the cause.
    for (cells, cause) in [
        ("逾期,35,", ""),
        (",35天,0000-00-00", ""),
        ("Past Due,35,1970-01-01 08:00:00", ""),
        ("M3+,100,未结清", ""),
        ("未结清,0,", ""),
        (",,2026-06-01 15:00", ""),
        ("已核销,,", ""),
        ("拒绝,,", "not a loan"),
        (",,", "expected the days overdue"),
        ("NULL,-,", "expected the days overdue"),
        (",,2026-06-02", "expected the days overdue"),
        ("逾期,0,", "days overdue are 0"),
        ("正常,3,", "has days overdue"),
        ("逾期,-3,", "whole number"),
        ("逾期,3,2026-05-01", "has a repayment date"),
        ("结清,,2026-07-01", "has not been reached"),
        (",,2025-12-01", "before the loan date"),
        ("closed,,", "the map refuses this value"),
        ("ID,3,", "cannot be a code"),
    ] {
        let text = format!(
            "借据号,身份证号,放款日期,贷款状态,逾期天数,结清日期\nL-1,ID,2026-01-05,{cells}\n"
        );
        let input = loans(&text, &Map::default()).expect(cells);
        let got = input.rows.cause(0).map_or_default(ToString::to_string);
        assert!(
            got.contains(cause) && got.is_empty() == cause.is_empty(),
            "{cells}: {got}"
        );
    }
}

#[test]
fn rows_of_one_loan_must_agree_and_be_readable() {
    let text = "loan,id_number,days_overdue,remark\n\
        A,ID,0,\nA,ID,30,\nB,ID,9,\nB,ID,9,\nC,ID,0,\nC,ID,soon,\nD,ID,0,\nx,D,ID,30,shifted\nE,ID,0,\n";
    let input = loans(text, &Map::default()).expect("a table");
    assert_eq!(refused_lines(&input), [2, 3, 6, 7, 8, 9]);
    let counts = input.rows.counts();
    assert_eq!((counts.total, counts.applied, counts.skipped), (9, 2, 1));
}

#[test]
fn a_row_without_a_number_keeps_its_borrowers_loans_from_ending() {
    let text = "loan,id_number,days_overdue\nA,ID,0\n,ID,125\nB,932682198501010017,0\n";
    assert_eq!(
        refused_lines(&loans(text, &Map::default()).expect("a table")),
        [2, 3]
    );
}

#[test]
fn a_title_with_an_unknown_note_is_not_read() {
    for (note, is_read) in [
        ("天", true),
        ("必填", true),
        ("days overdue", true),
        ("历史最高", false),
        ("期", false),
        ("上季末", false),
        ("max ever", false),
    ] {
        let text = format!("借据号,身份证号,状态,逾期天数({note})\nA,ID,逾期,95\n");
        let draft = Draft::read(&source(&text), Kind::Loans, &Map::default()).expect(note);
        assert_eq!(draft.reads("days_overdue"), is_read, "{note}");
    }
}

#[test]
fn one_page_of_several_is_not_a_complete_file() {
    for (footer, is_complete) in [
        ("共 5 条，第 1/3 页", false),
        ("共 1 条，第 1/1 页", true),
        ("Total: page 2 of 3", false),
    ] {
        let input = customers(&format!("客户号,身份证号\n1,ID\n{footer},\n"));
        assert_eq!(input.gaps.is_empty(), is_complete, "{footer}");
    }
}

#[test]
fn a_customer_is_imported_with_all_rows_or_none() {
    let text = "reference,group,phone\n,a,13912345678\nC-1,a,\nC-1,a,13912345678\n\
        C-2,a,13912345678\nC-2,b,13900139000\nC-3,a,13912345678\nC-3,A,13900139000\n";
    assert_eq!(refused_lines(&customers(text)), [2, 3, 4, 5, 6]);
}

#[test]
fn applications_are_not_taken_for_loans() {
    let read = |header: &str, kind| {
        let text = format!("{header},身份证号\nS-1,2026-05-01,ID\n");
        book(&text, kind)
    };
    for header in [
        "申请编号,申请时间",
        "订单号,application date",
        "application id,date",
    ] {
        assert!(
            matches!(read(header, None), Err(Error::KindNeeded(_))),
            "{header}"
        );
        assert!(
            read(header, Some(ActivityKind::Applied)).is_ok(),
            "{header}"
        );
    }
    for header in ["借据号,申请日期", "申请编号,放款日期", "case_ref,date"] {
        assert!(read(header, None).is_ok(), "{header}");
    }
}

#[test]
fn a_mistake_in_a_map_is_named_by_line() {
    for (text, expected) in [
        ("\nignored = []", "map:2: unknown field"),
        ("[status]\nx = 'PAID'", "map:2: unknown variant"),
        ("time_zone = 'Europe/Pari'", "expected a time zone"),
        ("[columns]\n状态 = 'status'", "quotation marks"),
        (
            "ignore = 'a'\n[columns]\na = 'status'",
            "both mapped and ignored",
        ),
    ] {
        let error = Map::parse("map", text).expect_err(text).to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn refused_rows_stay_text_and_can_be_imported_again() {
    let text = "loan,id_number,days_overdue,remark\nL-1,ID,3,\n007,ID,soon,=1+1\nL-3,ID,3,a,b\n";
    let written = |input: Input| {
        let mut bytes = Vec::new();
        input
            .write_refused(&mut bytes, ToString::to_string)
            .expect("memory is writable");
        String::from_utf8(bytes).expect("UTF-8")
    };
    let first = written(loans(text, &Map::default()).expect("a table"));
    assert!(first.starts_with(
        "\u{feff}loan,id_number,days_overdue,remark,refused_line,refused_because\r\n"
    ));
    assert!(
        first.contains(&format!("\r\n007\t,{ID}\t,soon,'=1+1,3,")),
        "{first}"
    );
    let corrected = loans(&first.replacen("soon", "4", 1), &Map::default()).expect("a table");
    assert_eq!(
        (corrected.rows.counts().applied, refused_lines(&corrected)),
        (1, vec![3])
    );
    assert_eq!(written(corrected).matches("refused_because").count(), 1);
}

#[test]
fn packed_rows_come_back_unchanged_and_are_found_by_key() {
    let mut items = Items::new();
    let text = |row: u32| Text {
        key: format!("借-{}", row % 1_000),
        note: "n".repeat(row as usize % 500),
        buyer: "b".repeat(row as usize % 3),
        application: "a".repeat(row as usize % 4),
        identifiers: vec![
            (IdType::IdNumber, ID.to_owned()),
            (IdType::Phone, row.to_string()),
            (IdType::Device, format!("d{row}")),
        ],
    };
    for row in 0..5_000 {
        items.push(row, &text(row), ()).expect("it fits");
    }
    items.index();
    assert!(
        items
            .ids()
            .all(|id| format!("{:?}", items.text(id)) == format!("{:?}", text(id)))
    );
    assert_eq!(items.find("借-7"), [7, 1_007, 2_007, 3_007, 4_007]);
    assert_eq!((items.find("借").len(), items.groups().count()), (0, 1_000));
}

#[test]
fn the_sized_quota_fits_a_list_into_a_day_with_a_fifth_free() {
    assert_eq!(hourly_quota(20_000), 1_043);
    for loans in (1..100_000).step_by(97) {
        let flags = hourly_quota(loans);
        let quota = Quota {
            flags,
            window: "1h".parse().expect("a span"),
            used: 0,
            is_backfill: false,
        };
        assert!(
            quota.share() * 24 >= loans && quota.share() * 5 <= flags * 4,
            "{loans}"
        );
    }
}
