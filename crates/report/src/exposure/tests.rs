//! The order and the cut of the list, and the page's wording, from responses that are made up.

use interlock_client::Language;
use interlock_client::v1::{self, LoanStatus, Measure};

use super::{ExposureReport, FirstLoans};

fn loan(number: &str, status: LoanStatus, balance: &str) -> v1::ExposedLoan {
    v1::ExposedLoan {
        loan: number.to_owned(),
        status: status.into(),
        on_time: status == LoanStatus::Current,
        balance: balance.to_owned(),
        ..Default::default()
    }
}

/// A report in which these loans are the whole book, and are all locked.
fn report(loans: Vec<v1::ExposedLoan>, balance: &str) -> ExposureReport {
    let total = Some(v1::ExposureTotal {
        loans: loans.len() as u64,
        borrowers: 1,
        balance: balance.to_owned(),
        without_balance: loans.iter().filter(|it| it.balance.is_empty()).count() as u64,
        ..Default::default()
    });
    let totals = v1::ExposureTotals {
        book: total.clone(),
        listed: total.clone(),
        measures: vec![v1::MeasureExposure {
            measure: Measure::Lock.into(),
            total,
        }],
        ..Default::default()
    };
    let source = v1::ReportSource {
        time_zone: "UTC".to_owned(),
        as_of: Some(std::time::UNIX_EPOCH.into()),
        readiness: Some(v1::Readiness::default()),
        ..Default::default()
    };
    let mut first = FirstLoans::default();
    first.extend(loans);
    let source = source.try_into().expect("it is complete");
    ExposureReport::new(source, &v1::ExportExposureRequest::default(), totals, first)
}

#[test]
fn loans_that_pay_on_time_come_first_and_then_large_ones() {
    let expected = vec![
        loan("z", LoanStatus::Current, "100"),
        loan("a", LoanStatus::Current, "99.5"),
        loan("b", LoanStatus::Current, "99.50"),
        loan("zero", LoanStatus::Current, "0"),
        loan("", LoanStatus::Current, ""),
        loan("", LoanStatus::Current, ""),
        loan("late", LoanStatus::Overdue, "5000"),
        loan("lost", LoanStatus::WrittenOff, "9000"),
        v1::ExposedLoan {
            mild: true,
            ..loan("mild", LoanStatus::Current, "9999")
        },
    ];
    let reversed = expected.iter().rev().cloned().collect();
    assert_eq!(report(reversed, "").loans, expected);
}

#[test]
fn a_long_list_is_cut_and_says_how_many_unknown_balances_it_leaves_out() {
    let mut loans = vec![loan("unknown", LoanStatus::Current, "")];
    loans.extend((1..=1_200).map(|n| loan("L", LoanStatus::Current, &n.to_string())));
    let report = report(loans, "720600");
    assert_eq!(report.loans.len(), 1_000);
    assert_eq!(report.loans[999].balance, "201");
    let html = report.html(Language::English);
    assert!(html.contains("the first 1,000 of 1,201 loans"));
    assert!(html.contains("unknown, and may be large: 1."));
}

#[test]
fn a_page_without_balances_charts_loans_and_explains_a_milder_measure() {
    let eased = v1::ExposedLoan {
        decided: Measure::Freeze.into(),
        announced: Measure::Lock.into(),
        applied_because: v1::AppliedBecause::Exempted.into(),
        ..loan("<i>", LoanStatus::Current, "")
    };
    let html = report(vec![eased], "").html(Language::English);
    for expected in [
        "1 of our 1 running loan is at risk, with 1 borrower and no reported balance",
        "Number of loans at risk, by measure",
        "<rect width=\"100%\"",
        "Balance unknown",
        "By the policy: No new drawdown. Eased here only.",
        "Announced, not yet in force: Locked",
        "&#60;i&#62;",
    ] {
        assert!(html.contains(expected), "{expected}: {html}");
    }
    assert!(!html.contains("id=\"cut\""));
}

#[test]
fn outdated_loans_are_named_so_that_the_page_is_no_all_clear() {
    let mut report = report(vec![loan("L", LoanStatus::Current, "1")], "1");
    let page = |report: &ExposureReport| report.html(Language::English);
    assert!(!page(&report).contains("may be incomplete"));
    report.outdated.loans = 2;
    assert!(page(&report).contains("may be incomplete: 2 running loans have"));
}
