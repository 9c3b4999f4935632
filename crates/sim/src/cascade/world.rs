//! The platforms of one run: their names, by which policy each decides, and whose receipts it counts.

use std::collections::BTreeSet;

use interlock_record::{Measure, MemberId, Reason, Span, Time};
use interlock_rules::evidence::Evidence;
use interlock_rules::policy::{
    Confirm, MeasurePolicy, PeerReceipts, Policy, ReasonPolicy, Rule, Schedule,
};
use interlock_rules::timeline::{EvaluationContext, Perspective, Timeline, timeline};

use super::crowd::PeerRule;
use super::graphs;
use super::scenario::Scenario;
use crate::graph::GraphError;

/// The base points of every severity in [`own_schedule`]: any confidence leaves one at least.
const OWN_POINTS: u64 = 100;

/// The platforms of one run.
#[derive(Debug)]
pub(super) struct World<'a> {
    pub scenario: &'a Scenario,
    pub seed: u64,
    pub members: Vec<MemberId>,
    /// All of them, as the engine wants them.
    pub all: BTreeSet<MemberId>,
    /// The policies by which platforms decide, each different.
    pub kinds: Vec<Kind>,
    /// By which of them each platform does.
    pub kind_of: Vec<usize>,
    /// What a platform does on the ground of its own flags.
    pub own: Schedule,
    /// Where receipts count: how each platform sees the others.
    pub eyes: Option<ReceiptViews>,
}

/// A policy by which some platforms decide.
#[derive(Debug)]
pub(super) struct Kind {
    pub schedule: Schedule,
    pub platforms: Vec<u32>,
    /// Reasons that count only at their own issuer's.
    pub private: BTreeSet<Reason>,
    /// The gravest measures matter, and those that wait for a person: from this one on it matters
    /// which platform does what when.
    pub floor: Measure,
    /// Whether any measure ever waits for a person.
    pub needs_people: bool,
}

/// How each platform sees the others' receipts.
#[derive(Debug)]
pub(super) struct ReceiptViews {
    /// One for each platform, or one for all of a kind if they see everybody.
    views: Vec<PeerView>,
    /// Which one is each platform's.
    pub view_of: Vec<usize>,
    /// Who sees each platform's receipts.
    pub followers: Vec<Vec<u32>>,
}

/// How some platforms see their peers.
#[derive(Debug)]
pub(super) struct PeerView {
    /// Their policies, with their peers in them.
    pub schedule: Schedule,
    /// The members that they count, for the engine.
    pub members: BTreeSet<MemberId>,
    /// What each of those policies asks of peers.
    rules: Vec<PeerRule>,
}

impl<'a> World<'a> {
    /// # Errors
    /// [`GraphError`] where there is no such graph of who follows whom.
    pub(super) fn new(scenario: &'a Scenario, seed: u64) -> Result<Self, GraphError> {
        let members: Vec<MemberId> = (0..scenario.platforms.count)
            .map(|platform| scenario.member(platform))
            .collect();

        let mut kind_of = vec![0; members.len()];
        let mut schedules = vec![scenario.policies.clone()];
        for some in &scenario.platforms.overlays {
            for platform in &some.members {
                kind_of[*platform as usize] = schedules.len();
            }
            schedules.push(scenario.policies.map(|policy| some.overlay.over(policy)));
        }
        let kinds = schedules
            .into_iter()
            .enumerate()
            .map(|(index, schedule)| {
                let its = |platform: &u32| kind_of[*platform as usize] == index;
                let platforms = (0..scenario.platforms.count).filter(its).collect();
                Kind::new(schedule, platforms, scenario.watch)
            })
            .collect();

        let mut world = Self {
            scenario,
            seed,
            all: members.iter().copied().collect(),
            members,
            kinds,
            kind_of,
            own: own_schedule(&scenario.policies),
            eyes: None,
        };
        if scenario.counts_receipts() {
            world.eyes = Some(world.eyes()?);
        }
        Ok(world)
    }

    fn eyes(&self) -> Result<ReceiptViews, GraphError> {
        let count = self.members.len();
        let view = |schedule, members| PeerView {
            rules: PeerRule::of(&schedule, &self.members),
            schedule,
            members,
        };

        let platforms = &self.scenario.platforms;
        let Some(followed) = graphs::followed(&platforms.follows, platforms.count, self.seed)?
        else {
            let of_kind = |kind: &Kind| view(kind.schedule.clone(), self.all.clone());
            return Ok(ReceiptViews {
                views: self.kinds.iter().map(of_kind).collect(),
                view_of: self.kind_of.clone(),
                followers: vec![(0..platforms.count).collect(); count],
            });
        };

        let mut views = Vec::new();
        let mut followers = vec![Vec::new(); count];
        for (platform, followed) in (0u32..).zip(followed) {
            // Its own receipts never count: alone in the list it stands for nobody, since an empty
            // one would mean everybody.
            let mut peers = BTreeSet::from([self.members[platform as usize]]);
            for other in followed {
                followers[other as usize].push(platform);
                peers.insert(self.members[other as usize]);
            }
            let schedule = &self.kind(platform).schedule;
            views.push(view(schedule.map(|it| with_peers(it, &peers)), peers));
        }
        Ok(ReceiptViews {
            views,
            view_of: (0..count).collect(),
            followers,
        })
    }

    /// What the engine makes of evidence, with all platforms as members.
    pub(super) fn timeline(
        &self,
        policies: &Schedule,
        view: Perspective,
        evidence: &Evidence,
    ) -> Timeline {
        let members = &self.all;
        timeline(
            &EvaluationContext {
                policies,
                members,
                view,
            },
            evidence,
        )
    }

    /// The policy by which a platform decides.
    pub(super) fn kind(&self, platform: u32) -> &Kind {
        &self.kinds[self.kind_of[platform as usize]]
    }
}

impl ReceiptViews {
    pub(super) fn of(&self, platform: u32) -> &PeerView {
        &self.views[self.view_of[platform as usize]]
    }
}

impl PeerView {
    /// What the policy that holds at `now` asks of peers.
    pub(super) fn asked(&self, now: Time) -> &PeerRule {
        let next = self.rules.partition_point(|rule| rule.from <= now);
        &self.rules[next.max(1) - 1]
    }
}

impl Kind {
    fn new(schedule: Schedule, platforms: Vec<u32>, watch: Measure) -> Self {
        let private = schedule
            .all()
            .flat_map(|policy| &policy.reasons)
            .filter(|(_, reason)| !reason.propagates)
            .map(|(reason, _)| *reason)
            .collect();
        let manual = |measure: &Measure| {
            schedule
                .all()
                .any(|policy| policy.confirm_of(*measure) == Confirm::Manual)
        };
        let waits = Measure::ALL.iter().copied().find(manual);
        let floor = watch
            .min(Measure::Freeze)
            .min(waits.unwrap_or(Measure::Close));
        Self {
            schedule,
            platforms,
            private,
            floor,
            needs_people: waits.is_some(),
        }
    }
}

fn with_peers(policy: &Policy, peers: &BTreeSet<MemberId>) -> Policy {
    let mut policy = policy.clone();
    if policy.peers.is_empty() {
        policy.peers.clone_from(peers);
    } else {
        policy.peers.retain(|peer| peers.contains(peer));
        if policy.peers.is_empty() {
            // Nobody is left, and an empty list would mean everybody. No member has this policy's
            // receipts counted.
            policy.peer_receipts = PeerReceipts::Ignore;
        }
    }
    policy
}

/// The policy by which a platform acts on its own flags alone: at once, any of them, and as it said
/// itself. How long a flag lives, what a dispute and a cure do to it is the consortium's policy.
fn own_schedule(policies: &Schedule) -> Schedule {
    let rule = Rule {
        points: 1,
        issuers: 0,
        peer_permille: 0,
    };
    // Even CLOSE: a platform's own people closed the account, if it says so.
    let at_once = |measure: &Measure| {
        (
            *measure,
            MeasurePolicy {
                confirm: Confirm::Auto,
                rules: vec![rule],
            },
        )
    };
    policies.map(|policy| {
        let mut own = policy.clone();
        own.notice_delay = Span::ZERO;
        own.issuer_cap = u64::from(u32::MAX);
        own.skin_in_game = true;
        own.peer_receipts = PeerReceipts::Ignore;
        own.default_trust = 100;
        own.trust.clear();
        own.activities.clear();
        own.id_type_ceilings.clear();
        own.measures = Measure::ALL[1..].iter().map(at_once).collect();
        own.reasons = Reason::ALL
            .iter()
            .map(|reason| (*reason, own_reason(policy.reasons.get(reason))))
            .collect();
        own
    })
}

fn own_reason(reason: Option<&ReasonPolicy>) -> ReasonPolicy {
    ReasonPolicy {
        points: [OWN_POINTS; 4],
        max_life: reason.map_or(Span::MAX, |reason| reason.max_life),
        ceiling: Measure::Close,
        propagates: true,
        disputed_ceiling: reason.map_or(Measure::Review, |reason| reason.disputed_ceiling),
        decay: Vec::new(),
        criteria: std::collections::BTreeMap::new(),
    }
}
