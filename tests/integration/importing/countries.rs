//! Lists of lenders outside China.

use super::{day, import, map_option, rows};
use crate::borrowers::policy;
use crate::eventually;
use crate::support::consortium::Consortium;
use crate::support::governed::{CommandOutput, say, word};
use crate::support::node::Node;

const MAP: &str = r#"version = 2
confirmed = true
time_zone = "+07:00"
date_format = "DMY"
days_apply_to = "all"

[columns]
"No Pinjaman" = "loan"
"No KTP" = "id_number"
"No HP" = "phone"
"Tanggal Cair" = "granted_at"
"Hari Tunggakan" = "days_overdue"
Surat = "notice_ref"
"#;

fn loan_import() -> String {
    format!(
        "loan import --as-of {} --applied-measure LOCK --yes",
        day(1)
    )
}

/// Imports a list with a map that ignores its columns of foreign numbers.
fn import_ignoring(node: &Node, list: &str) -> CommandOutput {
    let titles = list.lines().next().expect("a header").split(',');
    let entry = |title| match title {
        "KTP" | "UID" | "CPF" => format!("{title} = 'ignore'"),
        _ => format!("{title} = '{title}'"),
    };
    let entries: Vec<_> = titles.chain(["notice_ref"]).map(entry).collect();
    let map = map_option(node, &format!("[columns]\n{}", entries.join("\n")));
    import(node, &format!("{} {map}", loan_import()), list)
}

#[tokio::test]
async fn two_indonesian_lists_lock_a_borrower_at_a_third_lender() {
    let members = ["acme", "bolt", "coil"];
    let consortium = Consortium::found_fully(&members, &policy(), "country = \"ID\"\n", |_, _| {
        String::new()
    });
    let consortium = consortium.run(3).await;
    let map = consortium.path("map.toml");
    std::fs::write(&map, MAP).expect("writable");
    let granted = day(200).rsplit('-').collect::<Vec<_>>().join("/");
    let spellings = [
        "9901015503900001;0812-0000-0012",
        "99.0101.550390.0001;6281200000012",
    ];
    for (node, borrower) in consortium.nodes.iter().zip(spellings) {
        let list = format!(
            "No Pinjaman;No KTP;No HP;Tanggal Cair;Hari Tunggakan;Surat\nP-1;{borrower};{granted};120;N-1\n"
        );
        let output = import(
            node,
            &format!("{} --map {}", loan_import(), word(&map)),
            &list,
        );
        assert_eq!(rows(&output).0, 0, "{output:?}");
    }
    let third = consortium.nodes[2].api();
    for number in ["9901015503900001", "IDN 9901015503900001"] {
        eventually("the third lender locks the borrower", async || {
            let found = say(&[
                "lookup",
                "--person",
                "--purpose=test",
                "--consent=K-1",
                "--id-number",
                number,
                "--node",
                &third,
            ])
            .json;
            (found["person"]["apply"] == "LOCK")
                .then_some(())
                .ok_or_else(|| found.to_string())
        })
        .await;
    }
}

#[tokio::test]
async fn a_country_without_a_scheme_does_not_take_foreigners_for_its_own() {
    let consortium = Consortium::found_fully(&["acme"], &policy(), "country = \"DE\"\n", |_, _| {
        String::new()
    });
    let consortium = consortium.run(1).await;
    for (titles, borrower, expected) in [
        (
            "KTP,phone",
            "9901015503900001,0812-0000-0012",
            "seems to be from IDN",
        ),
        (
            "id_number,passport_country",
            "99000002,UGA",
            "write DEU or UGA",
        ),
    ] {
        let list = format!("loan,{titles},days_overdue\nP-1,{borrower},120\n");
        let output = import_ignoring(&consortium.nodes[0], &list);
        assert!(
            output.code != Some(0) && format!("{output:?}").contains(expected),
            "{output:?}"
        );
    }
}

#[tokio::test]
async fn a_foreign_list_flags_nobody_in_china() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let landline = "loan,phone,days_overdue\n20260100001,0816-2345678,120\n";
    assert_eq!(
        rows(&import(&consortium.nodes[0], &loan_import(), landline)),
        (0, [1, 0, 0, 0])
    );
    for (title, borrower, expected) in [
        (
            "KTP",
            "9901015503900001,0812-0000-0012",
            "seems to be from IDN",
        ),
        ("UID", "2341 2341 2346,09100000001", "seems to be from IND"),
        (
            "CPF",
            "390.533.447-05,(13) 90000-0001",
            "seems to be from BRA",
        ),
        ("id_number", "99000002,0700000002", "for China"),
    ] {
        let list = format!("loan,{title},phone,days_overdue\nP-1,{borrower},120\n");
        let output = import_ignoring(&consortium.nodes[0], &list);
        assert!(
            output.code != Some(0) && format!("{output:?}").contains(expected),
            "{output:?}"
        );
    }
}
