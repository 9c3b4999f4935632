//! The effect of a recall, with and without its restore.

use std::io::{BufRead as _, BufReader, Write as _};
use std::process::Stdio;

use interlock_record::SubjectTag;
use interlock_wire::v1::{self, Measure, Severity};

use super::effects::{RAISE, approve, assert_has, moves};
use super::{ALONE, ANN, BOB, Office, STRICT};

const RECALL: &str = "flag recall --rule-version bad --cause ERROR";
const RESTORE: &str = "flag recall --rule-version bad --cause ERROR --restore";
const NO_NOTICES: &str = "local.require_notice = false\n";

/// A faulty rule has replaced Ann's flag with a more severe one.
async fn faulty(quota: &str) -> Office {
    let office = Office::with_quota(STRICT, quota).await;
    office.done("backend", &format!("{RAISE} ANN"));
    office.done(
        "backend",
        &format!(
            "{} ANN --rule-version bad",
            RAISE.replace("HIGH", "CRITICAL")
        ),
    );
    office
}

async fn reconfigure(office: &mut Office, from: &str, to: &str) {
    let acme = &mut office.consortium.nodes[0];
    acme.edit("node.toml", from, to);
    acme.restart().await;
}

async fn flag_strangers(office: &Office, count: u16, rule_version: &str) {
    let flag = |person: u16| {
        let mut tag = SubjectTag([7; 32]);
        tag.0[..2].copy_from_slice(&person.to_be_bytes());
        v1::FlagDraft {
            rule_version: rule_version.to_owned(),
            ..crate::support::calls::flag(tag, Severity::Critical)
        }
    };
    for first in (0..count).step_by(250) {
        let flags = (first..count.min(first + 250)).map(flag).collect();
        let request = v1::RaiseFlagsRequest {
            flags,
            ..Default::default()
        };
        office
            .client("backend")
            .call(&request)
            .await
            .expect("it is applied");
    }
}

#[tokio::test]
async fn one_approval_covers_a_recall_and_its_restore() {
    let office = faulty("").await;
    for (command, after) in [(RECALL, "NONE"), (RESTORE, "FREEZE")] {
        let planned = office.done("li", &format!("{command} --dry-run"));
        assert_eq!(planned["effect"]["measures"], moves("LOCK", after, 1));
    }
    let id = office.request(RESTORE);
    assert_has(
        &office.at_terminal(&format!("review approvals {id}"), ""),
        &[
            "recalls 1 flag and restores up to 1 earlier flag",
            "now: LOCK -> FREEZE for 1 person",
        ],
    );
    office.done("wang", &approve(id));
    assert_eq!(office.announced(ANN).await, Measure::Freeze);
}

#[tokio::test]
async fn a_retry_cannot_add_a_restore_to_a_pending_recall() {
    let office = faulty("").await;
    office.request(&format!("{RECALL} --idempotency-key one"));
    assert_has(
        &office
            .run("li", &format!("{RESTORE} --idempotency-key one"))
            .stderr,
        &["KEY_REUSED"],
    );
}

#[tokio::test]
async fn the_error_of_a_single_write_does_not_claim_that_a_restore_is_missing() {
    let office = faulty("").await;
    office.done(
        "backend",
        &format!("{RESTORE} --idempotency-key one").replace("bad", "other"),
    );
    let stderr = office
        .run("backend", &format!("{RESTORE} --idempotency-key one"))
        .stderr;
    assert!(
        stderr.contains("KEY_REUSED") && !stderr.contains("nothing is restored"),
        "{stderr}"
    );
}

#[tokio::test]
async fn a_recall_does_not_wait_for_room_in_the_quota() {
    let office = faulty(",quota=2/1h").await;
    let planned = office.done("li", &format!("{RESTORE} --dry-run"));
    assert_eq!(planned["effect_includes_restore"], false);
    assert_eq!(planned["effect"]["measures"], moves("LOCK", "NONE", 1));
    assert_has(
        &office.run("li", RESTORE).stderr,
        &["nothing is restored until you repeat"],
    );
    assert_eq!(
        office.approve()["requested_effect"]["measures"],
        moves("LOCK", "NONE", 1)
    );
}

#[tokio::test]
async fn a_pending_recall_that_spares_a_victim_marker_is_shown_whole() {
    let office = faulty("").await;
    office.done("li", "flag protect BOB --by desk --why stolen");
    let shown = office.shown(office.request("flag recall --since 1d --cause ERROR"));
    assert_eq!(shown["change"]["item_count"], 1);
    assert_eq!(shown["change"]["recall"]["flags"], 1);
}

#[tokio::test]
async fn a_large_recall_is_counted_in_full_and_can_be_restored_afterwards() {
    let office = faulty(",quota=10000/1h").await;
    flag_strangers(&office, 1_500, "bad").await;
    let id = office.request(RECALL);
    assert_eq!(
        office
            .run("wang", &format!("{} --effect LOCK:NONE=1500", approve(id)))
            .code,
        Some(5)
    );
    let requested = &office.approve()["requested_effect"];
    assert_eq!(
        (&requested["measures"], requested["partial"].as_bool()),
        (&moves("LOCK", "NONE", 1_501), Some(false))
    );
    crate::eventually("the recall is complete", async || {
        let left = &office.done("li", &format!("{RECALL} --dry-run"))["flags"];
        if left == 0 {
            Ok(())
        } else {
            Err(left.to_string())
        }
    })
    .await;

    office.request(RESTORE);
    assert_eq!(office.approve()["change"]["act"], "FLAG_RAISED");
    assert_eq!(office.announced(ANN).await, Measure::Freeze);
}

#[tokio::test]
async fn a_dry_run_with_too_many_flags_to_restore_shows_the_recall_alone() {
    let office = Office::with_quota(ALONE, ",quota=10000/1h").await;
    for version in ["good", "bad"] {
        flag_strangers(&office, 1_001, version).await;
    }
    assert_has(
        &office.at_terminal(&format!("{RESTORE} --dry-run"), ""),
        &["has to follow separately: LOCK -> NONE for 1001 people"],
    );
}

#[tokio::test]
async fn flags_that_no_longer_count_are_still_recalled_before_a_restore() {
    let office = faulty(",quota=10000/1h").await;
    office.done("backend", RECALL);
    // So many that the recall needs approval, although all of them have been replaced.
    for version in ["bad", "good"] {
        flag_strangers(&office, 300, version).await;
    }
    let planned = office.done("li", &format!("{RESTORE} --dry-run"));
    assert_eq!([&planned["flags"], &planned["replaced"]], [0, 1]);
    office.request(RESTORE);
    assert_eq!(office.approve()["change"]["act"], "RECALL");
    assert_eq!(office.announced(ANN).await, Measure::Freeze);
}

#[tokio::test]
async fn a_harmless_recall_waits_with_a_restore_that_is_not_harmless() {
    let office = Office::open(STRICT).await;
    office.done("backend", &format!("{RAISE} ANN --case-ref A"));
    office.done(
        "backend",
        &format!(
            "{} ANN --case-ref A --rule-version bad",
            RAISE.replace("LOCK", "OBSERVE")
        ),
    );
    let waits =
        |command| office.done("li", &format!("{command} --dry-run"))["needs_approval"] == true;
    assert_eq!([RECALL, RESTORE].map(waits), [false, true]);
    office.request(RESTORE);
    assert_eq!(office.approve()["change"]["act"], "RECALL");
    assert_eq!(office.announced(ANN).await, Measure::Freeze);
}

#[tokio::test]
async fn a_restore_keeps_each_notice_and_needs_none_for_an_older_flag() {
    let mut office = Office::open(&format!("{ALONE}{NO_NOTICES}")).await;
    office.done("backend", &format!("{RAISE} ANN --notice-ref N-17"));
    office.done("backend", &format!("{RAISE} BOB --notice-ref="));
    office.done(
        "backend",
        &format!(
            "{} ANN BOB --rule-version bad",
            RAISE.replace("HIGH", "CRITICAL")
        ),
    );
    reconfigure(&mut office, NO_NOTICES, "").await;
    assert_has(
        &office.at_terminal(RESTORE, "y\n"),
        &["LOCK -> FREEZE for 2 people"],
    );
    for person in [ANN, BOB] {
        assert_eq!(office.announced(person).await, Measure::Freeze);
    }
    let borrower = Some(crate::support::approvals::by(v1::IdType::IdNumber, ANN));
    let explained = office
        .client("li")
        .call(&v1::ExplainRequest {
            borrower,
            ..Default::default()
        })
        .await;
    let flags = explained.expect("it answers").flags;
    assert_eq!(
        flags.iter().map(|it| &it.notice_ref).collect::<Vec<_>>(),
        ["N-17", "N-1", "N-17"]
    );
}

#[tokio::test]
async fn the_prompt_of_a_large_restore_warns_of_interrupted_measures() {
    let mut office = Office::with_quota(ALONE, ",quota=10000/1h").await;
    for version in ["good", "bad"] {
        flag_strangers(&office, 300, version).await;
    }
    let warning = &office.done("li", &format!("{RESTORE} --dry-run"))["effect"]["warnings"][0];
    assert_eq!(warning["count"], 45);
    assert_has(&warning.to_string(), &["MEASURE_INTERRUPTED"]);
    office.tokens.insert(
        "blind",
        crate::support::tokens::create(office.acme(), "blind", &["--role=flag"]),
    );
    let hidden = &office.done("blind", &format!("{RESTORE} --dry-run"))["effect"];
    assert_eq!(hidden["warnings"], serde_json::json!([]));
    assert_has(
        &office.at_terminal(RESTORE, "n\n"),
        &["announced again", "nothing was done"],
    );
}

#[tokio::test]
async fn a_restore_without_approval_leaves_no_gap_in_a_measure() {
    let office = Office::open(ALONE).await;
    for version in ["good", "bad"] {
        office.done("backend", &format!("{RAISE} ANN --rule-version {version}"));
    }
    let effective = async || {
        let own = office.decision(ANN).await.own.unwrap_or_default();
        (own.effective(), own.since)
    };
    let frozen = crate::eventually("the freeze applies", async || match effective().await {
        frozen @ (Measure::Freeze, _) => Ok(frozen),
        other => Err(format!("{other:?}")),
    })
    .await;
    assert_has(
        &office.at_terminal(RESTORE, "y\n"),
        &[
            "effect: no measure changes",
            "1 flag that had stood before raised again",
        ],
    );
    assert_eq!(effective().await, frozen);
}

#[tokio::test]
async fn a_flag_whose_reason_is_now_simulated_does_not_hold_up_the_recall() {
    let mut office = faulty("").await;
    let simulating = format!("{ALONE}local.simulated_reasons = ['OVERDUE']\n");
    reconfigure(&mut office, STRICT, &simulating).await;
    assert_has(
        &office.at_terminal(RESTORE, "y\n"),
        &["follow separately: LOCK -> NONE", "raised again"],
    );
}

#[tokio::test]
async fn an_approval_does_not_restore_a_flag_that_was_recalled_or_superseded_meanwhile() {
    let office = Office::open(STRICT).await;
    office.done(
        "backend",
        &format!("{RAISE} ANN --case-ref A --rule-version doubtful"),
    );
    office.done("backend", &format!("{RAISE} BOB --case-ref A"));
    office.done(
        "backend",
        &format!(
            "{} ANN BOB --case-ref A --rule-version bad",
            RAISE.replace("HIGH", "CRITICAL")
        ),
    );
    let id = office.request(RESTORE);
    office.done(
        "backend",
        "flag recall --rule-version doubtful --cause ERROR",
    );
    office.done(
        "backend",
        &format!("{} BOB --case-ref A", RAISE.replace("HIGH", "LOW")),
    );
    assert_eq!(
        office.shown(id)["effect"]["measures"],
        moves("LOCK", "NONE", 1)
    );
    let warning = &office.shown(id)["effect"]["warnings"][0];
    assert_has(&warning.to_string(), &["FLAG_NOT_RESTORED", r#""count":2"#]);
    office.done("wang", &format!("{} --effect LOCK:NONE=1", approve(id)));
    for person in [ANN, BOB] {
        assert_eq!(office.announced(person).await, Measure::None);
    }
}

#[tokio::test]
async fn a_recall_that_has_grown_during_its_prompt_is_confirmed_again() {
    let office = faulty("").await;
    let mut command = office.terminal(RECALL);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("it starts");
    let mut screen = BufReader::new(child.stdout.take().expect("it is piped"));
    let mut keys = child.stdin.take().expect("it is piped");
    screen.skip_until(b'?').expect("it asks");
    office.done("backend", &format!("{RAISE} BOB --rule-version bad"));
    keys.write_all(b"y\nn\n").expect("it reads");
    let rest = std::io::read_to_string(screen).expect("it is text");
    child.wait().expect("it ends");
    assert_has(
        &rest,
        &["has changed meanwhile", "2 flags", "nothing was done"],
    );
}

#[tokio::test]
async fn a_separate_restore_needs_no_notice_for_an_older_flag() {
    let mut office = Office::open(NO_NOTICES).await;
    office.done("backend", &format!("{RAISE} ANN --notice-ref="));
    office.done("backend", &format!("{RAISE} ANN --rule-version bad"));
    office.done("backend", RECALL);
    reconfigure(&mut office, NO_NOTICES, "").await;
    let request = v1::RecallRequest {
        rule_version: "bad".to_owned(),
        cause: v1::WithdrawCause::Error.into(),
        ..Default::default()
    };
    let (_, counts) = office
        .client("backend")
        .recall_and_restore(request)
        .await
        .expect("it is restored");
    assert_eq!(
        (counts.raised, office.announced(ANN).await),
        (1, Measure::Freeze)
    );
}

#[tokio::test]
async fn a_retry_and_the_audit_log_show_which_flags_were_restored() {
    let office = Office::with_quota(ALONE, ",quota=5/1h").await;
    for version in ["good", "bad"] {
        flag_strangers(&office, 2, version).await;
    }
    let request = v1::RecallRequest {
        rule_version: "bad".to_owned(),
        cause: v1::WithdrawCause::Error.into(),
        idempotency_key: "one".to_owned(),
        restore: true,
        ..Default::default()
    };
    for _ in 0..2 {
        let counts = office
            .client("li")
            .send_recall(request.clone())
            .await
            .expect("it is applied")
            .counts;
        assert_eq!((counts.raised, counts.refused), (1, 1));
    }
    assert_eq!(office.acts().await, ["RECALL", "FLAG_RAISED"]);
}
