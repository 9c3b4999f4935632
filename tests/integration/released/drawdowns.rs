//! A counter or node of 0.4.0 refuses a drawdown check, and counts no application for it.

use super::counter::{Counter, has_drained};
use super::fixture::Released;
use super::releases::EXTENDED_42095E34;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "an older release: runs in `scripts/test full`"]
async fn released_programs_refuse_a_drawdown_check() {
    let release = &EXTENDED_42095E34;
    let Some(program) = release.program() else {
        return;
    };
    let released = Released::unpack(release);
    let [acme, bolt, _coil] = &mut released.start().await;
    let _counter = Counter::start(&released, &program, release.now).await;
    has_drained(acme).await;
    has_drained(bolt).await;
    let borrower = "--passport USA-drawdown1";
    acme.node
        .ask(&format!(
            "activity record --kind GRANTED --case-ref D-1 {borrower}"
        ))
        .success();

    let check = format!("loan check D-1 {borrower}");
    let error = acme.node.ask(&check).stderr;
    assert!(
        error.contains("COUNTER_UNAVAILABLE") && error.contains("needs an upgrade"),
        "{error}"
    );
    let answer = acme
        .node
        .ask(&format!("{check} --allow-unknown-counts"))
        .success();
    assert_eq!(answer["counts_unknown"], true);
    let person = format!("report person {borrower}");

    acme.upgrade(&program).await;
    has_drained(acme).await;
    let error = acme.node.ask(&check).stderr;
    assert!(error.contains("does not support this call"), "{error}");
    assert_eq!(
        acme.node.ask(&person).success()["checks"][0]["case_ref"],
        "D-1"
    );
    let answer = bolt
        .node
        .ask(&format!("activity check --case-ref A-1 {borrower}"))
        .success();
    assert_eq!(answer["seen"]["lenders"], 1);
}
