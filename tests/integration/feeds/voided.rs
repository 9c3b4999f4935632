//! Versions that retire a feed before its last acknowledged record.

use interlock_wire::v1::{DegradedReason, Measure, RaiseFlagsRequest, Severity};
use serde_json::json;

use super::{MEMBERS, SIGNERS};
use crate::eventually;
use crate::support::backups::reports_admit_loss;
use crate::support::calls::{flag, raising, tag};
use crate::support::consortium::Consortium;
use crate::support::decisions::decides;
use crate::support::governed::{all_at, said, word};
use crate::support::hostile::reason;
use crate::support::node::program;

#[tokio::test]
async fn records_are_voided_only_on_request_and_can_be_sent_again() {
    let consortium = Consortium::found_governed(&MEMBERS, |_| String::new());
    let mut consortium = consortium
        .configure("last_signed = 'signed'\n")
        .run(3)
        .await;
    let [acme, bolt, _] = &consortium.nodes[..] else {
        unreachable!("three nodes")
    };
    let (fresh, key) = consortium.enrol("acme");
    let add = format!("acme/2={key}");
    let (draft, _) = consortium.propose(bolt, &["--retire", "acme/1", "--add-feed", &add]);
    let request = raising(flag(tag(1), Severity::High));
    let request = RaiseFlagsRequest {
        idempotency_key: "once".to_owned(),
        ..request
    };
    let raised = acme
        .platform()
        .await
        .raise_flags(request.clone())
        .await
        .expect("the operation succeeds")
        .into_inner();
    decides(bolt, 1, Measure::Review).await;

    let refused = consortium.apply(bolt, &draft, &SIGNERS);
    assert_eq!(
        (refused.code, bolt.status().await.charter_version),
        (Some(1), 1)
    );
    assert!(
        refused
            .stderr
            .contains(&format!("acme/1 record {}", raised.sequence)),
        "{refused:?}"
    );
    let record = &refused.json["voided"]["records"][0];
    assert_eq!(record["statements"], json!({ "flag": 1 }));

    let [one, two] = SIGNERS.map(|member| consortium.sign(&draft, member));
    let apply = [
        "charter",
        "apply",
        word(&draft),
        "--node",
        &bolt.api(),
        "--void-records",
    ];
    said(
        &[
            &apply[..],
            &["--signature", word(&one), "--signature", word(&two)],
        ]
        .concat(),
    );
    all_at(&[acme], 2).await;
    decides(bolt, 1, Measure::None).await;
    assert_eq!(&said(&["charter", "voided", "--node", &acme.api()]), record);
    let loss = acme.status().await.loss.expect("the alarm is raised");
    assert_eq!((loss.voided_records, loss.since), (1, raised.time));
    assert_eq!(loss.kinds, ["VOIDED_RECORDS"]);
    assert_eq!(bolt.status().await.loss, None);
    let retried = acme.platform().await.raise_flags(request.clone()).await;
    assert_eq!(
        reason(&retried.expect_err("the call is refused")),
        "NOT_SIGNING"
    );

    // The charter file and last-signed are still those of the old feed.
    let acme = &mut consortium.nodes[0];
    acme.terminate().await;
    std::fs::copy(fresh.path("feed.key"), acme.path("feed.key")).expect("the operation succeeds");
    acme.edit("node.toml", "feed_key", "feed = 2\nfeed_key");
    acme.start();
    acme.answers().await;
    acme.signs().await;
    assert_eq!(acme.status().await.loss, Some(loss));
    said(&[
        "store",
        "acknowledge",
        "--why",
        "sending again",
        "--node",
        &acme.api(),
    ]);
    assert_eq!(
        reports_admit_loss(acme),
        [false; 3],
        "the store has lost nothing"
    );
    acme.platform()
        .await
        .raise_flags(request)
        .await
        .expect("the operation succeeds");
    decides(&consortium.nodes[1], 1, Measure::Review).await;
}

#[tokio::test]
async fn a_version_in_the_charter_file_raises_the_alarm_once() {
    let mut consortium = Consortium::start_governed(&MEMBERS, 2).await;
    consortium.nodes[0]
        .raise(flag(tag(1), Severity::High))
        .await;
    consortium.nodes[0].terminate().await;
    let (bolt, add) = (
        &consortium.nodes[1],
        format!("acme/2={}", consortium.enrol("acme").1),
    );
    consortium.amend(
        bolt,
        &["--retire", "acme/1=0", "--add-feed", &add],
        &SIGNERS,
    );
    std::fs::copy(
        consortium.export(bolt),
        consortium.nodes[0].path("charter.toml"),
    )
    .expect("the operation succeeds");

    let acme = &mut consortium.nodes[0];
    acme.start();
    acme.answers().await;
    eventually("the alarm is raised", async || {
        acme.status().await.loss.ok_or_else(String::new)
    })
    .await;
    let doctor = program()
        .args(["-o", "json", "node", "doctor", "--config"])
        .arg(acme.path("node.toml"))
        .output();
    let findings = String::from_utf8(doctor.expect("the operation succeeds").stdout)
        .expect("the operation succeeds");
    assert!(
        findings.contains("VOIDED_RECORDS") && !findings.contains("LOST_COMMITS"),
        "{findings}"
    );
    said(&[
        "store",
        "acknowledge",
        "--why",
        "sent again",
        "--node",
        &acme.api(),
    ]);
    acme.terminate().await;
    acme.start();
    acme.answers().await;
    // A write, although refused, makes sure that a step has run.
    acme.platform()
        .await
        .raise_flags(raising(flag(tag(2), Severity::High)))
        .await
        .expect_err("the call is refused");
    assert_eq!(acme.status().await.loss, None);
}

#[tokio::test]
async fn a_conflicting_version_from_a_peer_displaces_a_feed_and_its_node_learns_of_it() {
    // Under rules 3, a conflict displaces both versions.
    let mut consortium = Consortium::start_under_rules(3, &MEMBERS, 3).await;
    let (fresh, key) = consortium.enrol("acme");
    let add = ["--add-feed", &format!("acme/2={key}")];
    let (rival, _) = consortium.propose(&consortium.nodes[1], &["--limit", "disputes_a_day=7"]);
    consortium.amend(&consortium.nodes[0], &add, &SIGNERS);
    all_at(&[&consortium.nodes[1], &consortium.nodes[2]], 2).await;
    let acme = &mut consortium.nodes[0];
    acme.terminate().await;
    std::fs::copy(fresh.path("feed.key"), acme.path("feed.key")).expect("the file is writable");
    acme.edit("node.toml", "feed_key", "feed = 2\nfeed_key");
    acme.start();
    acme.answers().await;
    acme.signs().await;
    let [acme, bolt, _] = &consortium.nodes[..] else {
        unreachable!("three nodes")
    };
    acme.raise(flag(tag(1), Severity::High)).await;
    decides(bolt, 1, Measure::Review).await;

    let refused = consortium.apply(bolt, &rival, &SIGNERS);
    assert!(
        refused.json["refused"].to_string().contains("overtaken"),
        "{refused:?}"
    );
    assert_eq!(bolt.status().await.charter_version, 2);

    consortium.offer(bolt, &rival, &SIGNERS).await;
    decides(bolt, 1, Measure::None).await;
    acme.degraded(&[DegradedReason::Removed]).await;
    assert_eq!(
        acme.status().await.loss.map(|it| it.voided_records),
        Some(1)
    );
    assert_eq!(
        said(&["charter", "voided", "--node", &acme.api()])["feed"],
        "acme/2"
    );

    consortium.amend(bolt, &[&["--resolves"][..], &add].concat(), &SIGNERS);
    decides(bolt, 1, Measure::Review).await;
    acme.ready().await;
}
