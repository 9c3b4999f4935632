//! The report on one person. The lifecycle test covers peppers and restores.

use serde_json::json;

use super::{ANN, BOB, POLICY, fields, flag, found, found_with, json, register, text};
use crate::counter::fixture::{applied, granted};
use crate::support::commands::audit_log;

const PHONE: &str = "--phone 13912345678";

#[tokio::test]
async fn it_has_everything_on_the_person_and_nothing_on_others() {
    let mut consortium = found_with(&["acme", "bolt", "coil"], POLICY).run(3).await;
    let ann = "11010519491231002X";
    // This looks her up, with the purpose `test`.
    consortium.nodes[0]
        .store_activity(&[applied(ann, "A-1")])
        .await;
    consortium.nodes[2]
        .store_activity(&[granted(ann, "K-1")])
        .await;
    let [acme, bolt, coil] = &consortium.nodes[..] else {
        panic!("three nodes")
    };
    register(
        acme,
        "C-1,11010519491231002X,13912345678\nC-2,999999199001010016,13912345678\n",
    );
    let overdue =
        "--as-of 3h --status OVERDUE --days-overdue 40 --applied-measure FREEZE --notice-ref N-1";
    text(acme, &format!("loan report L-1 {ANN} {PHONE} {overdue}"));
    text(
        acme,
        &format!("loan report L-2 {ANN} --as-of 2h --status CURRENT --keep-private"),
    );
    text(acme, &format!("loan report L-BOB {BOB} {PHONE} {overdue}"));
    let disputed = flag(bolt, ANN, "HIGH", "B-1");
    flag(bolt, PHONE, "LOW", "B-2");
    text(coil, &format!("flag receipt {ANN} --measure REVIEW"));
    consortium.agreed().await;
    text(acme, &format!("dispute open {disputed} --ground REPAID"));
    text(acme, &format!("activity dispute {ANN} --kind GRANTED"));
    consortium.agreed().await;
    text(
        bolt,
        &format!("dispute resolve {disputed} --outcome UPHELD"),
    );
    consortium.agreed().await;
    text(
        acme,
        &format!(
            "review override {ANN} --measure LOCK --until 9d --by li --why <script>x</script>"
        ),
    );
    text(
        acme,
        &format!("review lift override {ANN} --by li --why done"),
    );
    text(
        acme,
        &format!("review override {BOB} --measure FREEZE --until 9d --by li --why about-bob"),
    );
    text(
        acme,
        &format!("lookup {ANN} --purpose 贷款审批 --consent K-1"),
    );
    text(
        acme,
        &format!("lookup {BOB} --purpose about-bob --consent K-2"),
    );

    let report = json(
        acme,
        &format!("report person {ANN} --purpose access-request"),
    );
    let list = |name: &str, names: &[&str]| fields(&report[name], names);
    assert_eq!(list("customers", &["reference"]), json!([["C-1"]]));
    assert_eq!(
        list(
            "flags",
            &["issuer", "id_type", "case_ref", "taken_back_because"]
        ),
        json!([
            ["acme", "ID_NUMBER", "L-1", null],
            ["bolt", "ID_NUMBER", "", "UPHELD"],
            ["bolt", "PHONE", "", null]
        ])
    );
    assert_eq!(
        list("loans", &["loan", "status"]),
        json!([["L-1", "OVERDUE"], ["L-2", "CURRENT"]])
    );
    assert_eq!(list("activities", &["case_ref"]), json!([["A-1"]]));
    assert_eq!(
        [&report["other_applications"], &report["other_loans"]],
        [0, 1]
    );
    assert_eq!(
        list("disputes", &["issuer_name", "activities", "result"]),
        json!([["bolt", 0, "UPHELD"], ["", 1, "OPEN"]])
    );
    let actions = list("actions", &["act", "measure"]);
    for action in [
        json!(["OVERRIDDEN", "LOCK"]),
        json!(["LIFTED", "LOCK"]),
        json!(["REPORT", null]),
    ] {
        assert!(
            actions.as_array().expect("a list").contains(&action),
            "{actions}"
        );
    }
    let changes = list("changes", &["to", "applied_because"]);
    assert!(
        changes
            .as_array()
            .expect("a list")
            .contains(&json!(["LOCK", "OVERRIDDEN"]))
    );
    assert_eq!(
        list("lookups", &["purpose"]),
        json!([["test"], ["贷款审批"], ["access-request"]])
    );
    assert_eq!(report["limitations"], json!(["SHARED_IDENTIFIER"]));

    // Parsing hides a key that an object has twice.
    let raw = text(acme, &format!("report person {ANN} -o json"));
    let parsed: serde_json::Value = serde_json::from_str(&raw).expect("one document");
    let keys = |json: &str| json.matches("\":").count();
    assert_eq!(keys(&raw), keys(&parsed.to_string()), "{raw}");

    let pages =
        ["en", "zh"].map(|lang| text(acme, &format!("report person --customer C-1 --lang {lang}")));
    for page in &pages {
        assert!(
            page.contains("&#60;script&#62;x") && page.contains("L-1"),
            "{page}"
        );
    }
    assert!(pages[0].contains("Dispute upheld") && pages[1].contains("异议成立"));
    for output in pages.iter().chain([&report.to_string()]) {
        for secret in [
            "coil",
            "L-BOB",
            "about-bob",
            "C-2",
            "11010519491231002X",
            "13912345678",
        ] {
            assert!(!output.contains(secret), "{secret} is in {output}");
        }
    }
    assert!(
        pages
            .iter()
            .all(|page| !page.contains("<script") && !page.contains("http:"))
    );
    assert_eq!(
        audit_log(acme)
            .await
            .iter()
            .filter(|it| it.act == "REPORT")
            .count(),
        4
    );
}

#[tokio::test]
async fn it_says_what_it_cannot_contain() {
    let consortium = found(&["acme"]);
    let simulated = "[local]\nsimulated_reasons = [\"OVERDUE\"]\n[api]";
    consortium.nodes[0].edit("node.toml", "[api]", simulated);
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];
    flag(acme, ANN, "HIGH", "L-1");
    let report = json(acme, &format!("report person {ANN}"));
    assert_eq!(
        fields(&report["flags"], &["simulated", "case_ref"]),
        json!([[true, "L-1"]])
    );
    assert_eq!(report["limitations"], json!([]));
    let by_tag = json(acme, &format!("report person --tag {}", "ab".repeat(32)));
    assert_eq!(
        by_tag["limitations"],
        json!(["GIVEN_BY_TAG", "NO_DOCUMENT"])
    );
    let page = text(acme, &format!("report person {PHONE} --lang en"));
    assert!(page.contains("No identity document"));
}

#[tokio::test]
async fn the_page_has_every_state_of_a_loan() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];
    let report = format!(
        "loan report L-1 {ANN} --days-overdue 40 --applied-measure FREEZE --notice-ref N-1"
    );
    for state in [
        "--as-of 3d --status OVERDUE --balance 9000.01 --overdue-amount 700.02",
        "--as-of 1d --status SOLD --balance 8000.03 --buyer Collector",
    ] {
        text(acme, &format!("{report} {state}"));
    }
    for (lang, title) in [("en", "Buyer"), ("zh", "受让方")] {
        let page = text(acme, &format!("report person {ANN} --lang {lang}"));
        for expected in [title, "9000.01", "700.02", "8000.03", "Collector"] {
            assert!(page.contains(expected), "{expected} is not in {page}");
        }
    }
}
