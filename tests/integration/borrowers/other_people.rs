//! A write for one person leaves other people's flags alone.

use serde_json::json;

use super::{CUSTOMER, FLAG, ID, OTHER_ID, PHONE, attempt, cli, policy, register};
use crate::support::consortium::Consortium;
use crate::support::node::Node;

fn raise(node: &Node, who: &str, case: &str) -> String {
    cli(node, &[FLAG, who, "--case-ref", case])["statements"][0]
        .as_str()
        .expect("an id")
        .to_owned()
}

#[tokio::test]
async fn a_dispute_in_another_persons_name_is_refused() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    register(acme, "C-2,,932682198501010017,13900139001");
    let [on_id, on_phone] = [ID, PHONE].map(|who| raise(acme, who, "L-1"));
    for (flag, who) in [
        (&on_id, OTHER_ID),
        (&on_id, "--customer C-2"),
        (&on_phone, "--phone 13900139001"),
    ] {
        let done = attempt(acme, &["dispute open", flag, who]);
        assert!(
            done.code == Some(5) && done.stderr.contains("another identifier"),
            "{who}: {done:?}"
        );
    }
    let on_other_id = raise(acme, OTHER_ID, "L-2");
    for (flag, who, is_verified) in [
        (&on_id, ID, true),
        (&on_phone, OTHER_ID, false),
        (&on_other_id, "--passport USA910239248", false),
    ] {
        let done = attempt(acme, &["dispute open", flag, who]);
        let warns = done.stderr.contains("none of the identifiers given");
        assert_eq!((done.code, warns), (Some(0), !is_verified), "{done:?}");
    }
}

#[tokio::test]
async fn a_cure_without_a_case_spares_another_customer_on_the_same_phone() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    let counts = |case| {
        cli(acme, &["flag get", PHONE, "--case-ref", case])["flags"][0]["points"]
            .as_u64()
            .expect("points")
            > 0
    };
    register(acme, CUSTOMER);
    raise(acme, PHONE, "L-0");
    cli(acme, &["flag cure --kind REPAID", ID]);
    assert!(!counts("L-0"), "nobody else has the phone yet");

    register(acme, "C-2,,932682198501010017,13912345678");
    for (who, case) in [(ID, "L-1"), (PHONE, "L-1"), (PHONE, "L-2")] {
        raise(acme, who, case);
    }
    let done = attempt(acme, &["flag cure --kind REPAID", ID]);
    assert_eq!(["L-1", "L-2"].map(counts), [false, true]);
    assert!(
        done.code == Some(0) && done.stderr.contains("someone else also uses"),
        "{done:?}"
    );
    assert_eq!(done.json["outcomes"][0]["open_cases"], json!(["L-2"]));
    cli(acme, &["flag cure --kind REPAID", PHONE]);
    assert!(!counts("L-2"));
}

#[tokio::test]
async fn a_cure_without_a_case_names_the_flags_that_may_be_another_persons() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    let why = |who: &[&str]| {
        let cured = cli(acme, &[&["flag cure --kind REPAID"], who].concat());
        cured["outcomes"][0]["why"]
            .as_str()
            .unwrap_or_default()
            .to_owned()
    };
    for (who, case) in [(ID, "L-1"), (PHONE, "L-1")] {
        raise(acme, who, case);
    }
    assert_eq!(
        why(&[ID, PHONE]),
        "",
        "the case is also on the borrower's document"
    );
    raise(acme, PHONE, "L-2");
    assert!(why(&[ID, PHONE]).contains("another person's (\"L-2\")"));
    raise(acme, PHONE, "L-3");
    assert!(why(&[PHONE]).contains("another person's (\"L-3\")"));
    raise(acme, PHONE, "L-4");
    assert_eq!(why(&[PHONE, "--case-ref L-4"]), "");
}

#[tokio::test]
async fn an_upheld_dispute_ends_its_case_on_the_customers_phone_and_no_other() {
    let policy = policy().replacen("version = 2", "version = 3", 1);
    let consortium = Consortium::found_with(&["acme"], &policy).run(1).await;
    let acme = &consortium.nodes[0];
    register(acme, CUSTOMER);
    let [flag, ..] =
        [(ID, "L-1"), (PHONE, "L-1"), (PHONE, "L-2")].map(|(who, case)| raise(acme, who, case));
    cli(acme, &["dispute open", &flag]);
    cli(acme, &["dispute resolve", &flag, "--outcome UPHELD"]);
    let counts =
        |case| cli(acme, &["flag get", PHONE, "--case-ref", case])["flags"][0]["points"] != 0;
    assert_eq!(["L-1", "L-2"].map(counts), [false, true]);
}

#[tokio::test]
async fn clearing_a_victims_loan_keeps_the_fraudsters_device_flagged() {
    const DEVICE: &str = "--device dev-7";
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    let fraud = FLAG.replace("OVERDUE", "FRAUD_SUSPECTED");
    for (flag, who) in [(FLAG, ID), (FLAG, PHONE), (&fraud, ID), (&fraud, DEVICE)] {
        cli(acme, &[flag, who, "--case-ref L-1"]);
    }
    let report = "loan report L-1 --as-of 1s --status REPORTED_IN_ERROR";
    let done = attempt(acme, &[report, ID, PHONE, DEVICE]);
    let told = format!("{done:?}");
    assert!(
        done.code == Some(0) && told.contains("APPLIED") && told.contains("still count"),
        "{told}"
    );
    let is_flagged = |who| {
        let flags = cli(acme, &["flag get", who])["flags"].clone();
        flags
            .as_array()
            .expect("a list")
            .iter()
            .any(|it| it["standing"] != "TAKEN_BACK")
    };
    assert_eq!([ID, PHONE, DEVICE].map(is_flagged), [false, false, true]);
}
