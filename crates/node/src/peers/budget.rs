//! The budget of one member at this node: token buckets as a pure state machine, with time as an
//! argument.
//!
//! There are two kinds of buckets. *Volume* (bytes, records) is honest and only paced: a member
//! that sends faster than its bucket fills is read more slowly. *Harm* (refused frames, records
//! that were known already) is not: a member that overdraws such a bucket is not read for a while,
//! each time twice as long, and in the end it is shut out. [`super::admission`] keeps a budget for
//! each member.

use std::time::Duration;

use interlock_record::saturating_i64;

use super::hello::PROGRAM_TOO_OLD;

/// Bytes that a member may push at once.
pub const BYTES_BURST: u64 = 64 << 20;
/// Bytes that it may push per second.
pub const BYTES_A_SECOND: u64 = 16 << 20;
/// Records that a member may push at once; each frame, and each sixteen heads, count as one too.
pub const RECORDS_BURST: u64 = 20_000;
/// Records that it may push per second.
pub const RECORDS_A_SECOND: u64 = 4_000;
/// What its refused frames may cost at once.
pub const REFUSALS_BURST: u64 = 200;
/// What its refused frames may cost per second.
pub const REFUSALS_A_SECOND: u64 = 2;
/// Stale records (known already) and frames without news that it may send at once. Each new record
/// gives one back.
pub const STALE_BURST: u64 = 10_000;
/// Stale records and frames that it may send per second.
pub const STALE_A_SECOND: u64 = 100;
/// Pulls that a member may start at once.
pub const PULLS_BURST: u64 = 64;
/// Pulls that it may start per second.
pub const PULLS_A_SECOND: u64 = interlock_engine::replica::PULLS_PER_SECOND;

/// How long a member that has overdrawn its budget is not read, the first time.
pub const FIRST_PAUSE: Duration = Duration::from_millis(500);
/// Each further pause is twice as long, up to this.
pub const MAX_PAUSE: Duration = Duration::from_secs(4);
/// After this many pauses in a row, the next overdraft shuts the member out.
pub const MAX_PAUSES: u32 = 6;
/// Pauses are in a row if less than this is between them.
pub const CALM_AFTER: Duration = Duration::from_secs(60);
/// How long a member is shut out.
pub const SHUT_OUT: Duration = Duration::from_secs(300);

/// What only a broken or hostile node sends costs this much: forged, undecodable or oversized
/// frames.
const FORGED_COST: u64 = 10;
/// Cost of a record that does not follow the sender's own feed: it has forked itself, or lies.
const MIS_SEQUENCED_COST: u64 = 5;
/// Cost of a call beyond the limit for pulls or streams.
const TOO_MANY_COST: u64 = 1;
/// A new stream costs as much as this many frames without news.
pub(super) const STREAM_COST: u64 = 10;

/// From which bucket a refusal is paid, and how much it costs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cost {
    /// Nothing: this node may be the one that is behind.
    Nothing,
    /// Paid as stale frames are.
    Stale(u64),
    /// Paid as refused frames are.
    Refused(u64),
}

/// The cost of a refusal, by its code. Only what no honest node sends costs much; what an honest
/// node may send by mistake, or because it knows more than this one, costs little or nothing.
pub(super) fn refusal_cost(code: &str) -> Cost {
    match code {
        // The sender has another charter, protocol or release than this node, or knows another member's fork.
        PROGRAM_TOO_OLD | "UNKNOWN_CHARTER" | "UNKNOWN_PREVIOUS" | "UNREADABLE_CHARTER"
        | "WRONG_PROTOCOL" => Cost::Nothing,
        // An honest member's push may overtake the repair of an earlier loss, and its clock may be
        // wrong. Only the number of such frames shows a hostile member.
        "GAP" | "TOO_MANY_WAITING" | "UNKNOWN_VERSION" => Cost::Stale(1),
        "WRONG_PREVIOUS" | "WRONG_FEED_ROOT" | "TIME_NOT_LATER" | "CHARTER_VERSION_LOWER" => {
            Cost::Refused(MIS_SEQUENCED_COST)
        }
        "TOO_MANY_PULLS" | "TOO_MANY_STREAMS" => Cost::Refused(TOO_MANY_COST),
        _ => Cost::Refused(FORGED_COST),
    }
}

/// A bucket of tokens that fills with time. A charge is always taken, so a bucket can be overdrawn.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Bucket {
    burst: u64,
    a_second: u64,
    /// Millionths of a token; below zero it is overdrawn.
    level: i64,
    filled_at: Duration,
}

const MILLION: i64 = 1_000_000;

impl Bucket {
    fn full(burst: u64, a_second: u64, now: Duration) -> Self {
        Self {
            burst,
            a_second,
            level: millionths(burst),
            filled_at: now,
        }
    }

    fn fill(&mut self, now: Duration) {
        let passed = now.saturating_sub(self.filled_at).as_micros();
        let passed = saturating_i64(passed);
        // So many tokens a second are as many millionths a microsecond.
        let a_microsecond = saturating_i64(self.a_second);
        let filled = self
            .level
            .saturating_add(passed.saturating_mul(a_microsecond));
        self.level = filled.min(millionths(self.burst));
        self.filled_at = self.filled_at.max(now);
    }

    /// Takes tokens, and returns whether the bucket is overdrawn then.
    fn charge(&mut self, tokens: u64, now: Duration) -> bool {
        self.fill(now);
        // The debt is capped, so that frames that were in flight together do not take for ever to pay off.
        let least = -millionths(self.burst);
        self.level = self.level.saturating_sub(millionths(tokens)).max(least);
        self.level < 0
    }

    fn give_back(&mut self, tokens: u64, now: Duration) {
        self.fill(now);
        self.level = self
            .level
            .saturating_add(millionths(tokens))
            .min(millionths(self.burst));
    }

    /// How long the bucket stays overdrawn.
    fn debt(&self, now: Duration) -> Duration {
        let mut bucket = self.clone();
        bucket.fill(now);
        let missing = u64::try_from(bucket.level.saturating_neg()).unwrap_or(0);
        Duration::from_micros(missing.div_ceil(self.a_second.max(1)))
    }
}

fn millionths(tokens: u64) -> i64 {
    i64::try_from(tokens)
        .unwrap_or(i64::MAX)
        .saturating_mul(MILLION)
}

/// A bucket whose overdraft has a penalty.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ViolationKind {
    /// Frames and records that were refused.
    Refusals,
    /// Records that were known already, and frames without news.
    Stale,
}

impl ViolationKind {
    /// A stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Refusals => "REFUSED_FRAMES",
            Self::Stale => "NOTHING_NEW",
        }
    }
}

/// Whether a member's frames are read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AccountState {
    /// They are read.
    Open,
    /// They are not read for a while.
    Paused {
        /// Until when.
        until: Duration,
    },
    /// The member is shut out: its streams and pulls are refused.
    Shut {
        /// Until when.
        until: Duration,
    },
}

/// The consequence of an overdraft.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Penalty {
    /// The member's frames are not read for this long.
    Paused(Duration),
    /// The member is shut out for [`SHUT_OUT`].
    ShutOut,
}

/// One member's budget. All times count from the same instant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Budget {
    bytes: Bucket,
    records: Bucket,
    refusals: Bucket,
    stale: Bucket,
    pulls: Bucket,
    state: AccountState,
    /// The bucket that was overdrawn last.
    pub overdrawn_by: Option<ViolationKind>,
    /// Pauses in a row, and when the last of them ended or will end.
    in_a_row: u32,
    last_pause: Duration,
    /// How often the member was paused.
    pub pauses: u64,
    /// How often the member was shut out.
    pub shut_outs: u64,
}

impl Budget {
    /// A full budget.
    pub fn new(now: Duration) -> Self {
        Self {
            bytes: Bucket::full(BYTES_BURST, BYTES_A_SECOND, now),
            records: Bucket::full(RECORDS_BURST, RECORDS_A_SECOND, now),
            refusals: Bucket::full(REFUSALS_BURST, REFUSALS_A_SECOND, now),
            stale: Bucket::full(STALE_BURST, STALE_A_SECOND, now),
            pulls: Bucket::full(PULLS_BURST, PULLS_A_SECOND, now),
            state: AccountState::Open,
            overdrawn_by: None,
            in_a_row: 0,
            last_pause: now,
            pauses: 0,
            shut_outs: 0,
        }
    }

    /// Charges for a frame's size, whatever is in it.
    pub fn charge_volume(&mut self, bytes: u64, records: u64, now: Duration) {
        self.bytes.charge(bytes, now);
        self.records.charge(records, now);
    }

    /// Charges for harm, and returns the penalty if the bucket is overdrawn.
    pub fn charge_harm(
        &mut self,
        harm: ViolationKind,
        cost: u64,
        now: Duration,
    ) -> Option<Penalty> {
        if cost == 0 {
            return None;
        }
        let bucket = match harm {
            ViolationKind::Refusals => &mut self.refusals,
            ViolationKind::Stale => &mut self.stale,
        };
        let overdrawn = bucket.charge(cost, now);
        // Frames that were under way when the pause began cause no second penalty.
        (overdrawn && self.state(now) == AccountState::Open).then(|| self.penalise(harm, now))
    }

    /// Credits records that were new to this node.
    pub fn credit_new(&mut self, records: u64, now: Duration) {
        self.stale.give_back(records, now);
    }

    /// Takes a token for a pull, and returns whether there was one.
    pub fn start_pull(&mut self, now: Duration) -> bool {
        let granted = !self.pulls.charge(1, now);
        if !granted {
            self.pulls.give_back(1, now);
        }
        granted
    }

    fn penalise(&mut self, harm: ViolationKind, now: Duration) -> Penalty {
        if now >= self.last_pause.saturating_add(CALM_AFTER) {
            self.in_a_row = 0;
        }
        self.overdrawn_by = Some(harm);
        if self.in_a_row >= MAX_PAUSES {
            self.in_a_row = 0;
            self.shut_outs += 1;
            self.last_pause = now.saturating_add(SHUT_OUT);
            self.state = AccountState::Shut {
                until: self.last_pause,
            };
            return Penalty::ShutOut;
        }
        let pause = FIRST_PAUSE
            .saturating_mul(1 << self.in_a_row.min(16))
            .min(MAX_PAUSE);
        self.in_a_row += 1;
        self.pauses += 1;
        self.last_pause = now.saturating_add(pause);
        self.state = AccountState::Paused {
            until: self.last_pause,
        };
        Penalty::Paused(pause)
    }

    /// Whether the member's frames are read. A delay for their volume does not show here.
    pub fn state(&self, now: Duration) -> AccountState {
        match self.state {
            AccountState::Paused { until } | AccountState::Shut { until } if until <= now => {
                AccountState::Open
            }
            state => state,
        }
    }

    /// How long to wait because of the volume that the member has sent.
    pub fn volume_delay(&self, now: Duration) -> Duration {
        self.bytes.debt(now).max(self.records.debt(now))
    }

    /// How long to wait before the member's next frame is read; `None` while it is shut out.
    pub fn next_frame_delay(&self, now: Duration) -> Option<Duration> {
        let volume_delay = self.volume_delay(now);
        match self.state(now) {
            AccountState::Open => Some(volume_delay),
            AccountState::Paused { until } => Some(volume_delay.max(until.saturating_sub(now))),
            AccountState::Shut { .. } => None,
        }
    }
}

#[cfg(test)]
mod tests;
