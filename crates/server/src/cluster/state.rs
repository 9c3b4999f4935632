//! The leader's state: what it knows beyond its store, and every node needs for its answers.

use std::collections::VecDeque;
use std::time::Duration;

use interlock_engine::ledger::rows::{CustomerCountsRow, JumpRow};
use interlock_engine::replica::{ClockState, ClockStatus};
use interlock_node::readiness::SyncStatus;
use interlock_node::writer::{Freshness, Report};
use interlock_record::{Digest, FeedId, Span, Time};
use interlock_rules::charter::UnreadableCharter;
use interlock_types::loss::LossRow;
use interlock_wire::sibling::{self, LeaderState};
use interlock_wire::v1::DegradedReason;
use prost::Message as _;
use tokio::time::Instant;

/// How long a new leader has to reconnect to other members before their absence degrades answers.
/// Together with the lease it stays below the lag that any node tolerates.
pub(super) const RECONNECT_GRACE: Duration = Duration::from_secs(6);
/// By how many microseconds the leader's time may seem old just because it took a while to arrive.
const MAX_DELAY: i64 = 100_000;
/// How far a standby's clock may be from the leader's time before it is degraded.
pub(super) const MAX_CLOCK_OFFSET: Span = Span::from_secs(10);
/// From how many states the offset between the clocks is estimated.
const SAMPLES: usize = 16;

/// The states of a clock, by their numbers in the message. New ones go at the end.
const CLOCK_STATES: [ClockState; 6] = [
    ClockState::Good,
    ClockState::Uncertain,
    ClockState::Apart,
    ClockState::BehindRecords,
    ClockState::Unconfirmed,
    ClockState::Jumped,
];

/// The part of the state that the writer of `feed` supplies.
pub(super) fn encode(
    feed: FeedId,
    fresh: &Freshness,
    report: &Report,
    degraded: Vec<DegradedReason>,
) -> LeaderState {
    let is_confirmed = report.has_own_records && !fresh.lacks_own_records;
    let confirmed_feed = is_confirmed.then_some(feed.number.0);
    let is_complete = is_confirmed && !report.awaits_answers;
    let state = (0..)
        .zip(CLOCK_STATES)
        .find(|(_, state)| *state == fresh.clock.state);

    LeaderState {
        at: fresh.at.micros(),
        horizon: report.horizon.micros(),
        frontier: fresh.frontier.to_vec(),
        unheard: fresh.unheard.iter().map(ToString::to_string).collect(),
        missing_statements: fresh.missing_statements,
        unreadable_charter: fresh
            .unreadable_charter
            .map(|charter| sibling::UnreadableCharter {
                id: charter.id.to_vec(),
                version: charter.version,
                rules: charter.rules,
                issued_at: charter.issued_at.micros(),
            }),
        clock: Some(sibling::Clock {
            state: state.map_or(0, |(number, _)| number),
            ahead: fresh.clock.ahead,
            jump: fresh.clock.jump.map(|jump| jump.encode_to_vec()),
        }),
        degraded: degraded.into_iter().map(Into::into).collect(),
        is_catching_up: report.is_catching_up(),
        confirmed_feed,
        complete_feed: is_complete.then_some(feed.number.0),
        customers: report.customers.by_epoch.clone(),
        customer_cohorts: report.customers.encode_to_vec(),
        ..LeaderState::default()
    }
}

/// The leader's counts of customers.
pub(super) fn customers(state: &LeaderState) -> Result<CustomerCountsRow, prost::DecodeError> {
    let cohorts = CustomerCountsRow::decode(state.customer_cohorts.as_slice())?.cohorts;
    Ok(CustomerCountsRow {
        by_epoch: state.customers.clone(),
        cohorts,
    })
}

/// Keeps the previous leader's findings about other members, whom the new one is still dialling.
pub(super) fn carry_over(state: &mut LeaderState, previous: &LeaderState) {
    let about_peers = [DegradedReason::Behind, DegradedReason::Isolated].map(i32::from);
    state
        .degraded
        .retain(|it| !about_peers.contains(it) || previous.degraded.contains(it));
    state
        .unheard
        .retain(|member| previous.unheard.contains(member));
    state.counts_partial |= previous.counts_partial;
    state.is_catching_up &= previous.is_catching_up;
}

/// Whether other nodes should learn of `new` at once, and not with the next renewal.
pub(super) fn is_news(new: &LeaderState, old: &LeaderState) -> bool {
    let clock_state = |state: &LeaderState| state.clock.as_ref().map(|clock| clock.state);
    (&new.degraded, &new.unheard, &new.customers) != (&old.degraded, &old.unheard, &old.customers)
        || new.customer_cohorts != old.customer_cohorts
        || (new.complete_feed, new.confirmed_feed) != (old.complete_feed, old.confirmed_feed)
        || new.counts_partial != old.counts_partial
        || new.compared_after_switch != old.compared_after_switch
        || clock_state(new) != clock_state(old)
}

/// The freshness of a store that has the leader's steps. `correction` is how far this node's clock
/// is ahead of the leader's time, and `seen_at` is when the state was new. `loss` is the store's.
pub(super) fn freshness(
    state: &LeaderState,
    loss: Option<LossRow>,
    correction: i64,
    seen_at: Instant,
) -> Freshness {
    let clock = state.clock.clone().unwrap_or_default();
    let unreadable = |charter: &sibling::UnreadableCharter| UnreadableCharter {
        id: digest(&charter.id),
        version: charter.version,
        rules: charter.rules,
        issued_at: time(charter.issued_at),
    };
    Freshness {
        frontier: digest(&state.frontier),
        unheard: state
            .unheard
            .iter()
            .filter_map(|member| member.parse().ok())
            .collect(),
        unreadable_charter: state.unreadable_charter.as_ref().map(unreadable),
        missing_statements: state.missing_statements,
        clock: ClockStatus {
            state: CLOCK_STATES
                .get(clock.state as usize)
                .copied()
                .unwrap_or(ClockState::Uncertain),
            ahead: clock.ahead,
            correction,
            jump: clock
                .jump
                .and_then(|jump| JumpRow::decode(jump.as_slice()).ok()),
        },
        at: time(state.at),
        // The leader has judged these, and sends its degraded reasons.
        sync: SyncStatus::in_sync(seen_at),
        is_empty: false,
        lacks_own_records: false,
        has_future_record: false,
        // The store has this, so it needs no leader's verdict.
        has_lost_commits: loss.is_some_and(|loss| loss.degrades),
    }
}

pub(super) fn time(micros: i64) -> Time {
    Time::from_micros(micros).unwrap_or(Time::MIN)
}

fn digest(bytes: &[u8]) -> Digest {
    Digest::from_slice(bytes).unwrap_or(Digest([0; 32]))
}

/// Estimates how far this node's clock is ahead of the leader's time, so that all nodes answer as of
/// the same time, and none as of a time before a write that it has applied.
#[derive(Debug, Default)]
pub(super) struct ClockOffset(VecDeque<i64>);

impl ClockOffset {
    /// Notes this node's clock minus the time of a state that has just been written.
    pub(super) fn add(&mut self, sample: i64) {
        // After a jump of the clock, the earlier samples would hide it.
        let has_jumped = sample.saturating_sub(self.estimate(sample)) > MAX_CLOCK_OFFSET.micros();
        self.0.truncate(if has_jumped { 0 } else { SAMPLES - 1 });
        self.0.push_front(sample);
    }

    /// The offset in microseconds, given the same difference for the latest state, which may be old.
    pub(super) fn estimate(&self, latest: i64) -> i64 {
        // Each sample is the offset plus a delay, so the least one is the best.
        let least = self.0.iter().copied().min().unwrap_or(0).min(latest);
        if (0..=MAX_DELAY).contains(&least) {
            0
        } else {
            least
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_standby_gets_the_counts_of_customers() {
        use interlock_engine::ledger::rows::{CustomerRow, PepperId};
        let mut counts = CustomerCountsRow::default();
        counts.add(&CustomerRow {
            peppers: vec![PepperId::default()],
            ..CustomerRow::default()
        });
        let totals = LeaderState {
            customers: counts.by_epoch.clone(),
            ..LeaderState::default()
        };
        let with_cohorts = LeaderState {
            customer_cohorts: counts.encode_to_vec(),
            ..totals.clone()
        };
        assert_eq!(customers(&with_cohorts), Ok(counts));
        assert!(is_news(&with_cohorts, &totals));
    }

    #[test]
    fn a_standby_goes_by_the_leaders_time_and_ignores_delays() {
        let estimate = |samples: &[i64], latest| {
            let mut offset = ClockOffset::default();
            for sample in samples {
                offset.add(*sample);
            }
            offset.estimate(latest)
        };
        assert_eq!(
            estimate(&[], 86_400_000_000),
            0,
            "an old state says nothing about clocks"
        );
        assert_eq!(
            estimate(&[], -7),
            -7,
            "never before a write that is applied"
        );
        assert_eq!(estimate(&[40_000, 2_000_000], 2_000_000), 0);
        assert_eq!(
            estimate(&[40_000, 86_400_000_000], 86_400_000_000),
            86_400_000_000,
            "a jump"
        );
        assert_eq!(
            estimate(&[5_040_000, 5_002_000, 5_900_000], 5_900_000),
            5_002_000
        );
    }

    #[test]
    fn partial_counts_are_news_and_outlast_a_change_of_leader() {
        let mut state = LeaderState::default();
        assert!(is_news(
            &LeaderState {
                compared_after_switch: true,
                ..state.clone()
            },
            &state
        ));
        let partial = LeaderState {
            counts_partial: true,
            ..state.clone()
        };
        assert!(is_news(&partial, &state));
        carry_over(&mut state, &partial);
        assert!(state.counts_partial);
    }

    #[test]
    fn a_loss_in_the_store_degrades_whatever_the_leader_says() {
        let is_degraded = |degrades| {
            let loss = Some(LossRow {
                degrades,
                ..LossRow::default()
            });
            freshness(&LeaderState::default(), loss, 0, Instant::now()).has_lost_commits
        };
        assert!(is_degraded(true) && !is_degraded(false));
    }
}
