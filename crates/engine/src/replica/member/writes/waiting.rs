//! Signs the loans' flags that have waited for room, one page in each tick, and withdraws
//! those whose reports are recalled afterwards.

use interlock_record::{Reason, Statement, Time};

use super::{BACK_OFF, WriteExecutor};
use crate::ledger::{Column, Ledger as _, Result, end_of_prefix};
use crate::local::Actor;
use crate::replica::evidence::known::{DelayedReport, LATE_RECALLS};
use crate::replica::member::loans::{LossRecovery, WaitingQueue};
use crate::replica::step::interface::{LoanBatch, SaltedDraft, Write, WriteOutcome};

/// The progress through one queue. The queue itself is in the ledger, so a restart loses nothing.
#[derive(Debug, Default)]
pub(super) struct WaitingPass {
    /// Where the pass continues; empty at its start.
    from: Vec<u8>,
    /// Whether it has signed anything. The next pass then begins as soon as there is room.
    has_signed: bool,
    /// When a pass last ended without progress.
    paused_at: Option<Time>,
    /// Whether the queue is known to be empty.
    is_idle: bool,
}

impl WaitingPass {
    pub(super) const fn wake(&mut self) {
        self.is_idle = false;
    }

    fn is_due(&self, now: Time) -> bool {
        !self.is_idle
            && self
                .paused_at
                .is_none_or(|at| !(at..at.plus(BACK_OFF)).contains(&now))
    }
}

impl WriteExecutor<'_, '_> {
    pub(super) fn sign_waiting_flags(&mut self) -> Result<()> {
        let now = self.work.now;
        for queue in WaitingQueue::ALL {
            if self.timers.waiting[queue as usize].is_due(now)
                && queue.has_room(self.feeds, now)
                && !self.decisions.settings.simulates(Reason::Overdue)
                && self.can_sign()
            {
                let pass = self.sign_page(queue)?;
                let has_more = !pass.from.is_empty();
                self.timers.waiting[queue as usize] = pass;
                // The more urgent queue gets the room first.
                if has_more {
                    break;
                }
            }
        }
        Ok(())
    }

    /// Continues the oldest recall that has late flags left, or else removes expired delays.
    pub(super) fn continue_late_recalls(&mut self) -> Result<()> {
        let now = self.work.now;
        let end = end_of_prefix(LATE_RECALLS);
        if self
            .timers
            .recall_failed_at
            .is_some_and(|at| (at..at.plus(BACK_OFF)).contains(&now))
        {
            return Ok(());
        }
        if let Some((task, _)) = self
            .work
            .draft
            .range(Column::Meta, LATE_RECALLS, &end, 1)?
            .pop()
        {
            return self.withdraw_late_flags(&task).map(drop);
        }
        let retention = self.feeds.charters.limits_at(now).retention;
        DelayedReport::remove_before(self.work.horizon().minus(retention), &mut self.work.draft)
    }

    /// Withdraws one page of a recall's late flags. Returns whether more are left.
    pub(super) fn withdraw_late_flags(&mut self, task: &[u8]) -> Result<bool> {
        let Some(from) = self.work.draft.get(Column::Meta, task)? else {
            return Ok(false);
        };
        // Without the row, the recall was retracted meanwhile. Another feed's was previewed and approved without these flags.
        if let Some(bytes) = self
            .work
            .draft
            .get(Column::Recalls, &task[LATE_RECALLS.len()..])?
            && let Some((at, recall)) = self.reader().valid_recall(&bytes)?
            && at.feed == self.feeds.own.number
        {
            let (withdrawals, next) = self.reader().late_withdrawals(&recall, at.time, &from)?;
            if !withdrawals.is_empty() && !self.sign_withdrawals(withdrawals)? {
                self.timers.recall_failed_at = Some(self.work.now);
                return Ok(true);
            }
            if let Some(next) = next {
                self.work.draft.put_bytes(Column::Meta, task, next);
                return Ok(true);
            }
        }
        self.work.draft.remove(Column::Meta, task);
        Ok(false)
    }

    /// Returns whether all were signed. They leave a part of the daily limit for new flags.
    fn sign_withdrawals(&mut self, withdrawals: Vec<Statement>) -> Result<bool> {
        let Ok(mut seed) = self.seed() else {
            return Ok(false);
        };
        let Self {
            feeds,
            publisher,
            work,
            ..
        } = self;
        let count = withdrawals.len();
        let room = (1..=count)
            .take_while(|it| feeds.has_room_for_waiting(work.now, *it))
            .count();
        let drafts: Vec<_> = withdrawals
            .into_iter()
            .take(room)
            .map(|it| SaltedDraft::new(seed.bytes(), it))
            .collect();
        Ok(room > 0
            && publisher.check_up_to_date(feeds, work)?.is_ok()
            && publisher
                .sign_derived(&drafts, Vec::new(), feeds, work)?
                .is_ok()
            && room == count)
    }

    fn sign_page(&mut self, queue: WaitingQueue) -> Result<WaitingPass> {
        let paused = WaitingPass {
            paused_at: Some(self.work.now),
            ..WaitingPass::default()
        };
        let WaitingPass {
            from,
            mut has_signed,
            ..
        } = std::mem::take(&mut self.timers.waiting[queue as usize]);
        let (loans, next) = queue.page(&from, self.work)?;
        let is_idle = from.is_empty() && next.is_none() && loans.is_empty();

        if !loans.is_empty() {
            // The lost reports may have corrected these.
            let is_outdated = LossRecovery::read(self.feeds, &self.work.draft)?.is_pending();
            let seed = match self.seed() {
                Ok(seed) if !is_outdated => seed,
                _ => return Ok(paused),
            };

            let batch = LoanBatch::new(loans, seed, Actor::node());
            let write = Write::Loans(LoanBatch {
                within_quota: true,
                signs_waiting: true,
                ..batch
            });
            let Ok(WriteOutcome::Loans(done)) = self.apply(write, &Actor::node(), None)? else {
                return Ok(paused);
            };
            has_signed |= done.sequence > 0;
        }

        Ok(match next {
            Some(from) => WaitingPass {
                from,
                has_signed,
                ..WaitingPass::default()
            },
            None if is_idle || has_signed => WaitingPass {
                is_idle,
                ..WaitingPass::default()
            },
            None => paused,
        })
    }
}
