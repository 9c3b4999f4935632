//! `interlock flag protect`.

use interlock_test_support::program::without_activity_rules;

use super::{Lender, SAMPLE, WHO, policy};
use crate::decisions::reviews::REVIEWED;

#[tokio::test]
async fn a_marker_is_raised_renewed_and_ended_across_a_rotation() {
    for sample in [SAMPLE, REVIEWED] {
        let mut acme = Lender::with_policy(3, &without_activity_rules(sample)).await;
        let permit = "--travel-permit H76543210";
        acme.run(&format!("flag protect {WHO} {permit}"));
        acme.rotate("01-02", "01-03").await;
        for answer in [
            acme.decision(),
            acme.run(&format!("activity check {permit} --case-ref A-1")),
        ] {
            assert!(
                answer["apply"] == "REVIEW" && answer["verify_identity"] == true,
                "{answer}"
            );
        }
        acme.run(&format!("flag protect {WHO}"));
        acme.on("01-04").await;
        acme.notice(
            &[
                "since 2090-01-01: for your protection",
                "until 2091-01-03",
                "不属于不良记录",
            ],
            &["reasons", "dispute", "Repaying"],
        );

        let end = format!("flag protect --end {WHO} --idempotency-key end");
        assert_eq!(acme.run(&end)["statements"], acme.run(&end)["statements"]);
        acme.on("01-05").await;
        let answer = acme.decision();
        assert!(
            answer["apply"] == "NONE" && answer["verify_identity"].is_null(),
            "{answer}"
        );
        acme.refuses(&format!("flag protect --end {WHO}"), "no victim marker");
    }
}

#[tokio::test]
async fn identity_must_be_verified_whatever_measure_applies() {
    let acme = Lender::start(3).await;
    let flag = acme.flag("FRAUD_SUSPECTED", "CRITICAL", "A-1");
    acme.on("01-02").await;
    let protected = acme.attempt(&format!("flag protect {WHO}"));
    assert!(
        protected.stderr.contains(&format!("dispute open {flag}")),
        "{protected:?}"
    );
    acme.on("01-03").await;
    let answer = acme.decision();
    assert!(
        answer["apply"] == "REDUCE_LIMIT" && answer["verify_identity"] == true,
        "{answer}"
    );
    acme.run(&format!(
        "review override {WHO} --measure NONE --until 2090-02-01T00:00:00Z --by li --why victim"
    ));
    let answer = acme.decision();
    assert!(
        answer["apply"] == "NONE" && answer["verify_identity"] == true,
        "{answer}"
    );
    let expired = acme.run(&format!("explain {WHO} --at 2091-01-03T00:00:00Z"));
    assert!(
        !expired.to_string().contains("verify_identity"),
        "{expired}"
    );
}

#[tokio::test]
async fn a_marker_that_would_protect_nobody_is_refused() {
    for (rules, expected) in [
        (2, "needs rules = 3"),
        (3, "[reason.IDENTITY_THEFT_VICTIM]"),
    ] {
        Lender::with_policy(rules, &policy(2))
            .await
            .refuses(&format!("flag protect {WHO}"), expected);
    }
}

#[tokio::test]
async fn a_recall_ends_markers_only_if_it_names_their_reason() {
    let acme = Lender::start(3).await;
    acme.flag("OVERDUE", "CRITICAL", "L-1");
    acme.flag("FRAUD_SUSPECTED", "CRITICAL", "A-1");
    acme.run(&format!("flag protect {WHO} --travel-permit H76543210"));
    acme.on("01-02").await;
    let recall = "flag recall --since 2089-12-01T00:00:00Z --cause SYSTEM_FAULT";
    let preview = acme.run(&format!("{recall} --dry-run"));
    assert!(
        preview["flags"] == 2 && preview["subjects"] == 1,
        "{preview}"
    );
    assert_eq!(preview["changes"][0]["to"], "REVIEW");
    let keyed = format!("{recall} --idempotency-key batch");
    assert_eq!(
        acme.run(&keyed)["statements"],
        acme.run(&keyed)["statements"]
    );
    acme.on("01-03").await;
    let answer = acme.decision();
    assert!(
        answer["apply"] == "REVIEW" && answer["verify_identity"] == true,
        "{answer}"
    );
    acme.run(&format!("{recall} --reason IDENTITY_THEFT_VICTIM"));
    acme.on("01-04").await;
    assert_eq!(acme.decision()["apply"], "NONE");
}

#[tokio::test]
async fn protection_ends_on_all_documents_that_were_marked_together() {
    let acme = Lender::start(3).await;
    let (permit, stranger) = ("--travel-permit H76543210", "--travel-permit H76543299");
    acme.run(&format!("flag protect {WHO} {permit}"));
    acme.run(&format!("flag protect {stranger}"));
    acme.on("01-02").await;
    acme.run(&format!("flag protect {WHO}"));
    acme.run(&format!("flag protect --end {WHO}"));
    acme.on("01-03").await;
    for (who, expected) in [(WHO, "NONE"), (permit, "NONE"), (stranger, "REVIEW")] {
        assert_eq!(
            acme.run(&format!("lookup {who}"))["decisions"][0]["apply"],
            expected,
            "{who}"
        );
    }
    acme.notice(
        &["identity theft ended on 2090-01-02", "身份冒用保护已于"],
        &["withdrawn", "撤回"],
    );
}
