//! Restarts, freezes and failovers of the database.

use std::time::{Duration, Instant};

use interlock_cluster::{Continuity, Error, Keys};
use interlock_test_support::postgres::{Postgres, Replication};

use super::{DATABASE, Fixture, Outcome, connect, eventually, is_unavailable};

const WAITING: &str = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn acknowledged_steps_survive_crashes_whatever_the_server_defaults_to() -> Outcome {
    let mut it = Fixture::new().await?;
    it.server.set("synchronous_commit", "off")?;
    it.server.set("wal_writer_delay", "10s")?;
    it.server.restart()?;
    for round in 0..3 {
        let mut lease = it.lead("a").await?;
        assert!(!lease.is_continuous());
        lease.append(&[round], b"").await?;
        it.server.kill();
        assert!(is_unavailable(&lease.append(b"lost", b"").await));
        assert!(is_unavailable(&it.database.fetch(it.start, &it.keys).await));
        it.server.restart()?;
    }
    assert_eq!(it.payloads(it.start).await?, [[0], [1], [2]]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn a_synchronous_standby_replaces_a_frozen_primary_without_loss() -> Outcome {
    let mut it = Fixture::new().await?;
    let standby = it.standby(Replication::Synchronous)?;
    assert!(
        eventually(async || it.database.roster().await)
            .await?
            .synchronous_replication
    );
    let mut lease = it.lead("a").await?;
    let position = lease.append(b"one", b"").await?;
    it.database.fetch(position, &it.keys).await?;

    it.server.freeze();
    assert!(is_unavailable(&lease.append(b"uncertain", b"").await));
    assert!(is_unavailable(&it.database.fetch(position, &it.keys).await));
    let Err(Error::Unavailable(why)) = it.database.exists().await else {
        panic!("no primary")
    };
    assert!(
        why.contains("read-only") && why.contains("no answer"),
        "{why}"
    );

    // The frozen server stays first in the URL.
    standby.promote()?;
    let mut lease = it.lead("b").await?;
    assert!(!lease.is_continuous());
    lease.append(b"two", b"").await?;
    assert_eq!(it.payloads(it.start).await?, [b"one", b"two"]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn commits_lost_with_an_asynchronous_standby_are_noticed() -> Outcome {
    let mut it = Fixture::new().await?;
    let mut standby = it.standby(Replication::Asynchronous)?;
    it.lead("a").await?.append(b"kept", b"").await?;
    standby.wait_until("SELECT count(*) = 1 FROM interlock_steps")?;
    standby.stop();
    let lost = it.lead("a").await?.append(b"lost", b"").await?;
    it.server.kill();
    standby.restart()?;
    standby.promote()?;

    assert_eq!(
        it.payloads(lost).await,
        Err(Error::LostCommits {
            node: 2,
            database: 1
        })
    );
    // A node that never saw the lost step continues the log differently.
    let mut lease = it.lead("b").await?;
    assert!(!lease.is_continuous());
    for database in [2, 3] {
        lease.append(b"lost", b"").await?;
        assert_eq!(
            it.payloads(lost).await,
            Err(Error::LostCommits { node: 2, database })
        );
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn a_commit_that_waits_for_its_standby_is_not_acknowledged() -> Outcome {
    let mut it = Fixture::new().await?;
    let mut standby = it.standby(Replication::Synchronous)?;
    let mut lease = it.lead("a").await?;
    standby.kill();
    assert!(is_unavailable(&lease.append(b"uncertain", b"").await));

    // It stays invisible, and those who queue behind it give up.
    let fetched = eventually(async || it.database.fetch(it.start, &it.keys).await).await?;
    assert!(fetched.steps.is_empty());
    let other = connect(&it.server.url(DATABASE))?;
    assert!(is_unavailable(
        &other.acquire(&fetched.head, "b", &it.keys).await
    ));
    it.server
        .wait_until("SELECT count(*) = 0 FROM pg_locks WHERE NOT granted")?;
    assert_eq!(it.sql(&format!("SELECT count(*) {WAITING}"))?, "1");

    standby.restart()?;
    it.server
        .wait_until(&format!("SELECT count(*) = 0 {WAITING}"))?;
    assert_eq!(it.payloads(it.start).await?, [b"uncertain"]);
    lease.release(None).await?;

    // PostgreSQL reports success if an administrator cancels the wait.
    let mut lease = it.lead("b").await?;
    standby.kill();
    let append = tokio::spawn(async move { lease.append(b"cancelled", b"").await });
    it.server
        .wait_until(&format!("SELECT bool_or(pg_cancel_backend(pid)) {WAITING}"))?;
    assert!(is_unavailable(&append.await?));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn a_halt_for_lost_commits_reaches_only_a_log_that_lacks_them() -> Outcome {
    let mut it = Fixture::new().await?;
    let mut standby = it.standby(Replication::Synchronous)?;
    let url = Postgres::url_of(&[it.server.port(), standby.port()], DATABASE);
    let shared = it.lead("a").await?.append(b"shared", b"").await?;
    it.server.kill();
    standby.promote()?;
    let latest = it.lead("b").await?.append(b"latest", b"").await?;
    for position in [it.start, shared, latest] {
        assert!(!it.database.halt_if_lacking(position, "lost").await?);
    }

    // The old primary is first in the URL, and writable.
    it.server.restart()?;
    it.server.set("synchronous_standby_names", "")?;
    assert_eq!(
        connect(&url)?.fetch(shared, &it.keys).await?.head.position,
        latest
    );

    // A node that can reach only the old one halts it, and returns to the new one later.
    standby.stop();
    let database = connect(&url)?;
    assert!(matches!(
        database.fetch(latest, &it.keys).await,
        Err(Error::LostCommits { .. })
    ));
    assert!(eventually(async || database.halt_if_lacking(latest, "lost").await).await?);
    standby.restart()?;
    assert!(database.find_newer_server(Duration::from_secs(2)).await);
    assert!(!database.halt_if_lacking(latest, "lost").await?);
    assert_eq!(
        database.fetch(latest, &it.keys).await?.head.position,
        latest
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn the_roster_tells_a_restore_from_a_restart_and_reports_old_snapshots() -> Outcome {
    let mut it = Fixture::new().await?;
    let roster = async |it: &Fixture| eventually(async || it.database.roster().await).await;
    it.lead("a").await?;
    // A restore of only the data cannot be told from a rewrite.
    for rewrite in [
        "VACUUM FULL",
        "CREATE TEMP TABLE old AS TABLE interlock_head; TRUNCATE interlock_head;
        INSERT INTO interlock_head TABLE old",
    ] {
        it.sql(rewrite)?;
        assert_eq!(roster(&it).await?.continuity, Continuity::Restarted);
        it.lead("a").await?;
        assert_eq!(roster(&it).await?.continuity, Continuity::Unbroken);
    }

    let (server, sleeper) = (
        &it.server,
        "FROM pg_stat_activity WHERE wait_event = 'PgSleep'",
    );
    std::thread::scope(|scope| {
        scope.spawn(|| server.sql(DATABASE, "SELECT pg_sleep(60)"));
        server.wait_until(&format!("SELECT count(*) = 1 {sleeper}"))?;
        server.sql(
            DATABASE,
            "DO $$ BEGIN FOR i IN 1..100 LOOP PERFORM txid_current(); COMMIT; END LOOP; END $$",
        )?;
        let age = tokio::task::block_in_place(|| {
            tokio::runtime::Handle::current().block_on(roster(&it))
        })?
        .snapshot_age;
        server.sql(
            DATABASE,
            &format!("SELECT pg_terminate_backend(pid) {sleeper}"),
        )?;
        assert!(age >= 100, "{age}");
        Outcome::Ok(())
    })?;

    it.server.restart()?;
    assert_eq!(roster(&it).await?.continuity, Continuity::Restarted);
    it.server.restore(DATABASE, &it.server.dump(DATABASE)?)?;
    assert_eq!(roster(&it).await?.continuity, Continuity::Restored);
    it.lead("a").await?;
    assert_eq!(roster(&it).await?.continuity, Continuity::Unbroken);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn a_trial_step_leaves_nothing_and_a_pooler_is_named() -> Outcome {
    let it = Fixture::new().await?;
    it.database.check_writable().await?;
    assert_eq!(it.sql("SELECT count(*) FROM interlock_steps")?, "0");
    // What a server answers when a transaction pooler has swapped the session.
    it.sql(
        "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN EXECUTE 'EXECUTE s135'; END $$;
        CREATE TRIGGER pooled BEFORE INSERT ON interlock_steps EXECUTE FUNCTION refuse()",
    )?;
    let appended = it.lead("a").await?.append(b"", b"").await.map(drop);
    assert!(
        matches!(&appended, Err(Error::Refused(why)) if why.contains("transaction pooler")),
        "{appended:?}"
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn a_node_stays_with_its_own_history_and_halts_another_one() -> Outcome {
    const LIMIT: Duration = Duration::from_secs(30);
    let mut it = Fixture::new().await?;
    let standby = it.standby(Replication::Synchronous)?;
    let url = Postgres::url_of(&[it.server.port(), standby.port()], DATABASE);
    let shared = it.lead("a").await?.append(b"shared", b"").await?;
    it.server.kill();
    standby.promote()?;
    let latest = it.lead("b").await?.append(b"latest", b"").await?;

    // A node that reaches only the old primary goes on there, to a higher term.
    it.server.restart()?;
    it.server.set("synchronous_standby_names", "")?;
    it.database = connect(&it.server.url(DATABASE))?;
    for _ in 0..3 {
        it.lead("c").await?.append(b"other", b"").await?;
    }
    let head_seen_from = async |position| {
        let database = connect(&url)?;
        database.note_position(position);
        eventually(async || database.exists().await).await?;
        database.find_newer_server(LIMIT).await;
        eventually(async || database.exists().await)
            .await?
            .ok_or(Error::NotInitialised)
    };
    // On a busy machine, the halt may take more than one comparison.
    let deadline = Instant::now() + LIMIT;
    while it.sql("SELECT halted IS NULL FROM interlock_head")? == "t" {
        assert!(Instant::now() < deadline, "the other log is not halted");
        assert_eq!(head_seen_from(latest).await?.position, latest);
    }
    assert_eq!(
        head_seen_from(shared).await?.position,
        latest,
        "the other log is halted"
    );

    let keys = Keys::generate(&it.directory.path().join("other.keys"))?;
    it.database.create(&keys, true).await?;
    assert_eq!(
        head_seen_from(latest).await?.position,
        latest,
        "the other cluster is younger"
    );

    // Once that one is in use, the node's own must not be led beside it.
    let database = connect(&url)?;
    database.note_position(latest);
    eventually(async || database.check_writable().await).await?;
    it.sql("UPDATE interlock_head SET term = 1")?;
    database.find_newer_server(LIMIT).await;
    let refusal = database
        .check_writable()
        .await
        .expect_err("it has been replaced");
    assert!(refusal.to_string().contains("younger cluster"), "{refusal}");
    Ok(())
}
