//! When a database of schema 1 is migrated.

mod ci {
    use interlock_wire::counter::{self, call_request::Operation};

    use super::super::{Caller, Dump, check, restart, until_recovering};
    use crate::counter::{Rig, found};

    async fn schema(rig: &Rig) -> u8 {
        rig.options.health().await.expect("the store works").schema
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and the released program"]
    async fn a_start_a_restored_dump_and_a_recovery_migrate_it() {
        let Some(mut rig) = Rig::with_schema_1(found(1)) else {
            return;
        };
        let acme = restart(&mut rig, None).await;
        assert_eq!(acme.call(check(1, 1)).await.copies, None);
        let sync = Operation::Sync(counter::Sync::default());
        assert!(acme.try_call(sync).await.is_err());
        let dump = Dump::of(&rig);

        rig.options.initialise().await.expect("the store works");
        assert_eq!(schema(&rig).await, 1, "`init` and `doctor` change nothing");

        rig.upgrade_counter().await;
        assert_eq!(schema(&rig).await, 2);
        let acme = Box::pin(Caller::connect(&rig, 0)).await;
        assert_eq!(acme.entries(1).await[0].created_at, 0);
        assert_eq!(acme.flags().await, (false, false));

        dump.restore(&rig);
        until_recovering(&acme).await;
        assert_eq!(schema(&rig).await, 2);

        rig.stop_counter().await;
        dump.restore(&rig);
        rig.options
            .initialise_after_loss()
            .await
            .expect("the store works");
        assert_eq!(schema(&rig).await, 2);
        let acme = restart(&mut rig, None).await;
        assert_eq!(
            acme.flags().await,
            (true, false),
            "only the operator knew of this loss"
        );
    }
}
