//! What a policy's activity rules would have made of a stored check. The counter's answer has only some
//! counts, so the result is a range of measures.

use interlock_record::{IdType, Measure, Time};
use interlock_rules::policy::{ActivityRule, Policy};

use crate::ledger::rows::CheckRow;

/// The mildest and the most severe measure that the check may stand for at `at`.
pub(super) fn possible_measures(check: &CheckRow, policy: &Policy, at: Time) -> [Measure; 2] {
    let [mut mildest, mut most_severe] = [Measure::None; 2];
    let id_type = IdType::from_number(check.id_type);
    for rule in policy
        .activities
        .iter()
        .filter(|it| id_type.is_some_and(|of| it.covers(of, policy)))
    {
        match is_met(rule, check, at) {
            Some(true) => mildest = mildest.max(rule.measure),
            Some(false) => continue,
            None => {}
        }
        most_severe = most_severe.max(rule.measure);
    }
    [mildest, most_severe]
}

/// `None` if the check's counts do not tell.
fn is_met(rule: &ActivityRule, check: &CheckRow, at: Time) -> Option<bool> {
    let within = rule.within.micros();
    let ranges = || {
        check
            .lender_ranges
            .iter()
            .filter(|it| it.kind == u32::from(rule.kind.number()))
    };
    let is_too_old = at.micros().saturating_sub(check.summary.at) >= within;
    let has_too_few = ranges().any(|it| it.within >= within && it.most < rule.lenders);
    if is_too_old || (has_too_few && !check.summary.is_partial) {
        return Some(false);
    }
    ranges()
        .any(|it| it.within <= within && it.least >= rule.lenders)
        .then_some(true)
}

#[cfg(test)]
mod tests {
    use interlock_record::{ActivityKind, Span};

    use super::*;
    use crate::ledger::rows::LenderRange;

    #[test]
    fn a_count_bounds_the_counts_of_other_windows() {
        let (kind, days) = (ActivityKind::Applied, Span::from_days);
        let range = |within, least, most| LenderRange {
            kind: kind.number().into(),
            within: days(within).micros(),
            least,
            most,
        };
        let check = CheckRow {
            lender_ranges: vec![range(7, 4, 4), range(30, 0, 6)],
            ..CheckRow::default()
        };
        for (within, lenders, age, expected) in [
            (7, 4, 6, Some(true)),
            (7, 4, 7, Some(false)),
            (14, 4, 0, Some(true)),
            (3, 5, 0, Some(false)),
            (14, 7, 0, Some(false)),
            (14, 5, 0, None),
            (3, 4, 0, None),
        ] {
            let rule = ActivityRule {
                kind,
                within: days(within),
                lenders,
                measure: Measure::Review,
            };
            let at = Time::from_micros(days(age).micros()).expect("it is in range");
            assert_eq!(
                is_met(&rule, &check, at),
                expected,
                "{rule:?} after {age} days"
            );
            let mut partial = check.clone();
            partial.summary.is_partial = true;
            assert_eq!(
                is_met(&rule, &partial, at),
                expected.filter(|met| *met || age >= within)
            );
        }
    }
}
