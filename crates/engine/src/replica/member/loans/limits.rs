//! Counts the statements of a batch of loan reports against the quota and the daily limits.

use std::collections::BTreeMap;

use interlock_record::{Flag, Statement, SubjectTag, WithdrawCause};
use interlock_rules::charter::day_of;

use super::derive::Derived;
use super::history::PastStates;
use super::waiting::WaitingQueue;
use crate::replica::evidence::known::{EvidenceReader, History, TagHistory};
use crate::replica::publish::withdrawal;
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{LoanBatch, LoanCaveat, MAX_FLAGS_ON_SUBJECT_A_DAY};

/// How the limits accept a loan's statements.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Admission {
    /// The quota has room for all of their flags.
    WithinQuota,
    /// They are signed, but the breaker holds them, because their flags exceed the quota.
    Held,
}

/// How much of the quota and the daily limits the batch has used so far.
pub(super) struct Budget<'a> {
    feeds: &'a Feeds,
    reader: EvidenceReader<'a>,
    /// Whether to refuse a flag that the breaker would hold.
    within_quota: bool,
    /// How many flags the quota had room for before the batch.
    quota: u64,
    /// How many flags it allows in a window.
    whole_quota: u64,
    /// The flags so far, including current ones over the quota.
    flags: u64,
    flags_by_tag: BTreeMap<SubjectTag, u64>,
    /// The feed's statements today, including the planned ones.
    statements: u64,
}

impl<'a> Budget<'a> {
    pub(super) fn new(batch: &LoanBatch, feeds: &'a Feeds, reader: EvidenceReader<'a>) -> Self {
        let quota = feeds.quota_use(reader.now);
        Self {
            feeds,
            reader,
            within_quota: batch.within_quota,
            quota: quota.map_or(u64::MAX, |it| it.flags.saturating_sub(it.used)),
            whole_quota: quota.map_or(0, |it| it.flags),
            flags: 0,
            flags_by_tag: BTreeMap::new(),
            statements: feeds.statements_today(reader.now),
        }
    }

    /// Takes the current flag out of the statements, to be signed later, unless it fits into the
    /// quota with the reserve of `queue` to spare. A flag that could never fit does not wait.
    pub(super) fn defer(&self, derived: &mut Derived, queue: Option<WaitingQueue>) {
        let reserve = queue.map_or(0, |it| it.reserve(self.whole_quota));
        let own = derived.statements.iter().filter(|it| is_flag(it)).count() as u64;
        let needed = own + reserve.min(self.whole_quota.saturating_sub(own));
        let pending = if self.within_quota {
            self.flags.min(self.quota)
        } else {
            self.flags
        };

        if own > 0
            && self.flags + needed > self.quota
            && let Some(room_at) = self.feeds.room_at(self.reader.now, (pending, needed))
        {
            derived.statements.retain(|it| !is_flag(it));
            derived.current.caveat = Some(LoanCaveat::FlagWaits(room_at));
        }
    }

    /// Counts a loan's current statements, or refuses them all.
    pub(super) fn admit(
        &mut self,
        statements: &[Statement],
        history: &History<'_>,
    ) -> Result<Admission, LoanCaveat> {
        let limits = self.reader.charters.limits_at(self.reader.now);
        let flagged = || {
            statements
                .iter()
                .filter(|it| is_flag(it))
                .filter_map(Statement::subject)
        };

        let total = self.statements + statements.len() as u64;
        let is_flooded = |on| self.flags_today(on) >= MAX_FLAGS_ON_SUBJECT_A_DAY;
        if (total > limits.statements_a_day && !statements.is_empty())
            || flagged().filter_map(|tag| history.tag(tag)).any(is_flooded)
        {
            return Err(LoanCaveat::OverDailyLimit);
        }

        let own = flagged().count() as u64;
        self.flags += own;
        let is_held = own > 0 && self.flags > self.quota;
        if is_held && self.within_quota {
            let room_for = |flags| self.feeds.room_at(self.reader.now, (self.quota, flags));
            let room_at = room_for(self.flags - self.quota).or_else(|| room_for(own));
            return Err(LoanCaveat::OverQuota(room_at));
        }

        self.statements = total;
        flagged().for_each(|tag| *self.flags_by_tag.entry(tag).or_default() += 1);
        Ok(if is_held {
            Admission::Held
        } else {
            Admission::WithinQuota
        })
    }

    /// For a refused loan, keeps only the statements that must not wait: cures, and withdrawals of
    /// mistakes.
    pub(super) fn admit_cures_and_retractions(
        &mut self,
        derived: &mut Derived,
        history: &History<'_>,
    ) {
        derived.past.flags.clear();
        derived.statements.retain(|it| match it {
            Statement::Withdraw(withdraw) => withdraw.cause == WithdrawCause::Error,
            other => matches!(other, Statement::Cure(_)),
        });
        if self.admit(&derived.statements, history).is_err() {
            derived.statements.clear();
        }
    }

    /// Adds the withdrawals of the outdated flags, because the flag that would replace them is
    /// waiting, held or refused.
    pub(super) fn admit_outdated(&mut self, derived: &mut Derived, history: &History<'_>) {
        // The cause REPAID would count as a repayment of today, and so overrule the waiting report.
        let mut ends: Vec<_> = derived
            .current
            .outdated
            .iter()
            .map(|id| withdrawal(*id, WithdrawCause::ExpiredEarly))
            .collect();
        ends.retain(|end| {
            derived
                .statements
                .iter()
                .all(|it| it.target() != end.target())
        });
        if self.admit(&ends, history).is_ok() {
            derived.statements.append(&mut ends);
        }
    }

    /// Keeps the history flags that fit. The others wait, because a held flag would not count as
    /// history.
    pub(super) fn admit_history(&mut self, derived: &mut Derived, history: &History<'_>) {
        let now = self.reader.now;
        let mut waiting = Vec::new();
        let reserve = WaitingQueue::History.reserve(self.whole_quota);
        let daily = self.reader.charters.limits_at(now).activities_a_day();
        let PastStates { flags, caveats, .. } = &mut derived.past;

        flags.retain(|(as_of, Flag { subject, .. })| {
            let today = history.tag(*subject).map_or(0, |on| self.flags_today(on));
            if self.statements >= daily || today >= MAX_FLAGS_ON_SUBJECT_A_DAY / 2 {
                caveats.insert(*as_of, LoanCaveat::HistoryOverDailyLimit);
                return false;
            }
            if self.flags + reserve >= self.quota {
                waiting.push(*as_of);
                return false;
            }
            self.flags += 1;
            self.statements += 1;
            *self.flags_by_tag.entry(*subject).or_default() += 1;
            true
        });

        if !waiting.is_empty() {
            let room_for = |flags| {
                self.feeds
                    .room_at(now, (self.flags.min(self.quota), reserve + flags))
            };
            let room_at = room_for(waiting.len() as u64).or_else(|| room_for(1));
            caveats.extend(
                waiting
                    .into_iter()
                    .map(|it| (it, LoanCaveat::HistoryOverQuota(room_at))),
            );
        }
    }

    /// How many flags this member has signed or planned on a tag today.
    fn flags_today(&self, on: &TagHistory<'_>) -> u64 {
        let today = day_of(self.reader.now);
        let signed = on
            .flags()
            .filter(|it| it.is_own() && day_of(it.placed.position.time) == today);
        signed.count() as u64 + self.flags_by_tag.get(&on.tag).copied().unwrap_or(0)
    }
}

pub(super) const fn is_flag(statement: &Statement) -> bool {
    matches!(statement, Statement::Flag(_))
}
