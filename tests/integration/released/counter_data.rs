//! The database of a counter that 0ac3781c ran, and the outbox that coil filled while that counter was unavailable.

use std::path::Path;

use serde_json::json;

use super::continuing::answer;
use super::counter::{Counter, has_drained};
use super::data::{ask, compare_or_record};
use super::fixture::Released;
use super::pending_changes::{approve, wait_for_undo};
use super::releases::EXTENDED_0AC3781C;
use crate::eventually;
use crate::support::node::PROGRAM;

/// Each case's running loans at the counter, before and after coil sends its outbox.
const LOANS: [(&str, [u32; 2]); 9] = [
    ("booked", [1, 1]),
    ("unbooked", [1, 0]),
    ("unsent", [0, 1]),
    ("repaid", [1, 0]),
    ("moved", [1, 0]),
    ("owner", [0, 1]),
    ("disowned", [1, 0]),
    ("closed", [1, 0]),
    ("uphold", [1, 0]),
];

mod ci {
    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn a_released_outbox_drains_to_the_migrated_counter() {
        super::drain().await;
    }
}

async fn drain() {
    let release = &EXTENDED_0AC3781C;
    let released = &Released::unpack(release);
    let [acme, bolt, coil] = &mut released.start().await;
    approve(released, &coil.node, &["uphold"]);
    // Until coil is back, the database stays as the released program left it.
    coil.node.terminate().await;
    let counter = Counter::start(released, Path::new(PROGRAM), release.now).await;
    has_drained(acme).await;
    has_drained(bolt).await;

    let check = "activity check --passport USA-ringD1 --device ring --case-ref ringD";
    let mut answers = ask(
        acme,
        ["explain --passport USA-applied1", check].map(str::to_owned),
    )
    .await;
    let shared = &answers[check]["shared_identifiers"][0]["windows"][0]["counts"];
    assert_eq!(
        json!([shared["people"], shared["defaulted"]]),
        json!([4, 1]),
        "{shared}"
    );
    // Freshness depends on which peers are connected.
    for answer in answers.values_mut() {
        answer["freshness"].take();
    }
    for case in ["applied", "ringA", "uphold"] {
        answers.insert(format!("counter report {case}"), counter.report(acme, case));
    }
    compare_or_record(release, "counter", &answers);

    let assert_loans = |stage: usize| {
        for (case, loans) in LOANS {
            let check = format!("activity check --passport USA-{case}1 --case-ref A-{stage}");
            let found = bolt.run(&check.split(' ').collect::<Vec<_>>());
            assert_eq!(found["seen"]["loans"], loans[stage], "{check}: {found}");
        }
    };
    assert_loans(0);
    coil.start();
    has_drained(coil).await;
    assert_loans(1);
    wait_for_undo(&coil.node, "unbooked").await;
    eventually("coil corrects the date of its default", async || {
        let at = counter.report(acme, "ringA")["defaults"][0]["at"].take();
        if at == "2089-12-15T00:00:00Z" {
            Ok(())
        } else {
            Err(at.to_string())
        }
    })
    .await;

    released.confirm_map("activity", &[]);
    let plan = answer(
        &coil.node,
        "",
        "activity import ../booked.csv --map ../activity.map --dry-run",
    );
    assert_eq!(plan["rows"]["unchanged"], 1, "{plan}");
}
