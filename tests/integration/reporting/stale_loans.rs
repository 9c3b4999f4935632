//! The warnings about arrears that are no longer reported.

use interlock_record::{Span, Time};
use serde_json::Value;

use super::POLICY;
use crate::eventually;
use crate::support::commands::{cli, json};
use crate::support::consortium::{Consortium, run};
use crate::support::doctor::{doctor, doctor_output};
use crate::support::governed::say;
use crate::support::metrics::metric;
use crate::support::node::Node;
use crate::support::process::reserve_address;
use crate::support::stepped_clock::step;
use crate::support::tokens::create;

const OVERDUE: &str = "OVERDUE --days-overdue 95 --applied-measure LOCK --notice-ref N-1";

fn day(number: u16) -> String {
    let start: Time = "2090-01-01T00:00:00Z".parse().expect("the time is valid");
    start.plus(Span::from_days(number)).to_string()
}

/// Nodes whose clocks stand at day 10. Only the first gets `settings`.
async fn start(members: &[&str], quota: u32, settings: &str) -> Consortium {
    let consortium = Consortium::found_fully(members, POLICY, "", |_, _| {
        format!(",governance,quota={quota}/1h")
    })
    .configure("seen_every = \"36500d\"\n");
    for node in &consortium.nodes {
        node.edit(
            "node.toml",
            "[api]",
            &format!("[clock]\nstands_at = \"{}\"\n[api]", day(10)),
        );
    }
    consortium.nodes[0].edit("node.toml", "[api]", &format!("{settings}\n[api]"));
    consortium.run(members.len()).await
}

async fn advance(consortium: &Consortium, to: u16) {
    for node in &consortium.nodes {
        step(node, &day(to)).await.expect("the clock advances");
    }
    consortium.agreed().await;
}

/// Reports a loan of a borrower with two documents, so arrears raise two flags.
fn report(node: &Node, loan: &str, as_of: u16, status: &str) {
    let line = format!(
        "loan report {loan} --id-number 11010519491231002X --travel-permit H76543210 --as-of {} --status {status}",
        day(as_of)
    );
    say(&line
        .split(' ')
        .chain(["--node", &node.api()])
        .collect::<Vec<_>>())
    .success();
}

fn stale(node: &Node) -> Vec<String> {
    let rows = run(&["export", "stale-loans", "-o", "json", "--node", &node.api()]);
    let rows = rows
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).expect("a row is JSON"));
    let mut loans: Vec<_> = rows
        .filter_map(|row| Some(row["loan"].as_str()?.to_owned()))
        .collect();
    loans.sort();
    loans
}

/// Asserts that `doctor` has one finding of this check for each of these texts.
#[track_caller]
fn assert_findings(node: &Node, check: &str, expected: &[&str]) {
    let (_, all) = doctor(node);
    let found: Vec<_> = all
        .iter()
        .filter(|it| it["check"] == check)
        .map(Value::to_string)
        .collect();
    assert_eq!(found.len(), expected.len(), "{all:?}");
    assert!(
        found
            .iter()
            .zip(expected)
            .all(|(it, text)| it.contains(text)),
        "{found:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lender_is_warned_before_the_decay_and_other_members_afterwards() {
    let metrics = reserve_address();
    let settings = format!("[metrics]\nlisten = \"{metrics}\"");
    let consortium = start(&["acme", "bolt", "coin"], 500, &settings).await;
    let [acme, bolt, coin] = &consortium.nodes[..] else {
        panic!("three nodes")
    };
    for loan in ["unpaid", "repaid", "sold", "sold-to-member"] {
        report(acme, loan, 9, OVERDUE);
    }
    report(
        acme,
        "written-off",
        9,
        "WRITTEN_OFF --applied-measure LOCK --notice-ref N-1",
    );
    report(acme, "monthly", 2, OVERDUE);
    report(acme, "repaid", 10, "SETTLED");
    report(acme, "sold", 10, "SOLD --buyer collector");
    report(acme, "sold-to-member", 10, "SOLD --buyer bolt");
    report(bolt, "unpaid", 9, OVERDUE);
    report(coin, "repaid", 9, OVERDUE);
    report(coin, "repaid", 10, "CURRENT");

    // The monthly list arrives eight days after its date, and this month two days later still.
    advance(&consortium, 43).await;
    assert_findings(acme, "STALE_LOANS", &[]);
    report(acme, "monthly", 33, OVERDUE);

    advance(&consortium, 47).await;
    assert_eq!(stale(acme), ["unpaid", "written-off"]);
    assert_findings(acme, "STALE_LOANS", &["2 loans"]);
    assert_findings(acme, "MEMBER_SILENT", &[]);
    report(acme, "unpaid", 47, OVERDUE);

    advance(&consortium, 60).await;
    eventually("a scrape has started a new scan", async || {
        let silent = metric(&metrics, "interlock_peer_unreported_flags{peer=\"bolt\"}").await;
        (silent.as_deref() == Some("2"))
            .then_some(())
            .ok_or_else(|| format!("{silent:?}"))
    })
    .await;
    assert_eq!(
        metric(&metrics, "interlock_stale_loans").await.as_deref(),
        Some("1")
    );
    for node in [acme, coin] {
        assert_findings(node, "MEMBER_SILENT", &["bolt has reported no arrears"]);
    }
    report(bolt, "unpaid", 60, OVERDUE);
    for loan in ["unpaid", "written-off", "monthly"] {
        report(acme, loan, 60, "SETTLED");
    }

    // Only the flag of acme's sold loan is left.
    advance(&consortium, 100).await;
    assert_findings(coin, "MEMBER_SILENT", &[]);
    assert_findings(acme, "STALE_LOANS", &[]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_seller_knows_that_it_is_named_and_a_former_member_is_not_named() {
    let consortium = start(&["acme", "bolt", "coin"], 500, "").await;
    let [acme, bolt, _] = &consortium.nodes[..] else {
        panic!("three nodes")
    };
    report(bolt, "sold", 9, OVERDUE);
    report(bolt, "sold", 10, "SOLD --buyer collector");
    advance(&consortium, 60).await;
    assert_findings(
        acme,
        "MEMBER_SILENT",
        &["sold those loans outside the consortium"],
    );
    let notes = doctor_output(bolt).1;
    assert!(
        notes
            .lines()
            .any(|it| it.contains("OWN_SILENCE") && it.contains("(flags: 2)")),
        "{notes}"
    );
    assert!(stale(bolt).is_empty());

    consortium.amend(
        acme,
        &["--remove", "bolt", "--effective-from", &day(61)],
        &["acme", "coin"],
    );
    assert_findings(acme, "MEMBER_SILENT", &[]);
}

#[tokio::test]
async fn with_renew_every_the_warning_comes_before_the_standing_flag_decays() {
    let consortium = start(&["acme"], 500, "[loans]\nrenew_every = \"30d\"").await;
    let acme = &consortium.nodes[0];
    assert_findings(acme, "RENEW_EVERY", &["shortened to 15d"]);
    for (today, loan) in [
        (10, "nightly"),
        (10, "monthly"),
        (21, "nightly"),
        (22, "nightly"),
        (22, "monthly"),
    ] {
        advance(&consortium, today).await;
        report(acme, loan, today, OVERDUE);
    }
    // Both flags are from day 10, and decay on day 55.
    for (today, expected) in [
        (47, &[][..]),
        (48, &["nightly"]),
        (53, &["nightly"]),
        (54, &["monthly", "nightly"]),
    ] {
        advance(&consortium, today).await;
        assert_eq!(stale(acme), expected, "day {today}");
    }
}

#[tokio::test]
async fn a_held_flag_does_not_hide_the_decay_of_the_one_that_counts() {
    let consortium = start(&["acme"], 2, "").await;
    let acme = &consortium.nodes[0];
    report(
        acme,
        "L-1",
        1,
        "OVERDUE --days-overdue 85 --applied-measure LOCK --notice-ref N-1",
    );
    let line = format!(
        "loan report L-1 --id-number 11010519491231002X --as-of {} --status {OVERDUE} --node {}",
        day(10),
        acme.api()
    );
    assert_eq!(
        say(&line.split(' ').collect::<Vec<_>>()).json["result"],
        "HELD"
    );
    advance(&consortium, 45).await;
    assert_eq!(stale(acme), ["L-1"]);
}

/// Runs a command at a node, and returns what it printed.
fn command(node: &Node, line: &str) -> String {
    let api = node.api();
    run(&line.split(' ').chain(["--node", &api]).collect::<Vec<_>>())
}

/// The loan, whether it has dates of decay, and the dispute's state in each row of the export.
fn exported(node: &Node) -> Vec<String> {
    let sheet = command(node, "export stale-loans").replace('"', "");
    let rows: Vec<Vec<_>> = sheet.lines().map(|it| it.split(',').collect()).collect();
    // The other columns keep their places.
    let titles = ["decays_at", "expires_at", "time_zone", "dispute_state"];
    assert_eq!(rows[0][2..6], titles);
    let summary = |row: &Vec<&str>| format!("{} {} {}", row[0], !row[2].is_empty(), row[5]);
    rows[1..].iter().map(summary).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_blocked_loan_is_named_until_it_is_reinstated() {
    let settings = "[local]\nstrict_four_eyes = false";
    let consortium = start(&["acme", "bolt"], 500, settings).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        panic!("two nodes")
    };
    let blocked = |as_of| {
        let at = day(as_of);
        format!(
            "loan report blocked --id-number 999999199001010147 --as-of {at} --status {OVERDUE}"
        )
    };
    let printed = command(acme, &blocked(9));
    let line = printed.lines().find(|it| it.trim().starts_with("FLAG"));
    let id = line.and_then(|it| it.split_whitespace().last());
    let id = id.expect("the loan is flagged");
    consortium.agreed().await;
    command(bolt, &format!("dispute open {id} --ground WRONG_DETAILS"));
    consortium.agreed().await;
    command(acme, &format!("dispute resolve {id} --outcome UPHELD"));
    assert_findings(acme, "DISPUTED_LOANS", &["dispute: blocked"]);

    advance(&consortium, 50).await;
    let api = acme.api();
    let nightly = blocked(46);
    say(&nightly
        .split(' ')
        .chain(["--node", &api])
        .collect::<Vec<_>>())
    .fails_with("not flagged");
    assert_findings(acme, "DISPUTED_LOANS", &["dispute: blocked"]);
    let [config, bundle] =
        ["node.toml", "bundle.tar.gz"].map(|it| acme.path(it).display().to_string());
    say(&[
        "node",
        "support-bundle",
        "--config",
        &config,
        "--out",
        &bundle,
    ]);
    let unpacked = std::process::Command::new("tar")
        .args(["-xzOf", &bundle])
        .output();
    let unpacked = String::from_utf8(unpacked.expect("tar runs").stdout).expect("it is text");
    assert!(unpacked.contains("lost a dispute: ..."), "{unpacked}");
    assert!(
        command(acme, "loan show blocked").contains("standing      BLOCKED. A dispute was upheld")
    );

    assert_eq!(exported(acme), ["blocked false BLOCKED"]);
    assert!(!command(acme, "export stale-loans --without-disputed").contains("blocked"));

    let token = create(acme, "li", &["--role", "flag", "--person", "li"]);
    let line = "loan reinstate blocked --why bounced --notice-ref N-2";
    let printed = cli(acme, &token, line).expect("a person may reinstate it");
    assert!(printed.contains("FLAG") && printed.contains("standing      normal"));
    assert_findings(acme, "DISPUTED_LOANS", &[]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_uncounted_loan_is_named_and_keeps_its_dates() {
    let consortium = Consortium::found_with(&["acme", "bolt"], POLICY).with_counter();
    let consortium = consortium.run(2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        panic!("two nodes")
    };
    let who = "--id-number 999999199001010163";
    let shared = "--record-activity --granted-at 150d";
    command(
        acme,
        &format!("loan report uncounted {who} --as-of 46d --status {OVERDUE} {shared}"),
    );
    command(
        bolt,
        &format!("activity dispute {who} --ground WRONG_DETAILS"),
    );
    let id = eventually("the dispute arrives", async || {
        let listed = json(acme, "dispute list");
        let id = listed["disputes"][0]["flag"].as_str();
        id.map(str::to_owned).ok_or_else(|| listed.to_string())
    })
    .await;
    command(acme, &format!("dispute resolve {id} --outcome CORRECTED"));

    eventually("the loan is named", async || {
        let rows = exported(acme);
        let is_named = rows == ["uncounted true UNCOUNTED"];
        is_named.then_some(()).ok_or_else(|| format!("{rows:?}"))
    })
    .await;
    assert_findings(acme, "DISPUTED_LOANS", &["dispute: uncounted"]);

    // Only a person restores a count, and the socket is none.
    let line = "loan reinstate uncounted --why true --notice-ref N-2";
    let refused = cli(acme, "", line).expect_err("it is no person");
    assert!(refused.contains("names a person"), "{refused}");
}
