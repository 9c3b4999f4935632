//! What a loan report says about the loan's entry at the counter, and about its upheld disputes.

use interlock_node_transport::system::clock::now;
use interlock_wire::v1::{self, DiagnosticCode, Outcome};

use super::drawdowns::{ask, drawdown};
use super::rings::{DEVICE, WRITTEN_OFF, users};
use super::{Backing, Rig, about, all_sent, check, found, open_disputes, report, resolve};
use crate::importing::{day, person};
use crate::support::approvals::owner;

#[tokio::test(flavor = "multi_thread")]
async fn only_a_new_running_loan_must_say_whether_it_is_shared() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    assert!(report(acme, 1, "CURRENT")["why"].is_null());
    about(acme, 8, "activity record --kind GRANTED --case-ref L-8");
    all_sent(acme).await;
    let overdue = "OVERDUE --days-overdue 3 --applied-measure LOCK --notice-ref N-1";
    let unshared = Some("LOAN_NOT_SHARED");
    for (who, state, result, code) in [
        (1, "CURRENT", "APPLIED", None),
        (2, "CURRENT --dry-run", "REFUSED", unshared),
        (2, "CURRENT", "REFUSED", unshared),
        (2, "CURRENT --keep-private", "APPLIED", None),
        (2, "CURRENT", "APPLIED", None),
        (3, "SETTLED", "APPLIED", None),
        (4, "CURRENT --backfill", "APPLIED", None),
        (4, overdue, "APPLIED", unshared),
        (8, "CURRENT", "APPLIED", None),
    ] {
        let report = format!("loan report L-{who} --as-of {} --status {state}", now());
        let outcome = acme
            .ask(&format!("{report} --id-number {}", person(who)))
            .json;
        assert_eq!(outcome["result"], result, "{who} {state}");
        let found = outcome["why_diagnostic"]["code"].as_str();
        assert_eq!(found, code, "{who} {state}: {outcome}");
    }

    let file = acme.path("loans.csv");
    let rows = [5, 6, 7]
        .map(|who| format!("L-{who},{},CURRENT\n", person(who)))
        .concat();
    std::fs::write(&file, format!("loan,id_number,status\n{rows}")).expect("it is writable");
    for (age, option, exit) in [(4, "", 5), (3, " --keep-private", 0), (2, "", 0)] {
        let command = format!(
            "loan import {} --as-of {}{option}",
            file.display(),
            day(age)
        );
        let output = acme.ask(&command);
        assert_eq!(output.code, Some(exit), "{output:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_arrears_need_a_reinstatement_if_the_entry_was_disputed_as_not_mine() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    for (who, ground, result) in [(1, "REPAID", "APPLIED"), (2, "NOT_MINE", "NOT_IN_EFFECT")] {
        report(acme, who, "CURRENT");
        about(
            rig.node(1),
            who,
            &format!("activity dispute --ground {ground}"),
        );
        let entry = open_disputes(acme).await.remove(0).flag;
        resolve(acme, &entry, Outcome::Upheld)
            .await
            .expect("it is answered");
        report(acme, who, "CURRENT");
        let loan = format!("L-{who} --id-number {} --as-of {}", person(who), now());
        let outcome = acme
            .ask(&format!(
                "loan report {loan} --status WRITTEN_OFF --applied-measure LOCK --notice-ref N-1"
            ))
            .json;
        assert_eq!(outcome["result"], result, "{outcome}");
        assert_eq!(
            outcome
                .to_string()
                .contains("no arrears of this loan count"),
            ground == "NOT_MINE"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn conceding_a_dispute_warns_if_the_flags_stay() {
    const OVERDUE: &str = "OVERDUE --days-overdue 3 --applied-measure LOCK --notice-ref N-1";
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    for (who, state, ground, expected) in [
        (1, OVERDUE, "REPAID", Some(DiagnosticCode::LoanFlagsStay)),
        (2, "CURRENT", "REPAID", None),
        (3, OVERDUE, "NOT_MINE", Some(DiagnosticCode::LoanDisowned)),
    ] {
        report(acme, who, state);
        all_sent(acme).await;
        about(
            rig.node(1),
            who,
            &format!("activity dispute --ground {ground}"),
        );
        let entry = open_disputes(acme).await.remove(0).flag;
        let answer = v1::ResolveDisputeRequest {
            flag: entry.clone(),
            outcome: Outcome::Upheld.into(),
            ..Default::default()
        };
        let action = Some(v1::preview_action_request::Action::ResolveDispute(answer));
        let request = v1::PreviewActionRequest {
            action,
            ..Default::default()
        };
        let preview = owner(acme).call(&request).await.expect("it answers");
        let warning = preview.effect.expect("an effect").warnings.pop();
        assert_eq!(
            warning.and_then(|it| it.why_diagnostic),
            expected.map(Into::into),
            "{who}"
        );
        resolve(acme, &entry, Outcome::Upheld)
            .await
            .expect("it is answered");
    }

    // A close needs no right to withdraw flags. The remedy that it names removes the arrears.
    report(acme, 4, OVERDUE);
    let case = format!("--id-number {} --case-ref L-4", person(4));
    let closed = acme.ask(&format!("activity close {case} --cause DISPUTE_UPHELD"));
    assert!(closed.stderr.contains("REPORTED_IN_ERROR"), "{closed:?}");
    let arrears = async || {
        check(acme, 4, &[])
            .await
            .attributes
            .expect("attributes")
            .days_since_overdue
    };
    assert!(arrears().await.is_some());
    report(acme, 4, "REPORTED_IN_ERROR");
    assert_eq!(arrears().await, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loan_that_another_call_has_shared_sends_its_default() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = rig.node(0);
    for who in 1..=3 {
        check(acme, who, &DEVICE).await;
        let recorded = format!("activity record --kind GRANTED --case-ref L-{who}");
        about(acme, who, &recorded);
    }
    all_sent(acme).await;

    for who in 1..=3 {
        let reported = format!(
            "loan report L-{who} --as-of {} --status {WRITTEN_OFF}",
            now()
        );
        about(acme, who, &reported);
    }
    all_sent(acme).await;
    assert_eq!(users(acme).await, Some((3, 1, 3)));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_settled_loan_is_refused_before_the_counter_knows_of_that() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    report(rig.node(0), 1, "CURRENT");
    all_sent(rig.node(0)).await;

    rig.stop_counter().await;
    report(rig.node(0), 1, "SETTLED");
    let request = v1::CheckDrawdownRequest {
        allow_unknown_counts: true,
        ..drawdown(1, &[])
    };
    let answer = ask(rig.node(0), request).await;
    assert_eq!(answer.err().as_deref(), Some("NO_SUCH_ENTRY"));
}
