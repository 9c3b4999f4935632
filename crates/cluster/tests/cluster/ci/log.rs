//! The tables, reading the log, and its retention.

use std::time::Duration;

use interlock_cluster::{Error, Keys, MAX_STATE_BYTES, Node, Position};

use super::{DATABASE, Fixture, Outcome, connect};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn tables_are_created_once_replaced_on_request_and_versioned() -> Outcome {
    let it = Fixture::new().await?;
    let other = Keys::generate(&it.directory.path().join("other.keys"))?;
    let cluster = it.keys.cluster();
    assert_eq!(
        it.database.create(&other, false).await,
        Err(Error::AlreadyInitialised { cluster })
    );
    assert_eq!(
        it.database.fetch(it.start, &other).await.err(),
        Some(Error::OtherCluster)
    );

    // Another member in the same database.
    it.sql("CREATE SCHEMA second")?;
    let second = connect(&format!(
        "{}?options=-csearch_path%3Dsecond",
        it.server.url(DATABASE)
    ))?;
    assert_eq!(second.exists().await?, None);
    assert_eq!(
        second.fetch(it.start, &it.keys).await.err(),
        Some(Error::NotInitialised)
    );
    second.create(&other, false).await?;

    let mut lease = it.lead("a").await?;
    lease.append(b"one", b"").await?;
    let start = connect(&it.server.url(DATABASE))?
        .create(&other, true)
        .await?;
    assert_eq!(lease.append(b"two", b"").await, Err(Error::Deposed));
    assert_eq!(it.payloads(it.start).await, Err(Error::OtherCluster));
    assert_eq!(
        it.database.halt(cluster, "stale").await,
        Err(Error::OtherCluster)
    );
    let head = it.database.fetch(start, &other).await?.head;

    it.sql("UPDATE interlock_head SET schema_version = 2")?;
    assert_eq!(it.database.exists().await, Err(Error::NewerSchema(2)));
    assert_eq!(
        it.database.fetch(start, &other).await.err(),
        Some(Error::NewerSchema(2))
    );
    assert!(it.database.acquire(&head, "a", &other).await?.is_none());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn fetches_are_bounded_and_verified() -> Outcome {
    let it = Fixture::new().await?;
    let mut lease = it.lead("a").await?;
    let mut expected: Vec<Vec<u8>> = (0..600).map(|length| vec![0x80; length % 300]).collect();
    expected.extend([vec![0; 3 << 20], vec![1; 5 << 20], vec![0; 127]]);
    let mut positions = Vec::new();
    for payload in &expected {
        positions.push(lease.append(payload, &[7; 1_000]).await?);
    }
    assert!(it.payloads(it.start).await? == expected);
    assert_eq!(
        it.database.fetch(it.start, &it.keys).await?.steps.len(),
        512
    );
    let large = it.database.fetch(positions[599], &it.keys).await?;
    assert_eq!((large.steps.len(), large.state), (2, Some(vec![7; 1_000])));
    assert_eq!(
        it.sql("SELECT pg_relation_size('interlock_head') <= 4 * 8192")?,
        "t"
    );

    let lost = |node| {
        Err(Error::LostCommits {
            node,
            database: 603,
        })
    };
    assert_eq!(
        it.payloads(Position {
            step: 604,
            ..positions[602]
        })
        .await,
        lost(604)
    );
    for step in [5, 603] {
        assert_eq!(it.payloads(Position { step, ..it.start }).await, lost(step));
    }
    for damage in [
        "UPDATE interlock_steps SET epoch = 1 WHERE step = 300",
        "DELETE FROM interlock_steps WHERE step = 200",
        "UPDATE interlock_steps SET payload = payload || 'x' WHERE step = 100",
    ] {
        it.sql(damage)?;
        let step = damage.rsplit(' ').next().ok_or("no step")?;
        let Err(Error::Unreadable(why)) = it.payloads(it.start).await else {
            panic!("{damage}")
        };
        assert!(why.starts_with(&format!("step {step} ")), "{why}");
    }

    let mut lease = it.lead("b").await?;
    let too_large = vec![0; MAX_STATE_BYTES + 1];
    assert_eq!(
        lease.append(b"", &too_large).await,
        Err(Error::TooLarge(too_large.len()))
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn a_backup_is_unreadable_once_its_keys_are_forgotten() -> Outcome {
    const DAY: Duration = Duration::from_hours(24);
    let it = Fixture::new().await?;
    let pass = |hours: u32| {
        it.sql(&format!(
            "UPDATE interlock_epochs SET started_at = started_at - interval '{hours}h'"
        ))
    };
    let oldest_epoch =
        async || Outcome::Ok(it.database.exists().await?.ok_or("gone")?.oldest_epoch);
    let old_keys = Keys::import(&it.directory.path().join("old.keys"), &it.keys.export())?;
    let mut lease = it.lead("a").await?;
    let mut erased = it.start;
    for _ in 0..1_100 {
        erased = lease.append(b"erased", b"erased").await?;
    }
    let backup = it.server.dump(DATABASE)?;
    assert!(!backup.contains("erased") && !backup.contains("657261736564"));

    pass(1)?;
    it.database.prune(DAY).await?;
    pass(23)?;
    let mut lease = it.lead("a").await?;
    lease.renew(None).await?;
    it.database.prune(DAY).await?;
    assert_eq!(
        (oldest_epoch().await?, it.payloads(it.start).await?.len()),
        (0, 1_100)
    );

    pass(1)?;
    let mut lease = it.lead("a").await?;
    let kept = lease.append(b"kept", b"state").await?;
    let version = it.database.exists().await?.ok_or("gone")?.version;
    it.database.prune(DAY).await?;
    let fetched = it.database.fetch(erased, &it.keys).await?;
    assert_eq!(
        (fetched.head.oldest_epoch, fetched.head.version),
        (1, version)
    );
    assert_eq!(it.sql("SELECT count(*) FROM interlock_steps")?, "1");
    assert_eq!(it.payloads(it.start).await, Err(Error::Pruned));

    // The epoch of the leader's last write outlives the retention period, until it writes again.
    pass(100)?;
    it.database.prune(DAY).await?;
    it.keys.forget_before(oldest_epoch().await?)?;
    assert_eq!(it.payloads(erased).await?, [b"kept"]);
    it.lead("a").await?.renew(None).await?;
    it.database.prune(DAY).await?;
    it.keys.forget_before(oldest_epoch().await?)?;
    assert_eq!(it.payloads(erased).await, Err(Error::Pruned));
    assert_eq!(
        it.database.fetch(kept, &it.keys).await?.state,
        Some(b"state".to_vec())
    );

    it.server.restore(DATABASE, &backup)?;
    assert_eq!(
        it.database.fetch(it.start, &old_keys).await?.steps[0].payload,
        b"erased"
    );
    assert_eq!(it.payloads(it.start).await, Err(Error::Pruned));
    assert_eq!(it.database.fetch(erased, &it.keys).await?.state, None);
    assert_eq!(
        it.payloads(kept).await,
        Err(Error::LostCommits {
            node: 1_101,
            database: 1_100
        })
    );
    assert!(!it.lead("a").await?.is_continuous());
    // The remaining keys do not fit under another epoch's number either.
    it.sql(&format!(
        "UPDATE interlock_steps SET epoch = {}",
        it.keys.oldest_epoch()
    ))?;
    assert!(matches!(
        it.payloads(it.start).await,
        Err(Error::Unreadable(_))
    ));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn nodes_register_and_expire() -> Outcome {
    let it = Fixture::new().await?;
    let node = |name: &str, step| Node {
        labels: ["feed-1", "pepper-1-ab"].map(str::to_owned).into(),
        name: name.to_owned(),
        address: "127.0.0.1:7300".to_owned(),
        version: "1".to_owned(),
        step,
        eligible: true,
        idle: Duration::ZERO,
    };
    let empty = it.database.roster().await?;
    assert!(empty.nodes.is_empty() && !empty.synchronous_replication);
    for name in ["gone", "b'; --", "a"] {
        it.database.register(&node(name, 1)).await?;
    }
    it.sql(
        "UPDATE interlock_nodes
         SET registered_at = now() - interval '1 day' * CASE name WHEN 'gone' THEN 31 ELSE 29 END",
    )?;
    let nodes = it.database.register(&node("a", 2)).await?.nodes;
    let listed = nodes
        .iter()
        .map(|it| (it.name.as_str(), it.step, it.idle.as_secs() / 86_400 > 27));
    assert_eq!(
        listed.collect::<Vec<_>>(),
        [("a", 2, false), ("b'; --", 1, true)]
    );
    Ok(())
}
