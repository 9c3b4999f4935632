//! Adding up: points and witnesses for each measure, peers' receipts, and the rules.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Measure, MemberId, Time};

use super::Perspective;
use super::fate::{Identity, identity};
use super::weigh::{Scales, Weight};
use crate::evidence::{Flag, ReceiptBasis};
use crate::policy::{PeerReceipts, Policy, Rule};

/// How many measures there are, `NONE` included.
const MEASURES: usize = Measure::ALL.len();

/// Points by measure.
type ByMeasure = [u64; MEASURES];

/// The flags' weights at one instant, added up by group and measure. Of an issuer's flags for one reason, which are
/// about several cases, the weightiest that supports a measure counts for it.
#[derive(Debug, Default)]
pub(super) struct Tally {
    groups: BTreeMap<MemberId, ByMeasure>,
    /// The greatest measure and the points of each flag that has any, ascending.
    cases: BTreeMap<Identity, Vec<(Measure, u64)>>,
}

/// What is asked of a rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Threshold {
    /// Its points.
    Enter,
    /// The percentage of its points that keeps the measure.
    Keep,
}

/// What the flags and receipts bring together for one measure: what its rules are asked about.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct MeasureTotals {
    /// Points over all groups, each capped.
    pub points: u64,
    /// How many groups are witnesses.
    pub issuers: u64,
    /// How many in a thousand peers apply this measure or a more severe one.
    pub peer_permille: u64,
}

/// Whether any rule of `measure` is met by what comes together for it.
pub fn entered(policy: &Policy, measure: Measure, sum: &MeasureTotals) -> bool {
    sum.meets_any(policy, measure, Threshold::Enter)
}

/// How many in a thousand peers act, of so many; 0 where there are none or they do not count.
pub fn peer_permille(policy: &Policy, acting: u64, peers: u64) -> u64 {
    match policy.peer_receipts {
        PeerReceipts::Ignore => 0,
        PeerReceipts::Count => 1_000_u64
            .saturating_mul(acting)
            .checked_div(peers)
            .unwrap_or(0),
    }
}

impl Tally {
    pub(super) fn add(&mut self, group: MemberId, flag: &Flag, weight: &Weight) {
        if weight.points > 0 {
            self.change(group, flag, |cases| {
                let case = (weight.top, weight.points);
                cases.insert(cases.partition_point(|other| *other < case), case);
            });
        }
    }

    pub(super) fn remove(&mut self, group: MemberId, flag: &Flag, weight: &Weight) {
        if weight.points > 0 {
            self.change(group, flag, |cases| {
                if let Ok(place) = cases.binary_search(&(weight.top, weight.points)) {
                    cases.remove(place);
                }
            });
        }
    }

    /// Changes the flags of one identity, and the sums of its group with them.
    fn change(
        &mut self,
        group: MemberId,
        flag: &Flag,
        change: impl FnOnce(&mut Vec<(Measure, u64)>),
    ) {
        let cases = self.cases.entry(identity(flag)).or_default();
        let before = weightiest(cases);
        change(cases);
        let after = weightiest(cases);
        if before == after {
            return;
        }
        let sums = self.groups.entry(group).or_default();
        for ((sum, before), after) in sums.iter_mut().zip(before).zip(after) {
            *sum = *sum + after - before;
        }
    }

    /// What comes together for `measure` under `policy`.
    pub(super) fn sum(&self, policy: &Policy, measure: Measure, peers: &Peers) -> MeasureTotals {
        let mut sum = MeasureTotals {
            peer_permille: peers.permille(policy, measure),
            ..MeasureTotals::default()
        };
        for sums in self.groups.values() {
            let capped = sums[usize::from(measure.number())].min(policy.issuer_cap);
            sum.points += capped;
            sum.issuers += u64::from(capped >= policy.witness_points);
        }
        sum
    }

    /// Whether any rule of `measure` is met.
    pub(super) fn meets(
        &self,
        policy: &Policy,
        measure: Measure,
        peers: &Peers,
        threshold: Threshold,
    ) -> bool {
        !policy.rules_of(measure).is_empty()
            && self
                .sum(policy, measure, peers)
                .meets_any(policy, measure, threshold)
    }
}

/// The points of the weightiest flag for each measure; `NONE` has none.
fn weightiest(cases: &[(Measure, u64)]) -> ByMeasure {
    let mut points = ByMeasure::default();
    // Most issuers have one case.
    if let [(top, most)] = cases {
        points[1..=usize::from(top.number())].fill(*most);
        return points;
    }
    let mut left = cases;
    // Flags are sorted by their greatest measure, then by points: the last of each measure will do.
    while let Some((top, most)) = left.last() {
        for points in &mut points[1..=usize::from(top.number())] {
            *points = (*points).max(*most);
        }
        left = &left[..left.partition_point(|(other, _)| other < top)];
    }
    points
}

impl MeasureTotals {
    fn meets_any(&self, policy: &Policy, measure: Measure, threshold: Threshold) -> bool {
        policy
            .rules_of(measure)
            .iter()
            .any(|rule| self.meets(rule, policy, threshold))
    }

    pub(super) fn meets(&self, rule: &Rule, policy: &Policy, threshold: Threshold) -> bool {
        let points = match threshold {
            Threshold::Enter => rule.points,
            Threshold::Keep => rule.exit_points(policy.exit_percent),
        };
        self.points >= points
            && self.issuers >= rule.issuers
            && self.peer_permille >= rule.peer_permille
    }
}

/// What peers really do at one instant.
#[derive(Debug)]
pub(super) struct Peers {
    /// How many there are.
    count: u64,
    /// The measure of each peer whose latest receipt counts.
    measures: Vec<Measure>,
}

impl Peers {
    pub(super) fn at(scales: &Scales<'_>, policy: &Policy, at: Time) -> Self {
        if policy.peer_receipts == PeerReceipts::Ignore {
            return Self {
                count: 0,
                measures: Vec::new(),
            };
        }

        let peers: BTreeSet<MemberId> = scales
            .setting
            .members
            .iter()
            .copied()
            .filter(|member| policy.peers.is_empty() || policy.peers.contains(member))
            .filter(|member| scales.setting.view != Perspective::Member(*member))
            .collect();

        let mut latest = BTreeMap::new();
        for receipt in &scales.evidence.receipts {
            if receipt.position.time <= at && peers.contains(&receipt.position.member) {
                latest.insert(receipt.position.member, receipt);
            }
        }

        let measures = latest
            .values()
            .filter(|receipt| match &receipt.ground {
                ReceiptBasis::Unnamed => true,
                ReceiptBasis::Flags(flags) => flags.iter().any(|flag| scales.is_live(*flag, at)),
            })
            .map(|receipt| receipt.measure)
            .collect();
        Self {
            count: peers.len() as u64,
            measures,
        }
    }

    fn permille(&self, policy: &Policy, measure: Measure) -> u64 {
        let acting = self
            .measures
            .iter()
            .filter(|acted| **acted >= measure)
            .count() as u64;
        peer_permille(policy, acting, self.count)
    }
}
