//! The policies that are shipped as samples.

use super::*;

const AUTOMATIC: &str = include_str!("../../../../../node-config/policy.toml");
const REVIEWED: &str = include_str!("../../../../../node-config/policy-reviewed.toml");

fn policy(text: &str) -> Policy {
    Policy::from_toml("sample", text).expect("a good policy")
}

#[test]
fn both_samples_are_good_and_one_lender_alone_takes_no_credit_away() {
    for text in [AUTOMATIC, REVIEWED] {
        let policy = policy(text);
        for measure in [Measure::Freeze, Measure::Lock] {
            assert!(!policy.rules_of(measure).is_empty(), "{measure}");
        }
        for measure in Measure::ALL
            .iter()
            .filter(|measure| **measure > Measure::ReduceLimit)
        {
            assert!(
                policy
                    .rules_of(*measure)
                    .iter()
                    .all(|rule| rule.issuers >= 2),
                "{measure}"
            );
        }
    }
}

#[test]
fn in_the_reviewed_sample_all_that_takes_credit_away_waits_and_nothing_else_is_different() {
    let (automatic, mut reviewed) = (policy(AUTOMATIC), policy(REVIEWED));
    for measure in Measure::ALL.iter().copied() {
        let manual = |expected| {
            if expected {
                Confirm::Manual
            } else {
                Confirm::Auto
            }
        };
        assert_eq!(
            automatic.confirm_of(measure),
            manual(measure == Measure::Close),
            "{measure}"
        );
        let takes_credit = measure >= Measure::ZeroLimit;
        assert_eq!(
            reviewed.confirm_of(measure),
            manual(takes_credit),
            "{measure}"
        );
    }
    for measure in [Measure::Freeze, Measure::Lock] {
        let found = reviewed.measures.get_mut(&measure).expect("it has rules");
        found.confirm = Confirm::Auto;
    }
    let without_rule = reviewed.measures.remove(&Measure::ZeroLimit);
    assert!(without_rule.is_some_and(|measure| measure.rules.is_empty()));
    assert_eq!(automatic, reviewed);
}
