//! The client and i18n crates are enough to serve readers in several languages and time zones from
//! one process. The harness only starts the nodes.

use std::sync::Arc;

use interlock_client::explanation::{Body, Explanation, TimeZone, Topic};
use interlock_client::{Client, IdType, Measure, Options, Time, identifier, v1};
use interlock_i18n::Language;
use tokio::sync::Barrier;
use tokio::task::JoinSet;

use crate::support::consortium::Consortium;
use crate::{eventually, soon};

const SHANGHAI: &str = "Asia/Shanghai";
const HONOLULU: &str = "Pacific/Honolulu";

fn borrower() -> v1::Subject {
    identifier(IdType::IdNumber, "999999199001010016")
}

async fn report_overdue(address: &str) -> Client {
    let address = address.parse().expect("a valid address");
    let client = Client::connect(&address, Options::default())
        .await
        .expect("the node is up");
    let flag = v1::FlagDraft {
        subject: Some(borrower()),
        reason: v1::Reason::Overdue.into(),
        severity: v1::Severity::Critical.into(),
        confidence: 90,
        applied_measure: Some(v1::Measure::Lock.into()),
        notice_ref: "N-1".to_owned(),
        ..Default::default()
    };
    let request = v1::RaiseFlagsRequest {
        flags: vec![flag],
        ..Default::default()
    };
    client
        .raise_flags(request)
        .await
        .expect("the flag is accepted");
    client
}

/// The expected local time, from the zone's fixed offset. Neither has daylight saving time.
fn local(at: Option<Time>, zone: &str) -> String {
    let at = at.expect("the time is set");
    let span = |text: &str| text.parse().expect("a duration");
    let shifted = if zone == SHANGHAI {
        at.plus(span("8h"))
    } else {
        at.minus(span("10h"))
    };
    shifted.to_string()[.."2026-01-01T00:00".len()].replace('T', " ")
}

async fn read(client: Client, language: Language, zone: &str, readers: Arc<Barrier>) {
    let time_zone = TimeZone::get(zone).expect("a known time zone");
    let account = client
        .explain(borrower(), None)
        .await
        .expect("the node answers");
    readers.wait().await;
    let explanation = Explanation::new(&account, language, &time_zone);

    let since = local(account.borrower.since, zone);
    let until = local(account.decision.apply_until, zone);
    let now = local(account.freshness.as_of, zone);
    let (headline, period, reason, points, as_of) = match language {
        Language::English => (
            "LOCK here: no credit at all",
            format!("since {since}, until {until}, then "),
            "because of OVERDUE (acme, bolt)",
            ["1", "LOCK", "72", "base 80 × certainty 90%"],
            format!("as of {now} ({zone} time)"),
        ),
        Language::Chinese => (
            "本机构执行：锁定",
            format!("时间：自 {since} 起；如无新情况，{until} "),
            "原因：还款逾期（acme，bolt）",
            ["1", "锁定", "72", "基础分 80 × 机构确信度 90%"],
            format!("数据截至 {now}（{zone} 时间）"),
        ),
    };
    assert_eq!(explanation.headline, headline);
    assert!(
        explanation.summary[0].starts_with(&period),
        "{period}: {explanation:#?}"
    );
    assert_eq!(explanation.summary[1], reason);
    assert_eq!(explanation.as_of, as_of);
    let section = explanation
        .sections
        .iter()
        .find(|section| section.topic == Topic::Points);
    let Some(Body::Table { rows, .. }) = section.map(|section| &section.body) else {
        panic!("no table of points: {explanation:#?}")
    };
    assert_eq!(rows.len(), 2);
    assert_eq!(rows[0], points);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn one_lock_is_explained_in_two_languages_and_time_zones_concurrently() {
    let consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let client = report_overdue(&consortium.nodes[0].api()).await;
    report_overdue(&consortium.nodes[1].api()).await;
    eventually("the lock is in force", async || {
        let decision = client
            .explain(borrower(), None)
            .await
            .expect("the node answers")
            .decision;
        if decision.apply == Measure::Lock {
            Ok(())
        } else {
            Err(format!("{decision:?}"))
        }
    })
    .await;

    let zones = [SHANGHAI, HONOLULU];
    let barrier = Arc::new(Barrier::new(Language::ALL.len() * zones.len()));
    let mut readers = JoinSet::new();
    for language in Language::ALL {
        for zone in zones {
            readers.spawn(read(client.clone(), language, zone, Arc::clone(&barrier)));
        }
    }
    soon("every reader has an explanation", readers.join_all()).await;
}
