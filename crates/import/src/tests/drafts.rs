//! What a draft asks about, and how a list is read once its map is confirmed.

use super::{loan_list, loans, now, source};
use crate::activity::Book;
use crate::customers::CustomerList;
use crate::{Answer, CodeMeaning, Draft, Error, Kind, Map, Source};

/// Each loan's number, state, days and overdue amount, then the refused rows; or the error.
pub(super) fn reports(file: Source, map: &Map) -> String {
    let list = match loan_list(file, map) {
        Ok(list) => list,
        Err(error) => return error.to_string(),
    };
    let loans = list.states().map(|it| {
        let amount = it
            .amounts
            .overdue
            .map(|it| format!(" {it}"))
            .unwrap_or_default();
        format!("{} {:?} {}{amount}", it.loan, it.status, it.days_overdue)
    });
    let refused = super::refused_lines(&list.input)
        .into_iter()
        .map(|it| format!("refused {it}"));
    loans.chain(refused).collect::<Vec<_>>().join(", ")
}

/// Gives exactly these answers, such as `Title=field` or `code=OVERDUE 61`, and confirms the map.
/// On the form, `field:Title` chooses a column, and other open fields get none.
pub(super) fn confirmed(text: &str, kind: Kind, map: &Map, answers: &[&str]) -> Map {
    let file = source(text);
    let mut draft = Draft::read(&file, kind, map).expect(text);
    let (fields, answers): (Vec<&str>, Vec<&str>) = answers.iter().partition(|it| it.contains(':'));
    super::form::fill(&mut draft, &fields);
    draft.refresh(&file).expect(text);
    for wanted in answers {
        assert!(
            draft.confirm().is_none(),
            "{wanted} is not asked for: {text}"
        );
        let (key, value) = wanted.split_once('=').expect("an answer");
        let (name, days) = value
            .split_once(' ')
            .map_or((value, None), |it| (it.0, it.1.parse().ok()));
        let mut choices = draft
            .questions()
            .into_iter()
            .flat_map(|it| it.choices)
            .map(|it| it.1);
        let found = choices.find(|it| match it {
            Answer::Columns(columns) => columns[0].0 == key && columns[0].1 == name,
            Answer::Code { value, meaning, .. } => value == key && meaning.code == name,
            Answer::Setting(setting, value) => setting.name() == key && value == name,
            Answer::Term { text, meaning, .. } => text == key && *meaning == name,
            _ => false,
        });
        let mut answer = found.unwrap_or_else(|| panic!("{wanted}: {:?}", draft.questions()));
        if let Answer::Code { meaning, .. } = &mut answer {
            *meaning = CodeMeaning { days, ..*meaning };
        }
        draft.answer(&answer);
        draft.refresh(&file).expect(text);
        // An answer can call for another field.
        super::form::fill(&mut draft, &[]);
    }
    let map = draft
        .confirm()
        .unwrap_or_else(|| panic!("{text}: {:?}", draft.questions()));
    let saved = map.save("map", "", &[]).expect("a map").text;
    assert_eq!(parsed(&saved), map, "{saved}");
    assert!(
        !Draft::read(&file, kind, &map).expect(text).has_changes(),
        "{saved}"
    );
    map
}

pub(super) fn parsed(text: &str) -> Map {
    Map::parse("map", text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

pub(super) fn written(text: &str, before: &str) -> String {
    let draft = Draft::read(&source(text), Kind::Loans, &parsed(before)).expect(text);
    draft
        .save(&source(text), "map", before)
        .expect("a map")
        .text
}

/// A list, the answers to its questions, and the beginning of its reports.
const CASES: &[(&str, &[&str], &str)] = &[
    (
        "loan,id_number,status\nA,ID,3\nB,ID,-3\n",
        &["3=SETTLED", "-3=SOLD"],
        "A Settled 0, B Sold 0",
    ),
    (
        "loan,id_number,dpd,客户类型\nA,ID,9,2\nB,ID,9,1\n",
        &["1=BORROWER", "2=OTHER_PERSON"],
        "B Overdue 9",
    ),
    (
        "loan,id_number,status,Sisa\nA,ID,repaid,700\n",
        &["balance:Sisa", "amount_unit=1"],
        "refused 2",
    ),
    (
        "loan,id_number,dpd,Hapus Buku\nA,ID,0,Ya\n",
        &["written_off:Hapus Buku", "Ya=YES"],
        "A WrittenOff 0",
    ),
    (
        "loan,id_number,dpd,Risk Class\nA,ID,0,E\nB,ID,0,A\n",
        &["E=LOSS", "A=NORMAL"],
        "B Current 0, refused 2",
    ),
    (
        "loan,Nama,phone,dpd,Penjamin,Id No\nA,Sari,13912345678,9,Budi,ID\n",
        &["Id No=ignore"],
        "A Overdue 9",
    ),
    (
        "Posisi per 03/02/2026\nloan,id_number,dpd\nA,ID,0\n",
        &["caption_date=1"],
        "f.csv:1: \"Posisi per",
    ),
    (
        "Posisi per 01/06/2026\nloan,id_number,dpd\nA,ID,0\n",
        &["caption_date=1"],
        "A Current 0",
    ),
    (
        "Dalam jutaan\nloan,id_number,dpd,Past Due Amount\nA,ID,9,2.5\n",
        &["amount_unit=1000000"],
        "A Overdue 9 250000000",
    ),
    (
        "loan,id_number,dpd,Past Due Amount\nA,ID,9,2.500\n",
        &["decimal_mark=,"],
        "A Overdue 9 250000",
    ),
    (
        "loan,id_number,dpd,Past Due Amount\nA,ID,9,\"2,50,000\"\n",
        &["amount_unit=1"],
        "A Overdue 9 25000000",
    ),
    (
        "Folio,Loan No,id_number,dpd\nF-7001,1,ID,9\n",
        &["loan:Folio"],
        "F-7001 Overdue 9",
    ),
    (
        "loan,id_number,dpd,Payoff Date\nA,ID,0,07/05/2026\n",
        &["date_format=DMY"],
        "A Settled 0",
    ),
    (
        "loan,id_number,dpd,Payoff Date\nA,ID,0,07/05/2026\n",
        &["date_format=MDY"],
        "A Current 0",
    ),
    (
        "loan,id_number,dpd,Payoff Date\nA,ID,0,17.05.2026 09:30\n",
        &[],
        "A Settled 0",
    ),
    (
        "loan,id_number,status\nA,ID,Mora 31-60\n",
        &["Mora 31-60=OVERDUE 31"],
        "A Overdue 31",
    ),
    (
        "loan,id_number,status,dpd\nA,ID,repaid,-4\nB,ID,late,8\n",
        &["days_apply_to=running"],
        "A Settled 0, B Overdue 8",
    ),
    (
        "loan,id_number,dpd,Overdue Threshold\nA,ID,0,25\n",
        &["Overdue Threshold=ignore"],
        "A Current 0",
    ),
    (
        "loan,id_number,dpd,Overdue Handler\nA,ID,9,Budi\n",
        &["Overdue Handler=ignore"],
        "A Overdue 9",
    ),
    (
        "loan,id_number,dpd,Kol\nA,ID,0,1\nB,ID,0,1\nC,ID,0,2\nD,ID,0,2\nE,ID,0,5\n",
        &["arrears:Kol", "1=NORMAL", "2=NORMAL", "5=LOSS"],
        "A Current 0, B Current 0, C Current 0, D Current 0, refused 6",
    ),
    (
        "loan,id_number,dpd,Castigo,IFRS9 Stage\nA,ID,9,,1\n",
        &[
            "written_off:Castigo",
            "IFRS9 Stage=classification",
            "1=NORMAL",
        ],
        "A Overdue 9",
    ),
    (
        "loan,id_number,dpd,status\nA,ID,0,?\n",
        &["?=REFUSE"],
        "refused 2",
    ),
    (
        "loan,id_number,dpd,Tipo,Pago\nA,ID,9,Aval,\nB,ID,9,Aval,\nC,ID,0,Titular,17/05/2026\n",
        &[
            "role:Tipo",
            "Aval=OTHER_PERSON",
            "Titular=BORROWER",
            "closed_at:Pago",
        ],
        "C Settled 0",
    ),
    (
        "Al 31 de marzo de 2026\nloan,id_number,dpd\nA,ID,0\n",
        &["caption_date=1"],
        "f.csv:1: \"Al 31 de marzo de 2026",
    ),
    (
        "Corte May-31\nloan,id_number,dpd\nA,ID,0\n",
        &["caption_date=1"],
        "A Current 0",
    ),
    (
        "Corte Mar-31\nloan,id_number,dpd\nA,ID,0\n",
        &["caption_date=1"],
        "f.csv:1: \"Corte Mar-31",
    ),
    (
        "Mes 02/2026\nloan,id_number,dpd\nA,ID,0\n",
        &["caption_date=1"],
        "f.csv:1: \"Mes",
    ),
    (
        "loan,Id Type,Id No,dpd\nA,7,USA 123456789,9\n",
        &["7=PASSPORT"],
        "A Overdue 9",
    ),
    (
        "loan,id_number,status\nA,ID,odd\nB,ID,sold\n",
        &["odd=REFUSE"],
        "B Sold 0, refused 2",
    ),
    (
        "Folio;Clave;Atraso 2026\nF-1;ID;9\n",
        &["loan:Folio", "id_number:Clave", "days_overdue:Atraso 2026"],
        "F-1 Overdue 9",
    ),
    (
        "loan,id_number,dpd,Estado\nA,ID,9,Mora\nB,ID,0,Castigado\n",
        &["status:Estado", "Mora=OVERDUE", "Castigado=WRITTEN_OFF"],
        "A Overdue 9",
    ),
    (
        "loan,id_number,dpd,Loan Status\nA,ID,0,\n",
        &["(blank)=WRITTEN_OFF"],
        "A WrittenOff 0",
    ),
    (
        "loan,id_number,status\nA,ID,10010002\n",
        &["10010002=SETTLED"],
        "A Settled 0",
    ),
    (
        "loan,id_number,dpd,Castigo\nA,ID,0,50000\n",
        &["written_off:Castigo", "amount_unit=1"],
        "A WrittenOff 0 5000000",
    ),
    (
        "loan,id_number,dpd,Sold To\nA,ID,9,Tidak\n",
        &["Tidak=NO"],
        "A Overdue 9",
    ),
    (
        "loan,id_number,dpd\nA,ID,-6\nB,ID,9\n",
        &[],
        "A Current 0, B Overdue 9",
    ),
    (
        "loan,id_number,dpd\nA,ID,9 hari\n",
        &["hari=SAME_UNIT"],
        "A Overdue 9",
    ),
    (
        "loan,id_number,dpd,Payoff Date\nA,ID,0,15-Mei-2026\n",
        &["mei=5"],
        "A Settled 0",
    ),
    (
        "Bulan Agustus 2025\nloan,id_number,dpd\nA,ID,0\n",
        &["agustus=8", "caption_date=1"],
        "f.csv:1: \"Bulan",
    ),
    (
        "Printed 2026-06-01\nloan,id_number,dpd\nA,ID,0\n",
        &["caption_date=none"],
        "A Current 0",
    ),
    (
        "已核销贷款清单\nloan,id_number,dpd\nA,ID,0\n",
        &[],
        "refused 3",
    ),
    (
        "loan,id_number,dpd,最早未还日期\nA,ID,0,2026-01-05\n",
        &[],
        "refused 2",
    ),
    (
        "loan,id_number,dpd,余额(元),未还利息(元)\nA,ID,95,0,300\n",
        &[],
        "A Overdue 95",
    ),
];

#[test]
fn what_is_ambiguous_is_asked_and_then_read_as_answered() {
    for (text, answers, expected) in CASES {
        let got = reports(
            source(text),
            &confirmed(text, Kind::Loans, &Map::default(), answers),
        );
        assert!(got.starts_with(expected), "{text}: {got}");
    }
}

#[test]
fn a_written_draft_changes_nothing_and_cannot_be_confirmed_with_open_questions() {
    for (text, answers, _) in CASES {
        let draft = written(text, "");
        assert_eq!(
            reports(source(text), &parsed(&draft)),
            reports(source(text), &Map::default())
        );
        assert_eq!(written(text, &draft), draft);
        assert!(
            ![super::ID, "Sari", "Budi", "F-7001"]
                .iter()
                .any(|it| draft.contains(it)),
            "{draft}"
        );
        let forced = loans(
            text,
            &parsed(&draft.replace("confirmed = false", "confirmed = true")),
        );
        assert_eq!(
            matches!(forced, Err(Error::MapOutdated(_))),
            !answers.is_empty(),
            "{draft}"
        );
    }
}

#[test]
fn a_draft_serves_files_with_other_columns_but_notices_a_lost_loan_number() {
    let draft = written(
        "Loan No,Contract,id_number,dpd,Queue\nA,K,ID,9,Team One\n",
        "",
    );
    let read = |text| reports(source(text), &parsed(&draft));
    assert_eq!(
        read("Contract,id_number,dpd,Queue\nK,ID,9,x\n"),
        "K Overdue 9"
    );
    assert_eq!(
        read("Contract,id_number,dpd,Town\nK,ID,9,Bogor\n"),
        "K Overdue 9"
    );
    assert_eq!(read("借据号,id_number,status\nA,ID,sold\n"), "A Sold 0");
    assert_eq!(
        read("Loan No,id_number,dpd,Queue\nA,ID,0,written off\n"),
        "refused 2"
    );
    assert!(
        read("Folio,Contract,id_number,dpd\nA1,K,ID,0\n").contains("\"Loan No\" (loan) is missing")
    );

    let edited = parsed(&draft.replace("Queue = \"ignore\"", "Queue = \"sold\""));
    assert_eq!(
        reports(source("loan,id_number,dpd,Queue\nA,ID,0,yes\n"), &edited),
        "A Sold 0"
    );
}

#[test]
fn drafting_again_replaces_old_guesses_except_a_lost_loan_number() {
    let draft = written("Loan No,Contract,id_number,dpd,Sisa\nA,K,ID,9,700\n", "");
    let next = "Folio,Contract,id_number,status,Sisa\nA1,K,ID,repaid,700\n";
    let again = written(next, &draft);
    assert!(
        !again.contains("dpd") && !again.contains("Sisa = \"ignore\""),
        "{again}"
    );
    assert!(reports(source(next), &parsed(&again)).contains("\"Loan No\" (loan) is missing"));
}

#[test]
fn a_released_map_keeps_signs_and_roles() {
    let map = parsed(
        "[columns]\nWho = 'role'\n[status]\n2 = 'WRITTEN_OFF'\n-2 = 'SKIP'\n'Paid-up' = 'SETTLED'",
    );
    let text = "loan,id_number,status,Who\nA,ID,2.0,borrower\nB,ID,-2,\nC,ID,paid up,\nD,ID,2,1\n";
    assert_eq!(
        reports(source(text), &map),
        "A WrittenOff 0, C Settled 0, refused 5"
    );
    assert!(loans(text, &map).expect("a table").has_questions());
}

#[test]
fn without_a_confirmed_map_odd_lists_are_read_as_released() {
    for (map, caption, title, cells, expected) in [
        ("", "(内部资料)", "逾期金额", "9,35", "A Overdue 9 3500"),
        ("", "", "逾期金额(万美元)", "0,0.004", "refused 3"),
        (
            "",
            "(Confidential)",
            "Past Due Amount",
            "9,35",
            "A Overdue 9 3500",
        ),
        (
            "columns.'类别' = 'role'",
            "",
            "类别",
            "9,农户\nB,ID,9,个体户",
            "A Overdue 9, B Overdue 9",
        ),
        (
            "columns.'类别' = 'role'",
            "",
            "类别",
            "9,农户\nB,ID,9,OTHER",
            "A Overdue 9, B Overdue 9",
        ),
        (
            "columns.Who = 'role'",
            "",
            "Who",
            "9,借款人\nB,ID,9,G",
            "A Overdue 9, refused 4",
        ),
        (
            "columns.Who = 'role'",
            "",
            "Who",
            "9,个人客户\nB,ID,9,GTR",
            "A Overdue 9, refused 4",
        ),
        (
            "columns.Who = 'role'",
            "",
            "Who,逾期金额",
            "9,农户,0.8213\nB,ID,9,OTHER,5000\nC,ID,9,OTHER,5000",
            "A Overdue 9, B Overdue 9 500000, C Overdue 9 500000",
        ),
        ("columns.'本人' = 'role'", "", "本人", "9,是", "A Overdue 9"),
        (
            "columns.Who = 'role'",
            "",
            "Who",
            "9,Holder\nB,ID,9,Guarantor",
            "A Overdue 9",
        ),
        (
            "columns.Who = 'role'",
            "",
            "Who",
            "9,H\nB,ID,9,G",
            "refused 3, refused 4",
        ),
        ("", "", "List Month", "9,2026-01", "A Overdue 9"),
        ("", "", "status", "9,SKIP", "refused 3"),
        (
            "columns.'客户类型' = 'role'",
            "",
            "客户类型",
            "9,农户",
            "A Overdue 9",
        ),
        (
            "columns.'是否本人' = 'role'",
            "",
            "是否本人",
            "9,是",
            "A Overdue 9",
        ),
        ("status.'-' = 'SKIP'", "", "status", "0,--", ""),
    ] {
        let text = format!("{caption}\nloan,id_number,dpd,{title}\nA,ID,{cells}\n");
        assert_eq!(reports(source(&text), &parsed(map)), expected, "{text}");
    }
}

#[test]
fn only_our_own_titles_and_codes_need_no_map() {
    let warning = |text| {
        loans(text, &Map::default())
            .expect(text)
            .guesses()
            .map(ToString::to_string)
    };
    let dated = warning("loan,id_number,closed_at\nA,ID,17/05/2026\n");
    assert!(dated.is_some_and(|it| it.contains("formats")));
    assert_eq!(
        warning("Loan,id_number,status,role\nA,ID,SOLD,OTHER_PERSON\n"),
        None
    );
    assert_eq!(
        warning("loan,id_number,status,days_overdue,buyer,paid_by_other\nA,ID,,9,bolt,NO\n"),
        None
    );
    assert_eq!(
        warning("loan,id_number,status,dpd,Branch\nA,ID,late,9,x\n").as_deref(),
        Some(
            r#"no map is confirmed; guessed: "dpd" as days_overdue, "late" as OVERDUE; columns that are not read: "Branch""#
        )
    );
}

#[test]
fn captions_in_unknown_words_are_noticed_without_a_map() {
    let text = "Corte al 2026-01-31\n(en miles)\nloan,id_number,dpd,Past Due Amount\nA,ID,9,2.5\n";
    assert_eq!(reports(source(text), &Map::default()), "A Overdue 9 250");
    assert_eq!(
        loans(text, &Map::default())
            .expect("a table")
            .warnings
            .len(),
        2
    );
}

#[test]
fn books_and_customer_lists_have_maps_too() {
    let text = "Folio,id_number,date,type\nA,ID,02/05/2026,K\n";
    let map = confirmed(
        text,
        Kind::Activity,
        &Map::default(),
        &["Folio=case_ref", "K=GRANTED", "date_format=DMY"],
    );
    let read = |text: &str| Book::read(source(text), &map, None, now(), &|_| ());
    assert_eq!(read(text).expect("a table").input.rows.counts().applied, 1);
    assert!(matches!(
        read(&text.replace(",K", ",loan")),
        Err(Error::MapOutdated(_))
    ));

    let map = confirmed(
        "Socio,id_number\nC,ID\n",
        Kind::Customers,
        &Map::default(),
        &["Socio=reference"],
    );
    let read = |text| CustomerList::read(source(text), &map, &|_| ());
    assert_eq!(
        read("id_number,SOCIO\nID,C\n")
            .expect("a table")
            .input
            .rows
            .counts()
            .applied,
        1
    );
    assert!(matches!(
        read("reference,id_number\nC,ID\n"),
        Err(Error::MapOutdated(_))
    ));
}

#[test]
fn units_and_empty_dates_are_asked_about() {
    for (title, cell, answers) in [
        ("Bakaya", "42000", &["balance:Bakaya", "amount_unit=1"][..]),
        ("Payoff Date", "", &["date_format=DMY"]),
    ] {
        confirmed(
            &format!("loan,id_number,dpd,{title}\nA,ID,9,{cell}\n"),
            Kind::Loans,
            &Map::default(),
            answers,
        );
    }
}

#[test]
fn outside_china_a_servers_utc_is_not_saved() {
    let (kenya, mut map) = ("KE".parse().expect("a country"), Map::default());
    map.assume_zone("+00:00".parse().expect("an offset"), kenya);
    let file = source("loan,id_number,dpd\nA,28471936,9\n").in_country(kenya);
    let mut draft = Draft::read(&file, Kind::Loans, &map).expect("a table");
    let text = draft.save(&file, "map", "").expect("a map").text;
    assert!(
        draft.confirm().is_none() && text.contains("# time_zone = "),
        "{text}"
    );
    let forced = parsed(&text.replace("confirmed = false", "confirmed = true"));
    assert!(loan_list(file, &forced).expect("a table").input.warnings[0].contains("time_zone"));
    super::form::fill(&mut draft, &[]);
    draft.map.time_zone = Some(map.offset());
    assert!(draft.confirm().is_some());
}

#[test]
fn a_draft_without_a_known_title_lists_every_column() {
    let draft = written("Folio,Clave,Atraso,Castigo\nF-1,ID,9,\n", "");
    for title in ["Folio", "Clave", "Atraso", "Castigo"] {
        assert!(draft.contains(&format!("# {title:?} = ")), "{draft}");
    }
}
