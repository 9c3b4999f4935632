//! Commits do not rely on the settings of their session.

use std::collections::BTreeSet;
use std::time::Duration;

use interlock_cluster::{Node, Position, durable};

use super::{DATABASE, Fixture, Outcome};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn every_write_is_durable_in_a_session_that_has_lost_its_settings() -> Outcome {
    let it = Fixture::new().await?;
    it.server.lose_session_settings(DATABASE)?;
    let node = Node {
        name: "a".to_owned(),
        address: String::new(),
        version: String::new(),
        labels: BTreeSet::new(),
        step: 0,
        eligible: true,
        idle: Duration::ZERO,
    };
    // A connection's first write still has its settings.
    for _ in 0..2 {
        it.database.register(&node).await?;
        it.database.deregister("a").await?;
        let mut lease = it.lead("a").await?;
        lease.append(b"step", b"").await?;
        lease.renew(None).await?;
        lease.release(None).await?;
        it.database.prune(Duration::ZERO).await?;
    }
    assert_eq!(it.sql("SELECT min(step) FROM interlock_steps")?, "2");
    assert!(
        it.database
            .halt_if_lacking(
                Position {
                    step: 9,
                    ..it.start
                },
                "lost"
            )
            .await?
    );
    it.database
        .amend_halt(it.start.cluster, "lost", "amended")
        .await?;
    it.database.halt(it.start.cluster, "again").await?;

    it.sql(
        "CREATE FUNCTION durable_schema() RETURNS event_trigger LANGUAGE plpgsql
            AS $$ BEGIN ASSERT current_setting('synchronous_commit') = 'on'; END $$;
        CREATE EVENT TRIGGER durable_schema ON ddl_command_start EXECUTE FUNCTION durable_schema()",
    )?;
    it.database.create(&it.keys, true).await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn a_commit_raises_weaker_settings_and_keeps_a_stronger_one() -> Outcome {
    let it = Fixture::new().await?;
    for (default, expected) in [
        ("off", "on"),
        ("local", "on"),
        ("remote_write", "on"),
        ("remote_apply", "remote_apply"),
    ] {
        let settings = it.sql(&format!(
            "SET synchronous_commit = {default}; SET client_min_messages = error;
            SELECT current_setting('synchronous_commit'), current_setting('lock_timeout'),
                current_setting('client_min_messages') WHERE {}",
            durable!()
        ))?;
        assert_eq!(settings, format!("{expected}|1500ms|warning"));
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn the_checks_find_a_pooler_and_need_no_spare_connection() -> Outcome {
    let it = Fixture::new().await?;
    let checks = it.database.session().checks().await?;
    assert!(
        checks.keeps_session && !checks.has_fsync && !checks.is_synchronous,
        "{checks:?}"
    );

    it.sql("CREATE USER limited CONNECTION LIMIT 1")?;
    let limited = super::connect(&it.server.url(DATABASE).replace("interlock@", "limited@"))?;
    assert!(limited.session().checks().await?.keeps_session);

    // An idle pooler gives every client the same process, and a busy one a different one each time.
    it.sql("CREATE SEQUENCE ids; ALTER USER interlock SET search_path = public, pg_catalog")?;
    for id in ["1", "nextval('ids')::int"] {
        it.sql(&format!(
            "CREATE OR REPLACE FUNCTION public.pg_backend_pid() RETURNS int LANGUAGE sql AS $$ SELECT {id} $$"
        ))?;
        assert!(!it.database.session().checks().await?.keeps_session, "{id}");
    }
    Ok(())
}
