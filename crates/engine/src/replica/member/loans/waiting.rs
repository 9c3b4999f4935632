//! Keeps track of the flags that wait for room in the quota or a daily limit.
//!
//! A waiting flag is only a mark on its state. It is derived again when its turn comes, so it follows every
//! report, cure and dispute in between.

use interlock_record::{Reason, Recall, Span, Statement, StatementId, Time, WithdrawCause};
use interlock_rules::evidence::recalls;

use super::derive::Derived;
use super::easing::FlagTrend;
use super::merge::{MergedLoan, time};
use crate::ledger::rows::{DatedState, LoanRow, StoredRow as _, WaitingFlag};
use crate::ledger::{Column, LOANS, Ledger as _, Result, end_of_prefix};
use crate::replica::evidence::known::{DelayedReport, EvidenceReader, History};
use crate::replica::publish::reader;
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{LoanCaveat, LoanReport};
use crate::replica::step::work::Work;

/// The key prefix of the queues, in the column `meta`.
const QUEUES: &[u8] = b"loan-waiting/";
/// The key prefix, in the same column, of the hours in which flags began to wait.
const HOURS: &[u8] = b"loan-waited/";
/// A queue entry has only this many bytes of a loan's key, and stands for all loans whose keys
/// begin with them. Backups do not seal it, so it must not identify one loan.
pub(super) const BUCKET_BYTES: usize = 2;
/// How many entries one page reads.
const PAGE: usize = 16;

/// The loans with a waiting flag of one kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum WaitingQueue {
    /// Current flags that are milder than the one before.
    Easings,
    /// Current flags that only renew the one before.
    Renewals,
    /// History flags.
    History,
}

impl WaitingQueue {
    /// The most urgent first.
    pub(crate) const ALL: [Self; 3] = [Self::Easings, Self::Renewals, Self::History];

    /// The part of a quota that these flags leave for more urgent ones.
    pub(super) const fn reserve(self, quota: u64) -> u64 {
        match self {
            Self::Easings => quota / 5,
            // Imports stop at four fifths of the quota, and must still find room.
            Self::Renewals => quota / 5 * 2,
            Self::History => quota / 2,
        }
    }

    /// Whether the quota and the daily limit have room for a flag of this queue now.
    pub(crate) fn has_room(self, feeds: &Feeds, now: Time) -> bool {
        feeds
            .quota_use(now)
            .is_none_or(|it| it.used + self.reserve(it.flags) < it.flags)
            && feeds.has_room_for_waiting(now, 1)
    }

    /// One page of the queue's loans from the key `from` on, and the key of the next page. Removes
    /// the entries whose loans no longer wait.
    pub(crate) fn page(
        self,
        from: &[u8],
        work: &mut Work<'_>,
    ) -> Result<(Vec<LoanReport>, Option<Vec<u8>>)> {
        let prefix = self.key(&[]);
        let mut loans = Vec::new();
        let mut entries = work.draft.range(
            Column::Meta,
            from.max(&prefix[..]),
            &end_of_prefix(&prefix),
            PAGE + 1,
        )?;
        let next = entries
            .drain(PAGE.min(entries.len())..)
            .next()
            .map(|(key, _)| key);

        for (key, _) in entries {
            let found = loans.len();
            for (_, value) in work
                .draft
                .prefix(Column::Retention, &[LOANS, &key[prefix.len()..]].concat())?
            {
                let row = LoanRow::decode(&value)?;
                if self.contains(&row) {
                    loans.extend(LoanReport::of_row(&row, row.shown()));
                }
            }
            if loans.len() == found {
                work.draft.remove(Column::Meta, key);
            }
        }
        Ok((loans, next))
    }

    fn contains(self, row: &LoanRow) -> bool {
        let current = row.deciding_as_of();
        row.history.iter().any(|DatedState { state, waiting, .. }| {
            let queue = waiting.map(|it| {
                match (it.is_current && Some(state.as_of) == current, it.is_easing) {
                    (true, true) => Self::Easings,
                    (true, false) => Self::Renewals,
                    (false, _) => Self::History,
                }
            });
            queue == Some(self)
        })
    }

    fn key(self, bucket: &[u8]) -> Vec<u8> {
        [QUEUES, &[self as u8], bucket].concat()
    }
}

/// Queues a loan if it has waiting flags.
pub(super) fn enqueue(key: &[u8], row: &LoanRow, work: &mut Work<'_>) {
    if row
        .history
        .iter()
        .filter_map(|it| it.waiting)
        .any(|it| it.since >= work.now.micros())
    {
        work.draft.put_key(Column::Meta, hour_key(work.now));
    }

    for queue in WaitingQueue::ALL {
        if queue.contains(row) {
            work.draft
                .put_key(Column::Meta, queue.key(&key[LOANS.len()..][..BUCKET_BYTES]));
            work.has_queued_flags = true;
        }
    }
}

fn hour_key(at: Time) -> Vec<u8> {
    [
        HOURS,
        &(at.micros().max(0) / Span::from_secs(3_600).micros()).to_be_bytes(),
    ]
    .concat()
}

impl EvidenceReader<'_> {
    /// Whether flags began to wait during a recall's period, to the hour. The recall may then
    /// cancel them without changing any evidence.
    pub(crate) fn has_waited_during(self, recall: &Recall) -> Result<bool> {
        if recall.reason.is_some_and(|it| it != Reason::Overdue) {
            return Ok(false);
        }
        let Some(policy) = self.policy().reasons.get(&Reason::Overdue) else {
            return Ok(false);
        };

        let from = hour_key(recall.from.unwrap_or(self.now.minus(policy.max_life)));
        let to = end_of_prefix(&hour_key(recall.to.unwrap_or(self.now)));
        Ok(from < to && !self.ledger.range(Column::Meta, &from, &to, 1)?.is_empty())
    }
}

impl MergedLoan {
    /// If a flag that has just been signed had waited, remembers since when. Recalls match that
    /// time.
    pub(super) fn note_late_flag(
        &self,
        id: StatementId,
        statement: &Statement,
        work: &mut Work<'_>,
    ) {
        let Statement::Flag(flag) = statement else {
            return;
        };

        let dated = self.stored.history.iter().rfind(|it| {
            it.observed_at() == flag.observed_at.micros()
                && !self.changes.corrected.contains(&it.state.as_of)
        });
        if let Some(WaitingFlag { since, .. }) = dated.and_then(|it| it.waiting) {
            let rule_version = flag.rule_version.clone();
            DelayedReport {
                since,
                flag: id.to_vec(),
                rule_version,
                ..DelayedReport::default()
            }
            .store(&mut work.draft);
        }
    }

    /// Remembers which flags were withdrawn for a milder one that now waits, so that a recall can
    /// restore them. Call it after the withdrawals are signed.
    pub(super) fn note_eased_flags(&self, feeds: &Feeds, work: &mut Work<'_>) -> Result<()> {
        let Some(DatedState {
            state,
            waiting: Some(waiting),
            ..
        }) = self.row.dated_payment()
        else {
            return Ok(());
        };
        let known = self.stored.state_at(state.as_of).and_then(|it| it.waiting);
        if !waiting.is_easing || known == Some(*waiting) {
            return Ok(());
        }

        let eased: Vec<_> = {
            let history = reader(feeds, work).history(self.tags())?;
            let mut flags = history.own_flags(|it| {
                it.flag.reason == Reason::Overdue && it.has_case(Some(&self.number))
            });
            let last = flags.last().map(|it| it.placed.position.time);
            flags.retain(|it| {
                it.closed_at() > last
                    && history
                        .withdrawals(it.placed.id)
                        .all(|(end, _)| self.row.has_derived(end.id))
            });
            flags.iter().map(|it| it.placed.id.to_vec()).collect()
        };

        for flag in eased {
            DelayedReport {
                since: waiting.since,
                flag,
                eased_as_of: Some(state.as_of),
                rule_version: state.rule_version.clone(),
                facts: DelayedReport::facts(state),
            }
            .store(&mut work.draft);
        }
        Ok(())
    }

    /// Marks the states whose flags have to wait, and unmarks the others that were derived.
    /// `since` is the time that the feed's next record would have.
    pub(super) fn mark_waiting(&mut self, derived: &Derived, since: Time) {
        let payment = self.row.deciding_as_of();
        let current = if self.is_current() { payment } else { None };
        let follows = derived
            .summary
            .last_flag
            .map(|(id, _)| LoanRow::id_prefix(id));

        for &as_of in self
            .changes
            .reported
            .iter()
            .chain(&self.due)
            .chain(&current)
            .chain(derived.past.caveats.keys())
        {
            let is_due = self.is_due(as_of) || derived.past.caveats.contains_key(&as_of);
            let Some(dated) = self.row.state_at_mut(as_of) else {
                continue;
            };
            let is_current = Some(as_of) == current
                && matches!(derived.current.caveat, Some(LoanCaveat::FlagWaits(_)));
            let was_current =
                Some(as_of) == payment && dated.waiting.is_some_and(|it| it.is_current);
            // A back-fill does not derive the current flag, and a report derives only its own history flag.
            let keeps_mark = if was_current {
                self.is_backfill
            } else {
                !is_due
            };
            if !is_current && keeps_mark {
                continue;
            }

            let waits = is_current
                || derived
                    .past
                    .caveats
                    .get(&as_of)
                    .is_some_and(|it| is_waiting_history(*it));
            let known = if self.changes.corrected.contains(&as_of) {
                None
            } else {
                dated.waiting
            };
            let (since, follows) =
                known.map_or((since.micros(), follows), |it| (it.since, it.follows));
            let is_easing = is_current && derived.current.trend == FlagTrend::Easing;
            dated.waiting = waits.then_some(WaitingFlag {
                since,
                is_current,
                follows,
                is_easing,
            });
        }
    }

    /// Treats a waiting flag as signed and ended if the lender has since recalled it, erased the flag that it
    /// follows, or withdrawn the flag that it would replace.
    pub(super) fn cancel_waiting(&mut self, history: &History<'_>) -> Result<()> {
        let waiting = || {
            self.row
                .history
                .iter()
                .filter_map(|it| Some((&it.state, it.waiting?)))
        };
        let Some(first) = waiting().map(|(_, it)| it.since).min() else {
            return Ok(());
        };
        let later_recalls = history.reader.recalls_since(time(first))?;

        let mut cancelled = Vec::new();
        for (state, flag) in waiting() {
            let since = time(flag.since);
            let version = state.rule_version.as_deref();
            let is_recalled = later_recalls
                .iter()
                .any(|(at, it)| *at >= since && recalls(it, since, Reason::Overdue, version));
            if !self.changes.corrected.contains(&state.as_of)
                && (is_recalled || self.has_lost_predecessor(flag, history)?)
            {
                cancelled.push(state.as_of);
            }
        }

        for as_of in cancelled {
            if self.row.deciding_as_of() == Some(as_of) {
                self.row.flagged_as_of = Some(as_of);
            }
            if let Some(dated) = self.row.state_at_mut(as_of) {
                dated.waiting = None;
                dated.flagged.extend(
                    self.borrower
                        .iter()
                        .map(|it| LoanRow::tag_prefix(it.current)),
                );
            }
        }
        Ok(())
    }

    /// Whether the flag that a waiting one follows was erased, or another call has since withdrawn
    /// it.
    fn has_lost_predecessor(&self, flag: WaitingFlag, history: &History<'_>) -> Result<bool> {
        let Some(prefix) = flag.follows else {
            return Ok(false);
        };
        let previous = history
            .own_statements()
            .find(|it| LoanRow::id_prefix(it.id) == prefix);
        let Some(previous) = previous else {
            return Ok(true);
        };

        // A recall of the earlier report says nothing about this one.
        let by_recall = usize::from(history.reader.is_late_and_recalled(previous.id, &[])?);
        let ends = history
            .withdrawals(previous.id)
            .filter(|(end, _)| !self.row.has_derived(end.id));
        // After a repayment, the arrears still count as history.
        Ok(flag.is_current
            && ends.skip(by_recall).any(|(end, cause)| {
                cause != WithdrawCause::Repaid && end.position.time.micros() >= flag.since
            }))
    }
}

/// Whether a caveat says that a history flag waits.
pub(super) const fn is_waiting_history(caveat: LoanCaveat) -> bool {
    matches!(
        caveat,
        LoanCaveat::HistoryOverQuota(_) | LoanCaveat::HistoryOverDailyLimit
    )
}
