//! Signs the loans' flags that have waited for room, one page in each tick.

use interlock_record::{Reason, Time};

use super::{BACK_OFF, Executor};
use crate::ledger::LedgerError;
use crate::local::Actor;
use crate::replica::member::loans::{Recovery, WaitingQueue};
use crate::replica::step::interface::{LoanBatch, Write, WriteOutcome};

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
        !self.is_idle && self.paused_at.is_none_or(|at| !(at..at.plus(BACK_OFF)).contains(&now))
    }
}

impl Executor<'_, '_> {
    pub(super) fn sign_waiting_flags(&mut self) -> Result<(), LedgerError> {
        let now = self.work.now;
        for queue in WaitingQueue::ALL {
            if self.timers.waiting[queue as usize].is_due(now)
                && queue.has_room(self.feeds, now)
                && !self.decisions.settings.simulates(Reason::Overdue)
                && self.publisher.not_signing(self.feeds, now).is_none()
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

    fn sign_page(&mut self, queue: WaitingQueue) -> Result<WaitingPass, LedgerError> {
        let paused = WaitingPass { paused_at: Some(self.work.now), ..WaitingPass::default() };
        let WaitingPass { from, mut has_signed, .. } =
            std::mem::take(&mut self.timers.waiting[queue as usize]);
        let (loans, next) = queue.page(&from, self.work)?;
        let is_idle = from.is_empty() && next.is_none() && loans.is_empty();
        if !loans.is_empty() {
            // The lost reports may have corrected these.
            let is_outdated = Recovery::read(self.feeds, &self.work.draft)?.is_pending();
            let (false, Ok(seed)) = (is_outdated, self.seed()) else { return Ok(paused) };
            let batch = LoanBatch::new(loans, seed, Actor::node());
            let write =
                Write::Loans(LoanBatch { within_quota: true, signs_waiting: true, ..batch });
            let Ok(WriteOutcome::Loans(done)) = self.apply(write, &Actor::node(), None)? else {
                return Ok(paused);
            };
            has_signed |= done.sequence > 0;
        }
        Ok(match next {
            Some(from) => WaitingPass { from, has_signed, ..WaitingPass::default() },
            None if is_idle || has_signed => WaitingPass { is_idle, ..WaitingPass::default() },
            None => paused,
        })
    }
}
