//! Loans and applications whose results can be worked out by hand.

use interlock_types::loans::LoanStatus::{
    Current, Overdue, ReportedInError, Settled, Sold, WrittenOff,
};

use super::LoanOutcome::{Bad, Good, Immature, Unknown};
use super::*;
use crate::ledger::rows::{DatedState, GrantRow};
use crate::ledger::{Draft, MemoryLedger};

const CRITERIA: BadLoanCriteria = BadLoanCriteria {
    window_days: 90,
    bad_days: 30,
};

fn day(number: u32) -> Time {
    Time::from_micros(days(number)).expect("a valid time")
}

/// Each state has its day, its status and its days overdue. Its balance is its day.
fn loan(states: impl IntoIterator<Item = (u32, LoanStatus, u32)>) -> LoanRow {
    let mut row = LoanRow::default();
    row.latest.as_of = i64::MIN;
    for (on, status, days_overdue) in states {
        row.latest = LoanState {
            as_of: days(on),
            status: status.into(),
            days_overdue,
            balance: Some(on.into()),
            ..LoanState::default()
        };
        row.reported_at = days(on);
        row.history.push(DatedState {
            state: row.latest.clone(),
            ..DatedState::default()
        });
    }
    row.pack();
    row
}

#[test]
fn a_loan_is_judged_by_its_window_once_that_has_ended() {
    for (states, outcome, balance) in [
        (
            vec![(60, Overdue, 30), (70, Overdue, 40), (80, Settled, 0)],
            Bad,
            60,
        ),
        (vec![(90, WrittenOff, 0)], Bad, 90),
        (vec![(200, Sold, 140)], Bad, 200),
        (vec![(100, Overdue, 40)], Bad, 100),
        (vec![(100, Overdue, 39), (200, WrittenOff, 139)], Good, 200),
        (vec![(40, Overdue, 29), (50, Settled, 0)], Good, 50),
        (vec![(125, Current, 0)], Good, 125),
        (vec![(126, Current, 0)], Unknown, 126),
        (vec![(61, Current, 0)], Good, 61),
        (vec![(60, Current, 0)], Unknown, 60),
        (vec![(80, Overdue, 19)], Good, 80),
        (vec![(80, Overdue, 20)], Unknown, 80),
        (vec![(70, Current, 0), (80, Sold, 0)], Unknown, 80),
        (vec![(91, WrittenOff, 0)], Unknown, 91),
        (vec![(10, Settled, 0), (20, Current, 0)], Unknown, 20),
        (vec![(50, ReportedInError, 40), (90, Current, 0)], Good, 90),
    ] {
        let row = loan(states.iter().copied());
        assert_eq!(
            judge(CRITERIA, &row, 0, day(90)),
            (outcome, Some(balance)),
            "{states:?}"
        );
        assert_eq!(
            judge(CRITERIA, &row, 0, day(90).just_before()).0,
            Immature,
            "{states:?}"
        );
    }
}

#[test]
fn trivial_arrears_and_states_before_the_grant_do_not_count() {
    let mut row = loan([(90, Overdue, 60)]);
    assert_eq!(judge(CRITERIA, &row, days(91), day(300)).0, Unknown);
    assert_eq!(
        judge(CRITERIA, &loan([(90, Settled, 0)]), days(91), day(300)).0,
        Unknown
    );
    row.history[0].state.is_trivial = true;
    assert_eq!(judge(CRITERIA, &row, 0, day(300)).0, Good);
}

#[test]
fn nightly_states_are_judged_while_packed_until_too_many_are_dropped() {
    for (first, expected) in [(11, [Bad, Good]), (30, [Bad, Good]), (31, [Unknown; 2])] {
        let late = loan((first..first + 400).map(|on| (on, Overdue, on - 10)));
        let paying = loan((first..first + 400).map(|on| (on, Current, 0)));
        assert!(late.is_packed() && paying.is_packed());
        let judged = [late, paying].map(|it| judge(CRITERIA, &it, 0, day(500)));
        assert_eq!(judged.map(|it| it.0), expected, "{first}");
        assert_eq!(judged[0].1 == Some(40), expected[0] == Bad, "{first}");
    }
}

#[test]
fn only_valid_loans_within_the_period_and_the_retention_count() {
    let mut results = LenderResults::new(
        &(Time::MIN..day(200)),
        CRITERIA,
        Span::from_days(300),
        day(400),
    );
    for (granted, state, balance) in [
        (Some(100), Some((390, Current, 0)), Some(u64::MAX)),
        (Some(150), Some((390, Current, 0)), Some(u64::MAX)),
        (Some(199), Some((390, Current, 0)), None),
        (None, Some((390, Current, 0)), None),
        // None of the following counts.
        (Some(99), Some((390, Current, 0)), None),
        (Some(200), Some((390, Current, 0)), None),
        (None, Some((390, ReportedInError, 0)), None),
        (None, Some((100, Settled, 0)), None),
        (None, None, None),
    ] {
        let mut row = loan(state);
        row.grant = granted.map(|on| GrantRow {
            as_of: 0,
            granted_at: days(on),
        });
        row.reported_at = days(state.map_or(390, |it| it.0));
        row.latest.balance = balance;
        results
            .add_loan(&MemoryLedger::default(), &[], &row)
            .expect("memory does not fail");
    }
    let total = LoanTotal {
        count: 3,
        with_balance: 2,
        balance: 2 * u128::from(u64::MAX),
    };
    assert_eq!(results.unmatched, LoanPerformance::from([(Unknown, total)]));
    assert_eq!(results.undated_loans, 1);
}

fn tag(number: u8) -> Vec<u8> {
    vec![number; 32]
}

/// The results of these checks from day 10 to 50, and the number of pages read.
fn count_checks(checks: &[CheckRow], capacity: usize) -> (LenderResults, usize) {
    let mut ledger = MemoryLedger::default();
    let mut draft = Draft::new(&ledger);
    for check in checks {
        draft.put(check.key(), check);
    }
    let changes = draft.into_changes();
    ledger.commit(&changes);
    let mut results = LenderResults::new(&(Time::MIN..day(50)), CRITERIA, Span::MAX, day(100));
    results.applications = ApplicationBatch::new(capacity);
    let (mut next, mut pages) = (Some(Vec::new()), 0);
    while let Some(from) = next {
        next = results
            .add_checks(&ledger, &from)
            .expect("memory does not fail");
        pages += 1;
    }
    (results, pages)
}

#[test]
fn a_number_joins_only_one_applicants_checks_however_many_passes_it_takes() {
    // Each check has its tag, and another that it named.
    for (checks, expected) in [
        (vec![(1, 9), (2, 9)], 2),
        (vec![(1, 9), (2, 9), (9, 0)], 2),
        (vec![(1, 2), (2, 1)], 1),
        (vec![(1, 2), (2, 3), (3, 0)], 1),
        (vec![(3, 2), (2, 1), (1, 0)], 1),
        ((1..=9).map(|subject| (subject, 0)).collect(), 9),
    ] {
        let mut rows = Vec::new();
        for on in 20..30 {
            rows.extend(checks.iter().map(|&(subject, other)| CheckRow {
                summary: CheckSummary {
                    at: days(on),
                    ..CheckSummary::default()
                },
                subject: tag(subject),
                other_tags: vec![CheckRow::tag_prefix(&tag(other))],
                case_ref: format!("A-{on}"),
                expires_at: days(180),
                ..CheckRow::default()
            }));
        }
        for capacity in [3, 4, MAX_APPLICATIONS] {
            let (results, pages) = count_checks(&rows, capacity);
            assert_eq!(
                results.unusable_applications,
                10 * expected,
                "{checks:?} {capacity}"
            );
            assert!(pages * capacity >= rows.len(), "{checks:?} {capacity}");
        }
    }
}

#[test]
fn an_application_counts_once_with_its_most_severe_answer() {
    let rebuilt = CheckSummary::default();
    let clear = CheckSummary {
        measure: Some(0),
        own_measure: Some(0),
        ..rebuilt
    };
    let warned = CheckSummary {
        measure: Some(Measure::Review.number().into()),
        ..clear
    };
    let checks = [
        (5, "too old", clear),
        (20, "too old", warned),
        (19, "repeated", rebuilt),
        (21, "repeated", clear),
        (
            22,
            "repeated",
            CheckSummary {
                is_partial: true,
                ..warned
            },
        ),
        (23, "repeated", warned),
        (28, "repeated", clear),
        (24, "rebuilt", rebuilt),
        (
            25,
            "simulated",
            CheckSummary {
                is_simulated: true,
                ..clear
            },
        ),
        (
            26,
            "partial",
            CheckSummary {
                is_partial: true,
                ..clear
            },
        ),
        (
            27,
            "incomplete",
            CheckSummary {
                is_complete: Some(false),
                ..clear
            },
        ),
        (
            30,
            "unknown alone",
            CheckSummary {
                own_measure: None,
                ..warned
            },
        ),
        (31, "unknown alone", warned),
        (50, "too new", warned),
    ];
    let rows = checks.map(|(on, case_ref, summary)| CheckRow {
        summary: CheckSummary {
            at: days(on),
            ..summary
        },
        subject: tag(1),
        case_ref: case_ref.to_owned(),
        expires_at: days(180),
        ..CheckRow::default()
    });
    let (results, _) = count_checks(&rows, MAX_APPLICATIONS);
    let counted: Vec<_> = results
        .measures
        .iter()
        .map(|(pair, it)| (pair.1, it.applications))
        .collect();
    assert_eq!(counted, [(Measure::None, 2), (Measure::Review, 1)]);
    assert_eq!(
        (
            results.unusable_applications,
            results.incomplete_applications
        ),
        (3, 2)
    );
}

#[test]
fn a_degraded_check_is_left_out_and_hides_no_other() {
    let clear = CheckSummary {
        at: days(21),
        measure: Some(0),
        own_measure: Some(0),
        ..CheckSummary::default()
    };
    let degraded = CheckSummary {
        at: days(20),
        measure: Some(Measure::Review.number().into()),
        own_measure: None,
        degraded_reasons: 4,
        ..clear
    };
    let checks = [("once", degraded), ("twice", degraded), ("twice", clear)];
    let rows = (0..)
        .zip(checks)
        .map(|(micros, (case_ref, summary))| CheckRow {
            summary,
            answered_at: Some(micros),
            subject: tag(1),
            case_ref: case_ref.to_owned(),
            expires_at: days(180),
            ..CheckRow::default()
        });

    let (results, _) = count_checks(&rows.collect::<Vec<_>>(), MAX_APPLICATIONS);

    let counted: Vec<_> = results.measures.keys().copied().collect();
    assert_eq!(counted, [(Measure::None, Measure::None)]);
    assert_eq!(results.unusable_applications, 1);
    assert_eq!(results.degraded_applications, 1);
}

#[test]
fn the_period_starts_after_the_last_loan_whose_early_states_are_gone() {
    let nightly = || loan((100..500).map(|on| (on, Current, 0)));
    let loans = [
        (5, loan([(60, WrittenOff, 0)])),
        (10, nightly()),
        (80, nightly()),
    ]
    .map(|(on, row)| LoanRow {
        grant: Some(GrantRow {
            as_of: 0,
            granted_at: days(on),
        }),
        ..row
    });
    let mut results = LenderResults::new(&(Time::MIN..Time::MAX), CRITERIA, Span::MAX, day(500));
    for is_repeated in [true, false] {
        for row in &loans {
            results
                .add_loan(&MemoryLedger::default(), &[], row)
                .expect("memory does not fail");
        }
        assert_eq!(results.exclude_truncated(), is_repeated);
    }
    assert_eq!(results.loan_period.start.just_before(), day(10));
    assert_eq!(
        (results.unmatched.len(), results.unmatched[&Good].count),
        (1, 1)
    );
}
