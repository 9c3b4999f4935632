//! How the counter gets the charter's history, and when it verifies it.

use std::time::Duration;

use interlock_counter::Counter;
use interlock_test_support::wait::{MAX_POLL, retry};
use interlock_wire::counter::MAX_MESSAGE_BYTES;

use super::{Backing, POLICY, Rig, application, try_check};
use crate::governance::charter_history::{UNSIGNED, export, found, history, install};

const PADDING: usize = 1_000_000;
/// Enough padded versions to exceed one message.
const VERSIONS: i64 = 18;

async fn checks_succeed(rig: &Rig) {
    let check = async || try_check(rig.node(0), application(1, "A-1", &[])).await;
    retry(Duration::from_secs(120), MAX_POLL, check)
        .await
        .expect("the counter answers");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_history_that_exceeds_one_message_reaches_the_counter() {
    let rig = Rig::new(found(POLICY), Backing::Memory);
    let versions = history(&rig.consortium.charter, VERSIONS, PADDING);
    assert!(versions.iter().map(|it| it.document.len()).sum::<usize>() > MAX_MESSAGE_BYTES);
    install(rig.node(0), &versions);
    checks_succeed(&rig.run().await).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rival_of_an_early_version_reaches_the_counter() {
    let mut rig = Rig::new(found(POLICY), Backing::Memory);
    let mut versions = history(&rig.consortium.charter, 4, PADDING / 10);
    rig.options.charter = export(&versions);
    versions.extend(history(&rig.consortium.charter, 2, 0).pop());
    install(rig.node(0), &versions);
    checks_succeed(&rig.run().await).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_start_verifies_only_the_versions_that_the_database_lacks() {
    let mut rig = Rig::new(found(POLICY), Backing::Memory);
    let mut versions = history(&rig.consortium.charter, 3, 0);
    rig.options.charter = export(&versions[..2]);
    rig.options.initialise().await.expect("the store is set up");
    for version in &mut versions {
        version.signatures.clear();
    }
    rig.options.charter = export(&versions);
    let started = Counter::start(rig.options.clone(), &rig.addresses[0]).await;
    let error = started.map(drop).expect_err("version 3 is new").to_string();
    assert!(error.contains(&format!("version 3: {UNSIGNED}")), "{error}");
    rig.options.charter = export(&versions[..2]);
    rig.start_counter().await;
}

mod full {
    use std::path::Path;

    use interlock_test_support::process::{Process, run};

    use super::super::{DATABASE, SIGNING_KEY, write_secret};
    use super::{Backing, PADDING, POLICY, Rig, VERSIONS, checks_succeed, found, history, install};
    use crate::released::releases::NEWEST_RELEASE;
    use crate::support::node::{program, program_at};

    /// The node has the default timeout, which is far shorter than the offer takes.
    async fn offer_a_long_history_to(counter: &Path) {
        let mut rig = Rig::new(found(POLICY), Backing::Postgres);
        let (postgres, _) = rig.postgres.as_ref().expect("it runs");
        let config = rig.consortium.path("counter.toml");
        let settings = format!(
            "charter = 'charter.toml'\nsigning_key = 'signing.key'\nkey_check = '{}'\nlisten = '{}'\ndatabase = '{}'\n",
            rig.options.key_check,
            rig.addresses[0],
            postgres.url(DATABASE)
        );
        std::fs::write(&config, settings).expect("the directory is writable");
        std::fs::write(rig.consortium.path("charter.toml"), &rig.options.charter)
            .expect("the directory is writable");
        write_secret(&rig.consortium.path("signing.key"), &SIGNING_KEY);
        run(program_at(counter)
            .args(["counter", "init", "--config"])
            .arg(&config))
        .expect("the database is set up");
        let _counter = Process::spawn(
            program_at(counter)
                .args(["counter", "run", "--config"])
                .arg(&config),
            rig.consortium.path("counter.log"),
        );
        install(
            rig.node(0),
            &history(&rig.consortium.charter, VERSIONS, PADDING),
        );
        rig.node(0).edit("node.toml", "\"30s\"", "\"200ms\"");
        rig.consortium = rig.consortium.run(1).await;
        checks_succeed(&rig).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn a_long_history_reaches_a_counter_on_postgres() {
        Box::pin(offer_a_long_history_to(Path::new(program().get_program()))).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and the released program"]
    async fn a_long_history_reaches_a_released_counter() {
        let Some(released) = NEWEST_RELEASE.program() else {
            return;
        };
        Box::pin(offer_a_long_history_to(&released)).await;
    }
}
