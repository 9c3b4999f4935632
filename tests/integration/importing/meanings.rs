//! A number in a list means what its owner meant, and what identifies nobody flags and releases nobody.

use std::fs;

use interlock_record::unhex;
use interlock_wire::v1;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

use super::maps::status;
use super::{LIST, POLICY, counts, day, import, map_option, person, rows, with_counter};
use crate::support::approvals::owner;
use crate::support::commands::CONSENT;
use crate::support::consortium::Consortium;
use crate::support::governed::word;
use crate::support::node::{Node, program};

async fn lender_in(country: &str) -> Consortium {
    let consortium = Consortium::found_with(&["acme"], POLICY);
    consortium.nodes[0].set("country", country);
    consortium.run(1).await
}

/// The measure that is announced here for the first identifier of a look-up.
fn announced(node: &Node, who: &str) -> Value {
    let found = node.ask(&format!("lookup {who} {CONSENT}")).success();
    found["decisions"][0]["own"]["announced"].clone()
}

/// The questions of a list's draft map.
fn questions(node: &Node, table: &str) -> String {
    let draft = node.path("draft.toml");
    let _ = fs::remove_file(&draft);
    let command = format!("{LIST} @1 --dry-run --write-map {}", word(&draft));
    assert_eq!(import(node, &command, table).code, Some(5));
    fs::read_to_string(draft).expect("the draft is written")
}

/// A confirmed map that gives the columns `a`, `b` and so on these fields.
fn map(node: &Node, settings: &str, fields: &[&str]) -> String {
    let columns = ('a'..)
        .zip(fields)
        .map(|(title, field)| format!("{title} = '{field}'\n"));
    let columns: String = columns.collect();
    let entries = format!("{settings}\n[columns]\nnotice_ref = 'notice_ref'\n{columns}");
    map_option(node, &entries)
}

#[tokio::test]
async fn generic_numbers_and_hashes_of_empty_devices_restrict_nobody() {
    let consortium = lender_in("MX").await;
    let acme = &consortium.nodes[0];
    let table = "loan,id_number,phone,days_overdue\n\
        A,XEXX010101MNEXXXA4,5500000001,95\nB,XEXX010101MNEXXXA8,5500000002,95\n";
    let imported = import(acme, &format!("{LIST} @1"), table);
    assert_eq!(rows(&imported), (0, [2, 0, 0, 0]));

    let fraud = "--reason FRAUD_SUSPECTED --severity HIGH --confidence 100 \
        --applied-measure LOCK --notice-ref N-1";
    for who in [
        "--id-number XEXX010101MNEXXXA4",
        "--id-number IND:XXXPK4821X",
        "--device 9f89c84a559f573636a47ff8daed0d33",
    ] {
        let raised = acme.ask(&format!("flag raise {who} {fraud}"));
        assert!(raised.stderr.contains("placeholder"), "{raised:?}");
        assert_eq!(announced(acme, who), "NONE", "{who}");
    }
}

#[tokio::test]
async fn a_placeholder_that_is_listed_later_frees_its_customers_and_its_flag_can_end() {
    let mut consortium = lender_in("KE").await;
    let acme = &mut consortium.nodes[0];
    let loans = "loan,id_number,phone,days_overdue\nA,12345678,0799000041,95\n";
    import(acme, &format!("{LIST} @1"), loans).success();
    let customers = "reference,id_number,phone\nC-1,12345678,0799000042\nC-2,12345678,\n";
    import(acme, "customers import", customers).success();
    assert_ne!(announced(acme, "--customer C-1"), "NONE");
    let other = "reference,id_number,phone\nC-3,23456789,0799000043\nC-4,23456789,0799000044\n";
    import(acme, "customers import", other).success();
    let lock = "--measure REVIEW --until 30d --by li --why checked";
    acme.ask(&format!("review override --id-number 23456789 {lock}"))
        .success();

    acme.terminate().await;
    let fillers = "ID_NUMBER 12345678\nID_NUMBER 23456789\n";
    fs::write(acme.path("fillers"), fillers).expect("the directory is writable");
    acme.set("placeholders", "fillers");
    acme.start();
    acme.answers().await;
    acme.signs().await;
    for customer in ["--customer C-1", "--customer C-2"] {
        crate::eventually("the customer is free", async || {
            let measure = announced(acme, customer);
            (measure == "NONE").then_some(()).ok_or(measure.to_string())
        })
        .await;
    }

    // Nor does a stranger's override or our measure against that stranger stay with them.
    crate::eventually("no customer meets a measure", async || {
        let file = acme.path("export.csv");
        let _ = fs::remove_file(&file);
        acme.ask(&format!(
            "export decisions --customers --by li --why checked --out {}",
            word(&file)
        ));
        let export = fs::read_to_string(file).expect("it is written");
        let free = export
            .lines()
            .filter(|it| it.ends_with(",\"NONE\""))
            .count();
        (free == 4).then_some(()).ok_or(export)
    })
    .await;

    let letter = acme.ask(&format!(
        "explain --customer C-2 --borrower --lang en {CONSENT}"
    ));
    assert!(!letter.success().to_string().contains("late"));

    let error = format!(
        "--id-number 12345678 --as-of {} --status REPORTED_IN_ERROR",
        day(0)
    );
    let unknown = acme.ask(&format!("loan report B {error}"));
    assert_eq!(unknown.code, Some(5), "{unknown:?}");
    let withdrawn = acme.ask(&format!("loan report A {error}")).success();
    assert_eq!(
        withdrawn["statements"][0]["kind"], "WITHDRAWAL",
        "{withdrawn}"
    );
}

#[tokio::test]
async fn a_stored_masked_pan_is_removed_when_it_is_sent_again() {
    let consortium = lender_in("IN").await;
    let acme = &consortium.nodes[0];
    // An earlier release stored it, which only its tag can imitate.
    let found = acme.ask(&format!("lookup --id-number XXXPK4821X {CONSENT}"));
    let tag = found.json["decisions"][0]["subject"]
        .as_str()
        .expect("a tag");
    let by_tag = format!("--tag {tag}");
    let identifier = v1::Identifier {
        id_type: v1::IdType::IdNumber.into(),
        by: unhex(tag).map(v1::identifier::By::Tag),
    };
    let loan = v1::LoanReport {
        loan: "A".to_owned(),
        borrower: Some(v1::Borrower {
            identifiers: vec![identifier],
            ..Default::default()
        }),
        as_of: format!("{}T00:00:00Z", day(2)).parse().ok(),
        status: v1::LoanStatus::Overdue.into(),
        days_overdue: 95,
        applied_measure: Some(v1::Measure::Lock.into()),
        notice_ref: "N-1".to_owned(),
        ..Default::default()
    };
    let request = v1::ReportLoansRequest {
        loans: vec![loan],
        ..Default::default()
    };
    owner(acme).call(&request).await.expect("it is reported");
    assert_ne!(announced(acme, &by_tag), "NONE");

    let state = "--status OVERDUE --days-overdue 97 --applied-measure LOCK --notice-ref N-1";
    let who = "--id-number XXXPK4821X --phone 9812345670";
    acme.ask(&format!("loan report A {who} --as-of 0s {state}"))
        .success();
    assert_eq!(announced(acme, &by_tag), "NONE");
}

#[tokio::test]
async fn only_a_correction_removes_a_customers_document() {
    let consortium = lender_in("CN").await;
    let acme = &consortium.nodes[0];
    import(
        acme,
        &format!("{LIST} @1"),
        "loan,id_number,days_overdue\nA,#1,95\n",
    )
    .success();
    let register = |options: &str, cells: &str| {
        let table = format!("reference,id_number,passport,phone\nC-1,{cells},13912345678\n");
        import(acme, &format!("customers import{options}"), &table).success();
        announced(acme, "--customer C-1")
    };

    let restricted = register("", "#1,");
    assert_ne!(restricted, "NONE");
    for cells in [",", "NULL,", ",CHN:E40718265"] {
        assert_eq!(register("", cells), restricted, "{cells}");
    }
    assert_eq!(register(" --correction", ","), "NONE");
}

#[tokio::test]
async fn a_draft_asks_about_currencies_and_documents_under_any_title() {
    let consortium = lender_in("KE").await;
    let acme = &consortium.nodes[0];
    for (values, field) in [
        (["USD", "KES"], "currency"),
        (["Ksh", "US$"], "currency"),
        (["National ID", "Alien ID"], "document_type"),
    ] {
        let [first, second] = values;
        let table = format!(
            "Loan ID,ID Number,Days in Arrears,Overdue Amount,Attr 7\n\
             A,99000807,95,90.00,{first}\nB,99000808,95,11600.00,{second}\n"
        );
        let draft = questions(acme, &table);
        let question = format!("fill in \"ignore\" or \"{field}\".\n# \"Attr 7\"");
        assert!(draft.contains(&question), "{draft}");
    }
}

#[tokio::test]
async fn fractions_due_instalments_and_short_dates_are_ordinary_rows() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let flagged = "loan,id_number,days_overdue\nA,#1,65\nB,#2,65\n";
    import(acme, &format!("{LIST} @31"), flagged).success();
    let asked = questions(acme, "Loan ID,ID Number,DPD,Overdue Amount\nB,#2,0,4100\n");
    assert!(asked.contains("# zero_days"), "{asked}");

    let granted = day(200).replace('-', "").split_off(2);
    let table = format!(
        "a,b,c,d,e\nA,#1,0,0.026666666666667,{granted}\nB,#2,0,4100,{granted}\nC,#3,95,0.03,{granted}\n"
    );
    let fields = [
        "loan",
        "id_number",
        "days_overdue",
        "overdue_amount",
        "granted_at",
    ];
    let map = map(
        acme,
        "date_format = 'YMD'\nzero_days = 'due_today'\namount_unit = 1",
        &fields,
    );
    let imported = import(acme, &format!("{LIST} @1 --record-activity {map}"), &table);

    assert_eq!(rows(&imported), (0, [3, 0, 0, 0]));
    assert_eq!(
        counts(&imported, ["repayments", "exempt", "changes"]),
        [2, 1, 0]
    );
}

#[tokio::test]
async fn a_list_neither_overrules_nor_hides_behind_a_later_report() {
    let consortium = lender_in("CN").await;
    let acme = &consortium.nodes[0];
    for (loan, who) in [("A", 1), ("B", 2)] {
        let paid = format!("--as-of {}T09:00 --status CURRENT", day(2));
        let who = person(who);
        acme.ask(&format!("loan report {loan} --id-number {who} {paid}"))
            .success();
    }

    // The file of that day, imported under the next.
    let stale = "loan,id_number,days_overdue,as_of\nA,#1,95,@2\n";
    let late = import(acme, &format!("{LIST} {}T09:00", day(1)), stale);
    assert!(!late.stderr.contains("more than a day"), "{late:?}");
    import(acme, &format!("{LIST} @1"), stale);
    assert_eq!(status(acme, "A"), "CURRENT");

    let bounced = "loan,id_number,days_overdue\nB,#2,95\n";
    let hidden = import(acme, &format!("{LIST} @2"), bounced);
    assert_eq!(rows(&hidden), (5, [0, 0, 0, 1]));
    assert!(hidden.stderr.contains("add a time of day"), "{hidden:?}");
    import(acme, &format!("{LIST} {}T18:00", day(2)), bounced).success();
    assert_eq!(status(acme, "B"), "OVERDUE");
}

#[tokio::test]
async fn an_import_stops_at_ctrl_c_while_it_reads() {
    let consortium = lender_in("CN").await;
    let acme = &consortium.nodes[0];
    let pipe = acme.path("list.csv");
    let made = std::process::Command::new("mkfifo").arg(&pipe).status();
    assert!(made.is_ok_and(|it| it.success()));

    let mut command = program();
    command
        .args(LIST.split(' '))
        .args([&day(1), word(&pipe), "--node", &acme.api()]);
    let mut importing = command.spawn().expect("the program starts");
    // It opens once the import reads, and that read never ends.
    let _writer = fs::File::options()
        .write(true)
        .open(&pipe)
        .expect("it is a pipe");
    kill_process(Pid::from_child(&importing), Signal::INT).expect("it runs");

    let exit = crate::eventually("the import stops", async || {
        let exit = importing.try_wait().expect("it is our child");
        exit.ok_or_else(|| "it still runs".to_owned())
    });
    assert_eq!(exit.await.code(), Some(6));
}
