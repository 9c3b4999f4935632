//! A consortium of the released program is upgraded node by node while callers write, look borrowers up and
//! follow decisions.

use std::path::PathBuf;

use interlock_torture::figures::Figure;
use interlock_torture::round::{Round, run};

use super::releases::{Release, test_each_release};
use crate::support::node::program;

test_each_release!(programs: members_upgrade_one_by_one_and_nothing_is_lost);

async fn members_upgrade_one_by_one_and_nothing_is_lost(release: &Release) {
    let Some(released) = release.program() else {
        return;
    };
    let dir = tempfile::tempdir().expect("a directory of our own");
    let round = Round {
        seed: 1,
        callers: 1,
        faults: Vec::new(),
        program: PathBuf::from(program().get_program()),
        upgrade_from: Some(released),
        dir: dir.path().to_owned(),
    };
    let (figures, wrong) = run(&round).await.expect("the released program founds it");
    if !wrong.is_empty() {
        let _ = dir.keep();
        panic!("{}", round.report(&wrong));
    }
    let counted = figures.table();
    for figure in [
        Figure::WritesAfterRetries,
        Figure::LookUps,
        Figure::ComparedMeanwhile,
    ] {
        assert!(figures.of(figure) > 0, "nothing to see:\n{counted}");
    }
    assert_eq!(figures.of(Figure::WentBack), 1, "{counted}");
}
