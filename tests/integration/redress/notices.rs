//! Notices that a borrower can act on.

use super::{Lender, SAMPLE, WHO};
use crate::governed::word;

const INVITATION: &[&str] = &["How to dispute", "如何提出异议"];

#[tokio::test]
async fn dates_do_not_move_with_monthly_reports_a_restart_or_a_rotation() {
    for rules in [2, 3] {
        let mut acme = Lender::start(rules).await;
        acme.flag("OVERDUE", "CRITICAL", "L-1");
        acme.rotate("01-10", "01-11").await;
        for day in ["02-01", "03-01", "04-01"] {
            acme.on(day).await;
            acme.flag("OVERDUE", "CRITICAL", "L-1");
        }
        acme.on("04-02").await;
        let says = [
            "since 2090-01-01: your credit limit",
            "first observed on 2090-01-01",
            "最近报送日 2090-04-01",
            "changes on 2090-05-16",
            "From then on, we ask you for more proof",
            "Repaying helps",
        ];
        acme.notice(&says, &[]);

        acme.run(&format!("cure {WHO} --kind REPAID --case-ref L-1"));
        acme.on("05-01").await;
        acme.notice(&["since 2090-04-02: no restriction"], &["dispute", "Repaying"]);
        acme.flag("OVERDUE", "HIGH", "L-1");
        acme.on("05-02").await;
        acme.notice(&["since 2090-05-01", "first observed on 2090-05-01"], &[]);
    }
}

#[tokio::test]
async fn repayment_is_recommended_only_where_it_helps() {
    let without_cure = SAMPLE.replace("[cure.REPAID]", "[cure.OTHER]");
    for (policy, second) in [(SAMPLE, "FRAUD_SUSPECTED"), (&without_cure, "OVERDUE")] {
        let acme = Lender::with_policy(3, policy).await;
        acme.flag("OVERDUE", "CRITICAL", "L-1");
        acme.flag(second, "CRITICAL", "L-2");
        acme.on("01-02").await;
        acme.notice(&["a payment is late"], &["Repaying"]);
    }
}

#[tokio::test]
async fn a_notice_follows_a_dispute_and_invites_one_only_where_it_would_open() {
    let acme = Lender::start(3).await;
    acme.notice(&["no restriction"], INVITATION);
    let flag = acme.flag("OVERDUE", "CRITICAL", "L-1");
    acme.on("01-02").await;
    acme.notice(INVITATION, &[]);
    acme.run(&format!("dispute open {flag}"));
    acme.on("01-03").await;
    acme.notice(
        &["L-1", "due by 2090-01-22", "may change the measure", "您的异议已受理"],
        INVITATION,
    );
    acme.run(&format!("dispute resolve {flag} --outcome REJECTED"));
    acme.on("01-04").await;
    acme.notice(&["rejected on 2090-01-03", "again before 2090-04-03"], INVITATION);
    let other = acme.flag("OVERDUE", "HIGH", "L-2");
    acme.on("01-05").await;
    acme.notice(&["that you have not yet disputed"], &[]);
    acme.run(&format!("dispute open {other}"));
    acme.run(&format!("dispute resolve {other} --outcome UPHELD"));
    acme.on("04-04").await;
    acme.notice(&["How to dispute:", "upheld on 2090-01-05"], &["again before"]);
    acme.run(&format!("dispute open {flag}"));
    acme.on("04-25").await;
    acme.notice(&["no restriction", "not answered by 2090-04-24"], INVITATION);
    acme.run(&format!(
        "override {WHO} --measure LOCK --until 2090-06-01T00:00:00Z --by li --why review"
    ));
    acme.on("04-26").await;
    acme.notice(
        &["since 2090-04-25", "暂时无法为您提供借款服务", "ends on 2090-06-01"],
        INVITATION,
    );
}

#[tokio::test]
async fn under_policy_1_a_lender_invites_no_dispute_of_its_own_flag() {
    let acme = Lender::start(1).await;
    acme.flag("OVERDUE", "HIGH", "L-1");
    acme.on("01-02").await;
    acme.notice(&["a payment is late"], INVITATION);
}

#[tokio::test]
async fn the_contact_comes_from_the_configuration_or_a_rules_3_charter() {
    let mut acme = Lender::start(2).await;
    acme.flag("OVERDUE", "HIGH", "L-1");
    let (contact, out) = ("--borrower-contact=acme=help@acme.example", acme.0.path("refused.toml"));
    acme.refuses(&format!("charter propose {contact} --out {}", word(&out)), "needs rules = 3");
    acme.amend("01-02", &[contact, "--rules", "3"]).await;
    acme.notice(&["reported by acme, help@acme.example", "Contact: acme, help@"], &[]);
    acme.restart("01-03", "charter = ", "borrower_contact = \"care@acme.example\"\ncharter = ")
        .await;
    acme.notice(&["Contact: acme, care@"], &["help@"]);
}
