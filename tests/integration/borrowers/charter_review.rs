//! What a draft of the charter would do to a member's customers.

use std::path::PathBuf;

use interlock_test_support::program::complete_policy;
use serde_json::json;

use super::{CUSTOMER, FLAG, ID, OTHER_ID, PHONE, cli, found, lock, policy, register};
use crate::eventually;
use crate::importing::person;
use crate::support::approvals::owner;
use crate::support::consortium::{Consortium, run};
use crate::support::governed::word;
use crate::support::tokens::create;

const OTHER_CUSTOMER: &str = "C-2,,932682198501010017,";

/// Proposes another rule for LOCK. Returns the draft's file and text.
fn propose_lock(consortium: &Consortium, rule: &str, from: &str) -> (PathBuf, String) {
    let file = consortium.path("proposed.toml");
    let proposed = complete_policy(&policy().replace("points = 100\nissuers = 2", rule));
    std::fs::write(&file, proposed).expect("writable");
    let words = ["--policy", word(&file), "--effective-from", from];
    let (draft, _) = consortium.propose(&consortium.nodes[0], &words);
    let text = std::fs::read_to_string(&draft).expect("the program wrote it");
    (draft, text)
}

#[track_caller]
fn assert_prints(words: &[&str], parts: &[&str]) {
    let text = run(words);
    assert!(
        parts.iter().all(|it| text.contains(it)),
        "expected {parts:?} in\n{text}"
    );
}

#[tokio::test]
async fn a_raised_threshold_shows_who_keeps_a_lock_and_names_them_only_to_reviewers() {
    let consortium = found(&policy());
    consortium.nodes[0].set("brake.customers", "none");
    let consortium = consortium.run(2).await;
    let (acme, api) = (&consortium.nodes[0], consortium.nodes[0].api());
    register(acme, CUSTOMER);
    lock(&consortium, ID).await;
    let (draft, text) = propose_lock(&consortium, "points = 125\nissuers = 2", "+1h");
    let kept =
        |names: &[&str]| json!([{"from": "LOCK", "to": "REVIEW", "count": 1, "examples": names}]);
    for (role, names) in [("govern", &[][..]), ("review", &["C-1"][..])] {
        let token = create(acme, role, &["--role", role]);
        let client = owner(acme).with_token(&token).expect("a valid token");
        let review = client
            .review_charter(text.clone(), |_| ())
            .await
            .expect("a review");
        assert_eq!(json!(review.effective.kept), kept(names));
        assert_eq!(json!(review.borrowers_kept), kept(&[]));
    }
    let (file, caption) = (
        consortium.path("proposed.toml"),
        "kept only through exit_percent: 1",
    );
    assert_eq!(
        cli(acme, &["policy preview", word(&file)])["customers_kept"],
        kept(&["C-1"])
    );
    assert_prints(
        &["policy", "preview", word(&file), "--node", &api],
        &[caption],
    );
    assert_prints(
        &["charter", "review", word(&draft), "--node", &api],
        &[
            "points: 100 -> 125",
            caption,
            ": the same",
            "this node has no brake",
        ],
    );
    assert_prints(
        &[
            "charter",
            "review",
            word(&draft),
            "--node",
            &consortium.nodes[1].api(),
        ],
        &[
            caption,
            "note: no customers are registered",
            "no flag is raised or renewed",
        ],
    );
}

#[tokio::test]
async fn a_review_names_those_whom_a_mistyped_rule_locks_and_the_brake_holds() {
    let consortium = found(&policy());
    let brake = "[brake]\ncustomers = 1\nwithin = \"1h\"\n[api]\n";
    consortium.nodes[0].edit("node.toml", "[api]\n", brake);
    let consortium = consortium.run(2).await;
    let acme = &consortium.nodes[0];
    register(acme, &format!("{CUSTOMER}\n{OTHER_CUSTOMER}"));
    for (who, case) in [(ID, "L-1"), (PHONE, "L-2"), (OTHER_ID, "L-3")] {
        cli(acme, &[FLAG, who, "--case-ref", case]);
    }
    let (draft, text) = propose_lock(&consortium, "points = 10\nissuers = 1", "+2s");
    let client = owner(acme);
    let review = client
        .review_charter(text.clone(), |_| ())
        .await
        .expect("a review");
    let [locked, held] = [&review.after_notice.moves, &review.after_notice.braked].map(|moves| {
        let name = moves[0].examples[0].as_str();
        assert_eq!(
            json!(moves),
            json!([{"from": "REVIEW", "to": "LOCK", "count": 1, "examples": [name]}])
        );
        if name == "C-1" { ID } else { OTHER_ID }
    });
    assert_prints(
        &["charter", "review", word(&draft), "--node", &acme.api()],
        &[
            "the draft's policy: measure.LOCK",
            "held by your brake: 1",
            "your brake would engage",
        ],
    );

    consortium.apply(acme, &draft, &["acme", "bolt"]).success();
    eventually("the measures are as reviewed", async || {
        let applied = |who| cli(acme, &["lookup --person", who])["person"]["apply"].clone();
        let found = [locked, held].map(applied);
        (found == ["LOCK", "REVIEW"])
            .then_some(())
            .ok_or_else(|| format!("{found:?}"))
    })
    .await;
    for (document, why) in [(text, "already applied"), ("=".to_owned(), "expected TOML")] {
        let refused = client
            .review_charter(document, |_| ())
            .await
            .expect_err(why);
        assert!(refused.to_string().contains(why), "{refused}");
    }
}

#[tokio::test]
async fn a_review_says_that_the_node_is_degraded() {
    let mut consortium = found(&policy());
    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    let (_, text) = propose_lock(&consortium, "points = 125\nissuers = 2", "+1h");
    let review = owner(&consortium.nodes[0])
        .review_charter(text, |_| ())
        .await;
    assert!(!review.expect("a review").readiness.ready);
}

#[tokio::test]
async fn only_a_reviewer_gets_more_than_three_names() {
    let consortium = found(&policy()).run(2).await;
    let acme = &consortium.nodes[0];
    register(
        acme,
        &[1, 2, 3, 4]
            .map(|it| format!("C-{it},,{},", person(it)))
            .join("\n"),
    );
    for number in 1..=4 {
        cli(acme, &[FLAG, "--id-number", &person(number)]);
    }
    let (_, text) = propose_lock(&consortium, "points = 10\nissuers = 1", "+1h");
    for (name, roles, names) in [("board", "govern,lookup", 3), ("desk", "review", 4)] {
        let token = create(acme, name, &["--role", roles]);
        let client = owner(acme).with_token(&token).expect("a valid token");
        let review = client
            .review_charter(text.clone(), |_| ())
            .await
            .expect("a review");
        let today = review.if_effective_today.expect("the policy changes later");
        for effect in [review.after_notice, today.customers] {
            assert_eq!(
                (effect.moves[0].count, effect.moves[0].examples.len()),
                (4, names)
            );
        }
    }
}
