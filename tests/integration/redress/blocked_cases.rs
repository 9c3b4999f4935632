//! A case that has lost a dispute flags its borrower again only through a person with a new notice.

use interlock_wire::v1::{self, DiagnosticCode};
use serde_json::Value;

use super::{Lender, WHO};
use crate::support::approvals::{approval, pending, staff};

const OTHER: &str = "--id-number 999999199001010120";
const ID: &str = "11010519491231002X";

impl Lender {
    /// Opens a dispute on the second day, and upholds it on the third.
    async fn concede(&self, flag: &str, ground: &str) {
        self.on("01-02").await;
        self.run(&format!("dispute open {flag} --ground {ground}"));
        self.on("01-03").await;
        self.run(&format!("dispute resolve {flag} --outcome UPHELD"));
        self.on("01-04").await;
    }

    /// Raises a flag as a job does, and returns the code of its first warning.
    fn job_raises(&self, who: &str, options: &str) -> Value {
        let command = format!("flag raise {who} --confidence 100 --notice-ref N-9 {options}");
        self.attempt(&command).json["outcomes"][0]["why_diagnostic"]["code"].clone()
    }

    /// Reports a loan as of the start of a day, and returns its outcome.
    fn reports(&self, loan: &str, day: &str, state: &str) -> Value {
        let command = format!("loan report {loan} {WHO} --as-of 2090-{day}T00:00:00Z {state}");
        self.attempt(&command).json
    }

    fn announced(&self) -> Value {
        self.decision()["consortium"]["announced"].clone()
    }
}

fn fraud_case(notice: &str) -> v1::RaiseFlagsRequest {
    let identifier = v1::RawIdentifier {
        id_type: v1::IdType::IdNumber.into(),
        value: ID.to_owned(),
    };
    let flag = v1::FlagDraft {
        subject: Some(v1::Subject {
            by: Some(v1::subject::By::Identifier(identifier)),
        }),
        reason: v1::Reason::FraudSuspected.into(),
        severity: v1::Severity::Critical.into(),
        confidence: 100,
        applied_measure: Some(v1::Measure::Lock.into()),
        case_ref: "F-1".to_owned(),
        notice_ref: notice.to_owned(),
        ..Default::default()
    };
    v1::RaiseFlagsRequest {
        flags: vec![flag],
        ..Default::default()
    }
}

const FRAUD: &str = "--reason FRAUD_SUSPECTED --severity CRITICAL --applied-measure LOCK";
const ARREARS: &str = "--status OVERDUE --days-overdue 99 --applied-measure LOCK";

#[tokio::test]
async fn a_repeated_fraud_case_spares_only_the_borrower_who_won() {
    let acme = Lender::start(3).await;
    let flag = acme.flag("FRAUD_SUSPECTED", "CRITICAL", "F-1");
    acme.concede(&flag, "NOT_MINE").await;

    let repeat = format!("{FRAUD} --case-ref F-1");
    assert_eq!(acme.job_raises(WHO, &repeat), "CASE_BLOCKED");
    let other_reason = repeat.replace("FRAUD_SUSPECTED", "ABNORMAL_OPERATION");
    assert_eq!(acme.job_raises(WHO, &other_reason), "CASE_BLOCKED");
    assert_eq!(acme.announced(), "NONE");
    assert_eq!(acme.job_raises(OTHER, &repeat), Value::Null);
    let echo = format!("{repeat} --derived-from {flag}");
    assert_eq!(acme.job_raises(WHO, &echo), "CASE_BLOCKED");

    // The first flag's notice was N-1.
    let node = &acme.0.nodes[0];
    let li = staff(node, "li", "flag");
    let old_notice = li.call(&fraud_case("n 1")).await.expect("it is answered");
    assert!(old_notice.statements[0].is_empty());
    let why = old_notice.outcomes[0].why_diagnostic.as_ref();
    assert_eq!(
        why.map(v1::Diagnostic::code),
        Some(DiagnosticCode::CaseBlocked)
    );

    let request = approval(pending(li.call(&fraud_case("N-2")).await));
    let approved = staff(node, "wang", "review").call(&request).await;
    approved.expect("it is approved");
    acme.on("01-05").await;
    assert_ne!(acme.announced(), "NONE");
    assert_eq!(acme.job_raises(WHO, &repeat), Value::Null);
}

#[tokio::test]
async fn a_case_stays_blocked_after_a_lapse_and_without_a_number() {
    let acme = Lender::start(3).await;
    let raised = acme.run(&format!("flag raise {WHO} --confidence 100 {FRAUD}"));
    acme.on("01-02").await;
    let flag = raised["statements"][0].as_str().expect("an id");
    acme.run(&format!("dispute open {flag} --ground NOT_MINE"));
    acme.on("01-24").await;

    assert_eq!(acme.job_raises(WHO, FRAUD), "CASE_BLOCKED");
    assert_eq!(acme.announced(), "NONE");
}

#[tokio::test]
async fn a_case_cannot_return_under_a_reason_that_has_expired_but_can_mark_a_victim() {
    let acme = Lender::start(3).await;
    let earlier = FRAUD.replace("FRAUD_SUSPECTED", "ABNORMAL_OPERATION") + " --case-ref F-1";
    let brief = format!("{earlier} --until 2090-01-03T00:00:00Z");
    assert_eq!(acme.job_raises(WHO, &brief), Value::Null);
    let flag = acme.flag("FRAUD_SUSPECTED", "CRITICAL", "F-1");
    acme.concede(&flag, "NOT_MINE").await;

    assert_eq!(acme.job_raises(WHO, &earlier), "CASE_BLOCKED");
    let marker = "--reason IDENTITY_THEFT_VICTIM --severity LOW --applied-measure REVIEW";
    let marker = format!("{marker} --case-ref F-1");
    assert_eq!(acme.job_raises(WHO, &marker), Value::Null);
}

#[tokio::test]
async fn a_small_flag_under_its_number_does_not_unblock_a_loan() {
    let acme = Lender::start(3).await;
    let flag = acme.overdue(WHO, "2090-01-01", "");
    acme.concede(&flag, "NOT_MINE").await;

    let small = "--reason OVERDUE --severity LOW --applied-measure NONE --case-ref L-1";
    for who in [WHO, "--passport USA910239248"] {
        assert_eq!(acme.job_raises(who, small), "CASE_BLOCKED");
    }
    acme.on("01-05").await;
    assert_eq!(
        acme.reports("L-1", "01-05", ARREARS)["result"],
        "NOT_IN_EFFECT"
    );
    assert_eq!(acme.announced(), "NONE");
}

#[tokio::test]
async fn a_loan_stays_blocked_under_a_new_number() {
    let acme = Lender::start(3).await;
    let flag = acme.overdue(WHO, "2090-01-01", "");
    acme.concede(&flag, "NOT_MINE").await;

    let sold = acme.reports("L-1", "01-04", "--status SOLD --buyer acme");
    assert!(
        sold.to_string().contains("LOAN_SOLD_AFTER_DISPUTE"),
        "{sold}"
    );
    acme.on("01-05").await;
    assert_eq!(
        acme.reports("L-2", "01-05", ARREARS)["result"],
        "NOT_IN_EFFECT"
    );
    assert_eq!(acme.announced(), "NONE");

    // A loan that begins to be reported months later is another one.
    acme.on("04-01").await;
    assert_eq!(acme.reports("L-3", "04-01", ARREARS)["result"], "APPLIED");
}

#[tokio::test]
async fn a_new_number_is_blocked_if_it_comes_with_the_sale_or_before_it() {
    for is_one_list in [true, false] {
        let acme = Lender::start(3).await;
        let flag = acme.overdue(WHO, "2090-01-01", "");
        acme.concede(&flag, "NOT_MINE").await;

        if is_one_list {
            let path = acme.0.path("list.csv");
            let titles = "loan,id_number,status,days_overdue,notice_ref,buyer";
            let table = format!("{titles}\nL-2,{ID},OVERDUE,98,N-1,\nL-1,{ID},SOLD,,,acme\n");
            std::fs::write(&path, table).expect("the directory is writable");
            let options = "--as-of 2090-01-04T00:00:00Z --applied-measure LOCK --yes";
            let imported = acme.run(&format!("loan import {} {options}", path.display()));
            assert_eq!(imported["blocked"], 1, "{imported}");
        } else {
            assert_eq!(acme.reports("L-2", "01-04", ARREARS)["result"], "APPLIED");
            acme.reports("L-1", "01-04", "--status SOLD --buyer acme");
        }
        acme.on("01-05").await;
        assert_eq!(acme.announced(), "NONE", "one list: {is_one_list}");
    }
}

#[tokio::test]
async fn a_list_whose_only_loans_without_effect_are_blocked_is_a_success() {
    let acme = Lender::start(3).await;
    let flag = acme.overdue(WHO, "2090-01-01", "");
    acme.concede(&flag, "NOT_MINE").await;

    let path = acme.0.path("list.csv");
    let table = format!("loan,id_number,days_overdue,notice_ref\nL-1,{ID},98,N-1\n");
    std::fs::write(&path, table).expect("the directory is writable");
    let options = "--as-of 2090-01-04T00:00:00Z --applied-measure LOCK --yes";
    let imported = acme.run(&format!("loan import {} {options}", path.display()));
    assert_eq!(imported["blocked"], 1, "{imported}");
}
