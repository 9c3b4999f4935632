//! What 0.6.0 stored under a reference that contains the borrower's phone can still be ended.

use serde_json::Value;

use super::documented;
use crate::borrowers::policy;
use crate::released::releases::NEWEST_RELEASE;
use crate::support::commands::{cli, json};
use crate::support::consortium::Consortium;
use crate::support::node::Node;

const PHONE: &str = "13912345678";
const OVERDUE: &str = "--status OVERDUE --days-overdue 65 --applied-measure LOCK";

fn raise(case: &str) -> String {
    let terms = "--reason OVERDUE --severity HIGH --confidence 100 --applied-measure LOCK";
    documented(&format!(
        "flag raise --phone {PHONE} {terms} --case-ref {case}-{PHONE}"
    ))
}

fn report(loan: &str, state: &str) -> String {
    documented(&format!(
        "loan report {loan}-{PHONE} --phone {PHONE} {state}"
    ))
}

fn points(node: &Node, case: &str) -> Value {
    let line = format!("flag get --phone {PHONE} --case-ref {case}-{PHONE}");
    json(node, &line)["flags"][0]["points"].take()
}

#[tokio::test]
async fn a_flag_is_cured_a_loan_repaid_and_a_customer_removed() {
    let Some(lenient) = NEWEST_RELEASE.program() else {
        return;
    };
    let mut consortium = Consortium::found_with(&["acme"], &policy());
    consortium.nodes[0].start_program(&lenient);
    consortium.connected(1).await;
    let acme = &mut consortium.nodes[0];
    let customers = format!("reference,phone\n{PHONE},{PHONE}\n");
    std::fs::write(acme.path("customers.csv"), customers).expect("the directory is writable");
    json(acme, "customers import customers.csv");
    json(acme, &raise("F"));
    json(acme, &report("L", &format!("--as-of 2d {OVERDUE}")));

    acme.terminate().await;
    acme.start();
    acme.answers().await;
    acme.signs().await;
    for new in [raise("G"), report("M", &format!("--as-of 2d {OVERDUE}"))] {
        assert!(cli(acme, "", &new).is_err(), "{new}");
    }

    let cure = format!("flag cure --phone {PHONE} --kind REPAID --case-ref F-{PHONE}");
    for (case, end) in [
        ("F", cure),
        ("L", report("L", "--as-of 1d --status SETTLED")),
    ] {
        assert_eq!(points(acme, case), 50, "{case}");
        json(acme, &end);
        assert_eq!(points(acme, case), 0, "{case}");
    }
    let removed = json(acme, &format!("customers remove {PHONE}"));
    assert_eq!(removed["removed"], 1);
}
