//! Which measures the flags on a subject and the receipts of peers carry.

use std::collections::BTreeMap;

use super::Subject;
use crate::evidence::{Flag, Receipt, Statement};
use crate::instant::Time;
use crate::policy::{Measure, Rule};

impl Subject<'_> {
    /// What the flags give at `t`, where they gave `current` just before.
    pub(super) fn next(&self, current: Measure, t: Time) -> Measure {
        let greatest = |has: &dyn Fn(Measure) -> bool| Measure::ALL.into_iter().rfind(|m| has(*m));
        let up = greatest(&|m| self.is_entered(m, t)).unwrap_or(Measure::None);
        if up >= current {
            return up;
        }
        greatest(&|m| up < m && m <= current && self.stands(m, t)).unwrap_or(up)
    }

    fn stands(&self, measure: Measure, t: Time) -> bool {
        if self.flags().any(|flag| self.was_wrong(flag, measure, t)) {
            self.is_entered(measure, t)
        } else {
            self.is_kept(measure, t)
        }
    }

    /// Whether a flag that supported `measure` loses points for it at `t` through a withdrawal,
    /// recall, dispute, UPHELD, lapse or cure. Each is looked at alone, whatever else happens.
    fn was_wrong(&self, flag: &Statement<Flag>, measure: Measure, t: Time) -> bool {
        let before = t.just_before();
        if !self.supports(flag, measure, before) {
            return false;
        }
        let is_taken_back = self.taken_back(flag).contains(&t);
        let is_disputed = !self.policy(t).dispute_allows(&flag.reason, measure)
            && self
                .objections(flag)
                .iter()
                .any(|it| it.opened.time == t && it.is_open(t));
        let is_cured = self
            .cures(t)
            .into_iter()
            .filter(|cure| cure.time == t)
            .any(|cure| {
                self.percent_left(flag, cure, t).is_some_and(|percent| {
                    self.points_if_cured(flag, before, percent) < self.points(flag, before)
                })
            });
        is_taken_back || is_disputed || is_cured
    }

    fn is_entered(&self, measure: Measure, t: Time) -> bool {
        self.is_met(measure, t, |rule| rule.points)
    }

    fn is_kept(&self, measure: Measure, t: Time) -> bool {
        let percent = self.policy(t).exit_percent;
        self.is_met(measure, t, |rule| (rule.points * percent).div_ceil(100))
    }

    /// Whether any rule of `measure` is met, where each asks for this many points.
    fn is_met(&self, measure: Measure, t: Time, points: impl Fn(&Rule) -> u64) -> bool {
        let policy = self.policy(t);
        let Some(rules) = policy.measure.get(&measure) else {
            return false;
        };
        let groups = self.points_of_groups(measure, t);
        let sum: u64 = groups.values().sum();
        let witnesses = groups
            .values()
            .filter(|sum| **sum >= policy.witness_points)
            .count();
        let permille = self.peer_permille(measure, t);
        rules.rule.iter().any(|rule| {
            sum >= points(rule)
                && witnesses as u64 >= rule.issuers
                && permille >= rule.peer_permille
        })
    }

    /// The points for `measure` of each group, no more than the cap. Of an issuer's flags for one
    /// reason, only the weightiest counts.
    fn points_of_groups(&self, measure: Measure, t: Time) -> BTreeMap<&str, u64> {
        let policy = self.policy(t);
        let mut weightiest = BTreeMap::new();
        for flag in self.flags().filter(|flag| self.supports(flag, measure, t)) {
            let points = weightiest
                .entry((&*flag.issuer, &*flag.reason))
                .or_insert(0);
            *points = self.points(flag, t).max(*points);
        }
        let mut groups = BTreeMap::new();
        for ((issuer, _), points) in weightiest {
            *groups.entry(policy.group(issuer)).or_insert(0) += points;
        }
        groups
            .into_iter()
            .map(|(group, sum)| (group, sum.min(policy.issuer_cap)))
            .collect()
    }

    fn peer_permille(&self, measure: Measure, t: Time) -> u64 {
        let policy = self.policy(t);
        let is_peer = |member: &&String| {
            (policy.peers.is_empty() || policy.peers.contains(member))
                && self.view != Some(member.as_str())
        };
        let peers: Vec<&String> = self.members.iter().filter(is_peer).collect();
        if policy.peer_receipts == "ignore" || peers.is_empty() {
            return 0;
        }
        let acting = peers.iter().filter(|peer| {
            let latest = self.evidence.receipts.iter().rfind(|receipt| {
                receipt.subject == self.name && receipt.issuer == ***peer && receipt.time <= t
            });
            latest.is_some_and(|receipt| receipt.measure >= measure && self.has_ground(receipt, t))
        });
        1000 * acting.count() as u64 / peers.len() as u64
    }

    /// A receipt that names its grounds counts only while one of them is a live flag.
    fn has_ground(&self, receipt: &Statement<Receipt>, t: Time) -> bool {
        let is_live = |id: &String| self.flag(id).is_some_and(|flag| self.is_live(flag, t));
        receipt.caused_by.is_empty() || receipt.caused_by.iter().any(is_live)
    }
}
