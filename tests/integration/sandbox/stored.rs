//! A sandbox that the last release created opens with its data.

mod ci {
    use interlock_test_support::program::command;

    use crate::released::releases::NEWEST_RELEASE;
    use crate::sandbox::Sandbox;
    use crate::sandbox::outcomes::{DEFAULT, call, wait_for_measure};
    use crate::support::commands::CONSENT;
    use crate::support::process::reserve_address;

    const PERSON: &str = "--id-number 999999199001010147";

    #[tokio::test]
    #[ignore = "needs the released program"]
    async fn it_opens_with_or_without_a_counter() {
        let Some(released) = NEWEST_RELEASE.program() else {
            return;
        };
        for (option, has_counter) in [("--production", true), ("--country=CN", false)] {
            let directory = tempfile::tempdir().expect("a temporary directory");
            let home = format!("--dir={}", directory.path().display());
            let words = [option, &home, "--listen", &reserve_address(), "-o", "json"];
            let old = Sandbox::start_with(command(&released), &words).await;
            let report = format!("loan report L-1 {PERSON}");
            let default = format!("{report} --as-of 1h {DEFAULT} --notice-ref N-1");
            call(&old.facts(), &default).expect("it is reported");
            old.end().await;

            let new = Sandbox::start(&[&home, "-o", "json"]).await;
            let facts = &new.facts();
            wait_for_measure(facts, "--id-number 999999199001010016", "LOCK").await;
            wait_for_measure(facts, PERSON, "REDUCE_LIMIT").await;
            call(facts, &format!("{report} --as-of 1m --status SETTLED")).expect("it is repaid");
            wait_for_measure(facts, PERSON, "NONE").await;

            let check = call(
                facts,
                &format!("activity check {PERSON} --case-ref A-1 {CONSENT}"),
            );
            assert_eq!(check.is_ok(), has_counter, "{check:?}");
            assert_eq!(new.process.log().contains("a new directory"), !has_counter);
        }
    }
}
