//! What the records and the charter say of this node's clock, and the time of each step.

use std::collections::BTreeMap;

use interlock_record::{Span, Time};
use interlock_types::not_signing::NotSigning;

use crate::replica::replication::accept::Feeds;
use crate::replica::step::clock::{
    CLOCK_MARGIN, CheckMode, ClockCheck, ClockEvidence, ClockSample, ClockSet, MAX_SET_BACK,
    StepTime,
};

impl Feeds {
    /// Begins a step when this node's clock shows `clock`, and returns the time that the step uses.
    /// Checks the clock if time has passed, or if the clock was set.
    pub(crate) fn begin_step(&mut self, clock: Time, ticks: bool) -> StepTime {
        if self.clock.mode == CheckMode::Off {
            return StepTime {
                now: clock,
                set_back: false,
            };
        }

        let is_connected = self.gossip.is_connected();
        let was_set = self.clock.note_clock(clock, is_connected);
        if was_set || ticks {
            let mut evidence = self.clock_evidence(clock);
            let may_believe = self.clock.may_adopt() && !evidence.confirms_time_before();
            let believed = |set: &mut ClockSet| may_believe && set.is_believed(clock, is_connected);
            if let Some(set) = self.clock.set.take_if(believed) {
                evidence.ahead_of_before -= set.by;
            }
            self.clock.decide(&evidence);
        }
        if was_set {
            // Peers answer with what their clocks show.
            self.gossip.announce_by(self.clock.status.time(clock));
        }

        let check = &mut self.clock;
        let now = check.status.time(clock);
        let set_back = now.plus(MAX_SET_BACK) < check.reached;
        check.reached = if set_back {
            now
        } else {
            now.max(check.reached)
        };
        StepTime { now, set_back }
    }

    /// Checks the clock again, after a step's comparisons and before it signs anything: the first
    /// answers after a start may both allow signing and show that the clock is wrong. While it is
    /// wrong already, that can wait: the time of this step stays what it is.
    pub(crate) fn recheck_clock(&mut self, clock: Time) {
        let ClockCheck {
            mode,
            has_news,
            status,
            ..
        } = &self.clock;
        if *mode == CheckMode::On && *has_news && !status.state.is_wrong() {
            let evidence = self.clock_evidence(clock);
            self.clock.decide(&evidence);
        }
    }

    /// Why not to sign at `now` because of the clock: it is wrong, or it was ahead when this node
    /// signed last. The next record must be later than the last, and would have to wait at every
    /// other member.
    pub(crate) fn clock_problem(&self, now: Time) -> Option<NotSigning> {
        self.clock
            .not_signing()
            .map(NotSigning::Clock)
            .or_else(|| self.future_record(now))
    }

    /// Whether this feed's last record was signed while the clock was ahead.
    pub(crate) fn future_record(&self, now: Time) -> Option<NotSigning> {
        let last = self.heads.get(self.own)?.time?;
        (last > now.plus(self.charters.limits_at(now).max_clock_skew))
            .then_some(NotSigning::LastRecordInFuture { now, until: last })
    }

    /// What is known of this node's clock, which shows `clock`.
    fn clock_evidence(&mut self, clock: Time) -> ClockEvidence {
        let charter = self.charters.newest();
        let own_group = charter.group_of(self.own.member);
        let others = charter
            .groups()
            .into_iter()
            .filter(|group| Some(*group) != own_group);
        let other_groups = others.count();
        self.clock.other_groups = other_groups;

        // Clocks are judged by a majority of groups, so each group contributes one sample.
        let mut compared: BTreeMap<&str, ClockSample> = BTreeMap::new();
        for (member, samples) in &self.clock.peers {
            let group = charter
                .group_of(*member)
                .filter(|group| Some(*group) != own_group);
            if let Some((group, sample)) = group.zip(samples.best(clock)) {
                let best = compared.entry(group).or_insert(sample);
                if sample.round_trip < best.round_trip {
                    *best = sample;
                }
            }
        }
        let compared = compared.into_values().collect();

        // A clock that was found wrong gets no margin: it must return to within the charter's limit.
        let margin = if self.clock.status.state.is_wrong() {
            Span::ZERO
        } else {
            CLOCK_MARGIN
        };
        let limit = charter.limits.max_clock_skew.micros() + margin.micros();
        let limit = Span::from_micros(limit).unwrap_or(Span::MAX);

        let needed = ClockEvidence::needed(other_groups);
        ClockEvidence {
            clock,
            limit,
            other_groups,
            compared,
            records: self.reached_by_others(clock.plus(limit), needed),
            ahead_of_before: self.clock.status.correction,
        }
    }

    /// The latest time that the records of `groups` other groups have reached, if that is after `after`.
    fn reached_by_others(&self, after: Time, groups: usize) -> Option<Time> {
        let charter = self.charters.newest();
        let own_group = charter.group_of(self.own.member);
        let mut latest: BTreeMap<&str, Time> = BTreeMap::new();
        for (feed, time) in self.last_times().filter(|(_, time)| *time > after) {
            let group = charter
                .group_of(feed.member)
                .filter(|group| Some(*group) != own_group);
            if let Some(group) = group {
                let known = latest.entry(group).or_insert(time);
                *known = time.max(*known);
            }
        }
        let mut times: Vec<Time> = latest.into_values().collect();
        times.sort_unstable();
        times.len().checked_sub(groups).map(|index| times[index])
    }
}
