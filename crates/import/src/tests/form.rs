//! The form of a loan list: what it guesses, what it asks, and what the answers mean.

use interlock_record::Country;

use super::drafts::{confirmed, reports, written};
use super::{source, source_in};
use crate::{Draft, Kind, Map, Setting, Source};

fn call_incomplete(draft: &mut Draft) {
    for found in &mut draft.settings {
        if found.setting == Setting::CompleteList && found.value.is_none() {
            found.value = Some("no".to_owned());
        }
    }
    if draft.has_fields() && !draft.map.is_confirmed() && draft.map.complete_list().is_none() {
        draft.map.set(Setting::CompleteList, "no");
    }
}

/// Gives answers such as `overdue_amount:A+B`, chooses none for the other open fields, and accepts the form.
/// The list is not a complete one.
pub(super) fn fill(draft: &mut Draft, answers: &[&str]) {
    call_incomplete(draft);
    let Some(form) = &mut draft.form else { return };
    let position = |title| {
        draft
            .columns
            .iter()
            .position(|it| it.title == title)
            .expect("a column")
    };
    for field in form.fields() {
        match answers
            .iter()
            .find_map(|it| it.strip_prefix(field.name)?.strip_prefix(':'))
        {
            Some(titles) => {
                form.choose(
                    field.name,
                    &titles.split('+').map(position).collect::<Vec<_>>(),
                );
            }
            None if field.is_open => form.choose(field.name, &[]),
            None => {}
        }
    }
    draft.accept_form();
}

fn read(file: &Source) -> Draft {
    Draft::read(file, Kind::Loans, &Map::default()).expect("a table")
}

fn open_fields(draft: &Draft) -> String {
    let fields = draft.form.as_ref().expect("a form").fields();
    fields
        .iter()
        .filter(|it| it.is_open)
        .map(|it| it.name)
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn guesses_that_could_cure_a_debt_or_flag_a_trifle_cannot_be_accepted() {
    for (titles, cells, expected) in [
        ("dpd,Overdue Amount,status", "95,8400,overdue", ""),
        ("dpd,Overdue Amount", "95,8400", "status"),
        (
            "Estado,Mora",
            "Activo,96",
            "days_overdue status overdue_amount",
        ),
        ("dpd,Overdue Balance", "120,3.50", "status overdue_amount"),
        ("dpd,Vencido", "120,3.50", "status overdue_amount"),
        ("dpd,Castigo", "0,Si", "status overdue_amount written_off"),
        (
            "dpd,Overdue Amount,Estado",
            "0,0,Castigado",
            "status written_off",
        ),
        // A title that may be misspelt keeps the rows from being read.
        (
            "dpd,Closed on,Estado",
            "0,,Castigado",
            "status overdue_amount written_off",
        ),
        (
            "dpd,Overdue Amount,Corte",
            "0,0,31/07/2026",
            "status written_off list_day",
        ),
        (
            "dpd,Overdue Amount,Periode",
            "0,0,2026-07",
            "status written_off list_day",
        ),
        (
            "dpd,Overdue Amount,Report Date",
            "0,0,2026-07-31",
            "status written_off list_day",
        ),
        (
            "dpd,Overdue Amount,status,Cobrado",
            "0,0,written off,Si",
            "recovered",
        ),
        (
            "dpd,Overdue Amount,status,Baja",
            "0,0,written off,0.40",
            "written_off recovered",
        ),
        (
            "dpd,Overdue Amount,status,Saldo",
            "0,2400,repaid,0",
            "balance",
        ),
        (
            "status,Sisa",
            "repaid,42000",
            "days_overdue overdue_amount balance",
        ),
    ] {
        let mut draft = read(&source(&format!("loan,id_number,{titles}\nA,ID,{cells}\n")));
        assert_eq!(open_fields(&draft), expected, "{titles}");
        call_incomplete(&mut draft);
        draft.accept_form();
        assert_eq!(draft.confirm().is_some(), expected.is_empty(), "{titles}");
    }
}

#[test]
fn the_chosen_columns_give_the_days_and_the_amount() {
    for (titles, cells, answers, expected) in [
        (
            "Estatus,Mora",
            "Activo,96",
            "status:Estatus;days_overdue:Mora;Activo=RUNNING",
            "A Overdue 96",
        ),
        (
            "Desde",
            "2026-05-02",
            "days_overdue:Desde;days_since=first_day",
            "A Overdue 30",
        ),
        (
            "dpd,Vencido",
            "9,350",
            "overdue_amount:Vencido;amount_unit=0.01",
            "A Overdue 9 350",
        ),
        (
            "dpd,Principal Overdue,Jasa",
            "9,3.00,0.50",
            "overdue_amount:Principal Overdue+Jasa;amount_unit=1",
            "A Overdue 9 350",
        ),
    ] {
        let text = format!("loan,id_number,{titles}\nA,ID,{cells}\n");
        let answers: Vec<_> = answers.split(';').collect();
        let map = confirmed(&text, Kind::Loans, &Map::default(), &answers);
        assert_eq!(reports(source(&text), &map), expected);
    }
}

#[test]
fn fifty_irrelevant_columns_add_no_question() {
    const VALUES: [[&str; 3]; 7] = [
        ["", "", ""],
        ["1", "2", "1"],
        ["Y", "N", "N"],
        ["East", "West", "East"],
        ["52000.50", "0", "1800"],
        ["2025-03-01", "", "2024-07-09"],
        ["13912345678", "13912345679", ""],
    ];
    let questions = |lines: &[String]| {
        let file = source(&lines.join("\n"));
        let mut draft = read(&file);
        let open = open_fields(&draft);
        fill(&mut draft, &[]);
        draft.refresh(&file).expect("a table");
        (open, draft.questions().len(), draft.is_complete())
    };
    for list in [
        "loan,id_number,dpd A,ID,95 B,ID,0 C,ID,0",
        "loan,id_number,dpd,overdue_amount A,ID,95,8400 B,ID,0,0 C,ID,0,0",
    ] {
        let mut lines: Vec<_> = list.split(' ').map(str::to_owned).collect();
        let before = questions(&lines);
        for (number, values) in VALUES.iter().cycle().take(50).enumerate() {
            lines[0].extend([
                if number == 3 { ",KYC Status " } else { ",x" },
                &number.to_string(),
            ]);
            for (line, value) in lines[1..].iter_mut().zip(values) {
                line.extend([",", value]);
            }
        }
        assert_eq!(questions(&lines), before, "{list}");
    }
}

#[test]
fn an_unread_mark_of_a_current_loan_is_named_and_amounts_are_legible() {
    let draft = read(&source(
        "loan,id_number,dpd,Overdue Amount,Plafon,Hapus,Fax\nA,ID,0,0,7500000,Ya,\nB,ID,0,0,8500000,,\nC,ID,9,1250000100,9500000,,\n",
    ));
    let caution = interlock_i18n::msg!(ui_import_caution, caution = "UNREAD", columns = "Hapus");
    assert_eq!(draft.cautions(), [caution]);
    assert_eq!(
        [&draft.columns[3].samples[1], &draft.columns[4].samples[0]],
        ["1250000100", "7500000"]
    );
}

#[test]
fn a_field_that_loses_its_column_is_asked_for() {
    let mut draft = read(&source("loan,id_number,dpd\nA,ID,95\n"));
    draft
        .form
        .as_mut()
        .expect("a form")
        .choose("overdue_amount", &[2]);
    assert_eq!(open_fields(&draft), "days_overdue status");
}

#[test]
fn the_day_or_month_of_an_old_list_refuses_its_rows() {
    for (day, expected) in [
        ("2026-06-01", "A Overdue 9"),
        ("2026-01-31", "refused 2"),
        ("2026-05", "A Overdue 9"),
        ("2026-01", "refused 2"),
    ] {
        let text = format!("loan,id_number,dpd,Corte\nA,ID,9,{day}\n");
        let map = confirmed(&text, Kind::Loans, &Map::default(), &["list_day:Corte"]);
        assert_eq!(reports(source(&text), &map), expected, "{day}");
    }
}

#[test]
fn a_field_that_the_import_requires_is_asked_for_once() {
    let file = source("loan,id_number,dpd,Cair,Surat\nA,ID,95,2026-01-05,N-1\n");
    let mut draft = read(&file);
    draft.require(&["notice_ref"]);
    assert_eq!(
        open_fields(&draft),
        "status overdue_amount notice_ref list_day"
    );
    fill(&mut draft, &[]);
    draft.refresh(&file).expect("a table");
    assert!(draft.form.is_none());

    // The console learns only later that the loans are to be shared.
    draft.require(&["granted_at", "notice_ref"]);
    assert_eq!(open_fields(&draft), "granted_at");
}

#[test]
fn a_map_file_suggests_the_columns_that_the_form_would_ask_for() {
    let text = "loan,id_number,status,Nama,Mora,Corte\nA,ID,current,Sari,96,2026-01-31\n";
    let draft = written(text, "");
    for part in [
        "replace TITLE with \"Mora\"",
        "= \"days_overdue\"",
        "= \"list_day\"",
    ] {
        assert!(draft.contains(part), "{part}: {draft}");
    }

    let answered = written(text, "[columns]\nMora = 'days_overdue'\nCorte = 'ignore'");
    assert!(!answered.contains("TITLE"), "{answered}");
}

#[test]
fn a_nigerian_lender_says_which_number_it_has() {
    let file = source_in(Country::NIGERIA, "loan,id_number,dpd\nA,99000000901,95\n");
    let mut draft = read(&file);
    assert_eq!(open_fields(&draft), "bvn id_number status overdue_amount");
    fill(&mut draft, &["bvn:id_number"]);
    draft.refresh(&file).expect("a table");
    assert_eq!(
        draft.confirm().expect("a map").columns["id_number"],
        "id_number, bvn"
    );
}

#[test]
fn an_unread_role_is_named_and_a_misplaced_number_is_masked() {
    let draft = read(&source(
        "loan,id_number,dpd,balance,Peran\nA,ID,9,390.533.447-05,Peminjam\nB,ID,9,,Peminjam\nC,ID,9,,Penjamin\n",
    ));
    assert_eq!(
        draft
            .telling_columns()
            .map(|it| &*it.title)
            .collect::<Vec<_>>(),
        ["Peran"]
    );
    assert_eq!(draft.columns[3].samples, ["39****05"]);
}
