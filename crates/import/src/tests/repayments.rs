//! What a row needs to end a flag, and the other ways of giving days, amounts and identity numbers.

use interlock_record::Country;

use super::drafts::{parsed, reports};
use super::{loan_list, refused_lines, source, source_in};
use crate::Map;

/// The report of loan A under a confirmed map. `cells` has its status, and then a value for each entry.
fn read(unit: &str, entries: &[&str], cells: &str) -> String {
    let titles = &["x", "y", "z"][..entries.len()];
    let columns: Vec<_> = titles
        .iter()
        .zip(entries)
        .map(|(title, it)| format!("{title} = '{it}'"))
        .collect();
    let map = parsed(&format!(
        "version = 2\nconfirmed = true\ndate_format = 'DMY'\namount_unit = {unit}\ndays_apply_to = 'running'\n\
        status = {{ open = 'RUNNING', late = 'OVERDUE', ok = 'CURRENT', paid = 'SETTLED', bad = {{ status = 'OVERDUE', days = 91 }} }}\n\
        columns = {{ a = 'loan', b = 'id_number', c = 'status', {} }}",
        columns.join(", ")
    ));
    assert_eq!(
        parsed(&map.save("map", "").expect("a map").text).amount_unit(),
        map.amount_unit()
    );
    reports(
        source(&format!("a;b;c;{}\nA;ID;{cells}\n", titles.join(";"))),
        &map,
    )
}

#[test]
fn days_are_counted_from_the_start_of_the_arrears() {
    for (cells, expected) in [
        ("open;01/03/2026", "A Overdue 92"),
        ("late;30/05/2026 23:30", "A Overdue 2"),
        ("open;01/06/2026", "A Overdue 1"),
        ("open;02/06/2026", "refused 2"),
        ("open;soon", "refused 2"),
        ("open;", "refused 2"),
        ("bad;01/01/2026", "A Overdue 91"),
        ("paid;01/03/2026", "A Settled 0"),
    ] {
        assert_eq!(read("1", &["overdue_since"], cells), expected, "{cells}");
    }
    let list = source("loan,id_number,overdue_since\nA,ID,2026-03-01\n");
    assert_eq!(reports(list, &Map::default()), "A Overdue 92");
}

#[test]
fn empty_days_mean_none_only_beside_an_explicit_zero() {
    for (cells, expected) in [
        ("open;;0;", "A Current 0 0"),
        ("open; - ; - ;", "A Current 0"),
        ("open;;$ -;", "A Current 0"),
        ("ok;;;", "A Current 0"),
        ("open;;;0", "refused 2"),
        ("open;--;--;", "refused 2"),
        ("open;;NULL;", "refused 2"),
        ("open;;-5;", "refused 2"),
        ("open;;500/-;", "refused 2"),
        ("open;;0;70", "refused 2"),
        ("open;?;0;", "refused 2"),
        ("late;;0;", "refused 2"),
    ] {
        for days in ["days_overdue", "overdue_since"] {
            assert_eq!(
                read("1", &[days, "overdue_amount", "arrears"], cells),
                expected,
                "{days}: {cells}"
            );
        }
    }
}

#[test]
fn the_parts_of_an_overdue_amount_are_added_in_their_unit() {
    let entries = [
        "days_overdue",
        "overdue_amount, part",
        "overdue_amount, part",
    ];
    for (unit, cells, expected) in [
        ("1", "open;9;3.00;0.50", "A Overdue 9 350"),
        ("0.01", "open;9;300;50", "A Overdue 9 350"),
        ("1000", "open;9;3;0.00", "A Overdue 9 300000"),
        ("1", "open;9;-;0.50", "A Overdue 9 50"),
        ("1", "open;9;;0.50", "A Overdue 9"),
        ("1", "open;9;-700;0.50", "A Overdue 9"),
        ("1", "open;9;;0", "A Overdue 9"),
        ("1", "open;9;0;0", "refused 2"),
        ("1", "open;;0;", "refused 2"),
        ("1", "open;;0;0", "A Current 0 0"),
    ] {
        assert_eq!(read(unit, &entries, cells), expected, "{cells}");
    }
}

#[test]
fn a_repayment_needs_only_the_fields_that_could_show_a_debt() {
    for junk in ["99/99/2026", "#REF!"] {
        for field in [
            "granted_at",
            "notice_ref",
            "contract_no",
            "matures_at",
            "report_date",
            "phone",
        ] {
            assert_eq!(
                read("1", &[field], &format!("paid;{junk}")),
                "A Settled 0",
                "{field}"
            );
            assert_eq!(
                read("1", &[field], &format!("ok;{junk}")),
                "A Current 0",
                "{field}"
            );
        }
        assert_eq!(
            read("1", &["days_overdue"], &format!("paid;{junk}")),
            "A Settled 0"
        );
        assert_eq!(
            read("1", &["closed_at"], &format!("paid;{junk}")),
            "A Settled 0"
        );
        assert_eq!(
            read("1", &["balance"], &format!("paid;{junk}")),
            "refused 2"
        );
        assert_eq!(
            read("1", &["balance", "matures_at"], &format!("ok;900;{junk}")),
            "refused 2"
        );
    }
    assert_eq!(
        read(
            "1",
            &["granted_at", "closed_at"],
            "paid;05/01/2062;01/05/2026"
        ),
        "A Settled 0"
    );
    let list = source("loan,phone,bank_card,dpd\nA,13912345678,62**01,0\nB,13912345679,62**01,9\n");
    assert_eq!(reports(list, &Map::default()), "A Current 0, refused 3");
}

#[test]
fn one_rounded_number_casts_doubt_on_those_that_end_in_zero() {
    let genuine =
        "loan,id_number,dpd\nA,9999990404900010,9\nB,9999990101900001,9\nC,9999990505900020,0\n";
    for (more, refused) in [
        ("D,0000000000000000,9", vec![5]),
        ("D,9999990202900000,9", vec![2, 5]),
    ] {
        let list = source_in(Country::INDONESIA, &format!("{genuine}{more}"));
        let input = loan_list(list, &Map::default()).expect("a table").input;
        assert_eq!(refused_lines(&input), refused);
        assert_eq!(
            input.rows.remarks()[0]
                .cause
                .to_string()
                .contains("spreadsheet"),
            refused.len() > 1
        );
    }
}

#[test]
fn only_a_map_marks_a_column_as_bvns() {
    for (entry, is_bvn) in [("id_number", false), ("id_number, bvn", true)] {
        let list = source_in(Country::NIGERIA, "loan,BVN,dpd\nA,99000000901,9\n");
        let list = loan_list(list, &parsed(&format!("columns.BVN = '{entry}'"))).expect("a table");
        let loan = list.states().next().expect("a loan");
        assert_eq!(loan.borrower[0].1.contains("BVN"), is_bvn);
    }
}
