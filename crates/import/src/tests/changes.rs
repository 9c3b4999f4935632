//! What happens when captions and columns change after a map was confirmed, on a screen or by editing.

use super::drafts::{confirmed, parsed, reports, written};
use super::{ID, loan_list, loans, source, workbook_source};
use crate::{Draft, Kind, Map};

fn list(caption: &str, amount: &str) -> String {
    format!("{caption}\nloan,id_number,dpd,Past Due Amount\nA,ID,9,{amount}\n")
}

#[test]
fn a_changed_caption_asks_for_the_unit_again() {
    let first = confirmed(
        &list("Cartera, 12 filas", "5000"),
        Kind::Loans,
        &Map::default(),
        &["amount_unit=1"],
    );
    assert_eq!(
        reports(source(&list("CARTERA, 13 filas", "5")), &first),
        "A Overdue 9 500"
    );

    let next = list("Cartera en miles", "5000");
    assert!(reports(source(&next), &first).contains("[captions] lacks \"cartera en miles\""));
    let second = confirmed(
        &next,
        Kind::Loans,
        &first,
        &["cartera en miles=NEUTRAL", "amount_unit=1000"],
    );
    assert_eq!(reports(source(&next), &second), "A Overdue 9 500000000");

    let bare = list("", "5000");
    assert!(reports(source(&bare), &second).contains("without the caption"));
    let third = confirmed(&bare, Kind::Loans, &second, &["amount_unit=1"]);
    assert_eq!(reports(source(&bare), &third), "A Overdue 9 500000");
}

#[test]
fn an_added_caption_stops_the_import_if_it_may_matter_and_warns_otherwise() {
    let map = confirmed(&list("", "8500000"), Kind::Loans, &Map::default(), &[]);
    for text in [
        list("Dalam ribuan", "8500"),
        list("", "8500\nCifras en miles"),
        list("", "8500000\nHapus buku,,,\nB,ID,0,"),
        list("In millions", "8500000"),
        list("担保人名单", "8500000"),
        list("", "8500\nNote: dalam ribuan"),
    ] {
        assert!(
            reports(source(&text), &map).contains("[captions] lacks"),
            "{text}"
        );
    }
    let input = loans(&list("Daftar", "900000"), &map).expect("a table");
    assert!(
        input.warnings[0].to_string().contains("is not in the map"),
        "{:?}",
        input.warnings
    );
}

#[test]
fn the_details_of_a_printout_may_change_but_not_its_subject() {
    for (first, next, answers, stops) in [
        (
            "Daftar\n制表人:张三",
            "Daftar\n制表人:李四",
            &["amount_unit=1"][..],
            false,
        ),
        (
            "Daftar\nSenin, 25/05/2026",
            "Daftar\nMinggu, 31/05/2026",
            &["amount_unit=1", "caption_date=1"],
            false,
        ),
        (
            "Laporan: aktif",
            "Laporan: hapus buku",
            &["amount_unit=1"],
            true,
        ),
        ("已核销贷款清单", "Hapus buku", &["amount_unit=1"], true),
    ] {
        let map = confirmed(&list(first, "5000"), Kind::Loans, &Map::default(), answers);
        assert_eq!(loans(&list(next, "5000"), &map).is_err(), stops, "{next}");
    }
}

#[test]
fn a_caption_means_what_the_map_says() {
    for (caption, meaning, expected) in [
        ("Daftar penjamin", "OTHER_PERSON", ""),
        ("担保人名单", "NEUTRAL", "A Overdue 9"),
    ] {
        let map = format!(
            "version = 2\nconfirmed = true\ncolumns = {{ a = 'loan', b = 'id_number', c = 'days_overdue' }}\ncaptions.'{caption}' = '{meaning}'"
        );
        assert_eq!(
            reports(
                source(&format!("{caption}\na,b,c\nA,ID,9\n")),
                &parsed(&map)
            ),
            expected
        );
    }
}

#[test]
fn a_month_in_unknown_words_is_asked_for_and_then_checked() {
    let list = |date| format!("Posisi {date}\nloan,id_number,dpd\nA,ID,0\n");
    let map = confirmed(
        &list("1 Juni 2026"),
        Kind::Loans,
        &Map::default(),
        &["caption_date=1"],
    );
    let printed = format!("Dicetak 2026-06-01\n{}", list("31 Maret 2026"));
    assert!(reports(source(&printed), &map).contains("is not the date given"));
    let old = list("31 Des 2025 14:30");
    assert!(reports(source(&old), &map).contains("[months] lacks \"des\""));
    let map = confirmed(&old, Kind::Loans, &map, &["des=12"]);
    assert!(reports(source(&old), &map).contains("is not the date given"));
}

#[test]
fn an_edited_draft_names_a_repeated_title_by_its_neighbour() {
    let text = "loan,Nama,KTP,Penjamin,KTP,dpd\nA,Sari W,ID,Budi S,932682198501010017,9\n";
    let draft = written(text, "")
        .replace(
            "# \"KTP (after Nama)\" = \"\"",
            "\"KTP (after Nama)\" = \"id_number\"",
        )
        .replace(
            "# \"KTP (after Penjamin)\" = \"\"",
            "\"KTP (after Penjamin)\" = \"ignore\"",
        );
    let map = written(text, &draft).replace("confirmed = false", "confirmed = true");
    let swapped = "loan,Penjamin,KTP,Nama,KTP,dpd\nA,Budi S,932682198501010017,Sari W,ID,9\n";
    let first = loan_list(source(swapped), &parsed(&map))
        .expect(&map)
        .states()
        .next();
    assert_eq!(first.expect("a loan").borrower[0].1, ID);
    let by_position = parsed(&map.replace("after Nama", "column C"));
    assert!(
        loans(text, &by_position).expect("a table").warnings[0]
            .to_string()
            .contains("by its position")
    );
}

#[test]
fn a_renamed_charge_does_not_lose_its_unit() {
    let map = parsed(
        "version = 2\nconfirmed = true\namount_unit = 1\nunits.Bunga = 1000\n\
        columns = { a = 'loan', b = 'id_number', c = 'days_overdue', d = 'overdue_amount', Bunga = 'arrears, interest' }",
    );
    let text = "a,b,c,d,Jasa\nA,ID,9,6000,5\n";
    let map = confirmed(
        text,
        Kind::Loans,
        &map,
        &["Jasa=arrears", "amount_unit=1000"],
    );
    assert_eq!(reports(source(text), &map), "A Overdue 9 1100000");
    let wider = "a,b,c,d,Jasa,Kol\nA,ID,9,6000,5,\n";
    confirmed(wider, Kind::Loans, &map, &["Kol=written_off"]);
}

#[test]
fn a_meaning_that_the_field_lacks_is_not_dropped() {
    let map = "version = 2\nconfirmed = true\ncolumns = { a = 'loan', b = 'id_number', c = 'status' }\ncodes.c.Settled = 'LOSS'";
    let got = reports(source("a,b,c\nA,ID,Settled\n"), &parsed(map));
    assert!(got.contains("cannot mean LOSS"), "{got}");
}

#[test]
fn a_book_is_asked_for_its_dates_and_its_status() {
    let text = "case_ref,id_number,Tarehe,Hali\nA,ID,2026-05-01,Hai\n";
    confirmed(
        text,
        Kind::Activity,
        &Map::default(),
        &["Tarehe=observed_at", "Hali=status", "Hai=RUNNING"],
    );
}

#[test]
fn empty_repayment_dates_do_not_replace_the_days_overdue() {
    confirmed(
        "loan,id_number,closed_at,Atraso\nA,ID,,1200\n",
        Kind::Loans,
        &Map::default(),
        &["days_overdue:Atraso"],
    );
}

#[test]
fn signed_days_that_are_all_negative_cause_a_warning() {
    let map = confirmed(
        "loan,id_number,dpd\nA,ID,-6\nB,ID,9\n",
        Kind::Loans,
        &Map::default(),
        &[],
    );
    assert_eq!(
        loans("loan,id_number,dpd\nB,ID,-40\n", &map)
            .expect("a table")
            .warnings
            .len(),
        1
    );
}

#[test]
fn a_caption_that_changes_in_more_than_its_figures_eases_no_flag() {
    let first = "Daftar 7\nJenis: aktif\nAktif 31/05/2026";
    let map = confirmed(
        &list(first, "5000"),
        Kind::Loans,
        &Map::default(),
        &["amount_unit=1", "caption_date=1"],
    );
    for (old, new, is_covered) in [
        ("7", "8", true),
        ("aktif", "aktif 7 WO", false),
        ("aktif", "hapus", false),
        ("Aktif", "Hapus", false),
    ] {
        let input = loans(&list(&first.replace(old, new), "5000"), &map).expect(new);
        assert_eq!(
            [
                input.mapping.check_easing("f").is_ok(),
                !input.has_questions()
            ],
            [is_covered; 2],
            "{new}"
        );
    }
}

#[test]
fn an_added_title_is_asked_about_but_stops_no_script() {
    let map = confirmed(
        &list("Daftar", "5000"),
        Kind::Loans,
        &Map::default(),
        &["amount_unit=1"],
    );
    let input = loans(&list("Daftar\nPT Contoh", "5000"), &map).expect("it is read");
    assert!(input.has_questions() && input.mapping.check_easing("f").is_ok());
    assert!(
        input.mapping.warnings()[0]
            .to_string()
            .contains("PT Contoh")
    );
}

#[test]
fn an_unknown_note_below_the_table_is_named() {
    let map = confirmed(
        &list("Daftar", "5000"),
        Kind::Loans,
        &Map::default(),
        &["amount_unit=1"],
    );
    let input = loans(&list("Daftar", "5000\nSemua kredit hapus buku"), &map).expect("it is read");
    assert!(
        input
            .warnings
            .iter()
            .any(|it| it.to_string().contains("hapus buku")),
        "{:?}",
        input.warnings
    );
}

#[test]
fn a_renamed_sheet_eases_no_flag_until_the_map_has_it() {
    let file = |name: &str| {
        let mut workbook = rust_xlsxwriter::Workbook::new();
        let sheet = workbook.add_worksheet().set_name(name).expect("a name");
        sheet
            .write_row_matrix(0, 0, [["loan", "id_number", "dpd"], ["A", ID, "0"]])
            .expect("rows");
        workbook_source(workbook.save_to_buffer().expect("a workbook"))
    };
    let mut draft =
        Draft::read(&file("Pune Apr 2026"), Kind::Loans, &Map::default()).expect("a table");
    super::form::fill(&mut draft, &[]);
    let saved = draft
        .confirm()
        .expect("no questions")
        .save("map", "")
        .expect("a map")
        .text;
    for (name, is_covered) in [
        ("Pune May 2026", true),
        ("Sheet2", true),
        ("2026-05", true),
        ("Batte khate", false),
        ("Pune May 2026 WO", false),
    ] {
        let input = loan_list(file(name), &parsed(&saved)).expect(name).input;
        assert_eq!(
            input.mapping.check_easing("f").is_ok(),
            is_covered,
            "{name}"
        );
    }
    assert!(loans("Daftar\nloan,id_number,dpd\nA,ID,9\n", &parsed(&saved)).is_ok());
    let map = parsed(&(saved + "'sheet batte khate' = 'WRITTEN_OFF'"));
    assert_eq!(reports(file("Batte khate"), &map), "refused 2");
}

#[test]
fn a_dash_after_a_currency_does_not_make_a_debt_a_credit() {
    for field in ["balance", "overdue_amount"] {
        let text = |sum| format!("loan,id_number,status,{field}\nA,ID,SETTLED,{sum}\n");
        let map = confirmed(&text("0"), Kind::Loans, &Map::default(), &[]);
        for (sum, expected) in [
            ("KES-42000", "refused"),
            ("Rp 42000 -", "refused"),
            ("KES-0", "A Settled"),
            ("-KES 5", "A Settled"),
        ] {
            let got = reports(source(&text(sum)), &map);
            assert!(got.starts_with(expected), "{field} {sum}: {got}");
        }
    }
}

#[test]
fn no_number_of_notes_hides_a_new_heading() {
    let map = confirmed(&list("", "8500"), Kind::Loans, &Map::default(), &[]);
    let read = |rows: &str| {
        reports(
            source(&list("", &format!("8500\n{rows}Hapus buku,,,\nB,ID,0,"))),
            &map,
        )
    };
    let found = read(&",,,0\nKosong,,,\nNihil,,,\n".repeat(2_000));
    assert!(found.contains("[captions] lacks \"hapus buku\""), "{found}");

    for after in ["", "C,ID,9,8500\n"] {
        let notes: Vec<_> = ('\u{5000}'..)
            .take(1_100)
            .map(|it| format!("Cabang {it},,,\n{after}"))
            .collect();
        let found = read(&notes.concat());
        assert!(found.contains("at most 1000 different headings"), "{found}");
    }
}
