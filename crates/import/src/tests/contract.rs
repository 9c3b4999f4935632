//! A confirmed map is all that gives titles and codes their meaning.

use std::fmt::Write as _;

use rust_xlsxwriter::{ExcelDateTime, Format, Workbook, XlsxError};

use super::drafts::{confirmed, parsed, reports};
use super::{ID, loan_list, loans, options, source, workbook_source};
use crate::loans::LoanList;
use crate::read::hash;
use crate::{CodeMeaning, Draft, Error, Kind, Map};

const MAP: &str = "version = 2\nconfirmed = true\ndate_format = 'DMY'\ndecimal_mark = ','\namount_unit = 1000\n\
    [columns]\n# Agreed with the risk department.\nNo = 'loan'\nKTP = 'id_number'\nKol = 'status'\nLunas = 'closed_at'\n\
    'Tunggakan May 2026' = 'overdue_amount'\n'#' = 'ignore'\n\
    [codes.Kol]\n01 = 'SETTLED'\n-1 = { status = 'OVERDUE', days = 91 }\n";
const LIST: &str =
    "#;No;KTP;Kol;Lunas;Tunggakan May 2026\n1;A;ID;01;07/05/2026;\n2;B;ID;-1;;1,125\n";
const REPORTS: &str = "A Settled 0, B Overdue 91 112500";

#[test]
fn the_way_in_which_a_list_is_saved_does_not_matter() -> Result<(), XlsxError> {
    let reversed = LIST
        .lines()
        .map(|it| it.rsplit(';').collect::<Vec<_>>().join("\t") + "\r\n");
    for text in [
        LIST.to_owned(),
        reversed.collect(),
        LIST.to_uppercase().replace(';', " ; "),
        LIST.replace("May 2026", "Jun-26")
            .replace(";01;", ";1.0;")
            .replace("07/05/2026", "2026-05-07"),
        format!("Daftar\n{}", LIST.replace('\n', ";\n")),
    ] {
        assert_eq!(reports(source(&text), &parsed(MAP)), REPORTS, "{text}");
    }
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    sheet.write_row_matrix(0, 0, LIST.replace("ID", ID).lines().map(|it| it.split(';')))?;
    sheet.write(1, 3, 1)?.write(2, 3, -1)?.write(2, 5, 1.125)?;
    sheet.write_with_format(
        1,
        4,
        ExcelDateTime::from_ymd(2026, 5, 7)?,
        &Format::new().set_num_format("mm/dd/yy"),
    )?;
    assert_eq!(
        reports(workbook_source(workbook.save_to_buffer()?), &parsed(MAP)),
        REPORTS
    );
    workbook
        .add_worksheet()
        .write_row_matrix(0, 0, LIST.lines().map(|it| it.split(';')))?;
    assert!(
        reports(workbook_source(workbook.save_to_buffer()?), &parsed(MAP)).contains("sheets = ")
    );
    let map = parsed(&format!("sheets = 'Sheet1'\n{MAP}"));
    let list = loan_list(workbook_source(workbook.save_to_buffer()?), &map).expect("a table");
    assert!(
        list.input.warnings[0]
            .to_string()
            .contains("\"Sheet2\" is not in the map")
    );
    Ok(())
}

#[test]
fn anything_new_stops_the_import_and_is_the_only_question() {
    for (old, new, message, answer) in [
        (";No;", ";loan;", "\"No\" (loan) is missing", "loan=loan"),
        (
            "May 2026",
            "(ribu)",
            "is missing",
            "Tunggakan (ribu)=overdue_amount;amount_unit=1000",
        ),
        (
            "Kol",
            "Kolek",
            "column \"Kolek\" is not in the map",
            "Kolek=status",
        ),
        ("\n", ";x\n", "column \"x\" is not in the map", "x=ignore"),
        (
            ";01;",
            ";SETTLED;",
            "\"SETTLED\" of column \"Kol\"",
            "SETTLED=SETTLED",
        ),
        (
            ";01;",
            ";;",
            ":2: the value \"(blank)\" of column \"Kol\"",
            "(blank)=SETTLED",
        ),
        (";01;", ";चूका;", "\"चूका\"", "चूका=SETTLED"),
        ("07/05/2026", "05/17/26", "does not fit", "date_format=MDY"),
        (
            "07/05/2026",
            "7 Mei 2026",
            "[months] lacks \"mei\"",
            "mei=5",
        ),
        (
            "07/05",
            "05/17",
            ":2: \"05/17/2026\" in column \"Lunas\" does not fit the map's date_format",
            "date_format=MDY",
        ),
    ] {
        let text = LIST.replace(old, new);
        let stop = reports(source(&text), &parsed(MAP));
        assert!(stop.contains(message), "{stop}");
        let map = confirmed(
            &text,
            Kind::Loans,
            &parsed(MAP),
            &answer.split(';').collect::<Vec<_>>(),
        );
        let saved = map.save("map", MAP).expect("a map").text;
        assert!(
            saved.contains("# Agreed") && parsed(&saved) == map,
            "{saved}"
        );
        assert_eq!(reports(source(&text), &map), REPORTS);
    }
}

#[test]
fn a_status_that_only_the_last_row_has_is_guessed_but_not_imported() {
    let mut text = "loan,id_number,status,days_overdue\n".to_owned();
    for row in 0..2_000 {
        writeln!(text, "L{row},ID,CURRENT,0").expect("a string");
    }
    let read = |text: &str, map: &Map| LoanList::read(source(text), map, options(), &|_| ());
    let map = parsed(
        "version = 2\nconfirmed = true\ndays_apply_to = 'all'\n\
        [columns]\nloan = 'loan'\nid_number = 'id_number'\nstatus = 'status'\ndays_overdue = 'days_overdue'\n\
        [codes.status]\nCURRENT = 'CURRENT'\n",
    );
    read(&text, &Map::default()).expect("our own titles and codes");
    read(&text, &map).expect("the map's titles and codes");

    text += "Z,ID,late,9\n";
    let Err(Error::MapRequired { guesses, .. }) = read(&text, &Map::default()) else {
        panic!("a guess was imported");
    };
    assert_eq!(guesses.codes, [("late".to_owned(), "OVERDUE")]);
    assert!(matches!(read(&text, &map), Err(Error::MapOutdated(_))));

    for map in [Map::default(), map] {
        let draft = Draft::read(&source(&text), Kind::Loans, &map).expect("a table");
        let code = &draft.columns[2].codes[1];
        assert_eq!(code.meaning, Some(CodeMeaning::of("OVERDUE")));
        assert_eq!(code.is_open, map.is_confirmed());
    }
}

#[test]
fn refused_rows_are_imported_again_with_the_same_map() {
    let grouped =
        "借据号,dpd,借款人,抵押人\n借据号,dpd,身份证号,身份证号\nA,5 6,ID,932682198501010017\n";
    for (text, map, [wrong, right], expected) in [
        (
            &*LIST.replace("B;ID", "B;1**2"),
            parsed(MAP),
            ["1**2", "ID"],
            "B Overdue 91 112500",
        ),
        (
            grouped,
            confirmed(grouped, Kind::Loans, &Map::default(), &[]),
            ["5 6", "5"],
            "A Overdue 5",
        ),
    ] {
        let mut refused = Vec::new();
        loans(text, &map)
            .expect(text)
            .write_refused(&mut refused, ToString::to_string)
            .expect("memory is writable");
        let corrected = String::from_utf8(refused)
            .expect("UTF-8")
            .replace(wrong, right);
        assert_eq!(reports(source(&corrected), &map), expected, "{corrected}");
    }
}

#[test]
fn a_doubtful_amount_cures_no_loan_under_a_map_for_plain_amounts() {
    let list = |caption: &str, cells: &str| {
        format!("{caption}\nloan,id_number,dpd,Past Due Amount\nA,ID,{cells}\n")
    };
    let map = confirmed(&list("", "9,85000"), Kind::Loans, &Map::default(), &[]);
    for (caption, cells, expected) in [
        ("", "9,85.000", "A Overdue 9"),
        ("", "9,500/-", "A Overdue 9 50000"),
    ] {
        assert_eq!(
            reports(source(&list(caption, cells)), &map),
            expected,
            "{caption} {cells}"
        );
    }
    let repaid = source("loan,id_number,status,balance\nA,ID,SETTLED,Rs. 500/-\n");
    assert_eq!(reports(repaid, &Map::default()), "refused 2");
}

#[test]
fn a_repeated_title_moves_with_its_neighbour() {
    let text = "loan,Nama,KTP,Penjamin,KTP,dpd\nA,Sari,ID,Budi,932682198501010017,9\n";
    let map = confirmed(
        text,
        Kind::Loans,
        &Map::default(),
        &["id_number:KTP (column C)"],
    );
    let swapped = "loan,Penjamin,KTP,Nama,KTP,dpd\nA,Budi,932682198501010017,Sari,ID,9\n";
    let first = loan_list(source(swapped), &map)
        .expect("a table")
        .states()
        .next();
    assert_eq!(first.expect("a loan").borrower[0].1, ID);
}

#[test]
fn a_mistake_in_a_new_map_is_named() {
    for (old, new, expected) in [
        ("version = 2", "version = 3\nother = 1", "upgrade"),
        ("version = 2", "", "needs version = 2"),
        ("DMY", "D/M", "map:3: date_format"),
        (
            "[codes",
            "[units]\nTungakan = 1\n[codes",
            "not under [columns]",
        ),
        (
            "[codes",
            "[status]\n1 = 'SOLD'\n[codes",
            "different meanings",
        ),
        ("'ignore'", "'remark'", "nothing checks the remarks"),
        ("1000", "0", "map:5: amount_unit"),
        ("'loan'", "'loan, odd'", "map:8: unknown qualifier"),
        ("'OVERDUE'", "'SETTLED'", "map:16: SETTLED cannot have"),
    ] {
        let error = Map::parse("map", &MAP.replace(old, new))
            .expect_err(new)
            .to_string();
        assert!(error.contains(expected), "{error}");
    }
}

/// Each column's entry and its values, the usual one first. A value in quotation marks or braces is a code's meaning.
const COLUMNS: &[(&str, &[&str])] = &[
    ("id_number", &["ID"]),
    (
        "status",
        &[
            "'RUNNING'",
            "'SETTLED'",
            "'CURRENT'",
            "'SKIP'",
            "{ status = 'OVERDUE', days = 61 }",
        ],
    ),
    ("days_overdue", &["0", "70", "", "400"]),
    ("other_days_overdue, interest", &["", "0", "95"]),
    ("phone", &["13912345678", ""]),
    ("document_type", &["'ID_NUMBER'", "'PASSPORT'", "'REFUSE'"]),
    ("applied_measure", &["'FREEZE'", "'NONE'", ""]),
    ("role", &["'BORROWER'", "'OTHER_PERSON'", "'COMPANY'"]),
    (
        "classification",
        &["'NEUTRAL'", "'NORMAL'", "'LOSS'", "'SETTLED'"],
    ),
    ("written_off", &["'NO'", "'YES'", "'PENDING'", "2026-03-01"]),
    ("sold", &["'NO'", "'YES'"]),
    ("buyer", &["", "'NO'"]),
    ("closed_at", &["", "2026-05-01"]),
    ("overdue_amount", &["", "0", "8.25", "1.200"]),
    ("balance", &["900", "0"]),
    ("arrears, penalty", &["0", "5", "M12"]),
    ("arrears, mark", &["'NO'", "'YES'"]),
    ("currency", &["'SAME_UNIT'", "'OTHER_UNIT'"]),
    ("ignore", &["5", "担保人", "written off", "2020-01-01"]),
];
const TITLES: &str = "loan,status,stauts,dpd,id_number,担保人身份证号,配偶姓名,客户经理,逾期金额(万元),逾期总额(USD),欠息天数,账龄,是否结清,\
    未核销金额,核销金额,Buyer,币种,Snapshot Date,与借款人关系,角色,备注,期次,贷款金额,当前逾期天数,Total,证件类型,%,Nama";
const CODES: &str = "1,-1,0,是,否,SETTLED,OVERDUE,结清,核销,保证人,borrower,正常,损失,M3,31-60,待核销,护照,LOCK,无,NULL,合计,45000";

/// The reports of a seeded list, whose titles, codes and order of columns depend on `naming`.
fn renamed_reports(seed: u64, naming: u64) -> Vec<String> {
    let shuffled = |words: &'static str, salt: usize| {
        let mut words: Vec<_> = words.split(',').collect();
        words.sort_by_key(|it| hash(&(seed, naming, salt, it)));
        let neutral = |(index, word): (usize, &str)| {
            if naming == 0 {
                format!("x{index}")
            } else {
                word.to_owned()
            }
        };
        words
            .into_iter()
            .enumerate()
            .map(neutral)
            .collect::<Vec<_>>()
    };
    let mut titles = shuffled(TITLES, 0);
    let key = titles.pop().expect("a title");
    let mut map = format!(
        "version = 2\nconfirmed = true\ndecimal_mark = '.'\namount_unit = 1\ndays_apply_to = 'all'\ncolumns.'{key}' = 'loan'\n"
    );
    let mut lines: Vec<_> = [key]
        .into_iter()
        .chain((0..40).map(|it| format!("L{it}")))
        .collect();
    let mut used: Vec<_> = (0..COLUMNS.len())
        .filter(|it| *it < 3 || hash(&(seed, it)).is_multiple_of(2))
        .collect();
    used.sort_by_key(|it| hash(&(naming, it)));
    for column in used {
        let ((entry, values), title) = (COLUMNS[column], &titles[column]);
        let mut cells = shuffled(CODES, column);
        writeln!(map, "columns.'{title}' = '{entry}'").expect("a string");
        for (value, cell) in values.iter().zip(&mut cells) {
            if value.starts_with(['\'', '{']) {
                writeln!(map, "codes.'{title}'.'{cell}' = {value}").expect("a string");
            } else {
                (*value).clone_into(cell);
            }
        }
        for (row, line) in lines.iter_mut().enumerate() {
            let choice =
                usize::from(hash(&(seed, column, row)).to_le_bytes()[0]) % (2 * values.len());
            line.extend([
                ",",
                if row == 0 {
                    title
                } else {
                    &cells[choice.saturating_sub(values.len())]
                },
            ]);
        }
    }
    let list = loan_list(source(&lines.join("\n")), &parsed(&map)).expect(&map);
    let states = list.states().map(|it| {
        format!(
            "{:?}",
            (
                it.loan,
                it.borrower,
                it.status,
                it.days_overdue,
                it.applied_measure,
                it.amounts,
                it.buyer
            )
        )
    });
    states
        .chain([format!(
            "{:?} {:?}",
            list.input.rows.counts(),
            list.input.warnings
        )])
        .collect()
}

#[test]
fn renaming_every_title_and_code_changes_no_report() {
    let mut reported = 0;
    for seed in 0..20 {
        let expected = renamed_reports(seed, 0);
        reported += expected.len();
        for naming in 1..4 {
            assert_eq!(
                renamed_reports(seed, naming),
                expected,
                "seed {seed}, naming {naming}"
            );
        }
    }
    assert!(reported > 150, "only {reported} rows were accepted");
}
