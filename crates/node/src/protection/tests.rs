//! The thresholds of the conditions. `tests/integration/protection` causes them on real nodes.

use interlock_i18n::{Language, msg};
use interlock_trials::consortium::{Consortium, Shape};

use super::*;

fn day(number: u16) -> Time {
    Time::from_micros(0)
        .expect("a time")
        .plus(Span::from_days(number))
}

/// The count and the start of a condition on day 100.
fn find(code: &str, facts: &Facts) -> Option<(u64, Option<Time>)> {
    let charter = Charter::clone(&Consortium::new(&Shape::default()).charter);
    let list = conditions(facts, &Charters::first(charter), day(100));
    let found = list.into_iter().find(|it| it.code == code)?;
    Some((found.count, time(found.since)))
}

#[test]
fn the_budget_is_listed_from_60_percent_of_a_usable_counter() {
    for (used, budget, problem, expected) in [
        (29, 50, "", None),
        (30, 50, "", Some(60)),
        (50, 50, "", Some(100)),
        (0, 0, "", Some(100)),
        (0, 0, "no answer", None),
    ] {
        let counter = v1::CounterStatus {
            used,
            budget,
            problem: problem.to_owned(),
            ..Default::default()
        };
        let facts = Facts {
            counter: Some(counter),
            ..Facts::default()
        };
        let percent = find("COUNTER_BUDGET", &facts).map(|it| it.0);
        assert_eq!(percent, expected, "{used} of {budget}");
    }
}

#[test]
fn reports_are_missing_for_more_than_a_tenth_of_the_loans() {
    for (unreported, open, is_listed) in [
        (0, 0, false),
        (10, 100, false),
        (11, 109, true),
        (1, 9, true),
    ] {
        let mut facts = Facts::default();
        facts.reporting.unreported_loans = unreported;
        facts.reporting.open_loans = open;
        let found = find("MISSING_REPORTS", &facts);
        assert_eq!(found.is_some(), is_listed, "{unreported} of {open}");
    }
}

#[test]
fn a_token_is_listed_in_its_last_30_days_but_only_in_the_last_third_of_its_life() {
    for (created, expires, since) in [
        (0, 131, None),
        (0, 129, Some(99)),
        (95, 110, None),
        (89, 104, Some(99)),
        (0, 90, Some(60)),
    ] {
        let token = v1::Token {
            created_at: Some(timestamp(day(created))),
            expires_at: Some(timestamp(day(expires))),
            ..Default::default()
        };
        let facts = Facts {
            tokens: vec![token],
            ..Facts::default()
        };
        let expected = since.map(|it| (1, Some(day(it))));
        assert_eq!(find("TOKEN", &facts), expected, "{created} to {expires}");
    }
}

#[test]
fn the_facts_of_a_clusters_nodes_are_combined() {
    let node = |since| NodeFacts {
        failing_callers: [("loans".to_owned(), timestamp(day(since)))].into(),
        certificate_ends_at: Some(timestamp(day(since + 32))),
        ..Default::default()
    };
    let facts = Facts {
        nodes: vec![node(99), node(97)],
        ..Facts::default()
    };
    assert_eq!(find("FAILING_CALLS", &facts), Some((1, Some(day(97)))));
    assert_eq!(find("API_CERTIFICATE", &facts), Some((1, None)));
}

#[test]
fn every_condition_has_its_own_sentence_and_a_remedy() {
    let guide = include_str!("../../../../docs/guides/troubleshooting.md");
    for language in [Language::English, Language::Chinese] {
        let sentence = |code: &str| {
            msg!(unprotected, code, count = 2, deadline = Some("8 January")).text(language)
        };
        for code in codes() {
            assert!(
                !sentence(code).contains(code),
                "{code} has only the fallback"
            );
            assert!(guide.contains(&format!("| `{code}` |")), "{code}");
        }
        assert!(sentence("NEWER").contains("NEWER"));
    }
}
