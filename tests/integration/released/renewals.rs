//! With `renew_every`, shared loans are counted correctly across a rollback to 0.4.0 and the next upgrade.

use super::counter::{Counter, has_drained};
use super::fixture::Released;
use super::releases::EXTENDED_42095E34;
use super::versioned_node::VersionedNode;
use crate::counter::losses::has_copied;

/// Each loan's reported status before the rollback, during it, and after the upgrade.
const LOANS: [(&str, [&str; 3]); 4] = [
    ("steady", ["CURRENT", "CURRENT", "CURRENT"]),
    ("early", ["CURRENT", "SETTLED", "SETTLED"]),
    ("later", ["CURRENT", "CURRENT", "SETTLED"]),
    // The last report equals the one that today's program has sent, but is news to the counter.
    ("reopened", ["CURRENT", "SETTLED", "CURRENT"]),
];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "an older release: runs in `scripts/test full`"]
async fn counts_stay_correct_across_a_rollback() {
    let release = &EXTENDED_42095E34;
    let Some(old) = release.program() else { return };
    let released = Released::unpack(release);
    let [acme, bolt, _coil] = &mut released.start().await;
    let new = acme.program.clone();
    let _counter = Counter::start(&released, &new, release.now).await;
    has_drained(bolt).await;
    acme.node
        .reconfigure(|config| config["loans"]["renew_every"] = "14d".into());

    for (phase, program) in [&new, &old, &new].into_iter().enumerate() {
        acme.upgrade(program).await;
        acme.connected().await;
        has_drained(acme).await;
        has_copied(&acme.node).await;
        // The second night has no news.
        for day in [20 + 2 * phase, 21 + 2 * phase] {
            for (loan, statuses) in LOANS {
                report(acme, loan, day, statuses[phase]);
            }
            has_drained(acme).await;
            for (loan, statuses) in LOANS {
                let check = format!("activity check --case-ref {loan} --passport USA-{loan}1");
                let answer = bolt.node.ask(&check).success();
                let running = u32::from(statuses[phase] == "CURRENT");
                assert_eq!(answer["seen"]["loans"], running, "{loan} on day {day}");
            }
        }
    }
}

fn report(lender: &VersionedNode, loan: &str, day: usize, status: &str) {
    let command = format!(
        "loan report {loan} --passport USA-{loan}1 --as-of 2089-12-{day}T00:00:00Z \
             --status {status} --record-activity --granted-at 2089-12-15T00:00:00Z"
    );
    lender.node.ask(&command).success();
}
