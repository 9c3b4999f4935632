//! When others' receipts can change a platform's decision: where they cross what a rule asks for, or
//! where a flag that they name may end. At all other times the engine need not be asked again.
//!
//! The engine adds what receipts bring about to a decision in one way only: a rule is met from a
//! share of peers on. As long as no rule's answer changes, neither does the decision.

use std::collections::BTreeSet;

use interlock_record::{Measure, MemberId, Statement, Time};
use interlock_rules::evidence::{Evidence, ReceiptBasis};
use interlock_rules::policy::{PeerReceipts, Policy, Schedule};
use interlock_rules::timeline::{EvaluationContext, FlagStatus, Perspective, explain};

use super::plan::Plan;
use super::world::World;

/// What every platform says that it does, by the receipts that everybody has.
#[derive(Debug, Default)]
pub(super) struct Crowd {
    /// The measure of each platform whose latest receipt counts.
    measures: Vec<Option<Measure>>,
}

/// The peers of a policy, and what it asks of them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct PeerRule {
    /// From when the policy holds.
    pub from: Time,
    /// The platforms whose receipts count, the one that evaluates included if it is one of them.
    peers: Vec<u32>,
    /// From which measure on, and from how many of a thousand on, receipts meet a part of a rule.
    thresholds: BTreeSet<(Measure, u64)>,
}

impl Crowd {
    /// What receipts say at `now`.
    pub(super) fn at(world: &World<'_>, evidence: &Evidence, now: Time) -> Self {
        let setting = EvaluationContext {
            policies: &world.scenario.policies,
            members: &world.all,
            view: Perspective::Consortium,
        };
        let explained = explain(&setting, evidence, now);
        let live = |flag: &usize| {
            let standing = explained.flags.get(*flag).map(|account| account.standing);
            standing.is_some_and(|it| it != FlagStatus::NotYet && !it.has_ended())
        };
        let mut measures = vec![None; world.members.len()];
        for receipt in evidence
            .receipts
            .iter()
            .filter(|receipt| receipt.position.time <= now)
        {
            let counts = match &receipt.ground {
                ReceiptBasis::Unnamed => true,
                ReceiptBasis::Flags(flags) => flags.iter().any(live),
            };
            if let Ok(platform) = world.members.binary_search(&receipt.position.member) {
                measures[platform] = counts.then_some(receipt.measure);
            }
        }
        Self { measures }
    }

    /// The answers to what `asked` asks, over all its peers and without regard to who evaluates.
    pub(super) fn counts(&self, asked: &PeerRule) -> Vec<u64> {
        let acting = |&(measure, _): &(Measure, u64)| {
            let acts = |peer: &&u32| self.measures[**peer as usize] >= Some(measure);
            asked.peers.iter().filter(acts).count() as u64
        };
        asked.thresholds.iter().map(acting).collect()
    }

    /// Which thresholds are met for a platform, given the counts over all peers.
    pub(super) fn met(&self, asked: &PeerRule, counts: &[u64], platform: u32) -> Vec<bool> {
        let is_peer = asked.has_peer(platform);
        let peers = asked.peers.len() as u64 - u64::from(is_peer);
        let own = self.measures[platform as usize];
        asked
            .thresholds
            .iter()
            .zip(counts)
            .map(|((measure, permille), count)| {
                let acting = count - u64::from(is_peer && own >= Some(*measure));
                peers > 0 && 1_000 * acting / peers >= *permille
            })
            .collect()
    }
}

impl PeerRule {
    /// What the policies of a schedule ask, one after another.
    pub(super) fn of(schedule: &Schedule, members: &[MemberId]) -> Vec<Self> {
        let from = std::iter::once(Time::MIN).chain(schedule.switches());
        from.zip(schedule.all())
            .map(|(from, policy)| Self::policy(from, policy, members))
            .collect()
    }

    fn policy(from: Time, policy: &Policy, members: &[MemberId]) -> Self {
        let counts = policy.peer_receipts == PeerReceipts::Count;
        let peers = (0u32..)
            .zip(members)
            .filter(|(_, member)| policy.peers.is_empty() || policy.peers.contains(member))
            .map(|(platform, _)| platform);
        let rules = policy.measures.iter().flat_map(|(measure, some)| {
            some.rules
                .iter()
                .map(move |rule| (*measure, rule.peer_permille))
        });
        let thresholds = rules.filter(|(_, permille)| counts && *permille > 0);
        Self {
            from,
            peers: peers.collect(),
            thresholds: thresholds.collect(),
        }
    }

    /// Whether a platform's receipts count.
    pub(super) fn has_peer(&self, platform: u32) -> bool {
        self.peers.binary_search(&platform).is_ok()
    }
}

/// Every instant at which a flag may end that nobody says anything at: a receipt that names it may
/// count for nothing from then on.
pub(super) fn ends(world: &World<'_>, plan: &Plan) -> BTreeSet<Time> {
    let policies = &world.scenario.policies;
    let mut ends: BTreeSet<Time> = policies.switches().collect();
    for act in &plan.acts {
        match &act.placed.statement {
            Statement::Flag(flag) => {
                ends.extend(flag.expires_at);
                let lives = policies
                    .all()
                    .filter_map(|policy| policy.reasons.get(&flag.reason));
                ends.extend(lives.map(|reason| flag.observed_at.plus(reason.max_life)));
            }
            Statement::Dispute(_) => {
                let at = act.placed.position.time;
                ends.extend(
                    policies
                        .all()
                        .map(|policy| at.plus(policy.dispute_deadline)),
                );
            }
            _ => {}
        }
    }

    ends
}
