//! Scorecard attributes, and the preview of a policy.

use serde_json::json;

use super::{CUSTOMER, FLAG, ID, OTHER_ID, PHONE, attempt, cli, found, lock, policy, register};
use crate::eventually;
use crate::support::governed::word;

#[tokio::test]
async fn attributes_keep_repaid_arrears_and_drop_mistakes() {
    let consortium = found(&policy()).run(2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        unreachable!()
    };
    let attributes =
        |who| cli(acme, &["lookup --person --attributes", who])["person"]["attributes"].clone();
    let mistake = cli(bolt, &[FLAG, ID, "--case-ref L-9"])["statements"][0].clone();
    cli(acme, &[FLAG, ID, "--case-ref L-1"]);
    cli(acme, &[FLAG, PHONE, "--case-ref L-2"]);
    let lenders = async |now: u32, ever: u32| {
        eventually("the attributes follow", async || {
            let found = attributes(ID);
            let got = [&found["overdue_lenders"], &found["overdue"][0]["lenders"]];
            (got == [now, ever])
                .then_some(())
                .ok_or_else(|| found.to_string())
        })
        .await;
    };
    lenders(2, 2).await;
    cli(acme, &["flag cure --kind REPAID --case-ref L-1", ID]);
    lenders(1, 2).await;
    cli(
        bolt,
        &[
            "flag withdraw --cause ERROR",
            mistake.as_str().expect("an id"),
        ],
    );
    lenders(0, 1).await;

    let window = json!({"months": 24, "lenders": 1, "overdue_months": 1, "calendar_months": 1, "worst_severity": "HIGH", "partial": true});
    assert_eq!(attributes(ID)["overdue"][3], window);
    assert_eq!(attributes(ID)["repaid_lenders"], 1);
    assert!(attributes(PHONE).is_null());
    assert!(cli(acme, &["lookup --person", ID])["person"]["attributes"].is_null());
    let checked = cli(
        acme,
        &["activity check --attributes --case-ref A-1", ID, PHONE],
    );
    assert_eq!(checked["attributes"], attributes(ID));
}

#[tokio::test]
async fn a_preview_shows_who_moves_and_changes_nothing() {
    let consortium = found(&policy()).run(2).await;
    let acme = &consortium.nodes[0];
    register(acme, CUSTOMER);
    lock(&consortium, ID).await;
    lock(&consortium, OTHER_ID).await;
    let file = acme.path("proposed.toml");
    let preview = |text: String| {
        std::fs::write(&file, text).expect("writable");
        attempt(acme, &["policy preview", word(&file)])
    };
    let found = preview(policy() + "[id_type.ID_NUMBER]\nceiling = \"REVIEW\"\n").json;
    let moved = json!({"from": "LOCK", "to": "REVIEW", "count": 1, "examples": ["C-1"]});
    assert_eq!(found["customers"], json!([moved]));
    assert_eq!(
        [&found["subjects"], &found["borrowers"][0]["count"]],
        [2, 2]
    );
    assert_eq!(
        cli(acme, &["lookup --person", ID])["person"]["apply"],
        "LOCK"
    );
    assert_eq!(preview(policy() + "unknown = 1\n").code, Some(3));
}
