//! Tracks whether the node is in sync with its peers. Durations are measured on the monotonic clock.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use interlock_engine::replica::{ContentProgress, FeedGap};
use interlock_record::{FeedId, Time};
use tokio::time::Instant;

use super::content::ContentTracker;

/// How long verified records may be missing before the node is behind.
pub(super) const MAX_LAG: Duration = Duration::from_secs(10);
/// How long a catch-up waits for peers to announce their heads.
const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(5);
/// After a pause of the process, how long announcements may still come from socket buffers.
const RESUME_DELAY: Duration = Duration::from_secs(3);
/// How long a catch-up waits at most for records that only one member has announced.
const MAX_UNVERIFIED_WAIT: Duration = Duration::from_secs(300);
const SAMPLE_INTERVAL: Duration = Duration::from_secs(1);

/// The replica's state at one tick.
#[derive(Debug, Clone)]
pub(crate) struct Observation {
    /// The replica's time.
    pub time: Time,
    /// The number of other active members.
    pub peers: usize,
    /// How many of them were heard recently.
    pub heard: usize,
    /// How many of those are connected and have announced their heads.
    pub announced: usize,
    /// The search for missing content.
    pub content: ContentProgress,
}

/// What the tracker has found.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the findings are independent"
)]
pub struct SyncStatus {
    /// Whether no peer has announced its heads since a start that was not forced.
    pub(super) is_unconfirmed: bool,
    pub(super) is_behind: bool,
    pub(super) is_isolated: bool,
    pub(super) lacks_content: bool,
    /// The number of missing statements whose content no reachable peer has.
    pub unavailable_statements: u64,
    /// When this was last confirmed, to within [`SAMPLE_INTERVAL`].
    pub(super) checked_at: Instant,
}

impl SyncStatus {
    /// No findings, as of `checked_at`.
    pub const fn in_sync(checked_at: Instant) -> Self {
        Self {
            is_unconfirmed: false,
            is_behind: false,
            is_isolated: false,
            lacks_content: false,
            unavailable_statements: 0,
            checked_at,
        }
    }
}

/// The catch-up after a start, a pause, or the loss of all peers.
#[derive(Debug)]
enum Phase {
    Disconnected,
    AwaitingHeads { from: Instant },
    Fetching(CatchUp),
    Done,
}

#[derive(Debug)]
struct CatchUp {
    /// The gaps when it began. Later records are ordinary lag.
    targets: BTreeMap<FeedId, FeedGap>,
    began: Instant,
    began_at: Time,
    progressed: Instant,
}

/// See the module's documentation.
#[derive(Debug)]
pub(crate) struct SyncTracker {
    status: SyncStatus,
    phase: Phase,
    /// The verified heads that were missing at each sample. Only the first is older than [`MAX_LAG`].
    samples: VecDeque<(Instant, BTreeMap<FeedId, u64>)>,
    content: ContentTracker,
}

impl SyncTracker {
    pub(crate) fn new(now: Instant, seen: &Observation) -> Self {
        let is_behind = seen.peers > 0;
        let lacks_content = seen.peers > 0 && seen.content.missing > 0;
        Self {
            status: SyncStatus {
                is_behind,
                is_isolated: seen.peers >= 2,
                is_unconfirmed: true,
                lacks_content,
                ..SyncStatus::in_sync(now)
            },
            phase: Phase::AwaitingHeads { from: now },
            samples: VecDeque::new(),
            content: ContentTracker::new(now, &seen.content),
        }
    }

    /// Assumes that the peers are down. The catch-up begins when one connects.
    pub(crate) fn without_waiting(self) -> Self {
        Self {
            status: SyncStatus {
                is_behind: false,
                is_unconfirmed: false,
                ..self.status
            },
            phase: Phase::Disconnected,
            ..self
        }
    }

    pub(crate) const fn status(&self) -> SyncStatus {
        self.status
    }

    /// Called at every tick. While the node is in sync, `gaps` is called once per sample only.
    pub(crate) fn update(
        &mut self,
        now: Instant,
        seen: &Observation,
        gaps: impl FnOnce() -> Vec<FeedGap>,
    ) {
        // A short catch-up can begin and end between two ticks.
        let reconnects = matches!(self.phase, Phase::Disconnected) && seen.announced > 0;
        let was_behind = self.status.is_behind || reconnects;
        self.track_records(now, seen, gaps);
        if was_behind || self.status.is_behind {
            self.content.catch_up(&seen.content);
        }
        self.content
            .update(now, seen.peers, &seen.content, self.status.is_behind);
        self.status.lacks_content = self.content.is_degraded();
        self.status.unavailable_statements = self.content.unavailable();
    }

    fn track_records(
        &mut self,
        now: Instant,
        seen: &Observation,
        gaps: impl FnOnce() -> Vec<FeedGap>,
    ) {
        let SyncStatus {
            is_behind,
            is_isolated,
            checked_at,
            ..
        } = self.status;
        let was_paused = now - checked_at > MAX_LAG;
        self.status.is_isolated =
            seen.peers >= 2 && (seen.heard == 0 || (is_isolated && seen.announced == 0));
        self.status.is_unconfirmed &= seen.announced == 0;

        match self.phase {
            _ if seen.peers == 0 => self.phase = Phase::Done,
            _ if was_paused => {
                self.phase = Phase::AwaitingHeads {
                    from: now + RESUME_DELAY,
                }
            }
            Phase::Done if seen.announced == 0 => self.phase = Phase::Disconnected,
            Phase::Disconnected if seen.announced > 0 => {
                self.phase = Phase::AwaitingHeads { from: now };
            }
            _ => {}
        }

        let is_due = now - checked_at >= SAMPLE_INTERVAL;
        if !is_due && !is_behind && !self.is_catching_up() {
            return;
        }

        let gaps = gaps();
        if is_due {
            self.status.checked_at = now;
            self.samples
                .push_back((now, gaps.iter().map(|it| (it.feed, it.verified)).collect()));
        }
        self.catch_up(now, seen, &gaps);
        self.status.is_behind = self.lags(now, &gaps) || self.is_catching_up();
    }

    const fn is_catching_up(&self) -> bool {
        matches!(self.phase, Phase::AwaitingHeads { .. } | Phase::Fetching(_))
    }

    fn catch_up(&mut self, now: Instant, seen: &Observation, gaps: &[FeedGap]) {
        // One peer may be down, and a second answer covers for one that hides records.
        let needed = seen.peers.saturating_sub(1).clamp(1, 2);
        if let Phase::AwaitingHeads { from } = self.phase
            && ((now >= from && seen.announced >= needed) || now >= from + ANNOUNCE_TIMEOUT)
        {
            let targets = gaps.iter().map(|gap| (gap.feed, *gap)).collect();
            self.phase = Phase::Fetching(CatchUp {
                targets,
                began: now,
                began_at: seen.time,
                progressed: now,
            });
        }
        if let Phase::Fetching(catch_up) = &mut self.phase
            && catch_up.is_done(now, gaps)
        {
            self.phase = if seen.announced == 0 {
                Phase::Disconnected
            } else {
                Phase::Done
            };
        }
    }

    /// Whether a head that was verified [`MAX_LAG`] ago is still missing.
    fn lags(&mut self, now: Instant, gaps: &[FeedGap]) -> bool {
        while self
            .samples
            .get(1)
            .is_some_and(|(at, _)| now - *at >= MAX_LAG)
        {
            self.samples.pop_front();
        }
        let Some((_, heads)) = self.samples.front().filter(|(at, _)| now - *at >= MAX_LAG) else {
            return false;
        };
        gaps.iter().any(|gap| {
            heads
                .get(&gap.feed)
                .is_some_and(|it| gap.stored < gap.verified.min(*it))
        })
    }
}

impl CatchUp {
    /// One member's claim counts only while the old records that it promises keep arriving.
    fn is_done(&mut self, now: Instant, gaps: &[FeedGap]) -> bool {
        let mut lacks_verified = false;
        let mut lacks_claimed = false;
        for gap in gaps {
            let Some(target) = self.targets.get_mut(&gap.feed) else {
                continue;
            };
            if gap.stored > target.stored && gap.stored_at < Some(self.began_at) {
                target.stored = gap.stored;
                self.progressed = now;
            }
            let head = target.claimed.max(target.verified);
            // A false claim must not turn later records into targets.
            lacks_verified |=
                gap.stored < gap.verified.min(head) && gap.stored_at < Some(self.began_at);
            lacks_claimed |= gap.stored < gap.claimed.min(head);
        }
        let trusts_claims =
            now - self.progressed < MAX_LAG && now - self.began < MAX_UNVERIFIED_WAIT;
        !(lacks_verified || (lacks_claimed && trusts_claims))
    }
}

#[cfg(test)]
mod tests;
