//! The real sentences are recognised, and each cause has a wording.

use std::path::Path;

use interlock_client::{IdType, Language, Measure};
use interlock_import::loans::{LoanList, Options};
use interlock_import::{Map, Source};
use interlock_record::{Country, NEWEST_RULES, normalise};

use super::*;

const ID: &str = "999999199001010016";

fn code(text: &str) -> &'static str {
    match Cause::of(text) {
        Cause::Known(code, _) => code,
        Cause::Contradiction(..) => "CONTRADICTION",
        other => panic!("not recognised: {other:?}"),
    }
}

fn read(text: String) -> Result<LoanList, Error> {
    read_with(Source::bytes("t", text.into()), &Map::default())
}

fn read_with(source: Source, map: &Map) -> Result<LoanList, Error> {
    let options = Options {
        as_of: "2026-11-30T00:00:00Z".parse().expect("a time"),
        applied_measure: Some(Measure::Freeze),
        record_activity: false,
        correction: false,
        backfill: false,
        trust_as_of: false,
        rule_version: String::new(),
    };
    LoanList::read(source, map, options, &|_| ())
}

#[test]
fn an_unreadable_optional_grant_date_gets_a_warning() {
    let list = read(format!("loan,id_number,days_overdue,granted_at\nL,{ID},5,01/02/2026\n"));
    let rows = list.expect("a table").input.rows;
    assert_eq!((rows.counts().applied, code(rows.remarks()[0].cause)), (1, "UNREAD_GRANT"));
}

#[test]
fn an_unusable_application_is_recognised() {
    let list = read(format!("loan,id_number,days_overdue,application\nL,{ID},5,online\n"));
    let rows = list.expect("a table").input.rows;
    assert_eq!(code(rows.remarks()[0].cause), "BAD_APPLICATION");
}

#[test]
fn the_readers_causes_for_rows_are_recognised() {
    for (rows, expected) in [
        (",ID,,5,", "NO_NUMBER"),
        ("L,,,5,", "NO_IDENTIFIER"),
        ("L,9999**0016,,5,", "MASKED"),
        ("L,9.99E+17,,5,", "ROUNDED"),
        ("L,#N/A,,5,", "FORMULA"),
        ("L,ID,,,", "NO_DAYS"),
        ("L,ID,,five,", "BAD_DAYS"),
        ("L,ID,odd,5,", "BAD_STATUS"),
        ("L,ID,settled,5,", "CONTRADICTION"),
        ("L,ID,overdue,0,", "CONTRADICTION"),
        ("L,ID,overdue,5,2026-01-01", "CONTRADICTION"),
        ("L,ID,,0,01/02/2026", "BAD_DATE"),
        ("L,ID,,0,2026-02-31", "BAD_DATE"),
        ("L,ID,,0,ID", "HAS_IDENTIFIER"),
        ("L,ID,rejected,,", "NOT_A_LOAN"),
        ("L,ID,,5", "FIELDS"),
        ("L,ID,,5,\nL,ID,,6,", "DISAGREE"),
        ("L,ID,,5,\nL,ID,,5,", "REPEATED"),
        ("L,ID,,5,\nL,ID,,x,", "IN_DOUBT"),
        ("L,ID,,5,\n合计,,,,", "NOT_DATA"),
    ] {
        let text = format!("loan,id_number,status,dpd,closed_at\n{}\n", rows.replace("ID", ID));
        let list = read(text).expect("a table");
        assert_eq!(code(list.input.rows.remarks()[0].cause), expected, "{rows}");
    }
}

#[test]
fn causes_name_the_columns_of_the_file_in_chinese() {
    for (title, cell, expected) in [
        ("逾期金额", "8200", "“逾期天数”与“逾期金额”相互矛盾"),
        ("手机号", "空号", "手机号：不是一个有效的号码"),
        ("客户角色", "保证人", "客户角色：该行不是借款人"),
        ("客户角色", "7", "客户角色：无法识别"),
        ("客户类型", "企业", "客户类型：借款人不是自然人"),
        ("账龄", "M12", "账龄：按放款后的月数"),
        ("数据月份", "202602", "数据月份：与所填"),
        ("业务日期", "2026-02-01", "业务日期：与所填"),
        ("贷款余额", "1.200", "贷款余额：无法识别该金额"),
        ("贷款余额", "#REF!", "贷款余额：该金额不报送"),
        ("罚息", "18", "罚息：没有逾期"),
        ("是否转让", "部分", "是否转让：应填写"),
        ("风险分类", "B2", "风险分类：无法识别"),
        ("证件类型", "营业执照", "证件类型：不支持"),
    ] {
        let text = format!("借据号,证件号码,逾期天数,{title}\nL,{ID},0,{cell}\n");
        let list = read(text).expect("a table");
        let text = Cause::of(list.input.rows.remarks()[0].cause).message().text(Language::Chinese);
        assert!(text.starts_with(expected), "{text}");
    }
}

#[test]
fn warnings_about_a_confirmed_map_are_in_chinese() {
    let map = "version = 2\nconfirmed = true\ncolumns = { a = 'loan', b = 'id_number', c = 'days_overdue, signed' }";
    let map = Map::parse("map.toml", map).expect("a map");
    let source = Source::bytes("t", b"a,b,c\nL,99000002,-5\n".to_vec()).in_country(Country::KENYA);
    let warnings = read_with(source, &map).expect("a table").input.warnings;
    let text: String =
        warnings.iter().map(|it| Cause::of(it).message().text(Language::Chinese)).collect();
    assert!(text.contains("映射未指定时区") && text.contains("逾期天数均不大于零"), "{text}");
}

#[test]
fn the_readers_causes_for_files_are_recognised() {
    for (text, expected) in [
        ("%PDF-1.7", "OTHER_FORMAT"),
        ("PK\x03\x04", "DAMAGED"),
        ("loan,dpd\n", "NO_ROWS"),
        ("x,y\n1,2\n", "NO_HEADER"),
        ("loan,loan\n1,2\n", "DUPLICATE_COLUMN"),
        ("as of 2026-09-30\nloan,dpd\n1,2\n", "LIST_DATE"),
        ("loan,stauts\n1,2\n", "MISSPELT"),
    ] {
        let error = read(text.to_owned()).expect_err("no table");
        assert_eq!(code(&error.to_string()), expected, "{text}");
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
        let text = Cause::of(&format!("customer C-1: {error}")).message().text(Language::Chinese);
        assert!(text.starts_with("身份证号：") && text.contains(expected), "{text}");
    }
}

/// The text of all files in a directory and below.
fn sources(path: &Path) -> String {
    let Ok(entries) = std::fs::read_dir(path) else {
        return std::fs::read_to_string(path).unwrap_or_default();
    };
    entries.flatten().map(|it| sources(&it.path())).collect()
}

#[test]
fn no_cause_is_lost_when_its_sentence_is_reworded() {
    let crates = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let names = [
        "client", "engine", "import", "node", "record", "rules", "tables", "text", "types", "wire",
    ];
    let text = names.map(|name| sources(&crates.join(name).join("src"))).concat();
    for (code, phrases) in PHRASES {
        assert!(phrases.iter().any(|it| text.contains(it)), "{code}: {phrases:?}");
    }
}

#[test]
fn the_nodes_remarks_on_renewals_corrections_and_restores_are_recognised() {
    let source = include_str!("../../../../../node/src/services/loans/outcome.rs");
    for (caveat, expected) in [
        ("FlagWaits(_)", "FLAG_WAITS"),
        ("BorrowerAssumed", "BORROWER_ASSUMED"),
        ("UnconfirmedBorrower", "UNCONFIRMED_BORROWER"),
        ("UnconfirmedBuyBack(at)", "UNCONFIRMED_BUY_BACK"),
        ("CorrectionMatched(at)", "CORRECTION_MATCHED"),
        ("NothingCorrected(Some(at))", "NOTHING_CORRECTED"),
        ("NothingCorrected(None)", "NO_LOAN_TO_CORRECT"),
        ("NotARepayment", "NOT_A_REPAYMENT"),
        ("UnmatchedRepayment", "REPAYMENT_UNMATCHED"),
        ("BeforeRestore", "BEFORE_RESTORE"),
        ("RecallIncomplete", "RECALL_INCOMPLETE"),
        ("RepaymentLeft(at)", "REPAYMENT_LEFT"),
        ("ReturnedFlagsLeft(at)", "RETURNED_FLAGS_LEFT"),
        ("RepeatLeft(import)", "REPEAT_LEFT"),
        ("FlagLeft(at)", "FLAG_LEFT"),
    ] {
        let (_, arm) = source.split_once(&format!("::{caveat} => (")).expect(caveat);
        assert_eq!(code(arm.split("LoanCaveat::").next().expect("a sentence")), expected);
    }
}

#[test]
fn every_code_has_a_wording_and_other_causes_are_masked() {
    for (cause, _) in PHRASES.iter().filter(|(code, _)| !code.is_empty()) {
        assert!(!msg!(ui_import_cause, cause).text(Language::Chinese).is_ascii(), "{cause}");
    }
    assert_eq!(Cause::of(&format!("odd {ID}")), Cause::Other("odd 999****016".to_owned()));
}
