//! An answer is either right or marked as degraded, and probes tell load balancers which node to use.

use interlock_wire::v1::{self, DegradedReason, Measure, Severity};
use rustix::process::Signal;
use serde_json::json;

use crate::eventually;
use crate::operations::clocks::serves;
use crate::support::calls::{check_request, flag, lookup_request, subject, tag};
use crate::support::commands::CONSENT;
use crate::support::consortium::Consortium;
use crate::support::curl::at_socket;
use crate::support::decisions::decides;
use crate::support::governed::said;
use crate::support::node::Node;

impl Node {
    pub(crate) async fn ready(&self) {
        self.degraded(&[]).await;
    }

    /// Waits until look-ups give exactly these reasons.
    pub(crate) async fn degraded(&self, expected: &[DegradedReason]) {
        eventually(
            &format!("{} has the reasons {expected:?}", self.name),
            async || {
                let (_, reasons) = look_up(self).await;
                (reasons == expected)
                    .then_some(())
                    .ok_or_else(|| format!("{reasons:?}"))
            },
        )
        .await;
    }
}

async fn look_up(node: &Node) -> (Measure, Vec<DegradedReason>) {
    let request = v1::LookupRequest {
        subjects: vec![subject(tag(1))],
        ..lookup_request()
    };
    let mut answer = node
        .platform()
        .await
        .lookup(request)
        .await
        .expect("an answer")
        .into_inner();
    let freshness = answer.freshness.expect("always set");
    let verdict = freshness.readiness.expect("always set");
    assert_eq!(verdict.ready, verdict.reasons.is_empty());
    let decision = answer.decisions.remove(0).consortium.unwrap_or_default();
    (decision.announced(), verdict.reasons().collect())
}

#[tokio::test]
async fn a_node_that_catches_up_is_degraded_until_it_knows_the_lock() {
    let mut consortium = Consortium::start(&["acme", "bolt", "cato"], 3).await;
    for node in &consortium.nodes {
        node.signs().await;
    }
    consortium.nodes[2].kill();
    for node in &consortium.nodes[..2] {
        for number in (1..100).rev() {
            node.raise(flag(tag(number), Severity::High)).await;
        }
        node.ready().await;
    }
    consortium.nodes[2].start();
    let cato = &consortium.nodes[2];
    cato.answers().await;
    let first_ready = eventually("cato is ready", async || {
        let (measure, reasons) = look_up(cato).await;
        reasons
            .is_empty()
            .then_some(measure)
            .ok_or_else(|| format!("{reasons:?}"))
    });
    assert_eq!(first_ready.await, Measure::Lock);
}

#[tokio::test]
async fn an_isolated_node_says_so_everywhere_and_still_takes_traffic() {
    let mut consortium = Consortium::start(&["acme", "bolt", "cato"], 1).await;
    let (acme, api) = (&consortium.nodes[0], consortium.nodes[0].api());
    acme.degraded(&[DegradedReason::Isolated]).await;
    let verdict = json!({ "ready": false, "reasons": ["ISOLATED"] });
    assert_eq!(
        said(&["node", "status", "--node", &api])["readiness"],
        verdict
    );
    assert_eq!(
        said(&["explain", "--borrower", "--device", "d-1", "--node", &api])["readiness"],
        verdict
    );
    let look_up = |more| acme.ask(&format!("lookup --device d-1 {CONSENT}{more}"));
    let warned = look_up("");
    assert_eq!(
        (warned.code, &warned.json["freshness"]["readiness"]),
        (Some(0), &verdict)
    );
    assert!(
        warned.stderr.contains("it hears no peer (ISOLATED)"),
        "{warned:?}"
    );
    assert_eq!(look_up(" --require-ready").code, Some(4));
    let probe = at_socket(acme, "/readyz", &[]);
    assert!(
        probe.status == 200 && probe.body.contains("ISOLATED"),
        "{probe:?}"
    );

    let watch = acme
        .platform()
        .await
        .watch_decisions(v1::WatchDecisionsRequest::default())
        .await;
    let mut stream = watch.expect("a stream").into_inner();
    let mut is_ready = async || match stream.message().await.expect("open").and_then(|it| it.kind) {
        Some(v1::watch_decisions_response::Kind::CaughtUp(end)) => {
            end.readiness.expect("always set").ready
        }
        other => panic!("expected a heartbeat, got {other:?}"),
    };
    assert!(!is_ready().await);
    consortium.nodes[1].start();
    crate::soon("a heartbeat says ready", async {
        while !is_ready().await {}
    })
    .await;
    consortium.nodes[0]
        .ask(&format!("lookup --device d-1 {CONSENT} --require-ready"))
        .success();
}

#[tokio::test]
async fn a_draining_node_fails_its_probes_and_still_answers() {
    let consortium = Consortium::found(&["acme", "bolt"]);
    consortium.nodes[0].edit("node.toml", "[api]\n", "[api]\ndrain = \"1h\"\n");
    let consortium = consortium.run(2).await;
    let acme = &consortium.nodes[0];
    let health_is = async |expected| {
        eventually("health follows the verdict", async || {
            (serves(acme, "").await == expected)
                .then_some(())
                .ok_or_else(String::new)
        })
        .await;
        for service in [
            "Platform",
            "Customers",
            "Activities",
            "Loans",
            "Review",
            "Proof",
        ] {
            assert_eq!(
                serves(acme, &format!("interlock.v1.{service}")).await,
                expected
            );
        }
        for service in ["Operator", "Governance", "Backup", "Access"] {
            assert!(serves(acme, &format!("interlock.v1.{service}")).await);
        }
        ["/healthz", "/readyz"].map(|path| at_socket(acme, path, &[]).status)
    };
    assert_eq!(health_is(true).await, [200, 200]);
    acme.signal(Signal::TERM);
    assert_eq!(health_is(false).await, [200, 503]);
    acme.ready().await;
}

#[tokio::test]
async fn an_application_is_answered_while_the_node_cannot_sign() {
    let mut consortium = crate::borrowers::found(&crate::borrowers::policy())
        .run(2)
        .await;
    for node in &consortium.nodes {
        node.signs().await;
        node.raise(flag(tag(1), Severity::High)).await;
    }
    decides(&consortium.nodes[0], 1, Measure::Lock).await;
    for node in &mut consortium.nodes {
        node.terminate().await;
    }
    let acme = &mut consortium.nodes[0];
    acme.start();
    acme.answers().await;
    let request = v1::CheckApplicationRequest {
        applicant: Some(v1::Applicant {
            identifiers: vec![subject(tag(1))],
            ..Default::default()
        }),
        id_type: v1::IdType::IdNumber.into(),
        case_ref: "A-1".to_owned(),
        ..check_request()
    };
    assert_ne!(acme.status().await.not_signing, "");
    let answer = acme.activities().await.check_application(request).await;
    assert_eq!(answer.expect("an answer").get_ref().apply(), Measure::Lock);
}
