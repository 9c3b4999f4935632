//! A cluster of the released program is upgraded one node at a time while callers write, read and follow.

use std::path::PathBuf;

use interlock_torture::cluster::Round;
use interlock_torture::cluster::deployment::Reads;
use interlock_torture::figures::Figure;

use super::releases::{Release, test_each_release};
use crate::support::node::program;

test_each_release!(programs_since_0_2: no_call_fails_and_nothing_is_lost);

async fn no_call_fails_and_nothing_is_lost(release: &Release) {
    let Some(released) = release.program() else {
        return;
    };
    let _turn = crate::torture::ONE_CLUSTER.lock().await;
    let dir = tempfile::tempdir().expect("a temporary directory");
    let round = Round {
        seed: 1,
        faults: 0,
        procedures: &[],
        reads: Reads::Linearizable,
        program: PathBuf::from(program().get_program()),
        peers: None,
        upgrade_from: Some(released),
        dir: dir.path().to_owned(),
    };
    let (figures, wrong) = round.run().await.expect("the released cluster starts");
    if !wrong.is_empty() {
        let _ = dir.keep();
        panic!("{}", round.report(&wrong));
    }
    let counted = figures.table();
    println!("{counted}");
    assert_eq!(
        [Figure::Upgraded, Figure::WentBack].map(|it| figures.of(it)),
        [3, 1],
        "{counted}"
    );
    for figure in [Figure::RollingCalls, Figure::FactsCompared] {
        assert!(figures.of(figure) > 0, "there was no load:\n{counted}");
    }
}
