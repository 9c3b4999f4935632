//! A consortium that the last release has founded is upgraded one process at a time, with no file edited.
//!
//! [`Lending`] makes applications, loans and look-ups between the steps. Under load, it also does so during
//! them, while the torture test's callers raise, withdraw and repeat flags at every node, and follow its
//! decisions and its journal.

use std::path::Path;
use std::sync::Arc;

use interlock_torture::figures::{Figure, Figures};
use interlock_torture::history::History;
use interlock_torture::round::Load;
use interlock_trials::dice::Dice;
use interlock_wire::v1::CounterStatus;

use crate::eventually;
use crate::released::releases::NEWEST_RELEASE;
use crate::support::node::PROGRAM;
use crate::upgrade::deployment::{Deployment, INSTANCES, Layout};
use crate::upgrade::lending::Lending;
use crate::upgrade::nightly_import::assert_night_is_imported;
use crate::upgrade::released_callers::{assert_clients_work, assert_commands_work, create_token};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the released program, PostgreSQL, HAProxy, OpenSSL, Python and Java"]
async fn a_cluster_and_a_counter_are_upgraded_and_serve_released_callers() {
    let Some(released) = NEWEST_RELEASE.program() else {
        return;
    };
    let mut deployment = Box::pin(Deployment::start(&released, Layout::Recommended)).await;
    let token = create_token(&deployment);
    let files = deployment.files();
    assert_night_is_imported(&deployment, &released, 4);

    let lending = Lending::new(&deployment.consortium);
    lending.goes_on().await;
    Box::pin(upgrade_recommended(&mut deployment, &lending, &released)).await;
    lending.goes_on().await;

    assert_night_is_imported(&deployment, &released, 3);
    assert_night_is_imported(&deployment, Path::new(PROGRAM), 2);
    assert_commands_work(&deployment);
    assert_clients_work(&deployment, &token);
    Box::pin(assert_counter_recovers(&mut deployment, &lending)).await;
    assert_eq!(deployment.files(), files);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the released program, PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn a_cluster_and_a_counter_are_upgraded_under_load() {
    let Some(released) = NEWEST_RELEASE.program() else {
        return;
    };
    let _turn = crate::torture::ONE_CLUSTER.lock().await;
    let mut deployment = Box::pin(Deployment::start(&released, Layout::Recommended)).await;

    let lending = Box::pin(under_load(&mut deployment, async |deployment, lending| {
        Box::pin(upgrade_recommended(deployment, lending, &released)).await;
    }))
    .await;

    Box::pin(assert_counter_recovers(&mut deployment, &lending)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the released program and PostgreSQL"]
async fn a_counter_without_history_is_upgraded_under_load_and_becomes_recoverable() {
    let Some(released) = NEWEST_RELEASE.program() else {
        return;
    };
    let layout = Layout::CounterWithoutHistory;
    let mut deployment = Box::pin(Deployment::start(&released, layout)).await;

    let lending = Box::pin(under_load(&mut deployment, async |deployment, lending| {
        deployment.upgrade_node("acme").await;
        lending.goes_on().await;
        assert!(!counter_status(deployment, "acme").await.keeps_history);

        upgrade_counter(deployment, lending).await;
        for node in ["bolt", "coil"] {
            deployment.upgrade_node(node).await;
        }
    }))
    .await;

    Box::pin(assert_counter_recovers(&mut deployment, &lending)).await;
}

/// Runs the load before, during and after `upgrade`, and then checks that no acknowledged write is lost.
async fn under_load(
    deployment: &mut Deployment,
    upgrade: impl AsyncFnOnce(&mut Deployment, &Lending),
) -> Lending {
    let history = Arc::new(History::default());
    let mut load = Load::start(&deployment.consortium, &history, 1, &mut Dice::new(1));
    let lending = Lending::new(&deployment.consortium);
    let event = async {
        lending.goes_on().await;
        upgrade(deployment, &lending).await;
        lending.goes_on().await;
    };
    Box::pin(lending.during(event)).await;
    load.stop().await.expect("the callers finish");

    let mut figures = Figures::default();
    load.check(&mut figures).await.expect("the nodes agree");
    assert_eq!(history.all_wrong(), Vec::<String>::new());
    for figure in [Figure::FlagsCompared, Figure::DecisionsFollowed] {
        assert!(
            figures.of(figure) > 0,
            "there was no load:\n{}",
            figures.table()
        );
    }
    lending.audit_all().await;
    lending
}

/// Upgrades every process of [`Layout::Recommended`], and lends between the steps.
async fn upgrade_recommended(deployment: &mut Deployment, lending: &Lending, released: &Path) {
    deployment.upgrade_node("bolt").await;
    lending.goes_on().await;

    // Each version leads the other, and then continues from what the other has written.
    deployment.upgrade_node("b").await;
    for leader in ["a", "b", "c"] {
        deployment.hand_over_to(leader).await;
        lending.goes_on().await;
    }
    for node in ["c", "a"] {
        deployment.upgrade_node(node).await;
        lending.goes_on().await;
    }

    // The released counter returns copies only for a request with `keeps_copies`.
    has_copies(deployment).await;
    deployment.lose_counter_database(released).await;
    lending.audit_all().await;

    upgrade_counter(deployment, lending).await;

    assert_draft_spreads(deployment, "coil", ["a", "bolt"]).await;
    deployment.upgrade_node("coil").await;
}

/// Upgrades the instances in turn, so both versions share the database for a while.
async fn upgrade_counter(deployment: &mut Deployment, lending: &Lending) {
    for index in 0..INSTANCES.len() {
        deployment.upgrade_instance(index).await;
        lending.goes_on().await;
    }
}

/// A released node offers its drafts only after a hello with `takes_drafts`.
async fn assert_draft_spreads(deployment: &Deployment, released: &str, upgraded: [&str; 2]) {
    let propose = "charter propose --limit disputes_a_day=7 --publish";
    let hash = &deployment.ask_released(released, propose).success()["hash"];
    for node in upgraded {
        eventually(&format!("{node} has the draft"), async || {
            let listed = deployment.ask_released(node, "charter review").success();
            if listed["drafts"][0]["hash"] == *hash {
                Ok(())
            } else {
                Err(listed.to_string())
            }
        })
        .await;
    }
}

/// The nodes' copies restore every entry, whichever versions have written it.
async fn assert_counter_recovers(deployment: &mut Deployment, lending: &Lending) {
    has_copies(deployment).await;
    deployment.lose_counter_database(Path::new(PROGRAM)).await;
    lending.audit_all().await;
}

/// Waits until every member has copies of its entries at the counter.
async fn has_copies(deployment: &Deployment) {
    for node in &deployment.consortium.nodes {
        eventually(&format!("{} has its copies", node.name), async || {
            let status = counter_status(deployment, &node.name).await;
            if status.keeps_history && !status.copying {
                Ok(())
            } else {
                Err(format!("{status:?}"))
            }
        })
        .await;
    }
}

/// Waits until a node reaches the counter, and returns what it knows of it.
async fn counter_status(deployment: &Deployment, node: &str) -> CounterStatus {
    eventually(&format!("{node} reaches the counter"), async || {
        let status = deployment
            .node(node)
            .status()
            .await
            .map_err(|it| it.to_string())?;
        let counter = status.counter.expect("the node uses a counter");
        if counter.problem.is_empty() {
            Ok(counter)
        } else {
            Err(counter.problem)
        }
    })
    .await
}
