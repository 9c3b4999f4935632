//! Orders a loan's reports and closes, which a restored node may receive again in any order.
//!
//! A state replaces a close only if it is dated after that close, or if its node knows of the close.
//! Any other state may have been sent before, even if it is a correction.

use interlock_record::Span;

use super::{Entry, EntryDispute, Loan, Tombstone};
use crate::v1::{DisputeGround, Outcome, WithdrawCause};

/// A stored close may have no date. It is taken to have arrived within this time.
const MAX_CLOSE_DELAY: i64 = Span::from_secs(60).micros();

/// Whether a state of this date, from a node that knows the closes up to `known`, precedes a close.
fn precedes(date: Option<i64>, known: Option<i64>, close: Option<i64>) -> bool {
    date <= close && known < close
}

impl Tombstone {
    /// Whether a node sends this loan only because it has forgotten the deletion.
    pub fn refuses(&self, loan: &Loan) -> bool {
        let Some((deleted, sent)) = self.loan.zip(loan.version) else {
            return false;
        };
        // An undo covers no dates, so any report that arrives after it counts.
        sent.reported_at < deleted.reported_at
            || precedes(loan.last_run, sent.closed_until, deleted.closed_until)
    }
}

impl EntryDispute {
    /// Whether it says that the entry is not the borrower's, as it does unless it gives another ground.
    pub fn is_denial(&self) -> bool {
        matches!(
            self.ground(),
            DisputeGround::Unspecified | DisputeGround::NotMine
        )
    }
}

impl Entry {
    /// Whether a node sends this loan only because it has forgotten that the entry was closed.
    pub fn refuses(&self, loan: &Loan, now: i64) -> bool {
        let Some(sent) = loan.version else {
            return false;
        };
        if self.has_lost_dispute(now) {
            return false;
        }

        let ended = (self.is_closed_by_report && !self.is_retracted()).then_some(self.as_of);
        // A call's close also covers the dates up to its arrival.
        let date = loan
            .last_run
            .filter(|at| self.is_closed_by_report || *at > self.as_of);
        let precedes_end = precedes(Some(loan.as_of), loan.ended_until, ended);
        match loan.end() {
            WithdrawCause::Unspecified => {
                precedes_end || precedes(date, sent.closed_until, self.close_time())
            }
            WithdrawCause::DisputeUpheld => false,
            _ => precedes_end,
        }
    }

    /// Whether a dispute has ended it, so that no ordinary report reopens it.
    pub fn has_lost_dispute(&self, now: i64) -> bool {
        self.cause() == WithdrawCause::DisputeUpheld
            || self.disproved_at().is_some_and(|at| at <= now)
    }

    /// Whether its owner has agreed that it is somebody else's, which no reinstatement reverses.
    pub fn is_denied(&self) -> bool {
        let is_conceded = |it: &EntryDispute| it.outcome() == Outcome::Upheld && it.is_denial();
        self.cause() == WithdrawCause::DisputeUpheld
            || self.dispute.as_ref().is_some_and(is_conceded)
    }

    /// When a reported loan was closed, by its node's clock.
    pub fn close_time(&self) -> Option<i64> {
        let is_closed_by_call = self.is_reported && !self.is_closed_by_report;
        let undated = if is_closed_by_call {
            self.closed_at
        } else {
            None
        };
        self.closed_until
            .or_else(|| undated.map(|at| at.saturating_sub(MAX_CLOSE_DELAY)))
    }

    /// The `closed_until` for a close that arrives at `now`; `None` unless it is a reported loan.
    pub fn date_close(&self, queued_at: i64, now: i64) -> Option<i64> {
        self.is_reported.then(|| match queued_at {
            0 => self.as_of.max(now - MAX_CLOSE_DELAY),
            // It covers a report from a clock that is ahead.
            _ if self.as_of > now => self.as_of.max(queued_at),
            _ => queued_at,
        })
    }
}
