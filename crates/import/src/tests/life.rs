//! What ledgers leave behind when a loan ends: remainders, waived arrears, write-offs and recoveries.

use super::drafts::{confirmed, parsed, reports};
use super::{loan_list, source};
use crate::{Draft, Kind, Map};

/// A minimum of 100, in the unit of a node's amounts.
const MINIMUM: u64 = 1_000_000;

/// The status, overdue amount and balance that a node with the minimum gets, or why the row is
/// refused. `cells` has the status, and then a value for each entry.
fn judged(entries: &str, cells: &str) -> String {
    let entries: Vec<_> = entries.split(';').collect();
    let titles = &["w", "x", "y", "z"][..entries.len()];
    let columns: Vec<_> = titles
        .iter()
        .zip(entries)
        .map(|(title, it)| format!("{title} = '{it}'"))
        .collect();
    let map = parsed(&format!(
        "version = 2\nconfirmed = true\namount_unit = 1\ndecimal_mark = '.'\ndays_apply_to = 'all'\n\
        status = {{ open = 'RUNNING', ok = 'CURRENT', paid = 'SETTLED', lost = 'WRITTEN_OFF' }}\n\
        codes.w = {{ si = 'YES', no = 'NO' }}\n\
        columns = {{ a = 'loan', b = 'id_number', c = 'status', {} }}",
        columns.join(", ")
    ));

    let text = format!("a;b;c;{}\nA;ID;{cells}\n", titles.join(";"));
    let mut list = loan_list(source(&text), &map).expect(&text);
    list.accept_remainders(MINIMUM);
    let units = |it: Option<u64>| it.map_or("-".to_owned(), |it| (it / 100).to_string());
    match list.states().next() {
        Some(it) => {
            let amounts = [it.amounts.overdue, it.amounts.balance].map(units);
            format!("{:?} {}", it.status, amounts.join(" "))
        }
        None => format!(
            "refused: {}",
            list.input.rows.cause(0).map_or_default(ToString::to_string)
        ),
    }
}

#[track_caller]
fn assert_judged(entries: &str, cases: &[(&str, &str)]) {
    for (cells, expected) in cases {
        let got = judged(entries, cells);
        assert!(got.starts_with(expected), "{cells}: {got}");
    }
}

#[test]
fn a_paid_loan_may_keep_a_remainder_that_the_node_can_judge() {
    assert_judged(
        "overdue_amount;balance;days_overdue;arrears",
        &[
            ("open;40;5000;0;", "Current 40 5000"),
            ("ok;40;5000;;30", "Current 40 5000"),
            ("paid;40;60;0;", "Settled 40 60"),
            ("paid;0;12;0;", "Settled 0 12"),
            ("open;100;5000;0;", "refused"),
            ("paid;40;100;0;", "refused"),
            // The node would not get the larger or the unclear sum.
            ("ok;40;5000;0;900", "refused"),
            ("ok;;5000;0;40", "refused"),
            ("ok;1.200;5000;0;", "refused"),
            ("paid;40;1.200;0;", "refused"),
        ],
    );

    // Neither would it get the amounts of a loan with several rows.
    let text = "loan,id_number,days_overdue,overdue_amount\nA,ID,0,0\nA,ID,0,40\n";
    let mut list = loan_list(source(text), &Map::default()).expect("a table");
    list.accept_remainders(MINIMUM);
    assert_eq!(list.states().count(), 0);
}

#[test]
fn arrears_count_as_waived_only_if_the_loan_is_repaid_and_has_no_balance() {
    assert_judged(
        "overdue_amount;balance;days_overdue;remaining",
        &[
            ("paid;2400;0;0;", "Settled - 0"),
            ("paid;2400;;0;", "refused"),
            ("paid;2400;0;0;700", "refused"),
            ("open;2400;0;0;", "refused"),
        ],
    );
}

#[test]
fn a_write_off_is_sent_with_its_sum_and_never_with_only_a_small_part() {
    assert_judged(
        "overdue_amount;balance;written_off, amount;arrears",
        &[
            ("lost;0;0;2;", "WrittenOff 2 0"),
            ("lost;15;0;8400;", "WrittenOff 8400 0"),
            ("lost;0;0;0;", "WrittenOff 0 0"),
            ("lost;;15;;900", "WrittenOff - -"),
            ("lost;15;1.200;;", "WrittenOff - -"),
            ("lost;15;15;8.400;", "WrittenOff - -"),
            ("paid;0;0;2;", "Settled 2 0"),
            ("paid;0;0;8400;", "refused"),
        ],
    );
}

#[test]
fn a_written_off_sum_is_sent_only_in_a_known_unit() {
    let text = "loan,id_number,days_overdue,Castigo\nA,ID,0,8.40\n";
    let stored = "version = 2\nconfirmed = true\ndecimal_mark = '.'\n[columns]\nloan = 'loan'\n\
        id_number = 'id_number'\ndays_overdue = 'days_overdue'\nCastigo = 'written_off, amount'";
    assert_eq!(reports(source(text), &parsed(stored)), "A WrittenOff 0");

    let answers = ["written_off:Castigo", "amount_unit=1000"];
    let map = confirmed(text, Kind::Loans, &Map::default(), &answers);
    assert_eq!(reports(source(text), &map), "A WrittenOff 0 840000");
}

#[test]
fn a_write_off_that_is_recovered_in_full_is_repaid() {
    assert_judged(
        "recovered;written_off, amount;days_overdue;balance",
        &[
            ("lost;si;8400;400;0", "Settled"),
            ("lost;2026-05-01;8400;400;", "Settled"),
            ("lost;2026-07-01;8400;400;", "WrittenOff 8400"),
            ("lost;no;8400;400;", "WrittenOff 8400"),
            ("lost;si;8400;400;7900", "refused"),
            ("open;si;0;400;", "refused"),
            ("open;no;2;0;0", "WrittenOff 2 0"),
        ],
    );
    assert_judged(
        "recovered, amount;written_off, amount;overdue_amount",
        &[
            ("lost;8400;8400;8400", "Settled"),
            ("lost;8360;8400;0", "WrittenOff 40"),
            ("lost;500;8400;0", "WrittenOff 7900"),
            ("lost;500;;0", "WrittenOff 0"),
        ],
    );
    assert_judged(
        "recovered;recovered, amount;written_off, amount",
        &[
            ("lost;2026-05-01;8400;8400", "Settled"),
            ("lost;2026-05-01;500;8400", "refused"),
        ],
    );

    // Ledgers also mark a loan as settled when they write it off.
    let refusal = judged("settled", "lost;si");
    assert!(refusal.ends_with("map it as recovered"), "{refusal}");

    // Without a status, nothing says that there was a write-off to recover.
    let text = "loan,id_number,days_overdue,Back\nA,ID,95,2026-05-01\n";
    let map = confirmed(text, Kind::Loans, &Map::default(), &["recovered:Back"]);
    assert!(reports(source(text), &map).ends_with("refused 2"));
}

#[test]
fn a_person_says_whether_the_days_count_from_a_due_date() {
    let text = "loan,id_number,Vence\nA,ID,2027-01-31\nB,ID,2026-06-01\nC,ID,2026-05-02\n";
    for (answer, expected) in [
        (
            "days_since=due_date",
            "A Current 0, B Current 0, C Overdue 30",
        ),
        (
            "days_since=first_day",
            "B Overdue 1, C Overdue 30, refused 2",
        ),
    ] {
        let map = confirmed(
            text,
            Kind::Loans,
            &Map::default(),
            &["days_overdue:Vence", answer],
        );
        assert_eq!(reports(source(text), &map), expected);
    }
}

#[test]
fn the_buyer_of_a_sold_loan_is_asked_for_and_needs_no_code() {
    let buyers = |text: &str, map: &Map| -> Vec<_> {
        let list = loan_list(source(text), map).expect(text);
        list.states().filter_map(|it| it.buyer).collect()
    };

    for (title, sold) in [("status", "SOLD"), ("sold", "YES")] {
        let list = |state: &str, buyer: &str| {
            format!("loan,id_number,dpd,{title},Cesionario\nA,ID,95,{state},{buyer}\n")
        };
        let is_asked = |text: &str| {
            let draft = Draft::read(&source(text), Kind::Loans, &Map::default()).expect(text);
            let fields = draft.form.expect("a form").fields();
            fields.iter().any(|it| it.name == "buyer" && it.is_open)
        };
        let first = list(sold, "acme");
        assert!(is_asked(&first), "{first}");

        let mut map = confirmed(&first, Kind::Loans, &Map::default(), &["buyer:Cesionario"]);
        assert!(!map.codes.contains_key("Cesionario"));
        assert_eq!(buyers(&first, &map), ["acme"]);
        assert_eq!(buyers(&list(sold, "Cobros SA"), &map), ["Cobros SA"]);

        // An unknown word does not sell a loan by itself, and a listed one keeps its meaning.
        let stopped = reports(source(&list("", "Ninguno")), &map);
        assert!(stopped.contains("\"Ninguno\""), "{stopped}");

        map.codes
            .extend(parsed("version = 2\ncodes.Cesionario.acme = 'REFUSE'").codes);
        assert_eq!(reports(source(&first), &map), "refused 2");
    }
}
