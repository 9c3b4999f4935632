//! What `doctor` says about a lender's loans at the counter.

use super::{Backing, Rig, found};
use crate::eventually;
use crate::governance::protection::{ask, warnings};
use crate::importing::person;

#[tokio::test(flavor = "multi_thread")]
async fn doctor_counts_running_loans_until_they_are_shared_or_end() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = rig.node(0);
    eventually("the counter is usable", async || {
        let problem = acme.status().await.counter.unwrap_or_default().problem;
        if problem.is_empty() {
            Ok(())
        } else {
            Err(problem)
        }
    })
    .await;
    let borrower = format!("--id-number {}", person(1));
    let report = |options: &str| ask(acme, &format!("loan report {options} {borrower}"));
    let expect = async |counts: Option<&str>| {
        eventually("doctor has the count", async || {
            let warning = warnings(acme, "UNSHARED_LOANS").pop();
            let found = warning.as_deref().and_then(|it| it.split(": ").nth(1));
            if found == counts {
                Ok(())
            } else {
                Err(format!("{warning:?}"))
            }
        })
        .await;
    };
    for loan in ["L-1", "L-2", "L-3"] {
        let arrears = "--days-overdue 1 --applied-measure NONE --notice-ref N-1";
        report(&format!("{loan} --status OVERDUE --as-of 2d {arrears}"));
    }
    expect(Some("3 of 3")).await;
    report("L-1 --status CURRENT --as-of 1d --record-activity --granted-at 9d");
    expect(Some("2 of 3")).await;
    ask(
        acme,
        &format!("activity record --kind GRANTED --case-ref L-2 {borrower}"),
    );
    expect(Some("1 of 3")).await;
    report("L-3 --status SETTLED --as-of 1d");
    expect(None).await;
}
