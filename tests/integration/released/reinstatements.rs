//! Today's program uses what bec0c64f added: reinstatements, owners, refused reports and the time of the last backup.
//!
//! `tests/released/bec0c64f/extended/history` has the commands that wrote the data.

use interlock_wire::v1;

use super::continuing::answer;
use super::fixture::Released;
use super::pending_changes::approve;
use super::releases::EXTENDED_BEC0C64F;
use crate::eventually;
use crate::support::approvals::owner;
use crate::support::calls::instant;
use crate::support::commands::cli;
use crate::support::node::Node;
use crate::support::stepped_clock::step;

#[tokio::test(flavor = "multi_thread")]
async fn work_continues_with_reinstatements_and_owners() {
    let released = Released::unpack(&EXTENDED_BEC0C64F);
    let nodes = released.start().await;
    let coil = &nodes[2].node;
    let backend = released.token("backend");
    assert_owners(coil, &released.token("wang")).await;
    assert_protection(coil).await;

    approve(&released, coil, &["waiting"]);
    for node in &nodes {
        let stepped = step(&node.node, "2090-01-05T01:00:00Z").await;
        stepped.expect("the clock moves");
    }
    let report = |case: &str| {
        format!(
            "loan report {case} --passport USA-{case}1 --as-of 2090-01-05T00:00:00Z \
            --status OVERDUE --days-overdue 99 --applied-measure LOCK --notice-ref N-2"
        )
    };
    for case in ["bounced", "waiting"] {
        answer(coil, &backend, &report(case));
        let found = answer(coil, "", &format!("lookup --passport USA-{case}1"));
        let announced = &found["decisions"][0]["consortium"]["announced"];
        assert_eq!(announced, "REDUCE_LIMIT", "{case}");
    }
    let error = cli(coil, &backend, &report("blocked")).expect_err("nobody has reinstated it");
    assert!(error.contains("a dispute was upheld"), "{error}");

    // The map counts the days from the due date, and takes a recovery for a repayment.
    let import = "loan import ../recovered.csv --as-of 2090-01-04 --applied-measure LOCK \
        --record-activity --map ../recovered.map";
    answer(coil, &backend, import);
    let loans = &answer(coil, "", "loan show late regained")["loans"];
    assert_eq!(loans[0]["days_overdue"], 75);
    assert_eq!(loans[1]["status"], "SETTLED");
}

/// Wang owns a dispute and a request.
async fn assert_owners(coil: &Node, token: &str) {
    let wang = owner(coil).with_token(token).expect("the token is valid");
    let listed = eventually("the audit log is read", async || {
        let listed = wang.call(&v1::ListOwnersRequest::default()).await;
        let listed = listed.expect("it is answered");
        if listed.incomplete {
            Err(format!("{listed:?}"))
        } else {
            Ok(listed.owners)
        }
    })
    .await;
    let owners: Vec<_> = listed
        .iter()
        .map(|it| (it.owner.as_str(), it.disputed.is_empty()))
        .collect();
    assert_eq!(owners, [("Wang Fang", false), ("Wang Fang", true)]);
}

async fn assert_protection(coil: &Node) {
    let protection = eventually("the store is scanned", async || {
        let found = owner(coil).call(&v1::GetProtectionRequest::default()).await;
        let found = found.expect("it is answered");
        if found.incomplete {
            Err(format!("{found:?}"))
        } else {
            Ok(found)
        }
    })
    .await;
    assert_eq!(
        instant(protection.last_backup_at).to_string(),
        "2090-01-04T06:00:00Z"
    );
    let mut conditions = protection.conditions.iter();
    let refused = conditions.find(|it| it.code == "REFUSED_REPORTS");
    assert_eq!(refused.map(|it| it.count), Some(1));
}
