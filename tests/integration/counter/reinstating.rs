//! Staff reinstate loans from the command line, and learn whether these count again.

use interlock_wire::v1;

use super::complaints::{complaints, employee, expect};
use super::{Backing, Rig, about, all_sent, counts, found};
use crate::eventually;
use crate::importing::{day, person};
use crate::support::approvals::staff;

#[tokio::test(flavor = "multi_thread")]
async fn a_reinstatement_says_whether_the_loan_counts_again() {
    // Only a lender with one reviewer gets the result from the command itself.
    let rig = Rig::new(found(2), Backing::Memory);
    rig.node(0).set("local.strict_four_eyes", false);
    let mut rig = rig.run().await;
    let acme = rig.node(0);
    let bolt = rig.node(1);
    let li = employee(acme, "li");
    let state = "--status OVERDUE --days-overdue 35 --applied-measure LOCK --notice-ref N-1";
    let shared = format!("--record-activity --granted-at {}", day(50));

    for (who, outcome) in [(1, "CORRECTED"), (2, "CORRECTED"), (3, "UPHELD")] {
        let report =
            format!("loan report L-{who} --as-of 2d {state} {shared} --phone 1390000000{who}");
        about(acme, who, &report);
        all_sent(acme).await;
        about(bolt, who, "activity dispute --ground NOT_MINE");
        let complaint = complaints(acme, &[1]).await.remove(0).reference;
        let answer = format!("dispute resolve --complaint {complaint} --outcome {outcome}");
        expect(acme, &li, &answer, (0, "1 done"));
        all_sent(acme).await;
    }

    // An operator learns how many loans are affected, but not which.
    let operator = staff(acme, "ops", "operate");
    let status = operator.call(&v1::GetReportingStatusRequest {}).await;
    let status = status.expect("it answers");
    assert_eq!(
        (status.disputed_loans, status.first_disputed_loans),
        (3, vec![])
    );

    // The answer has taken the flag back, so the remedy concerns the loan's arrears.
    let denied = expect(acme, &li, "loan show L-3", (0, "DENIED"));
    assert!(denied.contains("If the arrears are true"), "{denied}");

    for identifier in [&person(1), "13900000001"] {
        let line = format!("loan reinstate L-1 --notice-ref N-{identifier} --why checked");
        expect(acme, &li, &line, (5, "identifier of a borrower"));
    }

    let reinstate = |who| format!("loan reinstate L-{who} --notice-ref N-2 --why checked");
    expect(acme, &li, &reinstate(1), (0, "standing      normal"));
    assert_eq!(counts(bolt, 1).await.1, 1);
    expect(acme, &li, &reinstate(1), (0, "UNCHANGED"));
    let audit = expect(acme, &li, "export audit", (0, ""));
    assert_eq!(audit.matches("LOAN_REINSTATED").count(), 1, "{audit}");

    // Nothing more can be done about a permanent end, so the loan is not listed.
    expect(acme, &li, &reinstate(3), (0, "permanently ended its count"));
    let listed = expect(acme, &li, "export stale-loans", (0, "L-2"));
    assert!(
        !listed.contains("L-1") && !listed.contains("L-3"),
        "{listed}"
    );

    rig.stop_counter().await;
    let outage = (1, "does not count as running yet");
    expect(rig.node(0), &li, &reinstate(2), outage);
    rig.start_counter().await;
    eventually("the loan counts again", async || {
        let listed = expect(rig.node(0), &li, "export stale-loans", (0, ""));
        (!listed.contains("L-2")).then_some(()).ok_or(listed)
    })
    .await;
}
