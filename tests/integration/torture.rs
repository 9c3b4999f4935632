//! Five nodes under load lose six processes at random moments, and nothing that they acknowledged.
//! A cluster goes through faults under load. `scripts/torture` does more.

use std::path::PathBuf;

use interlock_torture::cluster::deployment::Reads;
use interlock_torture::cluster::procedures::Procedure;
use interlock_torture::cluster::schedule::KINDS;
use interlock_torture::cluster::{self, exceeded_limits, writers};
use tokio::sync::Mutex;

const SEED: u64 = 20;
/// A local read is stale only if it overtakes replication, which may not happen in one round.
const STALE_READ_ROUNDS: usize = 10;

/// A cluster under load can keep two cores busy, so several at once would miss their deadlines.
pub(crate) static ONE_CLUSTER: Mutex<()> = Mutex::const_new(());

/// Runs a cluster through so many faults, and panics unless `is_expected` accepts the violations.
async fn torture_cluster(
    faults: usize,
    procedures: &'static [Procedure],
    reads: Reads,
    is_expected: impl FnOnce(&[String]) -> bool,
) {
    let _turn = ONE_CLUSTER.lock().await;
    let dir = tempfile::tempdir().expect("a temporary directory");
    let round = cluster::Round {
        seed: SEED,
        faults,
        procedures,
        reads,
        program: PathBuf::from(env!("CARGO_BIN_EXE_interlock")),
        peers: crate::released::releases::NEWEST_RELEASE.program(),
        upgrade_from: None,
        dir: dir.path().to_owned(),
    };
    let (figures, wrong) = round.run().await.expect("the cluster starts");
    println!(
        "{}\ntime limits exceeded: {:?}",
        figures.table(),
        exceeded_limits(&figures)
    );
    if !is_expected(&wrong) {
        let _ = dir.keep();
        panic!("{}", round.report(&wrong));
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn the_checks_find_stale_local_reads() {
    for round in 1..=STALE_READ_ROUNDS {
        let mut is_found = false;
        torture_cluster(1, &[], Reads::Local, |wrong| {
            is_found = wrong.iter().any(|it| it.contains(writers::STALE));
            is_found || (wrong.is_empty() && round < STALE_READ_ROUNDS)
        })
        .await;
        if is_found {
            break;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn a_cluster_keeps_its_guarantees_through_every_procedure() {
    torture_cluster(
        2,
        &Procedure::ALL,
        Reads::Linearizable,
        <[String]>::is_empty,
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
async fn a_cluster_keeps_its_guarantees_through_every_kind_of_fault() {
    torture_cluster(KINDS, &[], Reads::Linearizable, <[String]>::is_empty).await;
}

mod ci {
    use std::path::PathBuf;

    use interlock_torture::faults::Fault;
    use interlock_torture::figures::Figure;
    use interlock_torture::round::{Round, run};

    use super::SEED;

    const KILLS: usize = 6;
    /// A kill, a database failover, a freeze, a rolling restart and an isolated leader.
    const CLUSTER_FAULTS: usize = 5;

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn killed_nodes_lose_nothing_and_end_equal() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let round = Round {
            seed: SEED,
            callers: 3,
            faults: vec![Fault::Kill; KILLS],
            program: PathBuf::from(env!("CARGO_BIN_EXE_interlock")),
            upgrade_from: None,
            dir: dir.path().to_owned(),
        };
        let (figures, wrong) = run(&round).await.expect("the consortium can be founded");
        if !wrong.is_empty() {
            let _ = dir.keep();
            panic!("{}", round.report(&wrong));
        }
        let counted = figures.table();
        assert!(
            figures.of(Figure::AttemptsUnanswered) > 0,
            "nobody waited for an answer:\n{counted}"
        );
        assert!(
            figures.of(Figure::WritesAfterRetries) > 0,
            "no write was tried again:\n{counted}"
        );
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test full`"]
    async fn a_cluster_keeps_its_guarantees_through_the_main_faults() {
        super::torture_cluster(
            CLUSTER_FAULTS,
            &[],
            super::Reads::Linearizable,
            <[String]>::is_empty,
        )
        .await;
    }
}
