//! The loans at risk, as the command line exports and reports them.

use serde_json::{Value, json};

use super::{ANN, BOB, fields, flag, found, text};
use crate::eventually;
use crate::support::commands::json;

#[tokio::test]
async fn the_export_and_the_report_have_the_same_loans() {
    let consortium = found(&["acme", "bolt"]).run(2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        panic!("two nodes")
    };
    for line in [
        format!("=1+1 {ANN} --status CURRENT"),
        format!("L-2 {ANN} --status CURRENT --balance 300.50"),
        format!("L-3 {BOB} --status CURRENT --balance 7000"),
    ] {
        text(acme, &format!("loan report {line} --as-of 1d"));
    }
    flag(bolt, ANN, "HIGH", "B-1");
    let report = eventually("the measure is in force", async || {
        let report = json(acme, "report exposure --purpose monitoring");
        if report["loans"][0]["apply"] == "REVIEW" {
            Ok(report)
        } else {
            Err(report.to_string())
        }
    })
    .await;
    assert_eq!(
        fields(&report["loans"], &["loan", "balance", "reasons"]),
        json!([["L-2", "300.5", ["OVERDUE"]], ["=1+1", null, ["OVERDUE"]]])
    );
    assert_eq!(report["book"]["balance"], "7300.5");

    for line in text(acme, "export exposure --purpose test --format jsonl").lines() {
        let row: Value = serde_json::from_str(line).expect("a JSON line");
        assert!(report["loans"].as_array().expect("a list").contains(&row));
    }
    let csv = text(
        acme,
        "export exposure --purpose test --since 1h --min-measure review",
    );
    for row in [
        r#""'=1+1","CURRENT","true","0","","","#,
        r#""L-2","CURRENT","true","0","","300.5","#,
    ] {
        assert!(csv.contains(row), "{csv}");
    }

    for filter in ["--since 0s", "--min-measure LOCK"] {
        let page = text(
            acme,
            &format!("report exposure --purpose test --lang en {filter}"),
        );
        let sentence = "No loan at risk was found among our 3 running loans with these filters";
        assert!(page.contains(sentence), "{page}");
    }
}
