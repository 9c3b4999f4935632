//! Letters after a lender has lost a dispute: what it has reported since, and what it still applies itself.

use interlock_wire::v1;

use super::{Lender, SAMPLE, WHO, loan, store};
use crate::eventually;
use crate::support::approvals::{approval, owner, pending, staff};
use crate::support::consortium::Consortium;
use crate::support::node::Node;
use crate::support::stepped_clock::step;

const UNLESS: &str = "no longer counts, unless the lender reports it again";
/// The result of a lost dispute if no later report is known.
const STILL_ENDED: &str = ": the disputed information no longer counts";
const OWN_LOCK: &str = "we cannot offer you credit at present. This is our own decision";
const SHARED: &str = "--record-activity --granted-at 2089-12-01T00:00:00Z";

fn letter(node: &Node, options: &str) -> String {
    let texts = ["en", "zh"].map(|language| {
        let command = format!("explain {WHO} --borrower --lang {language} {options}");
        let notice = node.ask(command.trim_end()).success();
        notice["text"].as_str().expect("text").to_owned()
    });
    texts.join("\n")
}

/// Waits for a letter that says and omits these texts.
async fn expect_letter(node: &Node, says: &[&str], omits: &[&str]) {
    eventually("the letter is up to date", async || {
        let text = letter(node, "");
        if says.iter().all(|it| text.contains(it)) && !omits.iter().any(|it| text.contains(it)) {
            println!("{text}\n");
            Ok(())
        } else {
            Err(format!("expected {says:?} without {omits:?} in:\n{text}"))
        }
    })
    .await;
}

/// Reports a loan as of the start of a day, given as `MM-DD`.
fn report(node: &Node, loan: &str, day: &str, state: &str) -> serde_json::Value {
    node.ask(&format!(
        "loan report {loan} {WHO} --as-of 2090-{day}T00:00:00Z --status {state} --notice-ref N-1"
    ))
    .json
}

fn overdue(days: u32, measure: &str) -> String {
    format!("OVERDUE --days-overdue {days} --applied-measure {measure}")
}

#[tokio::test(flavor = "multi_thread")]
async fn every_member_dates_the_report_that_follows_a_lapse() {
    let config = "seen_every = \"36500d\"\n";
    let consortium = Consortium::found_fully(&["acme", "bolt"], SAMPLE, config, |_, _| {
        ",governance".to_owned()
    });
    for node in &consortium.nodes {
        let clock = "[clock]\nstands_at = \"2090-01-01T00:00:00Z\"\n[api]";
        node.edit("node.toml", "[api]", clock);
    }
    let mut consortium = consortium.run(2).await;
    let bolt = &consortium.nodes[1];
    step(bolt, "2090-01-01T00:00:01Z")
        .await
        .expect("a later time");
    store(&mut consortium.nodes[0], "01-01", loan("L-1")).await;
    let acme = &consortium.nodes[0];
    let bolt = &consortium.nodes[1];
    let on = async |day: &str| {
        for node in [bolt, acme] {
            let time = format!("2090-{day}T00:00:00Z");
            step(node, &time).await.expect("a later day");
        }
    };

    let state = format!("{} {SHARED}", overdue(95, "LOCK"));
    report(acme, "L-1", "01-01", &state);
    on("01-02").await;
    expect_letter(bolt, &["20 days, the report", UNLESS], &[]).await;

    let explained = bolt.ask(&format!("explain {WHO}")).success();
    let flag = explained["borrower"]["disputable_flags"][0].as_str();
    let flag = flag.expect("a flag");
    bolt.ask(&format!("dispute open {flag} --ground NOT_MINE"))
        .success();
    bolt.ask(&format!("activity dispute {WHO} --by li --why letter"))
        .success();
    on("01-03").await;
    expect_letter(acme, &["1 application or loan", "on L-1", UNLESS], &[]).await;

    // Another loan is not the disputed one.
    on("01-23").await;
    report(acme, "L-2", "01-23", &overdue(5, "NONE"));
    on("01-24").await;
    for node in [acme, bolt] {
        let says = [
            "not answered by 2090-01-22",
            UNLESS,
            "On 2090-01-23, a loan",
        ];
        expect_letter(node, &says, &["However", "cannot tell"]).await;
    }

    // A back-fill has a case of its own, which only the lender can match.
    let past = format!("{} --backfill", overdue(40, "NONE"));
    report(acme, "L-3", "01-10", &past);
    let similar = "On 2090-01-24, the lender made another report of this kind";
    expect_letter(bolt, &[STILL_ENDED, similar], &["However"]).await;
    expect_letter(acme, &[STILL_ENDED], &["However", similar]).await;

    let request = v1::ReportLoansRequest {
        reinstate: Some(v1::LoanReinstatement {
            loan: "L-1".into(),
            notice_ref: "N-2".into(),
        }),
        ..Default::default()
    };
    let li = staff(acme, "li", "flag");
    let approve = approval(pending(li.call(&request).await));
    let wang = staff(acme, "wang", "review");
    wang.call(&approve).await.expect("it is approved");
    report(acme, "L-1", "01-24", &overdue(118, "LOCK"));
    on("01-25").await;
    for node in [acme, bolt] {
        let says = [
            "stopped counting then.\nHowever, the lender reported this loan as overdue again on 2090-01-24",
            "已于 2090-01-24 再次报送该笔借款逾期",
        ];
        expect_letter(node, &says, &["reported it again on", "cannot tell"]).await;
        let earlier = letter(node, "--at 2090-01-23T12:00:00Z");
        assert!(!earlier.contains("However"), "{earlier}");
    }

    // Only the lender can match a later activity of the loan with the disputed one.
    step(bolt, "2090-01-25T00:00:01Z")
        .await
        .expect("a later time");
    let [acme, bolt] = &mut consortium.nodes[..] else {
        unreachable!("there are two")
    };
    store(acme, "01-25", loan("L-1")).await;
    for node in [&*bolt, &*acme] {
        step(node, "2090-01-26T00:00:00Z")
            .await
            .expect("a later day");
    }
    expect_letter(acme, &["reported it again on 2090-01-25"], &[STILL_ENDED]).await;
    let similar = "On 2090-01-25, the lender reported an application or loan with the same date";
    expect_letter(bolt, &[similar], &["reported it again on"]).await;
}

#[tokio::test]
async fn a_blocked_loan_shows_the_lenders_own_measure_until_it_is_lifted() {
    let mut acme = Lender::start(3).await;
    let flag = acme.overdue(WHO, "2090-01-01", "");
    acme.on("01-02").await;
    acme.run(&format!("dispute open {flag} --ground REPAID"));
    acme.on("01-03").await;
    acme.run(&format!("dispute resolve {flag} --outcome UPHELD"));
    acme.on("01-04").await;
    acme.notice(
        &[UNLESS, OWN_LOCK, "as we reported it on 2090-01-01"],
        &["no restriction"],
    );

    let node = &acme.0.nodes[0];
    report(node, "L-1", "01-04", &overdue(98, "LOCK"));
    acme.on("01-05").await;
    acme.notice(
        &[UNLESS, OWN_LOCK, "as we reported it on 2090-01-04"],
        &["no restriction", "However"],
    );
    let explained = acme.run(&format!("explain {WHO}"));
    assert_eq!(explained["borrower"]["own_measure"], "LOCK");

    report(node, "L-1", "01-05", &overdue(99, "NONE"));
    acme.notice(&["no restriction"], &[OWN_LOCK]);
    acme.on("01-06").await;
    report(node, "L-1", "01-06", &overdue(100, "LOCK"));
    acme.notice(&[OWN_LOCK], &[]);
    acme.on("01-07").await;
    report(node, "L-1", "01-07", "CURRENT");
    acme.notice(&["no restriction"], &[OWN_LOCK]);

    // New arrears are flagged again, here under another pepper.
    acme.rotate("01-10", "01-11").await;
    acme.on("02-20").await;
    let node = &acme.0.nodes[0];
    report(node, "L-1", "02-20", &overdue(33, "FREEZE"));
    acme.on("02-21").await;
    acme.notice(
        &[
            "was upheld on 2090-01-03, and the disputed information stopped counting then",
            "as overdue again on 2090-02-20",
        ],
        &[STILL_ENDED],
    );

    for (time, is_locked) in [
        ("01-03T12", true),
        ("01-04T12", true),
        ("01-05T12", false),
        ("01-06T12", true),
        ("01-07T12", false),
    ] {
        let text = letter(node, &format!("--at 2090-{time}:00:00Z"));
        assert_eq!(text.contains(OWN_LOCK), is_locked, "{time}: {text}");
    }
}

#[tokio::test]
async fn a_loan_that_never_had_a_flag_shows_the_lenders_own_measure_until_it_ends() {
    let acme = Lender::with_loan_in_feed("L-1").await;
    let node = &acme.0.nodes[0];
    report(node, "L-1", "01-01", &format!("CURRENT {SHARED}"));
    acme.on("01-02").await;
    acme.run(&format!(
        "activity dispute {WHO} --ground NOT_MINE --by li --why letter"
    ));
    acme.on("01-03").await;

    let list = v1::ListDisputesRequest {
        own_only: true,
        limit: 10,
        ..Default::default()
    };
    let mut open = owner(node).call(&list).await.expect("it answers").disputes;
    let answer = v1::ResolveDisputeRequest {
        flag: open.remove(0).flag,
        outcome: v1::Outcome::Upheld.into(),
        ..Default::default()
    };
    owner(node).call(&answer).await.expect("it is answered");

    acme.on("01-04").await;
    report(node, "L-1", "01-04", &overdue(20, "LOCK"));
    acme.notice(&[UNLESS, OWN_LOCK], &["no restriction"]);

    acme.on("01-05").await;
    acme.run(&format!("flag cure {WHO} --kind REPAID"));
    acme.notice(&["no restriction"], &[OWN_LOCK]);

    acme.on("01-06").await;
    report(node, "L-1", "01-06", &overdue(22, "LOCK"));
    acme.notice(&[OWN_LOCK], &[]);
    acme.on("01-07").await;
    report(node, "L-1", "01-07", "SOLD");
    acme.notice(&["no restriction"], &[OWN_LOCK]);
}
