//! What came of a replay. Its fields are the keys of the JSON.

use interlock_record::Measure;
use itertools::Itertools as _;
use serde::Serialize;

use super::observer::Locks;
use super::player::Sent;

/// What came of a replay.
#[derive(Debug, Default, Serialize)]
pub struct Report {
    /// The number of nodes.
    pub nodes: usize,
    /// The number of issuers.
    pub issuers: usize,
    /// The number of events.
    pub events: u64,
    /// The statements that the events became.
    #[serde(flatten)]
    pub sent: Sent,
    /// The number of different subjects.
    pub subjects: usize,
    /// How many subjects are at each measure in the end, the gravest first.
    pub subjects_at: Vec<(Measure, u64)>,
    /// From the first event sent to the last acknowledged.
    pub sending_ms: u64,
    /// The rate while sending.
    pub flags_per_second: u64,
    /// How far apart the nodes put locks in force.
    pub locks: LockReport,
    /// Whether all nodes decided alike.
    pub alike: bool,
    /// On how many subjects the nodes differ.
    pub differing: u64,
    /// A sentence about each of the first of these.
    pub differences: Vec<String>,
}

/// How far apart the nodes put locks in force.
#[derive(Debug, Default, PartialEq, Eq, Serialize)]
pub struct LockReport {
    /// Locks that every node put in force.
    pub count: usize,
    /// Locks that only some nodes put in force: elsewhere they were taken back in time.
    pub not_everywhere: usize,
    /// Between the first and the last node to write a lock down.
    pub spread_us: Quantiles,
    /// Between the instant from which a lock is in force and the last node to write it down.
    pub lateness_us: Quantiles,
}

/// By nearest rank.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Quantiles {
    /// The median.
    pub p50: u64,
    /// The 99th percentile.
    pub p99: u64,
    /// The largest value.
    pub max: u64,
}

impl LockReport {
    /// Compares the locks of all nodes.
    pub(super) fn of(nodes: &[Locks]) -> Self {
        let mut report = Self::default();
        let mut spreads = Vec::new();
        let mut latenesses = Vec::new();
        for ((_, from), times) in nodes.iter().flatten().into_group_map() {
            let (&first, &last) = times
                .iter()
                .copied()
                .minmax()
                .into_option()
                .expect("no group is empty");
            if times.len() < nodes.len() {
                report.not_everywhere += 1;
                continue;
            }
            report.count += 1;
            spreads.push(last.abs_diff(first));
            latenesses.push(u64::try_from(last - from).unwrap_or(0));
        }
        report.spread_us = Quantiles::of(spreads);
        report.lateness_us = Quantiles::of(latenesses);
        report
    }
}

impl Quantiles {
    fn of(mut values: Vec<u64>) -> Self {
        values.sort_unstable();
        let rank = |percent: usize| {
            let rank = (values.len() * percent).div_ceil(100).max(1);
            values.get(rank - 1).copied().unwrap_or(0)
        };
        Self {
            p50: rank(50),
            p99: rank(99),
            max: rank(100),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantiles_are_by_nearest_rank() {
        assert_eq!(Quantiles::of(Vec::new()), Quantiles::default());
        assert_eq!(
            Quantiles::of(vec![7]),
            Quantiles {
                p50: 7,
                p99: 7,
                max: 7
            }
        );
        let hundred = (1..=100).rev().collect();
        assert_eq!(
            Quantiles::of(hundred),
            Quantiles {
                p50: 50,
                p99: 99,
                max: 100
            }
        );
    }

    #[test]
    fn locks_are_compared_over_all_nodes() {
        let key = |subject: u8| (vec![subject; 32], 1_000);
        let one = Locks::from([(key(1), 1_010), (key(2), 1_000)]);
        let two = Locks::from([(key(1), 1_500)]);
        let report = LockReport::of(&[one, two]);
        assert_eq!((report.count, report.not_everywhere), (1, 1));
        assert_eq!((report.spread_us.max, report.lateness_us.max), (490, 500));
    }
}
