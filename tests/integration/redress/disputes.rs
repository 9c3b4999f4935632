//! A dispute is about one loan, and answers say what it did.

use interlock_record::ActivityKind;
use serde_json::{Value, json};

use super::{Lender, SAMPLE, WHO, loan, store};
use crate::counter::fixture::StoredActivity;
use crate::support::consortium::Consortium;

#[tokio::test]
async fn under_rules_3_each_loan_has_its_own_dispute() {
    let acme = Lender::start(3).await;
    let first = acme.flag("OVERDUE", "CRITICAL", "L-1");
    let second = acme.flag("OVERDUE", "HIGH", "L-2");
    acme.run(&format!("dispute open {first} --ground NOT_MINE"));
    acme.refuses(
        &format!("dispute resolve {second} --outcome UPHELD"),
        "no dispute of it is open",
    );
    acme.on("01-02").await;
    let renewed = acme.flag("OVERDUE", "CRITICAL", "L-1");
    acme.run(&format!("dispute open {second}"));
    let listed = &acme.run("dispute list")["disputes"];
    let row = |index: usize| {
        json!(["flag", "case_ref", "ground", "other_cases"].map(|key| &listed[index][key]))
    };
    assert_eq!(row(0), json!([renewed, "L-1", "NOT_MINE", null]));
    assert_eq!(row(1), json!([second, "L-2", null, null]));

    acme.run(&format!("dispute resolve {second} --outcome REJECTED"));
    acme.run(&format!("dispute resolve {first} --outcome UPHELD"));
    acme.on("01-03").await;
    assert_eq!(acme.decision()["apply"], "REVIEW", "L-2 still counts");
    acme.refuses(&format!("dispute open {second}"), "rest until");
    let third = acme.flag("OVERDUE", "HIGH", "L-3");
    acme.run(&format!("dispute open {third}"));
    assert_eq!(acme.run("dispute list")["disputes"][0]["case_ref"], "L-3");

    let journal = acme.0.nodes[0].journal_after("").await;
    let closed = journal
        .iter()
        .filter(|entry| entry.kind == "DISPUTE_CLOSED");
    let details = closed.map(|entry| serde_json::from_str::<Value>(&entry.detail).expect("JSON"));
    assert_eq!(
        details
            .map(|detail| detail["flag"].clone())
            .collect::<Vec<_>>(),
        [second, renewed]
    );
}

#[tokio::test]
async fn under_rules_2_the_other_loans_are_named() {
    let acme = Lender::start(2).await;
    let first = acme.flag("OVERDUE", "CRITICAL", "L-1");
    let second = acme.flag("OVERDUE", "HIGH", "L-2");
    acme.refuses(
        &format!("dispute open {first} --ground REPAID"),
        "rules = 3",
    );
    acme.run(&format!("dispute open {first}"));
    let listed = &acme.run("dispute list")["disputes"][0];
    let others = json!([{ "flag": second, "case_ref": "L-2", "disputed": false }]);
    assert_eq!(
        (&listed["case_ref"], &listed["other_cases"]),
        (&json!("L-1"), &others)
    );
    let answered = acme.attempt(&format!("dispute resolve {first} --outcome UPHELD"));
    assert_eq!(answered.json["outcomes"][0]["other_cases"], others);
    assert!(
        answered.stderr.contains("also ended \"L-2\""),
        "{answered:?}"
    );
}

#[tokio::test]
async fn a_rejection_holds_across_a_pepper_rotation() {
    let mut acme = Lender::start(2).await;
    let flag = acme.flag("OVERDUE", "HIGH", "L-1");
    acme.run(&format!("dispute open {flag}"));
    acme.run(&format!("dispute resolve {flag} --outcome REJECTED"));
    acme.rotate("01-02", "01-03").await;
    let renewed = acme.flag("OVERDUE", "HIGH", "L-1");
    acme.on("01-04").await;
    acme.refuses(&format!("dispute open {renewed} {WHO}"), "rest until");
    acme.notice(&["was rejected"], &["How to dispute"]);
}

#[tokio::test]
async fn a_dispute_that_opens_nothing_says_so_without_failing() {
    let mut acme = Lender::with_policy(3, SAMPLE).await;
    let application = StoredActivity {
        kind: ActivityKind::Applied,
        ..loan("A-1")
    };
    store(&mut acme.0.nodes[0], "01-01", application).await;
    acme.amend("01-02", &["--limit", "disputes_a_day=2"]).await;
    let [first, second] = ["L-1", "L-2"].map(|case| acme.flag("OVERDUE", "HIGH", case));
    for (flag, key, code) in [
        (&first, "a", None),
        (&first, "a", None),
        (&first, "b", Some("DISPUTE_ALREADY_OPEN")),
        (&second, "c", Some("DISPUTE_OVER_LIMIT")),
    ] {
        let outcome =
            &acme.run(&format!("dispute open {flag} --idempotency-key {key}"))["outcomes"][0];
        assert_eq!(outcome["effect"], "IN_EFFECT");
        assert_eq!(outcome["why_diagnostic"]["code"].as_str(), code);
        assert_eq!(outcome["not_opened"] == true, code.is_some());
    }
    let dispute = format!("activity dispute {WHO} --ground NOT_MINE");
    assert_eq!(acme.run(&dispute)["over_limit"], 1);
    acme.on("01-03").await;
    assert_eq!(acme.run(&dispute)["over_limit"], 0);
    assert_eq!(
        acme.run("dispute list")["disputes"][1]["ground"],
        "NOT_MINE"
    );
    acme.notice(
        &["On 2090-01-03 we received your dispute of 1 application or loan"],
        &[],
    );
    assert_eq!(
        acme.run(&format!("explain {WHO} --borrower"))["disputable_activities"],
        0
    );
}

#[tokio::test]
async fn a_repaid_flag_leaves_the_history_when_it_is_withdrawn_as_an_error() {
    let acme = Lender::start(3).await;
    let flag = acme.flag("OVERDUE", "HIGH", "L-1");
    for (day, cause, effect, is_history) in [
        ("01-02", "REPAID", "IN_EFFECT", true),
        ("01-03", "OTHER", "NO_EFFECT", true),
        ("01-04", "ERROR", "IN_EFFECT", false),
        ("01-05", "ERROR", "NO_EFFECT", false),
    ] {
        let done = acme.run(&format!("flag withdraw {flag} --cause {cause}"));
        assert_eq!(done["outcomes"][0]["effect"], effect, "{cause}");
        acme.on(day).await;
        let person = acme.run(&format!("lookup --person --attributes {WHO}"))["person"].clone();
        assert_eq!(
            person["attributes"]["days_since_overdue"].is_u64(),
            is_history,
            "{person}"
        );
    }
}

#[tokio::test]
async fn a_repaid_loan_leaves_the_history_when_it_is_closed_as_an_error() {
    let acme = Lender::with_loan_in_feed("L-1").await;
    for (day, cause, closed, lenders) in [
        ("01-02", "REPAID", 1, 1),
        ("01-03", "OTHER", 0, 1),
        ("01-04", "ERROR", 1, 0),
        ("01-05", "ERROR", 0, 0),
    ] {
        let done = acme.attempt(&format!(
            "activity close {WHO} --case-ref L-1 --cause {cause}"
        ));
        assert_eq!(done.json["closed"], closed, "{cause}");
        acme.on(day).await;
        let person = acme.run(&format!("lookup --person --attributes {WHO}"))["person"].clone();
        assert_eq!(
            person["attributes"]["granted"][0]["lenders"], lenders,
            "{person}"
        );
    }
}

fn why(written: &Value) -> &str {
    written["outcomes"][0]["why"].as_str().unwrap_or_default()
}

#[tokio::test]
async fn corrected_warns_unless_the_flag_has_changed() {
    let acme = Lender::start(3).await;
    for (case, renewal, warns) in [
        ("L-1", None, true),
        ("L-2", Some("HIGH"), true),
        ("L-3", Some("LOW"), false),
    ] {
        let flag = acme.flag("OVERDUE", "HIGH", case);
        acme.run(&format!("dispute open {flag}"));
        if let Some(severity) = renewal {
            acme.flag("OVERDUE", severity, case);
        }
        let answered = acme.run(&format!("dispute resolve {flag} --outcome CORRECTED"));
        assert_eq!(
            why(&answered).contains("nothing was corrected"),
            warns,
            "{case}: {answered}"
        );
    }
}

#[tokio::test]
async fn a_dispute_is_moot_once_nothing_counts_even_as_history() {
    const MOOT: &str = "stays open until";
    let acme = Lender::start(3).await;
    let is_listed_as_moot = || acme.run("dispute list")["disputes"][0]["moot"] == true;
    let flag = acme.flag("OVERDUE", "HIGH", "L-1");
    acme.flag("OVERDUE", "HIGH", "L-2");
    assert_eq!(why(&acme.run(&format!("dispute open {flag}"))), "");
    for (cause, is_moot) in [("REPAID", false), ("ERROR", true)] {
        let withdrawn = acme.run(&format!("flag withdraw {flag} --cause {cause}"));
        assert_eq!(
            (why(&withdrawn).contains(MOOT), is_listed_as_moot()),
            (is_moot, is_moot),
            "{cause}"
        );
    }
    assert_eq!(
        why(&acme.run(&format!("dispute resolve {flag} --outcome CORRECTED"))),
        ""
    );
    assert!(why(&acme.run(&format!("dispute open {flag}"))).contains(MOOT));
}

#[tokio::test]
async fn a_stale_batch_does_not_flag_a_repaid_case_after_its_erasure() {
    let acme = Lender::start(3).await;
    let raise = |case: &str, day: &str| {
        let raised = acme.run(&format!(
            "flag raise {WHO} --reason OVERDUE --severity HIGH --case-ref {case} --confidence 100 \
             --applied-measure LOCK --observed-at 2090-{day}T00:00:00Z"
        ));
        raised["outcomes"][0]["effect"].clone()
    };
    let [withdrawn, cured] = ["L-1", "L-2"].map(|case| acme.flag("OVERDUE", "HIGH", case));
    acme.on("01-05").await;
    acme.run(&format!("flag withdraw {withdrawn} --cause REPAID"));
    let cure = acme.run(&format!("flag cure {WHO} --kind REPAID --case-ref L-2"));
    acme.on("01-06").await;
    for id in [
        &withdrawn,
        &cured,
        cure["statements"][0].as_str().expect("an id"),
    ] {
        acme.run(&format!("flag erase {id} --ground LAW"));
    }
    acme.on("01-08").await;
    assert_eq!(acme.run(&format!("explain {WHO}"))["flags"], json!([]));
    for case in ["L-1", "L-2"] {
        assert_eq!(raise(case, "01-02"), "NO_EFFECT", "{case}");
        let reported = acme.attempt(&format!(
            "loan report {case} {WHO} --as-of 2090-01-02 --status OVERDUE --days-overdue 65 \
             --applied-measure LOCK"
        ));
        assert!(
            reported.json.to_string().contains("LOAN_REPAID_LATER"),
            "{reported:?}"
        );
        assert_eq!(
            reported.json["statements"],
            json!([]),
            "not even as history"
        );
        assert_eq!(raise(case, "01-07"), "IN_EFFECT", "new arrears of {case}");
    }
    assert_eq!(raise("L-3", "01-02"), "IN_EFFECT");
}

#[tokio::test]
async fn ending_a_loan_corrects_nothing_unless_the_dispute_is_about_its_repayment() {
    let report = |state: &str| format!("loan report L-1 {WHO} --as-of {state}");
    for (ground, state, warns) in [
        ("NOT_MINE", "2089-12-28T00:00:00Z --status SETTLED", true),
        ("REPAID", "2089-12-28T00:00:00Z --status SETTLED", false),
        (
            "NOT_MINE",
            "2089-12-28T00:00:00Z --status REPORTED_IN_ERROR",
            false,
        ),
        (
            "NOT_MINE",
            "2089-12-20T00:00:00Z --status CURRENT --correction",
            false,
        ),
    ] {
        let acme = Lender::start(3).await;
        let flag = acme.overdue(WHO, "2089-12-20", "");
        acme.run(&format!("dispute open {flag} --ground {ground}"));
        acme.on("01-02").await;
        acme.run(&report(state));
        acme.on("01-03").await;
        let answer = acme.attempt(&format!("dispute resolve {flag} --outcome CORRECTED"));
        let has_warned = answer.json.to_string().contains("nothing was corrected");
        assert_eq!(has_warned, warns, "{ground}, {state}: {answer:?}");
    }
}

#[tokio::test]
async fn selling_a_loan_to_a_member_corrects_nothing() {
    let consortium = Consortium::found_with(&["acme", "bolt"], SAMPLE)
        .run(2)
        .await;
    let acme = Lender(consortium);
    let flag = acme.overdue(WHO, "20d", "");
    acme.run(&format!("dispute open {flag} --ground NOT_MINE"));
    acme.run(&format!(
        "loan report L-1 {WHO} --as-of 10d --status SOLD --buyer bolt"
    ));
    let answer = acme.attempt(&format!("dispute resolve {flag} --outcome CORRECTED"));
    assert!(
        answer.json.to_string().contains("nothing was corrected"),
        "{answer:?}"
    );
}

#[tokio::test]
async fn a_recall_counts_history_flags() {
    let acme = Lender::start(3).await;
    acme.overdue(WHO, "2089-12-20", "--rule-version v9");
    for day in ["2089-09-20", "2089-10-20"] {
        acme.overdue(WHO, day, "--backfill --rule-version v9");
    }
    acme.on("01-02").await;
    let recall = "flag recall --rule-version v9 --cause ERROR";
    assert_eq!(acme.run(&format!("{recall} --dry-run"))["flags"], 3);
    let done = acme.attempt(&format!("{recall} --restore"));
    assert!(done.stderr.contains("3 flags on 1 borrower"), "{done:?}");
    acme.on("01-03").await;
    assert_eq!(acme.run(&format!("{recall} --dry-run"))["flags"], 0);
}

#[tokio::test]
async fn a_loan_is_reported_with_several_documents_of_one_type() {
    let acme = Lender::start(3).await;
    let report = "--as-of 2089-12-20 --status OVERDUE --days-overdue 65 --applied-measure LOCK";
    for (loan, documents, warns) in [
        (
            "L-1",
            "--passport USA910239248 --passport USA910239249",
            false,
        ),
        (
            "L-2",
            "--id-number 11010519491231002X --id-number 999999199001010016",
            true,
        ),
    ] {
        let done = acme.attempt(&format!("loan report {loan} {documents} {report}"));
        assert_eq!(
            done.json["statements"].as_array().map(Vec::len),
            Some(2),
            "{done:?}"
        );
        assert_eq!(
            done.stderr.contains("several ID numbers"),
            warns,
            "{done:?}"
        );
    }
}
