//! What a loan report says about the loan's entry at the counter, and about its upheld disputes.

use interlock_node::system::clock::now;
use interlock_wire::v1::Outcome;

use super::{Backing, Rig, about, all_sent, found, open_disputes, report, resolve};
use crate::importing::{day, person};

#[tokio::test(flavor = "multi_thread")]
async fn only_the_first_report_of_an_unshared_running_loan_warns() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    assert!(report(acme, 1, "CURRENT")["why"].is_null());
    about(acme, 8, "activity record --kind GRANTED --case-ref L-8");
    all_sent(acme).await;
    for (who, state, warns) in [
        (1, "CURRENT", false),
        (2, "CURRENT --dry-run", true),
        (2, "CURRENT", true),
        (2, "CURRENT", false),
        (3, "SETTLED", false),
        (4, "CURRENT --backfill", false),
        (4, "OVERDUE --days-overdue 3 --applied-measure LOCK", true),
        (8, "CURRENT", false),
    ] {
        let outcome =
            about(acme, who, &format!("loan report L-{who} --as-of {} --status {state}", now()));
        assert_eq!(outcome["result"], "APPLIED");
        let code = outcome["why_diagnostic"]["code"].as_str();
        assert_eq!(code, warns.then_some("LOAN_NOT_SHARED"), "{who} {state}: {outcome}");
    }

    let file = acme.path("loans.csv");
    let rows = [5, 6, 7].map(|who| format!("L-{who},{},CURRENT\n", person(who))).concat();
    std::fs::write(&file, format!("loan,id_number,status\n{rows}")).expect("it is writable");
    for (age, warnings) in [(3, 1), (2, 0)] {
        let command = format!("loan import {} --as-of {}", file.display(), day(age));
        let summary = acme.ask(&command).success().to_string();
        assert_eq!(summary.matches("--record-activity").count(), warnings, "{summary}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_arrears_need_new_facts_unless_the_entry_was_disputed_as_repaid() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    for (who, ground, result) in [(1, "REPAID", "APPLIED"), (2, "NOT_MINE", "NOT_IN_EFFECT")] {
        report(acme, who, "CURRENT");
        about(rig.node(1), who, &format!("activity dispute --ground {ground}"));
        let entry = open_disputes(acme).await.remove(0).flag;
        resolve(acme, &entry, Outcome::Upheld).await.expect("it is answered");
        report(acme, who, "CURRENT");
        let loan = format!("L-{who} --id-number {} --as-of {}", person(who), now());
        let outcome = acme
            .ask(&format!("loan report {loan} --status WRITTEN_OFF --applied-measure LOCK"))
            .json;
        assert_eq!(outcome["result"], result, "{outcome}");
        assert_eq!(outcome.to_string().contains("--new-facts"), ground == "NOT_MINE");
    }
}
