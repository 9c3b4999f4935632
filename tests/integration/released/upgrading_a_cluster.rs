//! A cluster of the released program is upgraded one node at a time while callers write, read and follow.

mod ci {
    use std::path::PathBuf;

    use interlock_torture::cluster::Round;
    use interlock_torture::cluster::deployment::Reads;
    use interlock_torture::figures::Figure;

    use crate::node::program;
    use crate::released::releases::RELEASE_2D1D4D7F;

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and HAProxy: runs in `scripts/test ci`"]
    async fn no_call_fails_and_nothing_is_lost() {
        let Some(released) = RELEASE_2D1D4D7F.program() else { return };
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
}
