//! Five nodes under load lose twenty processes at random moments, and nothing that they acknowledged.
//! `scripts/torture` does more.

use std::path::PathBuf;

use interlock_torture::faults::Fault;
use interlock_torture::figures::Figure;
use interlock_torture::round::{Round, run};

const KILLS: usize = 20;
const SEED: u64 = 20;

#[tokio::test(flavor = "multi_thread")]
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
    assert!(figures.of(Figure::AttemptsUnanswered) > 0, "nobody waited for an answer:\n{counted}");
    assert!(figures.of(Figure::WritesAfterRetries) > 0, "no write was tried again:\n{counted}");
}
