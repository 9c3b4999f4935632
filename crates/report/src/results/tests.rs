//! The report's figures and wording, from responses whose sums are known.

use interlock_client::v1::{self, Measure};
use interlock_client::{Error, Language, timestamp};
use serde_json::json;

use super::ResultsReport;
use crate::gain::{ComparedCounts, Share, Table};

/// The period is the first quarter of 2026.
fn read(results: v1::LenderResults, applications_from: &str) -> Result<ResultsReport, Error> {
    let [from, to, applications_from] = ["01-01", "04-01", applications_from].map(|day| {
        Some(timestamp(
            format!("2026-{day}T00:00:00Z").parse().expect("a time"),
        ))
    });
    let source = v1::ReportSource {
        member_name: "<i>Acme".to_owned(),
        time_zone: "UTC".to_owned(),
        as_of: to,
        readiness: Some(v1::Readiness {
            ready: true,
            ..Default::default()
        }),
        ..Default::default()
    };
    ResultsReport::new(
        source.try_into()?,
        v1::LenderResults {
            from,
            to,
            applications_from,
            ..results
        },
    )
}

/// Ten applications, and the given loans. One bad loan has this balance, unless it is empty.
fn row(alone: Measure, sharing: Measure, loans: [u64; 4], balance: &str) -> v1::MeasureResults {
    let [good, bad, immature, unknown] = loans.map(|count| {
        Some(v1::LoanTotal {
            count,
            ..Default::default()
        })
    });
    let with_balance = u64::from(!balance.is_empty());
    let bad = bad.map(|it| v1::LoanTotal {
        with_balance,
        balance: balance.to_owned(),
        ..it
    });
    let loans = Some(v1::LoanPerformance {
        good,
        bad,
        immature,
        unknown,
    });
    v1::MeasureResults {
        alone: alone.into(),
        sharing: sharing.into(),
        applications: 10,
        loans,
    }
}

fn with_rows(measures: Vec<v1::MeasureResults>) -> Result<ResultsReport, Error> {
    read(
        v1::LenderResults {
            measures,
            ..Default::default()
        },
        "02-01",
    )
}

/// The cells of each row with this label.
fn cells(table: &Table, label: &str) -> Vec<Vec<String>> {
    let rows = table
        .rows
        .iter()
        .filter(|it| it.0.text(Language::English) == label);
    rows.map(|row| row.1.iter().map(|it| it.text(Language::English)).collect())
        .collect()
}

#[test]
fn figures_and_balances_are_summed_over_pairs_of_measures() {
    let rows = vec![
        row(Measure::None, Measure::Observe, [16, 1, 0, 0], "100"),
        row(Measure::None, Measure::Review, [8, 2, 5, 6], "1000.25"),
        row(Measure::Review, Measure::None, [4, 4, 0, 0], ""),
        row(Measure::Review, Measure::Review, [2, 8, 0, 0], "0.25"),
        row(Measure::Review, Measure::Lock, [1, 16, 0, 0], ""),
    ];
    let results = with_rows(rows).expect("a valid response");
    let counts = |it: ComparedCounts| [it.of, it.alone, it.sharing, it.only_sharing];
    assert_eq!(counts(results.applications_warned), [50, 30, 30, 10]);
    assert_eq!(counts(results.gain.bad_warned), [31, 28, 26, 2]);
    assert_eq!(counts(results.gain.good_troubled), [31, 7, 11, 8]);
    assert_eq!(counts(results.gain.good_questioned), [31, 7, 10, 8]);

    let details = results.report().details;
    let rate = Share { count: 2, of: 10 }.cell().text(Language::English);
    let warned = cells(&details[2], "Of these, warned of only with sharing");
    assert_eq!(warned, [["21", rate.as_str(), "5", "6"]]);
    assert_eq!(
        cells(&details[3], "Monitoring"),
        [["not reported", "100", "–", "–"]]
    );
    let questioned = cells(&details[3], "Ask for proof");
    assert_eq!(questioned[0][1], "1,001 (2 of 10 loans)");
    assert_eq!(questioned[1][1], "0 (1 of 28 loans)");

    let data = json!(results);
    assert_eq!(data["measures"][0]["loans"]["bad"]["balance"], "100");
    assert_eq!(data["measures"][1]["loans"]["bad"]["balance"], "1000.25");
}

#[test]
fn a_report_without_outcomes_says_why() {
    let immature = vec![row(Measure::None, Measure::None, [0, 0, 1, 0], "")];
    for (rows, advice, tables) in [
        (Vec::new(), "with its grant date", 2),
        (immature, "outcome yet", 3),
    ] {
        let results = with_rows(rows).expect("a valid response");
        let page = results.html(Language::English);
        assert!(page.contains(advice) && !page.contains("<i>"), "{page}");
        assert!(!page.contains("<svg"), "{page}");
        assert!(page.contains("2026-02-01 to 2026-03-31"), "{page}");
        assert_eq!(
            (
                results.report().details.len(),
                results.report().warnings.len()
            ),
            (tables, 0)
        );
    }
}

#[test]
fn everything_that_is_left_out_is_disclosed() {
    let response = v1::LenderResults {
        undated_loans: 1_001,
        unusable_applications: 2,
        incomplete_applications: 3,
        wrongful_partial: true,
        period_shortened: true,
        ..Default::default()
    };
    let results = read(response, "04-01").expect("a valid response");
    assert_eq!(
        cells(&results.report().details[1], "Wrongful measures"),
        [["No data for this period"; 3]]
    );
    let page = results.html(Language::English);
    for part in [
        "date: 1,001.",
        "answer: 2.",
        "incomplete: 3.",
        "may be missing",
        "Older loans",
        "fewer days",
    ] {
        assert!(page.contains(part), "{part}: {page}");
    }
}

#[test]
fn an_unreadable_balance_is_an_error() {
    for balance in ["1,000", "0.12345", "-1"] {
        assert!(with_rows(vec![row(Measure::None, Measure::None, [1; 4], balance)]).is_err());
    }
}

#[test]
fn missing_outcomes_cause_a_warning() {
    for (loans, warns) in [
        ([8, 1, 0, 1], false),
        ([7, 1, 9, 1], true),
        ([0, 5, 0, 0], true),
    ] {
        let results = with_rows(vec![row(Measure::None, Measure::None, loans, "")]);
        let page = results.expect("a valid response").html(Language::English);
        assert_eq!(page.contains("may be biased"), warns, "{loans:?}");
    }
}

#[test]
fn the_chart_has_only_matured_loans_and_nobody_is_said_to_have_paid_well() {
    let measures = vec![
        row(Measure::None, Measure::Review, [9, 6, 5, 1], ""),
        row(Measure::None, Measure::Observe, [46, 4, 7, 0], ""),
    ];
    let response = v1::LenderResults {
        measures,
        window_days: 60,
        ..Default::default()
    };
    let results = read(response, "02-01").expect("a valid response");
    let summary = results.summary_html(Language::English);
    for part in [
        "warning only<small>6 of 15 loans</small></span><b>40%",
        "No warning<small>4 of 50 loans</small></span><b>8.0%",
        "own warning<small>no cases",
        "9 of 55 loans that were not bad within 60 days",
        "Gains on existing customers",
    ] {
        assert!(summary.contains(part), "{part}: {summary}");
    }
    let page = results.html(Language::English);
    for part in ["paid well", "Good", "not measurable", "NaN"] {
        assert!(!page.contains(part), "{part}: {page}");
    }
}
