//! Real files give the right kinds of cause, which pages word and group.

use interlock_client::v1::{Diagnostic, DiagnosticCode as Code};
use interlock_client::{IdType, Measure};
use interlock_import::loans::{LoanList, Options};
use interlock_import::{Map, NodeContext, Source};
use interlock_record::{Country, NEWEST_RULES, normalise};
use interlock_tables::{Zone, cause};
use interlock_wire::Diagnose;

use super::*;

const ID: &str = "999999199001010016";

fn read(text: String) -> Result<LoanList, Error> {
    read_with(text, &Map::default())
}

fn confirmed(entries: &str) -> Map {
    let text = format!("version = 2\nconfirmed = true\n{entries}");
    Map::parse("map.toml", &text).expect(entries)
}

fn read_with(text: String, map: &Map) -> Result<LoanList, Error> {
    let node = NodeContext::without_counter(Country::CHINA, Zone::UTC);
    let source = Source::bytes("t", text.into(), node);
    let options = Options {
        as_of: "2026-11-30T00:00:00Z".parse().expect("a time"),
        applied_measure: Some(Measure::Freeze),
        sharing: None,
        complete_list: None,
        is_unattended: false,
        correction: false,
        backfill: false,
        trust_as_of: false,
        rule_version: String::new(),
    };
    LoanList::read(source, map, options, &|_| ())
}

#[test]
fn an_unreadable_optional_grant_date_gets_a_warning() {
    let list = read(format!(
        "loan,id_number,days_overdue,granted_at\nL,{ID},5,2026-02-31\n"
    ));
    let rows = list.expect("a table").input.rows;
    assert_eq!(
        (rows.counts().applied, rows.remarks()[0].cause.kind()),
        (1, CauseKind::UnreadGrant)
    );
}

#[test]
fn an_unusable_application_is_recognised() {
    let list = read(format!(
        "loan,id_number,days_overdue,application\nL,{ID},5,#REF!\n"
    ));
    let rows = list.expect("a table").input.rows;
    assert_eq!(rows.remarks()[0].cause.kind(), CauseKind::BadApplication);
}

#[test]
fn the_readers_causes_for_rows_have_their_kinds() {
    for (rows, expected) in [
        (",ID,,5,", CauseKind::NoNumber),
        ("L,,,5,", CauseKind::NoIdentifier),
        ("L,9999**0016,,5,", CauseKind::Masked),
        ("L,9.99E+17,,5,", CauseKind::Rounded),
        ("L,#N/A,,5,", CauseKind::Formula),
        ("L,ID,,,", CauseKind::NoDays),
        ("L,ID,,five,", CauseKind::BadDays),
        ("L,ID,ID,5,", CauseKind::NotACode),
        ("L,ID,settled,5,", CauseKind::Contradiction),
        ("L,ID,overdue,0,", CauseKind::Contradiction),
        ("L,ID,overdue,5,2026-01-01", CauseKind::Contradiction),
        ("L,ID,,0,2026-02-31", CauseKind::ImpossibleDate),
        ("L,ID,,0,ID", CauseKind::HasIdentifier),
        ("L,ID,,5", CauseKind::Fields),
        ("L,ID,,5,\nL,ID,,6,", CauseKind::Disagree),
        ("L,ID,,5,\nL,ID,,5,", CauseKind::Repeated),
        ("L,ID,,5,\nL,ID,,x,", CauseKind::InDoubt),
        ("L,ID,,5,\n合计,,,,", CauseKind::SkippedTotal),
    ] {
        let text = format!(
            "loan,id_number,status,days_overdue,closed_at\n{}\n",
            rows.replace("ID", ID)
        );
        let list = read(text).expect("a table");
        assert_eq!(
            list.input.rows.remarks()[0].cause.kind(),
            expected,
            "{rows}"
        );
    }
}

#[test]
fn causes_name_the_columns_of_the_file_in_chinese() {
    for (title, entry, cell, code, expected) in [
        (
            "逾期金额",
            "overdue_amount",
            "8200",
            "",
            "“逾期天数”与“逾期金额”相互矛盾",
        ),
        ("手机号", "phone", "空号", "", "手机号：不是一个有效的号码"),
        (
            "客户角色",
            "role",
            "保证人",
            "OTHER_PERSON",
            "客户角色：该行不是借款人",
        ),
        (
            "客户类型",
            "role",
            "企业",
            "COMPANY",
            "客户类型：借款人不是自然人",
        ),
        ("账龄", "arrears, or_age", "M12", "", "账龄：按放款后的月数"),
        ("数据月份", "list_month", "202602", "", "数据月份：与所填"),
        (
            "业务日期",
            "report_date",
            "2026-02-01",
            "",
            "业务日期：与所填",
        ),
        (
            "贷款余额",
            "balance",
            "1.200",
            "",
            "贷款余额：无法识别该金额",
        ),
        ("贷款余额", "balance", "#REF!", "", "贷款余额：该金额不报送"),
        ("罚息", "owed", "18", "", "罚息：没有逾期"),
    ] {
        let codes = if code.is_empty() {
            String::new()
        } else {
            format!("codes.'{title}'.'{cell}' = '{code}'")
        };
        let map = confirmed(&format!(
            "amount_unit = 1\ndecimal_mark = '.'\n{codes}\n\
            columns = {{ a = 'loan', b = 'id_number', '逾期天数' = 'days_overdue', '{title}' = '{entry}' }}"
        ));
        let text = format!("a,b,逾期天数,{title}\nL,{ID},0,{cell}\n");
        let list = read_with(text, &map).expect("a table");
        let text = message(list.input.rows.remarks()[0].cause).text(Language::Chinese);
        assert!(text.starts_with(expected), "{text}");
    }
}

#[test]
fn warnings_about_a_confirmed_map_are_in_chinese() {
    let map = confirmed("columns = { a = 'loan', b = 'id_number', c = 'days_overdue, signed' }");
    let list = read_with(format!("a,b,c\nL,{ID},-5\n"), &map);
    let warnings = list.expect("a table").input.warnings;
    let text: String = warnings
        .iter()
        .map(|it| message(it).text(Language::Chinese))
        .collect();
    assert!(text.contains("逾期天数均不大于零"), "{text}");
}

#[test]
fn the_readers_causes_for_files_have_their_kinds() {
    for (text, expected) in [
        ("%PDF-1.7", CauseKind::OtherFormat),
        ("PK\x03\x04", CauseKind::Damaged),
        ("loan,phone,days_overdue\n", CauseKind::NoRows),
        ("x,y\n1,2\n", CauseKind::NoHeader),
        ("loan,loan\n1,2\n", CauseKind::DuplicateColumn),
        (
            "as of 2026-09-30\nloan,days_overdue\n1,2\n",
            CauseKind::ListDate,
        ),
        ("loan,stauts\n1,2\n", CauseKind::Misspelt),
    ] {
        let error = read(text.to_owned()).expect_err("no table");
        let Error::File(errors) = error else {
            panic!("{error}")
        };
        assert_eq!(errors.listed[0].cause.kind(), expected, "{text}");
    }
}

#[test]
fn invalid_identifiers_are_described_in_chinese_with_their_column() {
    for (value, expected) in [
        ("999999199001010017", "校验位"),
        ("99999919900101", "位数"),
        ("99999919900101a016", "无效字符"),
    ] {
        let error = normalise(IdType::IdNumber, value, NEWEST_RULES).expect_err("invalid");
        let text = message(&error.into()).text(Language::Chinese);
        assert!(
            text.starts_with("身份证号：") && text.contains(expected),
            "{text}"
        );
    }
}

#[test]
fn a_cell_that_looks_like_a_cause_does_not_change_the_text() {
    let list = read(format!(
        "loan,id_number,days_overdue\nL,{ID},did you mean\n"
    ))
    .expect("a table");
    assert_eq!(
        list.input.rows.remarks()[0].cause.kind(),
        CauseKind::BadDays
    );
}

fn of_node(diagnostic: Diagnostic) -> Cause {
    Cause::of_diagnostic(diagnostic.code, diagnostic.args)
}

#[test]
fn an_invalid_identifier_reads_the_same_from_the_reader_and_from_the_node() {
    for (id_type, value) in [
        (IdType::IdNumber, "999999199001010017"),
        (IdType::IdNumber, "99999919900101"),
        (IdType::IdNumber, "99999919900101a016"),
        (IdType::BankCard, "62220212"),
        (IdType::Passport, "123456789"),
    ] {
        let error = normalise(id_type, value, NEWEST_RULES).expect_err("invalid");
        let node = of_node(error.diagnostic()).at(Place::Identifier(id_type.name().into()));
        let own = Cause::from(error);
        assert_eq!(own.to_string(), node.to_string());
        for language in Language::ALL {
            assert_eq!(message(&own).text(language), message(&node).text(language));
        }
    }
}

#[test]
fn a_waiting_row_shows_every_warning_in_the_members_time_zone_and_no_option() {
    let cause = cause!(Waiting)
        .and(&of_node(
            Code::LoanSuperseded.with("at", "2026-12-24T10:30:00Z"),
        ))
        .and(&of_node(Code::LoanNotShared.into()))
        .advise(msg!(advice_later_as_of));
    let shown = in_zone(&cause, &TimeZone::fixed(jiff::tz::offset(8)));
    for language in Language::ALL {
        let text = shown.text(language);
        assert!(
            text.starts_with(&msg!(cause_waiting).sentence(language)),
            "{text}"
        );
        assert!(text.contains("2026-12-24 18:30"), "{text}");
        assert!(
            text.ends_with(&msg!(diagnostic_loan_not_shared).sentence(language)),
            "{text}"
        );
        assert!(!text.contains("--"), "{text}");
    }
}

#[test]
fn a_nodes_sentence_is_shown_with_identifiers_masked() {
    let text = message(&cause!(Node, sentence = ID)).text(Language::English);
    assert_eq!(text, "999****016.");
}

#[test]
fn rows_are_grouped_whatever_their_cells_and_lines() {
    let rows = "A,ID,x\nB,ID,y\nC,ID,z\nD,ID,1\nD,ID,2\nE,ID,1\nE,ID,2\n".replace("ID", ID);
    let list = read(format!("loan,id_number,days_overdue\n{rows}")).expect("a table");
    let groups = groups(&list.input.rows);
    let found: Vec<_> = groups
        .iter()
        .map(|it| (it.cause.kind(), &it.lines[..], it.is_uniform()))
        .collect();
    let expected = [
        (CauseKind::Disagree, &[5, 6, 7, 8][..], false),
        (CauseKind::BadDays, &[2, 3, 4][..], true),
    ];
    assert_eq!(found, expected);
}

#[test]
fn notes_do_not_repeat_the_counts() {
    let list = read(format!("loan,id_number,days_overdue\nL,{ID}\n")).expect("a table");
    assert_eq!(note(&list.input.gaps[0], &TimeZone::UTC), None);
}
