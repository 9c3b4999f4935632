//! What a notice says about overdue loans and their repayment.

use super::{Lender, WHO};

const UNPAID: &[&str] = &["has not reported it as repaid", "尚未报送还清记录"];
const UNKNOWN: &[&str] = &["does not show whether", "未载明"];
const ADVICE: &[&str] = &["Repaying helps", "还款有助于"];

#[tokio::test]
async fn a_loan_is_stated_once_with_its_days_overdue_and_its_repayment() {
    let mut acme = Lender::start(3).await;
    let documents = format!("{WHO} --passport USA910239248");
    acme.overdue(&documents, "2089-12-20", "");
    acme.overdue(&documents, "2089-10-19", "--backfill");
    acme.rotate("01-02", "01-03").await;
    acme.overdue(&documents, "2090-01-02", "--rule-version v2");
    acme.on("01-04").await;
    let days: &[&str] = &[
        "On 2090-01-02, a loan from acme was 95 days overdue",
        "截至 2090-01-02，acme的借款已逾期 95 天。",
    ];
    acme.notice(&[days, UNPAID].concat(), &["2089-12-20 起"]);
    let text = acme.run(&format!("explain {documents} --borrower --lang en"))["text"].to_string();
    assert_eq!(text.matches("days overdue").count(), 1, "{text}");

    acme.run(&format!(
        "loan report L-1 {documents} --as-of 2090-01-04T00:00:00Z --status SETTLED"
    ));
    acme.on("01-05").await;
    let repaid: &[&str] = &[
        "on 2090-01-04 that the overdue amount had been repaid",
        "已归还",
    ];
    acme.notice(&[days, repaid].concat(), &[UNPAID, UNKNOWN].concat());
}

#[tokio::test]
async fn only_the_loan_that_was_reported_as_repaid_is_called_repaid() {
    let acme = Lender::start(3).await;
    let [repaid, ended, wrong] = [("LOW", "L-1"), ("HIGH", "L-2"), ("CRITICAL", "L-3")]
        .map(|(severity, case)| acme.flag("OVERDUE", severity, case));
    for loan in ["L-4", "L-5"] {
        acme.run(&format!(
            "loan report {loan} {WHO} --as-of 2089-12-31T00:00:00Z --status OVERDUE \
             --days-overdue 35 --applied-measure LOCK"
        ));
    }
    acme.on("01-02").await;
    for (flag, cause) in [
        (repaid, "REPAID"),
        (ended, "EXPIRED_EARLY"),
        (wrong, "ERROR"),
    ] {
        acme.run(&format!("flag withdraw {flag} --cause {cause}"));
    }
    acme.on("01-03").await;
    let says = [
        "1 to 29 days overdue. The lender reported on 2090-01-02",
        "35 days overdue. The lender has not",
        "60 to 89 days overdue. This is a past record",
        "逾期 60 至 89 天。此为往期记录",
    ];
    acme.notice(&says, &["at least 90"]);
    let text = acme.run(&format!("explain {WHO} --borrower --lang en"))["text"].to_string();
    assert_eq!(text.matches("was 35 days").count(), 2, "{text}");
}

#[tokio::test]
async fn a_later_report_hides_neither_worse_arrears_nor_another_loan() {
    let acme = Lender::start(3).await;
    acme.flag("OVERDUE", "CRITICAL", "L-1");
    let sold = acme.flag("OVERDUE", "LOW", "L-2");
    acme.on("01-02").await;
    acme.run(&format!("flag withdraw {sold} --cause EXPIRED_EARLY"));
    acme.flag("OVERDUE", "MEDIUM", "L-1");
    acme.on("01-03").await;
    let says = [
        "On 2090-01-02, a loan from acme was 30 to 59 days overdue",
        "for 2090-01-01, classed it as at least 90 days",
        "此前曾按逾期 90 天及以上报送",
        "1 to 29 days overdue. This is a past record",
    ];
    acme.notice(&says, &[]);
}

#[tokio::test]
async fn own_loans_have_exact_days_unless_a_write_off_states_none() {
    let acme = Lender::start(3).await;
    acme.overdue(WHO, "2089-12-20", "");
    acme.on("01-02").await;
    for report in [
        "L-1 --status OVERDUE --days-overdue 40",
        "L-2 --status WRITTEN_OFF",
    ] {
        acme.run(&format!(
            "loan report {report} {WHO} --as-of 2090-01-01T00:00:00Z --applied-measure LOCK"
        ));
    }
    acme.on("01-03").await;
    let says = [
        "On 2090-01-01, a loan from acme was 40 days overdue",
        "On 2089-12-20, it had been 95 days overdue",
        "此前曾逾期 95 天",
        "at least 90 days overdue, or had been written off",
    ];
    acme.notice(&says, &["was 0 days"]);
}

#[tokio::test]
async fn a_report_that_was_withdrawn_as_an_error_is_not_called_confirmed() {
    let acme = Lender::start(3).await;
    let flag = acme.flag("OVERDUE", "HIGH", "L-1");
    acme.run(&format!("dispute open {flag}"));
    acme.run(&format!("dispute resolve {flag} --outcome REJECTED"));
    acme.run(&format!("flag withdraw {flag} --cause ERROR"));
    acme.on("01-02").await;
    acme.notice(
        &["has withdrawn that report", "该记录已撤回"],
        &["confirmed the", "记录无误"],
    );
}

#[tokio::test]
async fn a_possible_victim_is_not_advised_to_repay() {
    let acme = Lender::with_loan_in_feed("L-2").await;
    let flag = acme.flag("OVERDUE", "CRITICAL", "L-1");
    for (day, command, is_advised) in [
        ("01-02", format!("flag protect {WHO}"), false),
        ("01-03", format!("flag protect --end {WHO}"), true),
        (
            "01-04",
            format!("dispute open {flag} --ground NOT_MINE"),
            false,
        ),
        (
            "01-05",
            format!("dispute resolve {flag} --outcome REJECTED"),
            true,
        ),
        (
            "01-06",
            format!("activity dispute {WHO} --ground NOT_MINE"),
            false,
        ),
    ] {
        acme.run(&command);
        acme.on(day).await;
        let (says, omits) = ADVICE.split_at(if is_advised { ADVICE.len() } else { 0 });
        acme.notice(says, omits);
    }
}

#[tokio::test]
async fn a_victim_is_told_to_dispute_a_loan_that_is_older_than_every_rule() {
    let acme = Lender::with_loan_in_feed("L-1").await;
    acme.on("02-10").await;
    let protected = acme.attempt(&format!("flag protect {WHO}"));
    assert!(
        protected.stderr.contains("loans in this name: 1"),
        "{protected:?}"
    );
}
