//! A write for one person leaves other people's flags alone.

use serde_json::json;

use super::{CUSTOMER, FLAG, ID, OTHER_ID, PHONE, attempt, cli, policy, register};
use crate::consortium::Consortium;
use crate::node::Node;

fn raise(node: &Node, who: &str, case: &str) -> String {
    cli(node, &[FLAG, who, "--case-ref", case])["statements"][0].as_str().expect("an id").to_owned()
}

#[tokio::test]
async fn a_dispute_in_another_persons_name_is_refused() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    register(acme, "C-2,,932682198501010017,13900139001");
    let [on_id, on_phone] = [ID, PHONE].map(|who| raise(acme, who, "L-1"));
    for (flag, who) in
        [(&on_id, OTHER_ID), (&on_id, "--customer C-2"), (&on_phone, "--phone 13900139001")]
    {
        let done = attempt(acme, &["dispute open", flag, who]);
        assert!(
            done.code == Some(5) && done.stderr.contains("another identifier"),
            "{who}: {done:?}"
        );
    }
    cli(acme, &["dispute open", &on_id, ID]);
    cli(acme, &["dispute open", &on_phone, OTHER_ID]);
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
    cli(acme, &["cure --kind REPAID", ID]);
    assert!(!counts("L-0"), "nobody else has the phone yet");

    register(acme, "C-2,,932682198501010017,13912345678");
    for (who, case) in [(ID, "L-1"), (PHONE, "L-1"), (PHONE, "L-2")] {
        raise(acme, who, case);
    }
    let done = attempt(acme, &["cure --kind REPAID", ID]);
    assert_eq!(["L-1", "L-2"].map(counts), [false, true]);
    assert!(done.code == Some(0) && done.stderr.contains("someone else also uses"), "{done:?}");
    assert_eq!(done.json["outcomes"][0]["open_cases"], json!(["L-2"]));
    cli(acme, &["cure --kind REPAID", PHONE]);
    assert!(!counts("L-2"));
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
