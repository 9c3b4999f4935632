//! The check of this node's clock: by which time the replica goes, and whether it may sign.
//!
//! The clock is compared with those of peers. Where these show that it is wrong, the replica goes by
//! their time, and signs nothing until the clock is corrected. With no peer in reach, records of the
//! others show that the clock is behind, and the time by which this node went before shows that the
//! clock was set. After a jump, destruction and signing wait for a confirmation.
//!
//! The check changes when this node acts, never what a record means.

mod compare;
mod confirm;
mod jump;
mod verdict;

pub use compare::{ClockSample, LastFrames, MAX_ROUND_TRIP};
pub use verdict::{CLOCK_MARGIN, ClockEvidence, ClockState, ClockStatus, MIN_GROUPS_AGAINST};

use std::collections::BTreeMap;

use interlock_record::{MemberId, Span, Time};
use interlock_types::clock::ClockProblem;

use crate::ledger::rows::{ClockRow, CountersRow, JournalFloorRow, JournalRow, JumpRow};
use crate::ledger::{Ledger, MetaKey, Result, number_key, row};
use compare::PeerSamples;
use confirm::Witnesses;
use jump::JUMP;

/// How long the replica waits before it adopts a minor jump ahead that its peers cannot confirm.
pub const JUMP_DOUBTED: Span = Span::from_secs(5);
/// The same for a clock that was set back, while peers are connected. Even if no comparison
/// succeeds, their records show within that time whether the clock is behind.
pub const SET_BACK_DOUBTED: Span = Span::from_secs(120);
/// How long the replica does not sign while its clock is [`ClockState::Uncertain`]: further groups
/// may still say that it is wrong.
pub const UNCERTAIN_PATIENCE: Span = Span::from_secs(10);
/// For so long after the clock was set, comparisons may arrive that were made before.
const COMPARED_BEFORE: Span = Span::from_millis(500);
/// If time is set back by no more than this, nothing that was journaled is revised: the same would
/// be announced again within seconds.
pub const MAX_SET_BACK: Span = Span::from_secs(5);

/// The state of the check.
#[derive(Debug)]
pub(crate) struct ClockCheck {
    pub(crate) mode: CheckMode,
    /// The comparisons with each peer.
    pub(crate) peers: BTreeMap<MemberId, PeerSamples>,
    /// Whether there is a comparison that the verdict does not include.
    pub(crate) has_news: bool,
    pub(crate) status: ClockStatus,
    /// What the clock showed when this state began.
    since: Time,
    /// What the clock showed at the last step.
    clock: Option<Time>,
    /// How much time the node itself has measured since then.
    elapsed: Option<Span>,
    /// What the clock showed when it was set last, or had jumped.
    set_at: Option<Time>,
    /// How the clock was set, while no other clock has confirmed that.
    pub(crate) set: Option<ClockSet>,
    /// The time by which the replica went last.
    pub(crate) reached: Time,
    pub(crate) other_groups: usize,
    pub(crate) is_start_forced: bool,
    /// Whether the replica took over from one that ran on the same ledger.
    pub(crate) is_resumed: bool,
    witnesses: Witnesses,
    jump: Option<JumpRow>,
    /// The value of `jump` in the ledger.
    saved_jump: Option<JumpRow>,
}

/// Whether the clock is checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CheckMode {
    On,
    /// The replica goes by its clock, whatever others say.
    Off,
}

/// The clock was set, or has jumped.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ClockSet {
    /// What it showed then.
    to: Time,
    /// How far it moved, µs; negative: back.
    pub(crate) by: i64,
}

impl ClockSet {
    /// Whether the replica goes by the clock although no other clock has confirmed it.
    pub(crate) fn is_believed(&self, clock: Time, is_connected: bool) -> bool {
        if self.by > 0 {
            clock >= self.to.plus(JUMP_DOUBTED)
        } else {
            is_connected && clock >= self.to.plus(SET_BACK_DOUBTED)
        }
    }
}

/// The time of a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct StepTime {
    pub now: Time,
    /// Whether the replica went by a later time before: what it journaled then may be wrong.
    pub set_back: bool,
}

impl ClockCheck {
    pub(crate) fn read(ledger: &dyn Ledger) -> Result<Self> {
        let counters = CountersRow::read(ledger)?;
        let last = row::<JournalRow>(ledger, &number_key(counters.journal))?;
        let floor = row::<JournalFloorRow>(ledger, MetaKey::JournalFloor.bytes())?;
        let last = last
            .map(|last| last.recorded_at)
            .or(floor.map(|floor| floor.recorded_at));

        let stored = row::<ClockRow>(ledger, MetaKey::Clock.bytes())?;
        let later = stored
            .filter(|row| row.journal == counters.journal)
            .map(|row| row.at);
        let reached = later.or(last).and_then(Time::from_micros);
        let jump = stored.and_then(|row| row.jump);

        Ok(Self {
            mode: CheckMode::On,
            peers: BTreeMap::new(),
            has_news: false,
            status: ClockStatus::default(),
            since: Time::MIN,
            clock: None,
            elapsed: None,
            set_at: None,
            set: None,
            reached: reached.unwrap_or(Time::MIN),
            other_groups: 0,
            is_start_forced: false,
            is_resumed: false,
            witnesses: Witnesses::Peers,
            jump,
            saved_jump: jump,
        })
    }

    pub(crate) const fn switch_off(&mut self) {
        self.mode = CheckMode::Off;
    }

    pub(crate) const fn note_elapsed(&mut self, elapsed: Span) {
        self.elapsed = Some(elapsed);
    }

    /// The comparison with a peer that counts.
    pub(crate) fn sample(&self, peer: MemberId) -> Option<ClockSample> {
        self.peers.get(&peer)?.best(self.clock?)
    }

    /// This node's clock was compared with a peer's.
    pub(crate) fn compared(&mut self, with: MemberId, sample: ClockSample) {
        let is_from_before = |clock: Time| {
            self.set_at
                .is_some_and(|set| clock < set.plus(COMPARED_BEFORE))
        };
        if let Some(clock) = self.clock.filter(|clock| !is_from_before(*clock)) {
            self.peers.entry(with).or_default().add(clock, sample);
            self.has_news = true;
        }
    }

    /// Why not to sign because of the clock, if so.
    pub(crate) fn not_signing(&self) -> Option<ClockProblem> {
        let state = self.status.state;
        let others_may_speak = state == ClockState::Uncertain
            && self.other_groups >= MIN_GROUPS_AGAINST
            && self
                .clock
                .is_some_and(|clock| clock < self.since.plus(UNCERTAIN_PATIENCE));
        let refuses = (state.is_wrong() && state != ClockState::Jumped) || others_may_speak;
        if refuses && let Some(problem) = self.status.problem() {
            return Some(problem);
        }
        self.awaited_confirmation()
    }

    /// Notes what the clock shows. If it was set, time goes on as before until other clocks confirm
    /// it. Returns whether the clock must be checked at once.
    pub(crate) fn note_clock(&mut self, clock: Time, is_connected: bool) -> bool {
        let measured = self.elapsed.take();
        let Some(before) = self.clock.replace(clock) else {
            self.note_start(clock);
            return true;
        };
        let elapsed = measured.map_or(0, Span::micros);
        let moved = clock.micros() - before.micros();
        if (-CLOCK_MARGIN.micros()..=JUMP.micros() + elapsed).contains(&moved) {
            return false;
        }
        let moved = moved - elapsed;
        // They were made with the clock as it was.
        self.peers.clear();
        self.set_at = Some(clock);
        if moved < 0 || is_connected || measured.is_some() {
            if self
                .jump
                .is_some_and(|jump| jump.is_undone_by(clock, moved))
            {
                self.set = None;
                self.status.correction = 0;
            } else {
                self.note_set(clock, moved);
            }
            self.jump = JumpRow::after_move(self.jump, self.reached, clock, moved);
        }
        true
    }

    /// After a start, time neither goes back behind the last trusted time nor follows a known jump.
    fn note_start(&mut self, clock: Time) {
        if self.reached == Time::MIN {
            return;
        }
        let trusted = self.jump.map_or(self.reached.micros(), |jump| jump.trusted);
        self.jump = JumpRow::at_start(self.jump, self.reached, clock);
        let known = self.jump.filter(|jump| !jump.may_be_downtime());
        let ahead = known.map_or(0, |jump| jump.observed);
        self.note_set(clock, ahead.min(clock.micros() - trusted));
    }

    fn note_set(&mut self, to: Time, moved: i64) {
        self.status.correction += moved;
        let by = self.set.map_or(0, |set| set.by) + moved;
        self.set = (by != 0).then_some(ClockSet { to, by });
    }

    pub(crate) fn decide(&mut self, evidence: &ClockEvidence) {
        let status = self.review(evidence);
        if status.state != self.status.state {
            self.since = self.clock.unwrap_or(Time::MIN);
        }
        if !matches!(
            status.state,
            ClockState::Unconfirmed | ClockState::BehindRecords
        ) {
            self.set = None;
        }
        self.has_news = false;
        self.status = status;
    }
}
