//! Instances and nodes of 0.6.0 and of this program share one database, which is migrated while they work.

mod ci {
    use std::cell::Cell;
    use std::path::Path;

    use crate::counter::losses::has_copied;
    use crate::counter::{
        Backing, Rig, all_sent, application, check, found, mark_switched, report, try_check,
    };
    use crate::eventually;
    use crate::released::releases::NEWEST_RELEASE;
    use crate::support::node::program;

    /// Both lenders check a new person, and one of them grants a loan.
    async fn add_person(rig: &Rig, people: &Cell<usize>) {
        let who = people.get();
        for (earlier, node) in (0..).zip(&rig.consortium.nodes) {
            let answer = check(node, who, &[]).await;
            let counts = answer.counts.map(|it| (it.lenders, it.loans));
            assert_eq!(counts, Some((earlier + 1, 0)), "person {who}");
            assert!(!answer.counts_recovering, "person {who}");
        }
        report(rig.node(who % 2), who, "CURRENT");
        people.set(who + 1);
    }

    /// Adds people until `change` is done, and then one for each lender.
    async fn under_load<T>(rig: &Rig, people: &Cell<usize>, change: impl Future<Output = T>) -> T {
        let is_done = Cell::new(false);
        let change = async {
            let result = change.await;
            is_done.set(true);
            result
        };
        let load = async {
            while !is_done.get() {
                add_person(rig, people).await;
            }
            for _ in &rig.consortium.nodes {
                add_person(rig, people).await;
            }
        };
        tokio::join!(Box::pin(change), Box::pin(load)).0
    }

    /// The first complete answer about each person must have both applications and the loan.
    async fn assert_all_counted(rig: &Rig, people: usize) {
        for node in &rig.consortium.nodes {
            all_sent(node).await;
        }
        for who in 0..people {
            for node in &rig.consortium.nodes {
                let answer = eventually("the answer is complete", async || {
                    match try_check(node, application(who, &format!("A-{who}"), &[])).await {
                        Ok(answer) if answer.complete => Ok(answer),
                        other => Err(format!("{other:?}")),
                    }
                })
                .await;
                let counts = answer.counts.map(|it| (it.lenders, it.loans));
                assert_eq!(counts, Some((2, 1)), "person {who} at {}", node.name);
            }
        }
    }

    /// Upgrades the instances in turn with the same `settings`. Bolt's node stays at 0.6.0.
    async fn upgrade_in_turn(settings: &str, first_schema: u8) {
        let Some(released) = NEWEST_RELEASE.program() else {
            return;
        };
        let current = Path::new(program().get_program()).to_owned();
        let mut rig = Rig::with_own_charter(found(2), Backing::Postgres);
        rig.consortium.nodes.iter().for_each(mark_switched);
        let first = rig.start_process(&released, 0, settings).await;
        let second = rig.start_process(&released, 1, settings).await;
        rig.consortium.nodes[0].start();
        rig.consortium.nodes[1].start_program(&released);
        rig.consortium.connected(2).await;

        let people = Cell::new(0);
        under_load(&rig, &people, async {}).await;
        assert_all_counted(&rig, people.get()).await;
        let health = rig.options.health().await.expect("the store works");
        assert_eq!(health.schema, first_schema);

        drop(first);
        let first = under_load(&rig, &people, rig.start_process(&current, 0, settings)).await;
        assert!(first.log().contains("history"), "it names the retired key");
        for node in &rig.consortium.nodes {
            has_copied(node).await;
        }
        assert_all_counted(&rig, people.get()).await;

        // An instance of 0.6.0 also starts on the migrated database.
        drop(second);
        let second = under_load(&rig, &people, rig.start_process(&released, 1, settings)).await;
        drop(first);
        under_load(&rig, &people, async {}).await;
        assert_all_counted(&rig, people.get()).await;

        // The nodes of both releases restore everything, also from before the migration.
        drop(second);
        rig.lose_database();
        rig.options
            .initialise_after_loss()
            .await
            .expect("the store works");
        rig.start_counter().await;
        assert_all_counted(&rig, people.get()).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and the released program"]
    async fn a_counter_without_history_becomes_recoverable() {
        Box::pin(upgrade_in_turn("history = false", 1)).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and the released program"]
    async fn a_counter_with_history_stays_recoverable() {
        Box::pin(upgrade_in_turn("history = true", 2)).await;
    }
}
