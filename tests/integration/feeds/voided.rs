//! Versions that retire a feed before its last acknowledged record.

use interlock_wire::v1::{Measure, RaiseFlagsRequest, Severity};
use serde_json::json;

use super::{MEMBERS, SIGNERS};
use crate::calls::{flag, raising, tag};
use crate::consortium::Consortium;
use crate::governed::{all_at, said, word};
use crate::hostile::reason;
use crate::released::releases::RELEASE_C1959F6;
use crate::succession::decides;

#[tokio::test]
async fn records_are_voided_only_on_request_and_can_be_sent_again() {
    let consortium = Consortium::found_governed(&MEMBERS, |_| String::new());
    let mut consortium = consortium.configure("last_signed = 'signed'\n").run(3).await;
    let [acme, bolt, _] = &consortium.nodes[..] else { unreachable!("three nodes") };
    let (fresh, key) = consortium.enrol("acme");
    let add = format!("acme/2={key}");
    let (draft, _) = consortium.propose(bolt, &["--retire", "acme/1", "--add-feed", &add]);
    let request = raising(flag(tag(1), Severity::High));
    let request = RaiseFlagsRequest { idempotency_key: "once".to_owned(), ..request };
    let raised = acme.platform().await.raise_flags(request.clone()).await.unwrap().into_inner();
    decides(bolt, 1, Measure::Review).await;

    let refused = consortium.apply(bolt, &draft, &SIGNERS);
    assert_eq!((refused.code, bolt.status().await.charter_version), (Some(1), 1));
    assert!(refused.stderr.contains(&format!("acme/1 record {}", raised.sequence)), "{refused:?}");
    let record = &refused.json["voided"]["records"][0];
    assert_eq!(record["statements"], json!({ "flag": 1 }));

    let [one, two] = SIGNERS.map(|member| consortium.sign(&draft, member));
    let apply = ["charter", "apply", word(&draft), "--node", &bolt.api(), "--void-records"];
    said(&[&apply[..], &["--signature", word(&one), "--signature", word(&two)]].concat());
    all_at(&[acme], 2).await;
    decides(bolt, 1, Measure::None).await;
    assert_eq!(&said(&["charter", "voided", "--node", &acme.api()]), record);
    let retried = acme.platform().await.raise_flags(request.clone()).await;
    assert_eq!(reason(&retried.unwrap_err()), "NOT_SIGNING");

    // The charter file and last-signed are still those of the old feed.
    let acme = &mut consortium.nodes[0];
    acme.terminate().await;
    std::fs::copy(fresh.path("feed.key"), acme.path("feed.key")).unwrap();
    acme.edit("node.toml", "feed_key", "feed = 2\nfeed_key");
    acme.start();
    acme.answers().await;
    acme.signs().await;
    acme.platform().await.raise_flags(request).await.unwrap();
    decides(&consortium.nodes[1], 1, Measure::Review).await;
}

#[tokio::test]
async fn the_check_works_against_a_released_node() {
    let Some(program) = RELEASE_C1959F6.program() else { return };
    let mut consortium = Consortium::found_governed(&["acme"], |_| String::new())
        .rewrite_charter(|text| text.replace("rules = 3", "rules = 2"));
    consortium.nodes[0].start_program(&program);
    let acme = &consortium.nodes[0];
    acme.answers().await;
    let add = format!("acme/2={}", consortium.enrol("acme").1);
    let (draft, _) = consortium.propose(acme, &["--retire", "acme/1", "--add-feed", &add]);
    acme.raise(flag(tag(1), Severity::High)).await;
    let refused = consortium.apply(acme, &draft, &["acme"]);
    assert!(refused.code == Some(1) && refused.stderr.contains("acme/1 record 1"), "{refused:?}");
    consortium.amend(acme, &["--retire", "acme/1=0", "--add-feed", &add], &["acme"]);
}
