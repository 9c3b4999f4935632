//! What a draft asks about, and how a list is read once its map is confirmed.

use super::drafts::{confirmed, parsed, reports, scripted, written};
use super::{loans, source};
use crate::{Draft, Error, Kind, Map, Setting};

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
