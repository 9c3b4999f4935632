//! What status and `doctor` say about members that are absent or have left.

use interlock_wire::v1::{Absence, Severity};

use crate::eventually;
use crate::program::terminal::{terminal, typing};
use crate::support::calls::{flag, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::doctor::{doctor, found};
use crate::support::governed::{SEEN_SOON, all_at, said, word};

#[tokio::test]
async fn many_absent_members_are_one_warning_but_programs_get_each() {
    let members = ["acme", "bolt", "cato", "dune", "echo", "fern", "gale"];
    let consortium = Consortium::start(&members, 2).await;
    let acme = &consortium.nodes[0];
    let config = acme.path("node.toml");
    let command = ["node", "doctor", "--config", word(&config), "--lang", "en"];
    let shown = typing(terminal(&command), "").stdout;
    assert!(
        shown.contains("5 of 6") && !shown.contains("cannot reach"),
        "{shown}"
    );
    let report = run(&command);
    assert_eq!(report.matches("cannot reach").count(), 5, "{report}");
    for text in [report, run(&["node", "status", "--node", &acme.api()])] {
        for expected in [
            "5 of 6 other members are absent: cato, dune, echo and 2 more members",
            "Erasures are blocked",
            "Signing after a restart is blocked",
            "Votes are blocked",
        ] {
            assert!(text.contains(expected), "{text}");
        }
    }
    let (code, findings) = doctor(acme);
    assert_eq!(code, Some(0));
    assert_eq!(
        findings
            .iter()
            .filter(|it| it["check"] == "PEER_CONNECTED")
            .count(),
        5
    );
}

#[tokio::test]
async fn an_erasure_is_reported_as_blocked_until_enough_members_return() {
    let consortium = Consortium::found(&["acme", "bolt", "cato"]).configure(SEEN_SOON);
    let consortium = consortium.rewrite_charter(|text| {
        text.replace("max_clock_skew = ", "min_keep = \"1ms\"\nmax_clock_skew = ")
    });
    let mut consortium = consortium.run(2).await;
    let acme = &consortium.nodes[0];
    let api = acme.api();
    let (id, _) = acme.raise(flag(tag(1), Severity::High)).await;
    run(&[
        "flag",
        "erase",
        &id.to_string(),
        "--ground",
        "error",
        "--node",
        &api,
    ]);
    assert_eq!(
        found(&doctor(acme).1, "ABSENT_MEMBERS")["why"],
        "Erasures are blocked: erased statements stop counting, but are not destroyed (1 pending)."
    );
    consortium.nodes[2].start();
    eventually("the statement is destroyed", async || {
        let status = said(&["node", "status", "--node", &api]);
        let absence = &status["absence"];
        let is_done = absence["pending_erasures"] == 0 && absence["blocks_erasures"] == false;
        is_done.then_some(()).ok_or_else(|| absence.to_string())
    })
    .await;
}

#[tokio::test]
async fn a_removed_member_with_live_flags_is_named_until_it_has_a_trustee() {
    let mut consortium = Consortium::start_governed(&["acme", "bolt", "cato"], 3).await;
    let cato = &consortium.nodes[2];
    cato.raise(flag(tag(1), Severity::High)).await;
    let (mistake, _) = cato.raise(flag(tag(2), Severity::High)).await;
    run(&[
        "flag",
        "withdraw",
        &mistake.to_string(),
        "--cause",
        "ERROR",
        "--node",
        &cato.api(),
    ]);
    consortium.nodes[1]
        .raise(flag(tag(1), Severity::High))
        .await;
    consortium.agreed().await;
    consortium.nodes[2].terminate().await;
    let (_desk, key) = consortium.enrol("cato");
    let acme = &consortium.nodes[0];
    consortium.amend(acme, &["--remove", "cato"], &["acme", "bolt"]);
    all_at(&[acme], 2).await;
    assert_eq!(
        found(&doctor(acme).1, "NO_TRUSTEE")["what"],
        "cato is no longer active and has no trustee, but 1 of its flags still counts"
    );
    consortium.nodes[2].start();
    let [acme, _, cato] = &consortium.nodes[..] else {
        unreachable!("three members")
    };
    cato.answers().await;
    all_at(&[cato], 2).await;
    assert!(
        acme.status()
            .await
            .absence
            .expect("a single node reports it")
            .members
            .is_empty()
    );
    assert_eq!(cato.status().await.absence, Some(Absence::default()));

    consortium.amend(
        acme,
        &["--trustee", &format!("cato/2=bolt:{key}")],
        &["acme", "bolt"],
    );
    all_at(&[acme], 3).await;
    assert!(doctor(acme).1.iter().all(|it| it["check"] != "NO_TRUSTEE"));
}
