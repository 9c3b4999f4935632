//! Groups the flags that repeated reports leave behind, so that people can read a long history.

use std::collections::BTreeMap;

use interlock_record::Span;

use super::{FlagView, Standing};

/// Shorter runs are listed flag by flag.
const MIN_FLAGS: usize = 3;
/// A longer time without a flag ends a period. Monthly reports stay within it.
const MAX_GAP: Span = Span::from_days(35);

/// Groups items into periods: runs of ended flags of one case, with the same severity, standing and cure.
/// Every other flag is a group of its own. Groups are in the order of their first items.
pub fn group_periods<T>(items: &[T], flag: impl Fn(&T) -> &FlagView) -> Vec<Vec<&T>> {
    let mut cases: BTreeMap<_, Vec<usize>> = BTreeMap::new();
    for (index, it) in items.iter().map(&flag).enumerate() {
        // Without case references, only the severity separates a lender's loans.
        let case = (
            &it.case_ref,
            it.case_ref.is_empty().then(|| it.severity.name()),
        );
        let key = (
            &it.issuer,
            &it.subject,
            it.reason.name(),
            it.is_history(),
            case,
            it.cured_at,
        );
        cases.entry(key).or_default().push(index);
    }
    let mut groups: Vec<&[usize]> = Vec::new();
    for case in cases.values() {
        for run in case.chunk_by(|a, b| is_repeat(flag(&items[*a]), flag(&items[*b]))) {
            groups.extend(run.chunks(if run.len() < MIN_FLAGS { 1 } else { run.len() }));
        }
    }
    groups.sort_unstable();
    groups
        .iter()
        .map(|group| group.iter().map(|index| &items[*index]).collect())
        .collect()
}

fn is_repeat(previous: &FlagView, next: &FlagView) -> bool {
    // History flags never counted, so it makes no difference which of them was signed last.
    let standing = |it: &FlagView| {
        if it.is_history() {
            Standing::Expired
        } else {
            it.standing
        }
    };
    let state = |it: &FlagView| (it.severity, standing(it), it.cured, it.dispute_deadline);
    let times = previous.observed_at.zip(next.observed_at);
    next.has_ended()
        && state(previous) == state(next)
        && times.is_some_and(|(a, b)| a.max(b).since(a.min(b)) <= MAX_GAP)
}

#[cfg(test)]
mod tests {
    use interlock_wire::v1;

    use super::*;

    /// The sizes of the groups of six daily flags, after a change to the flags at these indices.
    fn sizes(changed: &[i64], change: fn(&mut v1::FlagAccount)) -> Vec<usize> {
        let flags = [0, 1, 2, 3, 4, 5].map(|day: i64| {
            let mut flag = v1::FlagAccount {
                statement: day.to_be_bytes().to_vec(),
                case_ref: "L-1".to_owned(),
                standing: v1::Standing::Replaced.into(),
                observed_at: Some(prost_types::Timestamp {
                    seconds: day * 86_400,
                    nanos: 0,
                }),
                ..Default::default()
            };
            if changed.contains(&day) {
                change(&mut flag);
            }
            flag
        });
        group_periods(&flags.map(FlagView::from), |it| it)
            .iter()
            .map(Vec::len)
            .collect()
    }

    #[test]
    fn only_ended_repeats_of_one_case_form_a_period() {
        assert_eq!(sizes(&[], |_| ()), [6]);
        assert_eq!(sizes(&[3, 4, 5], |it| it.cured = 100), [3, 3]);
        assert_eq!(sizes(&[1, 3, 5], |it| it.case_ref.push('0')), [3, 3]);
        assert_eq!(sizes(&[1, 3, 5], |it| it.issuer.push('b')), [3, 3]);
        assert_eq!(
            sizes(&[3], |it| it.set_severity(v1::Severity::Low)),
            [3, 1, 1, 1]
        );
        assert_eq!(
            sizes(&[3, 4, 5], |it| it.set_standing(v1::Standing::TakenBack)),
            [3, 3]
        );
        assert_eq!(
            sizes(&[3, 4, 5], |it| it.set_standing(v1::Standing::Held)),
            [3, 1, 1, 1]
        );
        assert_eq!(
            sizes(&[5], |it| it.observed_at.get_or_insert_default().seconds *=
                8),
            [5, 1]
        );
    }

    #[test]
    fn the_history_flag_that_was_signed_last_belongs_to_the_period() {
        let newest_first = |it: &mut v1::FlagAccount| {
            let seconds = 6 * 86_400 - it.observed_at.expect("the flag has a date").seconds;
            it.observed_at.get_or_insert_default().seconds = seconds;
            it.expires_at = it.observed_at;
            it.set_reason(v1::Reason::Overdue);
            if seconds == 86_400 {
                it.set_standing(v1::Standing::Expired);
            }
        };
        assert_eq!(sizes(&[0, 1, 2, 3, 4, 5], newest_first), [6]);
    }

    #[test]
    fn every_repayment_ends_a_period() {
        let repaid_every_third_day = |it: &mut v1::FlagAccount| {
            let day = it.observed_at.expect("the flag has a date").seconds / 86_400;
            it.cured_at.get_or_insert_default().seconds = (day / 3 + 1) * 3 * 86_400;
        };
        assert_eq!(sizes(&[0, 1, 2, 3, 4, 5], repaid_every_third_day), [3, 3]);
    }
}
