//! How a confirmed map reads amounts, dates and remarks, and what it does with cells that it cannot read.

use interlock_record::Country;

use super::drafts::{parsed, reports};
use super::{loan_list, source, source_in};
use crate::map::LOAN_CHECKS;
use crate::read::hash;
use crate::{Draft, Kind, Map};

/// The reports of rows whose last cell has this entry.
fn read(entry: &str, more: &str, rows: &str) -> String {
    let map = format!(
        "version = 2\nconfirmed = true\ndate_format = 'dmy'\ndecimal_mark = ','\namount_unit = 1\ndays_apply_to = 'running'\n\
        columns = {{ No = 'loan', KTP = 'id_number', Hari = 'days_overdue', X = '{entry}' }}\n{more}"
    );
    reports(source(&format!("No;KTP;Hari;X\n{rows}\n")), &parsed(&map))
}

#[test]
fn amounts_are_sent_with_any_one_currency_sign() {
    for amount in [
        "Rp 1.250",
        "Rp1.250,--",
        "₹1.250",
        "KSh 1.250/=",
        "$1250",
        "R$ 1.250,00",
        "₦1 250",
        "Rs.1250",
        "1.250 €",
        "1,25E+03",
    ] {
        assert_eq!(
            read("overdue_amount", "", &format!("A;ID;9;{amount}")),
            "A Overdue 9 125000",
            "{amount}"
        );
    }
    for (more, rows) in [
        ("", "A;ID;9;5 jt"),
        ("", "A;ID;9;$5\nB;ID;9;900"),
        ("", "A;ID;9;$5\nB;ID;9;Rp 900"),
        ("amount_digits = 7", "A;ID;9;USD 50"),
        ("symbols.Rp = 'SAME_UNIT'", "A;ID;9;$5"),
    ] {
        assert!(
            read("overdue_amount", more, rows).contains("[symbols] lacks"),
            "{rows}"
        );
    }
    assert_eq!(
        read("overdue_amount", "symbols.'$' = 'OTHER_UNIT'", "A;ID;9;$5"),
        "A Overdue 9"
    );
}

#[test]
fn dates_are_read_as_other_countries_write_them() {
    for date in [
        "15052026",
        "5052026",
        "15/05/2026, 14:30",
        "15.05.2026 14.30",
        "15/05/2026 02:30:00 p. m.",
        "15/mai/26",
        "15 de mayo de 2026",
    ] {
        assert_eq!(
            read("closed_at", "months.Mai = 5", &format!("A;ID;9;{date}")),
            "A Settled 0",
            "{date}"
        );
    }
    for none in [
        "31/12/99",
        "01/01/00",
        "00/01/1900",
        "31/12/9999",
        "31/12/49",
    ] {
        assert_eq!(
            read("closed_at", "", &format!("A;ID;9;{none}")),
            "A Overdue 9",
            "{none}"
        );
    }
}

#[test]
fn checks_go_by_the_map_alone() {
    let phrases =
        "codes.X = { hapus = 'SOLD', wo = 'SOLD', lunas = 'SETTLED', 'belum lunas' = 'OVERDUE' }";
    for (entry, more, rows, expected) in [
        (
            "remark",
            phrases,
            "A;ID;9;Sudah LUNAS\nB;ID;9;belum lunas\nC;ID;9;paid in full",
            "B Overdue 9, C Overdue 9, refused 2",
        ),
        (
            "list_month",
            "",
            "A;ID;0;01/2026\nB;ID;0;05/2026\nC;ID;0;May-26\nD;ID;9;soon",
            "B Current 0, C Current 0, refused 2, refused 5",
        ),
        ("remark", phrases, "A;ID;0;dihapuskan", "refused 2"),
        (
            "balance",
            "",
            "A;ID;9;700\nLN 1002;;;700",
            "A Overdue 9, refused 3",
        ),
        (
            "status",
            "codes.X.Lunas = 'SETTLED'",
            "A;ID;0;Lunas\n;;;Lunas",
            "A Settled 0, refused 3",
        ),
        (
            "balance",
            "captions = { Hapus = 'WRITTEN_OFF', Cabang = 'NEUTRAL', Jumlah = 'NEUTRAL' }",
            "Hapus\nCabang\nA;ID;0;\nJumlah;;;5\nCabang\nB;ID;0;",
            "refused 4, refused 7",
        ),
        (
            "written_off",
            "",
            "A;ID;0;50000\nB;ID;0;1052050",
            "refused 2, refused 3",
        ),
        (
            "remark",
            phrases,
            "A;ID;0;WO, sebagian lunas\nB;ID;0;network",
            "B Current 0, refused 2",
        ),
        (
            "balance",
            "captions = { Hapus = 'WRITTEN_OFF', Penjamin = 'OTHER_PERSON', Aktif = 'NEUTRAL' }",
            "Hapus;;;700\nA;ID;0;\nPenjamin\nB;ID;9;\nAktif;;;\nC;ID;0;",
            "C Current 0, refused 3",
        ),
        (
            "balance",
            "",
            "A;ID;9;700\nSoma;1 crédito;;700\nRevisó:;Ana López;;",
            "A Overdue 9",
        ),
        (
            "status",
            "codes.X.2 = { status = 'RUNNING', days = 31 }",
            "A;ID;0;2",
            "refused 2",
        ),
        (
            "status",
            "codes.X.'Al día' = 'CURRENT'",
            "A;ID;0;Al di\u{301}a",
            "A Current 0",
        ),
        ("buyer", "codes.X.no = 'YES'", "A;ID;0;no", "A Sold 0"),
        (
            "overdue_amount",
            "",
            "A;ID;9;-700\nB;ID;0;(500)",
            "A Overdue 9, refused 3",
        ),
        (
            "overdue_amount",
            "",
            "A;ID;9;700\nB;ID;0;-5\nC;ID;0;$ -",
            "A Overdue 9 70000, B Current 0, C Current 0",
        ),
        (
            "balance",
            "captions.Selesai = 'NEUTRAL'",
            ";;-;-\nA;ID;9;700\nB;;9;700\nJumlah;;;1.400\nSelesai",
            "A Overdue 9, refused 4",
        ),
    ] {
        assert_eq!(read(entry, more, rows), expected, "{entry}: {rows}");
    }
}

#[test]
fn junk_in_a_column_that_could_show_arrears_eases_no_loan() {
    const JUNK: [&str; 7] = [
        "cinco mil",
        "५०००",
        "?",
        "#REF!",
        "7x7",
        "99/99/2026",
        "1.2.3",
    ];
    let fields = LOAN_CHECKS.iter().chain(&["status", "closed_at", "as_of"]);
    let not_needed = [
        "remark",
        "instalment",
        "application",
        "balance",
        "remaining",
        "matures_at",
        "extended",
        "recovered",
        "impersonated",
        "currency",
        "report_date",
    ];
    for field in fields.filter(|it| !not_needed.contains(it)) {
        assert!(
            ["status", "role"].contains(field) || read(field, "", "A;ID;0;") == "A Current 0",
            "{field}"
        );
        for (seed, first) in JUNK.iter().enumerate() {
            let second = JUNK[usize::from(hash(&(field, seed)).to_le_bytes()[0]) % JUNK.len()];
            for junk in [(*first).to_owned(), format!("{first} {second}")] {
                let got = read(field, "", &format!("A;ID;0;{junk}"));
                assert!(!got.starts_with("A "), "{field} {junk}: {got}");
            }
        }
    }
}

#[test]
fn days_that_may_be_grouped_are_refused_outside_china() {
    let list = "loan;passport;days_overdue\nA;USA 123456789;1.000\n";
    assert_eq!(reports(source(list), &Map::default()), "A Overdue 1");
    assert_eq!(
        reports(source_in(Country::INDONESIA, list), &Map::default()),
        "refused 2"
    );
}

#[test]
fn samples_show_amounts_and_examples_show_every_code() {
    let list = source(
        "loan;id_number;status;dpd;Sisa\nA;ID;late;9;5.000.000\nB;ID;late;9;13.912.345.678\nC;ID;M1;9;\nD;ID;declined;;\n",
    );
    let draft = Draft::read(&list, Kind::Loans, &Map::default()).expect("a table");
    assert_eq!(draft.columns[4].samples, ["5.000.000", "13****78"]);
    let examples = loan_list(list, &Map::default())
        .expect("a table")
        .examples();
    assert_eq!(
        examples.iter().map(|it| it.line).collect::<Vec<_>>(),
        [2, 4, 5]
    );
}
