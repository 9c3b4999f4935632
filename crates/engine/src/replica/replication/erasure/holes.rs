//! Holes: a record may arrive with the content of some statements left out. A hole stays open until the
//! content arrives, an erasure explains it, or enough groups lack it too. Otherwise a member that relays
//! records could quietly drop content. [`content`](super::super::content) asks peers for it.

use interlock_record::{
    Entry, FeedId, RecordId, Statement, StatementId, Time, VerifiedRecord, WithdrawCause,
    statement_id,
};
use interlock_rules::charter::Charters;

use crate::ledger::rows::{AwaitedRow, ErasureRow, MissingContentRow};
use crate::ledger::{Column, Ledger, Result, hole_key, index_key};
use crate::replica::evidence::index::{Eligibility, put_target};
use crate::replica::replication::erasure::aged::may_be_aged;
use crate::replica::step::work::Work;

/// Stores which content of an accepted record is missing; returns how much is.
pub(crate) fn note_holes(arrival: u64, record: &VerifiedRecord, work: &mut Work<'_>) -> u64 {
    let header = record.header();
    let mut missing = 0;
    for (index, entry) in (0..).zip(&record.signed().body) {
        if matches!(entry, Entry::Kept { .. }) {
            continue;
        }
        let key = hole_key(header.feed, header.sequence, index);
        work.draft.put(key, &MissingContentRow::default());
        let id = statement_id(&record.id(), index);
        put_target(id, (arrival, index), None, work);
        missing += 1;
    }
    missing
}

/// The keys of a record's holes.
pub(crate) fn holes_of(feed: FeedId, sequence: u64, ledger: &dyn Ledger) -> Result<Vec<Vec<u8>>> {
    let rows = ledger.prefix(Column::Holes, &index_key(feed, sequence))?;
    Ok(rows.into_iter().map(|(key, _)| key).collect())
}

/// Closes a hole that is known to be open.
pub(crate) fn close_hole(key: Vec<u8>, work: &mut Work<'_>) {
    work.closed_holes += 1;
    work.draft.remove(Column::Holes, key);
}

/// Closes a statement's hole, if it has one.
pub(super) fn close_any_hole(key: Vec<u8>, work: &mut Work<'_>) -> Result<()> {
    if work.draft.get(Column::Holes, &key)?.is_some() {
        close_hole(key, work);
    }
    Ok(())
}

/// An open hole.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Hole {
    pub feed: FeedId,
    pub sequence: u64,
    pub index: u32,
    /// The id and the time of its record.
    pub record: (RecordId, Time),
}

/// How many groups beside this node's own lack a hole's content, and how many such groups there are.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Witnesses {
    pub lacking: usize,
    pub groups: usize,
}

impl Witnesses {
    /// No hole closes with fewer.
    pub(crate) const fn are_majority(self) -> bool {
        self.lacking > self.groups / 2
    }
}

impl Hole {
    /// Whether it matters yet which groups lack the content.
    pub(crate) fn may_be_destroyed(&self, charters: &Charters, work: &Work<'_>) -> Result<bool> {
        Ok(witnesses_needed(self, charters, work)?.is_some())
    }

    /// Closes the hole if the witnesses show that its content is destroyed; returns whether they do.
    pub(crate) fn close_if_destroyed(
        &self,
        witnesses: Witnesses,
        charters: &Charters,
        work: &mut Work<'_>,
    ) -> Result<bool> {
        let id = self.id();
        let is_destroyed = witnesses.are_majority()
            && match witnesses_needed(self, charters, work)? {
                None => false,
                Some(Quorum::Majority) => true,
                Some(Quorum::All) => witnesses.lacking == witnesses.groups,
            };
        if is_destroyed {
            close_hole(hole_key(self.feed, self.sequence, self.index), work);
            // Nothing will ever give a meaning to what refers to it.
            if work.draft.get(Column::Awaited, &id.0)?.is_some() {
                work.draft.remove(Column::Awaited, id.0);
            }
        }
        Ok(is_destroyed)
    }

    fn id(&self) -> StatementId {
        statement_id(&self.record.0, self.index)
    }
}

/// How many of the other groups must lack a statement's content before it counts as destroyed.
enum Quorum {
    Majority,
    All,
}

/// Which witnesses close a hole that no erasure provably explains; none if it must stay open.
///
/// Old content may have been an activity, which is destroyed everywhere with age. And an issuer may
/// erase a mistake at once, but without the content this node cannot tell whether a recall covered it.
fn witnesses_needed(hole: &Hole, charters: &Charters, work: &Work<'_>) -> Result<Option<Quorum>> {
    if may_be_aged(hole.record.1, work.horizon()) {
        return Ok(Some(Quorum::Majority));
    }
    let id = hole.id();
    let Some(erasure) = work.draft.row::<ErasureRow>(id.as_bytes())? else {
        return Ok(None);
    };

    let references = work
        .draft
        .row::<AwaitedRow>(id.as_bytes())?
        .unwrap_or_default()
        .by;
    let mut is_erased = false;
    let mut is_withdrawn = false;
    let mut eligibility = Eligibility::new(&work.draft, charters);
    let rows = erasure.erases.iter().chain(&references);
    for row in rows.filter(|row| row.position.member == hole.feed.member) {
        let (placed, None) = eligibility.check(row)? else {
            continue;
        };
        match placed.statement {
            Statement::Erase(_) => is_erased |= charters.rules_at(placed.position.time) >= 2,
            Statement::Withdraw(it) => is_withdrawn |= it.cause == WithdrawCause::Error,
            _ => {}
        }
    }

    Ok(is_erased.then_some(if is_withdrawn {
        Quorum::Majority
    } else {
        Quorum::All
    }))
}
