//! What a draft asks about, and how a list is read once its map is confirmed.

use super::{loan_list, loans, now, options, source};
use crate::activity::Book;
use crate::customers::CustomerList;
use crate::loans::LoanList;
use crate::{
    Answer, BLANK, CodeMeaning, ColumnDoubt, Draft, Error, Kind, Map, Question, Setting, Source,
};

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

/// The map of a person who accepts every guess, reads no doubtful identifier, and refuses unknown
/// codes. An empty status says nothing, and an unknown currency is another.
pub(super) fn accepted(file: &Source, kind: Kind, map: &Map) -> Map {
    const ROUNDS: usize = 10;
    let draft = Draft::read(file, kind, map).ok();
    let Some(mut draft) = draft.filter(|it| !map.is_confirmed() && !it.needs_no_map) else {
        return map.clone();
    };
    for _ in 0..ROUNDS {
        if let Some(form) = &mut draft.form {
            for field in form.fields().into_iter().filter(|it| it.is_open) {
                form.choose(field.name, &field.columns);
            }
            draft.accept_form();
        } else if let Some(confirmed) = draft.confirm() {
            return confirmed;
        } else if let Some(answer) = draft.questions().first().and_then(|it| guess(&draft, it)) {
            draft.answer(&answer);
        }
        draft.refresh(file).expect("a table");
    }
    map.clone()
}

fn guess(draft: &Draft, question: &Question) -> Option<Answer> {
    let is_guess = |answer: &Answer| match answer {
        Answer::Columns(entries) => draft.columns.iter().any(|column| {
            let is_doubted = matches!(column.doubt, Some(ColumnDoubt::Owner(_)));
            let name = column.read_as.filter(|_| !is_doubted).unwrap_or("ignore");
            column.title == entries[0].0 && name == entries[0].1
        }),
        Answer::Code { value, meaning, .. } if value == BLANK => meaning.code == "RUNNING",
        Answer::Code { meaning, .. } => ["OTHER_UNIT", "REFUSE"].contains(&meaning.code),
        Answer::Setting(Setting::DaysApplyTo, value) => value == "all",
        Answer::Setting(Setting::DaysSince, value) => value == "first_day",
        Answer::Setting(Setting::CaptionDate, value) => value == "none",
        _ => true,
    };
    question
        .choices
        .iter()
        .map(|it| it.1.clone())
        .find(is_guess)
}

/// Reads a list as a script does.
pub(super) fn scripted(text: &str, map: &Map) -> Result<LoanList, Error> {
    LoanList::read(source(text), map, options(), &|_| ())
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
fn a_written_draft_imports_nothing_and_cannot_be_confirmed_with_open_questions() {
    for (text, answers, _) in CASES {
        let draft = written(text, "");
        let refusal = scripted(text, &parsed(&draft)).err();
        assert!(
            answers.is_empty() || refusal.is_some_and(|it| it.asks_for_map()),
            "{draft}"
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
fn an_edited_guess_is_an_answer() {
    let text = "loan,id_number,dpd,Queue\nA,ID,0,yes\n";
    let draft = written(&text.replace("yes", "Team One"), "");
    let edited = parsed(&draft.replace("Queue = \"ignore\"", "Queue = \"sold\""));
    assert_eq!(reports(source(text), &edited), "A Sold 0");
}

#[test]
fn drafting_again_replaces_old_guesses() {
    let draft = written("Loan No,Contract,id_number,dpd,Sisa\nA,K,ID,9,700\n", "");
    let next = "Folio,Contract,id_number,status,Sisa\nA1,K,ID,repaid,700\n";
    let again = written(next, &draft);
    assert!(
        !again.contains("dpd") && !again.contains("Sisa = \"ignore\""),
        "{again}"
    );
}

#[test]
fn a_map_of_version_1_is_the_start_of_a_draft() {
    let map = parsed(
        "[columns]\nWho = 'role'\n[status]\n2 = 'WRITTEN_OFF'\n-2 = 'SKIP'\n'Paid-up' = 'SETTLED'",
    );
    let text = "loan,id_number,status,Who\nA,ID,2.0,borrower\nB,ID,-2,\nC,ID,paid up,\nD,ID,2,1\n";
    assert!(matches!(
        scripted(text, &map),
        Err(Error::MapRequired { .. })
    ));
    let map = confirmed(text, Kind::Loans, &map, &["(blank)=BORROWER", "1=REFUSE"]);
    assert_eq!(
        reports(source(text), &map),
        "A WrittenOff 0, C Settled 0, refused 5"
    );

    let draft = written(text, "# Ours.\n[columns]\nWho = 'role'\n");
    assert!(
        [
            "version = 2",
            "confirmed = false",
            "# Ours.",
            "Who = 'role'"
        ]
        .iter()
        .all(|it| draft.contains(it)),
        "{draft}"
    );
}

#[test]
fn only_our_own_titles_and_codes_need_no_map() {
    for text in [
        "Loan,id_number,status,role\nA,ID,SOLD,OTHER_PERSON\n",
        "loan,id_number,status,days_overdue,buyer,paid_by_other\nA,ID,,9,bolt,NO\n",
        "Overdue loans\nloan,id_number,days_overdue,overdue_amount\nA,ID,9,2500\n",
    ] {
        scripted(text, &Map::default()).expect(text);
    }

    for (text, map) in [
        (
            "loan,id_number,status,Close Date\nA,ID,WRITTEN_OFF,2026-05-01\n",
            "",
        ),
        ("loan,id_number,status\nA,ID,Recovered\n", ""),
        (
            "loan,id_number,closed_at\nA,ID,17/05/2026\n",
            "date_format = 'DMY'",
        ),
        (
            "loan,id_number,days_overdue,balance\nA,ID,9,5\n",
            "amount_unit = 1000",
        ),
        (
            "loan,id_number,days_overdue,Name\nA,ID,9,x\n",
            "ignore = 'Name'",
        ),
        (
            "(en miles)\nloan,id_number,days_overdue,overdue_amount\nA,ID,9,2.5\n",
            "",
        ),
        (
            "loan,id_number,days_overdue\nA,ID,9\nHapus buku,,\nB,ID,0\n",
            "",
        ),
    ] {
        let read = scripted(text, &parsed(map));
        assert!(matches!(read, Err(Error::MapRequired { .. })), "{text}");
    }

    let refusal = scripted(
        "loan,id_number,status,dpd,Branch\nA,ID,late,9,x\n",
        &Map::default(),
    );
    let refusal = refusal.expect_err("it needs a map").to_string();
    let guesses = r#"read: "dpd" as days_overdue, "late" as OVERDUE; unknown columns: "Branch""#;
    assert!(
        refusal.starts_with("f.csv needs a confirmed map") && refusal.ends_with(guesses),
        "{refusal}"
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
fn no_unit_is_guessed_where_a_caption_or_another_column_casts_doubt_on_it() {
    for (caption, titles, cells) in [
        ("金额单位：人民币万元", "逾期金额", "8200"),
        ("All amounts in RMB '000", "overdue amount", "8200"),
        ("币种：美元", "逾期金额", "8200"),
        ("", "贷款余额(万元),逾期金额", "20,8200"),
        ("", "贷款金额,逾期金额", "20,8"),
        ("", "逾期金额", "0.8213"),
    ] {
        let text = format!("{caption}\n借据号,身份证号,逾期天数,{titles}\nA,ID,40,{cells}\n");
        let draft = Draft::read(&source(&text), Kind::Loans, &Map::default()).expect(&text);
        let unit = draft
            .settings
            .iter()
            .find(|it| it.setting == Setting::AmountUnit);
        assert_eq!(unit.expect(&text).value, None, "{text}");
    }
}

#[test]
fn a_value_without_a_safe_meaning_is_asked_about() {
    for (title, value) in [
        ("客户类型", "抵押客户"),
        ("客户关系", "友好"),
        ("转让对象", "某资产公司"),
        ("证件类型", "营业执照"),
        ("证件类型", "01"),
        ("IFRS9 Stage", "3"),
        ("减值阶段", "第三阶段"),
        ("诉讼状态", "已撤诉"),
    ] {
        let got = super::agreement::outcome(&format!("逾期天数,{title}"), &format!("0,{value}"));
        assert_eq!(
            got,
            format!("{title} {value:?}: the map refuses this value")
        );
    }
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
fn a_draft_without_a_known_title_lists_every_column() {
    let draft = written("Folio,Clave,Atraso,Castigo\nF-1,ID,9,\n", "");
    for title in ["Folio", "Clave", "Atraso", "Castigo"] {
        assert!(draft.contains(&format!("# {title:?} = ")), "{draft}");
    }
}
