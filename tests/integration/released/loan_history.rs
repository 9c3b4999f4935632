//! Members that run 0.2.0 count a back-fill as history, and its loans gain a history after the upgrade.

use std::path::PathBuf;

use serde_json::{Value, json};

use super::mixed_consortium::MixedConsortium;
use super::releases::RELEASE_2D1D4D7F;
use super::versioned_node::VersionedNode;
use crate::eventually;
use crate::support::governed::{say, word};
use crate::support::node::program;

const POLICY: &str = include_str!("../../../node-config/policy.toml");
const ID: &str = "--id-number 11010519491231002X";
const OTHER_ID: &str = "--id-number 999999199001010016";

fn overdue(as_of: &str, days: u32) -> String {
    format!(
        "loan report L-1 {ID} --as-of {as_of} --status OVERDUE --days-overdue {days} --applied-measure LOCK"
    )
}

fn run(node: &VersionedNode, line: &str) -> Value {
    node.run(&line.split(' ').collect::<Vec<_>>())
}

/// Waits until every node has this worst severity now, and within two years.
async fn all_show(consortium: &MixedConsortium, expected: Value) {
    for node in &consortium.nodes {
        eventually("the attributes follow", async || {
            let answer = run(node, &format!("lookup {ID} --attributes"));
            let attributes = &answer["decisions"][0]["attributes"];
            let got = json!([
                attributes["worst_severity"],
                attributes["overdue"][3]["worst_severity"]
            ]);
            (got == expected)
                .then_some(())
                .ok_or_else(|| answer.to_string())
        })
        .await;
    }
}

#[tokio::test]
#[ignore = "needs an older release: runs in `scripts/test full`"]
async fn amounts_and_buyers_are_not_silently_lost_on_an_old_node() {
    let Some(released) = RELEASE_2D1D4D7F.program() else {
        return;
    };
    let today = PathBuf::from(program().get_program());
    let consortium = MixedConsortium::start_with(&released, &today, POLICY).await;
    let [acme, _, coil, _] = &consortium.nodes;
    let list = acme.node.path("list.csv");
    std::fs::write(
        &list,
        "loan,id_number,dpd,balance\nL-2,11010519491231002X,95,700\n",
    )
    .expect("writable");
    let as_of = interlock_node::system::clock::now().to_string();
    let import = format!(
        "loan import {} --as-of {} --applied-measure LOCK",
        word(&list),
        &as_of[..10]
    );
    for (node, is_old) in [(acme, true), (coil, false)] {
        let attempt = |line: &str| {
            say(&line
                .split(' ')
                .chain(["--node", &node.node.api()])
                .collect::<Vec<_>>())
        };
        for line in [
            format!("{} --overdue-amount 5", overdue("3d", 65)),
            format!("{} --balance 5 --dry-run", overdue("2d", 65)),
            format!("loan report L-1 {ID} --as-of 1d --status SOLD --buyer bolt"),
        ] {
            let done = attempt(&line);
            let expected = (Some(if is_old { 5 } else { 0 }), is_old);
            assert_eq!(
                (done.code, done.stderr.contains("too old")),
                expected,
                "{done:?}"
            );
        }
        let done = attempt(&import);
        assert_eq!(
            (done.code, done.stderr.contains("too old")),
            (Some(0), is_old),
            "{done:?}"
        );
    }
}

#[tokio::test]
#[ignore = "needs an older release: runs in `scripts/test full`"]
async fn old_and_new_members_agree_on_a_loans_history() {
    let Some(released) = RELEASE_2D1D4D7F.program() else {
        return;
    };
    let today = PathBuf::from(program().get_program());
    let mut consortium = MixedConsortium::start_with(&released, &today, POLICY).await;
    let [acme, _, coil, _] = &consortium.nodes;
    let backfill = format!("{} --backfill", overdue("400d", 95));
    let refused = say(&backfill
        .split(' ')
        .chain(["--node", &acme.node.api()])
        .collect::<Vec<_>>());
    assert!(
        refused.code == Some(5) && refused.stderr.contains("too old for a back-fill"),
        "{refused:?}"
    );
    let list = acme.node.path("list.csv");
    std::fs::write(&list, "loan,id_number,dpd\nL-1,11010519491231002X,95\n").expect("writable");
    let import = "loan import --backfill --as-of 2025-01-31 --applied-measure LOCK --node";
    let refused = say(&import
        .split(' ')
        .chain([acme.node.api().as_str(), word(&list)])
        .collect::<Vec<_>>());
    assert!(
        refused.code == Some(5) && refused.stderr.contains("too old for a back-fill"),
        "{refused:?}"
    );

    run(coil, &overdue("1d", 5));
    run(coil, &backfill);
    all_show(&consortium, json!(["LOW", "CRITICAL"])).await;
    run(
        coil,
        &format!("loan report L-1 {ID} --as-of 1h --status REPORTED_IN_ERROR"),
    );
    all_show(&consortium, json!([null, null])).await;

    let last_month = interlock_node::system::clock::now()
        .minus(interlock_record::Span::from_days(30))
        .to_string();
    run(acme, &overdue(&last_month, 65));
    run(acme, &overdue("1d", 5));
    let correction = |days| {
        let report = overdue(&last_month, days).replace("L-1", "L-2");
        format!("{report} --passport USA910239248 --correction").replace(ID, OTHER_ID)
    };
    for days in [35, 65] {
        run(acme, &correction(days));
    }
    consortium.nodes[0].upgrade(&today).await;
    consortium.connected().await;
    let acme = &consortium.nodes[0];
    let retry = say(&correction(35)
        .split(' ')
        .chain(["--node", &acme.node.api()])
        .collect::<Vec<_>>());
    assert!(
        format!("{retry:?}").contains("has been corrected since"),
        "{retry:?}"
    );
    assert_eq!(
        run(acme, &overdue(&last_month, 65))["statements"],
        json!([])
    );
    all_show(&consortium, json!(["LOW", "HIGH"])).await;
    assert_eq!(
        run(acme, &format!("{} --correction", overdue(&last_month, 35)))["result"],
        "APPLIED"
    );
    all_show(&consortium, json!(["LOW", "MEDIUM"])).await;
}
