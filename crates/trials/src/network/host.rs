//! One member's node: a replica, its ledger, its disk, its clock, and its links to others.

use interlock_engine::ledger::{Changes, Column, MemoryLedger, timer_due};
use interlock_engine::replica::{Effect, Input, LastFrames, Replica, SigningPrecondition};
use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{FeedId, MemberId, Span, Statement, Time};
use interlock_types::claims::SignedHead;
use interlock_types::clock::FrameTimes;

use super::{Disk, FIRST_FEED, Memory, Omission, TICK_MS, Trace};
use crate::consortium::Consortium;

#[derive(Debug)]
pub(super) struct Host {
    pub member: MemberId,
    pub replica: Replica,
    pub ledger: MemoryLedger,
    /// The record that it signed last; outside the ledger, as in a real node.
    last_signed: Option<SignedHead>,
    /// How far its clock is ahead, µs.
    pub skew: i64,
    /// When it stepped last.
    stepped_at: Option<Time>,
    /// The last frame from each peer, to compare clocks.
    last_frames: LastFrames,
    /// Members on another side of a partition are out of reach.
    pub side: u64,
    pub power: Power,
    pub disk: Disk,
    /// What the disk writes at the moment.
    committing: Option<Committing>,
    /// What came meanwhile.
    inbox: Vec<Input>,
    /// Whether time has passed since the last step.
    ticked: bool,
    /// When the next timer is due.
    due: Option<Time>,
    /// The millisecond of the tick that counts; earlier plans for it do not.
    pub tick_at: u64,
    /// Where in its next commit the node is to crash, and where it last did.
    pub crash_at: Option<CrashPoint>,
    pub crashed_at: Option<CrashPoint>,
    /// By the seats of the peers.
    pub links: Vec<Link>,
    pub pulls: u64,
    pub refusals: u64,
    pub forged: u64,
    pub omission: Option<Omission>,
}

/// The longest time between two ticks of an idle replica, ms.
const REST_MS: u64 = 2_000;

/// Whether a node runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Power {
    On,
    Off,
}

/// Where in its next commit a node crashes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CrashPoint {
    /// Nothing of the step is on disk.
    BeforeCommit,
    /// The step is on disk; its effects have not run, so neither callers nor peers know of it.
    AfterCommit,
}

/// A stream to a peer.
#[derive(Debug, Default)]
pub(super) struct Link {
    pub up: bool,
    /// A frame was lost, and none has got through since.
    pub lost: bool,
    /// The millisecond in which the last frame arrives: later ones do not overtake it.
    pub last: u64,
}

#[derive(Debug)]
struct Committing {
    changes: Changes,
    signed: Option<SignedHead>,
    effects: Vec<Effect>,
}

/// What becomes of a step.
#[derive(Debug)]
pub(super) enum Stepped {
    /// It is on disk: this is to be done.
    Done(Vec<Effect>),
    /// The disk needs so long; this need not wait for it.
    Commits(Span, Vec<Effect>),
    /// The node crashed in it, after these effects had run.
    Crashed(Vec<Effect>),
}

impl Host {
    pub(super) fn new(consortium: &Consortium, member: MemberId, skew: i64) -> Self {
        let ledger = MemoryLedger::default();
        let replica = open(consortium, &ledger, member, None);
        Self {
            member,
            replica,
            ledger,
            last_signed: None,
            skew,
            stepped_at: None,
            last_frames: LastFrames::default(),
            side: 0,
            power: Power::On,
            disk: Disk::Prompt,
            committing: None,
            inbox: Vec::new(),
            ticked: false,
            due: None,
            tick_at: 0,
            crash_at: None,
            crashed_at: None,
            links: (0..consortium.charter.members.len())
                .map(|_| Link::default())
                .collect(),
            pulls: 0,
            refusals: 0,
            forged: 0,
            omission: None,
        }
    }

    /// The process is gone, and all that was in its memory.
    pub(super) fn crash(&mut self) {
        self.power = Power::Off;
        self.crash_at = None;
        self.committing = None;
        self.inbox.clear();
        self.ticked = false;
        self.stepped_at = None;
        self.last_frames = LastFrames::default();
    }

    /// Starts again on its ledger, or on another one, which it rebuilds if that comes from a backup.
    pub(super) fn reopen(
        &mut self,
        consortium: &Consortium,
        ledger: Option<MemoryLedger>,
        memory: Memory,
        now: Time,
    ) {
        self.crash();
        if let Some(ledger) = ledger {
            self.ledger = ledger;
        }
        if memory == Memory::Lost {
            self.last_signed = None;
        }
        self.replica = open(consortium, &self.ledger, self.member, self.last_signed);
        let clock = self.clock(now);
        while let Some(changes) = self
            .replica
            .rebuild(&self.ledger, clock)
            .expect("memory does not fail")
        {
            self.ledger.take(changes);
        }
        self.due = self
            .replica
            .next_due(&self.ledger)
            .expect("memory does not fail");
        self.power = Power::On;
    }

    /// Whether everything that it knows is on disk.
    pub(super) const fn is_at_rest(&self) -> bool {
        self.committing.is_none()
    }

    /// What its clock shows.
    pub(super) fn clock(&self, now: Time) -> Time {
        Time::from_micros(now.micros() + self.skew).unwrap_or(now)
    }

    /// The times in a frame that it sends to a peer.
    pub(super) fn frame_times(&self, to: MemberId, now: Time) -> FrameTimes {
        self.last_frames.times(to, self.clock(now))
    }

    /// Compares its clock with a peer's, by the times in a frame that has arrived.
    pub(super) fn compare_clock(
        &mut self,
        with: MemberId,
        times: FrameTimes,
        now: Time,
    ) -> Option<Input> {
        let clock = self.clock(now);
        let sample = self.last_frames.note(with, times, clock)?;
        Some(Input::ClockCompared { with, sample })
    }

    /// In how many milliseconds to tick next: at the next tick that does anything, or when a timer is
    /// due.
    pub(super) fn next_tick(&self, now: Time) -> u64 {
        let clock = self.replica.time(self.clock(now));
        let until = |at: Time| {
            u64::try_from(at.since(clock).micros())
                .unwrap_or(0)
                .div_ceil(1_000)
        };
        // A clock that was set back does not make it rest for longer than usual.
        let rests = self
            .replica
            .idle_until()
            .map(until)
            .filter(|ms| *ms <= REST_MS);
        let next = rests.unwrap_or(0).max(TICK_MS);
        // Never twice in one millisecond.
        self.due.map_or(next, |due| until(due).min(next)).max(1)
    }

    /// Takes inputs that wait for their turn.
    pub(super) fn take(&mut self, inputs: impl IntoIterator<Item = Input>) {
        if self.power == Power::On {
            self.inbox.extend(inputs);
        }
    }

    /// Time has passed.
    pub(super) fn tick(&mut self) {
        self.ticked = self.power == Power::On;
    }

    /// What this node should say that it has seen.
    pub(super) fn seen_due(&mut self, now: Time, every: Option<Span>) -> Vec<Statement> {
        let clock = self.clock(now);
        self.replica.seen_due(clock, every)
    }

    /// Steps, if anything waits and the disk is free; the tick comes last.
    pub(super) fn step(&mut self, now: Time, trace: &mut Trace) -> Option<Stepped> {
        if self.committing.is_some() || (self.inbox.is_empty() && !self.ticked) {
            return None;
        }

        let mut inputs = std::mem::take(&mut self.inbox);
        if std::mem::take(&mut self.ticked) {
            inputs.push(Input::Tick);
        }

        let clock = self.clock(now);
        let words = trace.words(&inputs);
        let stepped_at = self.stepped_at.replace(now).unwrap_or(now);
        self.replica.note_elapsed(now.since(stepped_at));
        let step = self
            .replica
            .step(&self.ledger, clock, inputs)
            .expect("memory does not fail");
        trace.step(
            now,
            self.member,
            words.as_deref(),
            (&step.changes, &step.effects),
        );

        let mut committing = Committing {
            changes: step.changes,
            signed: step.signed,
            effects: step.effects,
        };
        if committing.changes.is_empty() {
            return Some(Stepped::Done(committing.effects));
        }

        let early = if mutated(Mutant::AcknowledgedEarly) {
            std::mem::take(&mut committing.effects)
        } else {
            Vec::new()
        };
        if let Some(crash_at) = self.crash_at {
            self.crashed_at = Some(crash_at);
            if crash_at == CrashPoint::AfterCommit {
                self.ledger.commit(&committing.changes);
            }
            return Some(Stepped::Crashed(early));
        }

        match self.disk {
            Disk::Slow(span) => {
                self.committing = Some(committing);
                Some(Stepped::Commits(span, early))
            }
            Disk::Prompt => {
                committing.effects.extend(early);
                Some(Stepped::Done(self.commit(committing)))
            }
        }
    }

    /// The disk has written.
    pub(super) fn committed(&mut self) -> Vec<Effect> {
        self.committing
            .take()
            .map_or_default(|committing| self.commit(committing))
    }

    fn commit(&mut self, committing: Committing) -> Vec<Effect> {
        let Committing {
            changes,
            signed,
            effects,
        } = committing;
        self.last_signed = signed.or(self.last_signed);
        let mut sooner = self.due;
        let mut fired = false;
        for (key, value) in changes.all(Column::Timers) {
            let due = timer_due(key);
            fired |= value.is_none() && due == self.due;
            if value.is_some() {
                sooner = sooner.into_iter().chain(due).min();
            }
        }
        self.ledger.take(changes);
        self.due = if fired {
            self.replica
                .next_due(&self.ledger)
                .expect("memory does not fail")
        } else {
            sooner
        };
        effects
    }
}

fn open(
    consortium: &Consortium,
    ledger: &MemoryLedger,
    member: MemberId,
    last_signed: Option<SignedHead>,
) -> Replica {
    let feed = FeedId {
        member,
        number: FIRST_FEED,
    };
    Replica::open(
        ledger,
        consortium.opening(feed, SigningPrecondition::Careful { last_signed }),
    )
    .expect("the charter names every member's first feed")
    .with_limits(consortium.limits)
}
