//! What happened in a trial, and how often. A trial that never meets what it is meant to test tests
//! nothing, so the states that matter have names and are counted.

use std::fmt;

use interlock_engine::replica::{JournalEntry, JournalEvent};

macro_rules! states {
    ($($(#[$doc:meta])* $name:ident = $text:literal,)+) => {
        /// Something worth meeting.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum State {
            $($(#[$doc])* $name,)+
        }

        impl State {
            /// Every state.
            pub const ALL: &'static [Self] = &[$(Self::$name,)+];

            /// What happened, in words.
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$name => $text,)+
                }
            }
        }
    };
}

states! {
    /// A feed has two records in one place, and a node knows it.
    ForkProved = "fork proof made",
    /// Part of a forked feed means nothing.
    FeedVoid = "part of a forked feed void",
    /// Another branch of a forked feed turned out to be final.
    BranchTaken = "another branch taken",
    /// A withdrawal came before what it withdraws.
    WithdrawnEarly = "withdrawal before its flag",
    /// A record came before its time, waited, and was taken.
    DeferredTaken = "deferred record taken later",
    /// The breaker held a record.
    BreakerTripped = "breaker tripped",
    /// Enough groups have released a held record.
    BreakerReleased = "held record released",
    /// A lock was announced.
    Locked = "lock announced",
    /// Applications or loans at several members brought about a measure.
    BorrowedWidely = "measure for borrowing widely",
    /// A lock opened because what it rested on was recalled.
    OpenedByRecall = "lock opened by a recall",
    /// A lock opened because what it rested on was withdrawn.
    OpenedByWithdrawal = "lock opened by a withdrawal",
    /// A lock was taken back within the notice delay, so that it never came into force.
    NeverInForce = "lock taken back before it was in force",
    /// What had been announced turned out to be otherwise.
    Revised = "decision revised",
    /// A record came much later than its time.
    Late = "record journaled as late",
    /// A node died before a step was on disk.
    DiedBefore = "node died before a commit",
    /// A node died when a step was on disk, before anybody heard of it.
    DiedAfter = "node died after a commit",
    /// A node was restored from an old copy.
    Restored = "node restored from an old copy",
    /// A node was restored from a backup, which has no applications and loans.
    RestoredBackup = "node restored from a backup",
    /// A member's node ran for the first time when the others had long been running.
    JoinedLate = "node joined late",
    /// A node did not sign, since it might have forked itself.
    NotSigning = "node refused to sign",
    /// A write that was tried again had been done.
    AnsweredAgain = "repeated write found done",
    /// A backend read on in a journal after the node had started again.
    CursorResumed = "cursor resumed after a start",
    /// What nobody had signed so was turned away.
    ForgedTurnedAway = "forged record turned away",
    /// Records of others were refused, since they did not follow.
    Refused = "record refused",
    /// Content was missing, and came from elsewhere.
    HoleFilled = "missing content found elsewhere",
}

/// How often each state was met.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Tally {
    met: [u64; State::ALL.len()],
    /// How many statements were taken in, at all nodes together.
    pub deliveries: u64,
    /// How many statements were acknowledged to a backend.
    pub acknowledged: u64,
}

impl Tally {
    /// How often a state was met.
    pub const fn of(&self, state: State) -> u64 {
        self.met[state as usize]
    }

    /// The states that were never met.
    pub fn never(&self) -> impl Iterator<Item = State> {
        State::ALL
            .iter()
            .copied()
            .filter(|state| self.of(*state) == 0)
    }

    /// Adds what happened in another trial.
    pub fn merge(&mut self, other: &Self) {
        for state in State::ALL {
            self.add(*state, other.of(*state));
        }
        self.deliveries += other.deliveries;
        self.acknowledged += other.acknowledged;
    }

    /// Every count, in one order: what was acknowledged, what was taken in, and each state.
    pub fn counts(&self) -> impl Iterator<Item = u64> + '_ {
        [self.acknowledged, self.deliveries]
            .into_iter()
            .chain(self.met)
    }

    /// The tally of such counts, if there are as many as it takes.
    pub fn of_counts(counts: &[u64]) -> Option<Self> {
        let (&[acknowledged, deliveries], met) = counts.split_first_chunk()?;
        Some(Self {
            met: met.try_into().ok()?,
            deliveries,
            acknowledged,
        })
    }

    pub(super) const fn add(&mut self, state: State, times: u64) {
        self.met[state as usize] += times;
    }

    /// Counts what a journal tells.
    pub(super) fn read(&mut self, journal: &[JournalEntry]) {
        for entry in journal {
            let state = match &entry.event {
                JournalEvent::Equivocation { .. } => State::ForkProved,
                JournalEvent::Void { from, .. } if *from > 0 => State::FeedVoid,
                JournalEvent::BranchTaken { .. } => State::BranchTaken,
                JournalEvent::Statement {
                    kind: "withdraw",
                    subject: None,
                    ..
                } => State::WithdrawnEarly,
                JournalEvent::Tripped { .. } => State::BreakerTripped,
                JournalEvent::Revised { .. } => State::Revised,
                JournalEvent::Late { .. } => State::Late,
                _ => continue,
            };
            self.add(state, 1);
        }
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        State::ALL
            .iter()
            .try_for_each(|state| writeln!(f, "{:>12}  {}", self.of(*state), state.name()))
    }
}
