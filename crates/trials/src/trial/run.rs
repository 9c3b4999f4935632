//! Runs a trial: the network, the members' backends, and the faults of the plan, in order of time.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::MemoryLedger;
use interlock_engine::replica::SEEN_EVERY;
use interlock_record::{FeedId, MemberId, Span, Statement};

use super::attackers::Attackers;
use super::backends::{Acknowledged, Backends, SECOND_FEED, subject};
use super::end_state::{EndState, queues};
use super::history::{all_are_complete, holes};
use super::plan::{Fault, FaultKind, Plan, Roles};
use super::shape::ConsortiumKind;
use super::tally::{State, Tally};
use super::{Follower, Outcome, Trial, workload};
use crate::backup::{erase_activities, restored};
use crate::dice::Dice;
use crate::network::{CrashPoint, Disk, FIRST_FEED, Faults, Memory, Network, Trace};
use crate::random_statements::hard_flag;

/// How often every honest node is inspected, ms.
const INSPECT_EVERY_MS: u64 = 10_000;
/// The network without faults: clocks differ by less than the charter allows.
const FAIR: Faults = Faults {
    skew_ms: 240,
    ..Faults::NONE
};

pub(super) struct Run {
    network: Network,
    backends: Backends,
    attackers: Attackers,
    kind: ConsortiumKind,
    honest: Vec<MemberId>,
    followers: BTreeMap<MemberId, Follower>,
    /// By the fault that has it restored, a copy of a node's store.
    copies: BTreeMap<usize, MemoryLedger>,
    /// What only a node had that was then restored from an old copy: the last record of each feed that
    /// others had.
    gone: BTreeMap<FeedId, u64>,
    /// Faults that have begun and are not over, by their place in the plan.
    active: BTreeMap<usize, Fault>,
    /// How far each clock is ahead when nothing is wrong with it, µs.
    clocks: BTreeMap<MemberId, i64>,
    /// Records that were seen to wait for their time.
    waited: BTreeSet<(MemberId, FeedId, u64)>,
    /// Content that was seen to be missing.
    holes: BTreeSet<(MemberId, (FeedId, u64, u32))>,
    tally: Tally,
    busy_ms: u64,
    lasts: Span,
}

/// What happens next in a trial.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Next {
    Ends(usize),
    Begins(usize),
    Inspect,
    Publish,
}

impl Run {
    pub(super) fn new(trial: &Trial, trace: Trace) -> Self {
        let (kind, hostile) = Roles::draw(&trial.shape, trial.seed);
        let mut consortium = kind.consortium(trial.shape.members);
        consortium.limits = crate::limits::draw(trial.seed);
        let mut network = Network::new(consortium, FAIR, trial.seed);
        network.set_trace(trace);
        network.see_every(seen_every(trial));

        let members = network.members();
        let honest = members
            .iter()
            .copied()
            .filter(|member| !hostile.contains(member));
        let honest: Vec<MemberId> = honest.collect();
        let mut operations = workload::draw(&trial.shape, kind, trial.seed);
        for operation in operations
            .iter_mut()
            .filter(|operation| hostile.contains(&operation.member))
        {
            // They use their second feed for other things.
            operation.gateway = workload::Gateway::Node;
        }

        let mut backends = Backends::new(operations, trial.seed);
        let mut dice = Dice::new(trial.seed ^ 0x5061_7374);
        for member in honest.iter().take(2) {
            backends.add_history(*member, dice.below(8), &mut network);
        }

        Self {
            backends,
            attackers: Attackers::new(trial.seed),
            kind,
            honest,
            followers: members
                .iter()
                .map(|member| (*member, Follower::default()))
                .collect(),
            copies: BTreeMap::new(),
            gone: BTreeMap::new(),
            active: BTreeMap::new(),
            clocks: members
                .iter()
                .map(|m| (*m, network.clock_ahead(*m)))
                .collect(),
            waited: BTreeSet::new(),
            holes: BTreeSet::new(),
            tally: Tally::default(),
            busy_ms: trial.shape.busy_ms(),
            lasts: trial.shape.lasts,
            network,
        }
    }

    pub(super) fn run(mut self, plan: &Plan) -> Outcome {
        let wrong = self.run_faults(plan).and_then(|()| self.end()).err();
        self.network.note_journals();
        let records = self.network.replica(self.honest[0]).frontier_digest();
        Outcome {
            wrong,
            tally: self.tally,
            trace: self.network.trace().clone(),
            records,
        }
    }

    fn now_ms(&self) -> u64 {
        let passed = self.network.now().micros() - crate::network::START_MICROS;
        u64::try_from(passed / 1_000).unwrap_or(0)
    }

    fn run_to(&mut self, at_ms: u64) {
        let ahead = at_ms.saturating_sub(self.now_ms());
        self.network
            .run(Span::from_millis(u32::try_from(ahead).unwrap_or(u32::MAX)));
    }

    /// Everything up to the quiet part at the end.
    fn run_faults(&mut self, plan: &Plan) -> Result<(), String> {
        let mut events: BTreeSet<(u64, Next)> = BTreeSet::from([(INSPECT_EVERY_MS, Next::Inspect)]);
        for (index, fault) in plan.faults.iter().enumerate() {
            events.insert((fault.at_ms, Next::Begins(index)));
            events.insert((fault.until_ms.max(fault.at_ms + 1), Next::Ends(index)));
        }
        loop {
            let publishes = self.backends.next().map(|at| (at, Next::Publish));
            let next = events.first().copied().into_iter().chain(publishes).min();
            let Some((at, next)) = next.filter(|(at, _)| *at <= self.busy_ms) else {
                return Ok(());
            };
            events.remove(&(at, next));
            self.run_to(at);
            match next {
                Next::Begins(index) => self.begin(index, &plan.faults[index]),
                Next::Ends(index) => self.end_fault(index),
                Next::Publish => self
                    .backends
                    .publish_due(at, &mut self.network, &mut self.tally),
                Next::Inspect => {
                    events.insert((at + INSPECT_EVERY_MS, Next::Inspect));
                    self.inspect()?;
                }
            }
        }
    }

    fn begin(&mut self, index: usize, fault: &Fault) {
        self.network.note(&fault.to_string());
        match &fault.kind {
            FaultKind::Crash(member, None) | FaultKind::LateJoin(member) => {
                self.network.kill(*member);
            }
            FaultKind::Crash(member, Some(point)) => {
                self.network.crash_at_next_commit(*member, *point);
            }
            FaultKind::SlowDisk(member, ms) => {
                self.network
                    .set_disk(*member, Disk::Slow(Span::from_millis(*ms)));
            }
            FaultKind::Clock(member, ms) => self.network.set_clock(*member, ms * 1_000),
            FaultKind::Restore(member, _) => {
                self.copies
                    .insert(index, self.network.ledger(*member).clone());
            }
            FaultKind::RestoreBackup(member, _) => {
                let backup = restored(self.network.ledger(*member), &mut erase_activities);
                self.copies.insert(index, backup);
            }
            FaultKind::Attack(member, attack) => {
                self.attackers.begin(*member, *attack, &mut self.network);
            }
            FaultKind::Split(..) | FaultKind::Partition(_) | FaultKind::BadNetwork(_) => {}
        }
        self.active.insert(index, fault.clone());
        self.change_network(&fault.kind);
        if let FaultKind::Split(member, cut) = &fault.kind {
            self.attackers.split(*member, cut, &mut self.network);
        }
    }

    fn end_fault(&mut self, index: usize) {
        let Some(fault) = self.active.remove(&index) else {
            return;
        };
        self.network.note(&format!("over: {}", fault.kind));
        match &fault.kind {
            FaultKind::Crash(member, _) => self.start_again(*member),
            FaultKind::SlowDisk(member, _) => self.network.set_disk(*member, Disk::Prompt),
            FaultKind::Clock(member, _) => self.network.set_clock(*member, self.clocks[member]),
            FaultKind::Restore(member, memory) => self.restore(index, *member, *memory),
            FaultKind::RestoreBackup(member, memory) => {
                self.tally.add(State::RestoredBackup, 1);
                self.restore(index, *member, *memory);
            }
            FaultKind::LateJoin(member) => {
                self.tally.add(State::JoinedLate, 1);
                self.start_again(*member);
            }
            FaultKind::Attack(member, attack) => {
                self.attackers.end(*member, *attack, &mut self.network);
            }
            FaultKind::Split(..) | FaultKind::Partition(_) | FaultKind::BadNetwork(_) => {}
        }
        self.change_network(&fault.kind);
    }

    /// Applies all active partitions and network faults together.
    fn change_network(&mut self, kind: &FaultKind) {
        match kind {
            FaultKind::Partition(_) | FaultKind::Split(..) => {
                let mut sides = BTreeMap::new();
                let cuts = self.active.values().filter_map(|fault| match &fault.kind {
                    FaultKind::Partition(members) | FaultKind::Split(_, members) => Some(members),
                    _ => None,
                });
                for (number, members) in cuts.enumerate() {
                    for member in members {
                        *sides.entry(*member).or_insert(0) |= 1 << (number % 32);
                    }
                }
                self.network.partition(&sides);
            }
            FaultKind::BadNetwork(_) => {
                let faults = self.active.values().filter_map(|fault| match &fault.kind {
                    FaultKind::BadNetwork(faults) => Some(*faults),
                    _ => None,
                });
                self.network.set_faults(faults.fold(FAIR, Faults::and));
            }
            _ => {}
        }
    }

    fn start_again(&mut self, member: MemberId) {
        match self.network.take_crash_point(member) {
            Some(CrashPoint::BeforeCommit) => self.tally.add(State::DiedBefore, 1),
            Some(CrashPoint::AfterCommit) => self.tally.add(State::DiedAfter, 1),
            None => {}
        }
        self.network.restart(member);
        self.tally.add(State::CursorResumed, 1);
    }

    fn restore(&mut self, index: usize, member: MemberId, memory: Memory) {
        let Some(copy) = self.copies.remove(&index) else {
            return;
        };
        self.tally.add(State::Restored, 1);
        let memory = if self.is_known_to_all(member) {
            memory
        } else {
            Memory::Kept
        };
        for number in [FIRST_FEED, SECOND_FEED] {
            let feed = FeedId { member, number };
            let others = self
                .network
                .members()
                .into_iter()
                .filter(|other| *other != member);
            let known = others.filter_map(|other| self.height(other, feed)).max();
            self.gone.insert(feed, known.unwrap_or(0));
        }
        self.network.restore(member, copy, memory);
        // A request comes at once: a record that the node signs now could fork its feed.
        let now = self.network.clock(member);
        let flag = Statement::Flag(hard_flag(subject(1), now));
        self.network.publish(member, vec![flag], None);
        if let Some(follower) = self.followers.get_mut(&member) {
            follower.begin_again();
        }
    }

    /// How many records of a feed a member's node has, if it runs.
    fn height(&self, member: MemberId, feed: FeedId) -> Option<u64> {
        let heads = self
            .network
            .is_up(member)
            .then(|| self.network.replica(member).heads())?;
        Some(heads.get(&feed).map_or(0, |head| head.sequence))
    }

    /// Whether everybody has all that a member has signed. Only then may a node lose its store and its
    /// memory of what it signed last, and still not fork itself, however bad the network is.
    fn is_known_to_all(&self, member: MemberId) -> bool {
        let feed = FeedId {
            member,
            number: FIRST_FEED,
        };
        let height = self.height(member, feed);
        let mut others = self.network.members().into_iter();
        height.is_some() && others.all(|other| self.height(other, feed) == height)
    }

    /// Inspects every honest node.
    fn inspect(&mut self) -> Result<(), String> {
        for member in &self.honest {
            let replica = self.network.replica(*member);
            queues(*member, replica)?;
            // At the end the last entry is looked at again, too.
            let over = self.now_ms() > self.busy_ms;
            let follower = self.followers.get_mut(member);
            if let Some(follower) = follower.filter(|it| over || !it.is_level(replica)) {
                follower
                    .read_on(replica, self.network.ledger(*member))
                    .map_err(|wrong| format!("{member}: {wrong}"))?;
            }
            let holes = holes(self.network.ledger(*member)).into_iter();
            self.holes.extend(holes.map(|key| (*member, key)));
            for (feed, sequence, _) in replica.waiting() {
                self.waited.insert((*member, feed, sequence));
            }
        }
        Ok(())
    }

    /// Ends every fault, lets the network come to rest, and checks the end state.
    fn end(&mut self) -> Result<(), String> {
        self.run_to(self.busy_ms);
        self.network.see_every(SEEN_EVERY);
        for index in self.active.keys().copied().collect::<Vec<_>>() {
            self.end_fault(index);
        }
        self.network.set_faults(FAIR);

        let passed = Span::from_millis(u32::try_from(self.busy_ms).unwrap_or(u32::MAX));
        let quiet = self.lasts.micros() - passed.micros();
        self.network
            .run(Span::from_micros(quiet).unwrap_or_default());
        self.backends
            .collect_answers(&self.network, &mut self.tally);
        self.inspect()?;

        let taken = self.waited.iter().filter(|(member, feed, sequence)| {
            let head = self.network.replica(*member).heads().get(feed);
            head.is_some_and(|head| head.sequence >= *sequence)
        });
        self.tally.add(State::DeferredTaken, taken.count() as u64);
        let filled = |(member, key): &&(MemberId, (FeedId, u64, u32))| {
            !holes(self.network.ledger(*member)).contains(key)
        };
        let filled = self.holes.iter().filter(filled).count();
        self.tally.add(State::HoleFilled, filled as u64);
        self.tally.acknowledged += self.backends.acknowledged().count() as u64;

        all_are_complete(&self.network, &self.honest)?;
        let witnesses = self.kind.witnesses;
        let restored_members = self.gone.keys().map(|feed| feed.member).collect();
        let end_state = EndState {
            network: &self.network,
            honest: &self.honest,
            witnesses,
            restored: restored_members,
        };
        let kept = |write: &Acknowledged| {
            self.gone
                .get(&write.feed)
                .is_none_or(|last| write.sequence <= *last)
        };
        let acknowledged = self
            .backends
            .acknowledged()
            .filter(|(_, write)| kept(write));
        end_state.check(acknowledged, &mut self.tally)
    }
}

/// How often nodes publish which heads they have seen. In a quiet consortium most records have nothing else, so
/// most trials do it more rarely than usual. Trials with absent members use a node's default.
fn seen_every(trial: &Trial) -> Option<Span> {
    if trial.shape.absent > 0 {
        return None;
    }
    let mut dice = Dice::new(trial.seed ^ 0x5365_656e);
    Some(dice.weighted(&[(SEEN_EVERY, 1), (Span::from_secs(300), 3)]))
}
