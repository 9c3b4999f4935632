//! Loan reports through the command line and real nodes: answers, validation, backups and expiry.

use interlock_engine::ledger::loan_key;
use serde_json::{Value, json};

use crate::eventually;
use crate::privacy::documented;
use crate::program::terminal::{terminal, typing};
use crate::support::consortium::{Consortium, run};
use crate::support::governed::{CommandOutput, said, say, word};
use crate::support::needles::{contains, files};
use crate::support::node::Node;
use crate::support::stepped_clock::step;

pub(crate) const POLICY: &str = include_str!("../../../node-config/policy.toml");
pub(super) const ID: &str = "--id-number 11010519491231002X";
pub(super) const OVERDUE: &str = "--status OVERDUE --days-overdue 95 --applied-measure LOCK";
const FLAG: &str =
    "flag raise --reason OVERDUE --severity LOW --confidence 100 --applied-measure LOCK";

pub(super) fn call(node: &Node, line: &str) -> CommandOutput {
    say(&documented(line)
        .split(' ')
        .chain(["--node", &node.api()])
        .collect::<Vec<_>>())
}

#[track_caller]
fn done(node: &Node, line: &str) -> Value {
    call(node, line).success()
}

#[tokio::test]
async fn reports_lock_and_a_repayment_lifts_the_lock() {
    let consortium = Consortium::found_with(&["acme", "bolt"], POLICY)
        .run(2)
        .await;
    let [acme, bolt] = &consortium.nodes[..] else {
        panic!("two nodes")
    };
    // This loan number is also a valid identity number.
    let loan = format!("loan report 310001202612246971 {ID}");
    done(bolt, &format!("{loan} --as-of 3d {OVERDUE}"));
    consortium.agreed().await;
    let preview = done(acme, &format!("{loan} --as-of 3d {OVERDUE} --dry-run"));
    assert_eq!(
        (&preview["before"], &preview["after"]),
        (&json!("REDUCE_LIMIT"), &json!("LOCK"))
    );
    assert_eq!(call(acme, "loan show 310001202612246971").code, Some(1));
    for (state, result, after) in [
        (format!("3d {OVERDUE}"), "APPLIED", "LOCK"),
        ("1d --status settled".to_owned(), "APPLIED", "REDUCE_LIMIT"),
        (format!("2d {OVERDUE}"), "SUPERSEDED", "REDUCE_LIMIT"),
    ] {
        let outcome = done(acme, &format!("{loan} --as-of {state}"));
        assert_eq!(
            (&outcome["result"], &outcome["after"]),
            (&json!(result), &json!(after))
        );
    }
    let shown = run(&["loan", "show", "310001202612246971", "--node", &acme.api()]);
    assert!(
        shown.contains("SETTLED as of") && shown.contains("CRITICAL, CURED"),
        "{shown}"
    );

    for (rest, field) in [
        ("L-1 --as-of 2999-01-01 --status CURRENT", "as_of"),
        ("L-1 --as-of 0001-01-01T00:00:00Z --status CURRENT", "as_of"),
        (
            "L-1 --as-of 1d --status CURRENT --days-overdue 3",
            "days_overdue",
        ),
        (
            "L-1 --as-of 1d --status OVERDUE --applied-measure LOCK",
            "days_overdue",
        ),
        ("L-1 --as-of 1d --status WRITTEN_OFF", "applied_measure"),
        (
            "L-1 --as-of 2d --status CURRENT --record-activity --granted-at 1d",
            "granted_at",
        ),
        ("L-1 --as-of 1d --status CURRENT --buyer bolt", "buyer"),
        ("L-1 --as-of 1d --status SETTLED --balance 1,200", "balance"),
        ("L-1 --as-of 1d --status SETTLED --balance 5", "balance"),
        (
            "L-1 --as-of 1d --status CURRENT --overdue-amount 5",
            "overdue_amount",
        ),
        ("L-11010519491231002x --as-of 1d --status CURRENT", "loan"),
    ] {
        let refused = call(acme, &format!("loan report {ID} {rest}"));
        assert_eq!(refused.code, Some(5), "{rest}: {refused:?}");
        assert_eq!(
            refused.json["why_diagnostic"]["args"]["field"],
            format!("loans[0].{field}")
        );
    }
}

#[tokio::test]
async fn a_repayment_is_applied_without_invalid_fields_that_it_does_not_need() {
    let consortium = Consortium::found_with(&["acme"], POLICY).run(1).await;
    let acme = &consortium.nodes[0];
    done(
        acme,
        &format!("loan report L-1 {ID} --phone 13912345678 --as-of 3d {OVERDUE}"),
    );
    for rest in [
        format!("{ID} --phone 12 {OVERDUE}"),
        format!("{ID} --phone 12 --status CURRENT --overdue-amount 1,200"),
        format!("{ID} --id-number 12 --status SETTLED --correction"),
        "--id-number 12 --phone 13912345678 --status SETTLED".to_owned(),
        "--id-number 999999199001010016 --phone 12 --status SETTLED".to_owned(),
        "--phone 12 --status SETTLED".to_owned(),
    ] {
        let refused = call(acme, &format!("loan report L-1 --as-of 2d {rest}"));
        assert_eq!(refused.code, Some(5), "{rest}: {refused:?}");
    }
    for rest in [
        "CURRENT --record-activity --granted-at 1d --dry-run",
        "CURRENT --balance 1,200 --application 11010519491231002X --dry-run",
        "REPORTED_IN_ERROR --phone 12 --dry-run",
        "SETTLED --phone 12 --bank-card 34 --record-activity --granted-at 31/31/26",
    ] {
        let outcome = done(
            acme,
            &format!("loan report L-1 {ID} --as-of 2d --status {rest}"),
        );
        assert_eq!(outcome["after"], "NONE", "{rest}: {outcome}");
        assert_eq!(
            outcome["why_diagnostic"]["code"], "LOAN_FIELD_IGNORED",
            "{rest}: {outcome}"
        );
    }
}

#[tokio::test]
async fn a_report_with_several_warnings_returns_the_code_of_each() {
    let consortium = Consortium::found_with(&["acme"], POLICY).run(1).await;
    let acme = &consortium.nodes[0];
    let loan = format!("loan report L-1 {ID}");
    done(acme, &format!("{loan} --as-of 9d --status SETTLED"));

    for (rest, expected) in [
        (
            "--correction --dry-run",
            &["LOAN_NOTHING_CORRECTED", "LOAN_REOPENED"][..],
        ),
        (
            "--phone 12",
            &["LOAN_REOPENED", "LOAN_FIELD_IGNORED", "IDENTIFIER_LENGTH"],
        ),
    ] {
        let outcome = done(acme, &format!("{loan} --as-of 2d --status CURRENT {rest}"));
        let diagnostics = outcome["diagnostics"].as_array().expect("a list");
        let codes: Vec<_> = diagnostics.iter().map(|it| it["code"].clone()).collect();
        assert_eq!(codes, expected, "{outcome}");
        assert_eq!(outcome["why_diagnostic"], diagnostics[0]);
    }
}

#[tokio::test]
async fn the_cause_of_a_result_hides_no_warning() {
    let consortium = Consortium::found_with(&["acme"], POLICY).run(1).await;
    let acme = &consortium.nodes[0];
    let overdue = "--as-of 2d --status OVERDUE --days-overdue 95 --applied-measure NONE";
    for (rest, expected) in [
        (
            "L-1 --id-number 99999919900101501X",
            ["NO_APPLIED_MEASURE", "LOAN_SEVERAL_ID_NUMBERS"],
        ),
        (
            "L-2 --correction",
            ["LOAN_NOTHING_CORRECTED", "NO_APPLIED_MEASURE"],
        ),
    ] {
        let outcome = done(acme, &format!("loan report {rest} {ID} {overdue}"));
        let diagnostics = outcome["diagnostics"].as_array().expect("a list");
        let codes: Vec<_> = diagnostics.iter().map(|it| it["code"].clone()).collect();
        assert_eq!(codes, expected, "{outcome}");
    }
}

#[tokio::test]
async fn a_terminal_shows_the_times_of_a_refusal_in_its_zone() {
    let consortium = Consortium::found_with(&["acme"], POLICY).run(1).await;
    let node = consortium.nodes[0].api();
    let exempt = format!("review exempt {ID} --until 2020-01-02T00:00:00Z --by li --why paid");
    let line = format!("{exempt} --greatest REVIEW --node {node}");
    let shown = typing(terminal(&line.split(' ').collect::<Vec<_>>()), "").stdout;
    assert!(shown.contains("got 2020-01-02T08:00:00+08"), "{shown}");
}

#[tokio::test]
async fn a_terminal_shows_warnings_in_its_language_and_time_zone() {
    let consortium = Consortium::found_with(&["acme"], POLICY).run(1).await;
    let acme = &consortium.nodes[0];
    let loan = format!("loan report L-1 {ID} --status SETTLED");
    done(acme, &format!("{loan} --as-of 2d"));

    let older = documented(&format!("{loan} --as-of 9d --node {}", acme.api()));
    let mut report = terminal(&older.split(' ').collect::<Vec<_>>());
    report.env("LC_ALL", "zh_CN.UTF-8");
    let shown = typing(report, "").stdout;
    assert!(shown.contains("已有日期更晚的报送"), "{shown}");
    assert!(shown.contains("+08"), "{shown}");
}

#[tokio::test]
async fn a_debt_that_is_sold_to_a_member_is_one_witness() {
    let consortium = Consortium::found_with(&["acme", "bolt"], POLICY)
        .run(2)
        .await;
    let [acme, bolt] = &consortium.nodes[..] else {
        panic!("two nodes")
    };
    done(acme, &format!("loan report L-1 {ID} --as-of 4d {OVERDUE}"));
    let sold = done(
        acme,
        &format!("loan report L-1 {ID} --as-of 3d --status SOLD --buyer bolt"),
    );
    assert_eq!(sold["why_diagnostic"]["code"], "LOAN_SOLD_TO_MEMBER");
    consortium.agreed().await;
    for (state, after) in [
        (format!("2d {OVERDUE}"), "REDUCE_LIMIT"),
        ("1d --status SETTLED".into(), "NONE"),
    ] {
        assert_eq!(
            done(bolt, &format!("loan report B-1 {ID} --as-of {state}"))["after"],
            after
        );
    }
}

#[tokio::test]
async fn following_the_advice_restores_a_voided_report() {
    let consortium = Consortium::found_with(&["acme"], POLICY).run(1).await;
    let acme = &consortium.nodes[0];
    let report = |rest: &str| call(acme, &format!("loan report L-1 {ID} --as-of {rest}")).json;
    report(&format!("9d {OVERDUE}"));
    report("5d --status REPORTED_IN_ERROR");
    let voided = report(&format!("7d {OVERDUE}"));
    assert_eq!(
        voided["why_diagnostic"]["code"], "LOAN_PAST_MISMATCH",
        "{voided}"
    );
    let advice = "present state first, and then mark this report as a correction";
    assert!(
        voided["why"]
            .as_str()
            .is_some_and(|it| it.ends_with(advice)),
        "{voided}"
    );

    report("1d --status SETTLED");
    let corrected = report(&format!("7d {OVERDUE} --correction"));
    assert_eq!(corrected["statements"][0]["history"], true, "{corrected}");
    assert_eq!(corrected["after"], "NONE");
}

#[tokio::test]
async fn only_arrears_below_the_minimum_go_unflagged() {
    let consortium = Consortium::found_with(&["acme"], POLICY);
    consortium.nodes[0].set("loans.min_overdue_amount", 100);
    let consortium = consortium.run(1).await;
    let written_off = "--status WRITTEN_OFF --applied-measure LOCK";
    let cases = [
        (
            format!("{OVERDUE} --overdue-amount 99.99 --balance 5000"),
            false,
        ),
        (format!("{OVERDUE} --overdue-amount 100"), true),
        (format!("{OVERDUE} --balance 1"), true),
        (
            format!("{written_off} --overdue-amount 15 --balance 15"),
            false,
        ),
        (format!("{written_off} --overdue-amount 15"), false),
        (
            format!("{written_off} --overdue-amount 0 --balance 15"),
            false,
        ),
        (
            format!("{written_off} --overdue-amount 15 --balance 5000"),
            true,
        ),
        (format!("{written_off} --overdue-amount 0"), true),
    ];
    for (number, (state, is_flagged)) in cases.iter().enumerate() {
        let outcome = done(
            &consortium.nodes[0],
            &format!("loan report L-{number} {ID} --as-of 1d {state}"),
        );
        assert_eq!(
            outcome["statements"][0]["kind"] == "FLAG",
            *is_flagged,
            "{state}: {outcome}"
        );
    }
}

#[tokio::test]
async fn arrears_below_one_unit_end_a_flag_unless_the_minimum_is_zero() {
    let consortium = Consortium::found_with(&["acme", "bolt"], POLICY);
    consortium.nodes[1].set("loans.min_overdue_amount", 0);
    let consortium = consortium.run(2).await;
    for (node, expected) in consortium.nodes.iter().zip(["CURE", "FLAG"]) {
        let kind = |rest: &str| {
            let outcome = done(node, &format!("loan report L-1 {ID} {rest}"));
            outcome["statements"][0]["kind"].clone()
        };
        assert_eq!(
            kind(&format!("--as-of 20d {OVERDUE} --overdue-amount 1")),
            "FLAG"
        );
        assert_eq!(
            kind(&format!("--as-of 1d {OVERDUE} --overdue-amount 0.99")),
            expected
        );
    }
}

#[tokio::test]
async fn a_repayment_under_another_document_is_refused_until_it_names_both() {
    let consortium = Consortium::found_with(&["acme"], POLICY).run(1).await;
    let acme = &consortium.nodes[0];
    let [old, renewed] = ["--passport USA910239248", "--passport USA910239249"];
    done(acme, &format!("loan report L-1 {old} --as-of 3d {OVERDUE}"));

    let repayment = format!("loan report L-1 {renewed} --as-of 1d --status SETTLED");
    let refused = call(acme, &repayment);
    assert_eq!(refused.code, Some(5));
    assert!(
        refused.stderr.contains("send both documents"),
        "{refused:?}"
    );

    let applied = done(acme, &format!("{repayment} {old}"));
    assert_eq!(
        (&applied["before"], &applied["after"]),
        (&json!("REDUCE_LIMIT"), &json!("NONE"))
    );
}

#[tokio::test]
async fn reports_name_the_policy_version_that_they_need() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let refused = call(
        &consortium.nodes[0],
        &format!("loan report L-1 {ID} --as-of 1d {OVERDUE}"),
    );
    assert_eq!(refused.code, Some(5));
    assert!(
        refused.stderr.contains("rules = 2 and policy version 2"),
        "{refused:?}"
    );
}

#[tokio::test]
async fn cures_and_withdrawals_say_what_they_leave_open() {
    let consortium = Consortium::found_with(&["acme"], POLICY).run(1).await;
    let acme = &consortium.nodes[0];
    for case in [" --case-ref L-1", " --case-ref L-1", ""] {
        done(acme, &format!("{FLAG} {ID}{case}"));
    }
    let cure = call(
        acme,
        &format!("flag cure {ID} --kind REPAID --case-ref l-1"),
    );
    let outcome = &cure.json["outcomes"][0];
    assert_eq!(
        (cure.code, &outcome["effect"]),
        (Some(0), &json!("IN_EFFECT"))
    );
    assert_eq!(outcome["open_cases"], json!(["", "L-1"]));
    assert!(
        cure.stderr.contains("nothing matched") && cure.stderr.contains("\"L-1\""),
        "{cure:?}"
    );

    let withdraw =
        format!("flag withdraw {ID} --reason OVERDUE --case-ref L-1 --cause ERROR --all");
    run(&withdraw
        .split(' ')
        .chain(["--node", &acme.api()])
        .collect::<Vec<_>>());
    let flags = done(acme, "flag get --case-ref L-1");
    assert_eq!(
        [0, 1].map(|it| flags["flags"][it]["standing"].clone()),
        ["TAKEN_BACK"; 2]
    );
}

#[tokio::test]
async fn idempotency_keys_are_stored_as_digests() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let acme = &consortium.nodes[0];
    for is_repeated in [false, true] {
        let answer = done(
            acme,
            &format!("{FLAG} {ID} --idempotency-key k-310001202612246971"),
        );
        assert_eq!(answer["repeated_request"], is_repeated);
    }
    assert!(
        files(&acme.home)
            .iter()
            .all(|(_, bytes)| !contains(bytes, b"310001202612246971"))
    );
}

#[tokio::test]
async fn loans_are_sealed_in_backups_and_leave_them_when_wrong_or_expired() {
    let consortium = Consortium::found_with(&["acme"], POLICY).rewrite_charter(|text| {
        text.replace(
            "max_clock_skew = ",
            "min_keep = \"1d\"\nretention = \"30d\"\nmax_clock_skew = ",
        )
    });
    let clock = "[clock]\nstands_at = \"2026-03-01T00:00:00Z\"\n[api]";
    consortium.nodes[0].edit("node.toml", "[api]", clock);
    // The audit log would name the borrower of a report that bypasses four eyes on the socket.
    consortium.nodes[0].set("local.strict_four_eyes", false);
    let mut consortium = consortium.run(1).await;
    let acme = &mut consortium.nodes[0];
    let report = |loan: &str, as_of: &str, status: &str| {
        done(
            acme,
            &format!("loan report {loan} {ID} --as-of {as_of} --status {status}"),
        );
    };
    for loan in ["kept", "wrong", "expired"] {
        report(loan, "2026-02-20", "CURRENT");
    }
    let tag = done(acme, "loan show kept")["loans"][0]["subject"]
        .as_str()
        .map(str::to_owned);
    let tag = interlock_record::unhex(&tag.expect("a tag")).expect("hexadecimal");
    let backup = acme.path("loans.backup");
    done(acme, &format!("store backup --out {}", word(&backup)));
    let bytes = std::fs::read(&backup).expect("it was written");
    assert!(!contains(&bytes, &tag) && !contains(&bytes, &loan_key("kept")));

    let destroyed = async |times: usize| {
        eventually("the row is destroyed", async || {
            let count = acme.log().matches("destroyed erased content").count();
            (count >= times)
                .then_some(())
                .ok_or_else(|| count.to_string())
        })
        .await;
    };
    step(acme, "2026-03-20T00:00:00Z")
        .await
        .expect("time passes");
    report("kept", "2026-03-15", "SETTLED");
    report("wrong", "2026-03-15", "REPORTED_IN_ERROR");
    destroyed(1).await;
    step(acme, "2026-04-01T00:00:00Z")
        .await
        .expect("time passes");
    destroyed(2).await;
    acme.terminate().await;
    let data = acme.path("data");
    std::fs::remove_dir_all(&data).expect("it is ours");
    assert_eq!(
        said(&[
            "store",
            "restore",
            "--backup",
            word(&backup),
            "--data",
            word(&data)
        ])["loans_dropped"],
        2
    );
    acme.start();
    acme.answers().await;
    let shown = call(acme, "loan show wrong expired kept").json;
    assert_eq!(
        (&shown["loans"][0]["loan"], &shown["loans"][0]["status"]),
        (&json!("kept"), &json!("CURRENT"))
    );
}

#[tokio::test]
async fn a_node_renews_flags_refuses_another_borrower_and_matches_dates_in_its_zone() {
    let consortium = Consortium::found_with(&["acme"], POLICY);
    let settings = "[clock]\nstands_at = \"2026-03-09T00:00:00Z\"\n[api]";
    consortium.nodes[0].edit("node.toml", "[api]", settings);
    consortium.nodes[0].set("time_zone", "Asia/Shanghai");
    let consortium = consortium.run(1).await;
    let report = |rest: &str| call(&consortium.nodes[0], &format!("loan report L-1 {rest}")).json;
    let [first, second] =
        [1, 2].map(|day| report(&format!("{ID} --as-of 2026-03-0{day}T16:00:00Z {OVERDUE}")));
    assert_eq!(
        (&second["result"], &second["statements"]),
        (&json!("APPLIED"), &json!([]))
    );
    assert_eq!(second["standing_flag"], first["statements"][0]["statement"]);

    let correction = report(&format!(
        "{ID} --as-of 2026-03-03T00:00:00Z --status CURRENT --correction"
    ));
    let matched =
        json!({"code": "LOAN_CORRECTION_MATCHED", "args": {"at": "2026-03-02T16:00:00Z"}});
    assert_eq!(correction["why_diagnostic"], matched);
    let moved = report("--id-number 999999199001010016 --as-of 2026-03-05 --status CURRENT");
    assert_eq!(moved["why_diagnostic"]["code"], "LOAN_NEEDS_CONFIRMATION");
}
