//! At most one lease can write.

use std::collections::BTreeMap;

use interlock_cluster::{Database, Error, Keys};

use super::{DATABASE, Fixture, Outcome, connect, is_unavailable};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn takeovers_releases_and_halts_fence_the_previous_holder() -> Outcome {
    let it = Fixture::new().await?;
    let fetch = async || it.database.fetch(it.start, &it.keys).await;
    assert_eq!(fetch().await?.state, None);
    let mut first = it.lead("a").await?;
    assert!(!first.is_continuous());
    let stale = fetch().await?.head;
    first.renew(Some(b"a")).await?;
    assert!(it.database.acquire(&stale, "b", &it.keys).await?.is_none());

    let mut second = it.lead("b").await?;
    assert_eq!((second.term(), second.is_continuous()), (2, true));
    assert_eq!(first.append(b"late", b"").await, Err(Error::Deposed));
    assert!(first.valid_until() <= std::time::Instant::now());
    assert_eq!(first.release(None).await, Err(Error::Deposed));
    second.renew(None).await?;
    second.release(Some("c")).await?;
    assert!(is_unavailable(&second.append(b"late", b"").await));
    let released = fetch().await?;
    assert_eq!(
        (released.head.leader, released.head.successor),
        (None, Some("c".to_owned()))
    );
    assert_eq!(
        (released.steps.len(), released.state),
        (0, Some(b"a".to_vec()))
    );

    let mut third = it.lead("c").await?;
    it.database.halt(it.keys.cluster(), "first").await?;
    it.database.halt(it.keys.cluster(), "second").await?;
    assert_eq!(third.renew(None).await, Err(Error::Deposed));
    assert_eq!(fetch().await.err(), Some(Error::Halted("first".to_owned())));
    assert!(it.lead("a").await.is_err());
    Ok(())
}

/// What one contender was told.
#[derive(Default)]
struct Outcomes {
    acknowledged: Vec<(u64, Vec<u8>)>,
    deposed: usize,
}

/// Takes the lease whenever it can, and pauses at random while it holds it.
async fn contend(database: Database, keys: Keys, seed: u8) -> Result<Outcomes, Error> {
    let (mut outcomes, mut random) = (Outcomes::default(), u64::from(seed));
    while outcomes.acknowledged.len() < 200 {
        let head = database.exists().await?.ok_or(Error::NotInitialised)?;
        let Some(mut lease) = database.acquire(&head, "any", &keys).await? else {
            continue;
        };
        for _ in 0..20 {
            random = random
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1);
            for _ in 0..(random >> 61).saturating_sub(4) {
                database.roster().await?;
            }
            let payload = [&[seed][..], &random.to_be_bytes()].concat();
            match lease.append(&payload, b"").await {
                Ok(position) => outcomes.acknowledged.push((position.step, payload)),
                Err(Error::Deposed) => {
                    outcomes.deposed += 1;
                    break;
                }
                Err(error) => return Err(error),
            }
        }
    }
    Ok(outcomes)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn the_log_is_exactly_what_contenders_were_acknowledged() -> Outcome {
    let it = Fixture::new().await?;
    // Our sessions must not depend on the server's defaults.
    it.server
        .set("default_transaction_isolation", "serializable")?;
    let mut contenders = Vec::new();
    for seed in 1..=3 {
        let database = connect(&it.server.url(DATABASE))?;
        contenders.push(tokio::spawn(contend(database, it.keys.clone(), seed)));
    }
    let (mut acknowledged, mut deposed) = (BTreeMap::new(), 0);
    for contender in contenders {
        let outcomes = contender.await??;
        deposed += outcomes.deposed;
        for (step, payload) in outcomes.acknowledged {
            assert_eq!(
                acknowledged.insert(step, payload),
                None,
                "step {step} was given twice"
            );
        }
    }
    assert!(deposed > 0);
    let log: BTreeMap<u64, Vec<u8>> = (1..).zip(it.payloads(it.start).await?).collect();
    assert_eq!(log, acknowledged);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn a_runtime_without_io_can_connect_and_append() -> Outcome {
    let it = Fixture::new().await?;
    let (database, keys) = (connect(&it.server.url(DATABASE))?, it.keys.clone());
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .build()?;
    let commit_thread = tokio::task::spawn_blocking(move || {
        runtime.block_on(async {
            let head = database.exists().await?.ok_or(Error::NotInitialised)?;
            let mut lease = database
                .acquire(&head, "a", &keys)
                .await?
                .ok_or(Error::Deposed)?;
            lease.append(b"one", b"").await
        })
    });
    assert_eq!(commit_thread.await??.step, 1);
    Ok(())
}
