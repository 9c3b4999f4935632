//! Honest members that err, each by itself, and the harmless subject that enough of them flag.

use interlock_rules::policy::Schedule;

use super::arithmetic::binomial_at_least;
use super::{Expected, Means, Repeat, Row, policy, share, three_sigma};
use crate::plain::locks;

const FULL_RUNS: u32 = 100_000;
const QUICK_RUNS: u32 = 5_000;
/// How many in a thousand of a member's flags are wrong.
const ERROR_PERMILLE: u64 = 10;
/// How many members, and how many of them it takes.
const CASES: [(u32, u32); 6] = [(30, 1), (30, 2), (30, 3), (100, 2), (100, 3), (100, 5)];

pub(super) fn rows(means: &Means<'_>) -> Vec<Row> {
    let repeat = Repeat::of(means, FULL_RUNS, QUICK_RUNS);
    let row = |(n, k): (u32, u32)| {
        let policies = Schedule::constant(policy("", &[&format!("issuers = {k}")]));
        let stream = u64::from(n) << 32 | u64::from(k);
        let locked = repeat.frequency(stream, |dice| {
            locks(&policies, (0..n).filter(|_| dice.permille(ERROR_PERMILLE)))
        });
        let error = share(ERROR_PERMILLE, 1_000);
        let value = binomial_at_least(n, error, k);
        Row {
            what: format!("n = {n}, f = {error}, k = {k}: share locked"),
            expected: Expected::Near {
                value,
                within: three_sigma(value, repeat.runs),
            },
            found: Some(locked),
            runs: repeat.runs,
        }
    };
    CASES.into_iter().map(row).collect()
}
