//! Detects that the database has lost commits, and tracks who has yet to send their entries again.

use interlock_engine::charter::Charters;
use interlock_record::Span;
use interlock_wire::counter::{Mark, Recovery};

use crate::store::HistoryQuery;
use crate::transaction::Transaction;

/// How long after the window answers say that some member's entries may be missing.
const PARTIAL_FOR: i64 = Span::from_days(7).micros();

/// What the database knows of some marks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// It has all their commits.
    Kept,
    /// One is older than the changes that are kept.
    Stale,
    Lost,
}

/// A recovery that waits for every member.
pub(crate) fn begin(charters: &Charters, now: i64, window: Span) -> Recovery {
    Recovery { detected_at: now, until: now + window.micros(), awaited: active_members(charters) }
}

/// The members that have a feed with which they can call.
fn active_members(charters: &Charters) -> Vec<String> {
    let members = charters.newest().members.iter();
    let active = members.filter(|(_, it)| it.feeds.values().any(|feed| feed.last.is_none()));
    active.map(|(id, _)| id.to_string()).collect()
}

impl Transaction {
    /// Starts a recovery that covers the marks up to `lost_at` and now.
    pub(crate) fn begin_recovery(&mut self, lost_at: i64, window: Span) {
        let detected_at = self.stamp().max(lost_at);
        self.recovery =
            Recovery { detected_at, ..begin(&self.consortium.charters, self.now, window) };
    }

    /// Looks for marks in the result of a query, and starts a recovery if one is lost. A mark from before
    /// the last recovery starts none, so no member can renew the window.
    pub(crate) fn verify_marks<'a>(
        &mut self,
        query: &HistoryQuery,
        marks: impl Iterator<Item = &'a Mark>,
        window: Span,
    ) -> Verdict {
        let history = &self.histories[query];
        let is_kept =
            |mark: &Mark| history.marks.get(&mark.number).is_some_and(|it| it.token == mark.token);
        let (stale, lost): (Vec<&Mark>, Vec<&Mark>) =
            marks.filter(|it| !is_kept(it)).partition(|it| it.number < history.oldest);
        let Some(lost_at) = lost.iter().map(|it| it.at).max() else {
            return if stale.is_empty() { Verdict::Kept } else { Verdict::Stale };
        };
        if lost_at > self.recovery.detected_at {
            self.begin_recovery(lost_at, window);
        }
        Verdict::Lost
    }

    /// Takes back a confirmation, for example because a standby's marks came late. The window keeps its end.
    pub(crate) fn await_again(&mut self, member: &str) {
        if self.is_loss_recent() && self.recovery.awaited.iter().all(|it| it != member) {
            self.recovery.awaited.push(member.to_owned());
        }
    }

    /// Updates an unfinished recovery for new charter versions, which the database may have lost too.
    pub(crate) fn await_members_of(&mut self, charters: &Charters) {
        if !self.awaited().is_empty() {
            let (known, mut active) =
                (active_members(&self.consortium.charters), active_members(charters));
            active.retain(|it| self.recovery.awaited.contains(it) || !known.contains(it));
            self.recovery.awaited = active;
        }
    }

    /// The members whose entries may be missing.
    pub(crate) fn awaited(&self) -> &[String] {
        if self.is_loss_recent() { &self.recovery.awaited } else { &[] }
    }

    const fn is_loss_recent(&self) -> bool {
        self.now < self.recovery.until + PARTIAL_FOR
    }

    /// The end of the window, while answers are incomplete.
    pub(crate) fn recovering_until(&self) -> Option<i64> {
        Some(self.recovery.until).filter(|until| self.now < *until && !self.awaited().is_empty())
    }
}
