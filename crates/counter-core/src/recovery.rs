//! Detects that the database has lost commits, and tracks who has yet to send their entries again.

use interlock_record::Span;
use interlock_rules::charter::Charters;
use interlock_wire::counter::{self, Mark, Recovery};

use crate::store::HistoryQuery;
use crate::transaction::Transaction;

/// What the database knows of some marks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// It has all their commits.
    Kept,
    /// One is older than the changes that are kept.
    Stale,
    /// It has lost the commit of one.
    Lost,
}

/// A recovery that waits for every member.
pub fn begin(charters: &Charters, now: i64, window: Span) -> Recovery {
    let (awaited, gaps) = split_members(charters, |_| true);
    Recovery {
        detected_at: now,
        lost_at: now,
        until: now + window.micros(),
        awaited,
        gaps,
        moved: Vec::new(),
    }
}

/// The selected members that have a feed with which they can call, and those that have left.
fn split_members(
    charters: &Charters,
    selects: impl Fn(&String) -> bool,
) -> (Vec<String>, Vec<String>) {
    let mut active = Vec::new();
    let mut left = Vec::new();
    for (id, member) in &charters.newest().members {
        let is_active = member.feeds.values().any(|feed| feed.last.is_none());
        let list = if is_active { &mut active } else { &mut left };
        list.extend(Some(id.to_string()).filter(&selects));
    }
    (active, left)
}

/// Returns whether the member is new to the list.
fn insert(members: &mut Vec<String>, member: &str) -> bool {
    let is_new = members.iter().all(|it| it != member);
    if is_new {
        members.push(member.to_owned());
    }
    is_new
}

impl Transaction {
    /// Starts a recovery that covers the marks up to `lost_at` and now. Nodes report earlier gaps again.
    pub fn begin_recovery(&mut self, lost_at: i64, window: Span) {
        self.recovery = Recovery {
            detected_at: self.stamp().max(lost_at),
            lost_at,
            moved: std::mem::take(&mut self.recovery.moved),
            ..begin(&self.consortium.charters, self.now, window)
        };
    }

    /// Looks for marks in the result of a query, and starts a recovery if one is lost. A mark from before
    /// the last recovery starts none, so no member can renew the window.
    pub fn verify_marks<'a>(
        &mut self,
        query: &HistoryQuery,
        marks: impl Iterator<Item = &'a Mark>,
        window: Span,
    ) -> Verdict {
        let history = &self.histories[query];
        let is_kept = |mark: &Mark| {
            history
                .marks
                .get(&mark.number)
                .is_some_and(|it| it.token == mark.token)
        };
        let (stale, lost): (Vec<&Mark>, Vec<&Mark>) = marks
            .filter(|it| !is_kept(it))
            .partition(|it| it.number < history.oldest);

        let Some(lost_at) = lost.iter().map(|it| it.at).max() else {
            return if stale.is_empty() {
                Verdict::Kept
            } else {
                Verdict::Stale
            };
        };
        if lost_at > self.recovery.detected_at {
            self.begin_recovery(lost_at, window);
        }
        Verdict::Lost
    }

    /// Notes what a member's poll says about its entries, given the verdict on its marks.
    pub(crate) fn note_poll(&mut self, member: &str, sync: &counter::Sync, verdict: Verdict) {
        let recovery = &mut self.recovery;
        let is_lost = verdict == Verdict::Lost;
        if sync.has_moved {
            insert(&mut recovery.moved, member);
        }
        // A standby's marks can come late. After the window, a replayed mark must not mark answers again.
        if is_lost && self.now < recovery.until {
            insert(&mut recovery.awaited, member);
        }

        if recovery.awaited.iter().all(|it| it != member) {
            return;
        }
        if sync.is_settled && sync.cursor.is_some() && verdict == Verdict::Kept {
            recovery.awaited.retain(|it| it != member);
        }

        // A copy that is newer than a lost commit, but not lost itself, was taken after the loss.
        let had_copies = sync
            .copied_at
            .is_some_and(|at| is_lost || at <= recovery.lost_at);
        if !had_copies && insert(&mut recovery.gaps, member) {
            // This gives the node a mark, by which it notices if the database loses the gap.
            self.changes_of(member);
        }
    }

    /// Updates an unfinished recovery for new charter versions, which the database may have lost too.
    pub(crate) fn await_members_of(&mut self, charters: &Charters) {
        if self.recovery.awaited.is_empty() {
            return;
        }
        let known = &self.consortium.charters.newest().members;
        let (awaited, left) = split_members(charters, |member| {
            self.recovery.awaited.contains(member) || known.keys().all(|it| it.as_str() != member)
        });
        self.recovery.awaited = awaited;
        for member in left {
            insert(&mut self.recovery.gaps, &member);
        }
    }

    /// The end of the window, while answers are incomplete.
    pub fn recovering_until(&self) -> Option<i64> {
        Some(self.recovery.until)
            .filter(|until| self.now < *until && !self.recovery.awaited.is_empty())
    }

    /// Whether answers are complete again, although entries may be missing.
    pub(crate) fn is_partial(&self) -> bool {
        let has_all = self.recovery.awaited.is_empty() && self.recovery.gaps.is_empty();
        !has_all && self.recovering_until().is_none()
    }
}
