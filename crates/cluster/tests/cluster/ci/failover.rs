//! Restarts, freezes and failovers of the database.

use interlock_cluster::Error;
use interlock_test_support::postgres::Replication;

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
    assert!(eventually(async || it.database.roster().await).await?.synchronous_replication);
    let mut lease = it.lead("a").await?;
    let position = lease.append(b"one", b"").await?;
    it.database.fetch(position, &it.keys).await?;

    it.server.freeze();
    assert!(is_unavailable(&lease.append(b"uncertain", b"").await));
    assert!(is_unavailable(&it.database.fetch(position, &it.keys).await));
    let Err(Error::Unavailable(why)) = it.database.exists().await else { panic!("no primary") };
    assert!(why.contains("read-only") && why.contains("no answer"), "{why}");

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

    assert_eq!(it.payloads(lost).await, Err(Error::LostCommits { node: 2, database: 1 }));
    // A node that never saw the lost step continues the log differently.
    let mut lease = it.lead("b").await?;
    assert!(!lease.is_continuous());
    for database in [2, 3] {
        lease.append(b"lost", b"").await?;
        assert_eq!(it.payloads(lost).await, Err(Error::LostCommits { node: 2, database }));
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
    assert!(is_unavailable(&other.acquire(&fetched.head, "b", &it.keys).await));
    it.server.wait_until("SELECT count(*) = 0 FROM pg_locks WHERE NOT granted")?;
    assert_eq!(it.sql(&format!("SELECT count(*) {WAITING}"))?, "1");

    standby.restart()?;
    it.server.wait_until(&format!("SELECT count(*) = 0 {WAITING}"))?;
    assert_eq!(it.payloads(it.start).await?, [b"uncertain"]);
    lease.release(None).await?;

    // PostgreSQL reports success if an administrator cancels the wait.
    let mut lease = it.lead("b").await?;
    standby.kill();
    let append = tokio::spawn(async move { lease.append(b"cancelled", b"").await });
    it.server.wait_until(&format!("SELECT bool_or(pg_cancel_backend(pid)) {WAITING}"))?;
    assert!(is_unavailable(&append.await?));
    Ok(())
}
